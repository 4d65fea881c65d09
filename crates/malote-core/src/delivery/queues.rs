//! The messages that wait in memory, in one queue for each key.
//!
//! ```text
//!   key a   a1 a2 a3    running: a batch has a0
//!   key b   b0 b1       ready, in the class of b0 ─┐ taken in turn
//!   key c   c0          ready, in the class of c0 ─┘
//! ```
//!
//! A key is in one batch at a time, which keeps its order. It then rejoins its class at the back, so that a long queue starves
//! no other key.

use std::{
    collections::{BTreeMap, HashMap, VecDeque},
    time::Instant,
};

/// What the queues need to know about a message.
pub trait Queued {
    /// Messages of one class can share a batch.
    type Class: Copy + Ord;
    /// Its class. Call [`KeyQueues::reclassify`] after a change.
    fn class(&self) -> Self::Class;
    /// Identifies its key.
    fn key(&self) -> u64;
    /// Its size in memory.
    fn bytes(&self) -> usize;
    /// Whether it needs a batch to itself.
    fn runs_alone(&self) -> bool {
        false
    }
}

/// The queues of all keys.
pub struct KeyQueues<T: Queued> {
    keys: HashMap<u64, KeyQueue<T>>,
    /// The classes that have ready keys.
    ready: BTreeMap<T::Class, ReadyKeys>,
    /// Numbers the messages and the turns.
    counter: u64,
    /// Includes the running batches.
    bytes: usize,
}

struct KeyQueue<T: Queued> {
    entries: VecDeque<Entry<T>>,
    /// Its class and turn; `None` while it is running.
    turn: Option<(T::Class, u64)>,
}

struct Entry<T> {
    number: u64,
    since: Instant,
    message: Box<T>,
}

#[derive(Default)]
struct ReadyKeys {
    by_turn: BTreeMap<u64, u64>,
    messages: usize,
}

/// The bounds of a batch. It has at least one message.
#[derive(Clone, Copy, Debug)]
pub struct BatchLimits {
    /// The most messages.
    pub messages: usize,
    /// The most keys.
    pub keys: usize,
    /// It takes no further message once it has so many bytes.
    pub bytes: usize,
    /// Whether it takes only one message of each key.
    pub distinct_keys: bool,
}

/// The keys of a running batch.
#[derive(Debug, Default)]
pub struct Batch {
    keys: Vec<u64>,
    bytes: usize,
}

impl<T: Queued> Default for KeyQueues<T> {
    fn default() -> Self {
        Self { keys: HashMap::new(), ready: BTreeMap::new(), counter: 0, bytes: 0 }
    }
}

impl<T: Queued> KeyQueues<T> {
    /// Appends a message to its key's queue.
    pub fn push(&mut self, message: T, now: Instant) {
        self.counter += 1;
        self.bytes += message.bytes();
        let (key, entry) = (message.key(), Entry { number: self.counter, since: now, message: Box::new(message) });
        let Some(queue) = self.keys.get_mut(&key) else {
            self.keys.insert(key, KeyQueue { entries: [entry].into(), turn: None });
            return self.make_ready(key, self.counter);
        };
        queue.entries.push_back(entry);
        if let Some(ready) = queue.turn.and_then(|(class, _)| self.ready.get_mut(&class)) {
            ready.messages += 1;
        }
    }

    /// Takes the next messages of a class, in their order of arrival. Their keys are running until [`finish`](Self::finish).
    pub fn take(&mut self, class: T::Class, limits: BatchLimits) -> (Batch, Vec<T>) {
        let (mut batch, mut taken, mut following) = (Batch::default(), Vec::new(), BTreeMap::new());
        while taken.is_empty() || taken.len() < limits.messages && batch.bytes < limits.bytes {
            let ready = self.ready.get(&class).filter(|_| batch.keys.len() < limits.keys.max(1));
            let new = ready.and_then(|ready| ready.by_turn.first_key_value());
            let key = match new.filter(|(turn, _)| following.first_key_value().is_none_or(|((at, _), ())| *turn < at)) {
                Some((_, &key))
                    if !taken.is_empty() && self.waiting(key).take(1).any(|(next, _)| next.runs_alone()) =>
                {
                    break;
                }
                Some((_, &key)) => {
                    self.make_running(key);
                    batch.keys.push(key);
                    key
                }
                None => match following.pop_first() {
                    Some(((_, key), ())) => key,
                    None => break,
                },
            };
            let Some(entries) = self.keys.get_mut(&key).map(|queue| &mut queue.entries) else { break };
            taken.extend(entries.pop_front().inspect(|entry| batch.bytes += entry.message.bytes()));
            if taken.last().is_some_and(|entry: &Entry<T>| entry.message.runs_alone()) {
                break;
            }
            let may_follow = |next: &T| !limits.distinct_keys && next.class() == class && !next.runs_alone();
            if let Some(next) = entries.front().filter(|next| may_follow(&next.message)) {
                following.insert((next.number, key), ());
            }
        }
        taken.sort_by_key(|entry| entry.number);
        (batch, taken.into_iter().map(|entry| *entry.message).collect())
    }

