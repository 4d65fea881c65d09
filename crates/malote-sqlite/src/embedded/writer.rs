//! The one thread that writes.
//!
//! It runs all queued jobs in one transaction and notifies their callers after the commit. New jobs queue meanwhile, so
//! batches grow with the load. If a transaction fails, it is rolled back and its jobs run one by one to isolate the
//! failure.
//!
//! Between commits it does what the members of this process need together (heartbeat.rs).

use super::{
    Builder,
    append::TopicCache,
    heartbeat::Heartbeats,
    log,
    members::LocalMembers,
    queue::{Job, JobQueue, MAX_JOBS, NotWritten, QueuedJob, ReplyJob, stopped},
    reader::LogReader,
    retention,
};
use crate::fsync::Wal;
use malote_core::{TransportError, internal::log::Appended};
use rusqlite::Connection;
use std::{
    collections::HashSet,
    path::{Path, PathBuf},
    sync::mpsc::{Receiver, RecvTimeoutError},
    thread,
    time::{Duration, Instant},
};
use tokio::sync::watch;

/// Bytes that one commit takes at most.
const MAX_BYTES: usize = 8 << 20;
/// How often old records are looked for when there were few.
const RETAIN_EVERY: Duration = Duration::from_secs(60);
/// Old records are removed in loads; the pause between two is this many times as long as a load takes.
const RETAIN_SHARE: u32 = 4;

/// The log inside a transaction of the writer's.
pub(super) struct LogTx<'c> {
    pub(super) connection: &'c Connection,
    /// By name; only topics whose creation is committed, or is part of this transaction.
    pub(super) topics: &'c mut TopicCache,
    pub(super) changed: Changed,
}

/// What the members of this process have to know after the commit.
#[derive(Default)]
pub(super) struct Changed {
    pub(super) appended: Vec<Appended>,
    /// Groups whose assignments changed.
    pub(super) groups: HashSet<i64>,
}

/// Opens the file and starts the thread. It ends when it is closed, or when the last [`JobQueue`] is gone
/// and the queue is empty.
pub(super) fn start(path: &Path, settings: &Builder, members: &LocalMembers) -> Result<JobQueue, TransportError> {
    let connection = log::open(path)?;
    crate::network_fs::warn(path);
    let reader = LogReader::start(path, members)?;
    let (ends, running) = watch::channel(());
    let (jobs, queue) = JobQueue::new(running);
    let mut heartbeats = Heartbeats::new(settings, members);
    let mut writer = LogWriter {
        path: path.to_owned(),
        reader,
        connection: Some(connection),
        connections: 1,
        topics: TopicCache::default(),
        changed: Changed::default(),
        wal: Wal::of(path),
        retention: settings.keep,
        next_retention: Instant::now(),
        _ends: ends,
    };
    let name = "malote-log-writer".to_owned();
    let started = thread::Builder::new().name(name).spawn(move || {
        writer.work(&queue, &mut heartbeats);
        // stop accepting jobs before the exit is signalled
        drop(queue);
    });
    started.map_err(|e| TransportError::transient("starting the log's writer", e))?;
    Ok(jobs)
}

/// Collects the queued jobs. Callers woken by the last commit are about to submit more, so it yields while that
/// produces any.
fn gather(first: Box<dyn Job>, queue: &Receiver<QueuedJob>) -> Vec<Box<dyn Job>> {
    let mut size = first.size();
    let mut jobs = vec![first];
    loop {
        let before = jobs.len();
        while jobs.len() < MAX_JOBS && size < MAX_BYTES {
            let Ok(QueuedJob { job, .. }) = queue.try_recv() else { break };
            size += job.size();
            jobs.push(job);
        }
        if jobs.len() == before || jobs.len() >= MAX_JOBS || size >= MAX_BYTES {
            return jobs;
        }
        thread::yield_now();
    }
}

pub(super) struct LogWriter {
    path: PathBuf,
    /// Dropped before the connection, which is the log's last one then.
    pub(super) reader: LogReader,
    /// None after a failure that a rollback did not mend.
    connection: Option<Connection>,
    /// How many there have been.
    connections: u32,
    topics: TopicCache,
    /// Committed changes not yet delivered to the members.
    pub(super) changed: Changed,
    pub(super) wal: Wal,
    retention: Duration,
    /// When old records are looked for next.
    next_retention: Instant,
    /// Dropped behind the connection, for fields are dropped in their order.
    _ends: watch::Sender<()>,
}

