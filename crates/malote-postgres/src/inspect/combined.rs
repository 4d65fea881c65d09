//! Runs several inspection queries as one statement, which returns the rows of each as JSON.

use crate::{sql::Statement, store::Inner};
use bytes::Bytes;
use chrono::{DateTime, NaiveDate, Utc};
use malote_core::{
    RawRecord,
    rows::{Column, Columns, FromRow, Unreadable},
};
use serde_json::{Map, Value, from_value};
use sqlx::{AssertSqlSafe, Row, postgres::PgRow};
use std::time::Duration;
use uuid::Uuid;

/// A query without parameters, and the name of its result. Results of the same name are concatenated.
pub(super) type Part = (&'static str, Statement);

/// The rows of all parts.
pub(super) struct Combined(Vec<(&'static str, JsonRow)>);

impl Inner {
    /// The limits and the query are one message, and thus one implicit transaction that never waits for this process.
    pub(super) async fn fetch_combined(&self, parts: &[Part]) -> Result<Combined, sqlx::Error> {
        let column = |(_, query): &Part| format!("(SELECT json_agg(part)::text FROM ({}) AS part)", query.text().0);
        let columns: Vec<_> = parts.iter().map(column).collect();
        let message = format!("{}; SELECT {}", self.sql.set_inspect_limits.text().0, columns.join(",\n"));
        let row = self.poll_rows(AssertSqlSafe(message)).await?.pop().ok_or(sqlx::Error::RowNotFound)?;
        Combined::parse(parts, &row).map_err(sqlx::Error::Decode)
    }
}

impl Combined {
    fn parse(parts: &[Part], row: &PgRow) -> Result<Self, Unreadable> {
        let mut all = Vec::new();
        for (index, (name, _)) in parts.iter().enumerate() {
            let rows: Vec<_> = serde_json::from_str(row.try_get::<Option<&str>, _>(index)?.unwrap_or("[]"))?;
            all.extend(rows.into_iter().map(|row| (*name, JsonRow(row))));
        }
        Ok(Self(all))
    }

    pub(super) fn rows(&self, part: &str) -> impl Iterator<Item = &dyn Columns> {
        self.0.iter().filter(move |(name, _)| *name == part).map(|(_, row)| row as &dyn Columns)
    }

    pub(super) fn one(&self, part: &str) -> Result<&dyn Columns, Unreadable> {
        self.rows(part).next().ok_or_else(|| format!("the query for {part} returned no row").into())
    }

    pub(super) fn all<T: FromRow>(&self, part: &str) -> Result<Vec<T>, Unreadable> {
        self.rows(part).map(T::from_row).collect()
    }
}

struct JsonRow(Map<String, Value>);

impl JsonRow {
    fn value(&self, column: &str) -> Result<Value, Unreadable> {
        self.0.get(column).cloned().ok_or_else(|| format!("the column {column} is missing").into())
    }
}

impl Columns for JsonRow {
    fn text(&self, column: &str) -> Column<String> {
        Ok(from_value(self.value(column)?)?)
    }
    fn number(&self, column: &str) -> Column<i64> {
        Ok(from_value(self.value(column)?)?)
    }
    fn flag(&self, column: &str) -> Column<bool> {
        Ok(from_value(self.value(column)?)?)
    }
    fn uuid(&self, column: &str) -> Column<Uuid> {
        Ok(from_value(self.value(column)?)?)
    }
    fn day(&self, column: &str) -> Column<NaiveDate> {
        Ok(from_value(self.value(column)?)?)
    }
    fn time(&self, column: &str) -> Column<DateTime<Utc>> {
        Ok(from_value(self.value(column)?)?)
    }
    fn duration(&self, column: &str) -> Column<Duration> {
        let seconds = match self.value(column)? {
            // JSON has no infinite number
            Value::String(text) if text == "Infinity" => return Ok(Some(Duration::MAX)),
            value => from_value::<Option<f64>>(value)?,
        };
        Ok(seconds.map(|seconds| Duration::try_from_secs_f64(seconds).unwrap_or_default()))
    }
    fn bytes(&self, column: &str) -> Column<Bytes> {
        Err(format!("a combined query cannot return the binary column {column}").into())
    }
    fn record(&self) -> Result<RawRecord, Unreadable> {
        Err("a combined query cannot return records".into())
    }
}
