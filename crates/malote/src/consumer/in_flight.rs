//! What is in flight while the consumer goes on receiving: a transaction in each shard, and the effect queues.
//!
//! ```text
//!   fetch ──▶ shards ──▶ handlers ──▶ done transaction by transaction
//!                   └──▶ effects, and what follows one under its key ──▶ effect queues, side by side ──▶ done one by one
//! ```
//!
//! A slow call blocks only its own key. Records are acknowledged up to the oldest unfinished one, so a crash leaves at
//! most one full fetch per partition to redeliver, and another whose offsets were being saved.

use super::{
    Consumer, batches,
    effect_queue::EffectQueue,
    effect_results::EffectResults,
    progress::Progress,
    route::{RoutedFetch, RoutedMessage},
    shards::{self, Shards},
};
use futures::{FutureExt, StreamExt, stream::FuturesUnordered};
use malote_core::{BoxFuture, ServiceStore, Store, isolation::Isolation};
use std::{
    collections::{HashMap, VecDeque, hash_map::Entry},
    future::Future,
    ops::ControlFlow,
    sync::{Arc, atomic::Ordering},
    time::Instant,
};

/// How many full fetches may be unacknowledged over all partitions, which bounds memory.
pub(crate) const MAX_FETCHES: usize = 16;

/// A topic and a record key; see [`RoutedMessage::ordering_key`].
type OrderingKey = (String, String);

/// The records that are received and not yet acknowledged.
pub(super) struct InFlight<'c, S: Store> {
    consumer: &'c Consumer<S>,
    shards: Shards<RoutedMessage<'c, S>>,
    /// The work of shards that are between two transactions.
    unfinished: VecDeque<ShardWork<'c, S>>,
    /// How many shards are in a transaction.
    transactions: usize,
    /// Whether the last records that came were crash suspects.
    has_suspects: bool,
    /// Whether the consumer is ending: no shard takes messages any more.
    is_closed: bool,
    /// The keys with an effect in flight, each with the messages queued behind it.
    queues: HashMap<OrderingKey, EffectQueue<'c, S>>,
    effect_results: Arc<EffectResults<'c, S>>,
    /// Whether a step waits for the end of gathering.
    is_gathering: bool,
    steps: FuturesUnordered<BoxFuture<'c, FinishedStep<'c, S>>>,
    pub(super) progress: Progress,
}

/// The messages that a shard has taken. They commit in one transaction, or in several if they are slow or fail.
struct ShardWork<'c, S: Store> {
    shard: usize,
    handlers: Vec<RoutedMessage<'c, S>>,
    isolation: Isolation,
    committed: usize,
    /// These effect queues start once all handlers have committed, since those may have the same keys.
    queues: Vec<OrderingKey>,
}