    /// Ends a batch. Its keys lose the waiting messages that are `obsolete`, and continue with `next`.
    pub fn finish(&mut self, batch: Batch, next: Vec<T>, obsolete: impl Fn(&T) -> bool, now: Instant) {
        self.bytes -= batch.bytes;
        for key in &batch.keys {
            let Some(queue) = self.keys.get_mut(key) else { continue };
            while let Some(entry) = queue.entries.pop_front_if(|entry| obsolete(&entry.message)) {
                self.bytes -= entry.message.bytes();
            }
        }
        for message in next.into_iter().rev() {
            if let Some(queue) = self.keys.get_mut(&message.key()) {
                self.bytes += message.bytes();
                queue.entries.push_front(Entry { number: 0, since: now, message: Box::new(message) });
            }
        }
        for key in batch.keys {
            self.counter += 1;
            self.make_ready(key, self.counter);
        }
    }

    /// Moves a ready key to the current class of its first message.
    pub fn reclassify(&mut self, key: u64) {
        if let Some(turn) = self.make_running(key) {
            self.make_ready(key, turn);
        }
    }

    /// Removes a ready key with its messages.
    pub fn remove(&mut self, key: u64) {
        if let Some(queue) = self.make_running(key).and_then(|_| self.keys.remove(&key)) {
            self.bytes -= queue.entries.iter().map(|entry| entry.message.bytes()).sum::<usize>();
        }
    }

    /// Removes and returns the waiting messages that match, also of running keys. The others keep their order and turns.
    pub fn extract(&mut self, matches: impl Fn(&T) -> bool) -> Vec<T> {
        let mut extracted = Vec::new();
        for key in Vec::from_iter(self.keys.keys().copied()) {
            let turn = self.make_running(key);
            let Some(queue) = self.keys.get_mut(&key) else { continue };
            let (taken, kept): (VecDeque<_>, VecDeque<_>) =
                queue.entries.drain(..).partition(|entry| matches(&entry.message));
            queue.entries = kept;
            extracted.extend(taken.into_iter().map(|entry| *entry.message));
            if let Some(turn) = turn {
                self.make_ready(key, turn);
            }
        }
        self.bytes -= extracted.iter().map(T::bytes).sum::<usize>();
        extracted
    }

    /// The waiting messages of all keys.
    pub fn messages(&self) -> impl Iterator<Item = &T> {
        self.keys.values().flat_map(|queue| &queue.entries).map(|entry| &*entry.message)
    }

    /// Whether nothing waits or runs.
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// The number of keys that wait or run.
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    /// The size of the messages that wait or run.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// The classes that have ready keys.
    pub fn classes(&self) -> Vec<T::Class> {
        self.ready.keys().copied().collect()
    }

    /// The ready keys of a class, in turn.
    pub fn ready_keys(&self, class: T::Class) -> impl Iterator<Item = u64> {
        self.ready.get(&class).into_iter().flat_map(|ready| ready.by_turn.values().copied())
    }

    /// The number of ready keys of a class, and of their messages.
    pub fn count(&self, class: T::Class) -> (usize, usize) {
        self.ready.get(&class).map_or((0, 0), |ready| (ready.by_turn.len(), ready.messages))
    }

    /// The keys that are running.
    pub fn running_keys(&self) -> impl Iterator<Item = u64> {
        self.keys.iter().filter(|(_, queue)| queue.turn.is_none()).map(|(key, _)| *key)
    }

    /// The waiting messages of a key, each with the time of its arrival.
    pub fn waiting(&self, key: u64) -> impl Iterator<Item = (&T, Instant)> {
        self.keys.get(&key).into_iter().flat_map(|queue| &queue.entries).map(|entry| (&*entry.message, entry.since))
    }

    /// Gives a key its turn, or removes it if its queue is empty.
    fn make_ready(&mut self, key: u64, turn: u64) {
        let Some(queue) = self.keys.get_mut(&key) else { return };
        let Some(class) = queue.entries.front().map(|first| first.message.class()) else {
            self.keys.remove(&key);
            return;
        };
        queue.turn = Some((class, turn));
        let ready = self.ready.entry(class).or_default();
        ready.by_turn.insert(turn, key);
        ready.messages += queue.entries.len();
    }

