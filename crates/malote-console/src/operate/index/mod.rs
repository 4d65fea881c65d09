//! An index of all events that were published, without their payloads.
//!
//! The topics forget, and an outbox forgets sooner; people ask about last week's payment. The index is a SQLite file of its
//! own, filled by a consumer group of its own, so that nobody who writes an event waits for it. It holds nothing that could
//! not be read again from the topics and the services' databases.

mod erasures;
mod fields;
mod flows;
mod gaps;
mod lost;
mod positions;
mod rates;
mod read;
mod sagas;
mod search;
mod sql;
mod sync;

pub use flows::Line;
pub(crate) use flows::{FlowFilter, Position};
pub(crate) use rates::Rate;
pub use read::{follow, follow_after_erasures};
pub(crate) use search::Matches;

use crate::operate::facts::Event;
use chrono::{DateTime, Utc};
use malote_core::{Envelope, internal::log::console_group};
use rusqlite::{Connection, OpenFlags, Row, params};
use std::{
    collections::BTreeSet,
    path::Path,
    sync::{Arc, Mutex, OnceLock, PoisonError},
    time::Duration,
};
use uuid::Uuid;

/// Tells the file from others (`PRAGMA application_id`).
const APPLICATION_ID: i32 = 0x6d61_6c69;
/// The version of its tables.
const VERSION: i32 = 1;
/// The most events that one story has.
pub const MOST: usize = 1_000;
/// Conversations and sagas that a name leads to are followed up to this many: a key may have thousands.
const MAX_FOLLOWED: usize = 20;