/// A finished step: with the number of messages it committed, or broken off by a shutdown.
enum FinishedStep<'c, S: Store> {
    Transaction(ShardWork<'c, S>, ControlFlow<(), usize>),
    /// With the messages that it began with.
    Queue(OrderingKey, EffectQueue<'c, S>, ControlFlow<(), usize>),
    Gathering,
}

impl<'c, S: ServiceStore> InFlight<'c, S> {
    pub(super) fn new(consumer: &'c Consumer<S>) -> Self {
        Self {
            consumer,
            shards: Shards::new(consumer.service.store.parallel()),
            unfinished: VecDeque::new(),
            transactions: 0,
            has_suspects: false,
            is_closed: false,
            queues: HashMap::new(),
            effect_results: Arc::new(EffectResults::new(consumer)),
            is_gathering: false,
            steps: FuturesUnordered::new(),
            progress: Progress::default(),
        }
    }

    /// Returns the partitions to pause (those with half a full fetch unacknowledged), and how many records may be fetched
    /// of the others. No partition has more than a full fetch unacknowledged: that many are suspects after a crash.
    pub(super) fn fetch_limits(&self) -> (Vec<(String, i32)>, usize) {
        let limit = self.consumer.service.settings.batch;
        let (full, open) = self.progress.full((limit / 2).max(1));
        let all = self.progress.open() >= limit * MAX_FETCHES;
        (full, if all { 0 } else { limit - open })
    }

    /// Whether the shards can use more messages. Suspects end first: their runs and locks would pass for the previous owner's.
    /// Their offsets are saved first too, so that a record that crashes the process becomes a suspect in the end.
    pub(super) fn has_room(&self, is_saving: bool) -> bool {
        if self.has_suspects {
            return self.shards.len() == 0 && !is_saving;
        }
        self.shards.has_room(self.transaction_size())
    }

    fn transaction_size(&self) -> usize {
        self.consumer.transaction_size().0.min(self.consumer.service.settings.batch)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Queues what was routed.
    pub(super) fn add(&mut self, RoutedFetch { messages, ignored }: RoutedFetch<'c, S>) {
        ignored.iter().for_each(|place| self.progress.done(place));
        if messages.is_empty() && self.is_empty() {
            self.consumer.working();
        }
        self.has_suspects = messages.iter().any(|message| message.suspect);
        let now = Instant::now();
        for message in messages {
            let hash = shards::hash_of(message.ordering_key());
            self.shards.push(hash, message.size(), message, now);
        }
    }

    /// Begins the next transaction in each shard that has none. They run while [`next_ended`](Self::next_ended) is awaited.
    pub(super) fn run_shards(&mut self) {
        let consumer = self.consumer;
        // shards that have conflicted would do so again, and a deadlock costs PostgreSQL a second
        let one_at_a_time = self.shards.is_serial() || consumer.had_conflict.load(Ordering::Relaxed);
        while !(one_at_a_time && self.transactions > 0)
            && let Some(mut work) = self.unfinished.pop_front().or_else(|| self.next_work())
        {
            self.transactions += 1;
            self.steps.push(Box::pin(async move {
                let committed = match consumer.record_run_starts(&mut work.handlers).await {
                    ControlFlow::Continue(()) => {
                        consumer.commit_next(&work.handlers, &[], &mut work.isolation, None).await
                    }
                    ControlFlow::Break(()) => ControlFlow::Break(()),
                };
                FinishedStep::Transaction(work, committed)
            }));
        }
    }

    fn next_work(&mut self) -> Option<ShardWork<'c, S>> {
        let now = Instant::now();
        if self.is_closed || self.consumer.stop.is_cancelled() || self.gathers(now) {
            return None;
        }
        let (shard, messages) = self.shards.take(self.consumer.service.settings.batch, now)?;
        self.consumer.gathering().began(messages.len(), now);
        let (handlers, queues) = self.split(batches::gather(messages));
        Some(ShardWork { shard, isolation: Isolation::of(handlers.len()), handlers, committed: 0, queues })
    }

    /// Whether the messages that wait should wait for more. If so, a step ends when their time is up.
    fn gathers(&mut self, now: Instant) -> bool {
        let Some(arrivals) = self.shards.arrivals().filter(|_| !self.has_suspects) else { return false };
        let limit = self.transaction_size();
        let due = self.consumer.gathering().due(arrivals, limit, self.consumer.timing().max_gathering);
        if due > now && !std::mem::replace(&mut self.is_gathering, true) {
            self.steps.push(Box::pin(tokio::time::sleep_until(due.into()).map(|()| FinishedStep::Gathering)));
        }
        due > now
    }

    /// Moves effects, isolated and locked messages, and whatever follows them under the same key, to effect queues.
    /// Returns the other messages, which run at once, and the keys of the queues that start after them.
    fn split(&mut self, messages: Vec<RoutedMessage<'c, S>>) -> (Vec<RoutedMessage<'c, S>>, Vec<OrderingKey>) {
        let (mut handlers, mut queues) = (Vec::with_capacity(messages.len()), Vec::new());
        for message in messages {
            let needs_queue = message.is_effect() || message.isolated || message.locked;
            if !needs_queue && self.queues.is_empty() {
                handlers.push(message);
                continue;
            }
            let (topic, key) = message.ordering_key();
            match self.queues.entry((topic.into(), key.into())) {
                Entry::Occupied(mut queue) => queue.get_mut().push(message),
                Entry::Vacant(queue) if needs_queue => {
                    queues.push(queue.key().clone());
                    queue.insert(vec![message]);
                }
                _ => handlers.push(message),
            }
        }
        (handlers, queues)
    }

    /// Begins the next step in an effect queue, with all that waits in it.
    fn run_queue(&mut self, key: OrderingKey) {
        let (consumer, mut queue) = (self.consumer, self.queues.insert(key.clone(), Vec::new()).unwrap_or_default());
        let results = self.effect_results.clone();
        self.steps.push(Box::pin(async move {
            let committed = consumer.step(&mut queue, &results).await;
            FinishedStep::Queue(key, queue, committed)
        }));
    }

    /// Marks a step's committed messages as done, and starts what waited for it. On shutdown the rest stays
    /// unacknowledged, and is redelivered.
    fn ended(&mut self, step: FinishedStep<'c, S>) {
        self.transactions -= usize::from(matches!(step, FinishedStep::Transaction(..)));
        match step {
            FinishedStep::Transaction(work, ControlFlow::Continue(count)) => self.transaction_ended(work, count),
            FinishedStep::Queue(key, queue, ControlFlow::Continue(count)) => self.queue_step_ended(key, queue, count),
            FinishedStep::Transaction(..) | FinishedStep::Queue(..) => {}
            FinishedStep::Gathering => self.is_gathering = false,
        }
        self.run_shards();
    }

    fn transaction_ended(&mut self, mut work: ShardWork<'c, S>, count: usize) {
        self.done(&work.handlers[work.committed..][..count]);
        work.committed += count;
        if work.committed < work.handlers.len() {
            return self.unfinished.push_back(work);
        }
        work.queues.into_iter().for_each(|key| self.run_queue(key));
        self.shards.ended(work.shard, self.consumer.had_conflict.swap(false, Ordering::Relaxed));
    }

    fn queue_step_ended(&mut self, key: OrderingKey, mut queue: EffectQueue<'c, S>, count: usize) {
        let mut left = queue.split_off(count);
        self.done(&queue);
        left.extend(self.queues.remove(&key).unwrap_or_default());
        if left.is_empty() {
            return;
        }
        self.queues.insert(key.clone(), left);
        if !self.consumer.stop.is_cancelled() {
            self.run_queue(key);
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

    /// Finishes the work that the shards have taken, and waits until nothing is in flight.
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
