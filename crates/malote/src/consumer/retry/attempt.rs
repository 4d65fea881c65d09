//! A transaction in which parked messages are tried again, and what becomes of them.
//!
//! ```text
//!   [an effect: its call]  BEGIN · handlers · write · settle ─┬─▶ COMMIT
//!                                    ▲                        │
//!                                    └── what follows in these lanes, while there is time
//! ```
//!
//! While attempts succeed, more and more messages are claimed from a lane at once, so a key with a long queue catches up
//! nearly as fast as the consumer runs.

use super::{Retrier, lanes::ClaimedLane};
use crate::consumer::{
    failure::{ExecutionError, FailureAction, HandlerError},
    handlers::{MessageOutcome, TransactionMember, TransactionPlan},
    route::Target,
};
use malote_core::{
    AttemptOutcome, Attempted, BoxFuture, Class, Parked, ServiceStore, Transaction,
    isolation::{Isolation, NextPart},
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::ControlFlow,
    slice,
    time::{Duration, Instant},
};

/// A transaction begins no further attempt after this.
const TX_TIME_LIMIT: Duration = Duration::from_millis(100);
/// The most queued messages that are claimed at once.
const MAX_FOLLOWING: usize = 1024;
/// The factor by which a lane's claim grows after a success.
const GROWTH: usize = 4;

/// What goes into a transaction.
pub(super) enum Scope {
    /// All of these lanes, and what follows in them.
    Shared,
    /// The first messages of one lane.
    First(usize),
    /// Only the outcome of one message, which is known to have failed.
    Failed(HandlerError),
}

/// The result of a transaction that retried lanes.
#[derive(Default)]
pub(super) struct RetryOutcome {
    /// The next messages of each lane, for as many lanes as there was time for.
    pub(super) next: Vec<Vec<Parked>>,
    handled: u64,
    /// Measured from its first statement.
    pub(super) took: Duration,
}

/// When a transaction began, and whether it goes on with the messages that follow.
struct TransactionState {
    begun: Instant,
    continues: bool,
}

impl<S: ServiceStore> Retrier<S> {
    /// Retries one lane until a transaction commits. Returns the lane's next messages, or `None` if the claim had
    /// expired. Waits while the store is unavailable, and breaks on shutdown.
    pub(super) async fn attempt(&self, lane: &ClaimedLane<'_, S>) -> ControlFlow<(), Option<Vec<Parked>>> {
        let lanes = slice::from_ref(lane);
        let mut isolation = Isolation::of(lane.messages.len());
        // a call is made for one message at a time
        let mut limit = if lane.is_effect() { 1 } else { usize::MAX };
        while let NextPart::Together(range) | NextPart::Apart(range) = isolation.next(limit) {
            let record = |error| {
                Box::pin(self.attempt_lanes(lanes, Scope::Failed(error)))
                    as BoxFuture<'_, Result<Option<RetryOutcome>, _>>
            };
            let tried = match self.attempt_lanes(lanes, Scope::First(range.len())).await {
                Ok(tried) => Some(tried),
                Err(error) => self.consumer.recover(error, &mut isolation, record).await?,
            };
            if let Some(tried) = tried {
                return ControlFlow::Continue(tried.and_then(|mut tried| tried.next.pop()));
            }
            // they failed together: the first one runs alone next, with fresh counts
            if range.len() > 1 {
                isolation = Isolation::of(lane.messages.len());
            }
            limit = 1;
        }
        ControlFlow::Continue(None)
    }