/// Why the index cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum IndexError {
    /// SQLite's own error.
    #[error("event index: {0}")]
    Sqlite(#[from] rusqlite::Error),
    /// A file of something else, or of another release.
    #[error("{0}: unsupported index format. Delete the file to rebuild it, or choose another path")]
    Foreign(String),
    /// The thread that asked is gone.
    #[error("event index: {0}")]
    Stopped(#[from] tokio::task::JoinError),
}

/// The index. Clones share it.
#[derive(Clone)]
pub struct Index(Arc<Inner>);

struct Inner {
    writer: Mutex<Connection>,
    /// A second connection: whoever looks does not wait for a batch to be written.
    reader: Mutex<Connection>,
    group: String,
    fields: OnceLock<Vec<fields::Field>>,
    progress: sync::Progress,
}

/// An event and its position in its topic.
pub struct Published {
    /// The event; its payload is not stored.
    pub envelope: Envelope,
    /// The partition of its topic.
    pub partition: i32,
    /// Its offset.
    pub offset: i64,
}

impl Index {
    /// Opens an index, and makes its file when it is not there.
    ///
    /// # Errors
    /// When the file cannot be used, or is something else.
    pub fn open(path: &Path) -> Result<Self, IndexError> {
        Self::with(path, OpenFlags::default())
    }

    /// Opens an index that is there already, without migrating it.
    ///
    /// # Errors
    /// See [`Self::open`].
    pub fn existing(path: &Path) -> Result<Self, IndexError> {
        Self::with(path, OpenFlags::default() & !OpenFlags::SQLITE_OPEN_CREATE)
    }

    fn with(path: &Path, flags: OpenFlags) -> Result<Self, IndexError> {
        let open = || {
            let connection = Connection::open_with_flags(path, flags)?;
            connection.busy_timeout(Duration::from_secs(5))?;
            Ok::<_, rusqlite::Error>(connection)
        };
        let mut writer = open()?;
        let is_index = |connection: &Connection| {
            let pragma = |name| connection.query_row(&format!("PRAGMA {name}"), [], |row| row.get::<_, i32>(0));
            Ok::<_, rusqlite::Error>((pragma("application_id")?, pragma("user_version")?) == (APPLICATION_ID, VERSION))
        };
        if !is_index(&writer)? {
            writer.pragma_update(None, "journal_mode", "WAL")?;
            let tx = writer.transaction_with_behavior(rusqlite::TransactionBehavior::Immediate)?;
            // somebody else may have made it meanwhile
            if !is_index(&tx)? {
                let tables: i64 = tx.query_row("SELECT count(*) FROM sqlite_schema", [], |row| row.get(0))?;
                if tables > 0 {
                    return Err(IndexError::Foreign(path.display().to_string()));
                }
                tx.execute_batch(include_str!("../../../sql/schema/events.sql"))?;
                tx.execute("INSERT INTO reader VALUES (?1)", [console_group(Uuid::now_v7())])?;
                tx.pragma_update(None, "application_id", APPLICATION_ID)?;
                tx.pragma_update(None, "user_version", VERSION)?;
            }
            tx.commit()?;
        }
        if flags.contains(OpenFlags::SQLITE_OPEN_CREATE) {
            rates::add_tally(&mut writer)?;
        }
        let group = positions::group(&writer)?;
        let reader = open()?;
        // in KiB; one list of flows touches more pages than the default holds
        reader.pragma_update(None, "cache_size", -16_384)?;
        // overwrites erased keys, and keeps the statements of a batch prepared
        writer.pragma_update(None, "secure_delete", "ON")?;
        writer.set_prepared_statement_cache_capacity(48);
        let (fields, progress) = (OnceLock::new(), sync::Progress::default());
        Ok(Self(Arc::new(Inner { writer: writer.into(), reader: reader.into(), group, fields, progress })))
    }

    /// The consumer group that the file had when it was opened. [`follow`] gives a restored file a new one.
    pub fn group(&self) -> &str {
        &self.0.group
    }

    async fn run<T: Send + 'static>(
        &self,
        writes: bool,
        work: impl FnOnce(&mut Connection) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, IndexError> {
        let inner = self.0.clone();
        let work = move || {
            let connection = if writes { &inner.writer } else { &inner.reader };
            work(&mut connection.lock().unwrap_or_else(PoisonError::into_inner))
        };
        Ok(tokio::task::spawn_blocking(work).await??)
    }

    /// Runs a write transaction. The first one adds the tables for searches and erasures.
    async fn write<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection, &[fields::Field]) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, IndexError> {
        let index = self.clone();
        self.run(true, move |connection| {
            let tx = connection.transaction_with_behavior(rusqlite::TransactionBehavior::Immediate)?;
            if !tx.prepare_cached("SELECT 1 FROM sqlite_schema WHERE name = 'term'")?.exists([])? {
                tx.execute_batch(include_str!("../../../sql/schema/search.sql"))?;
            }
            let result = work(&tx, index.fields())?;
            tx.commit().map(|()| result)
        })
        .await
    }

    /// Inserts events; duplicates are skipped.
    ///
    /// # Errors
    /// When they could not be written; none of them is then.
    pub async fn add(&self, events: Vec<Published>) -> Result<(), IndexError> {
        self.advance(events, Vec::new()).await
    }

    /// Deletes one batch of events from before a time, and returns how many.
    ///
    /// # Errors
    /// When they could not be removed.
    pub async fn prune(&self, before: DateTime<Utc>) -> Result<usize, IndexError> {
        let before = before.timestamp_millis();
        self.run(true, move |connection| connection.execute(sql::statement("prune"), [before])).await
    }

    /// Ids, keys, conversations and sagas that begin with a text; only the exact match if there is one.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn names(&self, beginning: &str, most: usize) -> Result<Vec<String>, IndexError> {
        let from = beginning.to_owned();
        self.run(false, move |connection| {
            let mut statement = connection.prepare_cached(sql::statement("names"))?;
            let to = format!("{from}\u{10ffff}");
            let names = statement.query_map(params![from, to, most as i64], |row| row.get::<_, String>(0))?;
            let names = names.collect::<rusqlite::Result<Vec<_>>>()?;
            Ok(if names.contains(&from) { vec![from] } else { names })
        })
        .await
    }

    /// The events of the flow that a name leads to: its own, and those of their conversations and sagas; at most
    /// [`MOST`].
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn flow(&self, name: &str) -> Result<Vec<Event>, IndexError> {
        let name = name.to_owned();
        self.run(false, move |connection| {
            let mut events = named(connection, &name)?;
            let related =
                events.iter().flat_map(|event| event.correlation.clone().into_iter().chain(event.saga_text()));
            let related: BTreeSet<String> = related.filter(|other| *other != name).collect();
            for other in related.iter().take(MAX_FOLLOWED) {
                events.extend(named(connection, other)?);
            }
            events.sort_by(|a, b| (a.at, a.id, &a.source).cmp(&(b.at, b.id, &b.source)));
            events.dedup_by(|a, b| (a.id, &a.source) == (b.id, &b.source));
            events.truncate(MOST);
            Ok(events)
        })
        .await
    }

    /// Whether it has this event.
    pub(crate) async fn contains(&self, event: Uuid) -> Result<bool, IndexError> {
        let sql = sql::statement("event");
        self.run(false, move |connection| connection.prepare_cached(sql)?.exists([event.to_string()])).await
    }

    /// When its newest event was written; `None` if it is empty.
    pub(crate) async fn newest(&self) -> Result<Option<DateTime<Utc>>, IndexError> {
        let sql = sql::statement("newest");
        let at =
            self.run(false, |connection| connection.query_row(sql, [], |row| row.get::<_, Option<i64>>(0))).await?;
        Ok(at.and_then(DateTime::from_timestamp_millis))
    }

    /// What was read last, the latest first.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn latest(&self, most: usize) -> Result<Vec<Event>, IndexError> {
        self.run(false, move |connection| {
            let mut statement = connection.prepare_cached(sql::statement("list_latest_events"))?;
            statement.query_map([most as i64], event)?.collect()
        })
        .await
    }
}

