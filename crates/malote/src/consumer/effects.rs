//! Effects: calls to external services, with no transaction open.
//!
//! ```text
//!   known, or behind? ──neither──▶ call(event, key) ──▶ BEGIN · admit · record its result · COMMIT
//!                                                         ▲ store unavailable │
//!                                                         └──── wait ◀────────┘
//! ```
//!
//! Concurrent effects share the check here, and the transaction in effect_results.rs. A process that dies between the call
//! and the commit calls again, with the same key. Other keys go on meanwhile (in_flight.rs).

use super::{
    Consumer,
    failure::ExecutionError,
    route::{RoutedMessage, Target},
};
use crate::combiner::{Combiner, GroupLimits};
use malote_core::{
    Class, Envelope, IdempotencyKey, LaneState, ServiceStore, Transaction,
    inbox::is_sealed,
    internal::{InternalStore, PendingCall},
};
use std::time::Duration;
use uuid::Uuid;

/// The calls that wait to learn whether they are due.
pub(super) type CallChecks = Combiner<PendingCall, Result<bool, ExecutionError>>;

impl<S: ServiceStore> Consumer<S> {
    /// Makes the call of an effect, unless the message is a duplicate or its lane is blocked. The result stays with the
    /// message until a transaction takes it, so an unavailable store costs no second call.
    pub(super) async fn call_effect(&self, message: &RoutedMessage<'_, S>) -> Result<(), ExecutionError> {
        self.call_checked_effect(message, None).await
    }

    /// The same, with the result of an earlier check if there is one.
    pub(super) async fn call_checked_effect(
        &self,
        message: &RoutedMessage<'_, S>,
        checked: Option<Result<bool, ExecutionError>>,
    ) -> Result<(), ExecutionError> {
        let Some(envelope) = message.envelope().filter(|_| message.is_effect()) else { return Ok(()) };
        let was_made = message.call_result().is_some();
        if was_made || self.precondition_failure(message).is_some() {
            return Ok(());
        }
        let is_due = match checked {
            Some(is_due) => is_due?,
            None => self.is_call_due(message, envelope).await?,
        };
        if !is_due {
            return Ok(());
        }
        let called = match &message.target {
            Target::Effect(_, effect) => {
                let key = self.idempotency_key(envelope).await?;
                let deadline = self.service.policy(Some(&envelope.kind)).deadline;
                self.instrumented(envelope, &[], effect.call(envelope, key, deadline)).await
            }
            Target::Push(_, application) => {
                message.push.begin();
                match self
                    .instrumented(
                        envelope,
                        &[],
                        application.push(envelope, &message.lane, message.admission, &message.push),
                    )
                    .await
                {
                    // like an unavailable store, an application that is down is not the message's fault
                    Ok(Err(why)) => return Err(ExecutionError::Store(Class::Transient, why)),
                    Ok(Ok(result)) => Ok(result),
                    Err(error) => Err(error),
                }
            }
            _ => return Ok(()),
        };
        *message.call_result() = Some(called.map_err(|error| ExecutionError::Handler(error.without_conflict()))?);
        Ok(())
    }

    /// Whether the event is new and its lane free. A parked message's lane is claimed already.
    pub(super) async fn is_call_due(
        &self,
        message: &RoutedMessage<'_, S>,
        envelope: &Envelope,
    ) -> Result<bool, ExecutionError> {
        if message.is_parked() {
            return Ok(true);
        }
        if let Some(store) = self.service.store.internal() {
            return self.check_call(store, PendingCall::new(envelope, &message.lane)).await;
        }
        if let Some(due) = self.service.store.is_awaited(&self.service.name, envelope, &message.lane).await? {
            return Ok(due);
        }
        let mut tx = self.begin().await?;
        let is_known = self.service.store.knows(&mut tx, &self.service.name, envelope).await?;
        let lanes = self.lanes(&mut tx, std::iter::once(message)).await?;
        tx.rollback().await?;
        Ok(!is_known && lanes.get(&message.lane) != Some(&LaneState::Busy))
    }

    /// Asks the store, together with the other calls that are about to be made.
    async fn check_call(&self, store: &dyn InternalStore, call: PendingCall) -> Result<bool, ExecutionError> {
        let check = |calls: Vec<PendingCall>| async move {
            let due = async {
                self.check_offsets_if_due().await?;
                // waiting for a connection is no stall
                self.heartbeat.idle(store.due_calls(&self.service.name, &calls)).await
            };
            match due.await {
                Ok(due) => due.into_iter().map(Ok).collect(),
                Err(error) => vec![Err(error.into()); calls.len()],
            }
        };
        let limits = GroupLimits {
            size: self.service.settings.batch,
            wait: self.timing().effect_group_wait,
            gather: Duration::ZERO,
        };
        let due = self.call_checks.run(call, limits, check).await;
        due.unwrap_or_else(|| Err(ExecutionError::Store(Class::Transient, "its check was cancelled".into())))
    }

    /// The key is the same for every attempt, and differs between sources that use the same event id. Which source owns
    /// the plain id is committed before the call, since the process may die during it.
    async fn idempotency_key(&self, envelope: &Envelope) -> Result<IdempotencyKey, ExecutionError> {
        let name = &self.service.name;
        let mut id = envelope.id;
        if !is_sealed(envelope) {
            let mut tx = self.begin().await?;
            let called = self.service.store.admit_events(&mut tx, &format!("{name}, calls"), &[envelope]).await?;
            tx.commit().await?;
            id = called.first().map_or(id, |called| called.row.event_id);
        }
        Ok(IdempotencyKey(Uuid::new_v5(&id, format!("{name}\n{}", envelope.kind).as_bytes()).to_string()))
    }
}
