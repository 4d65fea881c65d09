//! Stores the cancellations in a coordinator's backlog again, because a restore or a failover may have lost their rows.
//! docs/design/restores.md has the reasons.

use super::scanner::Scanner;
use crate::saga::coordinator::Coordinator;
use malote_core::{
    Envelope, RawRecord, ServiceStore, StoreError, Transaction, chain,
    internal::{
        AcceptedCancellation, InternalStore, coordinator::saga_of, positions::GroupAdmin, restore::Origin,
        signals::Cancellation,
    },
    retry::Backoff,
    wire,
};
use std::{
    convert::Infallible,
    error::Error,
    ops::Range,
    time::{Instant, SystemTime},
};
use tokio::sync::watch;

/// The most rows of one statement.
const BATCH: usize = 1_000;

/// Whether a coordinator's process has yet to scan.
#[derive(Default)]
pub(in crate::saga) struct ScanState(watch::Sender<Requests>);

#[derive(Default)]
struct Requests {
    made: u64,
    /// Those that were made before a scan that has finished.
    served: u64,
    /// When a request was last served.
    served_at: Option<Instant>,
}

impl ScanState {
    /// Whether a saga that was loaded after this time has come with its cancellation.
    pub fn covers(&self, time: Instant) -> bool {
        let requests = self.0.borrow();
        requests.served == requests.made && requests.served_at <= Some(time)
    }

    pub async fn until_pending(&self, is_pending: bool) {
        // `self` keeps the channel open
        let _ = self.0.subscribe().wait_for(|requests| (requests.served < requests.made) == is_pending).await;
    }
}

impl<S: ServiceStore> Scanner<'_, S> {
    /// `None` if the service has no cancellations, or cannot read a topic outside its group.
    fn parts(&self) -> Option<(&ScanState, &dyn InternalStore, &dyn GroupAdmin)> {
        let state = &self.coordinator.scan;
        Some((state, self.store.internal().filter(|store| store.has_cancellations())?, self.transport.groups()?))
    }

    /// Keeps all sagas before their pivot until a later scan has finished.
    pub(crate) fn request_cancellation_scan(&self) {
        if let Some((state, ..)) = self.parts() {
            state.0.send_modify(|requests| requests.made += 1);
        }
    }

    /// Scans on request, also while the consumer is paused or has no partition.
    pub(crate) async fn serve_cancellation_scans(&self, backoff: Backoff) -> Infallible {
        let Some((state, ..)) = self.parts() else { return std::future::pending().await };
        let mut failures = 0_u32;
        loop {
            state.until_pending(true).await;
            let Err(error) = self.scan_cancellations().await else {
                failures = 0;
                continue;
            };
            if failures == 0 {
                let why = chain(&*error);
                tracing::warn!(service = %self.consumer, "no saga sends its pivot until the timer topic is scanned for cancellations: {why}");
            }
            failures = failures.saturating_add(1);
            tokio::time::sleep(backoff.wait(failures, fastrand::f64())).await;
        }
    }

    /// Reads all partitions of the timer topic, because a saga's replies may go to another process than its timers.
    pub(crate) async fn scan_cancellations(&self) -> Result<(), Box<dyn Error + Send + Sync>> {
        let Some((state, store, admin)) = self.parts() else { return Ok(()) };
        let (made, topics) = (state.0.borrow().made, [self.coordinator.timers.topic.clone()]);
        let stored = store.offsets(self.consumer).await?;
        let mut bounds = admin.bounds(self.consumer, &topics, SystemTime::now()).await?;
        bounds.sort_by_key(|bounds| bounds.partition);
        let ranges = Vec::from_iter(bounds.iter().map(|bounds| bounds.unhandled(&stored)));
        if !ranges.iter().all(Range::is_empty) {
            let records = admin.scan(&topics[0], &ranges, |record| accepted_cancellation(record).is_some()).await?;
            for batch in records.chunks(BATCH) {
                let count = store.restore_cancellations(&self.coordinator.check_cancellations(batch).await?).await?;
                if count > 0 {
                    tracing::warn!(service = %self.consumer, count, "restored cancellations that the database had lost");
                }
            }
        }
        state.0.send_modify(|requests| {
            if made > requests.served {
                (requests.served, requests.served_at) = (made, Some(Instant::now()));
            }
        });
        Ok(())
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Returns the rows for these records.
    async fn check_cancellations(&self, records: &[(i64, RawRecord)]) -> Result<Vec<AcceptedCancellation>, StoreError> {
        let (mut tx, mut rows) = (self.outbox.begin().await?, Vec::new());
        for (envelope, row) in Vec::from_iter(records.iter().filter_map(|(_, record)| accepted_cancellation(record))) {
            let is_proven = self.is_proven(&mut tx, &envelope).await?;
            // a forged text that the database cannot store would fail every scan
            rows.push(AcceptedCancellation {
                is_proven,
                reason: if is_proven { row.reason } else { String::new() },
                ..row
            });
        }
        tx.rollback().await.map(|()| rows)
    }
}

/// Decodes a record of the timer topic, if it claims to be a cancellation that `cancel_saga` has accepted.
fn accepted_cancellation(record: &RawRecord) -> Option<(Envelope, AcceptedCancellation)> {
    let envelope = wire::decode("", record).ok()?;
    let reason = Cancellation::of(&envelope).filter(|cancel| cancel.denied.is_none())?.reason.unwrap_or_default();
    let (saga, origin) = (saga_of(&envelope)?, Origin::of(&envelope));
    let row = AcceptedCancellation { saga, envelope: envelope.id, reason, origin, is_proven: false };
    Some((envelope, row))
}
