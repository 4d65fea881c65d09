//! The check of the stored offsets that shares a round trip with BEGIN.
//!
//! It only confirms. After any doubt the transaction rolls back, and the check of `save.rs` decides.

use super::Consumer;
use malote_core::{ServiceStore, internal::StoredOffset};
use std::{collections::HashMap, time::Instant};

pub(in crate::consumer) struct OffsetCheck {
    begun: Instant,
    /// The saved offset of each claimed partition; `None` if the last check is recent enough.
    expected: Option<Vec<((String, i32), i64)>>,
}

impl OffsetCheck {
    pub(in crate::consumer) fn is_due(&self) -> bool {
        self.expected.is_some()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(in crate::consumer) async fn begin_offset_check(&self) -> OffsetCheck {
        let mut expected = None;
        if let Some(tracker) = self.tracker().filter(|tracker| self.can_fail_over() && !self.is_fresh(tracker)) {
            expected = Some(tracker.claimed.lock().await.iter().map(|(at, row)| (at.clone(), row.saved)).collect());
        }
        OffsetCheck { begun: Instant::now(), expected }
    }

    /// Whether the transaction that has read `rows` may go on.
    pub(in crate::consumer) fn confirm_offsets(&self, check: OffsetCheck, rows: &[StoredOffset]) -> bool {
        let Some(tracker) = self.tracker() else { return true };
        let is_confirmed = match &check.expected {
            // a long wait for a connection may have spanned a failover
            None => check.begun.elapsed() <= self.timing().offset_check,
            Some(expected) => {
                let rows: HashMap<_, _> = rows.iter().map(|row| ((&row.topic, row.partition), row)).collect();
                expected.iter().all(|((topic, partition), saved)| {
                    rows.get(&(topic, *partition)).is_some_and(|row| row.is_intact(tracker.owner, *saved))
                })
            }
        };
        if check.is_due() {
            tracker.state().checked = is_confirmed.then_some(check.begun);
        }
        is_confirmed && !tracker.diverged.is_cancelled()
    }
}
