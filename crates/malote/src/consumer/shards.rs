//! Divides waiting messages among shards that run side by side, each with keys of its own.
//!
//! ```text
//!   waiting: a1 b1 c1 a2 d1 …  ──▶ shard 0: a1 c1 a2 ──COMMIT──▶ its next messages, while the others commit
//!                              └─▶ shard 1: b1 d1
//! ```
//!
//! A short queue is one shard. Changing the number of shards moves keys between them, so it waits until none is
//! running.

use crate::gathering::Arrivals;
use malote_core::parallel::Parallel;
use std::{
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash},
    time::{Duration, Instant},
};

/// Nothing more is received while so many bytes wait.
const MAX_BYTES: usize = 8 << 20;
/// No shard takes messages while another has been running for so long: if that one hangs, the heartbeat has to stop.
const MAX_LEAD: Duration = Duration::from_secs(1);

/// Messages that wait for a transaction, in the order in which they came.
pub(super) struct Shards<T> {
    waiting: Vec<Waiting<T>>,
    bytes: usize,
    /// How many messages each shard is running, and since when.
    running: Vec<Option<(usize, Instant)>>,
    parallel: Parallel,
    /// How many transactions the store allows at once.
    limit: usize,
}

struct Waiting<T> {
    hash: usize,
    bytes: usize,
    since: Instant,
    /// Boxed, as those behind it move up whenever messages are taken.
    message: Box<T>,
}

/// What decides the shard of a key.
pub(super) fn hash_of(key: impl Hash) -> usize {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(key) as usize
}

impl<T> Shards<T> {
    pub(super) fn new(limit: usize) -> Self {
        Self { waiting: Vec::new(), bytes: 0, running: vec![None], parallel: Parallel::default(), limit }
    }

    pub(super) fn push(&mut self, hash: usize, bytes: usize, message: T, now: Instant) {
        self.bytes += bytes;
        self.waiting.push(Waiting { hash, bytes, since: now, message: Box::new(message) });
    }

    /// Whether more should be received: not once each shard has its next transaction of `size` messages. What waits
    /// here is out of reach for other processes.
    pub(super) fn has_room(&self, size: usize) -> bool {
        self.bytes < MAX_BYTES && self.len() < size.saturating_mul(2 * self.running.len())
    }

    /// A free shard and its next messages, `limit` at most. It is running until it has [`ended`](Self::ended).
    pub(super) fn take(&mut self, limit: usize, now: Instant) -> Option<(usize, Vec<T>)> {
        if self.running.iter().flatten().any(|(_, since)| now > *since + MAX_LEAD) {
            return None;
        }
        let count = self.parallel.transactions(self.len(), self.limit);
        if count != self.running.len() {
            if self.running.iter().any(Option::is_some) {
                return None;
            }
            self.running = vec![None; count];
        }
        let shard = self.waiting.iter().map(|next| next.hash % count).find(|shard| self.running[*shard].is_none())?;
        let messages: Vec<_> = self.waiting.extract_if(.., |next| next.hash % count == shard).take(limit).collect();
        self.bytes -= messages.iter().map(|next| next.bytes).sum::<usize>();
        self.running[shard] = Some((messages.len(), now));
        Some((shard, messages.into_iter().map(|next| *next.message).collect()))
    }

    /// Frees a shard, and adapts their number: more after a success, one after a conflict.
    pub(super) fn ended(&mut self, shard: usize, had_conflict: bool) {
        self.parallel = self.parallel.after(self.len(), had_conflict);
        self.running[shard] = None;
    }

    /// Whether there is to be one shard, however many messages wait.
    pub(super) fn is_serial(&self) -> bool {
        self.parallel.transactions(usize::MAX, self.limit) == 1
    }

    /// When the waiting messages came. Running ones count too: they show that a backlog is being handled.
    pub(super) fn arrivals(&self) -> Option<Arrivals> {
        Some(Arrivals { count: self.len(), first: self.waiting.first()?.since, last: self.waiting.last()?.since })
    }

    /// How many messages wait or run.
    pub(super) fn len(&self) -> usize {
        self.waiting.len() + self.running.iter().flatten().map(|(messages, _)| messages).sum::<usize>()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    const KEYS: usize = 24;

    /// Whatever comes, ends and conflicts meanwhile, and so changes the number of shards.
    #[test]
    fn a_key_runs_in_one_shard_at_a_time_and_in_order() {
        let (mut random, mut widest, now) = (fastrand::Rng::with_seed(3), 0, Instant::now());
        for _ in 0..200 {
            let (mut shards, mut running) = (Shards::new(4), BTreeMap::<usize, Vec<(usize, u32)>>::new());
            let (mut pushed, mut taken) = ([0; KEYS], [0; KEYS]);
            for tick in 0.. {
                for key in (0..random.usize(0..120)).map(|n| n * 7 % KEYS).filter(|_| tick < 30) {
                    shards.push(key, 1, (key, pushed[key]), now);
                    pushed[key] += 1;
                }
                while let Some((shard, messages)) = shards.take(100, now) {
                    for (key, nth) in &messages {
                        assert!(running.values().flatten().all(|(other, _)| other != key), "{key} runs twice");
                        assert_eq!(*nth, taken[*key], "{key} is out of order");
                        taken[*key] += 1;
                    }
                    running.insert(shard, messages);
                }
                widest = widest.max(running.len());
                match random.choice(running.keys()).copied() {
                    Some(shard) => shards.ended(shard, running.remove(&shard).is_some() && random.u8(0..20) == 0),
                    None if tick >= 30 => break,
                    None => {}
                }
            }
            assert_eq!((taken, shards.bytes), (pushed, 0));
        }
        assert_eq!(widest, 4);
    }

    #[test]
    fn shards_wait_for_one_that_hangs() {
        let (mut shards, now) = (Shards::new(2), Instant::now());
        (0..1_000).for_each(|key| shards.push(key, 1, (), now));
        let mut begin = |after: Duration, ends: bool| {
            let (shard, _) = shards.take(100, now + after)?;
            ends.then(|| shards.ended(shard, false));
            Some(shard)
        };
        assert_eq!((begin(Duration::ZERO, true), begin(Duration::ZERO, false)), (Some(0), Some(0)));
        assert_eq!((begin(MAX_LEAD, true), begin(MAX_LEAD * 2, true)), (Some(1), None));
    }

    #[test]
    fn no_more_is_received_than_the_next_transactions_take() {
        let with = |messages: usize, bytes: usize| {
            let mut shards = Shards::new(1);
            (0..messages).for_each(|key| shards.push(key, bytes, (), Instant::now()));
            shards
        };
        assert!(with(999, 300).has_room(500));
        assert!(!with(1000, 300).has_room(500));
        assert!(!with(9, 1 << 20).has_room(500), "large ones");
        let mut slow = with(500, 300);
        slow.take(500, Instant::now());
        assert!(!slow.has_room(8), "slow handlers have enough with the messages that are running");
    }
}
