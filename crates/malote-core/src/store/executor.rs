//! What a store implements for operator queries and actions.

use super::Query;
use crate::{
    event::Envelope,
    port::{Columns, Field, FromRow, InspectFuture, Unreadable},
    relay::{Window, exchange::Read},
};
use chrono::NaiveDate;

/// Runs named statements. `doing` is the context of errors.
pub trait Executor: Send + Sync {
    /// Runs a read-only query, which blocks no writer.
    fn run_query<'a>(&'a self, doing: &'a str, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()>;
    /// Begins a write transaction.
    fn begin_action<'a>(&'a self, doing: &'a str) -> InspectFuture<'a, Box<dyn Transaction>>;
    /// Reads outbox rows without using the relay's connection.
    fn read_events<'a>(&'a self, window: &'a Window) -> InspectFuture<'a, Read>;
    /// Returns an ordering key as the store's tables hold it.
    fn stored_key(&self, key: &str) -> String;
    /// Returns an inbox row's day as the store's statements read it from JSON.
    fn stored_day(&self, day: NaiveDate) -> String;
}

/// A write transaction. Dropping it rolls it back.
pub trait Transaction: Send {
    /// Runs a statement that returns rows.
    fn fetch<'a>(&'a mut self, query: Query, rows: &'a mut dyn RowSink) -> InspectFuture<'a, ()>;
    /// Runs a statement, and returns the number of changed rows.
    fn execute(&mut self, query: Query) -> InspectFuture<'_, u64>;
    /// Appends events to the outbox. The commit wakes the relay.
    fn append<'a>(&'a mut self, events: &'a [Envelope]) -> InspectFuture<'a, ()>;
    /// Commits or rolls back.
    fn end(self: Box<Self>, commit: bool) -> InspectFuture<'static, ()>;
}

/// Collects the rows of a query.
pub trait RowSink: Send {
    /// Decodes a row.
    fn accept(&mut self, row: &dyn Columns) -> Result<(), Unreadable>;
}

impl<T: FromRow + Send> RowSink for Vec<T> {
    fn accept(&mut self, row: &dyn Columns) -> Result<(), Unreadable> {
        T::from_row(row).map(|row| self.push(row))
    }
}

/// Collects one column.
pub(crate) struct ColumnSink<T> {
    pub(crate) name: &'static str,
    pub(crate) values: Vec<T>,
}

impl<T: Field + Send> RowSink for ColumnSink<T> {
    fn accept(&mut self, row: &dyn Columns) -> Result<(), Unreadable> {
        row.get(self.name).map(|value| self.values.push(value))
    }
}
