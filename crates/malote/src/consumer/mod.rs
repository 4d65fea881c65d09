//! The consumer: handles each record in a transaction of the service's store, and deduplicates through the inbox.
//!
//! ```text
//!   receive ──▶ route ──▶ run in a transaction ──▶ commit ──▶ acknowledge
//!                           │ any failure: ROLLBACK, and smaller chunks (core::isolation)
//!                           ▼
//!                         parked with its lane ──due──▶ retry ──▶ handled, parked again, or a dead letter
//! ```
//!
//! `receive.rs` takes records, has them routed (`route.rs`), and queues them by key (`shards.rs`). Six calls lead from its
//! loop to user code:
//!
//! | call | file | what it does |
//! |---|---|---|
//! | `run_batches` | `in_flight.rs` | gives each free shard a batch, which runs while the loop goes on |
//! | `commit_next` | `chunks.rs` | picks the next chunk of the batch, and repeats it until it commits |
//! | `transaction` | `transaction.rs` | BEGIN, inbox, handlers, writes, COMMIT |
//! | `run_sequence` | `sequence.rs` | one message after the other, with savepoints after a failure |
//! | `invoke` | `invoke.rs` | adds deadline, trace and metrics |
//! | `handle` | `../any_handler.rs` | decodes the event, and calls the service's `Handler` |
//!
//! What is committed is marked in `progress.rs`, and the loop acknowledges it. An effect leaves its batch for a lane
//! (`run_lane`), and joins the path at `commit_next`; `effects.rs` makes its call.
//!
//! Off that path: `failure.rs` (what becomes of a failed message), `retry/` (further attempts at parked ones), `batches.rs`
//! (batch handlers), `crash_tracking.rs` (records that kill the process) and `releases.rs` (types that only another release
//! of the service handles).

mod batches;
mod chunks;
mod crash_tracking;
mod effects;
mod failure;
mod in_flight;
mod invoke;
mod progress;
mod receive;
mod releases;
mod retry;
mod reused_ids;
mod route;
mod sequence;
mod shards;
#[cfg(all(test, feature = "sqlite"))]
mod standstill;
mod transaction;

pub(crate) use in_flight::BATCHES;
pub(crate) use retry::Retrier;

use crate::{Outbox, Timing, service::Service, supervise::Heartbeat};
use chrono::{DateTime, Utc};
use malote_core::{Causation, ProcessId, ServiceStore, Store, StoreError, TransportError, isolation::TransactionSize};
use releases::Releases;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, atomic::AtomicBool},
    time::{Duration, Instant},
};
use tokio::sync::{Notify, Semaphore};
use tokio_util::sync::CancellationToken;

/// The consumer of one service in one process.
pub(crate) struct Consumer<S: Store> {
    service: Arc<Service<S>>,
    outbox: Outbox<S>,
    process_id: ProcessId,
    heartbeat: Heartbeat,
    stop: CancellationToken,
    /// Wakes the retrier.
    parked: Arc<Notify>,
    /// Limits how many lanes are in flight.
    lane_permits: Semaphore,
    /// Lets one crash suspect run at a time, so that the next crash names its cause.
    suspect_permit: Semaphore,
    transaction_size: Mutex<TransactionSize>,
    /// Whether transactions have conflicted since the last batch ended.
    had_conflict: AtomicBool,
    releases: Releases,
}

impl<S: ServiceStore> Consumer<S> {
    pub(crate) fn new(
        service: Arc<Service<S>>,
        process_id: ProcessId,
        heartbeat: Heartbeat,
        parked: Arc<Notify>,
    ) -> Self {
        let (outbox, stop) = (service.outbox(), heartbeat.stop().clone());
        let (lane_permits, suspect_permit) =
            (Semaphore::new(service.settings.effects.min(Semaphore::MAX_PERMITS)), Semaphore::new(1));
        let (transaction_size, had_conflict, releases) = Default::default();
        Self {
            service,
            outbox,
            process_id,
            heartbeat,
            stop,
            parked,
            lane_permits,
            suspect_permit,
            transaction_size,
            had_conflict,
            releases,
        }
    }

    /// Runs until stopped; an error of the transport ends it, and its supervisor starts it again.
    pub(crate) async fn run(&self) -> Result<(), TransportError> {
        if self.announce_release().await.is_break() {
            return Ok(());
        }
        let topics = self.service.topology().topics();
        let joining = self.service.transport.subscribe(&self.service.name, &topics);
        let Some(subscription) = self.stop.run_until_cancelled(joining).await else { return Ok(()) };
        let mut subscription = subscription?;
        self.heartbeat.working();
        let ended = self.receive(&mut *subscription).await;
        subscription.close().await;
        // if this fails, the next owner only treats the first records as crash suspects
        let _ = self.service.store.give_back(&self.service.name, self.process_id).await;
        ended
    }

    /// Resolves when the grace period of a shutdown is over.
    async fn shutdown_deadline(&self) {
        self.stop.cancelled().await;
        tokio::time::sleep(self.heartbeat.time_to_finish().min(self.timing().handler_grace)).await;
    }

    fn timing(&self) -> &Timing {
        &self.service.settings.timing
    }

    /// The time, for measuring how long a transaction takes.
    fn tx_time(&self) -> Instant {
        (self.timing().tx_clock)()
    }

    fn transaction_size(&self) -> MutexGuard<'_, TransactionSize> {
        self.transaction_size.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn begin(&self) -> Result<S::Tx, StoreError> {
        self.begin_within(Duration::MAX).await
    }

    /// Begins a transaction whose statements time out after `limit`, or after the longest handler deadline.
    async fn begin_within(&self, limit: Duration) -> Result<S::Tx, StoreError> {
        let limit = self.service.longest().max(self.timing().min_statement_timeout).min(limit);
        let begun = self.service.store.begin_bounded(self.outbox.sealer(Causation::default()), limit);
        // waiting for SQLite's write lock is no stall
        self.heartbeat.idle(begun).await
    }

    fn count_committed(&self, handled: u64, duplicates: u64) {
        let name = self.service.name.to_string();
        metrics::counter!("malote_duplicates_total", "consumer" => name.clone()).increment(duplicates);
        metrics::counter!("malote_consumed_total", "consumer" => name).increment(handled);
    }

    fn now(&self) -> DateTime<Utc> {
        self.outbox.clock().now()
    }
}