    /// Returns the turn that the key had; `None` if it was not ready.
    fn make_running(&mut self, key: u64) -> Option<u64> {
        let queue = self.keys.get_mut(&key)?;
        let (class, turn) = queue.turn.take()?;
        let ready = self.ready.get_mut(&class)?;
        ready.by_turn.remove(&turn);
        ready.messages -= queue.entries.len();
        if ready.by_turn.is_empty() {
            self.ready.remove(&class);
        }
        Some(turn)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEYS: usize = 24;
    const ALL: BatchLimits =
        BatchLimits { messages: usize::MAX, keys: usize::MAX, bytes: usize::MAX, distinct_keys: false };

    /// A key, a number within it, and a class.
    #[derive(Clone, Copy, Debug, PartialEq)]
    struct Message(usize, u32, u8);

    impl Queued for Message {
        type Class = u8;
        fn class(&self) -> u8 {
            self.2
        }
        fn key(&self) -> u64 {
            self.0 as u64
        }
        fn bytes(&self) -> usize {
            10
        }
    }

    fn of_keys(keys: &[usize]) -> KeyQueues<Message> {
        let mut queues = KeyQueues::default();
        keys.iter().zip(0..).for_each(|(key, n)| queues.push(Message(*key, n, 0), Instant::now()));
        queues
    }

    /// Takes and finishes a batch, and returns its numbers.
    fn run(queues: &mut KeyQueues<Message>, limits: BatchLimits) -> Vec<u32> {
        let (batch, messages) = queues.take(0, limits);
        queues.finish(batch, Vec::new(), |_| false, Instant::now());
        messages.iter().map(|message| message.1).collect()
    }

    /// Batches end in any order, and may return a part of their messages.
    #[test]
    fn a_key_runs_in_one_batch_at_a_time_and_in_order() {
        let (mut random, now) = (fastrand::Rng::with_seed(3), Instant::now());
        for _ in 0..100 {
            let (mut queues, mut running) = (KeyQueues::default(), Vec::<(Batch, Vec<Message>)>::new());
            let (mut pushed, mut done) = ([0; KEYS], [0; KEYS]);
            for tick in (0..).take_while(|tick| *tick < 100_000) {
                for _ in 0..if tick < 30 { random.usize(..40) } else { 0 } {
                    let key = random.usize(..KEYS);
                    queues.push(Message(key, pushed[key], random.u8(..9) / 8), now);
                    pushed[key] += 1;
                }
                if let Some(class) = random.choice(queues.classes()) {
                    let limits = BatchLimits {
                        messages: random.usize(..50),
                        keys: random.usize(..9),
                        bytes: 300,
                        distinct_keys: random.bool(),
                    };
                    let (batch, messages) = queues.take(class, limits);
                    assert!((1..=30).contains(&messages.len()) && messages.iter().all(|message| message.2 == class));
                    assert!(running.iter().all(|(other, _)| other.keys.iter().all(|key| !batch.keys.contains(key))));
                    running.push((batch, messages));
                }
                if !running.is_empty() && random.bool() {
                    let (batch, mut messages) = running.swap_remove(random.usize(..running.len()));
                    let rest = messages.split_off(random.usize(..=messages.len()));
                    for Message(key, n, _) in messages {
                        assert_eq!(n, done[key], "key {key} is out of order");
                        done[key] += 1;
                    }
                    queues.finish(batch, rest, |_| false, now);
                }
                if tick >= 30 && queues.is_empty() {
                    break;
                }
            }
            assert_eq!((done, queues.bytes(), queues.classes().len()), (pushed, 0, 0));
        }
    }

    #[test]
    fn a_batch_keeps_the_order_of_arrival_within_its_limits() {
        let keys = [1, 2, 1, 3, 2, 1];
        assert_eq!(run(&mut of_keys(&keys), ALL), [0, 1, 2, 3, 4, 5]);
        assert_eq!(run(&mut of_keys(&keys), BatchLimits { messages: 3, ..ALL }), [0, 1, 2]);
        assert_eq!(run(&mut of_keys(&keys), BatchLimits { keys: 2, ..ALL }), [0, 1, 2, 4, 5]);
        assert_eq!(run(&mut of_keys(&keys), BatchLimits { bytes: 15, ..ALL }), [0, 1]);
        assert_eq!(run(&mut of_keys(&keys), BatchLimits { distinct_keys: true, ..ALL }), [0, 1, 3]);
    }

    #[test]
    fn a_key_stays_running_when_its_waiting_messages_are_extracted() {
        let mut queues = of_keys(&[1, 1, 2, 3, 3, 4]);
        let (batch, _) = queues.take(0, BatchLimits { messages: 1, ..ALL });
        assert_eq!(queues.extract(|message| message.1 < 4).len(), 3);
        queues.push(Message(1, 6, 0), Instant::now());
        assert_eq!((queues.count(0), queues.bytes()), ((2, 2), 40));
        assert_eq!(run(&mut queues, ALL), [4, 5]);
        queues.finish(batch, Vec::new(), |_| false, Instant::now());
        assert_eq!(run(&mut queues, ALL), [6]);
        assert!(queues.is_empty());
    }

    #[test]
    fn a_long_queue_takes_turns_with_other_keys() {
        let mut queues = of_keys(&[1, 1, 1, 1, 1, 2, 3]);
        let batches = [(); 3].map(|()| run(&mut queues, BatchLimits { messages: 2, ..ALL }));
        assert_eq!(batches, [[0, 1], [5, 6], [2, 3]]);
    }
}
