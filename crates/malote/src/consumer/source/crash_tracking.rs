//! Finds records that crash their process, at no cost while nothing crashes.
//!
//! Only unacknowledged records can have been in flight at a crash, and a partition delivers those first. So when its previous
//! owner did not stop cleanly, its first records are suspects.
//!
//! ```text
//!   suspect ── together, each run counted before it begins ──▶ ended: no suspect any more
//!                   └─ the process dies ─▶ isolated ── alone, counted ──▶ ended, or crashed too often: dead letter
//! ```
//!
//! Few crashes are caused by a record, so suspects run together, for one more commit to count them. Only those that were in
//! flight at a second crash run alone.
//!
//! The previous owner may also be frozen, with an open transaction that locks the inbox rows it has written. The new owner
//! asks which records those are; only their keys wait.

use crate::consumer::{
    Consumer,
    execute::ExecutionError,
    message::{RoutedMessage, Suspicion},
};
use malote_core::{Delivery, Envelope, ProcessId, RecordOffset, ServiceStore, StoreError, Transaction};
use std::{
    collections::{BTreeMap, HashMap},
    ops::ControlFlow,
};
use uuid::Uuid;

/// The partitions from which records have come, by topic and number.
#[derive(Default)]
pub(in crate::consumer) struct OwnedPartitions {
    owned: HashMap<(String, i32), OwnedPartition>,
    crash_logged: bool,
}

struct OwnedPartition {
    assignment: u64,
    /// How many of the records to come are still suspect.
    suspects: usize,
    /// The last suspect offset. It cannot be computed from a count, because a log may have gaps.
    last: i64,
}

impl OwnedPartitions {
    /// The partitions of these deliveries whose assignment is new, with that assignment.
    fn newly_assigned(&self, deliveries: &[Delivery]) -> BTreeMap<(String, i32), u64> {
        let places = deliveries.iter().map(|Delivery { place, .. }| (&place.topic, place.partition, place.assignment));
        let mut places: Vec<_> = places.collect();
        places.dedup();
        let partitions = places.into_iter().map(|(topic, number, assignment)| ((topic.clone(), number), assignment));
        let newly_assigned = partitions.filter(|(partition, assignment)| {
            let owned = self.owned.get(partition);
            owned.is_none_or(|owned| owned.assignment != *assignment)
        });
        newly_assigned.collect()
    }

