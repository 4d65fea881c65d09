//! Decides how long a stage waits for more work before it begins a batch.
//!
//! A batch arrives in pieces: one for each partition, each commit or each client. A stage that began with the first piece
//! would pass on smaller batches than it was sent. So while its batches are shared anyway, it waits until arrivals pause,
//! or until it has as many items as its largest recent batch.
//! The waits are multiples of what a batch costs, so they follow the machine and its load. Work that comes one item after
//! the other never waits, however fast it comes.

use std::time::{Duration, Instant};

/// With fewer items in a batch on average, nothing is gathered.
const MIN_SHARED: f32 = 1.3;
/// The pause in arrivals that ends the wait, relative to the cost of a batch.
const QUIET: f32 = 1.0;
/// The longest wait, relative to the cost of a batch.
const LONGEST: f32 = 3.0;
/// A larger batch costs hardly less for each item.
const ENOUGH: usize = 256;
/// Over about so many smaller batches, a large one is forgotten.
const PEAK_DECAY: f32 = 8.0;
/// After such a pause the stage counts as idle.
const IDLE: Duration = Duration::from_millis(250);

/// The recent batches of a stage.
pub(crate) struct Gathering {
    /// A moving average of their sizes.
    size: f32,
    /// The largest recent size. With that many items, no further ones are expected.
    peak: f32,
    /// A moving average of their fixed costs.
    cost: Duration,
    /// When the latest one began or ended.
    active: Instant,
}

/// The items that wait for a batch.
#[derive(Clone, Copy)]
pub(crate) struct Arrivals {
    pub(crate) count: usize,
    pub(crate) first: Instant,
    pub(crate) last: Instant,
}

impl Arrivals {
    pub(crate) fn one(at: Instant) -> Self {
        Self { count: 1, first: at, last: at }
    }

    pub(crate) fn and_one(self, at: Instant) -> Self {
        Self { count: self.count + 1, last: at, ..self }
    }
}

impl Default for Gathering {
    fn default() -> Self {
        Self { size: 1.0, peak: 1.0, cost: Duration::ZERO, active: Instant::now() }
    }
}

impl Gathering {
    /// When a batch of at most `limit` items should begin. No item waits longer than `max_wait`.
    pub(crate) fn due(&self, Arrivals { count, first, last }: Arrivals, limit: usize, max_wait: Duration) -> Instant {
        let is_complete = count >= limit.min(ENOUGH) || count as f32 >= self.peak.round();
        if is_complete || self.size < MIN_SHARED || first > self.active + IDLE {
            return first;
        }
        (last + self.cost.mul_f32(QUIET)).min(first + self.cost.mul_f32(LONGEST).min(max_wait))
    }

    /// A batch of so many items begins.
    pub(crate) fn began(&mut self, items: usize, now: Instant) {
        let (size, peak) = if now > self.active + IDLE { (1.0, 1.0) } else { (self.size, self.peak) };
        let items = items.min(ENOUGH) as f32;
        (self.size, self.active) = (size + (items - size) / 4.0, now);
        self.peak = items.max(peak + (items - peak) / PEAK_DECAY);
    }

    /// A batch has ended. `cost` is the part of its duration that does not depend on its size.
    pub(crate) fn ended(&mut self, cost: Duration, now: Instant) {
        (self.cost, self.active) = ((self.cost * 3 + cost.min(IDLE)) / 4, now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);
    const MAX_WAIT: Duration = Duration::from_millis(50);
    const BUSY: [usize; 40] = [30; 40];

    /// A stage after batches of these sizes, each with that cost, and the time at which the last one ended.
    fn after(sizes: &[usize], cost: Duration) -> (Gathering, Instant) {
        let (mut gathering, now) = (Gathering::default(), Instant::now());
        for size in sizes {
            gathering.began(*size, now);
            gathering.ended(cost, now);
        }
        (gathering, now)
    }

    /// How many milliseconds the first item waits, if the items arrive so many milliseconds after the last batch.
    fn wait(sizes: &[usize], cost: Duration, arrivals: &[u32], limit: usize) -> u128 {
        let (gathering, ended) = after(sizes, cost);
        let first = Arrivals::one(ended + MS * arrivals[0]);
        let arrivals = arrivals[1..].iter().fold(first, |arrivals, at| arrivals.and_one(ended + MS * *at));
        (gathering.due(arrivals, limit, MAX_WAIT) - arrivals.first + MS / 2).as_millis()
    }

    #[test]
    fn a_busy_stage_waits_until_arrivals_pause() {
        assert_eq!(wait(&BUSY, 4 * MS, &[0], 500), 4);
        assert_eq!(wait(&BUSY, 4 * MS, &[0, 3, 6], 500), 10);
        assert_eq!(wait(&BUSY, MS, &[0], 500), 1, "on a faster machine");
    }

    #[test]
    fn a_batch_as_large_as_the_largest_recent_one_does_not_wait() {
        assert_eq!(wait(&BUSY, 4 * MS, &[0; 30], 500), 0);
        assert_eq!(wait(&BUSY, 4 * MS, &[0; 29], 500), 4);
        assert_eq!(wait(&[&BUSY[..], &[200]].concat(), 4 * MS, &[0; 150], 500), 4, "the load has grown");
        assert_eq!(wait(&[BUSY, [4; 40]].concat(), 4 * MS, &[0; 4], 500), 0, "the load has fallen");
    }

    #[test]
    fn steady_arrivals_and_slow_batches_do_not_prolong_the_wait() {
        assert_eq!(wait(&BUSY, 4 * MS, &[0, 3, 6, 9, 11], 500), 12);
        assert_eq!(wait(&BUSY, 200 * MS, &[0], 500), MAX_WAIT.as_millis());
    }

    #[test]
    fn nothing_waits_in_a_stage_that_is_idle_or_has_a_full_batch() {
        let cost = 4 * MS;
        assert_eq!(wait(&[], cost, &[0, 0], 500), 0, "at the start");
        assert_eq!(wait(&[1; 100], cost, &[0], 500), 0, "one client");
        assert_eq!(wait(&[[500; 24], [1; 24]].concat(), cost, &[0], 500), 0, "one client after a backlog");
        assert_eq!(wait(&BUSY, cost, &[500], 500), 0, "after a pause");
        assert_eq!(wait(&BUSY, cost, &[0; ENOUGH], 500), 0, "a backlog");
        assert_eq!(wait(&BUSY, cost, &[0; 8], 8), 0, "a small limit");
    }
}
