//! Indexes the states of sagas, again after each of their events.

use super::{
    Index, erasures,
    fields::{Field, erasure_hash},
    search::{Owner, add_terms},
    sql,
};
use malote::{Clock as _, SystemClock, chain, inspect::hidden_key};
use malote_core::internal::operator::{Operator, SearchableSaga};
use rusqlite::{Connection, OptionalExtension as _};
use uuid::Uuid;

const BATCH: i64 = 200;
/// How long after its last event an unfinished saga is still read: its coordinator may not have handled the event yet.
const SETTLE_MILLIS: i64 = 60_000;

struct Unread {
    row: i64,
    saga: String,
    events: i64,
    last_at: i64,
}

impl Index {
    /// Reads each saga of a service that may have changed, with one query for each batch.
    pub(super) async fn read_sagas(&self, service: &str, operator: Operator<'_>) -> Result<(), String> {
        let mut after = 0;
        loop {
            let source = service.to_owned();
            let batch = self.run(false, move |connection| list_unread(connection, &source, after)).await;
            let batch = batch.map_err(|error| error.to_string())?;
            let Some(last) = batch.last() else { return Ok(()) };
            after = last.row;
            let is_last = batch.len() < BATCH as usize;
            let ids: Vec<Uuid> = batch.iter().map(|unread| Uuid::try_parse(&unread.saga).unwrap_or_default()).collect();
            let sagas = operator.searchable_sagas(&ids).await.map_err(|error| chain(&error))?;
            let source = service.to_owned();
            let saved = self.write(move |tx, fields| {
                for (unread, id) in batch.iter().zip(ids) {
                    save(tx, fields, &source, unread, sagas.iter().find(|saga| saga.id == id))?;
                }
                Ok(())
            });
            saved.await.map_err(|error| error.to_string())?;
            if is_last {
                return Ok(());
            }
        }
    }
}

fn list_unread(connection: &Connection, source: &str, after: i64) -> rusqlite::Result<Vec<Unread>> {
    let mut statement = connection.prepare_cached(sql::statement("list_unread_sagas"))?;
    let rows = statement.query_map((source, after, BATCH), |row| {
        Ok(Unread { row: row.get(0)?, saga: row.get(1)?, events: row.get(2)?, last_at: row.get(3)? })
    })?;
    rows.collect()
}

/// `saga` is `None` if the service is only a participant, or has pruned it.
fn save(
    tx: &Connection,
    fields: &[Field],
    source: &str,
    unread: &Unread,
    saga: Option<&SearchableSaga>,
) -> rusqlite::Result<()> {
    let is_recent = SystemClock.now().timestamp_millis() - unread.last_at < SETTLE_MILLIS;
    let events_read = if is_recent && saga.is_some_and(|saga| saga.ended_at.is_none()) { 0 } else { unread.events };
    let started_at = saga.map(|saga| saga.started_at.timestamp_millis());
    let key_hash = saga.and_then(|saga| saga.key.as_deref()).map(|key| erasure_hash(fields, &hidden_key(key)));
    let mut mark = tx.prepare_cached(sql::statement("save_saga_state"))?;
    let row = mark.query_row((&unread.saga, source, events_read, started_at, key_hash), |row| row.get::<_, i64>(0));
    let Some((row, saga)) = row.optional()?.zip(saga) else { return Ok(()) };
    add_terms(tx, fields, source, Owner::State(row), saga.state.as_bytes())?;
    let mut list = tx.prepare_cached(sql::statement("list_erasable_of_state"))?;
    let events = list.query_map([row], |row| row.get::<_, i64>(0))?.collect::<rusqlite::Result<Vec<_>>>()?;
    events.into_iter().try_for_each(|event| erasures::apply(tx, fields, event - 1, event))
}
