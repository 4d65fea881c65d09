//! Runs a query of `malote reconcile`, on a connection that lasts for one read-only transaction.

use crate::{
    Problem,
    connect::{
        credentials::{Credentials, Password},
        set_config,
    },
    url::Url,
};
use futures::TryStreamExt;
use malote_core::{
    BoxFuture, chain,
    internal::reconcile::{Column, LogPosition, OnRow, Selection, Source},
};
use sqlx::{
    AssertSqlSafe, Column as _, ConnectOptions, Connection, Executor, FromRow, PgConnection, Row, SqlSafeStr,
    Statement, TypeInfo, postgres::PgDatabaseError,
};
use std::time::Duration;
use uuid::Uuid;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const NUMBERS: [&str; 8] = ["BOOL", "FLOAT4", "FLOAT8", "INT2", "INT4", "INT8", "MONEY", "NUMERIC"];
/// A database's name, its server's position, and whether it receives changes.
const WRITTEN: &str = "SELECT current_database()::text, (pg_current_wal_flush_lsn() - '0/0')::int8, true";
const REPLAYED: &str = "
    SELECT datname::text, CASE WHEN pg_is_in_recovery() THEN (pg_last_wal_replay_lsn() - '0/0')::int8 END,
           pg_is_in_recovery() OR EXISTS (SELECT FROM pg_subscription WHERE subdbid = d.oid AND subenabled)
      FROM pg_database d WHERE datname = current_database()";

/// A database, which needs no malote tables.
pub struct RuleSource {
    /// Its URL.
    pub url: String,
    /// Another spelling, which is tried if the login fails.
    pub fallback_url: Option<String>,
}

impl RuleSource {
    async fn begin(&self, timeout: Duration) -> Result<PgConnection, String> {
        let begun = match (begin(&self.url, timeout).await, &self.fallback_url) {
            (Err(problem), Some(url)) if problem.refuses_login() => begin(url, timeout).await,
            (begun, _) => begun,
        };
        begun.map_err(|problem| chain(&problem))
    }
}

fn begin(url: &str, timeout: Duration) -> BoxFuture<'_, Result<PgConnection, Problem>> {
    Box::pin(async move {
        let url = Url::parse(url, &|name| std::env::var(name).ok())?;
        let set_path = url.search_path.as_ref().map(|path| set_config("search_path", path, true)).unwrap_or_default();
        let credentials = Credentials { password: url.password_file.clone().map(Password::File), url };
        let options = credentials.load().await?.first(Duration::ZERO).await?.disable_statement_logging();
        let connection = tokio::time::timeout(CONNECT_TIMEOUT, options.connect()).await;
        let mut connection = connection.map_err(|_| sqlx::Error::Io(std::io::ErrorKind::TimedOut.into()))??;
        let millis = timeout.as_millis().clamp(1, i32::MAX as u128);
        // Behind a pooler, the driver's statement names would collide with those of the previous client.
        // With row_security off, a policy causes an error instead of hiding rows.
        let begin = format!(
            "BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY; DEALLOCATE ALL; SET LOCAL statement_timeout = {millis}; \
             SET LOCAL idle_in_transaction_session_timeout = {millis}; SET LOCAL extra_float_digits = 1; \
             SET LOCAL intervalstyle = postgres; SET LOCAL bytea_output = hex; SET LOCAL row_security = off; {set_path}"
        );
        connection.execute(AssertSqlSafe(begin)).await?;
        Ok(connection)
    })
}

async fn end(mut connection: PgConnection) -> Result<(), String> {
    connection.execute("DEALLOCATE ALL; ROLLBACK").await.map_err(failed)?;
    connection.close().await.map_err(failed)
}

async fn require_primary(connection: &mut PgConnection) -> Result<(), String> {
    let row = connection.fetch_one("SELECT pg_catalog.pg_is_in_recovery()").await.map_err(failed)?;
    match row.try_get(0).map_err(failed)? {
        true => Err("the server is a standby; name the primary as `store`, and the standby as `replica`".into()),
        false => Ok(()),
    }
}

impl Source for RuleSource {
    fn describe<'a>(&'a self, query: &'a str, timeout: Duration) -> BoxFuture<'a, Result<Vec<Column>, String>> {
        Box::pin(async move {
            let mut connection = self.begin(timeout).await?;
            require_primary(&mut connection).await?;
            let sql = AssertSqlSafe(format!("SELECT * FROM ({query}\n) AS q")).into_sql_str();
            // no row has been read, so the message quotes only the query
            let statement = connection.prepare(sql).await.map_err(|error| message(&error))?;
            let columns = Vec::from_iter(statement.columns().iter().map(|column| {
                let kind = column.type_info().name().to_owned();
                let is_text = !NUMBERS.contains(&&*kind);
                Column { name: column.name().to_owned(), kind, is_text }
            }));
            end(connection).await.map(|()| columns)
        })
    }

