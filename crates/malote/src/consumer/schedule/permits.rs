//! What a step needs before it starts.

use super::{CallSlot, Class, Consumer, Gate, limiter::LimitPermit};
use crate::consumer::routes::Route;
use malote_core::{
    ServiceStore,
    internal::delivery::{Call, Origin},
};
use std::{
    pin::pin,
    time::{Duration, Instant},
};
use tokio::sync::{Semaphore, SemaphorePermit};

/// How many retries may run slow handlers at once. One more transaction is left for the others.
const SLOW_RETRIES: usize = 4;

/// How long a retry keeps its call slot while it waits for the limits of its type.
const LIMITS_PATIENCE: Duration = Duration::from_secs(1);

/// The permits of one task.
pub(in crate::consumer) struct TaskPermits {
    transactions: Semaphore,
    slow_retries: Semaphore,
    /// Lets one crash suspect run at a time.
    isolated: Semaphore,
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
        Self { transactions, slow_retries, isolated }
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
            Class::Route(index) | Class::Retry(index, _) | Class::Batch(index) => Some(index),
            Class::Isolated(index) => {
                others.extend(self.permits.isolated.acquire().await);
                index
            }
        };
        let Some(Route { gate, traits, .. }) = route.map(|index| &self.engine.routes[index]) else {
            return Permit { transaction: self.permits.transactions.acquire().await.ok(), _others: others, ..permit };
        };
        if let Class::Retry(_, symptom) = class {
            permit.call = Some(self.engine.calls.acquire(gate.demand(Call::Retry(symptom))).await);
        }
        if gate.is_limited() {
            permit.gate = Some(Box::pin(self.enter_limits(gate, &mut permit.call)).await);
        }
        let is_first = self.origin == Origin::Transport;
        if !traits.has_call {
            permit.transaction = self.permits.transactions.acquire().await.ok();
        } else if traits.is_idempotent && is_first && permit.gate.is_none() && !matches!(class, Class::Batch(_)) {
            // checks and results then share statements while the calls run
            others.extend(gate.ahead.acquire().await);
        } else if permit.call.is_none() {
            let demand = gate.demand(if is_first { Call::First } else { Call::Resumed });
            permit.call = Some(self.engine.calls.acquire(demand).await);
        }
        Permit { _others: others, ..permit }
    }

    /// A retry takes its slot first, because it may wait long for one. Other steps take the limits first, so it must give the
    /// slot up if one of them needs it.
    async fn enter_limits<'c>(&'c self, gate: &'c Gate, slot: &mut Option<CallSlot<'c>>) -> LimitPermit<'c> {
        let mut entering = pin!(gate.limiter.enter(&self.heartbeat));
        while slot.is_some() {
            if let Ok(permit) = tokio::time::timeout(LIMITS_PATIENCE, &mut entering).await {
                return permit;
            }
            slot.take_if(|_| self.engine.calls.read(|slots| slots.is_awaited_by(gate.handler)));
        }
        entering.await
    }
}
