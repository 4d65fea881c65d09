//! Decides how long a consumer waits for more messages before it begins a transaction.
//!
//! A relay's batch arrives in pieces, one for each partition. With a transaction for each piece, every service passes on
//! smaller batches than it was sent. So a consumer waits briefly while its transactions are shared anyway, and longer the
//! more they are. Messages that come one after the other never wait, however fast they come.

use std::time::{Duration, Instant};

/// With fewer messages in a transaction on average, nothing is gathered.
const MIN_SHARED: f32 = 2.0;
/// The wait for each message of an average transaction.
const WAIT_PER_MESSAGE: Duration = Duration::from_millis(1);
/// A larger transaction costs hardly less for each message.
const ENOUGH: usize = 64;
/// After such a pause the consumer counts as idle.
const IDLE: Duration = Duration::from_millis(100);

/// The recent transactions of a consumer.
pub(super) struct Gathering {
    max_wait: Duration,
    /// A moving average of their sizes.
    mean: f32,
    /// When the latest one began or ended.
    active: Instant,
}

impl Gathering {
    pub(super) fn new(max_wait: Duration, now: Instant) -> Self {
        Self { max_wait, mean: 1.0, active: now }
    }

    /// When a transaction should begin for `waiting` messages, of which the first came at `oldest`. It takes `limit` at most.
    pub(super) fn due(&self, waiting: usize, limit: usize, oldest: Instant) -> Instant {
        if waiting >= limit.min(ENOUGH) || self.mean < MIN_SHARED || oldest > self.active + IDLE {
            return oldest;
        }
        oldest + WAIT_PER_MESSAGE.mul_f32(self.mean).min(self.max_wait)
    }

    /// A transaction begins with so many messages.
    pub(super) fn began(&mut self, messages: usize, now: Instant) {
        let before = if now > self.active + IDLE { 1.0 } else { self.mean };
        (self.mean, self.active) = (before + (messages.min(ENOUGH) as f32 - before) / 4.0, now);
    }

    pub(super) fn ended(&mut self, now: Instant) {
        self.active = now;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAX: Duration = Duration::from_millis(10);

    /// The wait of `waiting` messages that come a `pause` after transactions of these sizes.
    fn wait(sizes: &[usize], pause: Duration, waiting: usize) -> Duration {
        let now = Instant::now();
        let mut gathering = Gathering::new(MAX, now);
        sizes.iter().for_each(|size| gathering.began(*size, now));
        gathering.due(waiting, 500, now + pause) - (now + pause)
    }

    #[test]
    fn only_a_busy_consumer_waits_and_only_for_a_small_transaction() {
        let (none, busy) = (Duration::ZERO, [30; 10]);
        assert_eq!(wait(&busy, none, 5), MAX);
        assert!((Duration::from_millis(2)..MAX / 2).contains(&wait(&[3; 10], none, 1)));
        assert_eq!(wait(&[], none, 5), none, "at the start");
        assert_eq!(wait(&[1; 100], none, 1), none, "one client");
        assert_eq!(wait(&busy, 2 * IDLE, 1), none, "after a pause");
        assert_eq!(wait(&busy, none, ENOUGH), none, "a backlog");
        assert_eq!(wait(&[[500; 15], [1; 15]].concat(), none, 1), none, "one client after a backlog");
    }
}
