//! The file: opening it, its schema, and waiting for its lock.

use malote_core::TransportError;
use rusqlite::{
    Connection, ErrorCode,
    trace::{TraceEvent, TraceEventCodes},
};
use std::{
    path::Path,
    thread::sleep,
    time::{Duration, Instant},
};

/// Marks the file as a log of malote's (`PRAGMA application_id`).
const APPLICATION: i64 = 0x6d61_6c6f;
const VERSION: i64 = 1;
/// How long to wait for another process.
const LOCK_TIMEOUT: Duration = Duration::from_secs(60);

/// Under which target each statement is logged.
const STATEMENTS: &str = "malote_sqlite::embedded::statements";

/// Bits of [`at`] that are the offset.
const OFFSET_BITS: u32 = 40;
/// How many offsets a partition has.
pub(super) const OFFSETS: i64 = 1 << OFFSET_BITS;

/// Where a record lies in the file.
pub(super) fn at(partition: i64, offset: i64) -> i64 {
    (partition << OFFSET_BITS) | offset
}

/// The offset within its partition.
pub(super) fn offset(at: i64) -> i64 {
    at & (OFFSETS - 1)
}

/// Opens a connection that may write.
pub(super) fn open(path: &Path) -> Result<Connection, TransportError> {
    let failed = |error: rusqlite::Error| refused(path, error);
    let end = Instant::now() + LOCK_TIMEOUT;
    loop {
        match Connection::open(path).and_then(prepare) {
            Err(error) if is_locked(&error) && Instant::now() < end => sleep(pause()),
            opened => {
                let mut connection = opened.map_err(failed)?;
                create(&mut connection, path)?;
                return Ok(connection);
            }
        }
    }
}

/// Opens a connection that reads.
pub(super) fn open_reader(path: &Path) -> Result<Connection, TransportError> {
    let opened = Connection::open(path).and_then(prepare).and_then(|connection| {
        connection.pragma_update(None, "query_only", true)?;
        Ok(connection)
    });
    opened.map_err(|error| refused(path, error))
}

#[allow(unused_mut, reason = "older releases of rusqlite take `&self`")]
fn prepare(mut connection: Connection) -> rusqlite::Result<Connection> {
    if tracing::enabled!(target: STATEMENTS, tracing::Level::DEBUG) {
        // only newer releases of rusqlite return a result
        let _ = connection.trace_v2(TraceEventCodes::SQLITE_TRACE_STMT, Some(trace_statement));
    }
    connection.busy_handler(Some(wait_for_lock))?;
    connection.pragma_update_and_check(None, "journal_mode", "wal", |_| Ok(()))?;
    connection.pragma_update(None, "synchronous", "normal")?;
    connection.pragma_update(None, "foreign_keys", true)?;
    connection.pragma_update_and_check(None, "journal_size_limit", 64 << 20, |_| Ok(()))?;
    connection.set_prepared_statement_cache_capacity(64);
    Ok(connection)
}

/// Statements without their values, as sqlx tells of those of a service's file.
fn trace_statement(event: TraceEvent<'_>) {
    if let TraceEvent::Stmt(_, statement) = event {
        tracing::debug!(target: STATEMENTS, "{statement}");
    }
}

/// Waits a little, with jitter, so that processes that want to write meet at different moments.
fn wait_for_lock(attempt: i32) -> bool {
    // 4 ms on average
    let patient = i64::from(attempt) * 4 < i64::try_from(LOCK_TIMEOUT.as_millis()).unwrap_or(i64::MAX);
    if patient {
        sleep(pause());
    }
    patient
}

fn pause() -> Duration {
    Duration::from_micros(fastrand::u64(200..8_000))
}

fn create(connection: &mut Connection, path: &Path) -> Result<(), TransportError> {
    let failed = |error: rusqlite::Error| refused(path, error);
    let tx = connection.transaction_with_behavior(rusqlite::TransactionBehavior::Immediate).map_err(failed)?;
    let number = |sql: &str| tx.query_row(sql, [], |row| row.get::<_, i64>(0)).map_err(failed);
    let (application, version) = (number("PRAGMA application_id")?, number("PRAGMA user_version")?);
    let tables = number("SELECT count(*) FROM sqlite_schema")?;
    match (application, version, tables) {
        (APPLICATION, VERSION, _) => add_tracking(tx).map_err(failed),
        (0, 0, 0) => {
            tx.execute_batch(include_str!("../../sql/embedded/schema/tables.sql")).map_err(failed)?;
            tx.pragma_update(None, "application_id", APPLICATION).map_err(failed)?;
            add_tracking(tx).map_err(failed)
        }
        (APPLICATION, newer, _) => Err(TransportError::permanent(
            format!("opening the log {}", path.display()),
            format!("it was created by another version of malote (format {newer}; this version reads {VERSION})"),
        )),
        _ => Err(TransportError::permanent(
            format!("opening the log {}", path.display()),
            "this SQLite file is not an embedded log, and may be a service's database; give the log its own file",
        )),
    }
}

/// Adds the columns of `add_tracking.sql` and the tables of `add_claims.sql` if they are missing, and commits.
fn add_tracking(tx: rusqlite::Transaction<'_>) -> rusqlite::Result<()> {
    if !tx.prepare("SELECT 1 FROM pragma_table_info('topic') WHERE name = 'uid'")?.exists([])? {
        tx.execute_batch(include_str!("../../sql/embedded/schema/add_tracking.sql"))?;
    }
    tx.execute_batch(include_str!("../../sql/embedded/schema/add_claims.sql"))?;
    tx.commit()
}

pub(super) fn is_locked(error: &rusqlite::Error) -> bool {
    matches!(error.sqlite_error_code(), Some(ErrorCode::DatabaseBusy | ErrorCode::DatabaseLocked))
}

/// A file that cannot be used; its result code decides whether that is transient.
fn refused(path: &Path, error: rusqlite::Error) -> TransportError {
    let doing = format!("opening the log {}", path.display());
    match error.sqlite_error_code() {
        Some(
            ErrorCode::NotADatabase | ErrorCode::DatabaseCorrupt | ErrorCode::PermissionDenied | ErrorCode::ReadOnly,
        ) => TransportError::permanent(doing, error),
        _ => TransportError::transient(doing, error),
    }
}
