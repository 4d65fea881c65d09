//! Applies `malote erase` to the index. The audit log has only a key's hash, so each earlier event is compared with it.
//!
//! An erased event keeps its row: without it, the index would seem to lag, and a replay would insert the key again.

use super::{
    fields::{Field, erasure_hash},
    last_row, sql,
};
use malote::inspect::{AuditRow, hidden_key};
use malote_core::internal::LaneKey;
use rusqlite::{Connection, OptionalExtension as _};
use std::collections::BTreeSet;

/// The events that one transaction compares.
const BATCH: i64 = 10_000;

pub(super) struct Erasure {
    id: i64,
    pub at: i64,
}

/// The erasure of the key with this hash, if it was at or after a time.
pub(super) fn since(connection: &Connection, hash: &[u8], at: i64) -> rusqlite::Result<Option<Erasure>> {
    let mut statement = connection.prepare_cached("SELECT id, at FROM erasure WHERE key_hash = ?1 AND at >= ?2")?;
    statement.query_row((hash, at), |row| Ok(Erasure { id: row.get(0)?, at: row.get(1)? })).optional()
}

/// Returns whether the erasure is new.
fn save(tx: &Connection, hash: &[u8], at: i64) -> rusqlite::Result<bool> {
    Ok(tx.prepare_cached(sql::statement("save_erasure"))?.execute((hash, at))? > 0)
}

/// Stores the erasures of an audit log, and returns whether any is new. [`scan`] applies them.
pub(super) fn record(tx: &Connection, fields: &[Field], entries: &[AuditRow]) -> rusqlite::Result<bool> {
    let mut erase_term = tx.prepare_cached(sql::statement("erase_term"))?;
    let mut erase_state_term = tx.prepare_cached(sql::statement("erase_state_term"))?;
    let mut has_new = false;
    for entry in entries {
        let at = entry.at.timestamp_millis();
        let hash = erasure_hash(fields, &entry.target);
        has_new |= save(tx, &hash, at)?;
        if !fields.is_empty() {
            // the unkeyed hash from a run without searchable fields; the row keeps its number from being reused
            let mut overwrite = tx.prepare_cached("UPDATE erasure SET key_hash = id WHERE key_hash = ?1")?;
            has_new |= overwrite.execute([entry.target.as_bytes()])? > 0;
        }
        for field in fields {
            let term = field.term(&entry.target);
            erase_term.execute((&term, at))?;
            erase_state_term.execute((&term, at))?;
        }
    }
    if has_new {
        tx.execute("UPDATE erasure_scan SET through = coalesce((SELECT min(n) FROM event), 1) - 1", [])?;
    }
    Ok(has_new)
}

/// Applies all erasures to the next batch of events, and returns whether more remain.
pub(super) fn scan(tx: &Connection, fields: &[Field]) -> rusqlite::Result<bool> {
    let after: i64 = tx.query_row("SELECT through FROM erasure_scan", [], |row| row.get(0))?;
    let last = last_row(tx)?;
    if after >= last || !tx.prepare_cached("SELECT 1 FROM erasure")?.exists([])? {
        return Ok(false);
    }
    let through = last.min(after + BATCH);
    apply(tx, fields, after, through)?;
    tx.execute("UPDATE erasure_scan SET through = ?1", [through])?;
    Ok(through < last)
}

/// Applies all erasures to a range of events, and to the states of their sagas.
pub(super) fn apply(tx: &Connection, fields: &[Field], after: i64, through: i64) -> rusqlite::Result<()> {
    type Row = (i64, i64, i64, String, Option<String>, Option<String>, Option<Vec<u8>>);
    let hash_of = |name: &str| erasure_hash(fields, &hidden_key(name));
    let mut list = tx.prepare_cached(sql::statement("list_erasable"))?;
    let rows = list.query_map([after, through], |row| Row::try_from(row))?.collect::<rusqlite::Result<Vec<_>>>()?;
    let mut erase_name = tx.prepare_cached(sql::statement("erase_name"))?;
    let mut sagas = BTreeSet::new();
    for (row, at, start, key, correlation, saga, business_key_hash) in rows {
        let mut erased_at = None;
        for name in correlation.iter().chain([&key]) {
            let lane = saga.as_ref().and_then(|saga| Some(LaneKey::Saga(name, saga.parse().ok()?).to_string()));
            for spelling in [name].into_iter().chain(&lane) {
                let Some(erasure) = since(tx, &hash_of(spelling), start)? else { continue };
                erased_at = erased_at.max(Some(erasure.at));
                // a saga's ID stays, because the saga may still run
                if erasure.at >= at && saga.as_ref() != Some(name) {
                    erase_name.execute((row, name, erasure.id))?;
                }
            }
        }
        for hash in saga.iter().flat_map(|saga| [hash_of(saga), saga.as_bytes().to_vec()]).chain(business_key_hash) {
            erased_at = erased_at.max(since(tx, &hash, start)?.map(|erasure| erasure.at));
        }
        if erased_at >= Some(at) {
            tx.prepare_cached("DELETE FROM term WHERE event = ?1")?.execute([row])?;
        }
        sagas.extend(saga.zip(erased_at));
    }
    // a saga copies its state into messages with other keys, some of which may be read later
    for (saga, at) in sagas {
        // by its ID, which outlasts a change of the hash key: the name that led here is gone
        save(tx, saga.as_bytes(), at)?;
        tx.prepare_cached(sql::statement("erase_state"))?.execute([&saga])?;
        tx.prepare_cached(sql::statement("erase_saga_terms"))?.execute((&saga, at))?;
    }
    Ok(())
}