impl LogWriter {
    fn work(&mut self, queue: &Receiver<QueuedJob>, heartbeats: &mut Heartbeats) {
        loop {
            match queue.recv_timeout(heartbeats.pause()) {
                Ok(QueuedJob { job, .. }) => {
                    let jobs = gather(job, queue);
                    let closes = jobs.iter().any(|job| job.closes());
                    self.commit(jobs);
                    if closes {
                        return;
                    }
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
            heartbeats.tick(self);
            self.retain();
        }
    }

    fn commit(&mut self, mut jobs: Vec<Box<dyn Job>>) {
        let durable = jobs.iter().any(|job| job.durable());
        match self.attempt(&mut jobs) {
            Ok(Changed { appended, groups }) => {
                let synced = if durable { self.wal.sync() } else { Ok(()) };
                let synced = synced.map_err(|error| error.to_string());
                self.changed.appended.extend(appended);
                self.changed.groups.extend(groups);
                jobs.into_iter().for_each(|job| job.complete(synced.as_ref().copied().map_err(String::as_str)));
            }
            Err(error) if jobs.len() > 1 && !error.source.downcast_ref().is_some_and(log::is_locked) => {
                jobs.into_iter().for_each(|job| self.commit(vec![job]))
            }
            Err(error) => jobs.into_iter().for_each(|job| job.complete(Err(&error.to_string()))),
        }
    }

    /// Runs and commits work on the writer's own thread.
    pub(super) fn now<T: Send + 'static>(
        &mut self,
        work: impl FnMut(&mut LogTx<'_>) -> rusqlite::Result<T> + Send + 'static,
    ) -> Result<T, NotWritten> {
        let (job, mut answer) = ReplyJob::new(false, work, |done| done);
        self.commit(vec![Box::new(job)]);
        answer.try_recv().map_err(stopped)?
    }

    /// The connection that writes, opened again if need be.
    pub(super) fn connection(&mut self) -> Result<&mut Connection, TransportError> {
        match &mut self.connection {
            Some(connection) => Ok(connection),
            closed @ None => {
                self.connections += 1;
                Ok(closed.insert(log::open(&self.path)?))
            }
        }
    }

    /// The file's change counter, with the number of the connection that it is good for.
    pub(super) fn version(&mut self) -> Result<(u32, i64), Box<dyn std::error::Error>> {
        let version = self.connection()?.prepare_cached("PRAGMA data_version")?.query_row([], |row| row.get(0))?;
        Ok((self.connections, version))
    }

    /// One transaction.
    fn attempt(&mut self, jobs: &mut [Box<dyn Job>]) -> Result<Changed, TransportError> {
        let failed = |error: rusqlite::Error| TransportError::transient("writing to the log", error);
        self.connection()?;
        let Some(mut connection) = self.connection.take() else { return Ok(Changed::default()) };
        let result = self.transaction(&mut connection, jobs).map_err(failed);
        let clean = connection.is_autocommit() || connection.execute_batch("ROLLBACK").is_ok();
        if result.is_err() {
            self.topics.clear(); // some may have been rolled back
        }
        self.connection = clean.then_some(connection);
        result
    }

    fn transaction(&mut self, connection: &mut Connection, jobs: &mut [Box<dyn Job>]) -> rusqlite::Result<Changed> {
        connection.execute_batch("BEGIN IMMEDIATE")?;
        let mut open = LogTx { connection, topics: &mut self.topics, changed: Changed::default() };
        jobs.iter_mut().try_for_each(|job| job.run(&mut open))?;
        let changed = open.changed;
        connection.execute_batch("COMMIT")?;
        Ok(changed)
    }

    /// Deletes a batch of expired records, if that is due.
    fn retain(&mut self) {
        let began = Instant::now();
        if began < self.next_retention {
            return;
        }
        let (keep, mut wait) = (self.retention, RETAIN_EVERY);
        match self.now(move |log| retention::retain(log, keep)) {
            Ok(0) => {}
            Ok(removed) => {
                tracing::debug!(removed, "old records removed from the log");
                if removed >= retention::BATCH {
                    wait = began.elapsed() * RETAIN_SHARE;
                }
            }
            Err(error) => tracing::warn!(%error, "old records could not be removed from the log"),
        }
        self.next_retention = Instant::now() + wait;
    }
}

impl LogTx<'_> {
    /// Runs a statement; says how many rows it changed.
    pub(super) fn run(&self, sql: &str, values: impl rusqlite::Params) -> rusqlite::Result<usize> {
        self.connection.prepare_cached(sql)?.execute(values)
    }
}
