//! An effect: a call to an external service, and a function that records its result.
//!
//! A process that dies between the call and the commit calls again, with the same key.

use super::{
    Applied, Consumer, ExecutionError, HandlerError, Messages, RoutedMessage, Target, Traits, clear_cause, not_called,
};
use crate::{
    handler::{
        batch_effect::RecordBatch,
        erased::{Call, CallResult, set_cause},
        unit_of_work::UnitOfWork,
    },
    time::timeout::with_timeout,
};
use malote_core::{
    BoxFuture, Envelope, Failure, IdempotencyKey, Outcome, ServiceStore, Store, Transaction, inbox::is_sealed,
    internal::delivery::State,
};
use std::{sync::Arc, time::Duration};
use uuid::Uuid;

pub(super) struct EffectTarget<S: Store>(pub(super) Arc<dyn Call<S>>);

impl<S: ServiceStore> Target<S> for EffectTarget<S> {
    fn traits(&self) -> Traits {
        Traits { has_call: true, is_batched: self.0.batch().is_some(), ..Traits::default() }
    }

    fn call<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        _: &'t RoutedMessage<'_, S>,
        event: &'t Envelope,
    ) -> BoxFuture<'t, Result<CallResult<S>, ExecutionError>> {
        Box::pin(async move {
            let key = consumer.idempotency_key(event).await?;
            let deadline = consumer.service.policy(Some(&event.kind)).deadline;
            consumer.invoke(event, &[], self.0.call(event, key, deadline)).await.map_err(ExecutionError::Handler)
        })
    }

    fn apply<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        messages: &'t Messages<'_, '_, S>,
        _: Option<&'t mut UnitOfWork<'_, S>>,
    ) -> BoxFuture<'t, Applied> {
        match self.0.batch() {
            Some(batch) => Box::pin(consumer.record_batch(tx, messages, batch)),
            None => Box::pin(consumer.record_single(tx, messages[0])),
        }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// The key is the same for every attempt, and differs between sources that use the same event id. Which source owns
    /// the plain id is committed before the call, since the process may die during it.
    async fn idempotency_key(&self, envelope: &Envelope) -> Result<IdempotencyKey, ExecutionError> {
        let name = self.service.key_name();
        let mut id = envelope.id;
        if !is_sealed(envelope) {
            let mut tx = self.begin().await?;
            let called = self.service.store.admit_events(&mut tx, &format!("{name}, calls"), &[envelope]).await?;
            tx.commit().await?;
            id = called.first().map_or(id, |called| called.row.event_id);
        }
        Ok(IdempotencyKey(Uuid::new_v5(&id, format!("{name}\n{}", envelope.kind).as_bytes()).to_string()))
    }

    /// Consumes the result, so a rollback repeats the call.
    pub(super) async fn record_single(
        &self,
        tx: &mut S::Tx,
        (message, event): (&RoutedMessage<'_, S>, &Envelope),
    ) -> Applied {
        let Some(CallResult::Single(record)) = message.state().take_result() else { return Err(not_called()) };
        set_cause(tx, event);
        let begun = self.tx_time();
        let recorded = with_timeout(self.record_deadline(), record(tx)).await;
        self.measurements().recorded(self.tx_time() - begun);
        self.still_open(tx, recorded).map(|events| vec![events])
    }

    /// The results stay with their messages, so that a rollback repeats no call.
    async fn record_batch(
        &self,
        tx: &mut S::Tx,
        messages: &Messages<'_, '_, S>,
        batch: &dyn RecordBatch<S>,
    ) -> Applied {
        if !messages.iter().all(|(message, _)| matches!(*message.state(), State::Called(_))) {
            return Err(not_called());
        }
        let events = Vec::from_iter(messages.iter().map(|(_, event)| *event));
        let mut results = Vec::from_iter(messages.iter().filter_map(|(message, _)| {
            if let Some(CallResult::Batched(result)) = message.state().take_result() { Some(result) } else { None }
        }));
        clear_cause(tx);
        let recorded = with_timeout(self.record_deadline(), batch.record(&events, &mut results, tx)).await;
        for ((message, _), result) in messages.iter().zip(results) {
            *message.state() = State::Called(CallResult::Batched(result));
        }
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
}
