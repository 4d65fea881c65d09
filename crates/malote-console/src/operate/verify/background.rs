//! Verifies periodically, and keeps the latest result for the pages.

use super::{Outcome, Report, Verifier};
use chrono::{DateTime, Utc};
use malote::{Clock as _, SystemClock};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};
use tokio_util::sync::CancellationToken;

/// Queries run for a quarter of the time of a verification.
const SLOWDOWN: u32 = 3;
/// The longest interval after a result other than complete, so that a repair shows soon.
const RECHECK_INTERVAL: Duration = Duration::from_secs(60);

/// A finished verification.
#[derive(Debug)]
pub struct Verified {
    /// When it began. It says nothing about later events.
    pub at: DateTime<Utc>,
    /// How long it took.
    pub took: Duration,
    /// Its result.
    pub report: Report,
}

/// The latest result of a background verification.
#[derive(Clone)]
pub struct Latest(watch::Receiver<Option<Arc<Verified>>>);

impl Latest {
    /// `None` until the first verification has finished.
    pub fn get(&self) -> Option<Arc<Verified>> {
        self.0.borrow().clone()
    }
}

impl Verifier {
    /// Spawns a task that verifies at a reduced pace, with `interval` between two runs, until `stop`.
    pub fn spawn(self, interval: Duration, stop: CancellationToken) -> Latest {
        let (sender, receiver) = watch::channel(None);
        let verifier = Self { slowdown: SLOWDOWN, ..self };
        tokio::spawn(stop.run_until_cancelled_owned(async move {
            loop {
                let (at, started) = (SystemClock.now(), Instant::now());
                let report = verifier.verify(&|_| ()).await;
                let (took, outcome) = (started.elapsed(), report.outcome);
                if matches!(outcome, Outcome::Missing | Outcome::Repeated) {
                    tracing::warn!("verification: {} `malote verify` lists them.", report.headline());
                }
                sender.send_replace(Some(Arc::new(Verified { at, took, report })));
                let interval = if outcome == Outcome::Complete { interval } else { interval.min(RECHECK_INTERVAL) };
                sleep(interval.max(took)).await;
            }
        }));
        Latest(receiver)
    }
}
