//! The parts of a sidecar's declaration beyond its topology: required outcomes, and differences from its application.

use crate::service::Service;
use malote_core::{Expectation, Store, internal::routing::Drift};
use std::time::Duration;
use tokio::sync::watch;

/// [`Service::must_lead_to`] for types that are known only by name.
pub fn must_lead_to<S: Store>(service: &mut Service<S>, begins: String, ends: Vec<String>, within: Duration) {
    let expectation = Expectation { consumer: service.context.name.to_string(), begins, ends, within };
    service.context.store.expect(expectation.clone());
    service.context.expectations.push(expectation);
}

/// Makes the service store the latest drift with its declaration.
pub fn report_drift<S: Store>(service: &mut Service<S>, drift: watch::Receiver<Drift>) {
    service.context.drift = Some(drift);
}
