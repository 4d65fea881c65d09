//! Reads the outbox by position.

pub(crate) mod append;
pub(crate) mod handover;
pub(crate) mod horizon;
pub(crate) mod relay;
pub(crate) mod timer;
pub(crate) mod upkeep;
pub(crate) mod wake;

use crate::{
    internal::bind_anchor,
    sql::{Query, Statement},
    store::Inner,
};
use bytes::Bytes;
use malote_core::{
    Read, Row, StoreError,
    internal::Anchor,
    relay::{Ranges, Window},
    rows::Written,
};
use sqlx::{Row as _, postgres::PgRow};
use std::{sync::atomic::Ordering, time::Instant};

impl Inner {
    /// `None` if the anchor does not hold.
    pub(crate) async fn read(&self, window: &Window, anchor: Anchor) -> Result<Option<Read>, StoreError> {
        if window.gaps.is_empty() {
            return self.read_snapshot(window, anchor).await;
        }
        // before the read, whose snapshot must show the rows of all transactions below the horizon
        let horizon = self.horizon_if_due(anchor).await;
        let horizon = horizon.map_err(|error| self.failed("listing running transactions", error))?;
        let Some(mut read) = self.read_snapshot(window, anchor).await? else { return Ok(None) };
        self.horizon_schedule().was_read(read.ended_below, Instant::now());
        read.ended_below = read.ended_below.max(horizon.unwrap_or(0));
        Ok(Some(read))
    }

    async fn read_snapshot(&self, window: &Window, anchor: Anchor) -> Result<Option<Read>, StoreError> {
        let read = self.read_window(|query| self.control_query(query), window, anchor);
        read.await.map_err(|error| self.failed("reading the outbox", error))
    }

    pub(crate) async fn read_window<F: Future<Output = Result<Vec<PgRow>, sqlx::Error>>>(
        &self,
        fetch: impl Fn(Query) -> F,
        window: &Window,
        anchor: Anchor,
    ) -> Result<Option<Read>, sqlx::Error> {
        let limit = i64::try_from(window.limit).unwrap_or(i64::MAX).max(1);
        let share = (LARGE_ROW_FACTOR * Read::BYTES / limit).min(Read::BYTES);
        let [plain, bounded] = if window.gaps.is_empty() { &self.anchored.read_tail } else { &self.anchored.read_gaps };
        if !self.has_large_rows.load(Ordering::Relaxed) {
            let read = fetch_window(plain, &fetch, window, share, anchor).await?;
            if read.as_ref().is_none_or(|read| !read.cut) {
                return Ok(read);
            }
        }
        let Some(read) = fetch_window(bounded, &fetch, window, Read::BYTES, anchor).await? else {
            return Ok(None);
        };
        let is_large = |row: &Row| row.envelope.as_ref().is_ok_and(|envelope| envelope.payload.len() as i64 > share);
        self.has_large_rows.store(read.rows.iter().any(is_large), Ordering::Relaxed);
        Ok(Some(read))
    }
}

/// The result of a read with the default anchor, which always holds.
pub(crate) fn unanchored(read: Option<Read>) -> Read {
    read.unwrap_or(Read { ended_below: 0, rows: Vec::new(), cut: false })
}

/// A row larger than this many times its share of [`Read::BYTES`] makes the next read add up the sizes.
const LARGE_ROW_FACTOR: i64 = 4;

async fn fetch_window<F: Future<Output = Result<Vec<PgRow>, sqlx::Error>>>(
    statement: &Statement,
    fetch: impl Fn(Query) -> F,
    window: &Window,
    bytes: i64,
    anchor: Anchor,
) -> Result<Option<Read>, sqlx::Error> {
    let (first, last) = bounds(&window.gaps);
    let limit = i64::try_from(window.limit).unwrap_or(i64::MAX);
    let query = statement.query().bind(window.high).bind(first).bind(last).bind(limit).bind(bytes);
    let mut read = Read { ended_below: 0, rows: Vec::new(), cut: false };
    for row in fetch(bind_anchor(query, anchor)).await? {
        let Some(ended_below) = row.try_get::<Option<i64>, _>(0)? else { return Ok(None) };
        read.ended_below = ended_below.cast_unsigned();
        // the row's size (int4), or the running total (int8)
        read.cut |= row.try_get_unchecked::<Option<i64>, _>(1)?.is_some_and(|size| size >= bytes);
        read.rows.extend(decode(&row)?);
    }
    Ok(Some(read))
}

/// The ends of ranges, each in an array of its own.
pub(crate) fn bounds(ranges: &Ranges) -> (Vec<i64>, Vec<i64>) {
    ranges.iter().unzip()
}

/// A row of `read_outbox`, column by column in its order; `None` for the one that only tells which transactions have ended.
fn decode(row: &PgRow) -> Result<Option<Row>, sqlx::Error> {
    let Some(seq) = row.try_get_unchecked(2)? else { return Ok(None) };
    let written = || {
        let written = Written {
            id: row.try_get_unchecked(3)?,
            kind: row.try_get_unchecked(4)?,
            topic: row.try_get_unchecked(5)?,
            key: row.try_get_unchecked(6)?,
            payload: row.try_get_unchecked::<Option<&[u8]>, _>(8)?.map(Bytes::copy_from_slice),
            created_at: row.try_get_unchecked(9)?,
        };
        written.envelope(seq, row.try_get_unchecked(7)?, || Ok(row.try_get_unchecked(10)?))
    };
    Ok(Some(Row::of(seq, written())))
}
