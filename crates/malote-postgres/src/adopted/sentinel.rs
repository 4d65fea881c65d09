//! Sentinels: values of a time column that mean "not yet", such as .NET's `DateTime.MinValue` and Go's zero time.
//!
//! They count as pending. The exception is a table whose partial index covers only NULL or 0, because the wider condition
//! could not use that index. Such a table is refused if it has sentinels.

use super::{
    catalog::{Column, Kind, Table},
    error::AdoptionError,
};
use crate::{Postgres, store::Inner};
use malote_core::StoreError;
use sqlx::{AssertSqlSafe, Row};

impl Column {
    /// The condition that this time column is NULL or a sentinel. `prefix` qualifies its name.
    pub fn is_unset(&self, prefix: &str) -> String {
        let is_null = if self.not_null { String::new() } else { format!("{prefix}{} IS NULL OR ", self.quoted) };
        is_null + &self.is_sentinel(prefix)
    }

    /// Ranges, because a time zone shifts a sentinel.
    fn is_sentinel(&self, prefix: &str) -> String {
        let name = format!("{prefix}{}", self.quoted);
        match self.kind {
            Kind::Number => format!("{name} <= 0"),
            Kind::Instant | Kind::LocalTime => format!("{name} < '1971-01-01 UTC' OR {name} > '2200-01-01 UTC'"),
            _ => format!("{name}::text ~ '^(0000|0001|1753|1899|1900|1969|1970|9999)-'"),
        }
    }
}

impl Table {
    /// Whether its newest pages can be read alone. `ctid` needs the privilege on the whole table.
    pub(super) fn has_pages(&self) -> bool {
        self.kind == "r" && self.readable
    }

    /// A sentinel of a time column, from its default, the first 100,000 rows or the last megabyte.
    ///
    /// # Errors
    /// Fails if the database cannot be queried.
    pub async fn sentinel(&self, store: &Postgres, column: &Column) -> Result<Option<String>, StoreError> {
        let found = self.find_sentinel(&store.inner, column, "true", true).await;
        found.map_err(|error| AdoptionError::from(error).of_table(&store.inner, &self.name))
    }

    /// Like [`Self::sentinel`], among the values that meet a condition on `t`. Without the first rows it is cheap.
    pub(super) async fn find_sentinel(
        &self,
        inner: &Inner,
        column: &Column,
        condition: &str,
        with_first_rows: bool,
    ) -> Result<Option<String>, sqlx::Error> {
        let Column { quoted, base, .. } = column;
        // other defaults are no sentinels, and may fail or have side effects
        let is_constant = |default: &&String| column.default_value().is_some() || default.starts_with("to_timestamp(");
        let default = column.default.as_ref().filter(is_constant);
        let mut values = format!("SELECT ({})::{base} AS {quoted}", default.map_or("NULL", String::as_str));
        let (table, is_readable) = (&self.quoted, self.usable && column.readable);
        if is_readable && with_first_rows {
            values += &format!(" UNION ALL (SELECT {quoted} FROM {table} LIMIT 100000)");
        }
        if is_readable && self.has_pages() {
            let pages = format!("pg_relation_size({}) / current_setting('block_size')::int8", self.oid.0);
            let from = format!("(SELECT format('(%s,0)', greatest(0, {pages} - 128))::tid)");
            values += &format!(" UNION ALL (SELECT {quoted} FROM {table} WHERE ctid >= {from})");
        }
        let is_sentinel = column.is_sentinel("t.");
        let query =
            format!("SELECT t.{quoted}::text FROM ({values}) AS t WHERE ({is_sentinel}) AND {condition} LIMIT 1");
        let rows = inner.inspection_session().await?.finish_with(sqlx::query(AssertSqlSafe(query))).await?;
        rows.first().map(|row| row.try_get(0)).transpose()
    }

    /// Describes the sentinels that the relay does not claim, with the fix; `None` if it finds none.
    pub(super) async fn missed_sentinels(
        &self,
        inner: &Inner,
        column: &Column,
        with_first_rows: bool,
    ) -> Result<Option<String>, sqlx::Error> {
        if !column.index_omits_sentinels {
            return Ok(None);
        }
        let is_missed = format!("({}) IS NOT TRUE", super::Marking::Time(column).is_pending());
        Ok(self.find_sentinel(inner, column, &is_missed, with_first_rows).await?.map(|value| {
            let (name, table, is_unset) = (&column.name, &self.quoted, column.is_unset(""));
            format!(
                "rows whose {name} is {value} seem to be pending, but the partial index omits them, so they are not \
                 published. If they are pending, run CREATE INDEX CONCURRENTLY ON {table} (ORDER_COLUMN) WHERE {is_unset}, \
                 and restart the relay. Otherwise set their {name} to a real time, and restart it"
            )
        }))
    }
}
