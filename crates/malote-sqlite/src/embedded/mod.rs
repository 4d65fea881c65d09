//! A durable log with consumer groups in one SQLite file: a transport that needs no broker.
//!
//! It connects services in one or more processes on one machine, with Kafka's guarantees: acknowledged records survive
//! a power cut, delivery is at least once and in order per key, and group members share partitions and take over from
//! each other.
//!
//! ```text
//!   publisher ─┐                              ┌── reports
//!   publisher ─┼─▶ queue ─▶ writer ──commit───┼── members of this process, from memory ──▶ next()
//!   acknowledge┘            (a thread)  │     └── other processes look for changes
//!                                       ▼                                  │
//!                                     file ──▶ reader (a thread) ──▶ members that are behind
//! ```
//!
//! One thread writes, and commits queued jobs together so that they share an fsync. Reports follow the commit, and
//! members in this process then get the records from memory. Other processes have their own writer; SQLite's write lock
//! serialises them, and each detects the others' commits by the file's change counter.

mod append;
mod claims;
mod control;
mod group_admin;
mod groups;
mod heartbeat;
mod log;
mod member;
mod members;
mod queue;
mod reader;
mod retention;
mod subscription;
mod writer;

use malote_core::{
    BoxFuture, Envelope, PartitionBacklog, PartitionLag, Publisher, Report, Reports, Subscription, TopicRetention,
    Transport, TransportError,
    internal::{
        PartitionOwner, Tracked,
        identity::{ClaimRegistry, TransportIdentity},
        positions::GroupAdmin,
    },
    wire,
};
use member::Member;
use std::{path::Path, sync::Arc, time::Duration};
use tokio::sync::{OnceCell, oneshot};

/// The embedded log. Clones share it.
#[derive(Clone)]
pub struct Embedded(Arc<LogInner>);

struct LogInner {
    settings: Builder,
    writer: queue::JobQueue,
    members: members::LocalMembers,
    /// Wrapped, so that `Embedded` stays unwind safe; a panic leaves the cell empty.
    identity: std::panic::AssertUnwindSafe<OnceCell<TransportIdentity>>,
}

/// How to open an [`Embedded`].
#[derive(Clone, Debug)]
pub struct Builder {
    partitions: u32,
    keep: Duration,
    lease: Duration,
    handover: Duration,
    largest: usize,
}

impl Default for Builder {
    fn default() -> Self {
        Self {
            partitions: 4,
            keep: Duration::from_secs(7 * 24 * 3600),
            lease: Duration::from_secs(3),
            handover: Duration::from_secs(60),
            largest: 1 << 20,
        }
    }
}

impl Builder {
    /// How many partitions a new topic gets; 4 by default. A topic that exists keeps its own.
    pub fn partitions(mut self, partitions: u32) -> Self {
        self.partitions = partitions.clamp(1, 1024);
        self
    }

    /// How long a record is kept after every group has acknowledged it; 7 days by default. A record
    /// that a group has not acknowledged is kept in any case.
    pub fn keep(mut self, keep: Duration) -> Self {
        self.keep = keep;
        self
    }

    /// Sets the session timeout of a group member, which sends three heartbeats in that time. Defaults to 3 s.
    pub fn lease(mut self, lease: Duration) -> Self {
        self.lease = lease.max(Duration::from_millis(30));
        self
    }

    /// Sets how long a member with unacknowledged records may keep a partition that was reassigned. Defaults to 60 s.
    pub fn handover(mut self, handover: Duration) -> Self {
        self.handover = handover;
        self
    }

    /// The largest record taken, in bytes of key, headers and payload together; 1 MiB by default.
    pub fn largest_record(mut self, bytes: usize) -> Self {
        self.largest = bytes;
        self
    }

    /// Opens the log, creating its file if necessary.
    pub async fn open(self, path: impl AsRef<Path>) -> Result<Embedded, TransportError> {
        let path = path.as_ref().to_owned();
        let doing = format!("opening the log {}", path.display());
        let opened = tokio::task::spawn_blocking(move || {
            let members = members::LocalMembers::default();
            let writer = writer::start(&path, &self, &members)?;
            Ok(Embedded(Arc::new(LogInner { settings: self, writer, members, identity: Default::default() })))
        });
        opened.await.map_err(|stopped| TransportError::transient(doing, stopped))?
    }
}

impl Embedded {
    /// Opens a log as [`Builder::default`] does.
    pub async fn open(path: impl AsRef<Path>) -> Result<Self, TransportError> {
        Builder::default().open(path).await
    }

