//! The outbox: transactions publish to it, and the relay reads it by position.

use crate::{
    error::unwritable,
    flow,
    internal::bind_anchor,
    record::column,
    sql::{Query, Statement},
    store::Inner,
    tx::still_open,
};
use bytes::Bytes;
use malote_core::{
    Envelope, Read, Row, StoreError,
    internal::Anchor,
    relay::{Ranges, Window},
    rows::{Attributes, Written},
};
use sqlx::{PgConnection, Row as _, postgres::PgRow};
use std::sync::atomic::Ordering;
use uuid::Uuid;

impl Inner {
    /// Writes envelopes to the outbox, and records the flows that they begin and end. Returns the events that begin one.
    pub(crate) async fn publish(
        &self,
        connection: &mut PgConnection,
        envelopes: &[Envelope],
    ) -> Result<Vec<Uuid>, StoreError> {
        let published = envelopes.iter().map(|envelope| (envelope.id, &*envelope.kind, &*envelope.key));
        let flows = self.expectations.changes(published);
        let ended = self.end_flows(connection, &flows.ended, &[]).await;
        ended.map_err(|error| self.failed("noting that flows have ended", error))?;
        if flows.begun.is_empty() {
            return self.append(connection, envelopes).await.map(|()| Vec::new());
        }
        // the outbox's own parameters are $1 to $6
        let begin = self.sql.begin_flows.with(&[("$1", "$7")]);
        let query = bind_all(&self.sql.append_outbox.with_cte(&begin), envelopes);
        self.append_by(
            query.map(|query| query.bind(flow::begun_rows(&self.defaults.encoding, &flows.begun))),
            connection,
            envelopes,
        )
        .await?;
        Ok(flows.begun.into_values().map(|(event, _)| event).collect())
    }

    /// Writes sealed envelopes, in the order given.
    pub(crate) async fn append(&self, connection: &mut PgConnection, envelopes: &[Envelope]) -> Result<(), StoreError> {
        let query = match envelopes {
            [] => return Ok(()),
            [envelope] => bind_one(&self.sql.append_outbox_one, envelope),
            _ => bind_all(&self.sql.append_outbox, envelopes),
        };
        self.append_by(query, connection, envelopes).await
    }

    async fn append_by(
        &self,
        query: serde_json::Result<Query>,
        connection: &mut PgConnection,
        envelopes: &[Envelope],
    ) -> Result<(), StoreError> {
        let doing = || format!("writing {} envelopes to the outbox", envelopes.len());
        let query = query.map_err(|e| self.failed(doing(), unwritable(e)))?;
        let written = query.execute(&mut *connection).await.map_err(|error| self.failed(doing(), error))?;
        still_open(&written).map_err(|ended| ended.while_doing(doing()))
    }

    /// `None` if the anchor does not hold.
    pub(crate) async fn read(&self, window: &Window, anchor: Anchor) -> Result<Option<Read>, StoreError> {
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
        let sql = &self.sql;
        let rows = match window.gaps.is_empty() {
            true => sql.read_tail.clone(),
            false => sql.read_gaps.nest("{tail}", &sql.read_tail),
        };
        if !self.has_large_rows.load(Ordering::Relaxed) {
            let statement = self.anchored.read.nest("{rows}", &rows);
            let read = fetch_window(&statement, &fetch, window, share, anchor).await?;
            if read.as_ref().is_none_or(|read| !read.cut) {
                return Ok(read);
            }
        }
        let bounded = self.anchored.read.nest("{rows}", &sql.read_bounded.nest("{rows}", &rows));
        let Some(read) = fetch_window(&bounded, &fetch, window, Read::BYTES, anchor).await? else {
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

/// Binds the columns of one envelope.
fn bind_one(statement: &Statement, e: &Envelope) -> serde_json::Result<Query> {
    let query = statement.query().bind(e.id).bind(&*e.kind).bind(&*e.topic).bind(&*e.key);
    Ok(query.bind(serde_json::to_string(&Attributes::of(e))?).bind(&*e.payload))
}

/// Binds each column of the envelopes as an array.
fn bind_all(statement: &Statement, all: &[Envelope]) -> serde_json::Result<Query> {
    let headers: Vec<String> =
        all.iter().map(|e| serde_json::to_string(&Attributes::of(e))).collect::<Result<_, _>>()?;
    let query = statement.query().bind(column(all, |e| e.id)).bind(column(all, |e| &*e.kind));
    let query = query.bind(column(all, |e| &*e.topic)).bind(column(all, |e| &*e.key));
    Ok(query.bind(headers).bind(column(all, |e| &*e.payload)))
}

/// The ends of ranges, each in an array of its own.
pub(crate) fn bounds(ranges: &Ranges) -> (Vec<i64>, Vec<i64>) {
    ranges.iter().unzip()
}

/// A row of `read_outbox.sql`, column by column in its order; `None` for the one that only tells which transactions have ended.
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
