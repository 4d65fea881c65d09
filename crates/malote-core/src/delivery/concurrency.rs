//! Decides how many transactions handle messages at once, each with its own keys.
//!
//! A further transaction is worth its cost when messages would otherwise wait too long, or when a backlog fills it. But messages
//! of different keys may update the same rows, and PostgreSQL takes a second to detect a deadlock. So after a conflict,
//! transactions take turns, for longer each time. A shared transaction that gives way is a cheaper conflict, and only makes
//! shared transactions take turns.

use std::time::Duration;

/// The fewest quick messages that are worth a transaction of their own.
const MIN_MESSAGES: usize = 128;
/// For how many messages transactions take turns after a first conflict.
const FIRST_PENALTY: usize = 1_000;
/// It grows with the size of the transaction up to this factor: large ones conflict again at once, and have quick handlers.
const MAX_SIZE_FACTOR: usize = 8;
const PENALTY_GROWTH: usize = 8;
/// A conflict after this many times the last penalty without one counts as a first conflict.
const FORGIVEN_AFTER: usize = 16;
/// A slower handler gains more from concurrent transactions than from shared ones.
const SLOW_HANDLER: Duration = Duration::from_millis(5);

/// The recent behaviour of a consumer's handlers.
#[derive(Clone, Copy, Debug, Default)]
pub struct Concurrency {
    /// A moving average of a handler's time for one message.
    per_message: Duration,
    conflicts: Penalty,
    lock_waits: Penalty,
    /// Whether all handlers have been slow since a transaction gave way. The average cannot tell: concurrent handlers seem slow
    /// while they wait for each other.
    are_all_slow: bool,
    /// Whether that transaction had a batch handler. It seems slower the less it shares, so it never counts as slow.
    is_batched: bool,
}

/// For how many messages a restriction lasts.
#[derive(Clone, Copy, Debug, Default)]
struct Penalty {
    length: usize,
    elapsed: usize,
}

impl Penalty {
    fn is_active(self) -> bool {
        self.elapsed < self.length
    }

    fn impose(&mut self, messages: usize) {
        if !self.is_active() {
            let is_repeated = self.elapsed / FORGIVEN_AFTER < self.length;
            let first = FIRST_PENALTY * (messages / 2).clamp(1, MAX_SIZE_FACTOR);
            *self = Self {
                length: if is_repeated { self.length.saturating_mul(PENALTY_GROWTH) } else { first },
                elapsed: 0,
            };
        }
    }
}

impl Concurrency {
    /// How many transactions should share `messages`, so that none waits longer than `max_wait`.
    pub fn transactions(&self, messages: usize, max_wait: Duration) -> usize {
        let by_time = (self.per_message.div_duration_f64(max_wait) * messages as f64).ceil() as usize;
        if self.is_serial() || self.shares_in_turns() {
            1
        } else {
            by_time.max(messages / MIN_MESSAGES).min(messages).max(1)
        }
    }

    /// Whether transactions take turns because of a conflict.
    pub fn is_serial(&self) -> bool {
        self.conflicts.is_active()
    }

    /// Whether quick handlers have one shared transaction at a time, because several have waited for each other.
    pub fn shares_in_turns(&self) -> bool {
        self.lock_waits.is_active() && !self.is_slow()
    }

    /// False for slow handlers after the same: they stay concurrent, with a transaction for each message.
    pub fn may_share(&self) -> bool {
        !self.lock_waits.is_active() || !self.are_all_slow
    }

    /// Records that a shared transaction gave way while another was running.
    pub fn gave_way(&mut self, messages: usize, is_batched: bool) {
        self.is_batched = is_batched;
        self.are_all_slow = self.is_slow();
        self.lock_waits.impose(messages);
    }

    fn is_slow(&self) -> bool {
        !self.is_batched && self.per_message >= SLOW_HANDLER
    }

    /// A handler's recent time for one message.
    pub fn per_message(&self) -> Duration {
        self.per_message
    }

    /// Records that handlers took this long for so many messages.
    pub fn measured(&mut self, messages: usize, took: Duration) {
        if let Some(each) = took.checked_div(u32::try_from(messages).unwrap_or(u32::MAX)) {
            self.per_message = self.per_message / 2 + each / 2;
            if self.are_all_slow && each < SLOW_HANDLER {
                (self.are_all_slow, self.per_message) = (false, each);
            }
        }
    }

    /// Records the end of a transaction, and whether it had a conflict while others were running.
    pub fn ended(&mut self, messages: usize, had_conflict: bool) {
        for penalty in [&mut self.conflicts, &mut self.lock_waits] {
            penalty.elapsed = penalty.elapsed.saturating_add(messages);
        }
        if had_conflict {
            self.conflicts.impose(messages);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const WAIT: Duration = Duration::from_millis(50);

    fn with_handler(micros: u64) -> Concurrency {
        let mut concurrency = Concurrency::default();
        (0..40).for_each(|_| concurrency.measured(10, Duration::from_micros(micros * 10)));
        concurrency
    }

    #[test]
    fn transactions_follow_the_waiting_time_or_the_backlog() {
        let transactions = |micros| [1, 4, 16, 512].map(|messages| with_handler(micros).transactions(messages, WAIT));
        assert_eq!(transactions(100), [1, 1, 1, 4]);
        assert_eq!(transactions(10_000), [1, 1, 4, 103]);
        assert_eq!(transactions(100_000), [1, 4, 16, 512]);
    }

    #[test]
    fn concurrency_that_always_conflicts_is_rarely_tried() {
        let (mut concurrency, mut tried) = (with_handler(100), 0);
        for _ in 0..10_000 {
            let is_concurrent = concurrency.transactions(500, WAIT) > 1;
            tried += u32::from(is_concurrent);
            concurrency.ended(500, is_concurrent);
        }
        assert_eq!(tried, 5);
    }

    #[test]
    fn after_lock_waits_quick_and_batch_handlers_take_turns_and_slow_ones_stop_sharing() {
        let policy = |concurrency: &Concurrency| (concurrency.transactions(512, WAIT), concurrency.may_share());
        for (micros, is_batched, restricted) in
            [(100, false, (1, true)), (10_000, true, (1, true)), (10_000, false, (103, false))]
        {
            let mut concurrency = with_handler(micros);
            concurrency.gave_way(2, is_batched);
            assert_eq!((policy(&concurrency), concurrency.is_serial()), (restricted, false));
            concurrency.ended(FIRST_PENALTY, false);
            assert_eq!(policy(&concurrency), policy(&with_handler(micros)));
        }
    }

    #[test]
    fn handlers_that_are_slow_only_beside_each_other_share_again() {
        let mut concurrency = with_handler(50_000);
        concurrency.gave_way(2, false);
        concurrency.measured(1, Duration::from_millis(1));
        assert!(concurrency.may_share() && concurrency.shares_in_turns());
    }

    #[test]
    fn rare_conflicts_do_not_add_up() {
        let mut concurrency = with_handler(100);
        for _ in 0..20 {
            concurrency.ended(200_000, true);
            assert!(concurrency.is_serial());
            concurrency.ended(FIRST_PENALTY * MAX_SIZE_FACTOR, false);
            assert!(!concurrency.is_serial());
        }
    }
}
