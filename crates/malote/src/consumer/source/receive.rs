//! The receive loop: takes records from the transport, routes them, and acknowledges them, while the scheduler runs handlers.
//!
//! A record is acknowledged only after its transaction has committed, and those of all earlier records of its partition
//! (progress.rs), and after its offset is saved (offsets/). A crash leaves at most one full fetch per partition to redeliver, and
//! another whose offsets were being saved. A sidecar also leaves the records that have overtaken a slow request.

use super::{crash_tracking::OwnedPartitions, offsets::Tracker, route::RoutedFetch};
use crate::{
    consumer::{
        Consumer,
        message::Suspicion,
        schedule::{self, Scheduler},
    },
    telemetry::metrics::messaging,
};
use malote_core::{
    Class, RecordOffset, ServiceStore, Subscription, TransportError,
    internal::{PartitionControl, delivery::Origin},
};
use std::{ops::ControlFlow, sync::Arc, time::Instant};

/// How many full fetches may be unacknowledged over all partitions.
pub(crate) const MAX_FETCHES: usize = 16;

/// Why a subscription has ended without an error.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ended {
    Stopped,
    /// The database or a topic has changed under it, and a new one has to decide where the partitions start.
    Resubscribe,
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs until stopped; an error of the transport or a refused format ends it, and its supervisor starts it again.
    pub(crate) async fn consume(&self) -> crate::health::supervise::Ended {
        let Some(checked) = self.stop.run_until_cancelled(Box::pin(self.check_topics())).await else { return Ok(()) };
        checked?;
        if Box::pin(self.end_skips()).await.is_break() || self.announce_release().await.is_break() {
            return Ok(());
        }
        // after the announcement, or another release would skip the records that only a new handler takes
        let Some(stored) = self.stop.run_until_cancelled(Box::pin(self.service.store_formats())).await else {
            return Ok(());
        };
        stored?;
        if Box::pin(self.report_moved_handlers()).await.is_break() {
            return Ok(());
        }
        // a transport without stored offsets never starts a partition
        if !self.service.start_positions().is_empty() && self.load_starts().await.is_break() {
            return Ok(());
        }
        loop {
            let topics = self.service.readable_topics();
            let Some(subscribed) = self.stop.run_until_cancelled(self.subscribe(&topics)).await else { return Ok(()) };
            let (mut subscription, control) = subscribed?;
            // without stored offsets, no partition is started
            if control.is_none() && Box::pin(self.load_formats()).await.is_break() {
                self.heartbeat.idle(subscription.close()).await;
                return Ok(());
            }
            let ended = Box::pin(self.receive(&mut *subscription, control)).await;
            self.heartbeat.idle(subscription.close()).await;
            // if this fails, the next owner only treats the first records as crash suspects
            let _ = self.service.store.give_back(&self.service.name, self.engine.process_id).await;
            if ended.inspect_err(|_| self.service.unreadable_topics.suspect())? == Ended::Stopped {
                return Ok(());
            }
            if self.service.unreadable_topics.failure().is_some() {
                self.stop.run_until_cancelled(Box::pin(self.check_topics())).await.transpose()?;
            }
        }
    }

    /// Reports progress, and readiness unless the consumer cannot receive.
    pub(in crate::consumer) fn working(&self) {
        if self.tracker().is_some_and(|tracker| !tracker.is_receiving()) {
            return self.heartbeat.advanced();
        }
        match self.service.unreadable_topics.failure().filter(|_| self.origin == Origin::Transport) {
            None => self.heartbeat.working(),
            Some(why) => self.heartbeat.failing(why),
        }
    }

    /// A partition with so many unacknowledged records is paused.
    pub(in crate::consumer) fn pause_threshold(&self) -> usize {
        (self.service.settings.batch / 2).max(1)
    }

    /// The most unacknowledged records of all partitions.
    pub(in crate::consumer) fn max_open(&self) -> usize {
        self.service.settings.batch.saturating_mul(MAX_FETCHES)
    }

    /// Returns the partitions to pause, and how many records may be fetched of the others. No partition has more than a full
    /// fetch unacknowledged: that many are suspects after a crash.
    fn fetch_limits(&self, scheduler: &Scheduler<'_, S>) -> (Vec<(String, i32)>, usize) {
        let (full, open) = scheduler.progress.full(self.pause_threshold());
        (full, if scheduler.progress.open() >= self.max_open() { 0 } else { self.service.settings.batch - open })
    }

    /// Receives until the subscription has to end.
    async fn receive(
        &self,
        subscription: &mut dyn Subscription,
        control: Option<Arc<dyn PartitionControl>>,
    ) -> Result<Ended, TransportError> {
        let tracker = self.track(control);
        let tracker = tracker.as_deref();
        self.working();
        tokio::select! {
            biased;
            // drops what is in flight, which would overtake the records that come again
            Some(()) = if_tracked(tracker, |tracker| tracker.diverged.cancelled()) => Ok(Ended::Resubscribe),
            ended = Box::pin(self.receive_and_finish(subscription, tracker)) => ended,
            never = Box::pin(self.keep_offsets(tracker)) => never,
            never = Box::pin(self.watch_unreadable_topics()) => match never {},
        }
    }

    /// Receives until it is stopped or the transport fails, then finishes what is in flight.
    async fn receive_and_finish(
        &self,
        subscription: &mut dyn Subscription,
        tracker: Option<&Tracker>,
    ) -> Result<Ended, TransportError> {
        let mut scheduler = Scheduler::new(self);
        let receiving = async {
            let ended = self.receive_loop(subscription, tracker, &mut scheduler).await;
            scheduler.close().await;
            ended
        };
        // what outlasts the grace period stays unacknowledged, and counts as no crash
        let ended = tokio::select! {
            ended = receiving => ended,
            () = self.shutdown_deadline() => Ok(Ended::Stopped),
        };
        let mut done = scheduler.progress.take_acknowledgeable();
        // rolls back what was cut off, which may hold the write lock
        drop(scheduler);
        if let Some(tracker) = tracker {
            tracker.submit(std::mem::take(&mut done));
            let saving = async {
                while tracker.is_saving() {
                    done.extend(tracker.saved().await);
                }
            };
            // leaves time to leave the group; what is not saved is delivered again
            let _ = tokio::time::timeout(self.heartbeat.time_to_finish() / 2, saving).await;
        }
        let acknowledged = self.acknowledge(subscription, &done).await;
        ended.and_then(|ended| acknowledged.map(|()| ended))
    }

    async fn receive_loop<'c>(
        &'c self,
        subscription: &mut dyn Subscription,
        tracker: Option<&Tracker>,
        scheduler: &mut Scheduler<'c, S>,
    ) -> Result<Ended, TransportError> {
        let (mut partitions, mut paused) = (OwnedPartitions::default(), Vec::new());
        let ack_threshold = (self.service.settings.batch / 4).max(1);
        let is_saving = || tracker.is_some_and(Tracker::is_saving);
        let (mut acknowledged, mut has_suspects) = (Instant::now(), false);
        loop {
            let ((full, room), idle) = (self.fetch_limits(scheduler), scheduler.is_empty());
            if full != paused {
                subscription.hold(&full);
                paused = full;
            }
            // unacknowledged records count against the fetch limits, also when they are done
            let unacknowledged = scheduler.progress.has_acknowledgeable(1) && !is_saving();
            let at_once = room == 0 || scheduler.progress.has_acknowledgeable(ack_threshold);
            let due = if at_once { Instant::now() } else { acknowledged + self.timing().ack_interval };
            // Suspects end first: their runs and locks would pass for the previous owner's. Their offsets are saved first too,
            // so that a record that crashes the process becomes a suspect in the end.
            let is_busy = match has_suspects {
                true => scheduler.has(|class| class == schedule::Class::Shared) || is_saving(),
                false => scheduler.has_enough_ready(),
            };
            let has_room = room > 0 && scheduler.free_bytes() > 0 && !is_busy;
            let next = async {
                let next = async {
                    match has_room {
                        true => subscription.next(room).await,
                        false => std::future::pending().await,
                    }
                };
                if idle { self.heartbeat.idle(next).await } else { next.await }
            };
            let (mut deliveries, mut done, mut is_reassigned) = (Vec::new(), Vec::new(), false);
            tokio::select! {
                biased;
                () = self.stop.cancelled() => return Ok(Ended::Stopped),
                Some(()) = if_tracked(tracker, |tracker| tracker.outdated.cancelled()) => return Ok(Ended::Resubscribe),
                () = self.service.unreadable_topics.repaired.notified() => return Ok(Ended::Resubscribe),
                Some(saved) = if_tracked(tracker, Tracker::saved) => done = saved,
                Some(()) = if_tracked(tracker, |tracker| tracker.reassigned.notified()) => is_reassigned = true,
                // before `next`, or open transactions would stand still for as long as records come
                () = scheduler.next_event() => {}
                next = next => deliveries = next?,
                () = tokio::time::sleep_until(due.into()), if unacknowledged => {}
            }
            if !deliveries.is_empty() {
                messaging::consumed(self.service.transport.system(), &self.service.name, &deliveries);
                deliveries.iter().for_each(|delivery| scheduler.progress.received(&delivery.place));
                let routed = scheduler.poll_during(self.route(deliveries, &mut partitions)).await;
                let ControlFlow::Continue(RoutedFetch { messages, ignored }) = routed else {
                    return Ok(Ended::Stopped);
                };
                ignored.iter().for_each(|offset| scheduler.progress.done(offset));
                if messages.is_empty() && scheduler.is_empty() {
                    self.working();
                }
                has_suspects = messages.iter().any(|message| message.suspicion != Suspicion::None);
                scheduler.add(messages);
            }
            if (Instant::now() >= due || scheduler.progress.has_acknowledgeable(ack_threshold)) && !is_saving() {
                let handled = scheduler.progress.take_acknowledgeable();
                match tracker {
                    Some(tracker) => tracker.submit(handled),
                    None => done = handled,
                }
                acknowledged = Instant::now();
            }
            if !done.is_empty() {
                scheduler.poll_during(self.acknowledge(subscription, &done)).await?;
            }
            if let Some(tracker) = tracker {
                if is_reassigned {
                    Self::begin_hand_overs(tracker, scheduler);
                }
                self.finish_hand_overs(subscription, tracker, scheduler, &mut partitions).await?;
            }
        }
    }

    pub(super) async fn acknowledge(
        &self,
        subscription: &mut dyn Subscription,
        done: &[RecordOffset],
    ) -> Result<(), TransportError> {
        if done.is_empty() {
            return Ok(());
        }
        let begun = Instant::now();
        let acknowledged = subscription.acknowledge(done).await;
        let error = acknowledged.as_ref().err().map(|_| Class::Transient);
        messaging::record_operation(self.service.transport.system(), "commit", "settle", error, begun.elapsed());
        acknowledged
    }
}

/// Awaits an event of the tracker; `None` at once if there is no tracker.
async fn if_tracked<'t, F: Future>(
    tracker: Option<&'t Tracker>,
    event: impl FnOnce(&'t Tracker) -> F,
) -> Option<F::Output> {
    Some(event(tracker?).await)
}
