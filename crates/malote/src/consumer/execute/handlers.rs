//! Runs the targets of a transaction's messages one after the other, as [`malote_core::sequence`] decides.

use super::{
    Consumer, ExecutionError, HandlerError,
    report::Report,
    settlement::Outcome,
    transaction::{Member, Plan},
};
use crate::{
    consumer::{ANNOUNCE_INTERVAL, targets::Applied},
    handler::unit_of_work::{Prefetch, UnitOfWork},
    saga::check_ends,
};
use malote_core::{
    LaneState, ServiceStore, Transaction,
    internal::delivery::{Inbox, Origin, Queued, Verdict},
    sequence::{Message, Sequencer, Skipped, Step},
};
use std::time::Instant;

impl<S: ServiceStore> Consumer<S> {
    /// Runs messages in their order. After `until`, no further one starts, and the outcomes are those of a prefix.
    pub(super) async fn run_targets(
        &self,
        tx: &mut S::Tx,
        members: &[Member<'_, '_, S>],
        Plan { isolate, .. }: Plan,
        until: Option<Instant>,
        report: &mut Report,
    ) -> Result<Vec<Outcome>, ExecutionError> {
        let begun = Instant::now();
        for Member { message, inbox, lane, .. } in members {
            match message.route {
                Some(route) if *inbox == Inbox::Committed => route.target.committed(self, tx, message).await?,
                Some(route) if !route.traits.has_call && *lane != LaneState::Busy => {
                    route.gate.permit(message);
                }
                _ => {}
            }
        }
        let mut sequencer = Sequencer::new(members.iter().map(sequenced).collect(), isolate, None);
        let skip = |n: usize, failure, is_blocked| {
            let outcome = self.outcome(&members[n], failure, is_blocked);
            (outcome.verdict != Verdict::Run).then(|| Skipped { blocks_lane: outcome.verdict.blocks_lane(), outcome })
        };
        let is_late = || until.is_some_and(|until| self.tx_time() > until);
        let mut unit = self.shared_unit(tx, members, isolate).await.map_err(ExecutionError::Handler)?;
        let (handlers_begun, mut handled) = (self.tx_time(), 0);
        let mut is_conflict_deferred = false;
        loop {
            match sequencer.next(skip, is_late) {
                Step::SetSavepoint => tx.set_savepoint().await.map_err(ExecutionError::after_handler)?,
                Step::Run(range) => {
                    let run = &members[range];
                    let has_call = run[0].message.traits().has_call;
                    // a message that runs alone is expected to wait for a lock, which says little about the others
                    let is_atypical = run[0].message.runs_alone() && !self.measurements().always_gives_way();
                    handled += if has_call || is_atypical { 0 } else { run.len() };
                    let applied = self.apply(tx, run, unit.as_mut()).await;
                    is_conflict_deferred =
                        isolate && has_call && applied.as_ref().is_err_and(HandlerError::is_conflict);
                    match applied {
                        Ok(events) => sequencer.succeeded(events.into_iter().map(Outcome::handled)),
                        // a new transaction would repeat the calls of the others
                        Err(error) if is_conflict_deferred => {
                            self.stop_sharing_results(&error.why);
                            sequencer.failed(error.deferred(), false);
                        }
                        Err(error) => {
                            let is_conflict = error.is_conflict();
                            sequencer.failed(error, is_conflict);
                        }
                    }
                }
                Step::RollBack(error) => match undo(tx, &error).await {
                    Err(ExecutionError::Conflict(_)) if is_conflict_deferred => {}
                    undone => undone?,
                },
                Step::Abort(error) => return Err(ExecutionError::Handler(error)),
                Step::Done => break,
            }
        }
        self.measurements().concurrency.measured(handled, self.tx_time() - handlers_begun);
        if let Some(unit) = &mut unit {
            unit.flush(tx).await.map_err(|error| ExecutionError::Handler(error.into()))?;
        }
        report.in_targets += begun.elapsed();
        let mut outcomes = sequencer.into_outcomes();
        if outcomes.iter().any(|outcome| outcome.error.is_some()) {
            Box::pin(self.follow_saga_failures(tx, members, &mut outcomes)).await?;
        }
        Ok(outcomes)
    }

    async fn apply(
        &self,
        tx: &mut S::Tx,
        members: &[Member<'_, '_, S>],
        unit: Option<&mut UnitOfWork<'_, S>>,
    ) -> Applied {
        let messages = members.iter().filter_map(|member| Some((member.message, member.message.envelope()?)));
        let (messages, first) = (Vec::from_iter(messages), members[0].message);
        let Some(route) = first.route else {
            return Err(HandlerError::unhandled(first.kind().unwrap_or_default(), ANNOUNCE_INTERVAL));
        };
        let ends = Vec::from_iter(members.iter().filter_map(|member| self.own_end(member.message)));
        if !route.traits.has_call && !ends.is_empty() {
            let checked = Box::pin(check_ends(&self.service.store, self.service.source(), tx, &ends)).await?;
            checked.map_err(|failure| HandlerError::from_failure(&self.service.store, failure))?;
        }
        let applied = route.target.apply(self, tx, &messages, unit).await;
        // many slow handlers in one transaction are no stall
        self.heartbeat.advanced();
        applied
    }

    /// One unit of work for all messages, unless one of them may be rolled back by itself.
    async fn shared_unit(
        &self,
        tx: &mut S::Tx,
        members: &[Member<'_, '_, S>],
        isolate: bool,
    ) -> Result<Option<UnitOfWork<'_, S>>, HandlerError> {
        if isolate || members.len() < 2 {
            return Ok(None);
        }
        let mut rows = Prefetch::default();
        // a retry may have locked the saga of a parked key
        for Member { message, .. } in members.iter().filter(|member| member.lane != LaneState::Busy) {
            if let Some((route, event)) = message.route.zip(message.envelope()) {
                route.target.prefetch(event, &mut rows);
            }
        }
        let mut unit = UnitOfWork::new(&self.service.store, &self.service.name);
        Box::pin(unit.prefetch(tx, rows)).await?;
        Ok(Some(unit))
    }
}

fn sequenced<'m, S: ServiceStore>(&Member { message, lane, .. }: &Member<'m, '_, S>) -> Message<'m> {
    Message {
        lane: &message.lane,
        is_lane_busy: lane == LaneState::Busy,
        is_parked: message.origin() == Origin::Parked,
        is_effect: message.traits().has_call,
        has_failed: message.history().is_some(),
        batch: message.kind().filter(|_| message.traits().is_batched),
    }
}

/// Rolls back to the savepoint. If the failure has ended the transaction, it is reported for all its messages.
async fn undo(tx: &mut impl Transaction, error: &HandlerError) -> Result<(), ExecutionError> {
    tx.undo_to_savepoint().await.map_err(|failed| match ExecutionError::after_handler(failed) {
        ExecutionError::Handler(_) => ExecutionError::Handler(error.clone()),
        // the handler has disguised a lock timeout as another failure
        ExecutionError::Lost(timeout) if timeout.is_conflict() => ExecutionError::Conflict(timeout.why),
        ExecutionError::Lost(_) => ExecutionError::Lost(error.clone()),
        unavailable => unavailable,
    })
}
