//! The call of an effect or a push, with no transaction open.
//!
//! ```text
//!   an effect   [ check · call · record ]     holds its slot throughout, so that a crash repeats few calls
//!   a push        check [ call ] record       holds it for the call only, if `admit` makes a repeat harmless
//! ```

use super::{Consumer, ExecutionError, RoutedMessage};
use crate::{
    batching::combiner::{Combiner, GroupLimits},
    consumer::schedule::CallSlot,
    handler::erased::CallResult,
};
use malote_core::{
    Class, Envelope, ServiceStore,
    internal::{CallCheck, InternalStore, PendingCall, delivery::State},
};
use std::{
    sync::atomic::Ordering::Relaxed,
    time::{Duration, Instant, SystemTime},
};

/// From this age, an operator may have settled a command before its first attempt. Asking costs a statement.
const LATE: Duration = Duration::from_secs(2);

/// The calls that wait to learn whether they are due.
pub(in crate::consumer) type CallChecks = Combiner<PendingCall, Result<CallCheck, ExecutionError>>;

impl<S: ServiceStore> Consumer<S> {
    /// Makes a message's call, unless it is a duplicate, its lane is blocked or its circuit breaker is open. The outcome stays in
    /// its state until a transaction takes it, so an unavailable store costs no second call.
    pub(super) async fn call<'c>(
        &'c self,
        message: &RoutedMessage<'_, S>,
        slot: &mut Option<CallSlot<'c>>,
    ) -> Result<(), ExecutionError> {
        let (Some(route), Some(event)) = (message.route, message.envelope()) else { return Ok(()) };
        let is_pending = message.state().is_pending();
        if !route.traits.has_call || !is_pending || self.obstacle(message).is_some() {
            return Ok(());
        }
        if route.is_command {
            self.await_own_run(message, event).await;
        }
        if route.is_command && message.parked().is_some() && self.skip(message, event).await? {
            return Ok(());
        }
        let checked = Instant::now();
        if !self.is_call_due(message, event).await? {
            return Ok(());
        }
        if !message.is_prechecked.load(Relaxed)
            && let Some(error) = self.lost_end(std::slice::from_ref(message)).await?
        {
            *message.state() = State::Failed(error);
            return Ok(());
        }
        if slot.is_none() {
            let wait = self.engine.calls.acquire(route.gate.demand(message.call()));
            *slot = self.stop.run_until_cancelled(self.unless_leaving(message, wait)).await.flatten();
            // a long wait could span a failover, or an operator's redrive
            if slot.is_some()
                && checked.elapsed() > self.timing().offset_check
                && !self.is_call_due(message, event).await?
            {
                return Ok(());
            }
        }
        if self.stop.is_cancelled() {
            return Err(ExecutionError::Stopped);
        }
        if self.is_leaving(message) {
            return Err(ExecutionError::Leaving);
        }
        let is_late = || SystemTime::from(event.time).elapsed().is_ok_and(|age| age > LATE);
        let may_be_settled = || is_late() || self.may_follow_run(message, event);
        if route.is_command && message.parked().is_none() && may_be_settled() && self.skip(message, event).await? {
            return Ok(());
        }
        if !route.gate.permit(message) {
            return Ok(());
        }
        *message.state() = State::Calling;
        let was_called = message.was_called.swap(true, Relaxed);
        let begun = Instant::now();
        let called = route.target.call(self, message, event).await;
        if let Some(slot) = slot.as_ref().filter(|_| !matches!(called, Ok(CallResult::Settled(_)))) {
            slot.ended(begun, called.as_ref().err());
        }
        slot.take_if(|_| route.traits.is_idempotent);
        if matches!(&called, Err(ExecutionError::Handler(error)) if error.fault.class == Class::Unhandled) {
            message.was_called.store(was_called, Relaxed);
        }
        *message.state() = match called {
            Ok(CallResult::Settled(result)) => {
                message.was_called.store(was_called, Relaxed);
                State::Called(CallResult::Single(result))
            }
            Ok(result) => State::Called(result),
            Err(ExecutionError::Handler(error)) => State::Failed(error.without_conflict()),
            Err(unavailable) => return Err(unavailable),
        };
        Ok(())
    }

    /// Returns whether the command is obsolete.
    async fn skip(&self, message: &RoutedMessage<'_, S>, event: &Envelope) -> Result<bool, ExecutionError> {
        let Some(skip) = Box::pin(self.skip_if_obsolete(message, event)).await? else { return Ok(false) };
        *message.state() = State::Called(CallResult::Single(skip));
        Ok(true)
    }

    pub(super) async fn due_calls(
        &self,
        store: &dyn InternalStore,
        calls: &[PendingCall],
    ) -> Result<Vec<CallCheck>, ExecutionError> {
        self.check_offsets_if_due().await?;
        // waiting for a connection is no stall
        Ok(self.heartbeat.idle(store.due_calls(&self.service.name, calls)).await?)
    }

    /// Asks the store whether a call is due, together with the other calls that are about to be made.
    pub(in crate::consumer) async fn check_call(
        &self,
        store: &dyn InternalStore,
        message: &RoutedMessage<'_, S>,
        event: &Envelope,
    ) -> Result<bool, ExecutionError> {
        let check = |calls: Vec<PendingCall>| async move {
            match self.due_calls(store, &calls).await {
                Ok(due) => due.into_iter().map(Ok).collect(),
                Err(error) => vec![Err(error); calls.len()],
            }
        };
        let limits = GroupLimits {
            size: self.service.settings.batch,
            wait: self.timing().effect_group_wait,
            gather: Duration::ZERO,
        };
        let due = self.call_checks.run(self.pending_call(message, event), limits, check).await;
        let CallCheck { is_due, is_prechecked } =
            due.unwrap_or_else(|| Err(ExecutionError::Unavailable("its check was cancelled".into())))?;
        message.is_prechecked.store(is_prechecked, Relaxed);
        Ok(is_due)
    }
}
