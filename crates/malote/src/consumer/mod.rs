//! The consumer: handles each record in a transaction of the service's store, and deduplicates through the inbox.
//!
//! ```text
//!   receive ──▶ route ──▶ run in a transaction ──▶ commit ──▶ save the offset ──▶ acknowledge
//!                           │ any failure: ROLLBACK, and smaller transactions (core::isolation)
//!                           ▼
//!                         parked with its lane ──due──▶ retry ──▶ handled, parked again, or a dead letter
//! ```
//!
//! A *fetch* is what one receive returns. `receive.rs` has it routed (`route.rs`), and queues its messages by key in *shards*
//! (`shards.rs`). A shard runs one *transaction* at a time: the messages that commit together. Under load it waits briefly
//! for more of them (`../gathering.rs`). Six calls lead from the receive loop to user code:
//!
//! | call | file | what it does |
//! |---|---|---|
//! | `run_shards` | `in_flight.rs` | begins a transaction in each free shard, which runs while the loop goes on |
//! | `commit_next` | `commit.rs` | picks the messages of the next transaction, and repeats it until it commits |
//! | `transaction` | `transaction.rs` | BEGIN, inbox, handlers, writes, COMMIT |
//! | `run_handlers` | `handlers.rs` | one message after the other, with savepoints after a failure |
//! | `invoke` | `invoke.rs` | adds deadline, trace and metrics |
//! | `handle` | `../any_handler.rs` | decodes the event, and calls the service's `Handler` |
//!
//! What is committed is marked in `progress.rs`, saved in `offsets/`, and then acknowledged by the loop. An effect leaves
//! its shard for `effect_queue.rs`; `effects.rs` makes its call, and `effect_results.rs` joins the path at `transaction`.
//!
//! Off that path: `failure.rs` (what becomes of a failed message), `retry/` (further attempts at parked ones), `batches.rs`
//! (batch handlers), `pushes.rs` (the effects of a sidecar), `crash_tracking.rs` (records that kill the process) and
//! `releases.rs` (types that only another release of the service handles).

mod batches;
mod commit;
mod crash_tracking;
mod effect_queue;
mod effect_results;
mod effects;
mod encoding;
mod failure;
mod handlers;
mod in_flight;
mod invoke;
mod offsets;
mod progress;
mod pushes;
mod receive;
mod releases;
mod retired;
mod retry;
mod reused_ids;
mod route;
mod shards;
#[cfg(all(test, feature = "sqlite"))]
mod standstill;
mod transaction;

pub(crate) use in_flight::MAX_FETCHES;
pub(crate) use releases::ANNOUNCE_INTERVAL;
pub(crate) use retry::Retrier;

use crate::{Outbox, Timing, gathering::Gathering, service::Service, supervise::Heartbeat};
use chrono::{DateTime, Utc};
use malote_core::{
    Causation, ProcessId, ServiceStore, Store, StoreError, TransportError, internal::Tracked,
    isolation::TransactionSize,
};
use offsets::Tracker;
use receive::Ended;
use releases::Releases;
use retired::FormerTypes;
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
    /// Limits how many calls run at once.
    effect_permits: Semaphore,
    /// Limits how many pushes are between their check and their record.
    push_permits: Semaphore,
    call_checks: effects::CallChecks,
    /// A moving average of how long recording an effect's result takes.
    record_time: Mutex<Duration>,
    /// Whether each such result has a transaction to itself.
    records_alone: AtomicBool,
    /// Lets one crash suspect run at a time, so that the next crash names its cause.
    suspect_permit: Semaphore,
    transaction_size: Mutex<TransactionSize>,
    gathering: Mutex<Gathering>,
    /// Whether transactions have conflicted since a shard last finished its work.
    had_conflict: AtomicBool,
    releases: Releases,
    former_types: FormerTypes,
    /// The offsets of the current subscription, if store and transport can track them.
    tracker: Mutex<Option<Arc<Tracker>>>,
}

impl<S: ServiceStore> Consumer<S> {
    pub(crate) fn new(
        service: Arc<Service<S>>,
        process_id: ProcessId,
        heartbeat: Heartbeat,
        parked: Arc<Notify>,
    ) -> Self {
        let (outbox, stop) = (service.outbox(), heartbeat.stop().clone());
        let effects = service.settings.effects;
        let [effect_permits, push_permits, suspect_permit] =
            [effects, effects.saturating_add(pushes::max_ahead(&service)), 1]
                .map(|permits| Semaphore::new(permits.min(Semaphore::MAX_PERMITS)));
        let (call_checks, record_time, transaction_size, had_conflict, releases, tracker) = Default::default();
        Self {
            service,
            outbox,
            process_id,
            heartbeat,
            stop,
            parked,
            effect_permits,
            push_permits,
            call_checks,
            record_time,
            records_alone: AtomicBool::new(false),
            suspect_permit,
            transaction_size,
            gathering: Mutex::default(),
            had_conflict,
            releases,
            former_types: FormerTypes::default(),
            tracker,
        }
    }

    /// Runs until stopped; an error of the transport ends it, and its supervisor starts it again.
    pub(crate) async fn run(&self) -> Result<(), TransportError> {
        if self.announce_release().await.is_break() {
            return Ok(());
        }
        let topics = self.service.topology().topics();
        loop {
            let Some(subscribed) = self.stop.run_until_cancelled(self.subscribe(&topics)).await else { return Ok(()) };
            let (mut subscription, control) = subscribed?;
            let ended = Box::pin(self.receive(&mut *subscription, control)).await;
            self.heartbeat.idle(subscription.close()).await;
            // if this fails, the next owner only treats the first records as crash suspects
            let _ = self.service.store.give_back(&self.service.name, self.process_id).await;
            if ended? == Ended::Stopped {
                return Ok(());
            }
        }
    }

    async fn subscribe(&self, topics: &[String]) -> Result<Tracked, TransportError> {
        let Service { name, store, transport, .. } = &*self.service;
        match store.internal() {
            Some(_) => transport.subscribe_tracked(name, topics).await,
            None => Ok((transport.subscribe(name, topics).await?, None)),
        }
    }

    /// Reports progress, and readiness unless the consumer cannot receive.
    fn working(&self) {
        match self.tracker().is_none_or(|tracker| tracker.is_receiving()) {
            true => self.heartbeat.working(),
            false => self.heartbeat.advanced(),
        }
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

    fn gathering(&self) -> MutexGuard<'_, Gathering> {
        self.gathering.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn record_time(&self) -> MutexGuard<'_, Duration> {
        self.record_time.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn begin(&self) -> Result<S::Tx, StoreError> {
        self.begin_within(Duration::MAX).await
    }

    /// Begins a transaction whose statements time out after `limit`, or after the longest handler deadline.
    async fn begin_within(&self, limit: Duration) -> Result<S::Tx, StoreError> {
        let limit = self.service.longest().max(self.timing().min_statement_timeout).min(limit);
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

    fn count_committed(&self, handled: u64, duplicates: u64) {
        let name = self.service.name.to_string();
        metrics::counter!("malote_duplicates_total", "consumer" => name.clone()).increment(duplicates);
        metrics::counter!("malote_consumed_total", "consumer" => name).increment(handled);
    }

    fn now(&self) -> DateTime<Utc> {
        self.outbox.clock().now()
    }
}
