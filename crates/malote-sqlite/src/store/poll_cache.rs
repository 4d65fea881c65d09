//! Caches the results of polling queries until the next commit.
//!
//! Background tasks poll for work, and in an idle service always get the same result. Whether anything was committed is
//! usually known without a statement:
//!
//! ```text
//!   a commit of this process? ──counted
//!   the write-ahead log was written to? ──by its time──▶ by somebody else? ──PRAGMA data_version, where the writer is
//! ```
//!
//! So a commit of another process is found at the next look, or, if its writer takes its time between writing and committing,
//! after ten times as long ([`LastWrite::is_still`]).
//!
//! Renewing this process's own lease does not invalidate the cache, since it changes no result.

use super::Sqlite;
use crate::fsync::LastWrite;
use malote_core::{Schedule, StoreError, inspect::Status, internal::routing::Routing, relay::Cursor};
use sqlx::Connection;
use std::{
    collections::HashMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, SystemTime},
};

/// What is known of the commits of others.
#[derive(Clone, Default)]
pub(super) struct ExternalCommits(Arc<Mutex<LastCheck>>);

#[derive(Default)]
struct LastCheck {
    /// The log's last write before `data_version` was last queried.
    written: Option<LastWrite>,
    /// As the connection that writes has it, which counts the commits of others only.
    version: Option<i64>,
    /// How often the version has changed.
    changes: u64,
}

/// How many commits there had been: of this process, and of others as far as they were noticed.
#[derive(Clone, Copy, PartialEq, Eq)]
struct CommitCount(u64, u64);

/// The cached results, by query.
#[derive(Default)]
pub(super) struct PollCache {
    pub(super) others: ExternalCommits,
    pub(super) outbox: Cached<()>,
    pub(super) schedule: Cached<Schedule>,
    pub(super) lanes: Cached<Option<Duration>>,
    pub(super) unhandled: Cached<()>,
    pub(super) suspended: Cached<()>,
    pub(super) acts: Cached<()>,
    pub(super) status: Cached<Status>,
    pub(super) findings: Cached<()>,
    pub(super) routing: Cached<Routing>,
    pub(super) types: Cached<()>,
    /// Whether each of the core's polled statements found nothing, by name.
    statements: Mutex<HashMap<&'static str, Arc<Cached<bool>>>>,
    /// Where the relay of this process was when it renewed its lease.
    cursor: Mutex<Option<Cursor>>,
}

impl PollCache {
    pub(super) fn of_statement(&self, name: &'static str) -> Arc<Cached<bool>> {
        self.statements.lock().unwrap_or_else(PoisonError::into_inner).entry(name).or_default().clone()
    }

    /// Whether the cursor has changed since the last call.
    pub(super) fn cursor_moved(&self, cursor: &Cursor) -> bool {
        let mut known = self.cursor.lock().unwrap_or_else(PoisonError::into_inner);
        let moved = known.as_ref() != Some(cursor);
        if moved {
            *known = Some(cursor.clone());
        }
        moved
    }
}

/// The cached result of one query.
pub(super) struct Cached<T>(Mutex<Option<CacheEntry<T>>>);

struct CacheEntry<T> {
    asked: String,
    before: CommitCount,
    /// By the clock that the database goes by, which may be set, and goes on while the machine sleeps.
    at: SystemTime,
    what: T,
}

impl<T> Default for Cached<T> {
    fn default() -> Self {
        Self(Mutex::new(None))
    }
}

impl<T> Cached<T> {
    fn found(&self) -> MutexGuard<'_, Option<CacheEntry<T>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Caches a result. `before` is the commit count from before the query.
    fn keep(&self, asked: impl Into<String>, before: CommitCount, what: T) {
        *self.found() = Some(CacheEntry { asked: asked.into(), before, at: SystemTime::now(), what });
    }
}

