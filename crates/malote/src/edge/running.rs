//! The requests that run in this process without a claim, so that a concurrent repeat gets 409 or 422 all the same.
//!
//! A request registers before it looks its key up in the database. If another attempt has ended in between, that answer may
//! be out of date, and it looks again.

use malote_core::{RequestClaim, RequestKey};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// The keys of the requests that are being answered.
#[derive(Clone, Default)]
pub(super) struct RunningRequests(Arc<Mutex<HashMap<RequestKey, Entry>>>);

#[derive(Default)]
struct Entry {
    registrations: usize,
    /// The fingerprint of the attempt that runs, and when it began.
    running: Option<([u8; 32], Instant)>,
    /// How many attempts have ended.
    ended: u64,
}

/// One request's interest in a key. Dropping it ends its attempt.
pub(super) struct Registration {
    requests: RunningRequests,
    key: RequestKey,
    seen_ended: u64,
    is_running: bool,
}

impl RunningRequests {
    pub(super) fn register(&self, key: &RequestKey) -> Registration {
        let mut entries = self.entries();
        let entry = entries.entry(key.clone()).or_default();
        entry.registrations += 1;
        Registration { requests: self.clone(), key: key.clone(), seen_ended: entry.ended, is_running: false }
    }

    fn entries(&self) -> MutexGuard<'_, HashMap<RequestKey, Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Registration {
    /// Claims a key that the database does not know. `None` if it has to be looked up again.
    pub(super) fn claim(&mut self, fingerprint: &[u8; 32], lease: Duration) -> Option<RequestClaim> {
        let mut entries = self.requests.entries();
        let entry = entries.get_mut(&self.key)?;
        if std::mem::replace(&mut self.seen_ended, entry.ended) != entry.ended {
            return None;
        }
        Some(match entry.running {
            Some((running, _)) if running != *fingerprint => RequestClaim::Mismatch,
            Some((_, since)) => RequestClaim::Running(lease.saturating_sub(since.elapsed())),
            None => {
                (entry.running, self.is_running) = (Some((*fingerprint, Instant::now())), true);
                RequestClaim::Won
            }
        })
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        let mut entries = self.requests.entries();
        let Some(entry) = entries.get_mut(&self.key) else { return };
        entry.registrations -= 1;
        if self.is_running {
            (entry.running, entry.ended) = (None, entry.ended + 1);
        }
        if entry.registrations == 0 {
            entries.remove(&self.key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_attempt_runs_and_its_end_outdates_the_lookups_of_the_others() {
        let (requests, lease) = (RunningRequests::default(), Duration::from_secs(3600));
        let key = RequestKey { caller: "c".into(), scope: "POST /".into(), key: "k".into() };
        let [mut first, mut second] = [(); 2].map(|()| requests.register(&key));
        assert_eq!(first.claim(&[1; 32], lease), Some(RequestClaim::Won));
        assert!(matches!(second.claim(&[1; 32], lease), Some(RequestClaim::Running(_))));
        assert_eq!(second.claim(&[2; 32], lease), Some(RequestClaim::Mismatch));
        drop(first);
        assert_eq!(second.claim(&[1; 32], lease), None);
        assert_eq!(second.claim(&[1; 32], lease), Some(RequestClaim::Won));
        drop(second);
        assert!(requests.entries().is_empty());
    }
}
