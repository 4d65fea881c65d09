//! Reads typed values from the columns of a row, whatever the driver.

use crate::event::RawRecord;
use bytes::Bytes;
use chrono::{DateTime, NaiveDate, Utc};
use serde::de::DeserializeOwned;
use std::{error::Error, time::Duration};
use uuid::Uuid;

/// Why a row cannot be read.
pub type Unreadable = Box<dyn Error + Send + Sync>;

/// A decoded column; `None` if it is NULL.
pub type Column<T> = Result<Option<T>, Unreadable>;

/// A row, as a driver has read it.
pub trait Columns {
    /// Text.
    fn text(&self, column: &str) -> Column<String>;
    /// An integer of any width.
    fn number(&self, column: &str) -> Column<i64>;
    /// A boolean.
    fn flag(&self, column: &str) -> Column<bool>;
    /// Bytes.
    fn bytes(&self, column: &str) -> Column<Bytes>;
    /// A UUID.
    fn uuid(&self, column: &str) -> Column<Uuid>;
    /// A date.
    fn day(&self, column: &str) -> Column<NaiveDate>;
    /// A timestamp.
    fn time(&self, column: &str) -> Column<DateTime<Utc>>;
    /// A duration; zero if it is negative.
    fn duration(&self, column: &str) -> Column<Duration>;
    /// The record in the columns whose names begin with `record_` or `header_`.
    fn record(&self) -> Result<RawRecord, Unreadable>;
}

impl dyn Columns + '_ {
    /// The value of a column.
    ///
    /// # Errors
    /// If it has another type, or is NULL and `T` is not an `Option`.
    pub fn get<T: Field>(&self, column: &str) -> Result<T, Unreadable> {
        T::get(self, column)
    }

    /// A column of JSON text.
    ///
    /// # Errors
    /// If it is not valid JSON for `T`.
    pub fn json<T: DeserializeOwned>(&self, column: &str) -> Result<T, Unreadable> {
        Ok(serde_json::from_str(&self.get::<String>(column)?)?)
    }
}

/// A type that is read from a row.
pub trait FromRow: Sized {
    /// Decodes a row.
    ///
    /// # Errors
    /// If a column is missing or has another type.
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable>;
}

/// A type that a column is read as.
pub trait Value: Sized {
    /// Reads a column.
    ///
    /// # Errors
    /// If it has another type.
    fn read(row: &dyn Columns, column: &str) -> Column<Self>;
}

/// A [`Value`], or an `Option` of one where the column may be NULL.
pub trait Field: Sized {
    /// Reads a column.
    ///
    /// # Errors
    /// If it has another type, or is NULL where a value is required.
    fn get(row: &dyn Columns, column: &str) -> Result<Self, Unreadable>;
}

impl<T: Value> Field for T {
    fn get(row: &dyn Columns, column: &str) -> Result<Self, Unreadable> {
        T::read(row, column)?.ok_or_else(|| format!("the column {column} is null").into())
    }
}

macro_rules! values {
    ($($type:ty: |$row:ident, $column:ident| $read:expr;)+) => {
        $(impl Value for $type {
            fn read($row: &dyn Columns, $column: &str) -> Column<Self> {
                $read
            }
        })+
    };
}

values! {
    String: |row, column| row.text(column);
    i64: |row, column| row.number(column);
    i32: |row, column| Ok(row.number(column)?.map(i32::try_from).transpose()?);
    u32: |row, column| Ok(row.number(column)?.map(|number| u32::try_from(number.max(0)).unwrap_or(u32::MAX)));
    u64: |row, column| Ok(row.number(column)?.map(|number| number.max(0).cast_unsigned()));
    bool: |row, column| row.flag(column);
    Bytes: |row, column| row.bytes(column);
    Uuid: |row, column| row.uuid(column);
    NaiveDate: |row, column| row.day(column);
    DateTime<Utc>: |row, column| row.time(column);
    Duration: |row, column| row.duration(column);
}

/// Replaces NUL, which PostgreSQL cannot store in text.
pub fn text(text: &str) -> String {
    text.replace('\0', "\u{fffd}")
}