    /// Runs one transaction, after an effect's call if there is one. If a claim had expired, rolls back and returns
    /// `None`.
    pub(super) async fn attempt_lanes(
        &self,
        lanes: &[ClaimedLane<'_, S>],
        scope: Scope,
    ) -> Result<Option<RetryOutcome>, ExecutionError> {
        if let ([lane], Scope::First(_)) = (lanes, &scope) {
            self.consumer.call_effect(&lane.messages[0]).await?;
        }
        let is_bounded = matches!(scope, Scope::Shared);
        let timeout = if is_bounded { self.consumer.timing().retry_tx_timeout } else { Duration::MAX };
        // the server needs the timeout too: a dropped transaction keeps its connection until its statement ends
        let mut tx = self.consumer.begin_within(timeout).await?;
        let begun = self.consumer.tx_time();
        let Ok(ran) = tokio::time::timeout(timeout, self.drain_lanes(&mut tx, lanes, &scope)).await else {
            return Err(ExecutionError::Store(Class::Conflict, "one of them is slow".into()));
        };
        let Ok(Some(tried)) = ran else {
            // the first error matters more than the rollback's
            let _ = tx.rollback().await;
            return ran;
        };
        tx.commit().await.map_err(|error| ExecutionError::at_commit(&self.consumer.service.store, error))?;
        self.consumer.count_committed(tried.handled, 0);
        Ok(Some(RetryOutcome { took: self.consumer.tx_time() - begun, ..tried }))
    }

    /// Runs the claimed messages, then those queued behind them while time remains: a drained lane needs the retrier no more.
    /// Runs of the queued ones are not counted, so after a crash the claimed heads are the suspects.
    async fn drain_lanes(
        &self,
        tx: &mut S::Tx,
        lanes: &[ClaimedLane<'_, S>],
        scope: &Scope,
    ) -> Result<Option<RetryOutcome>, ExecutionError> {
        let continues = matches!(scope, Scope::Shared) && !lanes.iter().any(|lane| lane.head().is_suspect());
        let mut state = TransactionState { begun: self.consumer.tx_time(), continues };
        let Some(mut tried) = self.run_claimed(tx, lanes, scope, &mut state).await? else { return Ok(None) };
        while state.continues {
            let following =
                tried.next.iter().enumerate().filter_map(|(at, next)| Some((at, self.lane_of(next.clone())?)));
            let (indexes, lanes): (Vec<_>, Vec<_>) = following.filter(|(_, lane)| !lane.is_effect()).unzip();
            if lanes.is_empty() {
                break;
            }
            let Some(more) = self.run_claimed(tx, &lanes, scope, &mut state).await? else { return Ok(None) };
            for (at, next) in indexes.into_iter().zip(more.next) {
                tried.next[at] = next;
            }
            tried.handled += more.handled;
        }
        Ok(Some(tried))
    }

    /// Runs the handlers before it settles their messages, so that lanes are locked only briefly.
    async fn run_claimed(
        &self,
        tx: &mut S::Tx,
        lanes: &[ClaimedLane<'_, S>],
        scope: &Scope,
        state: &mut TransactionState,
    ) -> Result<Option<RetryOutcome>, ExecutionError> {
        let (each, failed) = match scope {
            Scope::Shared => (usize::MAX, None),
            Scope::First(limit) => (*limit, None),
            Scope::Failed(error) => (1, Some(error.clone())),
        };
        let messages = lanes.iter().flat_map(|lane| lane.messages.iter().take(each));
        let mut members: Vec<_> =
            messages.map(|message| TransactionMember { message, admitted: None, is_committed: false }).collect();
        self.find_committed(tx, &mut members).await?;
        let until = Some(state.begun + TX_TIME_LIMIT);
        let plan = TransactionPlan { members, lanes: HashMap::new(), isolate: true, failed, until };
        let mut outcomes = self.consumer.run_handlers(tx, &plan).await?.into_iter();
        let (mut events, mut ended, mut endings) = (Vec::new(), BTreeSet::new(), Vec::new());
        for lane in lanes {
            let (mut of_lane, mut is_blocked) = (Vec::new(), false);
            for (message, outcome) in lane.messages.iter().take(each).zip(outcomes.by_ref()) {
                // endings are matched by position, so a committed push behind a waiting message is settled later
                is_blocked |= matches!(outcome, MessageOutcome::Behind);
                of_lane.extend(match outcome {
                    MessageOutcome::Behind => None,
                    _ if is_blocked && matches!(message.target, Target::Push(..)) => None,
                    MessageOutcome::Handled(emitted) => {
                        events.extend(emitted);
                        ended.extend(self.consumer.ended_by(message));
                        Some(AttemptOutcome::Done)
                    }
                    MessageOutcome::Failed(FailureAction::Retry(failed)) => Some(AttemptOutcome::Again(failed)),
                    MessageOutcome::Failed(FailureAction::DeadLetter { dead, hold }) => {
                        events.extend(self.consumer.saga_notice(tx, message, &dead));
                        Some(AttemptOutcome::Dead { dead, hold })
                    }
                });
            }
            if of_lane.is_empty() {
                break;
            }
            endings.push(of_lane);
        }
        self.consumer.publish(tx, &ended, events).await?;
        state.continues &= self.consumer.tx_time() - state.begun < TX_TIME_LIMIT / 2;
        let attempted = lanes.iter().zip(&endings).map(|(lane, endings)| {
            // what is claimed for the next transaction is suspect after a crash, so claim little
            let grows = matches!(scope, Scope::First(_)) && !lane.is_effect() || state.continues;
            let limit = if grows { (endings.len() * GROWTH).min(MAX_FOLLOWING / lanes.len()).max(1) } else { 1 };
            lane.attempted(endings, limit as u32)
        });
        let attempted: Vec<Attempted<'_>> = attempted.collect();
        let settled = self.consumer.service.store.settle(tx, &self.consumer.service.name, &attempted).await;
        let handled = endings.iter().flatten().filter(|ending| matches!(ending, AttemptOutcome::Done)).count() as u64;
        let next = settled.map_err(ExecutionError::after_handler)?;
        Ok(next.map(|next| RetryOutcome { next, handled, took: Duration::ZERO }))
    }

    /// Marks the members that a sidecar's application has committed. The tokens of the others are revoked.
    async fn find_committed(
        &self,
        tx: &mut S::Tx,
        members: &mut [TransactionMember<'_, S>],
    ) -> Result<(), ExecutionError> {
        let service = &self.consumer.service;
        let Some(application) = &service.application else { return Ok(()) };
        application.wake_relay();
        for member in members {
            member.is_committed = match (member.message.admission, member.message.envelope()) {
                (Some(row), _) => application.revoke(tx, row).await?,
                // it was unreadable when it became a dead letter
                (None, Some(event)) => service.store.knows(tx, &service.name, event).await?,
                (None, None) => false,
            };
        }
        Ok(())
    }

    /// Releases lanes without counting an attempt. They are due at once.
    pub(super) async fn release_claims(&self, lanes: Vec<ClaimedLane<'_, S>>) {
        if !self.try_release_claims(&lanes).await && lanes.len() > 1 {
            // another process has claimed one of them; the others are still due
            for lane in &lanes {
                self.try_release_claims(slice::from_ref(lane)).await;
            }
        }
    }

    /// Releases claims; false, and releases none, if one had expired. On shutdown with the store unavailable, the
    /// claims are left to expire.
    pub(super) async fn try_release_claims(&self, lanes: &[ClaimedLane<'_, S>]) -> bool {
        let attempted: Vec<Attempted<'_>> = lanes.iter().map(|lane| lane.attempted(&[], 0)).collect();
        let service = &self.consumer.service;
        let back = async || -> Result<bool, ExecutionError> {
            let mut tx = self.consumer.begin().await?;
            let is_back = service.store.settle(&mut tx, &service.name, &attempted).await?.is_some();
            if is_back {
                tx.commit().await?
            } else {
                tx.rollback().await?
            }
            Ok(is_back)
        };
        match self.consumer.retry_store(|| Box::pin(back())).await {
            ControlFlow::Continue(is_back) => is_back,
            ControlFlow::Break(()) => {
                tracing::warn!(service = %service.name, "could not release {} keys; they stay claimed until the claims expire", lanes.len());
                true
            }
        }
    }
}
