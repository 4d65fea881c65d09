//! The calls of user code: under its trace, within its time, and with a panic as a failure like any other.

use super::{
    Consumer, STATEMENT,
    failure::HandlerError,
    route::{RoutedMessage, Target},
    savepoints::BatchMember,
};
use crate::{
    any_handler::{HandleBatch, cause_of},
    telemetry::{self, metrics::messaging},
    timeout::with_timeout,
};
use malote_core::{Cause, Class, Envelope, Failure, Outcome, ServiceStore, Transaction};
use std::{future::Future, time::Instant};
use tracing::Instrument;

impl<S: ServiceStore> Consumer<S> {
    /// Runs the handler of a message in this transaction, or of several that it takes together, or writes down what the
    /// call of an effect came to. Returns the events that are to be written because of each.
    pub(super) async fn invoke(
        &self,
        tx: &mut S::Tx,
        members: &[BatchMember<'_, S>],
    ) -> Result<Vec<Vec<Envelope>>, HandlerError> {
        let Some(BatchMember { message, .. }) = members.first() else { return Ok(Vec::new()) };
        let events = match &message.target {
            Target::Batch(_, handler) => self.invoke_batch(tx, *handler, members).await,
            _ => self.invoke_one(tx, message).await.map(|events| vec![events]),
        };
        // many slow handlers in one transaction are no standstill
        self.heartbeat.advanced();
        events
    }

    async fn invoke_batch(
        &self,
        tx: &mut S::Tx,
        handler: &dyn HandleBatch<S>,
        members: &[BatchMember<'_, S>],
    ) -> Result<Vec<Vec<Envelope>>, HandlerError> {
        let envelopes: Vec<&Envelope> = members.iter().filter_map(|member| member.message.envelope()).collect();
        let Some((first, others)) = envelopes.split_first() else { return Ok(Vec::new()) };
        let handled = async {
            // what it publishes itself has no single cause
            tx.sealer().cause = Cause { trace: telemetry::current(), ..Cause::default() };
            let events = handler.handle(&envelopes, tx).await?;
            tx.check().map_err(Failure::from)?;
            Ok(events)
        };
        self.observe(first, others, handled).await
    }

    async fn invoke_one(&self, tx: &mut S::Tx, message: &RoutedMessage<'_, S>) -> Result<Vec<Envelope>, HandlerError> {
        match &message.target {
            Target::Handler(envelope, handler) => {
                let handled = async {
                    tx.sealer().cause = cause_of(envelope);
                    let events = handler.handle(envelope, tx).await?;
                    // a transaction that its handler has ended would take along what the next one does
                    tx.check().map_err(Failure::from)?;
                    Ok(events)
                };
                self.observe(envelope, &[], handled).await
            }
            Target::Effect(envelope, _) => {
                tx.sealer().cause = cause_of(envelope);
                let write = message.call_result().take();
                let write =
                    write.ok_or_else(|| HandlerError::of_class(Class::Conflict, "its call is still to be made"))?;
                // the call was made: it is not to be made again because of a handler's short time
                let written = with_timeout(self.service.longest().max(STATEMENT), write(tx)).await;
                written.map_err(|failure| HandlerError::of(&self.service.store, failure))
            }
            Target::Batch(envelope, _) | Target::Unhandled(envelope) => Err(HandlerError::unhandled(&envelope.kind)),
            Target::Unreadable(why) => Err(HandlerError::of_class(Class::Final, why)),
        }
    }

    /// Awaits a handler or a call within its time and under the trace of its message, and measures it. `others` are those
    /// that it takes together with that one.
    pub(super) async fn observe<T>(
        &self,
        envelope: &Envelope,
        others: &[&Envelope],
        work: impl Future<Output = Outcome<T>>,
    ) -> Result<T, HandlerError> {
        let (name, system, begun) = (&self.service.name, self.service.transport.system(), Instant::now());
        let span = telemetry::process_span(envelope, others, name, system);
        let guarded = async {
            if let Some(guard) = &self.service.guard {
                guard(envelope)?;
                others.iter().try_for_each(|envelope| guard(envelope))?;
            }
            self.in_time(envelope, work).await
        };
        let outcome = guarded.instrument(span.clone()).await;
        let outcome = outcome.map_err(|failure| HandlerError::of(&self.service.store, failure));
        let error = outcome.as_ref().err().map(|error| error.class);
        if let Some(class) = error {
            span.record("error.type", class.as_str());
        }
        messaging::processed(system, name, envelope, error, begun.elapsed());
        outcome
    }

    /// The outcome of user code that takes no longer than its policy allows.
    async fn in_time<T>(&self, envelope: &Envelope, work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
        with_timeout(self.service.policy(Some(&envelope.kind)).deadline, work).await
    }
}
