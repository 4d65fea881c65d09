//! Keeps a saga from multiplying an outage: repeats of a waiting command merge, a command that has had no call is skipped once its
//! compensation waits, and the dead letter of a settled operation closes.
//!
//! Merging and closing follow the commit that makes them possible. If they fail, a repeat is answered from the stored reply, and a dead letter
//! waits for an operator.
//!
//! A command's row records the proof that no call can have begun if all of these hold:
//!
//! - it is the first sending of its operation, and was written after this process took over the partition;
//! - it was parked without an attempt, by a circuit breaker or a limit, and its key had no dead letter;
//! - none of its claims has failed, been released or crashed;
//! - PostgreSQL has not restarted or failed over since, and no newer incident is open.
//!
//! A failing function step that runs in a transaction is skipped without that proof, because its attempts were rolled back.

use super::{Consumer, ExecutionError, RoutedMessage};
use crate::{
    handler::erased::RecordResult,
    saga::{FIRST, is_repeat, require_own_saga},
};
use malote_core::{
    Envelope, Lane, ServiceStore, StoreError, Transaction, chain,
    inspect::{AuditInfo, Filter, ONLY_FOR},
    internal::{Incident, IncidentKind, InternalStore, PendingCall, StoredRecord, restore::Origin},
    saga::{Address, Answered, Direction, EntryKind, OperationId, OperationState, Status},
    wire,
};
use std::{collections::BTreeSet, sync::atomic::Ordering::Relaxed};

impl<S: ServiceStore> Consumer<S> {
    /// Whether no process can have seen a message's operation before: it is sent for the first time, and its record was written
    /// while this process owned the partition.
    pub(in crate::consumer) fn is_first_delivery_of_command(&self, message: &RoutedMessage<'_, S>) -> bool {
        let Some((event, offset)) = message.envelope().zip(message.offset()) else { return false };
        let has = |attribute| event.headers.iter().any(|(name, _)| name == attribute);
        message.route.is_some_and(|route| route.is_command && route.traits.has_call)
            && has(FIRST)
            && !has(ONLY_FOR)
            && self.tracker().is_some_and(|tracker| tracker.is_exclusive(offset, event.time))
    }

    /// What to read before a call. A command needs no lock for that if `admit` checks its operation again. A compensation must
    /// first write that its command is called off.
    pub(super) fn pending_call(&self, message: &RoutedMessage<'_, S>, event: &Envelope) -> PendingCall {
        let mut call = PendingCall { saga: self.own_end(message), ..PendingCall::new(event, &message.lane) };
        if message.route.is_some_and(|route| route.is_command && route.traits.is_idempotent)
            && let Ok(Some(Address { operation, undoes: None, .. })) = Address::of(event)
        {
            let origin = Origin::of(event).filter(|_| event.source == *self.service.name);
            call.saga = origin.map(|origin| (operation.saga, origin));
            call.operation = Some(operation);
        }
        call
    }

    /// Records a skip instead of a call's result, if its saga no longer needs a command. That transaction also revokes the
    /// tokens of earlier pushes.
    pub(super) async fn skip_if_obsolete(
        &self,
        message: &RoutedMessage<'_, S>,
        event: &Envelope,
    ) -> Result<Option<RecordResult<S>>, ExecutionError> {
        let (Some(internal), Ok(Some(address))) = (self.service.store.internal(), Address::of(event)) else {
            return Ok(None);
        };
        let is_transactional = self.service.transactional.contains(&event.kind);
        let is_compensated = match message.parked().filter(|_| address.undoes.is_none()) {
            Some(parked) if is_transactional || (parked.history.is_empty() && !message.was_called.load(Relaxed)) => {
                self.heartbeat.idle(internal.may_skip(parked.n, is_transactional)).await?
            }
            _ => false,
        };
        let why = if is_compensated {
            "it has had no effect, and its compensation is waiting"
        } else if self.is_settled_by_own_saga(event, &address).await? {
            if !is_transactional {
                self.report_running_attempt(internal, message, &address.operation).await?;
            }
            "its step is done or skipped, or its saga abandoned"
        } else {
            return Ok(None);
        };
        let (store, service, operation) = (self.service.store.clone(), self.service.name.clone(), address.operation);
        tracing::info!(%service, %operation, "skipping a command: {why}");
        Ok(Some(Box::new(move |tx| {
            Box::pin(async move { Ok(store.call_off(tx, &service, &operation).await.map(|()| Vec::new())?) })
        })))
    }

    /// A function step that an operator has done or undone by hand must not run once it is fixed.
    async fn is_settled_by_own_saga(&self, event: &Envelope, address: &Address) -> Result<bool, StoreError> {
        let operation = &address.operation;
        if self.service.declared_sagas.is_empty() || event.source != *self.service.name {
            return Ok(false);
        }
        let Some(saga) = self.heartbeat.idle(self.service.store.saga(operation.saga)).await? else { return Ok(false) };
        let leg = saga.leg(&operation.leg);
        let is_done =
            |direction| leg.and_then(|leg| leg.asking(direction)).is_some_and(|it| it.answer == Some(Answered::Done));
        // once its undo is skipped, nothing would reverse a step
        if saga.status != Status::Abandoned && !is_done(operation.direction) && !is_done(Direction::Undo) {
            return Ok(false);
        }
        // after a restore, a command of another saga with this ID must become a dead letter
        let mut tx = self.begin().await?;
        let is_own = Box::pin(require_own_saga(&self.service.store, &mut tx, event, address)).await.is_ok();
        tx.rollback().await.map(|()| is_own)
    }

