//! Deletes expired rows, one batch per statement.
//!
//! In the inbox, both the event's day and its handling time must be old enough, because an event may arrive late, and its
//! duplicate later still.

use super::{Inner, micros, seconds};
use crate::{
    Postgres,
    sql::{Statement, record::text},
    tx::atomic::{SHORT_LOCK_WAIT, is_lock_timeout, literal},
};
use malote_core::{Prune, Pruned, RetentionStore, StoreError};
use sqlx::{Row, postgres::PgRow};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError, atomic::AtomicI64},
    time::Duration,
};

/// Stale statistics could otherwise make each batch read and sort all expired rows.
const INDEX_ORDER: &str = "SELECT set_config('enable_sort', 'off', true), set_config('jit', 'off', true);";
const EARLIEST: &str = "'-infinity'";

/// Where deletion continues. Starting each batch from the beginning would reread all rows that vacuum has not yet removed.
#[derive(Default)]
pub(crate) struct PruneProgress {
    /// The position through which the outbox is empty.
    pub(crate) outbox: AtomicI64,
    /// The last key of a full batch as SQL, by kind of row or inbox partition.
    keys: Mutex<HashMap<String, String>>,
}

impl PruneProgress {
    fn keys(&self) -> MutexGuard<'_, HashMap<String, String>> {
        self.keys.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A statement that deletes a batch. It takes the retention, the row limit and a key, and returns `rows` and the `last` key.
struct Deletion {
    name: String,
    settings: &'static str,
    statement: Statement,
    first_key: &'static str,
}

impl RetentionStore for Postgres {
    async fn prune(&self, what: Prune, most: u32, dry: bool) -> Result<Pruned, StoreError> {
        let pruned = self.inner.prune(what, most, dry).await;
        pruned.map_err(|error| self.inner.failed(format!("removing old rows of {}", what.name()), error))
    }

    async fn keep_backlog(&self, consumer: &str, messages: u64, oldest: Duration) -> Result<(), StoreError> {
        let query = self.inner.sql.save_backlog.query().bind(text(consumer)).bind(messages.cast_signed());
        let kept = self.inner.execute(query.bind(micros(oldest))).await.map(drop);
        kept.map_err(|error| self.inner.failed("writing down what waits to be handled", error))
    }

    async fn keep_replayable(&self, young: Duration) -> Result<(), StoreError> {
        let kept = self.inner.execute(self.inner.sql.save_replay_limit.query().bind(seconds(young))).await.map(drop);
        kept.map_err(|error| self.inner.failed("writing down what may be replayed", error))
    }
}

impl Inner {
    async fn prune(&self, what: Prune, most: u32, dry: bool) -> Result<Pruned, sqlx::Error> {
        if dry {
            return self.count_old(what, most).await;
        }
        let (settings, statement) = match what {
            Prune::Inbox(keep) => return self.prune_inbox(keep, most).await,
            Prune::Dead(_) => (SHORT_LOCK_WAIT, &self.sql.prune_dead),
            Prune::Answers(_) => (INDEX_ORDER, &self.sql.prune_responses),
            Prune::Audit(_) => ("", &self.sql.prune_audit),
            Prune::Sagas(_) => (INDEX_ORDER, &self.sql.prune_sagas),
            Prune::Tombstones(_) => (INDEX_ORDER, &self.sql.prune_tombstones),
            Prune::Operations(_) => (INDEX_ORDER, &self.sql.prune_operations),
            Prune::Flows(_) => ("", &self.sql.prune_flows),
            Prune::Recovered(_) => ("", &self.sql.prune_recovered),
            _ => return Ok(Pruned::default()),
        };
        let deletion =
            Deletion { name: what.name().into(), settings, statement: statement.clone(), first_key: EARLIEST };
        match self.delete_batch(&deletion, what.keep(), most).await {
            Err(error) if settings == SHORT_LOCK_WAIT && is_lock_timeout(&error) => Ok(Pruned { rows: 0, more: true }),
            deleted => deleted.map(|rows| batch(rows, most)),
        }
    }

    /// A batch that is not full ends the pass. The next one starts at the beginning, and finds rows that were locked.
    async fn delete_batch(&self, deletion: &Deletion, keep: Duration, most: u32) -> Result<u32, sqlx::Error> {
        let key = self.pruned.keys().remove(&deletion.name).unwrap_or_else(|| deletion.first_key.to_owned());
        let arguments = [micros(keep).to_string(), most.to_string(), key];
        let deleted = self.run_atomically(deletion.settings, &deletion.statement, &arguments).await?;
        let rows = u32::try_from(deleted.try_get::<i64, _>("rows")?).unwrap_or(most);
        let last: Option<&str> = deleted.try_get_unchecked("last")?;
        if let Some(last) = last.filter(|_| batch(rows, most).more) {
            let last: Vec<String> = serde_json::from_str(last).map_err(|error| sqlx::Error::Decode(error.into()))?;
            let key: Vec<_> = last.iter().map(|column| literal(column)).collect();
            self.pruned.keys().insert(deletion.name.clone(), key.join(", "));
        }
        Ok(rows)
    }

    /// Counts what is due, up to `most`. One further row shows whether there is more.
    async fn count_old(&self, what: Prune, most: u32) -> Result<Pruned, sqlx::Error> {
        let most = i64::from(most);
        let query = self.sql.prune_count.query().bind(what.name()).bind(micros(what.keep())).bind(most + 1);
        let rows: i64 = self.fetch_one(query).await?.try_get("rows")?;
        Ok(Pruned { rows: rows.min(most).cast_unsigned(), more: rows > most })
    }

    async fn prune_inbox(&self, keep: Duration, most: u32) -> Result<Pruned, sqlx::Error> {
        let partitions = self.fetch_all(self.sql.list_inbox_partitions.query().bind(micros(keep))).await?;
        let deletions = partitions.iter().map(|row| self.inbox_deletion(row)).collect::<Result<Vec<_>, _>>()?;
        let current = deletions.iter().position(|deletion| self.pruned.keys().contains_key(&deletion.name));
        let mut rows = 0;
        for deletion in deletions.iter().skip(current.unwrap_or(0)) {
            rows += self.delete_batch(deletion, keep, most - rows).await?;
            if rows >= most {
                break;
            }
        }
        Ok(batch(rows, most))
    }

    /// Each partition is read in the order of an index that it has.
    fn inbox_deletion(&self, partition: &PgRow) -> Result<Deletion, sqlx::Error> {
        let (name, range): (&str, Option<&str>) = (partition.try_get("name")?, partition.try_get("range")?);
        let (table, order, first_key) = match name {
            // a day of an earlier release, on which the service's role has no privileges
            _ if range.is_some() => ("inbox", "consumer, event_id", "'', '00000000-0000-0000-0000-000000000000'"),
            // unordered, until finish_upgrade() has run
            _ if partition.try_get("lacks_age_index")? => (name, "''::text", "''"),
            "inbox_undated" => (name, "at", EARLIEST),
            _ => (name, "day, at", "'-infinity', '-infinity'"),
        };
        let words = [("{table}", table), ("{range}", range.unwrap_or("true")), ("{order}", order)];
        Ok(Deletion {
            name: format!("{name} by {order}"),
            settings: INDEX_ORDER,
            statement: self.sql.prune_inbox.with(&words),
            first_key,
        })
    }
}

fn batch(rows: u32, most: u32) -> Pruned {
    Pruned { rows: rows.into(), more: rows > 0 && rows >= most }
}
