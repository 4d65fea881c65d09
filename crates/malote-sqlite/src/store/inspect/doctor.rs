//! Checks of the file, its settings and malote's tables.

use super::{
    super::{Sqlite, WriterKind, migrate},
    status,
};
use crate::{network_fs, sql};
use malote_core::{
    Class, StoreError,
    inspect::{Finding, Severity},
    internal::Deliveries as _,
};
use sqlx::SqliteConnection;
use std::{os::unix::fs::MetadataExt, path::Path, time::Duration};
use tokio::time::timeout;

/// Larger files are not scanned, because it takes too long.
const MAX_CHECKED_BYTES: u64 = 512 << 20;
/// Holding the write lock this long delays other writers.
const LOCK_TIMEOUT: Duration = Duration::from_secs(2);
/// A log that is larger has a reader that stays, or readers that never leave a moment free.
const LARGE_LOG: u64 = 64 << 20;
/// Below this the file may not grow for long.
const LITTLE_SPACE: u64 = 256 << 20;
/// Below this the write-ahead log cannot grow.
const NO_SPACE: u64 = 1 << 20;
/// What clocks of one machine may differ by.
const MAX_CLOCK_OFFSET: i64 = 1_000;

fn finding(grade: Severity, what: &str, says: impl Into<String>) -> Finding {
    Finding { grade, what: what.into(), says: says.into() }
}

pub(super) async fn doctor(store: &Sqlite) -> Result<Vec<Finding>, StoreError> {
    let mut reader = store.reader("checking the database file").await?;
    let mut findings = vec![file(store), space(store)];
    findings.push(mode(&mut reader).await);
    findings.push(log(store));
    findings.push(integrity(store, &mut reader).await);
    findings.push(tables(&mut reader).await);
    findings.push(clock(&mut reader).await);
    drop(reader);
    let unchecked = |error| finding(Severity::Warning, "cursor", format!("not checked: {error}"));
    findings.push(store.extent().await.map_or_else(unchecked, |extent| extent.check_cursor()));
    findings.push(lock(store).await);
    Ok(findings)
}

fn file(store: &Sqlite) -> Finding {
    let path = &store.0.path;
    match std::fs::metadata(path) {
        Ok(file) if file.permissions().readonly() => {
            finding(Severity::Fault, "file", format!("{} is read-only; grant this user write access", path.display()))
        }
        Ok(file) => match network_fs::fault(path) {
            Some((grade, why)) => finding(grade, "file", format!("{} is on {why}", path.display())),
            None => finding(Severity::Fine, "file", format!("{}, {} bytes", path.display(), file.len())),
        },
        Err(error) => finding(Severity::Fault, "file", format!("{} is not accessible: {error}", path.display())),
    }
}

