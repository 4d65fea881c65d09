//! The delivery engine: handles each record in a transaction of the service's store, and deduplicates through the inbox.
//!
//! ```text
//!   transport ──┐                                                       ┌─▶ handled ─▶ offset saved, acknowledged
//!               ├─▶ scheduler ──▶ executor ──▶ target ──▶ settle, COMMIT ┼─▶ a dead letter
//!   due lanes ──┘                                                       └─▶ parked in its lane
//! ```
//!
//! First attempts and retries take the same path:
//!
//! | folder | what it does |
//! |---|---|
//! | `source/` | receives records, or claims parked messages; each source is a task with its own [`Consumer`] |
//! | `schedule/` | queues messages by key, and starts a *step* when the limits allow it |
//! | `execute/` | runs a step: the call, if there is one, and a transaction, which is repeated until it commits |
//! | `targets/` | calls user code: a handler, a batch handler, an effect, or a sidecar's application |
//!
//! The decisions are in [`malote_core::internal::delivery`]. `engine.rs` has what both tasks share, `message.rs` a message and
//! its state, and `store.rs` the store's capabilities. `releases.rs` and `retired.rs` deal with types that have no handler here.

mod encoding;
mod engine;
mod execute;
mod message;
mod presence;
mod releases;
#[cfg(all(test, feature = "sqlite"))]
mod restarts;
mod retired;
mod routes;
mod schedule;
mod source;
#[cfg(all(test, feature = "sqlite"))]
mod standstill;
mod store;
mod targets;

pub(crate) use engine::Engine;
pub(crate) use releases::ANNOUNCE_INTERVAL;
pub(crate) use source::MAX_FETCHES;

use crate::{context::ServiceContext, health::supervise::Heartbeat, lock::lock, outbox::Outbox, time::timing::Timing};
use chrono::{DateTime, Utc};
use execute::{CallChecks, Measurements};
use malote_core::{
    Causation, ServiceStore, Store, StoreError,
    internal::{delivery::Origin, positions::Positions},
};
use releases::Releases;
use retired::FormerTypes;
use schedule::TaskPermits;
use source::Tracker;
use std::{
    sync::{Arc, Mutex, MutexGuard},
    time::{Duration, Instant},
};
use tokio_util::sync::CancellationToken;

/// One run of a task that delivers the messages of one source.
pub(crate) struct Consumer<S: Store> {
    engine: Arc<Engine<S>>,
    service: Arc<ServiceContext<S>>,
    origin: Origin,
    outbox: Outbox<S>,
    heartbeat: Heartbeat,
    stop: CancellationToken,
    permits: TaskPermits,
    call_checks: CallChecks,
    measurements: Mutex<Measurements>,
    releases: Releases,
    former_types: FormerTypes,
    positions: Mutex<Positions>,
    formats: source::TopicFormats,
    /// The offsets of the current subscription, if store and transport can track them.
    tracker: Mutex<Option<Arc<Tracker>>>,
}

impl<S: ServiceStore> Consumer<S> {
    pub(crate) fn new(engine: Arc<Engine<S>>, origin: Origin, heartbeat: Heartbeat) -> Self {
        Self {
            service: engine.service.clone(),
            origin,
            outbox: engine.service.outbox(),
            stop: heartbeat.stop().clone(),
            heartbeat,
            permits: TaskPermits::new(origin, engine.capabilities.transactions),
            call_checks: CallChecks::default(),
            measurements: Mutex::default(),
            releases: Releases::default(),
            former_types: FormerTypes::default(),
            positions: Mutex::default(),
            formats: Default::default(),
            tracker: Mutex::default(),
            engine,
        }
    }

    /// Resolves when the grace period of a shutdown is over.
    async fn shutdown_deadline(&self) {
        self.stop.cancelled().await;
        let limit = self.timing().handler_grace;
        let _ = tokio::time::timeout(limit, async {
            self.heartbeat.drained().await;
            tokio::time::sleep(self.heartbeat.time_to_finish()).await;
        })
        .await;
    }

    /// Resolves a little before [`shutdown_deadline`](Self::shutdown_deadline).
    async fn shutdown_nears(&self) {
        self.stop.cancelled().await;
        self.heartbeat.drained().await;
        tokio::time::sleep(self.heartbeat.time_to_finish() / 2).await;
    }

    fn timing(&self) -> &Timing {
        &self.service.settings.timing
    }

    /// The time, for measuring how long a transaction takes.
    fn tx_time(&self) -> Instant {
        (self.timing().tx_clock)()
    }

    fn measurements(&self) -> MutexGuard<'_, Measurements> {
        lock(&self.measurements)
    }

    async fn begin(&self) -> Result<S::Tx, StoreError> {
        self.begin_within(self.statement_timeout(&[])).await
    }

    /// Begins a transaction whose statements time out after `limit`.
    async fn begin_within(&self, limit: Duration) -> Result<S::Tx, StoreError> {
        let mut is_first = true;
        loop {
            self.check_offsets_if_due().await?;
            let asked = Instant::now();
            let begun = self.service.store.begin_bounded(self.outbox.sealer(Causation::default()), limit);
            // waiting for SQLite's write lock is no stall
            let tx = self.heartbeat.idle(begun).await?;
            // A long wait for a connection may have spanned a failover. The check needs a connection of its own.
            if !(std::mem::take(&mut is_first) && asked.elapsed() > self.timing().offset_check && self.can_fail_over())
            {
                return Ok(tx);
            }
        }
    }

    /// The longest handler deadline. After a request without a response, a statement may have to wait for the application's
    /// transaction, which has the deadline of its own type.
    fn statement_timeout(&self, messages: &[message::RoutedMessage<'_, S>]) -> Duration {
        let unanswered = messages.iter().filter(|message| message.may_still_run());
        let own = unanswered.map(|message| self.service.policy(message.kind()).deadline);
        own.fold(self.service.longest_transaction().max(self.timing().min_statement_timeout), Duration::max)
    }

    fn now(&self) -> DateTime<Utc> {
        self.outbox.clock().now()
    }
}
