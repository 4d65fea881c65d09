//! A transaction in which parked messages are tried again, and what becomes of them.
//!
//! ```text
//!   [an effect: its call]  BEGIN · handlers · write · settle ─┬─▶ COMMIT
//!                                    ▲                        │
//!                                    └── what follows in these lanes, while there is time
//! ```
//!
//! Where things go well, more of each lane follow each time: a key with much behind it catches up nearly as fast as
//! a batch of the consumer goes.

use super::{Retrier, lanes::ClaimedLane};
use crate::consumer::{
    failure::{ExecutionError, FailureAction, HandlerError},
    sequence::{BatchMember, MessageOutcome, Sequence},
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
pub(super) const ROUND_BUDGET: Duration = Duration::from_millis(100);
/// One that several lanes share is given up after this: one of their handlers is slow, and the others need not wait for
/// it.
const SHARED_TX_TIMEOUT: Duration = Duration::from_secs(1);
/// How many messages follow in one go at most.
const MANY: usize = 1024;
/// After messages of a lane that went well, this many times as many follow together.
const GROWTH: usize = 4;

/// What goes into a transaction.
pub(super) enum Scope {
    /// All of these lanes, and what follows in them.
    Shared,
    /// The first messages of one lane.
    First(usize),
    /// The end of one message, which is known to have failed.
    Failed(HandlerError),
}

/// What came of a transaction in which lanes were tried.
#[derive(Default)]
pub(super) struct RetryOutcome {
    /// What follows in the first lanes, as many as there was time for.
    pub(super) next: Vec<Vec<Parked>>,
    handled: u64,
    /// From its first statement on.
    pub(super) took: Duration,
}

/// The time of a transaction, and whether what follows does so in the same one.
struct Rounds {
    begun: Instant,
    go_on: bool,
}

impl<S: ServiceStore> Retrier<S> {
    /// Attempts at one lane until a transaction commits. Returns what follows in it, and nothing where its claim was over.
    /// While the store is unavailable it waits; breaks when told to stop meanwhile.
    pub(super) async fn attempt(&self, lane: &ClaimedLane<'_, S>) -> ControlFlow<(), Option<Vec<Parked>>> {
        let lanes = slice::from_ref(lane);
        let mut isolation = Isolation::of(lane.messages.len());
        // a call is made for one message at a time
        let mut most = if lane.is_effect() { 1 } else { usize::MAX };
        while let NextPart::Together(part) | NextPart::Apart(part) = isolation.next(most) {
            let record = |error| {
                Box::pin(self.attempt_lanes(lanes, Scope::Failed(error)))
                    as BoxFuture<'_, Result<Option<RetryOutcome>, _>>
            };
            let tried = match self.attempt_lanes(lanes, Scope::First(part.len())).await {
                Ok(tried) => Some(tried),
                Err(error) => self.consumer.recover(error, &mut isolation, record).await?,
            };
            if let Some(tried) = tried {
                return ControlFlow::Continue(tried.and_then(|mut tried| tried.next.pop()));
            }
            // they failed together: the first one runs alone next, with fresh counts
            if part.len() > 1 {
                isolation = Isolation::of(lane.messages.len());
            }
            most = 1;
        }
        ControlFlow::Continue(None)
    }

    /// One transaction, and before it the call of an effect. Nothing where a claim was over: then nothing of it is kept.
    pub(super) async fn attempt_lanes(
        &self,
        lanes: &[ClaimedLane<'_, S>],
        scope: Scope,
    ) -> Result<Option<RetryOutcome>, ExecutionError> {
        if let ([lane], Scope::First(_)) = (lanes, &scope) {
            self.consumer.call_effect(&lane.messages[0]).await?;
        }
        let is_bounded = matches!(scope, Scope::Shared);
        let timeout = if is_bounded { SHARED_TX_TIMEOUT } else { Duration::MAX };
        // the server needs the timeout too: a dropped transaction keeps its connection until its statement ends
        let mut tx = self.consumer.begin_within(timeout).await?;
        let begun = Instant::now();
        let Ok(ran) = tokio::time::timeout(timeout, self.run_rounds(&mut tx, lanes, &scope)).await else {
            return Err(ExecutionError::Store(Class::Conflict, "one of them is slow".into()));
        };
        let Ok(Some(tried)) = ran else {
            // the first error matters more than the rollback's
            let _ = tx.rollback().await;
            return ran;
        };
        tx.commit().await.map_err(|error| ExecutionError::at_commit(&self.consumer.service.store, error))?;
        self.consumer.count_committed(tried.handled, 0);
        Ok(Some(RetryOutcome { took: begun.elapsed(), ..tried }))
    }

    /// Runs the claimed messages, then those queued behind them while time remains: a drained lane needs the retrier no more.
    /// Runs of the queued ones are not counted, so after a crash the claimed heads are the suspects.
    async fn run_rounds(
        &self,
        tx: &mut S::Tx,
        lanes: &[ClaimedLane<'_, S>],
        scope: &Scope,
    ) -> Result<Option<RetryOutcome>, ExecutionError> {
        let go_on = matches!(scope, Scope::Shared) && !lanes.iter().any(|lane| lane.head().is_suspect());
        let mut rounds = Rounds { begun: Instant::now(), go_on };
        let Some(mut tried) = self.run_round(tx, lanes, scope, &mut rounds).await? else { return Ok(None) };
        while rounds.go_on {
            let following =
                tried.next.iter().enumerate().filter_map(|(at, next)| Some((at, self.lane_of(next.clone())?)));
            let (indexes, lanes): (Vec<_>, Vec<_>) = following.filter(|(_, lane)| !lane.is_effect()).unzip();
            if lanes.is_empty() {
                break;
            }
            let Some(round) = self.run_round(tx, &lanes, scope, &mut rounds).await? else { return Ok(None) };
            for (at, next) in indexes.into_iter().zip(round.next) {
                tried.next[at] = next;
            }
            tried.handled += round.handled;
        }
        Ok(Some(tried))
    }

    /// The handlers first, then the ends of their messages, so that lanes are locked for a moment only.
    async fn run_round(
        &self,
        tx: &mut S::Tx,
        lanes: &[ClaimedLane<'_, S>],
        scope: &Scope,
        rounds: &mut Rounds,
    ) -> Result<Option<RetryOutcome>, ExecutionError> {
        let (each, failed) = match scope {
            Scope::Shared => (usize::MAX, None),
            Scope::First(most) => (*most, None),
            Scope::Failed(error) => (1, Some(error.clone())),
        };
        let messages = lanes.iter().flat_map(|lane| lane.messages.iter().take(each));
        let members = messages.map(|message| BatchMember { message, admitted: None }).collect();
        let until = Some(rounds.begun + ROUND_BUDGET);
        let sequence = Sequence { members, lanes: HashMap::new(), isolate: true, failed, until };
        let mut outcomes = self.consumer.run_sequence(tx, &sequence).await?.into_iter();
        let (mut events, mut ended, mut endings) = (Vec::new(), BTreeSet::new(), Vec::new());
        for lane in lanes {
            let mut of_lane = Vec::new();
            for (message, outcome) in lane.messages.iter().take(each).zip(outcomes.by_ref()) {
                of_lane.extend(match outcome {
                    MessageOutcome::Behind => None,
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
        rounds.go_on &= rounds.begun.elapsed() < ROUND_BUDGET / 2;
        let attempted = lanes.iter().zip(&endings).map(|(lane, endings)| {
            // what is claimed for the next transaction is suspect after a crash, so claim little
            let grows = matches!(scope, Scope::First(_)) && !lane.is_effect() || rounds.go_on;
            let most = if grows { (endings.len() * GROWTH).min(MANY / lanes.len()).max(1) } else { 1 };
            lane.attempted(endings, most as u32)
        });
        let attempted: Vec<Attempted<'_>> = attempted.collect();
        let settled = self.consumer.service.store.settle(tx, &self.consumer.service.name, &attempted).await;
        let handled = endings.iter().flatten().filter(|ending| matches!(ending, AttemptOutcome::Done)).count() as u64;
        let next = settled.map_err(ExecutionError::after_handler)?;
        Ok(next.map(|next| RetryOutcome { next, handled, took: Duration::ZERO }))
    }

    /// Releases lanes without counting an attempt. They are due at once.
    pub(super) async fn release_claims(&self, lanes: Vec<ClaimedLane<'_, S>>) {
        if !self.try_release_claims(&lanes).await && lanes.len() > 1 {
            // one of them is somebody else's by now: the others are none the less due
            for lane in &lanes {
                self.try_release_claims(slice::from_ref(lane)).await;
            }
        }
    }

    /// Gives claims back; false where one of them was over, and then all stay as they are. Where the store is unavailable and it
    /// is time to stop, lanes are due when their claims end.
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
                tracing::warn!(service = %service.name, "{} keys are not handed back before their claims end", lanes.len());
                true
            }
        }
    }
}
