//! Writes and finds terms: the keyed hashes of searchable values.

use super::{
    Index, IndexError, Published, erasures,
    fields::{Field, erasure_hash},
    insert, last_row, positions, sql,
};
use crate::operate::exact_json;
use chrono::DateTime;
use malote::inspect::hidden_key;
use rusqlite::Connection;
use std::collections::BTreeMap;

/// The events, and the sagas, that a search reads for each field.
const MAX_MATCHES: usize = 10_000;

/// The result of a search.
#[derive(Default)]
pub(crate) struct Matches {
    /// The ID of one event of each flow.
    pub events: Vec<String>,
    /// Sentences that say what the search could not cover.
    pub notes: Vec<String>,
}

/// Inserts events with their terms, and applies the known erasures to them.
pub(super) fn add_events(tx: &Connection, fields: &[Field], events: &[Published]) -> rusqlite::Result<()> {
    let before = last_row(tx)?;
    for field in fields {
        tx.prepare_cached("INSERT OR IGNORE INTO coverage (field) VALUES (?1)")?.execute([&field.id])?;
    }
    for event in events {
        let source = event.envelope.source.as_str();
        if !insert(tx, event)? || fields.is_empty() {
            continue;
        }
        let row = tx.last_insert_rowid();
        if fields.iter().any(|field| field.service == source) {
            add_terms(tx, fields, source, Owner::Event(row), &event.envelope.payload)?;
            tx.prepare_cached(sql::statement("insert_saga_state"))?.execute([row])?;
        }
        tx.prepare_cached(sql::statement("queue_saga_state"))?.execute([row])?;
    }
    for field in fields {
        let mut save = tx.prepare_cached(sql::statement("save_coverage"))?;
        save.execute((&field.id, &field.service, before))?;
    }
    erasures::apply(tx, fields, before, i64::MAX)
}

/// The row that a term belongs to.
pub(super) enum Owner {
    Event(i64),
    State(i64),
}

pub(super) fn add_terms(
    tx: &Connection,
    fields: &[Field],
    source: &str,
    owner: Owner,
    json: &[u8],
) -> rusqlite::Result<()> {
    let Some(mut document) = exact_json::parse(json) else { return Ok(()) };
    let (sql, row) = match owner {
        Owner::Event(row) => (sql::statement("insert_term"), row),
        Owner::State(row) => (sql::statement("insert_state_term"), row),
    };
    let mut add = tx.prepare_cached(sql)?;
    let mut mark = tx.prepare_cached("UPDATE coverage SET is_seen = 1 WHERE field = ?1 AND NOT is_seen")?;
    for field in fields.iter().filter(|field| field.service == source) {
        for value in field.values(&mut document) {
            let hash = hidden_key(&value);
            add.execute((field.term(&hash), row, erasure_hash(fields, &hash)))?;
            mark.execute([&field.id])?;
        }
    }
    Ok(())
}

impl Index {
    /// Finds the flows in which a searchable field has this value.
    pub(crate) async fn search(&self, value: &str) -> Result<Matches, IndexError> {
        // records the events that another process has indexed with other settings
        self.add(Vec::new()).await?;
        let (index, hash) = (self.clone(), hidden_key(value.trim()));
        self.run(false, move |connection| find(connection, index.fields(), &hash)).await
    }
}

fn find(connection: &Connection, fields: &[Field], hash: &str) -> rusqlite::Result<Matches> {
    let time = |at: i64| DateTime::from_timestamp(at / 1000, 0).unwrap_or_default();
    let (mut flows, mut notes, mut unseen) = (BTreeMap::new(), Vec::new(), Vec::new());
    let erased = erasures::since(connection, &erasure_hash(fields, hash), i64::MIN)?.map(|erasure| erasure.at);
    notes.extend(erased.map(|at| format!("This value was erased at {}. Earlier events are not searched.", time(at))));
    notes.extend(positions::gap_note(connection)?);
    let lists = [("events", sql::statement("list_matches")), ("sagas", sql::statement("list_state_matches"))];
    let mut coverage = connection.prepare_cached(sql::statement("load_coverage"))?;
    for field in fields {
        let Field { service, path, .. } = field;
        for (noun, sql) in lists {
            let mut list = connection.prepare_cached(sql)?;
            let wanted = (field.term(hash), erased.unwrap_or(i64::MIN), MAX_MATCHES as i64);
            let rows = list.query_map(wanted, |row| <(String, String)>::try_from(row))?;
            let rows = rows.collect::<rusqlite::Result<Vec<_>>>()?;
            if rows.len() == MAX_MATCHES {
                notes.push(format!("Only the last {MAX_MATCHES} {noun} of {service} with this {path} were searched."));
            }
            flows.extend(rows);
        }
        match coverage.query_row([&field.id], |row| <(Option<i64>, bool)>::try_from(row))? {
            (Some(until), _) => notes.push(format!(
                "Events of {service} until {} were indexed without {path}, or with another secret. To search them, \
                 rebuild the index.",
                time(until)
            )),
            (None, false) => unseen.push(format!("No indexed event or saga of {service} has the field {path}.")),
            (None, true) => {}
        }
    }
    if flows.is_empty() {
        notes.extend(unseen);
    }
    Ok(Matches { events: flows.into_values().collect(), notes })
}
