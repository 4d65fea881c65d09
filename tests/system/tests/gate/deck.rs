//! Draws the faults of a run without replacement, so that each kind occurs before any is repeated.

use std::{
    fmt::Debug,
    time::{Duration, Instant},
};

pub struct Deck<K> {
    kinds: Vec<K>,
    left: Vec<K>,
    /// With none, each kind occurs once.
    length: Duration,
    end: Option<Instant>,
}

impl<K: Copy + Debug> Deck<K> {
    /// Of the kinds in `names`, a list with commas; of all if it is empty.
    pub fn new(all: &[K], names: &str, minutes: u64) -> Self {
        let kind = |name: &str| all.iter().copied().find(|kind| format!("{kind:?}").eq_ignore_ascii_case(name));
        let named = |name| kind(name).unwrap_or_else(|| panic!("{name} is none of {all:?}"));
        let kinds = if names.is_empty() { all.to_vec() } else { names.split(',').map(named).collect() };
        Self { kinds, left: Vec::new(), length: Duration::from_secs(minutes * 60), end: None }
    }

    /// `None` at the end of the run, unless it `must_continue`. The kinds that are `urgent` come first, because a run may end
    /// before the deck does.
    pub fn draw(&mut self, dice: &mut fastrand::Rng, must_continue: bool, urgent: impl Fn(&K) -> bool) -> Option<K> {
        if self.left.is_empty() && (must_continue || !self.length.is_zero() || self.end.is_none()) {
            self.left.clone_from(&self.kinds);
            dice.shuffle(&mut self.left);
            self.left.sort_by_key(urgent);
        }
        let end = *self.end.get_or_insert_with(|| Instant::now() + self.length);
        self.left.pop().filter(|_| must_continue || self.length.is_zero() || Instant::now() < end)
    }
}