fn last_row(connection: &Connection) -> rusqlite::Result<i64> {
    connection.prepare_cached("SELECT coalesce(max(n), 0) FROM event")?.query_row([], |row| row.get(0))
}

/// Returns whether the event is new.
fn insert(connection: &Connection, event: &Published) -> rusqlite::Result<bool> {
    let Published { envelope, partition, offset } = event;
    let header = |name: &str| envelope.headers.iter().find(|(known, _)| known == name).map(|(_, value)| value);
    let inserted = connection.prepare_cached(sql::statement("insert"))?.execute(params![
        envelope.id.to_string(),
        envelope.source,
        envelope.kind,
        envelope.topic,
        partition,
        offset,
        envelope.key,
        envelope.time.timestamp_millis(),
        envelope.correlation_id,
        envelope.causation_id.map(|id| id.to_string()),
        envelope.trace.as_ref().map(|trace| &trace.parent),
        header(malote_core::saga::INSTANCE),
        header(malote_core::saga::OPERATION),
        envelope.sequence,
    ])?;
    Ok(inserted > 0)
}

fn named(connection: &Connection, name: &str) -> rusqlite::Result<Vec<Event>> {
    let mut statement = connection.prepare_cached(sql::statement("events"))?;
    statement.query_map(params![name, MOST as i64], event)?.collect()
}

/// A whole row of `event`, by position: rusqlite searches all names for each column that is asked for by name.
fn event(row: &Row<'_>) -> rusqlite::Result<Event> {
    let id = |text: Option<String>| text.and_then(|text| text.parse().ok());
    Ok(Event {
        id: id(row.get(1)?).unwrap_or_default(),
        source: row.get(2)?,
        kind: row.get(3)?,
        topic: row.get(4)?,
        place: Some((row.get(5)?, row.get(6)?)),
        key: row.get(7)?,
        at: DateTime::from_timestamp_millis(row.get(8)?).unwrap_or_default(),
        correlation: row.get(9)?,
        causation: id(row.get(10)?),
        trace: row.get(11)?,
        saga: id(row.get(12)?),
        sequence: row.get(14)?,
        payload: None,
        reason: None,
        published: true,
    })
}
