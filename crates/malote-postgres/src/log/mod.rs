//! A log with consumer groups in PostgreSQL: a transport for services on any number of machines, without a broker.
//!
//! ```text
//!   publisher.rs ── append ──▶ batch ◀───────────────────── read ─── member/ ──▶ next()
//!        └─ after the commit: NOTIFY with the new end offsets ──────────▲ │
//!   producer.rs ──▶ checkpoint        heartbeat, group_offset ◀── poll ───┘      groups.rs ──▶ assignment
//! ```
//!
//! `sql/log/*_tables.sql` explain the tables, and docs/design/transports.md the design.

mod admin;
mod builder;
mod call;
mod claims;
mod database;
mod group_admin;
mod groups;
mod member;
pub(crate) mod migrate;
mod producer;
mod publisher;
mod readers;
mod receipts;
mod retention;
mod state;
mod topics;

pub use admin::{GroupStatus, LogStatus, TopicStatus};
pub use builder::LogBuilder;

use crate::store::micros;
use database::Database;
use malote_core::{
    BoxFuture, PartitionBacklog, PartitionLag, Publisher, Subscription, TopicRetention, Transport, TransportError,
    inspect::Finding,
    internal::{
        PartitionOwner, Producer, ReceiptIssuer, Tracked, diagnosis::LogState, identity::ClaimRegistry,
        positions::GroupAdmin,
    },
};
use std::{
    sync::{Arc, Once},
    time::Duration,
};

/// The PostgreSQL log. Cheap to clone; clones share the connections.
///
/// ```no_run
/// # async fn f() -> Result<(), malote_core::TransportError> {
/// # use malote_postgres::Log;
/// let log = Log::connect("postgres://ledger@localhost/events").await?;
/// log.migrate().await?;
/// # Ok(())
/// # }
/// ```
#[derive(Clone)]
pub struct Log(Arc<LogInner>);

struct LogInner {
    database: Database,
    settings: Settings,
    topics: topics::Topics,
    receipts: receipts::LastReceipts,
    retention_task: Once,
}

#[derive(Clone, Copy)]
struct Settings {
    partitions: u32,
    lease: Duration,
    handover: Duration,
    largest: usize,
}

impl Settings {
    fn lease_millis(&self) -> i64 {
        (micros(self.lease) / 1e3) as i64
    }
}

impl Log {
    /// Connects with the default settings of [`builder`](Self::builder).
    ///
    /// # Errors
    /// See [`LogBuilder::connect`].
    pub async fn connect(url: &str) -> Result<Self, TransportError> {
        Self::builder(url).connect().await
    }

    /// Returns a builder for other settings. The URL is that of a [store](crate::Builder::new), and may also have the
    /// parameters `log_schema` and `partitions`, which take precedence over the builder's settings.
    pub fn builder(url: impl Into<String>) -> LogBuilder {
        LogBuilder::new(url.into())
    }

    /// Processes that publish or consume share the work of retention. Those that only look do none.
    fn start_retention(&self) {
        self.0.retention_task.call_once(|| drop(tokio::spawn(retention::run(Arc::downgrade(&self.0)))));
    }
}

impl Transport for Log {
    fn system(&self) -> &'static str {
        "malote_postgres"
    }

    fn ensure<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(self.0.ensure(topics))
    }

    fn keeps<'a>(&'a self, _topics: &'a [String]) -> BoxFuture<'a, Result<TopicRetention, TransportError>> {
        // with a margin, because deletion can fall behind
        Box::pin(async move { Ok(TopicRetention::For(self.0.retention_state().await?.retention.mul_f64(1.5))) })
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
        Box::pin(async move { self.0.backlog(group, topics).await.map(Some) })
    }

    fn owners<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionOwner>>, TransportError>> {
        Box::pin(async move { self.0.owners(group, topics).await.map(Some) })
    }

    fn doctor<'a>(
        &'a self,
        _group: &'a str,
        _consumed: &'a [String],
        _published: &'a [String],
        _placements: Option<&'a malote_core::internal::StoredPlacements>,
    ) -> BoxFuture<'a, Result<Vec<Finding>, TransportError>> {
        Box::pin(async move { Ok(self.status().await?.findings) })
    }

    fn log_state(&self) -> BoxFuture<'_, Result<Option<LogState>, TransportError>> {
        Box::pin(async move { self.0.state().await.map(Some) })
    }

    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        self.start_retention();
        Box::pin(async move { Ok(publisher::start(self.0.clone(), None)) })
    }

    fn keeps_checkpoints(&self) -> bool {
        true
    }

    fn producer(&self, outbox: i64) -> BoxFuture<'_, Result<Arc<dyn Producer>, TransportError>> {
        self.start_retention();
        Box::pin(producer::begin(self.0.clone(), outbox))
    }

    fn receipts(&self) -> Option<&dyn ReceiptIssuer> {
        Some(&*self.0)
    }

    fn groups(&self) -> Option<&dyn GroupAdmin> {
        Some(self)
    }

    fn claims(&self) -> Option<&dyn ClaimRegistry> {
        Some(&*self.0)
    }

    fn subscribe<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        self.start_retention();
        Box::pin(async move { Ok(member::subscribe(self.0.clone(), group, topics, false).await?.0) })
    }

    fn subscribe_tracked<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Tracked, TransportError>> {
        self.start_retention();
        Box::pin(member::subscribe(self.0.clone(), group, topics, true))
    }
}
