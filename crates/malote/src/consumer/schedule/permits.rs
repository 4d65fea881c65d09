//! What a step needs before it starts. All permits are granted in the order of their requests.

use super::{CallSlot, Class, Consumer, limiter::LimitPermit};
use malote_core::{ServiceStore, internal::delivery::Origin};
use std::{sync::Arc, time::Instant};
use tokio::sync::{Mutex, Semaphore, SemaphorePermit};

/// How many retries may run slow handlers at once. One more transaction is left for the others.
const SLOW_RETRIES: usize = 4;

/// With so many checked steps waiting for a call slot, the application stays busy while results wait.
const CALL_BACKLOG: usize = 48;

/// The permits of one task.
pub(in crate::consumer) struct TaskPermits {
    transactions: Semaphore,
    slow_retries: Semaphore,
    /// Lets one crash suspect run at a time.
    isolated: Semaphore,
    /// Lets one of the task's steps queue for a call slot, so that the other task's steps wait for few. Each waiting step holds a
    /// reference.
    call_queue: Arc<Mutex<()>>,
}

/// What one step holds.
#[derive(Default)]
pub(super) struct Permit<'c> {
    gate: Option<LimitPermit<'c>>,
    transaction: Option<SemaphorePermit<'c>>,
    call: Option<CallSlot<'c>>,
    /// For an isolated step, and for one that takes its call slot later.
    _others: Vec<SemaphorePermit<'c>>,
}

impl TaskPermits {
    /// `transactions` is the limit for first attempts.
    pub fn new(origin: Origin, transactions: usize) -> Self {
        let transactions = if origin == Origin::Parked { SLOW_RETRIES + 1 } else { transactions };
        let [transactions, slow_retries, isolated] = [transactions, SLOW_RETRIES, 1].map(Semaphore::new);
        Self { transactions, slow_retries, isolated, call_queue: Arc::default() }
    }

    pub fn has_call_backlog(&self) -> bool {
        Arc::strong_count(&self.call_queue) > CALL_BACKLOG
    }

    pub fn try_slow(&self) -> Option<SemaphorePermit<'_>> {
        self.slow_retries.try_acquire().ok()
    }
}

impl<'c> Permit<'c> {
    pub(super) fn is_transaction(&self) -> bool {
        self.transaction.is_some()
    }

    /// How many messages the rate limit allows.
    pub(super) fn max_messages(&self, now: Instant) -> usize {
        self.gate.as_ref().map_or(usize::MAX, |gate| gate.available(now))
    }

    /// The step starts with so many messages.
    pub(super) fn begin(&mut self, messages: usize, now: Instant) {
        self.gate.iter_mut().for_each(|gate| gate.begin(messages, now));
    }

    pub(super) fn take_call_slot(&mut self) -> Option<CallSlot<'c>> {
        self.call.take()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) async fn permit(&self, class: Class) -> Permit<'_> {
        let (mut permit, mut others) = (Permit::default(), Vec::new());
        let route = match class {
            Class::Locked => return permit,
            Class::Shared => None,
            Class::Route(index) | Class::Batch(index) => Some(index),
            Class::Isolated(index) => {
                others.extend(self.permits.isolated.acquire().await);
                index
            }
        };
        let route = route.map(|index| &self.engine.routes[index]);
        if let Some(route) = route.filter(|route| route.gate.is_limited()) {
            permit.gate = Some(route.gate.limiter.enter(&self.heartbeat).await);
        }
        let may_check_ahead =
            self.origin == Origin::Transport && permit.gate.is_none() && !matches!(class, Class::Batch(_));
        match route.map(|route| route.traits).filter(|traits| traits.has_call) {
            None => permit.transaction = self.permits.transactions.acquire().await.ok(),
            // checks and results then share statements while the calls run
            Some(traits) if traits.is_idempotent && may_check_ahead => {
                others.extend(self.engine.calls.acquire_ahead().await);
            }
            Some(_) => permit.call = Some(self.engine.calls.acquire(&self.heartbeat).await),
        }
        Permit { _others: others, ..permit }
    }

    /// The slot for a call whose step has started without one.
    pub(in crate::consumer) async fn call_slot(&self) -> CallSlot<'_> {
        let _turn = self.permits.call_queue.clone().lock_owned().await;
        self.engine.calls.acquire(&self.heartbeat).await
    }
}
