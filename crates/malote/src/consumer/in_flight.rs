//! What is in flight while the consumer goes on receiving: a batch in each shard, and effects with their lanes.
//!
//! ```text
//!   taken ──▶ shards ──▶ handlers of free lanes ──▶ done transaction by transaction
//!                   └──▶ effects, and what comes behind one in its lane ──▶ steps, side by side ──▶ done one by one
//! ```
//!
//! A slow call blocks only its own lane. Records are acknowledged up to the oldest unfinished one, so a crash leaves at
//! most one batch per partition to redeliver, and another whose offsets were being saved.

use super::{
    Consumer, batches,
    progress::Progress,
    route::{RoutedBatch, RoutedMessage},
    shards::{self, Shards},
};
use futures::{FutureExt, StreamExt, stream::FuturesUnordered};
use malote_core::{BoxFuture, Lane, ServiceStore, Store, isolation::Isolation};
use std::{
    collections::{HashMap, VecDeque, hash_map::Entry},
    future::Future,
    ops::ControlFlow,
    sync::atomic::Ordering,
    time::Instant,
};

/// How many batches may be unacknowledged over all partitions, which bounds memory.
pub(crate) const BATCHES: usize = 16;

/// The records that are received and not yet acknowledged.
pub(super) struct InFlight<'c, S: Store> {
    consumer: &'c Consumer<S>,
    shards: Shards<RoutedMessage<'c, S>>,
    /// Batches between two of their transactions.
    unfinished: VecDeque<Batch<'c, S>>,
    /// How many batches are in a transaction.
    transactions: usize,
    /// Whether the last records that came were crash suspects.
    has_suspects: bool,
    /// Whether the consumer is ending: no batch begins any more.
    is_closed: bool,
    /// The keys with an effect in flight, each with the messages queued behind it.
    lanes: HashMap<Lane, Vec<RoutedMessage<'c, S>>>,
    steps: FuturesUnordered<BoxFuture<'c, FinishedStep<'c, S>>>,
    pub(super) progress: Progress,
}

/// What a shard runs.
struct Batch<'c, S: Store> {
    shard: usize,
    handlers: Vec<RoutedMessage<'c, S>>,
    isolation: Isolation,
    committed: usize,
    /// These start once all handlers have committed, since those may have the same keys.
    lanes: Vec<Lane>,
}