    fn read<'a>(&'a self, selection: Selection<'a>, on_row: &'a mut OnRow<'a>) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(async move {
            let mut connection = self.begin(selection.timeout).await?;
            if selection.keys.is_some() {
                require_primary(&mut connection).await?;
            }
            let mut rows = statement(&selection).fetch(&mut connection);
            while let Some(row) = rows.try_next().await.map_err(failed)? {
                let values = (1..row.len()).map(|index| row.try_get_unchecked::<Option<&str>, _>(index));
                let values = values.collect::<Result<Vec<_>, _>>().map_err(failed)?;
                on_row(row.try_get_unchecked(0).map_err(failed)?, &values)?;
            }
            drop(rows);
            end(connection).await
        })
    }

    fn log_position(&self, is_standby: bool, timeout: Duration) -> BoxFuture<'_, Result<Option<LogPosition>, String>> {
        Box::pin(async move {
            let mut connection = self.begin(timeout).await?;
            let row = match connection.fetch_one(if is_standby { REPLAYED } else { WRITTEN }).await {
                // a managed server may lack these functions
                Err(sqlx::Error::Database(_)) => return Ok(None),
                row => row.map_err(failed)?,
            };
            end(connection).await?;
            match <(String, Option<i64>, bool)>::from_row(&row).map_err(failed)? {
                (database, offset, true) => Ok(offset.map(|offset| LogPosition { database, offset })),
                _ => Err("it is neither a standby nor a subscriber; it may have been promoted".into()),
            }
        })
    }
}

fn statement(selection: &Selection<'_>) -> crate::sql::Query {
    let Selection { query, columns, values, .. } = *selection;
    let text = |index: usize| match &*columns[index].kind {
        // a direct cast would round to 15 digits
        "FLOAT4" | "FLOAT8" => format!("c{index}::text::numeric::text"),
        "MONEY" => format!("c{index}::numeric::text"),
        "NUMERIC" if index == 0 => "trim_scale(c0)::text".into(),
        "TIMESTAMP" => format!("c{index}::timestamptz::text"),
        _ => format!("c{index}::text"),
    };
    let list = Vec::from_iter([0].iter().chain(values).map(|index| text(*index))).join(", ");
    let (period, key) = match selection.period {
        Some((at, _)) => {
            let since = if columns[at].kind == "DATE" { "$1::date" } else { "$1" };
            (format!("c{at} IS NULL OR ($1 IS NULL OR c{at} >= {since}) AND ($2 IS NULL OR c{at} < $2)"), "$3")
        }
        None => ("true".to_owned(), "$1"),
    };
    let select = |filter: &str| {
        let sql = format!(
            "SELECT {list} FROM ({query}
) AS q ({}) WHERE ({period}) AND {filter}",
            selection.aliases()
        );
        let query = sqlx::query(AssertSqlSafe(sql));
        selection.period.into_iter().fold(query, |query, (_, period)| query.bind(period.since).bind(period.until))
    };
    let (Some(keys), is_listed) = (selection.keys, format!("c0 = ANY ({key})")) else { return select("true") };
    // in the column's own type, so that its index applies, or else a hash of the list
    match &*columns[0].kind {
        "UUID" => select(&is_listed).bind(Vec::from_iter(keys.iter().flat_map(|key| key.parse::<Uuid>()))),
        "INT4" => select(&is_listed).bind(Vec::from_iter(keys.iter().flat_map(|key| key.parse::<i32>()))),
        "INT2" | "INT8" => select(&is_listed).bind(Vec::from_iter(keys.iter().flat_map(|key| key.parse::<i64>()))),
        _ => select(&format!("{} = ANY ({key})", text(0))).bind(keys.to_vec()),
    }
}

fn message(error: &sqlx::Error) -> String {
    error.as_database_error().map_or_else(|| error.to_string(), |error| error.message().to_owned())
}

fn failed(error: sqlx::Error) -> String {
    let database = error.as_database_error();
    // an error in the query's text has a position, unlike a failed cast of a value to `regclass`
    let is_in_row = database.and_then(|error| error.try_downcast_ref::<PgDatabaseError>()).is_some_and(|error| {
        error.position().is_none() && ["3F000", "42602", "42704", "42883", "42P01"].contains(&error.code())
    });
    match database.and_then(|error| error.code()) {
        Some(code) if code == "22P05" => "a key or value has a character that the other encoding lacks".into(),
        Some(code) if code == "40001" => {
            format!("{}; see hot_standby_feedback and max_standby_streaming_delay", message(&error))
        }
        // the message of a data exception or a RAISE may quote a value
        Some(code) if is_in_row || code.starts_with("22") || code.starts_with("P0") => {
            format!("a row caused an error (SQLSTATE {code}); run the query to see its message")
        }
        _ => message(&error),
    }
}
