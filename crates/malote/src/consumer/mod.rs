//! From the transport to the effect, once.
//!
//! ```text
//!   receive ──▶ route ──▶ run in a transaction ──▶ commit ──▶ acknowledge
//!                           │ any failure: ROLLBACK, and smaller runs (core::isolation)
//!                           ▼
//!                         parked with its lane ──due──▶ retry ──▶ handled, parked again, or a dead letter
//! ```
//!
//! To read in this order:
//!
//! | file | what |
//! |---|---|
//! | `receive.rs` | the loop: records come, and are acknowledged when they are done |
//! | `route.rs` | what a record is for |
//! | `parallel.rs` | the transactions of a batch, of a backlog several at once |
//! | `transaction.rs` | BEGIN … COMMIT for a run of messages |
//! | `savepoints.rs` | the messages of a transaction, one after the other |
//! | `invoke.rs` | the call of user code |
//! | `failure.rs` | what a failure means, and what becomes of the message |
//! | `retry/` | the next attempts at what is parked |
//!
//! Beside them: `batches.rs` (handlers of many messages), `effects.rs` (calls to the outside) and `in_flight.rs` (which are under way while the next batches come),
//! `progress.rs` (what may be acknowledged), `crash_tracking.rs` (records that kill the process), `releases.rs` (types that
//! only another release of the service handles).
//!
//! A second delivery finds its inbox row and does nothing. So a record may come twice and takes effect once.

mod batches;
mod crash_tracking;
mod effects;
mod failure;
mod in_flight;
mod invoke;
mod parallel;
mod progress;
mod receive;
mod releases;
mod retry;
mod route;
mod savepoints;
mod transaction;

pub(crate) use in_flight::BATCHES;
pub(crate) use retry::Retrier;

use crate::{Outbox, service::Service, supervise::Heartbeat};
use chrono::{DateTime, Utc};
use malote_core::{
    Cause, ProcessId, ServiceStore, Store, StoreError, TransportError, isolation::TransactionSize, parallel::Parallel,
};
use releases::Releases;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError, atomic::AtomicBool},
    time::Duration,
};
use tokio::sync::{Notify, Semaphore};
use tokio_util::sync::CancellationToken;

/// How long a statement may take in any case: those of a whole batch are longer than a handler's.
const STATEMENT: Duration = Duration::from_secs(5);

/// Handles what comes for one service in one process.
pub(crate) struct Consumer<S: Store> {
    service: Arc<Service<S>>,
    outbox: Outbox<S>,
    who: ProcessId,
    heartbeat: Heartbeat,
    stop: CancellationToken,
    /// Told when something was parked.
    parked: Arc<Notify>,
    /// One for each lane that may be at work.
    places: Semaphore,
    /// Whoever deals with what may have killed a process has it.
    alone: Semaphore,
    share: Mutex<TransactionSize>,
    parallel: Mutex<Parallel>,
    /// Whether a transaction met another one since this was asked last.
    met: AtomicBool,
    releases: Releases,
}

impl<S: ServiceStore> Consumer<S> {
    pub(crate) fn new(service: Arc<Service<S>>, who: ProcessId, heartbeat: Heartbeat, parked: Arc<Notify>) -> Self {
        let (outbox, stop) = (service.outbox(), heartbeat.stop().clone());
        let (places, alone) = (Semaphore::new(service.settings.effects.min(Semaphore::MAX_PERMITS)), Semaphore::new(1));
        let (share, parallel, met, releases) = Default::default();
        Self { service, outbox, who, heartbeat, stop, parked, places, alone, share, parallel, met, releases }
    }

    /// Runs until stopped; an error of the transport ends it, and its supervisor starts it again.
    pub(crate) async fn run(&self) -> Result<(), TransportError> {
        if self.announce_release().await.is_break() {
            return Ok(());
        }
        let topics = self.service.flow().topics();
        let joining = self.service.transport.subscribe(&self.service.name, &topics);
        let Some(subscription) = self.stop.run_until_cancelled(joining).await else { return Ok(()) };
        let mut subscription = subscription?;
        self.heartbeat.working();
        let ended = self.receive(&mut *subscription).await;
        subscription.close().await;
        // nothing is under way any more; if this fails, whoever comes next is careful for nothing
        let _ = self.service.store.give_back(&self.service.name, self.who).await;
        ended
    }

    /// Resolves when what was told to stop has to be done.
    async fn time_is_up(&self) {
        self.stop.cancelled().await;
        tokio::time::sleep(self.heartbeat.time_to_finish()).await;
    }

    /// How many messages share a transaction by now.
    fn share(&self) -> MutexGuard<'_, TransactionSize> {
        self.share.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn begin(&self) -> Result<S::Tx, StoreError> {
        self.begin_within(Duration::MAX).await
    }

    /// A transaction of which no statement outlasts `most`, nor the longest that a handler may take.
    async fn begin_within(&self, most: Duration) -> Result<S::Tx, StoreError> {
        let most = self.service.longest().max(STATEMENT).min(most);
        let begun = self.service.store.begin_bounded(self.outbox.sealer(Cause::default()), most);
        // where one transaction writes at a time, many may have their turn before
        self.heartbeat.idle(begun).await
    }

    /// Counts what has been committed.
    fn count(&self, handled: u64, duplicates: u64) {
        let name = self.service.name.to_string();
        metrics::counter!("malote_duplicates_total", "consumer" => name.clone()).increment(duplicates);
        metrics::counter!("malote_consumed_total", "consumer" => name).increment(handled);
    }

    fn now(&self) -> DateTime<Utc> {
        self.outbox.clock().now()
    }
}