/// A finished step: with the number of messages it committed, or broken off by a shutdown.
enum FinishedStep<'c, S: Store> {
    Transaction(Batch<'c, S>, ControlFlow<(), usize>),
    /// With the messages that it began with.
    Lane(Lane, Vec<RoutedMessage<'c, S>>, ControlFlow<(), usize>),
}

impl<'c, S: ServiceStore> InFlight<'c, S> {
    pub(super) fn new(consumer: &'c Consumer<S>) -> Self {
        let shards = Shards::new(consumer.service.store.parallel());
        let (unfinished, transactions, has_suspects, is_closed, lanes, steps, progress) = Default::default();
        Self { consumer, shards, unfinished, transactions, has_suspects, is_closed, lanes, steps, progress }
    }

    /// Returns the partitions to pause (those with half a batch unacknowledged), and how many records may be fetched of the
    /// others. No partition has more than one batch unacknowledged: that many are suspects after a crash.
    pub(super) fn fetch_limits(&self) -> (Vec<(String, i32)>, usize) {
        let limit = self.consumer.service.settings.batch;
        let (full, open) = self.progress.full((limit / 2).max(1));
        let all = self.progress.open() >= limit * BATCHES;
        (full, if all { 0 } else { limit - open })
    }

    /// Whether the shards can use more messages. Suspects end first: their runs and locks would pass for the previous owner's.
    /// Their offsets are saved first too, so that a record that crashes the process becomes a suspect in the end.
    pub(super) fn has_room(&self, is_saving: bool) -> bool {
        if self.has_suspects {
            return self.shards.len() == 0 && !is_saving;
        }
        self.shards.has_room(self.consumer.transaction_size().0.min(self.consumer.service.settings.batch))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Queues what was routed.
    pub(super) fn add(&mut self, RoutedBatch { messages, ignored }: RoutedBatch<'c, S>) {
        ignored.iter().for_each(|place| self.progress.done(place));
        if messages.is_empty() && self.is_empty() {
            self.consumer.working();
        }
        self.has_suspects = messages.iter().any(|message| message.suspect);
        for message in messages {
            let hash = shards::hash_of(message.ordering_key());
            self.shards.push(hash, message.size(), message);
        }
    }

    /// Begins the next transaction in each shard that has none. They run while [`next_ended`](Self::next_ended) is awaited.
    pub(super) fn run_batches(&mut self) {
        let consumer = self.consumer;
        // batches that have conflicted would do so again, and a deadlock costs PostgreSQL a second
        let one_at_a_time = self.shards.is_serial() || consumer.had_conflict.load(Ordering::Relaxed);
        while !(one_at_a_time && self.transactions > 0)
            && let Some(mut batch) = self.unfinished.pop_front().or_else(|| self.next_batch())
        {
            self.transactions += 1;
            self.steps.push(Box::pin(async move {
                let committed = match consumer.record_run_starts(&mut batch.handlers).await {
                    ControlFlow::Continue(()) => consumer.commit_next(&batch.handlers, &[], &mut batch.isolation).await,
                    ControlFlow::Break(()) => ControlFlow::Break(()),
                };
                FinishedStep::Transaction(batch, committed)
            }));
        }
    }

    fn next_batch(&mut self) -> Option<Batch<'c, S>> {
        if self.is_closed || self.consumer.stop.is_cancelled() {
            return None;
        }
        let (shard, messages) = self.shards.take(self.consumer.service.settings.batch, Instant::now())?;
        let (handlers, lanes) = self.split(batches::gather(messages));
        Some(Batch { shard, isolation: Isolation::of(handlers.len()), handlers, committed: 0, lanes })
    }

    /// Moves effects, isolated and locked messages, and whatever follows them under the same key, to lanes. Returns the
    /// other messages, which run at once, and the lanes that start after them.
    fn split(&mut self, batch: Vec<RoutedMessage<'c, S>>) -> (Vec<RoutedMessage<'c, S>>, Vec<Lane>) {
        let (mut handlers, mut lanes) = (Vec::with_capacity(batch.len()), Vec::new());
        for message in batch {
            let needs_lane = message.is_effect() || message.isolated || message.locked;
            if !needs_lane && self.lanes.is_empty() {
                handlers.push(message);
                continue;
            }
            let (topic, key) = message.ordering_key();
            match self.lanes.entry(Lane { topic: topic.into(), key: key.into() }) {
                Entry::Occupied(mut lane) => lane.get_mut().push(message),
                Entry::Vacant(lane) if needs_lane => {
                    lanes.push(lane.key().clone());
                    lane.insert(vec![message]);
                }
                _ => handlers.push(message),
            }
        }
        (handlers, lanes)
    }

    /// Begins the next step in a lane, with all that waits in it.
    fn run_lane(&mut self, lane: Lane) {
        let (consumer, mut run) = (self.consumer, self.lanes.insert(lane.clone(), Vec::new()).unwrap_or_default());
        self.steps.push(Box::pin(async move {
            let committed = consumer.step(&mut run).await;
            FinishedStep::Lane(lane, run, committed)
        }));
    }

    /// Marks a step's committed messages as done, and starts what waited for it. On shutdown the rest stays
    /// unacknowledged, and is redelivered.
    fn ended(&mut self, step: FinishedStep<'c, S>) {
        self.transactions -= usize::from(matches!(step, FinishedStep::Transaction(..)));
        match step {
            FinishedStep::Transaction(batch, ControlFlow::Continue(count)) => self.transaction_ended(batch, count),
            FinishedStep::Lane(lane, run, ControlFlow::Continue(count)) => self.lane_step_ended(lane, run, count),
            FinishedStep::Transaction(..) | FinishedStep::Lane(..) => {}
        }
        self.run_batches();
    }

    fn transaction_ended(&mut self, mut batch: Batch<'c, S>, count: usize) {
        self.done(&batch.handlers[batch.committed..][..count]);
        batch.committed += count;
        if batch.committed < batch.handlers.len() {
            return self.unfinished.push_back(batch);
        }
        batch.lanes.into_iter().for_each(|lane| self.run_lane(lane));
        self.shards.ended(batch.shard, self.consumer.had_conflict.swap(false, Ordering::Relaxed));
    }

    fn lane_step_ended(&mut self, lane: Lane, mut run: Vec<RoutedMessage<'c, S>>, count: usize) {
        let mut left = run.split_off(count);
        self.done(&run);
        left.extend(self.lanes.remove(&lane).unwrap_or_default());
        if left.is_empty() {
            return;
        }
        self.lanes.insert(lane.clone(), left);
        if !self.consumer.stop.is_cancelled() {
            self.run_lane(lane);
        }
    }

    fn done(&mut self, messages: &[RoutedMessage<'c, S>]) {
        if !messages.is_empty() {
            self.consumer.working();
        }
        messages.iter().filter_map(|message| message.place.as_ref()).for_each(|place| self.progress.done(place));
    }

    /// Waits for a step to finish, and processes all finished ones. False if none is in flight.
    pub(super) async fn next_ended(&mut self) -> bool {
        let Some(step) = self.steps.next().await else { return false };
        self.ended(step);
        while let Some(Some(step)) = self.steps.next().now_or_never() {
            self.ended(step);
        }
        true
    }

    /// Finishes the batches that have begun, and waits until nothing is in flight.
    pub(super) async fn close(&mut self) {
        self.is_closed = true;
        while self.next_ended().await {}
    }

    /// Awaits `work`, and keeps what is in flight going meanwhile.
    pub(super) async fn poll_during<T>(&mut self, work: impl Future<Output = T>) -> T {
        // boxed: a future pinned on the stack would take its space twice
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
        let (mut isolation, mut committed) = (Isolation::of(count), 0);
        while committed < count {
            committed += self.commit_next(messages, &behind[..of_lane], &mut isolation).await?;
        }
        ControlFlow::Continue(committed)
    }
}
