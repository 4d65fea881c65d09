//! The scheduler: decides which messages run next, for every source and target.
//!
//! ```text
//!   a queue for each key ──▶ ready keys, by class ──permit──▶ a step ──▶ finished, or back in its queue
//! ```
//!
//! Each class with ready keys requests one permit at a time, so the classes and both sources take turns.
//!
//! | file | job |
//! |---|---|
//! | `transactions.rs` | when the next shared transaction starts, and with how many keys |
//! | `permits.rs` | what a step needs before it starts |
//! | `gate.rs`, `limiter.rs`, `calls.rs` | a type's circuit breaker; its limits; the slots for calls |
//! | `hand_over.rs` | drops the records of partitions that are leaving |
//! | `sweep.rs` | parks messages that should not wait in memory |

mod batches;
mod calls;
mod gate;
mod hand_over;
mod limiter;
mod permits;
mod sweep;
mod transactions;

pub(super) use calls::{CallSlot, CallSlots};
pub(super) use gate::Gate;
pub(super) use permits::TaskPermits;

use super::{
    Consumer,
    execute::CallResults,
    message::{RoutedMessage, Suspicion},
    source::Progress,
};
use crate::lock::lock;
use futures::{FutureExt, StreamExt, stream::FuturesUnordered};
use malote_core::{
    BoxFuture, ServiceStore, Store,
    internal::{
        AssignedPartition,
        delivery::{Batch, BatchLimits, Call, KeyQueues, Queued, State, Symptom, Withheld},
    },
};
use permits::Permit;
use std::{
    collections::{BTreeMap, BTreeSet},
    future::Future,
    ops::ControlFlow,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Instant,
};

const ONE_MESSAGE: BatchLimits = BatchLimits { messages: 1, keys: 1, bytes: 0, distinct_keys: true };
/// A batched push takes no further record once it has so many bytes. With tokens and Base64, its body stays within 4 MiB.
const MAX_BATCH_BYTES: usize = 2 << 20;
/// A larger record is pushed singly.
const MAX_BATCHED_RECORD_BYTES: usize = 256 << 10;

/// Messages of one class need the same permit, and may share a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Class {
    /// Handlers without limits, and messages that are settled without an attempt.
    Shared,
    /// The route with this index has a call or limits.
    Route(usize),
    /// Calls that follow a failure, with the index of their route.
    Retry(usize, Symptom),
    /// First attempts that a sidecar may send in one request, with the index of their route.
    Batch(usize),
    /// A crash suspect that runs alone, with the index of its route.
    Isolated(Option<usize>),
    /// It waits until another transaction has released it.
    Locked,
}

impl Class {
    /// The index of the route whose limits and call slots it waits for.
    fn route(self) -> Option<usize> {
        if let Self::Route(index) | Self::Retry(index, _) | Self::Batch(index) = self { Some(index) } else { None }
    }
}

impl<S: Store> Queued for RoutedMessage<'_, S> {
    type Class = Class;

    fn class(&self) -> Class {
        let route = self.route.filter(|_| !matches!(*self.state(), State::Withheld(_)));
        match route {
            _ if self.is_locked => Class::Locked,
            _ if self.suspicion == Suspicion::Isolated => Class::Isolated(route.map(|route| route.index)),
            Some(route) if route.batch_size.is_some() && may_batch(self) => Class::Batch(route.index),
            Some(route) if route.traits.has_call => match self.call() {
                Call::Retry(symptom) => Class::Retry(route.index, symptom),
                _ => Class::Route(route.index),
            },
            Some(route) if route.gate.is_limited() => Class::Route(route.index),
            _ => Class::Shared,
        }
    }

    fn key(&self) -> u64 {
        self.key
    }

    fn bytes(&self) -> usize {
        self.size()
    }

    fn runs_alone(&self) -> bool {
        self.runs_alone.load(Relaxed) && !matches!(*self.state(), State::Withheld(_))
    }
}

fn may_batch<S: Store>(message: &RoutedMessage<'_, S>) -> bool {
    let is_untried = !message.was_batched && matches!(*message.state(), State::Received);
    is_untried && message.offset().is_some() && message.size() <= MAX_BATCHED_RECORD_BYTES
}

/// The messages of one source that are in memory.
pub(super) struct Scheduler<'c, S: Store> {
    consumer: &'c Consumer<S>,
    queues: KeyQueues<RoutedMessage<'c, S>>,
    /// The classes that have requested a permit.
    requests: BTreeSet<Class>,
    /// The running steps, by number.
    steps: BTreeMap<u64, Step>,
    started: u64,
    events: FuturesUnordered<BoxFuture<'c, Event<'c, S>>>,
    results: Arc<CallResults<'c, S>>,
    last_arrival: Instant,
    next_sweep: Instant,
    /// When time alone allows something to start.
    wake: Option<Instant>,
    is_closed: bool,
    leaving: Vec<hand_over::Leaving>,
    /// The offsets of the records that are not acknowledged.
    pub(super) progress: Progress,
}

