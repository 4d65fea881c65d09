//! Tells a quiet pool, which serves only periodic work, from a busy one.

use std::{
    sync::atomic::{AtomicU32, Ordering},
    time::Duration,
};

/// The period over which uses are counted.
pub(super) const WINDOW: Duration = Duration::from_secs(3);
/// Several times the uses of an idle process in one window.
const BUSY_USES: u32 = 60;
/// A pool shrinks after this many quiet windows in a row.
const WINDOWS_BEFORE_SHRINKING: u32 = 3;

/// Counts the uses of a pool, including the application's direct ones.
#[derive(Default)]
pub(crate) struct Activity {
    uses: AtomicU32,
    quiet_windows: AtomicU32,
}

impl Activity {
    pub(crate) fn record_use(&self) {
        self.uses.fetch_add(1, Ordering::Relaxed);
    }

    pub(super) fn is_quiet(&self) -> bool {
        self.quiet_windows.load(Ordering::Relaxed) >= WINDOWS_BEFORE_SHRINKING
            && self.uses.load(Ordering::Relaxed) < BUSY_USES
    }

    pub(super) fn end_window(&self) {
        let was_quiet = self.uses.swap(0, Ordering::Relaxed) < BUSY_USES;
        let windows = if was_quiet { self.quiet_windows.load(Ordering::Relaxed).saturating_add(1) } else { 0 };
        self.quiet_windows.store(windows, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_counts_at_once_and_for_three_more_windows() {
        let activity = Activity::default();
        for _ in 0..2 {
            for _ in 0..WINDOWS_BEFORE_SHRINKING {
                assert!(!activity.is_quiet());
                activity.record_use();
                activity.end_window();
            }
            assert!(activity.is_quiet());
            (0..BUSY_USES).for_each(|_| activity.record_use());
            assert!(!activity.is_quiet());
            activity.end_window();
        }
    }
}
