//! How long the inbox must remember an event.

use malote::retry::Policy;
use std::time::Duration;

const DAY: Duration = Duration::from_secs(86_400);

/// How late a duplicate can arrive if the transport keeps `records` for so long. It assumes the default retry policy, because a
/// service's own is in its code. Rows are kept by whole days.
pub fn duplicate_window(records: Duration) -> Duration {
    records.saturating_add(Policy::default().within + DAY)
}

/// Rounded up.
pub fn days(time: Duration) -> u64 {
    time.as_secs().div_ceil(DAY.as_secs())
}