/// A running step.
struct Step {
    class: Class,
    batch: Batch,
    partitions: Vec<AssignedPartition>,
    messages: usize,
    since: Instant,
    /// Whether it holds one of the task's transaction slots.
    is_transaction: bool,
    /// The messages of the largest such step that has run beside it.
    overlap: usize,
}

enum Event<'c, S: Store> {
    Granted(Class, Permit<'c>),
    /// A step's number and messages. It breaks on shutdown.
    Ended(u64, Vec<RoutedMessage<'c, S>>, ControlFlow<()>),
    Released,
}

impl<'c, S: ServiceStore> Scheduler<'c, S> {
    pub(super) fn new(consumer: &'c Consumer<S>) -> Self {
        let now = Instant::now();
        Self {
            consumer,
            queues: KeyQueues::default(),
            requests: BTreeSet::new(),
            steps: BTreeMap::new(),
            started: 0,
            events: FuturesUnordered::new(),
            results: Arc::new(CallResults::new(consumer)),
            last_arrival: now,
            next_sweep: now,
            wake: None,
            is_closed: false,
            leaving: Vec::new(),
            progress: Progress::new(consumer.service.application.is_some()),
        }
    }

    /// Queues messages. Their steps run while [`next_event`](Self::next_event) is awaited.
    pub(super) fn add(&mut self, mut messages: Vec<RoutedMessage<'c, S>>) {
        self.drop_leaving(&mut messages);
        self.last_arrival = Instant::now();
        messages.into_iter().for_each(|message| self.queues.push(message, self.last_arrival));
        self.dispatch();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.queues.is_empty()
    }

    /// The bytes that the buffer has left.
    pub(super) fn free_bytes(&self) -> usize {
        self.consumer.service.settings.buffer.saturating_sub(self.queues.bytes())
    }

    /// Whether a message of such a class is ready or running.
    pub(super) fn has(&self, is_wanted: impl Fn(Class) -> bool) -> bool {
        self.queues.classes().into_iter().chain(self.steps.values().map(|step| step.class)).any(is_wanted)
    }

    /// Starts the steps that are possible, and requests permits for the others.
    fn dispatch(&mut self) {
        self.wake = None;
        if self.is_stopping() || self.queues.is_empty() {
            return;
        }
        let now = Instant::now();
        if now >= self.next_sweep {
            self.sweep(now);
        }
        self.wake_at(self.next_sweep);
        for class in self.queues.classes() {
            while !self.requests.contains(&class)
                && let Some(limits) = self.next_batch(class, now)
            {
                let mut request = Box::pin(self.consumer.permit(class));
                match (&mut request).now_or_never() {
                    Some(permit) => self.start(class, limits, permit, now),
                    None => {
                        self.requests.insert(class);
                        self.events.push(Box::pin(request.map(move |permit| Event::Granted(class, permit))));
                    }
                }
            }
        }
    }

    /// The bounds of a class's next step; `None` if none is to start now.
    fn next_batch(&mut self, class: Class, now: Instant) -> Option<BatchLimits> {
        if self.is_stopping() || self.queues.count(class).0 == 0 || self.is_stuck(now) {
            return None;
        }
        match class {
            Class::Shared => self.next_shared_batch(now),
            Class::Route(index) if !self.consumer.engine.routes[index].traits.has_call => self.next_limited_batch(now),
            // it takes what is ready: the queues fill while all call slots are in use
            Class::Batch(index) => {
                let size = lock(self.consumer.engine.routes[index].batch_size.as_ref()?).get(now);
                Some(BatchLimits { messages: size, keys: size, bytes: MAX_BATCH_BYTES, distinct_keys: true })
            }
            _ => Some(ONE_MESSAGE),
        }
    }

    fn start(&mut self, class: Class, limits: BatchLimits, mut permit: Permit<'c>, now: Instant) {
        let (consumer, results, is_transaction) = (self.consumer, self.results.clone(), permit.is_transaction());
        let limits = BatchLimits { messages: limits.messages.min(permit.max_messages(now)), ..limits };
        let (batch, messages) = self.queues.take(class, limits);
        let mut messages = batches::gather(messages);
        permit.begin(messages.len(), now);
        let mut overlap = 0;
        if is_transaction {
            consumer.measurements().gathering.began(messages.len(), now);
            for other in self.steps.values_mut().filter(|step| step.is_transaction) {
                (other.overlap, overlap) = (other.overlap.max(messages.len()), overlap.max(other.messages));
            }
        }
        self.started += 1;
        let (number, partitions) = (self.started, hand_over::partitions_of(&messages));
        self.steps.insert(
            number,
            Step { class, batch, partitions, messages: messages.len(), since: now, is_transaction, overlap },
        );
        self.events.push(Box::pin(async move {
            let flow = match class {
                Class::Locked => Box::pin(consumer.until_unlocked(&mut messages[0])).await,
                _ => consumer.execute(&mut messages, permit.take_call_slot(), &results).await,
            };
            drop(permit);
            Event::Ended(number, messages, flow)
        }));
    }

    /// Marks the finished messages of a step, and requeues the others, or those that their claims continue with.
    fn ended(&mut self, step: Step, messages: Vec<RoutedMessage<'c, S>>, now: Instant) {
        if step.is_transaction {
            let mut measurements = self.consumer.measurements();
            let had_conflict = std::mem::take(&mut measurements.has_conflict) && step.overlap > 0;
            measurements.concurrency.ended(step.messages, had_conflict);
            if std::mem::take(&mut measurements.has_given_way) && step.overlap > 1 {
                let is_batched = messages.iter().any(|message| message.traits().is_batched);
                measurements.concurrency.gave_way(step.messages, is_batched);
            }
        }
        let (finished, mut next): (Vec<_>, Vec<_>) = messages.into_iter().partition(RoutedMessage::is_finished);
        if !finished.is_empty() {
            self.consumer.working();
        }
        for message in &finished {
            message.offset().into_iter().for_each(|offset| self.progress.done(offset));
            if let Some(claim) = message.claim().and_then(|claim| claim.take_next()) {
                next.extend(self.continue_claim(claim, now));
            }
            if matches!(step.class, Class::Route(_) | Class::Batch(_))
                && matches!(*message.state(), State::Settled { blocks_lane: true })
            {
                // one transaction parks them all
                let behind = self.queues.waiting(message.key).filter(|(other, _)| other.lane == message.lane);
                behind.for_each(|(other, _)| other.withhold(Withheld::Queued));
            }
        }
        self.drop_leaving(&mut next);
        self.queues.finish(step.batch, next, RoutedMessage::is_finished, now);
    }

    fn handle(&mut self, event: Event<'c, S>) {
        let now = Instant::now();
        match event {
            Event::Granted(class, permit) => {
                self.requests.remove(&class);
                if let Some(limits) = self.next_batch(class, now) {
                    self.start(class, limits, permit, now);
                }
            }
            Event::Ended(number, messages, flow) => {
                // what is left stays unacknowledged, or claimed until the task releases it
                self.is_closed |= flow.is_break();
                self.steps
                    .remove(&number)
                    .into_iter()
                    .zip([messages])
                    .for_each(|(step, all)| self.ended(step, all, now));
            }
            Event::Released => self.consumer.engine.parked.notify_one(),
        }
    }

    /// Waits until a step ends or something can start, and processes it. Cancel safe.
    pub(super) async fn next_event(&mut self) {
        let wake = async {
            match self.wake {
                Some(wake) => tokio::time::sleep_until(wake.into()).await,
                None => std::future::pending().await,
            }
        };
        let first = tokio::select! {
            biased;
            Some(event) = self.events.next() => Some(event),
            () = wake => None,
        };
        first.into_iter().for_each(|event| self.handle(event));
        while let Some(Some(event)) = self.events.next().now_or_never() {
            self.handle(event);
        }
        self.dispatch();
    }

    /// Starts no further step, and waits for the running ones.
    pub(super) async fn close(&mut self) {
        self.is_closed = true;
        while !self.steps.is_empty() {
            self.next_event().await;
        }
    }

    /// Awaits `work`, and keeps the steps going meanwhile.
    pub(super) async fn poll_during<T>(&mut self, work: impl Future<Output = T>) -> T {
        // boxed: a future pinned on the stack would take its space twice
        let mut work = Box::pin(work);
        loop {
            tokio::select! {
                biased;
                done = &mut work => return done,
                () = self.next_event() => {}
            }
        }
    }

    fn is_stopping(&self) -> bool {
        self.is_closed || self.consumer.stop.is_cancelled()
    }

    fn wake_at(&mut self, time: Instant) {
        self.wake = Some(self.wake.map_or(time, |earlier| earlier.min(time)));
    }
}
