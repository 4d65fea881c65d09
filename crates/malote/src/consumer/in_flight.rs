//! What is under way while the consumer goes on: effects, and what comes behind one in its lane.
//!
//! ```text
//!   taken ──▶ handlers of free lanes ──▶ done with their batch
//!        └──▶ effects, and what comes behind one in its lane ──▶ steps, side by side ──▶ done one by one
//! ```
//!
//! A call that takes long holds up its own lane and nothing else. What is done is acknowledged up to the
//! oldest record that is not, so a process that dies leaves no more behind than one batch of a partition.

use super::{Consumer, progress::Progress, route::RoutedMessage};
use futures::{FutureExt, StreamExt, stream::FuturesUnordered};
use malote_core::{BoxFuture, Lane, RecordOffset, ServiceStore, Store, isolation::Isolation};
use std::{
    collections::{HashMap, hash_map::Entry},
    future::Future,
    ops::ControlFlow,
};

/// How many batches may be open in all partitions together: what is taken is in memory.
pub(crate) const BATCHES: usize = 16;

/// The keys of which something is under way, and what has been taken and is not acknowledged.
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

    /// Of which partitions nothing may be taken now, and how many records of the others. As many as one batch
    /// may be open at once in each: so many are suspect when its holder dies (crash_tracking.rs). Who has half of them
    /// open waits, and no other does for it.
    pub(super) fn room(&self) -> (Vec<(String, i32)>, usize) {
        let most = self.consumer.service.settings.batch;
        let (full, open) = self.progress.full((most / 2).max(1));
        let all = self.progress.open() >= most * BATCHES;
        (full, if all { 0 } else { most - open })
    }

    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Keeps back effects, what runs alone, what is locked, and what comes behind any of these in its lane. Returns the
    /// others, which are handled at once, and the lanes that [begin](Self::begin) after them.
    pub(super) fn split(&mut self, batch: Vec<RoutedMessage<'c, S>>) -> (Vec<RoutedMessage<'c, S>>, Vec<Lane>) {
        let (mut handlers, mut lanes) = (Vec::new(), Vec::new());
        for message in batch {
            let takes_turns = message.is_effect() || message.isolated || message.locked;
            match self.lanes.entry(message.order()) {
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
    pub(super) fn begin(&mut self, lane: Lane) {
        let (consumer, mut run) = (self.consumer, self.lanes.insert(lane.clone(), Vec::new()).unwrap_or_default());
        self.steps.push(Box::pin(async move {
            let dealt = consumer.step(&mut run).await;
            let left = run.split_off(dealt.continue_value().unwrap_or(0));
            FinishedStep {
                lane,
                done: run.into_iter().filter_map(|message| message.place).collect(),
                left,
                stopped: dealt.is_break(),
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
        // what has not begun at a stop is handed back, as nobody acknowledges it, and what comes behind it with it
        if !stopped && !self.consumer.stop.is_cancelled() {
            self.begin(lane);
        }
    }

    /// Waits for the end of a step, and takes note of all that have ended; false if none is under way.
    pub(super) async fn next_ended(&mut self) -> bool {
        let Some(step) = self.steps.next().await else { return false };
        self.ended(step);
        while let Some(Some(step)) = self.steps.next().now_or_never() {
            self.ended(step);
        }
        true
    }

    /// Waits until nothing is under way.
    pub(super) async fn all_ended(&mut self) {
        while self.next_ended().await {}
    }

    /// Does something while what is under way goes on.
    pub(super) async fn meanwhile<T>(&mut self, work: impl Future<Output = T>) -> T {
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
    /// One step in a lane: the effect with which these begin, or the handlers before the next one. Says how many of them
    /// are dealt with. A lane has its place for a step only, so that one with much to do keeps no other waiting; and it looks anew
    /// each time whether it is free, for another process may have been here.
    async fn step(&self, run: &mut [RoutedMessage<'_, S>]) -> ControlFlow<(), usize> {
        let Some(first) = run.first() else { return ControlFlow::Continue(0) };
        if first.locked {
            self.until_unlocked(first).await?;
        }
        // else it could not be told which one a process died over
        let _alone = if first.isolated { Some(self.alone.acquire().await) } else { None };
        let _place = self.places.acquire().await;
        if self.stop.is_cancelled() {
            return ControlFlow::Break(());
        }
        let count = match first.is_effect() || first.isolated {
            true => 1,
            false => run.iter().take_while(|message| !message.is_effect() && !message.isolated).count(),
        };
        self.count_runs(&mut run[..count]).await?;
        let (messages, behind) = run.split_at(count);
        // other sagas of the same key do not wait for it
        let of_lane = behind.iter().take_while(|message| count == 1 && message.lane == messages[0].lane).count();
        let (mut isolation, mut dealt) = (Isolation::of(count), 0);
        while dealt < count {
            dealt = self.run_next(messages, &behind[..of_lane], &mut isolation).await?;
        }
        ControlFlow::Continue(dealt)
    }
}
