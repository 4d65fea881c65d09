//! Decides how many requests share a transaction whose handler takes them one after the other.

use std::time::Duration;

/// A slower handler gains more from concurrent transactions than from a shared one.
const SLOW: Duration = Duration::from_millis(3);
/// Sharing stops after so many slow items in a row.
const STOP_AFTER: u32 = 16;
/// It is tried again after so many: on a saturated server, the concurrent transactions themselves make a handler slow.
const RETRY_AFTER: u32 = 2048;

/// The recent run times of a handler for one item.
#[derive(Default)]
pub(super) struct ItemTimes {
    average: Duration,
    slow_in_a_row: u32,
}

impl ItemTimes {
    pub(super) fn record(&mut self, took: Duration) {
        self.average = (self.average * 15 + took) / 16;
        self.slow_in_a_row = if took > SLOW { (self.slow_in_a_row + 1) % RETRY_AFTER } else { 0 };
    }

    /// How many items should share a transaction of about this duration.
    pub(super) fn group_size(&self, duration: Duration) -> usize {
        if self.slow_in_a_row >= STOP_AFTER { 1 } else { duration.div_duration_f32(self.average) as usize }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The percentage of items that share, if they take these milliseconds shared and alone, after a slow start.
    fn percent_shared(shared: u64, alone: u64) -> usize {
        let mut times = ItemTimes::default();
        (0..100).for_each(|_| times.record(SLOW * 2));
        let sharing = (0..100_000).filter(|_| {
            let shares = times.group_size(Duration::from_millis(100)) > 1;
            times.record(Duration::from_millis(if shares { shared } else { alone }));
            shares
        });
        sharing.count() / 1_000
    }

    #[test]
    fn only_a_handler_that_is_slow_by_itself_stops_sharing() {
        assert_eq!([percent_shared(1, 1), percent_shared(1, 10), percent_shared(10, 10)], [99, 98, 0]);
    }
}
