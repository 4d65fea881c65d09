//! The relay: moves rows from the outbox to the transport, in order and at least once.
//!
//! ```text
//!                              ┌──▶ sender of topic a ┐
//!   take the lease ──▶ read ──▶┤──▶ sender of topic b ├──▶ reports ──▶ save the cursor ─┐
//!        ▲              ▲      └──▶ …                 ┘    (in doubt: read again)       │
//!        │              └─── next rows are read while these are sent ───────────────────┘
//!        └── lost it (fenced), or the lease is another's
//! ```
//!
//! One relay is active per outbox, whatever its name; the others stand by, and take over when its lease ends.
//! [`malote_core::relay::SendScheduler`] decides what to read, what is settled, which gaps close, and which rows wait
//! for their sender. `position.rs` checks each read and save against the database, and
//! `checkpoint.rs` the cursor against the PostgreSQL log.
//!
//! The loop in `leader.rs` leads a row through these:
//!
//! | call | file | what it does |
//! |---|---|---|
//! | `read_if_due` | `reads.rs` | takes the rows that commits have handed over, or reads the outbox |
//! | `on_read`, `dispatch_ready` | `leader.rs` | asks the scheduler, and passes the row on while the lease is certain |
//! | `send` | `topic_senders.rs` | puts it into the channel of its topic's sender, a task of its own |
//! | `publish_batch` | `sender.rs` | hands it to the transport; its report comes back by a channel |
//! | `on_sender_event` | `leader.rs` | tells the scheduler that it is stored |
//! | `save_if_due` | `cursor.rs` | saves the cursor, and renews the lease |

mod adopted;
mod checkpoint;
mod counters;
mod cursor;
mod dead_letters;
mod formats;
mod leader;
mod notifications;
pub(crate) mod poll_interval;
mod position;
mod reads;
mod sender;
mod signer;
mod store_task;
#[cfg(all(test, feature = "sqlite"))]
mod tests;
mod topic_senders;
mod upkeep;

use crate::{context::ServiceContext, health::supervise::Heartbeat, identity::this_process, outbox::Outbox};
pub use adopted::AdoptedRelay;
use counters::Counters;
use leader::End;
use malote_core::{
    Causation, Failure, Lease, LeaseOutcome, ProcessId, Store, StoreError, TransportError, inspect::LeaderProcess,
};
pub(crate) use position::Position;
use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

/// Moves the outbox of one service, when it holds the lease.
pub(crate) struct Relay<S: Store> {
    service: Arc<ServiceContext<S>>,
    outbox: Outbox<S>,
    position: Position<S>,
    process_id: ProcessId,
    heartbeat: Heartbeat,
    stop: CancellationToken,
    counters: Counters,
}

/// Why a relay cannot go on.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub(crate) enum RelayError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Transport(#[from] TransportError),
    #[error(
        "the outbox's positions have gone back: {0}. Publishing is stopped so that no event is skipped. To continue, run \
         `malote relay reset`"
    )]
    PositionsWentBack(String),
}

impl<S: Store> Relay<S> {
    pub(crate) fn new(
        service: Arc<ServiceContext<S>>,
        position: Position<S>,
        process_id: ProcessId,
        heartbeat: Heartbeat,
    ) -> Self {
        let (outbox, stop) = (service.outbox(), heartbeat.stop().clone());
        let counters = Counters::new(service.name.clone(), outbox.sealer(Causation::default()).clock);
        Self { service, outbox, position, process_id, heartbeat, stop, counters }
    }

    /// Runs until stopped. Stands by while another holds the lease.
    pub(crate) async fn run(&self) -> Result<(), RelayError> {
        let settings = &self.service.settings;
        let mut is_takeover = false;
        while !self.stop.is_cancelled() {
            self.heartbeat.advanced();
            let asked = tokio::time::Instant::now();
            match self.service.store.take_lease(&self.service.name, self.process_id, settings.lease).await? {
                LeaseOutcome::Theirs(left) => {
                    self.position.stand_by(&self.service.name).await?;
                    self.heartbeat.standby();
                    is_takeover = true;
                    self.counters.leads(false);
                    let wait = left.clamp(Duration::from_millis(50), settings.lease / 2);
                    self.pause(wait.min(settings.timing.standby_poll)).await;
                }
                LeaseOutcome::Mine { lease, cursor, last } => {
                    let (service, epoch, high) = (&self.service.name, lease.epoch, cursor.high);
                    if !self.position.resume(service, &cursor, last).await? {
                        continue;
                    }
                    let (producer, cursor) = match self.stop.run_until_cancelled(self.begin_session(cursor)).await {
                        // a session that began after the lease had ended could displace that of the next leader
                        Some(Ok((Some(_), _))) if asked.elapsed() >= settings.lease => continue,
                        Some(Ok(begun)) => begun,
                        ended => {
                            self.release_lease(&lease).await;
                            return ended.transpose().map(drop);
                        }
                    };
                    match std::mem::replace(&mut is_takeover, true) {
                        true => tracing::info!(%service, epoch, high, "this process now publishes the outbox"),
                        false => tracing::debug!(%service, epoch, high, "this process now publishes the outbox"),
                    }
                    self.counters.leads(true);
                    let ended = tokio::select! {
                        ended = self.lead(&lease, cursor, producer, asked) => ended,
                        never = self.record_leader(&lease) => match never {},
                    };
                    self.counters.leads(false);
                    match ended {
                        Ok(End::Stopped) => self.release_lease(&lease).await,
                        Ok(End::SessionEnded) => {
                            tracing::warn!(%service, "the log may have lost records; comparing the cursor with its checkpoint");
                            self.release_lease(&lease).await;
                        }
                        Ok(End::Fenced) => {
                            self.counters.fenced();
                            tracing::warn!(%service, epoch, "lost the relay's lease: another process has it, or the database has changed");
                            // if that is an earlier release, this process still holds the lease under its own name
                            self.release_lease(&lease).await;
                        }
                        Err(error) => {
                            self.release_lease(&lease).await;
                            return Err(error);
                        }
                    }
                }
            }
        }
        Ok(())
    }

    /// Nothing waits for this.
    async fn record_leader(&self, lease: &Lease) -> Infallible {
        let process = LeaderProcess { only_relay: self.service.settings.only_relay, ..this_process() };
        let recorded = self.service.store.keep_settings(LeaderProcess::PREFIX, &process.settings(lease.epoch)).await;
        if let Err(error) = recorded {
            tracing::debug!("could not record the relay's leader: {}", Failure::from(error));
        }
        if !self.service.transport.keeps_checkpoints() {
            // after a return to the log, its old checkpoint would otherwise cause duplicates and an incident
            let _ = self.service.store.keep_settings(checkpoint::OUTBOX_ID, &[]).await;
        }
        std::future::pending().await
    }

    async fn pause(&self, wait: Duration) {
        self.stop.run_until_cancelled(tokio::time::sleep(wait)).await;
    }

    /// Spares a standby the wait for the lease to expire.
    async fn release_lease(&self, lease: &Lease) {
        if let Err(error) = self.service.store.release_lease(lease).await {
            tracing::debug!("could not release the relay's lease, so it is left to expire: {}", Failure::from(error));
        }
    }
}
