//! Counts are capped so that queries stay quick. These functions mark the figures that are only lower bounds.

use super::ServiceSnapshot;
use crate::{saga::SagaCount, store::inspect::Status, text::count};

/// Like [`count`], for a count that may have been capped: `3 keys`, `at least 100001 keys`.
pub fn at_least(n: u64, what: &str) -> String {
    format!("{}{}", if n >= Status::COUNTED { "at least " } else { "" }, count(n, what))
}

/// Whether a count is known not to exceed a limit. One that may have been capped is not.
pub(super) fn is_within(n: u64, limit: u64) -> bool {
    n <= limit && n < Status::COUNTED
}

impl ServiceSnapshot {
    /// The JSON pointers of the figures and lists in the status document that may be too small.
    pub fn lower_bounds(&self) -> Vec<String> {
        let (status, is_capped) = (&self.status, |n: u64| n > Status::COUNTED);
        let (stuck, late) = self.flows.iter().fold((0, 0), |(stuck, late), of| (stuck + of.stuck, late + of.late));
        let single = [
            ("/outbox/pending", is_capped(status.outbox.pending) || !self.knows_pending()),
            ("/relay_dead", is_capped(status.relay_dead)),
            ("/open_acts", is_capped(status.open_acts)),
            ("/scheduled", is_capped(status.scheduled)),
            ("/backlogs", !self.is_backlog_live),
            ("/flows", is_capped(stuck) || is_capped(late)),
            ("/stuck_flows", stuck > self.stuck_flows.len() as u64),
            ("/incidents", self.has_more_incidents),
            // processes store their counts with a delay
            ("/traffic", !self.routing.traffic.is_empty()),
        ];
        let mut all = Vec::from_iter(single.into_iter().filter(|(_, is_bound)| *is_bound).map(|(at, _)| at.to_owned()));
        let mut mark = |list: &str, n: usize, field: &str, is_bound: bool| {
            all.extend(is_bound.then(|| format!("/{list}/{n}/{field}")));
        };
        for (n, of) in status.consumers.iter().enumerate() {
            // keys are counted among the counted messages
            mark("consumers", n, "parked_keys", is_capped(of.parked_messages));
            mark("consumers", n, "parked_messages", is_capped(of.parked_messages));
            mark("consumers", n, "held_keys", is_capped(of.held_keys));
            mark("consumers", n, "dead", is_capped(of.dead));
        }
        for (n, of) in status.sagas.iter().enumerate() {
            let reaches =
                |(ended, limit): (bool, i64)| ended == of.status.is_final() && of.count >= limit.unsigned_abs();
            mark("sagas", n, "count", SagaCount::LIMITS.into_iter().any(reaches));
        }
        for (n, of) in self.unhandled.iter().enumerate() {
            mark("unhandled", n, "keys", is_capped(of.keys));
        }
        for (n, of) in self.suspended.iter().enumerate() {
            mark("suspended", n, "keys", is_capped(of.keys));
        }
        all
    }
}
