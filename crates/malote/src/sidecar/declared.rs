//! A sidecar delivers messages to an application in another process. Its *declaration* describes that application. This file sets the parts
//! beyond the consumed and emitted types: which events must follow which, and where the application differs.

use crate::service::Service;
use malote_core::{Expectation, Store, internal::routing::Drift};
use std::time::Duration;
use tokio::sync::watch;

/// Requires that an event of type `begins` is followed by one of `ends` in time. This is [`Service::must_lead_to`] for types that are known
/// only by name.
pub fn must_lead_to<S: Store>(service: &mut Service<S>, begins: String, ends: Vec<String>, within: Duration) {
    let expectation = Expectation { consumer: service.context.name.to_string(), begins, ends, within };
    service.context.store.expect(expectation.clone());
    service.context.expectations.push(expectation);
}

/// Makes the service store the latest *drift* with its declaration: how the application's own description differs from the sidecar's, such
/// as a handler for a type that the sidecar does not deliver.
pub fn report_drift<S: Store>(service: &mut Service<S>, drift: watch::Receiver<Drift>) {
    service.context.drift = Some(drift);
}
