//! Keeps waiting messages from holding up others.
//!
//! A record in memory keeps its partition from being acknowledged, and a claimed message keeps other lanes from being claimed. So
//! a message that cannot run soon is parked without an attempt, or its claim is released.

use super::{Class, Event, Scheduler};
use crate::consumer::{message::RoutedMessage, routes::Route, source::Claim};
use futures::FutureExt;
use malote_core::{
    ServiceStore,
    internal::delivery::{Call, Origin, Queued, Slots, Symptom, Withheld},
};
use std::{
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

const SWEEP_INTERVAL: Duration = Duration::from_millis(100);
/// The most lanes that are claimed at once.
const MAX_CLAIMS: usize = 128;
/// How many claimed lanes may wait for the limits of one type.
const MAX_THROTTLED_CLAIMS: usize = 16;
/// A claimed message must start within this time, which is half of a claim's margin.
const MAX_CLAIM_WAIT: Duration = Duration::from_secs(15);
/// While no further lane can be claimed, a lane is released after this time, so that all take turns.
const CLAIM_SLICE: Duration = Duration::from_secs(1);

impl<'c, S: ServiceStore> Scheduler<'c, S> {
    /// How many lanes can be claimed. Those that cannot start soon would wait while their claims expire.
    pub(in crate::consumer) fn claimable(&self) -> usize {
        let (engine, keys) = (&self.consumer.engine, self.queues.len());
        let limited = self.queues.classes().into_iter().filter(|class| self.is_limited(*class) || has_window(*class));
        let throttled: usize = limited.map(|class| self.queues.count(class).0).sum();
        let calls = match engine.routes.iter().any(|route| route.traits.has_call) {
            true => engine.calls.read(Slots::parked_share).saturating_sub(keys - throttled),
            false => usize::MAX,
        };
        let next_transaction = self.full_batch().messages.saturating_sub(self.queues.count(Class::Shared).0);
        let is_blocked = self.free_bytes() == 0 || self.is_stuck(Instant::now());
        if is_blocked { 0 } else { MAX_CLAIMS.saturating_sub(keys).min(calls).min(next_transaction) }
    }

    /// The next route, from index `turn` on, whose limits allow parked messages to be claimed, and how many.
    pub(in crate::consumer) fn next_limited(&self, turn: usize) -> Option<(&'c Route<S>, usize)> {
        let routes = &self.consumer.engine.routes;
        (routes.iter().skip(turn).chain(routes.iter().take(turn)))
            .filter(|route| route.has_limited.load(Relaxed) && !route.gate.is_paused())
            .find_map(|route| Some((route, self.room_for(route)?)))
    }

    /// `None` while the claimed lanes keep the handler busy: each claim is a commit.
    fn room_for(&self, Route { gate, .. }: &Route<S>) -> Option<usize> {
        if !gate.is_limited() {
            return Some(MAX_CLAIMS);
        }
        let routes = self.consumer.engine.routes.iter().filter(|route| Arc::ptr_eq(&route.gate, gate));
        let classes = routes.flat_map(|route| [Class::Route(route.index), Class::Retry(route.index, Symptom::Error)]);
        let ready: usize = classes.map(|class| self.queues.count(class).0).sum();
        let wanted = gate.limiter.messages_within(CLAIM_SLICE).min(MAX_THROTTLED_CLAIMS);
        (ready <= wanted / 2).then(|| wanted - ready)
    }

    /// The messages with which a lane continues, unless it has had its turn.
    pub(super) fn continue_claim(&mut self, claim: Arc<Claim>, now: Instant) -> Vec<RoutedMessage<'c, S>> {
        let had_turn = now > claim.since + CLAIM_SLICE;
        if had_turn && self.claimable() == 0 {
            self.release(vec![claim]);
            return Vec::new();
        }
        let messages = RoutedMessage::claimed(&self.consumer.engine, &claim);
        let has_backlog = |route: &Route<S>| route.gate.is_limited() && route.has_limited.load(Relaxed);
        if let Some(first) = messages.first().filter(|first| had_turn && first.route.is_some_and(has_backlog)) {
            first.withhold(Withheld::Limited);
        }
        messages
    }

    pub(super) fn sweep(&mut self, now: Instant) {
        self.next_sweep = now + SWEEP_INTERVAL;
        let (mut withheld, mut expiring, mut outdated) = (Vec::new(), Vec::new(), Vec::new());
        for class in self.queues.classes() {
            for (position, key) in self.queues.ready_keys(class).enumerate() {
                let Some((first, since)) = self.queues.waiting(key).next() else { continue };
                if let Some(reason) = self.reason_to_withhold(class, position, first, since, now) {
                    first.withhold(reason);
                    withheld.push(key);
                } else if let Some(claim) = first.claim().filter(|_| now > since + MAX_CLAIM_WAIT) {
                    expiring.push((key, claim.clone()));
                } else if first.class() != class {
                    // an operator has changed the limits of its type
                    outdated.push(key);
                }
            }
        }
        outdated.into_iter().for_each(|key| self.queues.reclassify(key));
        for key in withheld {
            self.queue_behind_first(key);
            self.queues.reclassify(key);
        }
        expiring.iter().for_each(|(key, _)| self.queues.remove(*key));
        self.release(expiring.into_iter().map(|(_, claim)| claim).collect());
        if self.consumer.origin == Origin::Transport && self.has_idle_capacity() {
            self.spill_slow_keys(now);
        }
    }

    /// For the first message of a ready key, which is at `position` in its class.
    fn reason_to_withhold(
        &self,
        class: Class,
        position: usize,
        first: &RoutedMessage<'_, S>,
        since: Instant,
        now: Instant,
    ) -> Option<Withheld> {
        let (engine, route, waited) =
            (&self.consumer.engine, &self.consumer.engine.routes[class.route()?], now - since);
        if route.gate.is_paused() {
            return Some(Withheld::Limited);
        }
        // its step skips it if it is compensated, and otherwise asks the circuit breaker
        let may_be_skipped = first.parked().is_some() && self.consumer.service.transactional.contains(&route.kind);
        if !may_be_skipped && route.gate.refuses(first, now) {
            return Some(Withheld::Suspended);
        }
        if has_window(class)
            && waited >= SWEEP_INTERVAL
            && position >= engine.calls.read(|slots| slots.max_waiting(route.gate.demand(first.call())))
        {
            return Some(route.gate.postponement(first, now));
        }
        let delays_others = match self.consumer.origin {
            Origin::Parked => position >= MAX_THROTTLED_CLAIMS && waited >= SWEEP_INTERVAL || waited > MAX_CLAIM_WAIT,
            // otherwise the backlog is better off in the transport
            Origin::Transport => {
                let is_in_the_way = route.shares_topic && self.is_paused(first)
                    || engine.routes.iter().nth(1).is_some() && self.is_full();
                let is_late = waited > self.consumer.timing().spill_after || route.has_limited.load(Relaxed);
                is_late && is_in_the_way && has_whole_key(first)
            }
        };
        (route.gate.is_limited() && !has_window(class) && delays_others).then_some(Withheld::Limited)
    }

    /// Moves the queue of each key to its lane if it has waited long and stops the consumer from receiving.
    fn spill_slow_keys(&self, now: Instant) {
        let is_full = self.is_full();
        for key in self.queues.running_keys() {
            let Some((first, since)) = self.queues.waiting(key).next() else { continue };
            let is_slow = now > since + self.consumer.timing().spill_after;
            let is_limited = first.route.is_some_and(|route| route.gate.is_limited());
            if is_slow && !is_limited && (is_full || self.is_paused(first)) && has_whole_key(first) {
                first.withhold(Withheld::Queued);
                self.queue_behind_first(key);
            }
        }
    }

    /// Lets the messages of the same lane share the transaction that parks a key's first message.
    fn queue_behind_first(&self, key: u64) {
        let mut waiting = self.queues.waiting(key).map(|(message, _)| message);
        let Some(first) = waiting.next().filter(|first| first.claim().is_none()) else { return };
        waiting.filter(|other| other.lane == first.lane).for_each(|other| other.withhold(Withheld::Queued));
    }

    /// Whether another key could start at once.
    fn has_idle_capacity(&self) -> bool {
        let calls = self.steps.values().filter(|step| !step.is_transaction).count();
        calls <= self.consumer.engine.calls.read(Slots::limit)
            && self.queues.classes().into_iter().all(|class| self.is_limited(class))
    }

    fn is_limited(&self, class: Class) -> bool {
        class.route().is_some_and(|index| self.consumer.engine.routes[index].gate.is_limited())
    }

    /// Whether nothing more is received from the message's partition.
    fn is_paused(&self, message: &RoutedMessage<'_, S>) -> bool {
        message.offset().is_some_and(|offset| self.progress.open_in(offset) >= self.consumer.pause_threshold())
    }

    /// Whether nothing more is received at all.
    fn is_full(&self) -> bool {
        self.free_bytes() == 0 || self.progress.open() >= self.consumer.max_open()
    }

    fn release(&mut self, claims: Vec<Arc<Claim>>) {
        if !claims.is_empty() {
            self.events.push(Box::pin(self.consumer.release(claims).map(|_| Event::Released)));
        }
    }
}

fn has_window(class: Class) -> bool {
    matches!(class, Class::Retry(_, symptom) if Call::Retry(symptom).has_window())
}

/// Whether later messages of its key will queue behind it once it is parked.
fn has_whole_key<S: ServiceStore>(message: &RoutedMessage<'_, S>) -> bool {
    let is_beside_sagas = message.route.is_some_and(|route| route.is_beside_sagas);
    !is_beside_sagas && message.has_lane_of_queue()
}
