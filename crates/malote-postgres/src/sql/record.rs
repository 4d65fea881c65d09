//! Column encodings on PostgreSQL: raw bytes, text without NUL, and ages in seconds.

use super::encoding::Encoding;
use bytes::Bytes;
use chrono::{DateTime, Datelike as _, NaiveDate, Utc};
use malote_core::{
    RawRecord,
    rows::{self, Column, FromRow, Unreadable},
};
use sqlx::{Row, postgres::PgRow};
use std::{borrow::Cow, time::Duration};
use uuid::Uuid;

pub(crate) use malote_core::rows::text;

/// The longest key that an index takes beside its consumer and topic, with room to spare, in bytes.
const LONGEST: usize = 1024;

/// A key as the lane tables store it. One that is too long for an index becomes a prefix and a hash.
pub(crate) fn key(key: &str) -> Cow<'_, str> {
    if key.len() <= LONGEST && !key.contains('\0') {
        return Cow::Borrowed(key);
    }
    let key = text(key);
    if key.len() <= LONGEST {
        return Cow::Owned(key);
    }
    let hash = Uuid::new_v5(&Uuid::NAMESPACE_OID, key.as_bytes());
    Cow::Owned(format!("{}… {hash}", &key[..key.floor_char_boundary(LONGEST / 2)]))
}

/// A day as PostgreSQL reads it. That rejects the sign which chrono gives the years after 9999, and has no year 0.
pub(crate) fn day(day: NaiveDate) -> String {
    let (is_common_era, year) = day.year_ce();
    let era = if is_common_era { "" } else { " BC" };
    format!("{year:04}-{:02}-{:02}{era}", day.month(), day.day())
}

/// Several texts as an array that PostgreSQL can store.
pub(crate) fn texts(all: &[String]) -> Vec<String> {
    column(all, |one| text(one))
}

/// One column of rows, as the array that `unnest` takes.
pub(crate) fn column<'r, R, T>(rows: &'r [R], of: impl Fn(&'r R) -> T) -> Vec<T> {
    rows.iter().map(of).collect()
}

/// A row for the core to read.
pub(crate) struct Columns<'r>(pub(crate) &'r PgRow);

impl rows::Columns for Columns<'_> {
    fn text(&self, column: &str) -> Column<String> {
        // the check would refuse a column of JSON
        Ok(self.0.try_get_unchecked(column)?)
    }
    fn number(&self, column: &str) -> Column<i64> {
        // the check would ask for a column of eight bytes
        Ok(self.0.try_get_unchecked(column)?)
    }
    fn flag(&self, column: &str) -> Column<bool> {
        Ok(self.0.try_get(column)?)
    }
    fn bytes(&self, column: &str) -> Column<Bytes> {
        Ok(self.0.try_get::<Option<&[u8]>, _>(column)?.map(Bytes::copy_from_slice))
    }
    fn uuid(&self, column: &str) -> Column<Uuid> {
        Ok(self.0.try_get(column)?)
    }
    fn day(&self, column: &str) -> Column<NaiveDate> {
        Ok(self.0.try_get(column)?)
    }
    fn time(&self, column: &str) -> Column<DateTime<Utc>> {
        Ok(self.0.try_get(column)?)
    }
    fn duration(&self, column: &str) -> Column<Duration> {
        let seconds: Option<f64> = self.0.try_get(column)?;
        Ok(seconds.map(|seconds| Duration::try_from_secs_f64(seconds).unwrap_or_default()))
    }
    fn record(&self) -> Result<RawRecord, Unreadable> {
        let names: Vec<String> = self.0.try_get("header_names")?;
        let values: Vec<Vec<u8>> = self.0.try_get("header_values")?;
        let headers = names.into_iter().zip(values.into_iter().map(Bytes::from)).collect();
        Ok(RawRecord { key: self.bytes("record_key")?, headers, payload: self.bytes("record_payload")? })
    }
}

pub(crate) fn read<T: FromRow>(row: &PgRow) -> Result<T, sqlx::Error> {
    T::from_row(&Columns(row)).map_err(sqlx::Error::Decode)
}

/// Decodes all rows.
pub(crate) fn read_all<T: FromRow>(rows: &[PgRow]) -> Result<Vec<T>, sqlx::Error> {
    rows.iter().map(read).collect()
}

/// The names of a record's headers, as columns hold them.
pub(crate) fn names(record: &RawRecord, encoding: &Encoding) -> impl Iterator<Item = String> {
    record.headers.iter().map(|(name, _)| encoding.text(name))
}

/// The values of a record's headers.
pub(crate) fn values(record: &RawRecord) -> impl Iterator<Item = &[u8]> {
    record.headers.iter().map(|(_, value)| value.as_ref())
}

#[cfg(test)]
mod tests {
    use super::key;

    #[test]
    fn a_key_fits_into_an_index_and_keys_stay_apart() {
        assert_eq!(key("plain"), "plain");
        let (long, other) = ("é".repeat(9_000), format!("{}x", "é".repeat(9_000)));
        assert!(key(&long).len() < 1024 && key(&long) != key(&other));
        assert_eq!(key(&key(&long)), key(&long));
        assert!(!key("a\0b").contains('\0'));
    }
}
