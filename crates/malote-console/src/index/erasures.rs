//! Applies `malote erase` to the index. The audit log has only a key's hash, so each earlier event is compared with it.
//!
//! An erased event keeps its row: without it, the index would seem to lag, and a replay would insert the key again.

use super::{fields::Field, last_row};
use malote::inspect::{AuditRow, hidden_key};
use rusqlite::{Connection, OptionalExtension as _};
use std::collections::BTreeSet;

/// The events that one transaction compares.
const BATCH: i64 = 10_000;

pub(super) struct Erasure {
    id: i64,
    pub at: i64,
}

/// The erasure of the key with this hash, if it was at or after a time.
pub(super) fn since(connection: &Connection, hash: &str, at: i64) -> rusqlite::Result<Option<Erasure>> {
    let mut statement = connection.prepare_cached("SELECT id, at FROM erasure WHERE key_hash = ?1 AND at >= ?2")?;
    statement.query_row((hash, at), |row| Ok(Erasure { id: row.get(0)?, at: row.get(1)? })).optional()
}

/// Returns whether the erasure is new.
fn save(tx: &Connection, hash: &str, at: i64) -> rusqlite::Result<bool> {
    Ok(tx.prepare_cached(include_str!("../../sql/search/save_erasure.sql"))?.execute((hash, at))? > 0)
}

/// Stores the erasures of an audit log, and returns whether any is new. [`scan`] applies them.
pub(super) fn record(tx: &Connection, fields: &[Field], entries: &[AuditRow]) -> rusqlite::Result<bool> {
    let mut erase_term = tx.prepare_cached(include_str!("../../sql/search/erase_term.sql"))?;
    let mut has_new = false;
    for entry in entries {
        let at = entry.at.timestamp_millis();
        has_new |= save(tx, &entry.target, at)?;
        for field in fields {
            erase_term.execute((field.term(&entry.target), at))?;
        }
    }
    if has_new {
        tx.execute("UPDATE erasure_scan SET through = coalesce((SELECT min(n) FROM event), 1) - 1", [])?;
    }
    Ok(has_new)
}

/// Applies all erasures to the next batch of events, and returns whether more remain.
pub(super) fn scan(tx: &Connection) -> rusqlite::Result<bool> {
    let after: i64 = tx.query_row("SELECT through FROM erasure_scan", [], |row| row.get(0))?;
    let last = last_row(tx)?;
    if after >= last || !tx.prepare_cached("SELECT 1 FROM erasure")?.exists([])? {
        return Ok(false);
    }
    let through = last.min(after + BATCH);
    apply(tx, after, through)?;
    tx.execute("UPDATE erasure_scan SET through = ?1", [through])?;
    Ok(through < last)
}

/// Applies all erasures to a range of events.
pub(super) fn apply(tx: &Connection, after: i64, through: i64) -> rusqlite::Result<()> {
    type Row = (i64, i64, String, Option<String>, Option<String>, Option<String>);
    let mut list = tx.prepare_cached(include_str!("../../sql/search/list_erasable.sql"))?;
    let rows = list.query_map([after, through], |row| Row::try_from(row))?.collect::<rusqlite::Result<Vec<_>>>()?;
    let mut erase_name = tx.prepare_cached(include_str!("../../sql/search/erase_name.sql"))?;
    let mut sagas = BTreeSet::new();
    for (row, at, key, correlation, saga, business_key_hash) in rows {
        let mut erased_at = None;
        for name in correlation.iter().chain([&key]) {
            let lane = saga.as_ref().map(|saga| format!("{name} (saga {saga})"));
            for spelling in [name].into_iter().chain(&lane) {
                let Some(erasure) = since(tx, &hidden_key(spelling), at)? else { continue };
                erased_at = erased_at.max(Some(erasure.at));
                // a saga's ID stays, because the saga may still run
                if saga.as_ref() != Some(name) {
                    erase_name.execute((row, name, erasure.id))?;
                }
            }
        }
        for hash in saga.as_deref().map(hidden_key).into_iter().chain(business_key_hash) {
            erased_at = erased_at.max(since(tx, &hash, at)?.map(|erasure| erasure.at));
        }
        if erased_at.is_some() {
            tx.prepare_cached("DELETE FROM term WHERE event = ?1")?.execute([row])?;
        }
        sagas.extend(saga.zip(erased_at));
    }
    // a saga copies its state into messages with other keys, some of which may be read later
    for (saga, at) in sagas {
        save(tx, &hidden_key(&saga), at)?;
        tx.prepare_cached(include_str!("../../sql/search/erase_saga_terms.sql"))?.execute((&saga, at))?;
    }
    Ok(())
}
