//! Configures two things that `Service` reports to operators on behalf of a sidecar: overdue events, and an outdated declaration.
//!
//! A sidecar delivers messages to an application in another process. Its *declaration* describes that application, such as the types that
//! it handles.

use crate::service::Service;
use malote_core::{Expectation, Store, internal::routing::Drift};
use std::time::Duration;
use tokio::sync::watch;

/// Reports an event of type `begins` as overdue unless one of `ends` follows for the same key in time, as when a placed order is neither
/// shipped nor cancelled. This is [`Service::must_lead_to`] for types that are known only by name.
pub fn must_lead_to<S: Store>(service: &mut Service<S>, begins: String, ends: Vec<String>, within: Duration) {
    let expectation = Expectation { consumer: service.context.name.to_string(), begins, ends, within };
    service.context.store.expect(expectation.clone());
    service.context.expectations.push(expectation);
}

/// Makes the service store the latest value of `drift` beside its declaration, for operators. *Drift* is how the application's own
/// description differs from the sidecar's, such as a handler for a type that the sidecar does not deliver.
pub fn report_drift<S: Store>(service: &mut Service<S>, drift: watch::Receiver<Drift>) {
    service.context.drift = Some(drift);
}
