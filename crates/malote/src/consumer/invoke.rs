//! Calls user code with a deadline and a trace. A panic is a failure like any other.

use super::{
    Consumer,
    failure::HandlerError,
    handlers::TransactionMember,
    route::{RoutedMessage, Target},
};
use crate::{
    any_handler::{CallResult, set_cause},
    batch_effect::RecordBatch,
    saga::UnitOfWork,
    telemetry::{self, metrics::messaging},
    timeout::with_timeout,
};
use malote_core::{Causation, Class, Envelope, Failure, Outcome, ServiceStore, Transaction};
use std::{
    future::Future,
    time::{Duration, Instant},
};
use tracing::Instrument;

const NOT_ADMITTED: &str = "the application answered with success, but has committed no inbox row: it has not called \
    malote.admit(token), has rolled back, or has answered first. Work that it commits without admit is repeated at each \
    retry. For a receiver without a database, use --at-least-once";

impl<S: ServiceStore> Consumer<S> {
    /// Runs the handler of a message in this transaction, or a batch handler for several, or records the result of an
    /// effect's call. Returns the events that each message causes. Without a `shared` unit of work, it has its own.
    pub(super) async fn invoke(
        &self,
        tx: &mut S::Tx,
        members: &[TransactionMember<'_, S>],
        shared: Option<&mut UnitOfWork<'_, S>>,
    ) -> Result<Vec<Vec<Envelope>>, HandlerError> {
        let Some(TransactionMember { message, .. }) = members.first() else { return Ok(Vec::new()) };
        let events = match &message.target {
            Target::Handler(envelope, handler) => {
                let handled = async {
                    set_cause(tx, envelope);
                    let mut own = UnitOfWork::new(&self.service.store, &self.service.name);
                    let events = match shared {
                        Some(unit) => handler.handle(envelope, tx, unit).await?,
                        None => handler.handle(envelope, tx, &mut own).await?,
                    };
                    // if the handler has ended the transaction, the next one's statements would autocommit
                    tx.check().map_err(Failure::from)?;
                    own.flush(tx).await?;
                    Ok(vec![events])
                };
                self.instrumented(envelope, &[], handled).await
            }
            Target::Batch(first, handler) => {
                let all: Vec<&Envelope> = members.iter().filter_map(|member| member.message.envelope()).collect();
                let handled = async {
                    clear_cause(tx);
                    let events = handler.handle(&all, tx).await?;
                    tx.check().map_err(Failure::from)?;
                    Ok(events)
                };
                self.instrumented(first, &all[1..], handled).await
            }
            Target::Effect(_, effect) => match effect.batch() {
                Some(batch) => self.record_batch(tx, members, batch).await,
                None => self.record_single(tx, message).await.map(|events| vec![events]),
            },
            Target::Push(..) => {
                let needs_row = match *message.call_result() {
                    Some(CallResult::Accepted { needs_row }) => Some(needs_row),
                    _ => None,
                };
                match needs_row {
                    // with its row, it would have been skipped as committed
                    Some(true) => Err(HandlerError::new(Class::Transient, NOT_ADMITTED)),
                    Some(false) => Ok(vec![Vec::new()]),
                    None => self.record_single(tx, message).await.map(|events| vec![events]),
                }
            }
            Target::Unhandled(envelope) => Err(HandlerError::unhandled(&envelope.kind)),
            Target::Unreadable(why) | Target::Unstorable(_, why) => Err(HandlerError::new(Class::Final, why)),
        };
        // many slow handlers in one transaction are no stall
        self.heartbeat.advanced();
        events
    }

    async fn record_single(
        &self,
        tx: &mut S::Tx,
        message: &RoutedMessage<'_, S>,
    ) -> Result<Vec<Envelope>, HandlerError> {
        let result = message.call_result().take();
        let (Some(envelope), Some(CallResult::Single(record))) = (message.envelope(), result) else {
            return Err(not_called());
        };
        set_cause(tx, envelope);
        let begun = self.tx_time();
        let recorded = with_timeout(self.record_deadline(), record(tx)).await;
        let (took, mut mean) = (self.tx_time() - begun, self.record_time());
        *mean = (*mean * 7 + took) / 8;
        self.still_open(tx, recorded)
    }

    /// The results stay with their messages, so that a rollback repeats no call.
    async fn record_batch(
        &self,
        tx: &mut S::Tx,
        members: &[TransactionMember<'_, S>],
        batch: &dyn RecordBatch<S>,
    ) -> Result<Vec<Vec<Envelope>>, HandlerError> {
        let messages = || members.iter().map(|member| member.message);
        if messages().any(|message| message.call_result().is_none()) {
            return Err(not_called());
        }
        let envelopes: Vec<&Envelope> = messages().filter_map(RoutedMessage::envelope).collect();
        let results = messages().filter_map(|message| match message.call_result().take()? {
            CallResult::Batched(result) => Some(result),
            CallResult::Single(_) | CallResult::Accepted { .. } => None,
        });
        let mut results: Vec<_> = results.collect();
        clear_cause(tx);
        let recorded = with_timeout(self.record_deadline(), batch.record(&envelopes, &mut results, tx)).await;
        messages()
            .zip(results)
            .for_each(|(message, result)| *message.call_result() = Some(CallResult::Batched(result)));
        self.still_open(tx, recorded)
    }

    /// Not the effect's own deadline: missing a short one here would repeat the call.
    fn record_deadline(&self) -> Duration {
        self.service.longest().max(self.timing().min_statement_timeout)
    }

    /// Fails if recording has ended the transaction: the next statements would autocommit.
    fn still_open<T>(&self, tx: &S::Tx, recorded: Outcome<T>) -> Result<T, HandlerError> {
        let recorded = recorded.and_then(|events| tx.check().map(|()| events).map_err(Failure::from));
        recorded.map_err(|failure| HandlerError::from_failure(&self.service.store, failure))
    }

    /// Wraps a handler or a call in the service's guard, its deadline, the message's trace, and metrics. `others` are the
    /// further messages of a batch handler.
    pub(super) async fn instrumented<T>(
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
            let deadline = self.service.policy(Some(&envelope.kind)).deadline;
            with_timeout(deadline, work).await
        };
        let outcome = guarded.instrument(span.clone()).await;
        let outcome = outcome.map_err(|failure| HandlerError::from_failure(&self.service.store, failure));
        let error = outcome.as_ref().err().map(|error| error.class);
        if let Some(class) = error {
            span.record("error.type", class.as_str());
        }
        messaging::processed(system, name, envelope, error, begun.elapsed());
        outcome
    }
}

/// What the handler of a batch publishes itself has no single cause.
fn clear_cause(tx: &mut impl Transaction) {
    tx.sealer().cause = Causation { trace: telemetry::current(), ..Causation::default() };
    tx.sealer().derive_ids_from(None);
}

/// The check found the call unnecessary, and the transaction finds otherwise.
fn not_called() -> HandlerError {
    HandlerError::new(Class::Conflict, "its effect has not run yet")
}
