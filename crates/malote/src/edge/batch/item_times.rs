//! Decides how many requests share a transaction whose handler takes them one after the other.

use std::time::Duration;

/// A slower handler gains more from concurrent transactions than from a shared one.
const SLOW: Duration = Duration::from_millis(3);
/// Sharing stops while so many of the last 32 items were slow. The average would not do: one stall dominates it.
const MIN_SLOW: u32 = 26;
/// It is tried again after so many items: on a saturated server, the concurrent transactions themselves make a handler slow.
const RETRY_AFTER: u32 = 2048;

/// The recent run times of a handler for one item.
#[derive(Default)]
pub(super) struct ItemTimes {
    average: Duration,
    /// A bit for each of the last items, set if it was slow.
    slow: u32,
    items: u32,
}

impl ItemTimes {
    pub(super) fn record(&mut self, took: Duration) {
        self.average = (self.average * 15 + took) / 16;
        self.items = (self.items + 1) % RETRY_AFTER;
        self.slow = if self.items == 0 { 0 } else { self.slow << 1 | u32::from(took > SLOW) };
    }

    /// How many items should share a transaction of about this duration.
    pub(super) fn group_size(&self, duration: Duration) -> usize {
        if self.slow.count_ones() >= MIN_SLOW { 1 } else { duration.div_duration_f32(self.average) as usize }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The percentage of items that share, if they take these milliseconds shared and alone, after a slow start.
    /// Every tenth is refused at once.
    fn percent_shared(shared: u64, alone: u64) -> usize {
        let mut times = ItemTimes::default();
        (0..100).for_each(|_| times.record(SLOW * 2));
        let sharing = (0..100_000).filter(|number| {
            let shares = times.group_size(Duration::from_millis(100)) > 1;
            let took = Duration::from_millis(if shares { shared } else { alone });
            times.record(if number % 10 == 0 { Duration::ZERO } else { took });
            shares
        });
        sharing.count() / 1_000
    }

    #[test]
    fn only_a_handler_that_is_slow_by_itself_stops_sharing() {
        assert_eq!([percent_shared(1, 1), percent_shared(1, 10), percent_shared(10, 10)], [99, 98, 1]);
    }
}
