//! Calls user code with a deadline and a trace. A panic is a failure like any other.

use super::{Consumer, HandlerError};
use crate::{
    telemetry::{self, metrics::messaging},
    time::timeout::with_timeout,
};
use malote_core::{Envelope, Outcome, ServiceStore, internal::delivery::Symptom};
use std::{future::Future, time::Instant};
use tracing::Instrument;

impl<S: ServiceStore> Consumer<S> {
    /// Wraps a handler or a call in the service's guard, its deadline, the message's trace, and metrics. `others` are the
    /// further messages of a batch handler.
    pub(in crate::consumer) async fn invoke<T>(
        &self,
        envelope: &Envelope,
        others: &[&Envelope],
        work: impl Future<Output = Outcome<T>>,
    ) -> Result<T, HandlerError> {
        let (name, system, begun) = (&self.service.name, self.service.transport.system(), Instant::now());
        let (span, _running) = (telemetry::process_span(envelope, others, name, system), self.heartbeat.user_code());
        let guarded = async {
            if let Some(guard) = &self.service.guard {
                guard(envelope)?;
                others.iter().try_for_each(|envelope| guard(envelope))?;
            }
            let deadline = self.service.policy(Some(&envelope.kind)).deadline;
            with_timeout(deadline, work).await
        };
        let outcome = guarded.instrument(span.clone()).await;
        let outcome = outcome.map_err(|failure| {
            let duration = begun.elapsed();
            let symptom = if duration >= self.timing().slow_failure { Symptom::Slow } else { Symptom::Error };
            HandlerError { symptom, duration, ..HandlerError::from_failure(&self.service.store, failure) }
        });
        let error = outcome.as_ref().err().map(|error| error.fault.class);
        if let Some(class) = error {
            span.record("error.type", class.as_str());
        }
        messaging::processed(system, name, envelope, error, begun.elapsed());
        outcome
    }
}