impl ExternalCommits {
    fn seen(&self) -> MutexGuard<'_, LastCheck> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Call it when the write connection is replaced, since `data_version` is per connection.
    pub(super) fn reset_version(&self) {
        self.seen().version = None;
    }
}

impl Sqlite {
    /// Returns the cached result of `query`, or runs it and caches that. See [`Self::recall`] for `still`.
    pub(super) async fn cached<T: Clone>(
        &self,
        cache: &Cached<T>,
        key: &str,
        still: impl FnOnce(T, Duration) -> Option<T>,
        query: impl Future<Output = Result<T, StoreError>>,
    ) -> Result<T, StoreError> {
        if let Some(cached) = self.recall(cache, key, still).await {
            return Ok(cached);
        }
        let before = self.mark();
        query.await.inspect(|result| cache.keep(key, before, result.clone()))
    }

    /// Like [`Self::cached`], but caches only that `query` found nothing.
    pub(super) async fn cached_if_empty<T>(
        &self,
        cache: &Cached<()>,
        key: String,
        query: impl Future<Output = Result<Vec<T>, StoreError>>,
    ) -> Result<Vec<T>, StoreError> {
        if self.recall(cache, &key, |(), _| Some(())).await.is_some() {
            return Ok(Vec::new());
        }
        let before = self.mark();
        let rows = query.await?;
        if rows.is_empty() {
            cache.keep(key, before, ());
        }
        Ok(rows)
    }

    /// Returns the cached result if nothing was committed since. `still` adjusts it for the elapsed time, or returns
    /// `None` to force a query.
    async fn recall<T: Clone>(
        &self,
        cache: &Cached<T>,
        asked: &str,
        still: impl FnOnce(T, Duration) -> Option<T>,
    ) -> Option<T> {
        let (before, at, what) = {
            let found = cache.found();
            let found = found.as_ref().filter(|found| found.asked == asked)?;
            (found.before, found.at, found.what.clone())
        };
        let what = still(what, at.elapsed().ok()?)?;
        if before != self.mark() {
            return None;
        }
        self.notice_others().await;
        (before == self.mark()).then_some(what)
    }

    /// Call it before the query, which may or may not see concurrent commits.
    fn mark(&self) -> CommitCount {
        CommitCount(self.commits(), self.0.poll_cache.others.seen().changes)
    }

    /// Counts what other connections have committed since this was asked last.
    async fn notice_others(&self) {
        let written = self.0.wal.last_write();
        if written.is_some_and(|write| write.is_still(self.0.poll_cache.others.seen().written)) {
            return;
        }
        // do not wait: the holder is about to write, or is an abandoned transaction in a long statement
        let mut writer = self.0.writer.try_lock().ok();
        let version = match writer.as_deref_mut() {
            Some(Some(writer)) if !writer.is_in_transaction() => {
                sqlx::query_scalar("PRAGMA data_version").fetch_one(writer).await.ok()
            }
            _ => None,
        };
        drop(writer);
        let mut seen = self.0.poll_cache.others.seen();
        seen.changes += u64::from(version.is_none() || version != seen.version);
        seen.version = version;
        seen.written = written;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: Duration = Duration::from_secs(3600);

    #[tokio::test]
    async fn what_was_found_ages_by_the_clock_of_the_database() {
        let folder = tempfile::tempdir().unwrap();
        let store = Sqlite::open(folder.path().join("service.db").to_str().unwrap()).await.unwrap();
        store.migrate().await.unwrap();
        store.notice_others().await;
        let cache = Cached::default();
        // the clock was set forward, or the machine slept; and it was set back
        for (found, is_good) in
            [(SystemTime::now(), true), (SystemTime::now() - HOUR, false), (SystemTime::now() + HOUR, false)]
        {
            cache.keep("", store.mark(), ());
            cache.found().as_mut().unwrap().at = found;
            let recalled = store.recall(&cache, "", |(), since| (since < HOUR).then_some(())).await;
            assert_eq!(recalled.is_some(), is_good);
        }
    }
}
