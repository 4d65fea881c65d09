//! Rows of a store's tables as values: what their columns mean, once for every database.
//!
//! A store says how its driver reads a column, by [`Columns`], and selects columns under the names that are asked for here.

mod inspect;
mod outbox;
mod saga;
mod store;

pub use outbox::{Attributes, Written};
pub use saga::{SagaLogColumns, saga_steps};

use crate::{History, RawRecord, saga::LegId};
use bytes::Bytes;
use chrono::{DateTime, NaiveDate, Utc};
use serde::de::DeserializeOwned;
use std::{error::Error, time::Duration};
use uuid::Uuid;

/// Why a row cannot be read.
pub type Unreadable = Box<dyn Error + Send + Sync>;

/// A column; none where it is NULL.
pub type Column<T> = Result<Option<T>, Unreadable>;

/// A row, as a driver has read it.
pub trait Columns {
    /// Text.
    fn text(&self, column: &str) -> Column<String>;
    /// A whole number, however many bytes the column has.
    fn number(&self, column: &str) -> Column<i64>;
    /// Yes or no.
    fn flag(&self, column: &str) -> Column<bool>;
    /// Bytes.
    fn bytes(&self, column: &str) -> Column<Bytes>;
    /// An id.
    fn uuid(&self, column: &str) -> Column<Uuid>;
    /// A day.
    fn day(&self, column: &str) -> Column<NaiveDate>;
    /// A moment.
    fn time(&self, column: &str) -> Column<DateTime<Utc>>;
    /// A length of time; zero for one that is below.
    fn duration(&self, column: &str) -> Column<Duration>;
    /// The record in the columns whose names begin with `record_` or `header_`.
    fn record(&self) -> Result<RawRecord, Unreadable>;
}

impl dyn Columns + '_ {
    /// The value of a column.
    ///
    /// # Errors
    /// When it is of another type, or NULL and not asked for as an `Option`.
    pub fn get<T: Field>(&self, column: &str) -> Result<T, Unreadable> {
        T::get(self, column)
    }

    /// A column of JSON text.
    ///
    /// # Errors
    /// When it is something else.
    pub fn json<T: DeserializeOwned>(&self, column: &str) -> Result<T, Unreadable> {
        Ok(serde_json::from_str(&self.get::<String>(column)?)?)
    }
}

/// A type that is read from a row.
pub trait FromRow: Sized {
    /// Reads it.
    ///
    /// # Errors
    /// When a column is missing, or is something else.
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable>;
}

/// A type that a column is read as.
pub trait Value: Sized {
    /// Reads a column.
    ///
    /// # Errors
    /// When it is something else.
    fn read(row: &dyn Columns, column: &str) -> Column<Self>;
}

/// A [`Value`], or an `Option` of one where the column may be NULL.
pub trait Field: Sized {
    /// Reads a column.
    ///
    /// # Errors
    /// When it is something else, or lacking.
    fn get(row: &dyn Columns, column: &str) -> Result<Self, Unreadable>;
}

impl<T: Value> Field for T {
    fn get(row: &dyn Columns, column: &str) -> Result<Self, Unreadable> {
        T::read(row, column)?.ok_or_else(|| format!("the column {column} is empty").into())
    }
}

impl<T: Value> Field for Option<T> {
    fn get(row: &dyn Columns, column: &str) -> Result<Self, Unreadable> {
        T::read(row, column)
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
    History: |row, column| Ok(row.text(column)?.map(|text| Self::from_json(&text)));
    LegId: |row, column| Ok(row.text(column)?.map(Self::from));
}

/// Text as every database can hold it: PostgreSQL's has no NUL.
pub fn text(text: &str) -> String {
    text.replace('\0', "\u{fffd}")
}
