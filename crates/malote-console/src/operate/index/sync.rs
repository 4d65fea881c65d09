//! Reads what the topics lack from the services' databases: erasures, the states of sagas, restores, and formats.

use super::{Index, erasures};
use crate::operate::{facts::Service, secrets::redacted};
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use malote::{Clock as _, SystemClock, chain, inspect::AuditFilter};
use malote_core::internal::{
    formats::{Formats, stored_formats},
    operator::Operator,
};
use std::{
    collections::BTreeMap,
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;

const INTERVAL: Duration = Duration::from_secs(10);
const TIMEOUT: Duration = Duration::from_secs(30);
/// A restore may have lost thousands of sagas.
const RESTORE_TIMEOUT: Duration = Duration::from_secs(120);
/// How much of an audit log is read again: an entry commits after its time, which is by another clock.
const OVERLAP: TimeDelta = TimeDelta::hours(1);
/// An audit log that has not been read for so long is reported.
const OVERDUE: TimeDelta = TimeDelta::minutes(2);

#[derive(Default)]
pub(super) struct Progress {
    /// When this process last read each service's audit log; `None` while it has only tried.
    audit_read_at: Mutex<BTreeMap<String, Option<DateTime<Utc>>>>,
    /// Whether SQLite's files may hold pages from before an erasure.
    needs_checkpoint: AtomicBool,
    /// The formats of all services.
    formats: Mutex<Formats>,
    /// Cancelled when the first periodic synchronization has ended.
    pub first_sync: CancellationToken,
}

impl Progress {
    pub(super) fn formats(&self) -> MutexGuard<'_, Formats> {
        self.formats.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn audit_read_at(&self) -> MutexGuard<'_, BTreeMap<String, Option<DateTime<Utc>>>> {
        self.audit_read_at.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Index {
    /// Synchronizes periodically, and never returns.
    pub(crate) async fn keep_in_sync(&self, services: &[Service]) {
        let mut failures = 0_u64;
        loop {
            let mut notes = self.sync(services, TIMEOUT).await;
            self.0.progress.first_sync.cancel();
            for service in services {
                let report = async { self.report_lost_sagas(service.store().await.ok()?.internal()?).await.err() };
                let why = timeout(RESTORE_TIMEOUT, report).await.unwrap_or_else(|_| Some("it has not finished".into()));
                notes.extend(why.map(|why| format!("Reporting the lost sagas of {} failed: {why}.", service.name)));
            }
            failures = if notes.is_empty() { 0 } else { failures + 1 };
            // not at the first failure, because a database may be starting; then about every ten minutes
            if failures % 60 == 2 {
                tracing::warn!("the event index is not up to date. {}", redacted(&notes.join(" ")));
            }
            // to its end, or frequent erasures would restart the scan of a large index for ever
            let _ = self.apply_erasures().await;
            sleep(INTERVAL).await;
        }
    }

    /// Synchronizes once, and returns a sentence for each part that failed or exceeded `limit`.
    pub(crate) async fn sync(&self, services: &[Service], limit: Duration) -> Vec<String> {
        let mut reads = Vec::new();
        for service in services {
            reads.push(timeout(limit, self.read_service(service)));
        }
        let results = join_all(reads).await;
        let applied = timeout(limit, self.apply_erasures()).await;
        let parts = services.iter().map(|service| format!("Reading the erasures and sagas of {}", service.name));
        let parts = parts.zip(results).chain([("Applying erasures".to_owned(), applied)]);
        let notes = parts.filter_map(|(part, result)| match result {
            Ok(result) => result.err().map(|why| {
                let stop = if why.ends_with(['.', '?']) { "" } else { "." };
                format!("{part} failed: {why}{stop}")
            }),
            Err(_) => Some(format!("{part} has not finished.")),
        });
        notes.collect()
    }

    /// A sentence for each service whose erasures may not have been applied.
    pub(crate) fn unread_erasures(&self) -> Vec<String> {
        let (read_at, due) = (self.0.progress.audit_read_at(), Some(SystemClock.now() - OVERDUE));
        let unread = read_at.iter().filter(|(_, at)| **at < due);
        unread.map(|(name, _)| format!("Erased keys may be listed until the audit log of {name} is read.")).collect()
    }

    async fn apply_erasures(&self) -> Result<(), String> {
        let needs_checkpoint = &self.0.progress.needs_checkpoint;
        while self.write(erasures::scan).await.map_err(|error| error.to_string())? {}
        if needs_checkpoint.swap(false, Ordering::Relaxed) {
            let sql = "PRAGMA wal_checkpoint(TRUNCATE)";
            let is_busy = self.run(true, move |file| file.query_row(sql, [], |row| row.get::<_, bool>(0))).await;
            needs_checkpoint.fetch_or(is_busy.unwrap_or(true), Ordering::Relaxed);
        }
        Ok(())
    }

    async fn read_service(&self, service: &Service) -> Result<(), String> {
        let (progress, now) = (&self.0.progress, SystemClock.now());
        // each process reads all of it once, which also applies it under a new hash key
        let read_at = *progress.audit_read_at().entry(service.name.clone()).or_default();
        let since = read_at.map(|at| at - OVERLAP);
        let store = service.store().await?;
        let formats = stored_formats(store, None).await.map_err(|error| chain(&error))?;
        progress.formats().extend(formats);
        let entries = match Operator::of(store) {
            Some(operator) => operator.erasures(since.unwrap_or_default()).await,
            None => {
                let filter = AuditFilter { act: Some("erase".into()), since, ..AuditFilter::default() };
                store.audit_of(&filter, u32::MAX).await
            }
        };
        let entries = entries.map_err(|error| chain(&error))?;
        let has_new = self.write(move |tx, fields| erasures::record(tx, fields, &entries)).await;
        progress.needs_checkpoint.fetch_or(has_new.map_err(|error| error.to_string())?, Ordering::Relaxed);
        progress.audit_read_at().insert(service.name.clone(), Some(now));
        if self.fields().iter().any(|field| field.service == service.name) {
            let operator = Operator::of(store).ok_or("this store cannot list the states of sagas")?;
            self.read_sagas(&service.name, operator).await?;
        }
        Ok(())
    }
}
