//! Reads what the topics lack from the services' databases: erasures, and the states of sagas.

use super::{Index, erasures, fields::Field, search::add_terms};
use crate::{facts::Service, secrets::redacted};
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use malote::{
    Clock as _, StoreError, SystemClock, chain,
    inspect::{AuditFilter, Inspect, hidden_key},
};
use malote_core::internal::operator::Operator;
use rusqlite::{Connection, OptionalExtension as _};
use std::{
    collections::HashMap,
    sync::{
        Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::time::{sleep, timeout};
use uuid::Uuid;

const INTERVAL: Duration = Duration::from_secs(10);
const TIMEOUT: Duration = Duration::from_secs(30);
/// How much of an audit log is read again: an entry commits after its time, which is by another clock.
const OVERLAP: TimeDelta = TimeDelta::hours(1);
const SAGA_BATCH: usize = 200;

#[derive(Default)]
pub(super) struct Progress {
    /// When this process last read each service's audit log.
    audit_read_at: Mutex<HashMap<String, DateTime<Utc>>>,
    /// Whether SQLite's files may hold pages from before an erasure.
    needs_checkpoint: AtomicBool,
}

impl Progress {
    fn audit_read_at(&self) -> MutexGuard<'_, HashMap<String, DateTime<Utc>>> {
        self.audit_read_at.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

struct SagaState {
    json: String,
    key_hash: String,
}

impl Index {
    /// Synchronizes periodically, and never returns.
    pub(crate) async fn keep_in_sync(&self, services: &[Service]) {
        let mut failures = 0_u64;
        loop {
            let notes = self.sync(services, TIMEOUT).await;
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
            Ok(result) => result.err().map(|why| format!("{part} failed: {why}.")),
            Err(_) => Some(format!("{part} has not finished.")),
        });
        notes.collect()
    }

    async fn apply_erasures(&self) -> Result<(), String> {
        let needs_checkpoint = &self.0.progress.needs_checkpoint;
        while self.write(|tx, _| erasures::scan(tx)).await.map_err(|error| error.to_string())? {}
        if needs_checkpoint.swap(false, Ordering::Relaxed) {
            let sql = "PRAGMA wal_checkpoint(TRUNCATE)";
            let is_busy = self.run(true, move |file| file.query_row(sql, [], |row| row.get::<_, bool>(0))).await;
            needs_checkpoint.fetch_or(is_busy.unwrap_or(true), Ordering::Relaxed);
        }
        Ok(())
    }

    async fn read_service(&self, service: &Service) -> Result<(), String> {
        let (store, progress, now) = (service.store().await?, &self.0.progress, SystemClock.now());
        let since = progress.audit_read_at().get(&service.name).map(|at| *at - OVERLAP);
        let filter = AuditFilter { act: Some("erase".into()), since, ..AuditFilter::default() };
        let entries = store.audit_of(&filter, u32::MAX).await.map_err(|error| chain(&error))?;
        let has_new = self.write(move |tx, fields| erasures::record(tx, fields, &entries)).await;
        progress.needs_checkpoint.fetch_or(has_new.map_err(|error| error.to_string())?, Ordering::Relaxed);
        progress.audit_read_at().insert(service.name.clone(), now);
        if self.fields().iter().any(|field| field.service == service.name) {
            while self.read_sagas(&service.name, store).await? == SAGA_BATCH {}
        }
        Ok(())
    }

    /// Indexes a batch of saga states, and returns its size.
    async fn read_sagas(&self, service: &str, store: &dyn Inspect) -> Result<usize, String> {
        let source = service.to_owned();
        let unread = self.run(false, move |connection| unread_sagas(connection, &source)).await;
        let mut states = Vec::new();
        for saga in unread.map_err(|error| error.to_string())? {
            let state = read_state(store, &saga).await.map_err(|error| chain(&error))?;
            states.push((saga, state));
        }
        let (source, count) = (service.to_owned(), states.len());
        let saved = self.write(move |tx, fields| {
            states.iter().try_for_each(|(saga, state)| save_state(tx, fields, &source, saga, state.as_ref()))
        });
        saved.await.map(|()| count).map_err(|error| error.to_string())
    }
}

fn unread_sagas(connection: &Connection, source: &str) -> rusqlite::Result<Vec<String>> {
    let mut statement = connection.prepare_cached("SELECT saga FROM saga_state WHERE source = ?1 AND NOT is_read")?;
    statement.query_map([source], |row| row.get::<_, String>(0))?.take(SAGA_BATCH).collect()
}

/// `None` if the service is only a participant, or has pruned the saga.
async fn read_state(store: &dyn Inspect, saga: &str) -> Result<Option<SagaState>, StoreError> {
    let Ok(id) = Uuid::try_parse(saga) else { return Ok(None) };
    let Some(stored) = store.saga(id).await? else { return Ok(None) };
    let key = match Operator::of(store) {
        Some(operator) => operator.saga_key(id).await?,
        None => None,
    };
    Ok(Some(SagaState { json: stored.state, key_hash: hidden_key(key.as_deref().unwrap_or(saga)) }))
}

fn save_state(
    tx: &Connection,
    fields: &[Field],
    source: &str,
    saga: &str,
    state: Option<&SagaState>,
) -> rusqlite::Result<()> {
    let mut mark = tx.prepare_cached(include_str!("../../sql/search/save_saga_state.sql"))?;
    let row = mark.query_row((saga, source, state.map(|state| &state.key_hash)), |row| row.get::<_, i64>(0));
    let Some((row, state)) = row.optional()?.zip(state) else { return Ok(()) };
    add_terms(tx, fields, source, row, state.json.as_bytes())?;
    // an erasure that applies to any of the saga's events applies to its earliest
    let mut earliest = tx.prepare_cached("SELECT n FROM event WHERE saga = ?1 ORDER BY +at LIMIT 1")?;
    let earliest: i64 = earliest.query_row([saga], |row| row.get(0))?;
    erasures::apply(tx, earliest - 1, earliest)
}
