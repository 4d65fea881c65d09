//! When a process may take over an expired claim.
//!
//! A claim also expires while its owner lives, if the database is down or SQLite's write lock is held. A takeover would then
//! repeat a running call. So the database must first have answered promptly for long enough that the owner could renew.

use super::ClaimDue;
use std::time::{Duration, Instant};

/// How many renewals fit into a lease.
pub const RENEWALS: u32 = 5;
/// Half the default lease.
const STALL: Duration = Duration::from_secs(5);

/// Observes the claims of one process.
pub struct Takeover {
    /// The interval between renewals.
    interval: Duration,
    /// The longest delay of a takeover, for a database that is always slow.
    limit: Duration,
    due: Option<DuePeriod>,
}

/// Consecutive claims that have found lanes due.
struct DuePeriod {
    first: Instant,
    /// The first of them since the last stall.
    prompt_since: Instant,
    last: Instant,
}

impl Takeover {
    /// Without a `lease`, claims outlast their attempts, and an expired one is taken over at once.
    pub fn new(lease: Option<Duration>, limit: Duration) -> Self {
        Self { interval: lease.unwrap_or_default() / RENEWALS, limit, due: None }
    }

    /// Records the end of a claim, and whether it has found lanes due.
    pub fn claimed(&mut self, has_due_lanes: bool, now: Instant) {
        let mut period = self.due.take().unwrap_or(DuePeriod { first: now, prompt_since: now, last: now });
        if now - period.last > self.interval {
            period.prompt_since = now;
        }
        self.due = has_due_lanes.then_some(DuePeriod { last: now, ..period });
    }

    /// Whether the next claim may include a lane with an unfinished run.
    pub fn is_allowed(&self, now: Instant) -> bool {
        let could_renew =
            |due: &DuePeriod| now - due.last <= self.interval && now - due.prompt_since >= self.interval * 2;
        self.interval.is_zero()
            || self.due.as_ref().is_some_and(|due| could_renew(due) || now - due.first >= self.limit)
    }

    /// Withdraws that permission from a request that has itself waited through a stall.
    pub fn after_wait(request: &ClaimDue, waited: Duration) -> ClaimDue {
        ClaimDue { suspect: request.suspect && waited < STALL.max(request.holds / 2), ..*request }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_takeover_waits_until_the_owner_has_had_time_to_renew() {
        let (start, seconds) = (Instant::now(), Duration::from_secs);
        // the seconds at which claims found lanes due, and that of the next claim
        for (claims, now, is_allowed) in [
            (&[][..], 100, false),
            (&[0, 1, 2], 3, false),
            (&[0, 1, 2, 3], 4, true),
            (&[0, 1, 2, 3], 20, false),
            (&[0, 1, 2, 3, 20, 22], 23, false),
            (&[0, 1, 2, 3, 20, 22], 24, true),
            (&[0, 30, 60], 90, true),
        ] {
            let (mut takeover, now) = (Takeover::new(Some(seconds(10)), seconds(90)), start + seconds(now));
            claims.iter().for_each(|at| takeover.claimed(true, start + seconds(*at)));
            assert_eq!(takeover.is_allowed(now), is_allowed, "{claims:?}");
            takeover.claimed(false, now);
            assert!(!takeover.is_allowed(now));
        }
        assert!(Takeover::new(None, seconds(90)).is_allowed(start));
    }
}