    /// Opens a log with other settings.
    pub fn builder() -> Builder {
        Builder::default()
    }

    /// Waits until everything that was handed over so far is committed or reported, and closes the
    /// file for all clones. Its WAL goes away with that, unless the file is open elsewhere.
    pub async fn close(self) {
        self.0.writer.close().await;
    }

    /// Deletes a batch of expired records that every group has acknowledged, and returns their number. Also runs
    /// periodically by itself.
    pub async fn retain(&self) -> Result<u64, TransportError> {
        let keep = self.0.settings.keep;
        let removed = self.0.writer.ask(true, move |log| retention::retain(log, keep)).await;
        removed.map_err(|e| TransportError::transient("removing old records", e))
    }

    /// Deletes a retired group, so that it no longer retains records. Returns `false` if it does not exist.
    pub async fn forget_group(&self, group: &str) -> Result<bool, TransportError> {
        let name = group.to_owned();
        let forgotten = self.0.writer.ask(true, move |log| groups::forget(log, &name)).await;
        forgotten.map_err(|e| TransportError::transient(format!("deleting group {group:?}"), e))
    }
}

impl Transport for Embedded {
    fn system(&self) -> &'static str {
        "malote_embedded"
    }

    fn ensure<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async move {
            let (names, count) = (topics.to_vec(), self.0.settings.partitions);
            let ensured = self.0.writer.ask(true, move |log| {
                names.iter().try_for_each(|name| append::ensure_topic(log, name, count).map(drop))
            });
            ensured.await.map_err(|e| TransportError::transient("making topics", e))
        })
    }

    fn keeps<'a>(&'a self, _topics: &'a [String]) -> BoxFuture<'a, Result<TopicRetention, TransportError>> {
        // a group has acknowledged a record before its time begins to count
        Box::pin(std::future::ready(Ok(TopicRetention::For(self.0.settings.keep))))
    }

    fn unread<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionLag>>, TransportError>> {
        Box::pin(async move { Ok(self.waiting(group, topics).await?.map(PartitionBacklog::unread)) })
    }

    fn waiting<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionBacklog>>, TransportError>> {
        Box::pin(async move {
            let (name, topics) = (group.to_owned(), serde_json::json!(topics).to_string());
            let look = move |log: &mut writer::LogTx<'_>| groups::waiting(log, &name, &topics);
            let doing = |e| TransportError::transient(format!("reading the lag of group {group:?}"), e);
            self.0.writer.ask(false, look).await.map(Some).map_err(doing)
        })
    }

    fn owners<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionOwner>>, TransportError>> {
        Box::pin(async move {
            let (name, topics) = (group.to_owned(), serde_json::json!(topics).to_string());
            let owners = self.0.writer.ask(false, move |log| groups::owners(log, &name, &topics)).await;
            owners
                .map(Some)
                .map_err(|e| TransportError::transient(format!("listing the members of group {group:?}"), e))
        })
    }

    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        let publisher: Box<dyn Publisher> = Box::new(LogPublisher { log: self.clone() });
        Box::pin(async move { Ok(publisher) })
    }

    fn groups(&self) -> Option<&dyn GroupAdmin> {
        Some(&*self.0)
    }

    fn claims(&self) -> Option<&dyn ClaimRegistry> {
        Some(&*self.0)
    }

    fn subscribe<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        Box::pin(subscription::subscribe(self.0.clone(), Arc::new(Member::new(group, topics, false))))
    }

    fn subscribe_tracked<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Tracked, TransportError>> {
        Box::pin(async move {
            let member = Arc::new(Member::new(group, topics, true));
            let subscription = subscription::subscribe(self.0.clone(), member.clone()).await?;
            let tracked: Tracked = (subscription, Some(Arc::new(control::Control { inner: self.0.clone(), member })));
            Ok(tracked)
        })
    }
}

/// A publisher. The queue preserves the order of its calls.
struct LogPublisher {
    log: Embedded,
}

impl Publisher for LogPublisher {
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        Box::pin(async move {
            let size = batch.len();
            let records = batch.iter().map(|envelope| append::NewRecord::of(&envelope.topic, wire::encode(envelope)));
            let (reply, reports) = oneshot::channel();
            let job = append::Append::new(records.collect(), self.log.0.settings.largest, reply);
            self.log.0.writer.hand_over(job).await.map_err(|e| TransportError::transient("publishing", e))?;
            let reports: Reports = Box::pin(async move {
                let lost = || vec![Report::Unknown("the log's writer has stopped".into()); size];
                reports.await.unwrap_or_else(|_| lost())
            });
            Ok(reports)
        })
    }
}
