//! The thread that reads the file for lagging members: those that just joined, had a full buffer, or receive another
//! process's records. It serves them round-robin.

use super::{log, members::LocalMembers};
use crate::sql;
use bytes::Bytes;
use malote_core::{
    RawRecord, TransportError,
    internal::log::{Loss, READ_BATCH, ReadRange, frame},
};
use rusqlite::{Connection, Row, types::ValueRef};
use std::{
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    thread::{self, JoinHandle},
    time::Duration,
};

/// The maximum size of one read.
const MAX_BYTES: usize = 4 << 20;
/// After a read that failed.
const PAUSE: Duration = Duration::from_millis(100);

/// Reads until it is dropped.
pub(super) struct LogReader {
    thread: Option<JoinHandle<()>>,
    ends: Arc<AtomicBool>,
}

impl LogReader {
    pub(super) fn start(path: &Path, members: &LocalMembers) -> Result<Self, TransportError> {
        let connection = log::open_reader(path)?;
        let ends = Arc::new(AtomicBool::new(false));
        let (read_for, end) = (members.clone(), ends.clone());
        let started = thread::Builder::new().name("malote-log-reader".into()).spawn(move || {
            while !end.load(Ordering::Acquire) {
                if !read(&connection, &read_for) {
                    thread::park();
                }
            }
        });
        let thread = started.map_err(|e| TransportError::transient("starting the log's reader", e))?;
        members.set_reader(thread.thread().clone());
        Ok(Self { thread: Some(thread), ends })
    }

    /// Whether it has ended by itself: it panicked.
    pub(super) fn has_ended(&self) -> bool {
        self.thread.as_ref().is_none_or(JoinHandle::is_finished)
    }
}

impl Drop for LogReader {
    /// Its connection is closed behind this.
    fn drop(&mut self) {
        self.ends.store(true, Ordering::Release);
        if let Some(thread) = self.thread.take() {
            thread.thread().unpark();
            // a panic has already been reported
            let _ = thread.join();
        }
    }
}

/// Reads once for each lagging member; `false` if there is none.
fn read(connection: &Connection, members: &LocalMembers) -> bool {
    let mut any = false;
    for member in members.list() {
        let Some(range) = member.state().next_read() else { continue };
        any = true;
        let tracked = member.state().tracked;
        let read = records(connection, range.partition, range.from).and_then(|(rows, more)| {
            let next = if rows.is_empty() { next_offset(connection, range)? } else { range.from };
            Ok((rows, more, (next > range.from).then_some(next)))
        });
        match read {
            Ok((_, _, Some(_))) if tracked => member.removed(range),
            Ok((_, _, Some(next))) => {
                if let Some(Loss { topic, partition, first, last }) = member.state().skip_removed(range, next) {
                    tracing::error!(group = member.group, topic, partition, first, last, "{}", Loss::MESSAGE);
                }
            }
            Ok((rows, more, None)) => {
                if !tracked && let Some(Loss { topic, partition, first, last }) = member.state().loss(range, &rows) {
                    tracing::error!(group = member.group, topic, partition, first, last, "{}", Loss::MESSAGE);
                }
                member.buffer_rows(range, rows, more);
            }
            Err(error) => {
                member.state().put_back(range);
                member.fail(&error);
                thread::park_timeout(PAUSE);
            }
        }
    }
    any
}

/// The offset of a range's first remaining record, or the end of its partition.
fn next_offset(connection: &Connection, range: ReadRange) -> rusqlite::Result<i64> {
    let mut statement = connection.prepare_cached(sql::embedded("find_next_offset"))?;
    statement.query_row([range.partition, range.from], |row| row.get(0))
}

/// Reads a partition from an offset on, and returns whether more records may follow.
pub(super) fn records(
    connection: &Connection,
    partition: i64,
    from: i64,
) -> rusqlite::Result<(Vec<(i64, RawRecord)>, bool)> {
    let mut statement = connection.prepare_cached(sql::embedded("fetch_records"))?;
    let range = (log::at(partition, from), log::at(partition, log::OFFSETS - 1), READ_BATCH as i64);
    let (mut rows, mut read, mut bytes) = (statement.query(range)?, Vec::new(), 0);
    while let Some(row) = rows.next()? {
        let record = record(row)?;
        bytes += record.payload.as_ref().map_or(0, Bytes::len);
        read.push((log::offset(row.get(0)?), record));
        if bytes >= MAX_BYTES {
            return Ok((read, true));
        }
    }
    let more = read.len() == READ_BATCH;
    Ok((read, more))
}

/// Decodes a row `at, key, headers, payload`.
fn record(row: &Row<'_>) -> rusqlite::Result<RawRecord> {
    // outer none: something that we would not have written
    let part = |column| -> rusqlite::Result<Option<Option<Bytes>>> {
        Ok(match row.get_ref(column)? {
            ValueRef::Null => Some(None),
            ValueRef::Blob(bytes) => Some(Some(Bytes::copy_from_slice(bytes))),
            ValueRef::Text(_) | ValueRef::Integer(_) | ValueRef::Real(_) => None,
        })
    };
    let headers = part(2)?.flatten();
    Ok(match (part(1)?, part(3)?) {
        (Some(key), Some(payload)) => frame::record(key, headers, payload),
        (key, payload) => frame::damaged(key.flatten(), headers, payload.flatten()),
    })
}
