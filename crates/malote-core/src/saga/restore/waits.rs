//! How long a coordinator defers a message that it cannot apply yet.

use crate::delivery::History;
use std::time::Duration;

const LONGEST_DELAY: Duration = Duration::from_secs(60);
/// Most waits are short, and should end soon after their cause.
const DEFERRALS_PER_DOUBLING: usize = 4;

/// Returns the delay of a message that is deferred for the reason `why`. It grows from `first` while the reason stays.
pub fn back_off(first: Duration, why: &str, history: &History) -> Duration {
    // the history has truncated texts
    let repeats = history.entries().iter().rev().take_while(|entry| why.starts_with(&entry.why)).count();
    let factor = 1_u32 << (repeats.min(History::ENTRIES) / DEFERRALS_PER_DOUBLING);
    first.saturating_mul(factor).min(LONGEST_DELAY).max(first)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{delivery::FailureRecord, failure::Class};

    #[test]
    fn a_wait_backs_off_until_its_reason_changes() {
        let (first, why, mut history) = (Duration::from_millis(500), "x".repeat(300), History::default());
        let delays = Vec::from_iter((0..100).map(|_| {
            let delay = back_off(first, &why, &history);
            history.push(FailureRecord::failed(Default::default(), 1, Class::Transient, &why));
            delay
        }));
        assert!(delays.is_sorted());
        assert_eq!([delays[3], delays[4], delays[99]], [first, first * 2, LONGEST_DELAY]);
        assert_eq!(back_off(first, "another", &history), first);
    }
}