    /// An operator cannot have allowed for an effect that was still running. Its failure does not prove that it has had no effect.
    async fn report_running_attempt(
        &self,
        internal: &dyn InternalStore,
        message: &RoutedMessage<'_, S>,
        operation: &OperationId,
    ) -> Result<(), StoreError> {
        let Some(attempts) = message.parked().map(|parked| &parked.history) else { return Ok(()) };
        let Some(failure) = attempts.entries().iter().rfind(|entry| entry.attempt.is_some()) else { return Ok(()) };
        // an attempt that got no response may have gone on after its failure was recorded
        let ended_at = attempts.running_until().map_or(failure.at, |until| until.max(failure.at));
        let OperationId { saga, leg, .. } = operation;
        let history = self.heartbeat.idle(self.service.store.saga_log(*saga)).await?;
        let action = history.iter().rev().find_map(|row| match row.entry.what {
            EntryKind::Skipped if row.entry.leg.as_ref() == Some(leg) => Some((row.at, "skipped that step")),
            EntryKind::Abandoned => Some((row.at, "abandoned the saga")),
            _ => None,
        });
        let Some((_, action)) = action.filter(|(at, _)| *at <= ended_at) else { return Ok(()) };
        let detail = format!(
            "an effect of \"{leg}\" in saga {saga} may have been running when an operator {action}; its call has failed, \
             but may have succeeded at its provider"
        );
        tracing::warn!(service = %self.service.name, %saga, "{detail}");
        let incident = Incident::new(IncidentKind::LateSuccess, &self.service.name, detail);
        self.heartbeat.idle(internal.record_incident(&incident)).await
    }

    /// A command has queued in each lane of `repeated`, and was handled in each of `answered`.
    pub(super) async fn tidy_commands(&self, repeated: BTreeSet<Lane>, answered: BTreeSet<Lane>) {
        let (Some(store), service) = (self.service.store.internal(), &self.service.name) else { return };
        let (repeated, transactional) = (Vec::from_iter(repeated), &self.service.transactional);
        if !(repeated.is_empty() || (transactional.is_empty() && self.service.declared_sagas.is_empty()))
            && let Err(error) = store.wake_commands(service, &repeated, transactional).await
        {
            tracing::debug!(%service, "could not end the backoff of compensated or resent commands: {}", chain(&error));
        }
        if !repeated.is_empty()
            && let Err(error) = store.merge_repeats(service, &repeated).await
        {
            tracing::debug!(%service, "could not merge repeated commands: {}", chain(&error));
        }
        if !answered.is_empty()
            && let Err(error) = Box::pin(self.close_dead_letters(store, &Vec::from_iter(answered))).await
        {
            tracing::warn!(%service, "could not close the dead letters of settled operations: {}", chain(&error));
        }
    }

    async fn close_dead_letters(&self, internal: &dyn InternalStore, lanes: &[Lane]) -> Result<(), StoreError> {
        let (store, service) = (&self.service.store, &self.service.name);
        for letter in internal.dead_in_lanes(service, lanes).await? {
            let Some((command, operation)) = self.operation_of(&letter) else { continue };
            let mut tx = self.begin().await?;
            let state = store.recall(&mut tx, service, &operation).await?;
            let is_deferred =
                state == OperationState::CalledOff && internal.is_deferred(&mut tx, service, &operation).await?;
            let is_repeat = is_repeat(store, &mut tx, &command, &operation);
            tx.rollback().await?;
            let reason = match state {
                // it was refused, which an operator must see
                _ if !is_repeat => continue,
                OperationState::Answered(_) => "its operation has a stored reply",
                OperationState::CalledOff if is_deferred => "its operation was executed, and its reply is deferred",
                OperationState::CalledOff => "its operation is skipped, because its compensation was handled",
                OperationState::Unknown => continue,
            };
            let audit = AuditInfo { actor: format!("consumer {service}"), reason: reason.into() };
            store.discard(&audit, &Filter { ids: Some(vec![letter.n]), ..Filter::default() }, false).await?;
            tracing::info!(%service, event = letter.what, "closed a dead letter: {reason}");
        }
        Ok(())
    }

    /// `None` unless it is a command. A replayed one may report a conflict after a restore, which an operator must resolve.
    fn operation_of(&self, letter: &StoredRecord) -> Option<(Envelope, OperationId)> {
        let event = wire::decode(&letter.topic, &letter.record).ok()?;
        let is_replayed = event.headers.iter().any(|(name, _)| name == ONLY_FOR);
        self.engine.route(Some(&letter.topic), &event.kind).filter(|route| route.is_command && !is_replayed)?;
        let operation = Address::of(&event).ok()??.operation;
        Some((event, operation))
    }
}
