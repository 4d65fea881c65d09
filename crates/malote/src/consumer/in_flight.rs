//! What is in flight while the consumer goes on: effects, and what comes behind one in its lane.
//!
//! ```text
//!   taken ──▶ handlers of free lanes ──▶ done with their batch
//!        └──▶ effects, and what comes behind one in its lane ──▶ steps, side by side ──▶ done one by one
//! ```
//!
//! A call that takes long holds up its own lane and nothing else. What is done is acknowledged up to the
//! oldest record that is not, so a process that dies leaves no more behind than one batch of a partition.

use super::{Consumer, progress::Progress, route::RoutedMessage, shards::Shard};
use futures::{FutureExt, StreamExt, stream::FuturesUnordered};
use malote_core::{BoxFuture, Lane, RecordOffset, ServiceStore, Store};
use std::{
    collections::{HashMap, hash_map::Entry},
    future::Future,
    ops::ControlFlow,
};

/// How many batches may be open in all partitions together: what is taken is in memory.
pub(crate) const BATCHES: usize = 16;

/// The keys of which something is in flight, and what has been taken and is not acknowledged.
pub(super) struct InFlight<'c, S: Store> {
    consumer: &'c Consumer<S>,
    /// With what came since, and waits.
    lanes: HashMap<Lane, Vec<RoutedMessage<'c, S>>>,
    steps: FuturesUnordered<BoxFuture<'c, FinishedStep<'c, S>>>,
    pub(super) progress: Progress,
}

/// A step in a lane has ended.
struct FinishedStep<'c, S: Store> {
    lane: Lane,
    done: Vec<RecordOffset>,
    left: Vec<RoutedMessage<'c, S>>,
    /// Whether the consumer was told to stop meanwhile.
    stopped: bool,
}

impl<'c, S: ServiceStore> InFlight<'c, S> {
    pub(super) fn of(consumer: &'c Consumer<S>) -> Self {
        Self { consumer, lanes: HashMap::new(), steps: FuturesUnordered::new(), progress: Progress::default() }
    }

    /// Returns the partitions to pause (those with half a batch unacknowledged), and how many records may be fetched of the
    /// others. No partition has more than one batch unacknowledged: that many are suspects after a crash.
    pub(super) fn fetch_limits(&self) -> (Vec<(String, i32)>, usize) {
        let most = self.consumer.service.settings.batch;
        let (full, open) = self.progress.full((most / 2).max(1));
        let all = self.progress.open() >= most * BATCHES;
        (full, if all { 0 } else { most - open })
    }

    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Keeps back effects, what runs alone, what is locked, and what comes behind any of these in its lane. Returns the
    /// others, which are handled at once, and the lanes that [start](Self::start) after them.
    pub(super) fn split(&mut self, batch: Vec<RoutedMessage<'c, S>>) -> (Vec<RoutedMessage<'c, S>>, Vec<Lane>) {
        let (mut handlers, mut lanes) = (Vec::new(), Vec::new());
        for message in batch {
            let takes_turns = message.is_effect() || message.isolated || message.locked;
            match self.lanes.entry(message.ordering_key()) {
                Entry::Occupied(mut lane) => lane.get_mut().push(message),
                Entry::Vacant(lane) if takes_turns => {
                    lanes.push(lane.key().clone());
                    lane.insert(vec![message]);
                }
                _ => handlers.push(message),
            }
        }
        (handlers, lanes)
    }

    /// Begins the next step in a lane, with all that waits in it.
    pub(super) fn start(&mut self, lane: Lane) {
        let (consumer, mut run) = (self.consumer, self.lanes.insert(lane.clone(), Vec::new()).unwrap_or_default());
        self.steps.push(Box::pin(async move {
            let committed = consumer.step(&mut run).await;
            let left = run.split_off(committed.continue_value().unwrap_or(0));
            FinishedStep {
                lane,
                done: run.into_iter().filter_map(|message| message.place).collect(),
                left,
                stopped: committed.is_break(),
            }
        }));
    }

    /// What a step has dealt with is done, and what waits in its lane goes on.
    fn ended(&mut self, FinishedStep { lane, done, mut left, stopped }: FinishedStep<'c, S>) {
        self.consumer.heartbeat.working();
        done.iter().for_each(|place| self.progress.done(place));
        left.extend(self.lanes.remove(&lane).unwrap_or_default());
        if left.is_empty() {
            return;
        }
        self.lanes.insert(lane.clone(), left);
        // at a stop the rest of the lane stays unacknowledged, and is delivered again
        if !stopped && !self.consumer.stop.is_cancelled() {
            self.start(lane);
        }
    }

    /// Waits for the end of a step, and takes note of all that have ended; false if none is in flight.
    pub(super) async fn next_ended(&mut self) -> bool {
        let Some(step) = self.steps.next().await else { return false };
        self.ended(step);
        while let Some(Some(step)) = self.steps.next().now_or_never() {
            self.ended(step);
        }
        true
    }

    /// Waits until nothing is in flight.
    pub(super) async fn all_ended(&mut self) {
        while self.next_ended().await {}
    }

    /// Awaits `work`, and keeps the lanes in flight going meanwhile.
    pub(super) async fn poll_during<T>(&mut self, work: impl Future<Output = T>) -> T {
        // on the heap: a future that is pinned where it was passed to is there twice
        let mut work = Box::pin(work);
        loop {
            tokio::select! {
                biased;
                done = &mut work => return done,
                true = self.next_ended() => {}
            }
        }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// One step in a lane: its first message if that is an effect, or else the handlers before the next effect. Returns how
    /// many are committed. A lane holds its permit for one step only, so that a long lane starves no other.
    async fn step(&self, run: &mut [RoutedMessage<'_, S>]) -> ControlFlow<(), usize> {
        let Some(first) = run.first() else { return ControlFlow::Continue(0) };
        if first.locked {
            self.until_unlocked(first).await?;
        }
        // or a crash would not tell which one caused it
        let _alone = if first.isolated { Some(self.suspect_permit.acquire().await) } else { None };
        let _permit = self.lane_permits.acquire().await;
        if self.stop.is_cancelled() {
            return ControlFlow::Break(());
        }
        let count = match first.is_effect() || first.isolated {
            true => 1,
            false => run.iter().take_while(|message| !message.is_effect() && !message.isolated).count(),
        };
        self.record_run_starts(&mut run[..count]).await?;
        let (messages, behind) = run.split_at(count);
        // other sagas of the same key do not wait for it
        let of_lane = behind.iter().take_while(|message| count == 1 && message.lane == messages[0].lane).count();
        let mut shard = Shard::new(messages, &behind[..of_lane]);
        while !shard.is_done() {
            (shard, _) = self.commit_next(shard).await?;
        }
        ControlFlow::Continue(shard.committed)
    }
}