    /// Whether this record, the next of its partition, may have crashed the previous owner.
    pub(super) fn is_suspect(&mut self, place: &RecordOffset) -> bool {
        let Some(owned) = self.owned.get_mut(&(place.topic.clone(), place.partition)) else { return false };
        if owned.suspects > 0 && place.offset > owned.last {
            owned.suspects = owned.suspects.saturating_sub(1);
            owned.last = place.offset;
        }
        place.offset <= owned.last
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Records this process as the owner of new partitions, and learns whether their previous owners crashed.
    pub(in crate::consumer) async fn claim_partitions(
        &self,
        partitions: &mut OwnedPartitions,
        deliveries: &[Delivery],
    ) -> ControlFlow<()> {
        let (taken, assignments): (Vec<_>, Vec<_>) = partitions.newly_assigned(deliveries).into_iter().unzip();
        if taken.is_empty() {
            return ControlFlow::Continue(());
        }
        let service = &self.service;
        let take = async || {
            let taking = service.store.take_custody(&service.name, self.engine.process_id, &taken);
            // waiting for SQLite's write lock is no stall
            self.heartbeat.idle(taking).await.map_err(ExecutionError::from)
        };
        let crashed = self.retry_store(|| Box::pin(take())).await?;
        if crashed.contains(&true) && !partitions.crash_logged {
            partitions.crash_logged = true;
            tracing::info!(service = %service.name, "took over partitions from a process that is still running or did not stop cleanly");
        }
        for ((partition, assignment), crashed) in taken.into_iter().zip(assignments).zip(crashed) {
            let suspects = if crashed { service.settings.batch } else { 0 };
            partitions.owned.insert(partition, OwnedPartition { assignment, suspects, last: i64::MIN });
        }
        ControlFlow::Continue(())
    }

    /// Records that the `counted` runs will not take place.
    pub(super) async fn cancel_runs(&self, counted: &[String]) -> Result<(), StoreError> {
        if !counted.is_empty() {
            let mut tx = Box::pin(self.begin()).await?;
            self.service.store.runs_ended(&mut tx, &self.service.name, counted).await?;
            tx.commit().await?;
        }
        Ok(())
    }

    /// Records that the `clean` partitions are given up without a crash.
    pub(super) async fn end_custody(
        &self,
        partitions: &mut OwnedPartitions,
        clean: &[(String, i32)],
    ) -> Result<(), StoreError> {
        let (store, name) = (&self.service.store, &self.service.name);
        if !clean.is_empty() {
            partitions.owned.retain(|at, _| !clean.contains(at));
            // a store releases all partitions of a holder, so these get one of their own
            let holder = ProcessId(Uuid::now_v7());
            store.take_custody(name, holder, clean).await?;
            store.give_back(name, holder).await?;
        }
        Ok(())
    }

    /// Marks the suspects that were in flight at a second crash, and those that the previous owner still has locked.
    pub(super) async fn examine_suspects(&self, messages: &mut [RoutedMessage<'_, S>]) -> ControlFlow<()> {
        let mut suspects: Vec<_> = messages.iter_mut().filter(|message| is_suspect(message)).collect();
        if suspects.is_empty() {
            return ControlFlow::Continue(());
        }
        let (store, name) = (&self.service.store, &self.service.name);
        let refs: Vec<String> = suspects.iter().map(|message| message.message_ref()).collect();
        let runs = async || store.runs(name, &refs).await.map_err(ExecutionError::from);
        let runs = self.retry_store(|| Box::pin(runs())).await?;
        for (message, begun) in suspects.iter_mut().zip(runs) {
            message.suspicion = if begun > 0 { Suspicion::Isolated } else { Suspicion::Counted };
        }
        suspects.retain(|message| message.envelope().is_some());
        let locked = {
            let events: Vec<&Envelope> = suspects.iter().filter_map(|message| message.envelope()).collect();
            self.locked(&events).await?
        };
        let count = locked.iter().filter(|locked| **locked).count();
        if count > 0 {
            tracing::warn!(service = %name,
                "{count} records are locked by an open transaction of their previous owner; their keys wait until it ends");
        }
        suspects.into_iter().zip(locked).for_each(|(message, locked)| message.is_locked = locked);
        ControlFlow::Continue(())
    }

    /// Which of these events another transaction has locked.
    async fn locked(&self, events: &[&Envelope]) -> ControlFlow<(), Vec<bool>> {
        if events.is_empty() {
            return ControlFlow::Continue(Vec::new());
        }
        let locked = async || self.service.store.locked(&self.service.name, events).await.map_err(ExecutionError::from);
        self.retry_store(|| Box::pin(locked())).await
    }

    /// Waits until no other transaction has this locked, without holding a permit or a connection.
    pub(in crate::consumer) async fn until_unlocked(&self, message: &mut RoutedMessage<'_, S>) -> ControlFlow<()> {
        let event: Vec<&Envelope> = message.envelope().into_iter().collect();
        while self.locked(&event).await? == [true] {
            // the lock of this process's own request is waited for
            if message.is_locked && self.is_leaving(message) {
                return ControlFlow::Continue(());
            }
            self.heartbeat.advanced();
            // jitter, so that many do not ask at once
            let wait = self.timing().lock_poll.mul_f64(0.5 + fastrand::f64());
            if self.stop.run_until_cancelled(tokio::time::sleep(wait)).await.is_none() {
                return ControlFlow::Break(());
            }
        }
        message.is_locked = false;
        ControlFlow::Continue(())
    }

    /// Counts the runs of suspects, which are about to begin. A run that takes several tries is counted once.
    pub(in crate::consumer) async fn record_run_starts(
        &self,
        messages: &mut [RoutedMessage<'_, S>],
    ) -> ControlFlow<()> {
        let is_uncounted = |message: &&mut RoutedMessage<'_, S>| is_suspect(message) && message.runs == 0;
        let suspects: Vec<_> = messages.iter_mut().filter(is_uncounted).collect();
        if suspects.is_empty() {
            return ControlFlow::Continue(());
        }
        let refs: Vec<String> = suspects.iter().map(|message| message.message_ref()).collect();
        let count =
            async || self.service.store.runs_begin(&self.service.name, &refs).await.map_err(ExecutionError::from);
        let begun = self.retry_store(|| Box::pin(count())).await?;
        for (message, begun) in suspects.into_iter().zip(begun) {
            // unless it was in flight at a crash, a second run only means that the store's reply was lost
            let is_own = message.suspicion == Suspicion::Isolated || message.traits().has_call;
            message.runs = if is_own { begun } else { 1 };
        }
        ControlFlow::Continue(())
    }

    /// Records that the runs of these suspects have ended, whatever their outcome.
    pub(in crate::consumer) async fn record_run_ends(
        &self,
        tx: &mut S::Tx,
        messages: &[RoutedMessage<'_, S>],
    ) -> Result<(), ExecutionError> {
        let suspects: Vec<String> =
            messages.iter().filter(|message| is_suspect(message)).map(RoutedMessage::message_ref).collect();
        if suspects.is_empty() {
            return Ok(());
        }
        let ended = self.service.store.runs_ended(tx, &self.service.name, &suspects).await;
        ended.map_err(ExecutionError::after_handler)
    }
}

fn is_suspect<S: ServiceStore>(message: &RoutedMessage<'_, S>) -> bool {
    message.suspicion != Suspicion::None
}
