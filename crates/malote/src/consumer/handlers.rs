//! Runs the messages of a transaction one after the other, as [`malote_core::sequence`] decides.

use super::{
    Consumer,
    failure::{ExecutionError, FailureAction, HandlerError},
    route::{RoutedMessage, Target},
};
use crate::saga::{Prefetch, UnitOfWork};
use malote_core::{
    Admitted, Envelope, Lane, LaneState, ServiceStore, Store, Transaction,
    sequence::{Message, Sequencer, Skipped, Step},
};
use std::{collections::HashMap, time::Instant};

/// Messages that run in one transaction.
pub(super) struct TransactionPlan<'m, S: Store> {
    pub(super) members: Vec<TransactionMember<'m, S>>,
    /// The lanes that are not free.
    pub(super) lanes: HashMap<Lane, LaneState>,
    /// Whether a failing message is rolled back to a savepoint. Otherwise it fails the whole transaction, which is
    /// cheaper while nothing fails.
    pub(super) isolate: bool,
    /// How the first one failed, if that is known: then it is not run again.
    pub(super) failed: Option<HandlerError>,
    /// After this, no further message starts. The first one always does.
    pub(super) until: Option<Instant>,
}

impl<'m, S: Store> TransactionPlan<'m, S> {
    fn messages(&self) -> Vec<Message<'m>> {
        let messages = self.members.iter().map(|&TransactionMember { message, .. }| Message {
            lane: &message.lane,
            is_lane_busy: self.lanes.get(&message.lane) == Some(&LaneState::Busy),
            is_parked: message.is_parked(),
            is_effect: message.is_effect(),
            has_failed: message.has_failed(),
            batch: message.kind().filter(|_| message.is_batched()),
        });
        messages.collect()
    }

    /// Whether this member is an effect whose result is recorded together with others.
    fn shares_results(&self, member: usize) -> bool {
        let message = self.members[member].message;
        self.isolate && message.is_effect() && !message.is_parked()
    }
}

/// A message, with the result of its admission to the inbox, if any.
pub(super) struct TransactionMember<'m, S: Store> {
    pub(super) message: &'m RoutedMessage<'m, S>,
    pub(super) admitted: Option<Admitted>,
    /// Whether a sidecar's application has committed it, with its inbox row.
    pub(super) is_committed: bool,
}

/// The outcome of a message in a transaction.
pub(super) enum MessageOutcome {
    /// With the events that are to be written.
    Handled(Vec<Envelope>),
    /// Its writes are rolled back.
    Failed(FailureAction),
    /// It was not run: something before it in its lane waits.
    Behind,
}