pub(in crate::store) fn space(store: &Sqlite) -> Finding {
    let folder = store.0.path.parent().filter(|path| !path.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let free = match rustix::fs::statvfs(folder) {
        Ok(stats) => stats.f_bavail.saturating_mul(stats.f_frsize),
        Err(error) => return finding(Severity::Warning, "space", format!("unknown: {error}")),
    };
    let says = format!("{} MiB are free", free >> 20);
    match free {
        0..NO_SPACE => finding(Severity::Fault, "space", format!("{says}: the disk is full, and commits fail")),
        NO_SPACE..LITTLE_SPACE => {
            finding(Severity::Warning, "space", format!("{says}: free some space before the disk fills up"))
        }
        _ => finding(Severity::Fine, "space", says),
    }
}

async fn mode(reader: &mut SqliteConnection) -> Finding {
    match sqlx::query_scalar::<_, String>("PRAGMA journal_mode").fetch_one(reader).await {
        Ok(mode) if mode == "wal" => finding(Severity::Fine, "journal", "write-ahead log"),
        Ok(mode) => {
            finding(Severity::Fault, "journal", format!("{mode}, not wal: readers and the writer block each other"))
        }
        Err(error) => finding(Severity::Fault, "journal", error.to_string()),
    }
}

fn log(store: &Sqlite) -> Finding {
    let bytes = store.wal_bytes().unwrap_or(0);
    let says = format!("{} MiB", bytes >> 20);
    if bytes > LARGE_LOG {
        let says =
            format!("{says}: caused by a long-running reader or a very large transaction; end long-running reads");
        return finding(Severity::Warning, "log size", says);
    }
    finding(Severity::Fine, "log size", says)
}

async fn integrity(store: &Sqlite, reader: &mut SqliteConnection) -> Finding {
    let size = std::fs::metadata(&store.0.path).map_or(0, |file| file.len());
    if size > MAX_CHECKED_BYTES {
        let says = format!("skipped because of its size ({} MiB); run PRAGMA quick_check on a copy", size >> 20);
        return finding(Severity::Fine, "integrity", says);
    }
    match sqlx::query_scalar::<_, String>("PRAGMA quick_check(1)").fetch_one(reader).await {
        Ok(result) if result == "ok" => finding(Severity::Fine, "integrity", "ok"),
        Ok(result) => finding(Severity::Fault, "integrity", format!("{result}: stop the service and restore a backup")),
        Err(error) => finding(Severity::Fault, "integrity", error.to_string()),
    }
}

async fn tables(reader: &mut SqliteConnection) -> Finding {
    let known = migrate::KNOWN;
    match status::version(reader).await {
        Ok(version) if version == known => finding(Severity::Fine, "tables", format!("version {version}")),
        Ok(version) if version > known => {
            let says = format!("version {version} is newer than this program's {known}, but compatible");
            finding(Severity::Warning, "tables", says)
        }
        Ok(version) => finding(
            Severity::Fault,
            "tables",
            format!("version {version}, but {known} is required: run `malote migrate`"),
        ),
        Err(error) => finding(Severity::Fault, "tables", format!("not found: run `malote migrate` ({error})")),
    }
}

async fn clock(reader: &mut SqliteConnection) -> Finding {
    match sqlx::query_scalar::<_, i64>(sql::statement("clock_offset")).fetch_one(reader).await {
        Ok(off) if off.abs() <= MAX_CLOCK_OFFSET => finding(Severity::Fine, "clock", "system clock"),
        Ok(off) => {
            let says = format!("the view malote_clock differs from the system clock by {off} ms: it was replaced");
            finding(Severity::Warning, "clock", says)
        }
        Err(error) => finding(Severity::Fault, "clock", error.to_string()),
    }
}

/// Takes and releases the write lock, to check permissions and contention.
async fn lock(store: &Sqlite) -> Finding {
    match timeout(LOCK_TIMEOUT, store.lock(WriterKind::Request)).await {
        Ok(Ok(tx)) => match tx.rollback("releasing the write lock").await {
            Ok(()) => finding(Severity::Fine, "write lock", "free"),
            Err(error) => finding(Severity::Fault, "write lock", error.to_string()),
        },
        Ok(Err(error)) if error.class != Class::Conflict => {
            finding(Severity::Fault, "write lock", format!("{error}: this user has no write access"))
        }
        _ => {
            let who = holder(&store.sidecar_path("-shm")).map_or(String::new(), |pid| format!(" by process {pid}"));
            let says = format!("held for more than {} s{who}, which blocks all writes", LOCK_TIMEOUT.as_secs());
            finding(Severity::Warning, "write lock", says)
        }
    }
}

/// Which process has the write lock: SQLite's is byte 120 of the shared memory file, and Linux tells.
fn holder(shared: &Path) -> Option<u32> {
    let inode = std::fs::metadata(shared).ok()?.ino().to_string();
    // the list is read in pieces, and skips lines if other locks are released meanwhile
    (0..20).find_map(|_| holder_in(&std::fs::read_to_string("/proc/locks").ok()?, &inode))
}

fn holder_in(locks: &str, inode: &str) -> Option<u32> {
    locks.lines().find_map(|line| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let [_, "POSIX", _, "WRITE", pid, place, from, to] = words[..] else { return None };
        let covers = from.parse::<u64>().ok()? <= 120 && to.parse::<u64>().unwrap_or(u64::MAX) >= 120;
        (covers && place.rsplit(':').next() == Some(inode)).then(|| pid.parse().ok())?
    })
}
