//! Which partitions this process holds, and which records their last holders may have died over.
//!
//! Only what had been delivered and not acknowledged can have been under way when a process died, and
//! that is what a partition delivers first. So a fixed number of records at the start of such a
//! partition is suspect, and nothing has to be written down for each batch in good times.
//!
//! ```text
//!   suspect ── together, each run counted before it begins ──▶ ended: no suspect any more
//!                   └─ the process dies ─▶ isolated ── alone, counted ──▶ ended, or died too often: given up
//! ```
//!
//! Nor does a holder have to be dead. It may stand still, and its transaction with it, which keeps what it has admitted from
//! everybody else until the server ends it. Who takes over asks which records those are; only their keys wait.
//!
//! One death in many is over a record. So suspects go on together, with one commit more for a batch, and
//! only what was under way at a second death, too, has to run alone.

use super::{Consumer, failure::ExecutionError, route::RoutedMessage};
use malote_core::{Delivery, Envelope, RecordOffset, ServiceStore};
use std::{
    collections::{BTreeMap, HashMap},
    ops::ControlFlow,
    time::Duration,
};

/// Between two looks at what another transaction has.
const LOOK: Duration = Duration::from_millis(500);

/// The partitions that were met, by topic and number.
#[derive(Default)]
pub(super) struct HeldPartitions {
    held: HashMap<(String, i32), Held>,
    deaths_told: bool,
}

struct Held {
    assignment: u64,
    /// How many of the records to come are still suspect.
    suspects: usize,
    /// The last offset that is. Offsets tell nothing of how many records lie before them: a log may have gaps.
    last: i64,
}

impl HeldPartitions {
    /// The partitions of these deliveries that were not met under their present assignment, with that assignment.
    fn not_met(&self, deliveries: &[Delivery]) -> BTreeMap<(String, i32), u64> {
        let partitions = deliveries.iter().map(|Delivery { place, .. }| {
            let partition = (place.topic.clone(), place.partition);
            (partition, place.assignment)
        });
        let not_met = partitions.filter(|(partition, assignment)| {
            let held = self.held.get(partition);
            held.is_none_or(|held| held.assignment != *assignment)
        });
        not_met.collect()
    }