impl MessageOutcome {
    /// Whether later messages of the lane must wait.
    pub(super) fn blocks_lane(&self) -> bool {
        match self {
            Self::Handled(_) => false,
            Self::Failed(action) => action.blocks_lane(),
            Self::Behind => true,
        }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs messages in their order. The outcomes are those of the first ones, or of all if there is time.
    pub(super) async fn run_handlers(
        &self,
        tx: &mut S::Tx,
        plan: &TransactionPlan<'_, S>,
    ) -> Result<Vec<MessageOutcome>, ExecutionError> {
        let TransactionPlan { members, until, .. } = plan;
        for TransactionMember { message, .. } in members.iter().filter(|member| member.is_committed) {
            if let Target::Push(event, application) = &message.target
                && let Some(request) = message.push.failed_request()
            {
                application.report_if_committed(tx, event, request).await?;
            }
        }
        let mut sequencer = Sequencer::new(plan.messages(), plan.isolate, plan.failed.clone());
        let skip = |n: usize, known, waits| {
            let outcome = self.skipped(&members[n], known, waits)?;
            Some(Skipped { blocks_lane: outcome.blocks_lane(), outcome })
        };
        let is_late = || until.is_some_and(|until| self.tx_time() > until);
        let mut unit = self.shared_unit(tx, plan).await.map_err(ExecutionError::Handler)?;
        loop {
            match sequencer.next(skip, is_late) {
                Step::SetSavepoint => tx.set_savepoint().await.map_err(ExecutionError::after_handler)?,
                Step::Run(range) => match self.invoke(tx, &members[range.clone()], unit.as_mut()).await {
                    Ok(events) => sequencer.succeeded(events.into_iter().map(MessageOutcome::Handled)),
                    // a new transaction would repeat the calls of the others
                    Err(error) if error.is_conflict() && plan.shares_results(range.start) => {
                        self.stop_sharing_results(&error.why);
                        sequencer.failed(error.deferred(), false);
                    }
                    Err(error) => {
                        let is_conflict = error.is_conflict();
                        sequencer.failed(error, is_conflict);
                    }
                },
                Step::RollBack(error) => undo(tx, &error).await?,
                Step::Abort(error) => return Err(ExecutionError::Handler(error)),
                Step::Done => break,
            }
        }
        if let Some(unit) = &mut unit {
            unit.flush(tx).await.map_err(|error| ExecutionError::Handler(error.into()))?;
        }
        Ok(sequencer.into_outcomes())
    }

    /// One unit of work for all messages, unless one of them may be rolled back by itself.
    async fn shared_unit(
        &self,
        tx: &mut S::Tx,
        plan: &TransactionPlan<'_, S>,
    ) -> Result<Option<UnitOfWork<'_, S>>, HandlerError> {
        if plan.isolate || plan.members.len() < 2 {
            return Ok(None);
        }
        let mut rows = Prefetch::default();
        for TransactionMember { message, .. } in &plan.members {
            // the retrier may have locked the saga of a parked key
            if let Target::Handler(envelope, handler) = &message.target
                && plan.lanes.get(&message.lane) != Some(&LaneState::Busy)
            {
                handler.prefetch(envelope, &mut rows);
            }
        }
        let mut unit = UnitOfWork::new(&self.service.store, &self.service.name);
        Box::pin(unit.prefetch(tx, rows)).await?;
        Ok(Some(unit))
    }

    /// The outcome of a message that is not run, because its lane is blocked or its failure is known.
    fn skipped(
        &self,
        TransactionMember { message, admitted, is_committed }: &TransactionMember<'_, S>,
        known: Option<HandlerError>,
        waits: bool,
    ) -> Option<MessageOutcome> {
        if *is_committed {
            if let Some(HandlerError { why, .. }) = known {
                tracing::warn!(
                    service = %self.service.name, event = message.message_ref(), key = message.lane.key,
                    "handled, because the application has committed, although the request failed: {why}"
                );
            }
            return Some(MessageOutcome::Handled(Vec::new()));
        }
        // even in a blocked lane, a finished call is recorded, and a message past the crash limit becomes a dead letter
        let cannot_wait =
            message.call_result().is_some() || HandlerError::after_crashes(message.attempt.begun).is_some();
        if waits && known.is_none() && !cannot_wait {
            return Some(MessageOutcome::Behind);
        }
        if let Some(error) = known.or_else(|| self.precondition_failure(message)) {
            return Some(MessageOutcome::Failed(self.decide(message, *admitted, &error)));
        }
        // a parked effect is claimed again, since its call needs no open transaction
        let is_uncalled = message.is_effect() && message.call_result().is_none();
        (message.is_parked() && is_uncalled).then_some(MessageOutcome::Behind)
    }
}

/// Rolls back to the savepoint. If the failure has ended the transaction, it is reported for all its messages.
async fn undo(tx: &mut impl Transaction, error: &HandlerError) -> Result<(), ExecutionError> {
    tx.undo_to_savepoint().await.map_err(|failed| match ExecutionError::after_handler(failed) {
        ExecutionError::Handler(_) => ExecutionError::Handler(error.clone()),
        ExecutionError::Lost(_) => ExecutionError::Lost(error.clone()),
        unavailable => unavailable,
    })
}
