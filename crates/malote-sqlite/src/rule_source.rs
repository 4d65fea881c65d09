//! Runs a query of `malote reconcile`, on a read-only connection that lasts for one statement.

use chrono::{DateTime, Utc};
use futures::TryStreamExt;
use malote_core::{
    BoxFuture,
    internal::reconcile::{Column, OnRow, Selection, Source},
};
use sqlx::{
    AssertSqlSafe, Column as _, ConnectOptions, Connection, Executor, Row, SqlSafeStr, SqliteConnection, Statement,
    TypeInfo, ValueRef,
    sqlite::{SqliteConnectOptions, SqliteRow},
};
use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

/// A database file, which needs no malote tables.
pub struct RuleSource(PathBuf);

impl RuleSource {
    /// Opens nothing yet.
    pub fn new(path: impl Into<PathBuf>) -> Self {
        Self(path.into())
    }

    async fn open(&self, timeout: Duration) -> Result<SqliteConnection, String> {
        // unlike a file that is opened read-only, this leaves no WAL files behind
        let options = SqliteConnectOptions::new().filename(&self.0).pragma("query_only", "on");
        let mut connection = options.disable_statement_logging().connect().await.map_err(failed)?;
        let started = Instant::now();
        connection
            .lock_handle()
            .await
            .map_err(failed)?
            .set_progress_handler(10_000, move || started.elapsed() < timeout);
        Ok(connection)
    }
}

impl Source for RuleSource {
    fn describe<'a>(&'a self, query: &'a str, timeout: Duration) -> BoxFuture<'a, Result<Vec<Column>, String>> {
        Box::pin(async move {
            let mut connection = self.open(timeout).await?;
            let sql = AssertSqlSafe(format!("SELECT * FROM ({query}\n)")).into_sql_str();
            let statement = connection.prepare(sql).await.map_err(failed)?;
            // exact decimals are usually stored as text
            let column = |name: &str| Column { name: name.to_owned(), kind: String::new(), is_text: false };
            let columns = statement.columns().iter().map(|of| column(of.name())).collect();
            connection.close().await.map(|()| columns).map_err(failed)
        })
    }

    fn read<'a>(&'a self, selection: Selection<'a>, on_row: &'a mut OnRow<'a>) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            let mut connection = self.open(selection.timeout).await?;
            let keys = selection.keys.map(|keys| serde_json::json!(keys).to_string());
            let mut rows = sqlx::query(AssertSqlSafe(statement(&selection))).bind(keys).fetch(&mut connection);
            while let Some(row) = rows.try_next().await.map_err(failed)? {
                let texts =
                    (0..row.len()).map(|index| text(&row, index)).collect::<Result<Vec<_>, _>>().map_err(failed)?;
                let texts = Vec::from_iter(texts.iter().map(Option::as_deref));
                on_row(texts[0], &texts[1..])?;
            }
            drop(rows);
            connection.close().await.map_err(failed)
        })
    }
}

fn statement(selection: &Selection<'_>) -> String {
    let key = format!("CAST({} AS TEXT)", readable(0));
    let values = String::from_iter(selection.values.iter().map(|index| format!(", {}", readable(*index))));
    let period = selection.period.map_or("true".to_owned(), |(at, period)| {
        // text, Unix milliseconds or Unix seconds
        let time = format!(
            "CASE WHEN typeof(c{at}) != 'text' AND c{at} > 1e11 THEN c{at} ELSE unixepoch(c{at}, 'auto', 'subsec') * 1000 END"
        );
        let millis = |bound: Option<DateTime<Utc>>, open| bound.map_or(open, |bound| bound.timestamp_millis());
        format!("coalesce({time} >= {} AND {time} < {}, true)", millis(period.since, i64::MIN), millis(period.until, i64::MAX))
    });
    format!(
        "WITH malote_rule ({}) AS ({}\n) SELECT {key}{values} FROM malote_rule
          WHERE ($1 IS NULL OR {key} IN (SELECT value FROM json_each($1))) AND {period}",
        selection.aliases(),
        selection.query
    )
}

/// Writes a blob as PostgreSQL writes a `uuid` or a `bytea`.
fn readable(index: usize) -> String {
    let parts =
        [(1, 4), (5, 2), (7, 2), (9, 2), (11, 6)].map(|(at, bytes)| format!("hex(substr(c{index}, {at}, {bytes}))"));
    format!(
        "CASE WHEN typeof(c{index}) != 'blob' THEN c{index} WHEN length(c{index}) = 16 THEN lower({}) \
         ELSE '\\x' || lower(hex(c{index})) END",
        parts.join(" || '-' || ")
    )
}

fn text(row: &SqliteRow, index: usize) -> Result<Option<String>, sqlx::Error> {
    let value = row.try_get_raw(index)?;
    // SQLite's own conversion may round, and writes exponents
    if !value.is_null() && value.type_info().name() == "REAL" {
        return row.try_get::<f64, _>(index).map(|number| Some(number.to_string()));
    }
    row.try_get_unchecked(index)
}

fn failed(error: sqlx::Error) -> String {
    error.as_database_error().map_or_else(|| error.to_string(), |error| error.message().to_owned())
}