    /// Whether this record, the next of its partition, may be what the last holder died over.
    pub(super) fn is_suspect(&mut self, place: &RecordOffset) -> bool {
        let Some(held) = self.held.get_mut(&(place.topic.clone(), place.partition)) else { return false };
        if held.suspects > 0 && place.offset > held.last {
            held.suspects = held.suspects.saturating_sub(1);
            held.last = place.offset;
        }
        place.offset <= held.last
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Takes the partitions of these deliveries that this process does not hold yet.
    pub(super) async fn hold_partitions(
        &self,
        partitions: &mut HeldPartitions,
        deliveries: &[Delivery],
    ) -> ControlFlow<()> {
        let (taken, assignments): (Vec<_>, Vec<_>) = partitions.not_met(deliveries).into_iter().unzip();
        if taken.is_empty() {
            return ControlFlow::Continue(());
        }
        let service = &self.service;
        let take = async || {
            let taking = service.store.take_custody(&service.name, self.who, &taken);
            // where one transaction writes at a time, many may have their turn before
            self.heartbeat.idle(taking).await.map_err(ExecutionError::from)
        };
        let died = self.retry_store(|| Box::pin(take())).await?;
        if died.contains(&true) && !partitions.deaths_told {
            partitions.deaths_told = true;
            tracing::info!(service = %service.name, "a process had ended without a stop: what it had begun is handled with care");
        }
        for ((partition, assignment), died) in taken.into_iter().zip(assignments).zip(died) {
            let suspects = if died { service.settings.batch } else { 0 };
            partitions.held.insert(partition, Held { assignment, suspects, last: i64::MIN });
        }
        ControlFlow::Continue(())
    }

    /// Finds out which suspects had begun when a process died that handled them as suspects, and which are still in an
    /// open transaction of their last holder.
    pub(super) async fn examine_suspects(&self, messages: &mut [RoutedMessage<'_, S>]) -> ControlFlow<()> {
        let mut suspects: Vec<_> = messages.iter_mut().filter(|message| message.suspect).collect();
        if suspects.is_empty() {
            return ControlFlow::Continue(());
        }
        let (store, name) = (&self.service.store, &self.service.name);
        let refs: Vec<String> = suspects.iter().map(|message| message.message_ref()).collect();
        let runs = async || store.runs(name, &refs).await.map_err(ExecutionError::from);
        let runs = self.retry_store(|| Box::pin(runs())).await?;
        for (message, begun) in suspects.iter_mut().zip(runs) {
            message.isolated = begun > 0;
        }
        suspects.retain(|message| message.envelope().is_some());
        let locked = {
            let events: Vec<&Envelope> = suspects.iter().filter_map(|message| message.envelope()).collect();
            self.locked(&events).await?
        };
        let count = locked.iter().filter(|locked| **locked).count();
        if count > 0 {
            tracing::warn!(service = %name,
                "{count} records are in an open transaction of a process that had them before; their keys wait for its end");
        }
        suspects.into_iter().zip(locked).for_each(|(message, locked)| message.locked = locked);
        ControlFlow::Continue(())
    }

    /// Which of these events another transaction has.
    async fn locked(&self, events: &[&Envelope]) -> ControlFlow<(), Vec<bool>> {
        if events.is_empty() {
            return ControlFlow::Continue(Vec::new());
        }
        let locked = async || self.service.store.locked(&self.service.name, events).await.map_err(ExecutionError::from);
        self.retry_store(|| Box::pin(locked())).await
    }

    /// Waits until no other transaction has this any more, and takes nothing from anybody meanwhile, no connection either.
    pub(super) async fn until_unlocked(&self, message: &RoutedMessage<'_, S>) -> ControlFlow<()> {
        let event: Vec<&Envelope> = message.envelope().into_iter().collect();
        while self.locked(&event).await? == [true] {
            self.heartbeat.advanced();
            // those that wait together do not look together
            let wait = LOOK.mul_f64(0.5 + fastrand::f64());
            if self.stop.run_until_cancelled(tokio::time::sleep(wait)).await.is_none() {
                return ControlFlow::Break(());
            }
        }
        ControlFlow::Continue(())
    }

    /// Counts the runs of suspects, which are about to begin. A run that takes several tries is counted once.
    pub(super) async fn count_runs(&self, messages: &mut [RoutedMessage<'_, S>]) -> ControlFlow<()> {
        let is_uncounted = |message: &&mut RoutedMessage<'_, S>| message.suspect && message.attempt.begun == 0;
        let suspects: Vec<_> = messages.iter_mut().filter(is_uncounted).collect();
        if suspects.is_empty() {
            return ControlFlow::Continue(());
        }
        let refs: Vec<String> = suspects.iter().map(|message| message.message_ref()).collect();
        let count =
            async || self.service.store.runs_begin(&self.service.name, &refs).await.map_err(ExecutionError::from);
        let begun = self.retry_store(|| Box::pin(count())).await?;
        for (message, begun) in suspects.into_iter().zip(begun) {
            // of one that was not under way at a death, more than one run only means that an answer was lost
            message.attempt.begun = if message.isolated || message.is_effect() { begun } else { 1 };
        }
        ControlFlow::Continue(())
    }

    /// Writes down that the runs of these have come to an end, whichever.
    pub(super) async fn runs_ended<'m>(
        &self,
        tx: &mut S::Tx,
        messages: impl Iterator<Item = &'m RoutedMessage<'m, S>>,
    ) -> Result<(), ExecutionError> {
        let suspects: Vec<String> =
            messages.filter(|message| message.suspect).map(RoutedMessage::message_ref).collect();
        if suspects.is_empty() {
            return Ok(());
        }
        let ended = self.service.store.runs_ended(tx, &self.service.name, &suspects).await;
        ended.map_err(ExecutionError::after_handler)
    }
}
