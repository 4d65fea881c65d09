//! Runs the statements of [`malote_core::internal::operator`].

use crate::{
    sql,
    store::{Sqlite, WriterKind, failed, lock::Locked, outbox, record, relay::millis},
};
use chrono::NaiveDate;
use futures::{TryStreamExt as _, stream::BoxStream};
use malote_core::{
    Envelope, Read,
    inspect::InspectFuture,
    internal::operator::{Executor, Param, Query, RowSink, Transaction},
    relay::Window,
};
use serde_json::json;
use sqlx::{AssertSqlSafe, sqlite::SqliteRow};

impl Executor for Sqlite {
    fn run_query<'a>(&'a self, doing: &'a str, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let poll = query.is_poll.then(|| (self.0.poll_cache.of_statement(query.name), json!(query.params)));
            let Some(query) = bind(query).map_err(failed(doing))? else { return Ok(()) };
            let is_empty = async { Ok(decode(query.fetch(&self.0.readers), rows).await.map_err(failed(doing))? == 0) };
            match poll {
                Some((cache, params)) => {
                    let if_empty = |was_empty: bool, _| was_empty.then_some(true);
                    self.cached(&cache, &params.to_string(), if_empty, is_empty).await.map(drop)
                }
                None => is_empty.await.map(drop),
            }
        })
    }

    fn begin_action<'a>(&'a self, doing: &'a str) -> InspectFuture<'a, Box<dyn Transaction>> {
        Box::pin(async move {
            let tx = self.lock(WriterKind::Request).await?;
            let tx = ActionTx { store: self.clone(), tx, doing: doing.to_owned(), appended: false };
            Ok(Box::new(tx) as Box<dyn Transaction>)
        })
    }

    fn read_events<'a>(&'a self, window: &'a Window) -> InspectFuture<'a, Read> {
        Box::pin(outbox::read(self, window))
    }

    fn stored_key(&self, key: &str) -> String {
        record::text(key)
    }

    fn stored_day(&self, day: NaiveDate) -> String {
        day.to_string()
    }
}

struct ActionTx {
    store: Sqlite,
    tx: Locked,
    doing: String,
    appended: bool,
}

impl Transaction for ActionTx {
    fn fetch<'a>(&'a mut self, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let Some(query) = bind(query).map_err(failed(&self.doing))? else { return Ok(()) };
            decode(query.fetch(&mut *self.tx), rows).await.map(drop).map_err(failed(&self.doing))
        })
    }

    fn execute(&mut self, query: Query) -> InspectFuture<'_, u64> {
        Box::pin(async move {
            let Some(query) = bind(query).map_err(failed(&self.doing))? else { return Ok(0) };
            Ok(query.execute(&mut *self.tx).await.map_err(failed(&self.doing))?.rows_affected())
        })
    }

    fn append<'a>(&'a mut self, events: &'a [Envelope]) -> InspectFuture<'a, ()> {
        self.appended = true;
        Box::pin(async move { outbox::append(&mut self.tx, events, None).await.map(drop) })
    }

    fn end(self: Box<Self>, commit: bool) -> InspectFuture<'static, ()> {
        let Self { store, tx, doing, appended } = *self;
        let wake = move || {
            if appended {
                store.wake();
            }
        };
        Box::pin(async move { if commit { tx.commit(&doing, wake).await } else { tx.rollback(&doing).await } })
    }
}

/// Statements that only PostgreSQL needs. Here they do nothing; any other name without a statement is an error.
const UNNEEDED: &[&str] = &[
    // a transaction holds the write lock of the whole file
    "lock_action_requests",
    "lock_briefly",
    "lock_dead_letters",
    "lock_key_inbox",
    "lock_key_lanes",
    "lock_key_letters",
    "lock_letter_inbox",
    // there is no `cancel_saga` or `signal_saga`
    "check_unproven_cancellations",
    "yield_to_signal",
    // there are no sidecars
    "check_earlier_sidecars",
    "list_failure_details",
    "list_held_replies",
    "save_failure_detail",
    "save_saga_seed",
    "save_saga_version",
    // there are no adopted tables
    "list_skipped_letters",
    "remove_skipped_rows",
];

/// Returns `None` for a statement that SQLite does not need.
pub(super) fn bind(query: Query) -> Result<Option<record::Query<'static>>, sqlx::Error> {
    let text = match sql::STORE.get(query.name) {
        Some(text) => text,
        None if UNNEEDED.contains(&query.name) => return Ok(None),
        None => return Err(sqlx::Error::InvalidArgument(format!("unknown statement {}", query.name))),
    };
    let statement: record::Query<'static> = sqlx::query(AssertSqlSafe(specialize(text, &query)));
    Ok(Some(query.params.into_iter().fold(statement, |query, param| match param {
        Param::Text(text) => query.bind(text.as_deref().map(record::text)),
        Param::Int(number) => query.bind(number),
        Param::Float(number) => query.bind(number),
        Param::Bool(flag) => query.bind(flag),
        Param::Bytes(bytes) => query.bind(bytes),
        Param::Uuid(id) => query.bind(id.map(|id| id.to_string())),
        Param::Time(time) => query.bind(time.map(|time| time.timestamp_millis())),
        Param::Duration(duration) => query.bind(duration.map(millis)),
        Param::Ints(numbers) => query.bind(numbers.map(|numbers| json!(numbers).to_string())),
        Param::Texts(texts) => query.bind(texts.map(|texts| json!(texts).to_string())),
        Param::Uuids(ids) => query.bind(ids.map(|ids| json!(ids).to_string())),
    })))
}

/// Makes the selective filters that are set unconditional: SQLite uses no index for an optional one.
fn specialize(text: &str, query: &Query) -> String {
    let text = query.sql(text);
    match (query.name, query.params.as_slice()) {
        ("list_dead" | "page_dead", [Param::Ints(Some(_)), ..]) => text.replace("$1 IS NULL OR ", ""),
        ("list_dead", [_, _, _, _, Param::Texts(Some(_)), ..]) => text.replace("$5 IS NULL OR ", ""),
        ("list_audit", [_, _, _, Param::Time(Some(_)), ..]) => {
            text.replace("$4 IS NULL OR ", "").replace("BY id", "BY +id").replace("AND id <", "AND +id <")
        }
        _ => text,
    }
}

/// Decodes each row while the connection's thread reads the next ones, and returns their number.
pub(super) async fn decode(
    mut rows: BoxStream<'_, Result<SqliteRow, sqlx::Error>>,
    sink: &mut dyn RowSink,
) -> Result<usize, sqlx::Error> {
    let mut count = 0;
    while let Some(row) = rows.try_next().await? {
        sink.accept(&record::Columns(&row)).map_err(sqlx::Error::Decode)?;
        count += 1;
    }
    Ok(count)
}
