//! The receive loop: takes records from the transport, routes them, and acknowledges them, while handlers run (in_flight.rs).
//!
//! A record is acknowledged only after its transaction has committed, and those of all earlier records of its partition
//! (progress.rs), and after its offset is saved (offsets/).

use super::{Consumer, crash_tracking::OwnedPartitions, in_flight::InFlight, offsets::Tracker};
use crate::telemetry::metrics::messaging;
use malote_core::{Class, RecordOffset, ServiceStore, Subscription, TransportError, internal::PartitionControl};
use std::{ops::ControlFlow, sync::Arc, time::Instant};

/// Why a subscription has ended without an error.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ended {
    Stopped,
    /// The database or a topic has changed under it, and a new one has to decide where the partitions start.
    Resubscribe,
}

impl<S: ServiceStore> Consumer<S> {
    /// Receives until the subscription has to end.
    pub(super) async fn receive(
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
        }
    }

    /// Receives until it is stopped or the transport fails, then finishes what is in flight.
    async fn receive_and_finish(
        &self,
        subscription: &mut dyn Subscription,
        tracker: Option<&Tracker>,
    ) -> Result<Ended, TransportError> {
        let mut in_flight = InFlight::new(self);
        let receiving = async {
            let ended = self.receive_loop(subscription, tracker, &mut in_flight).await;
            in_flight.close().await;
            ended
        };
        // what outlasts the grace period stays unacknowledged, and counts as no crash
        let ended = tokio::select! {
            ended = receiving => ended,
            () = self.shutdown_deadline() => Ok(Ended::Stopped),
        };
        let mut done = in_flight.progress.take_acknowledgeable();
        // rolls back what was cut off, which may hold the write lock
        drop(in_flight);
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
        in_flight: &mut InFlight<'c, S>,
    ) -> Result<Ended, TransportError> {
        let (mut partitions, mut paused) = (OwnedPartitions::default(), Vec::new());
        let ack_threshold = (self.service.settings.batch / 4).max(1);
        let is_saving = || tracker.is_some_and(Tracker::is_saving);
        let mut acknowledged = Instant::now();
        loop {
            let ((full, room), idle) = (in_flight.fetch_limits(), in_flight.is_empty());
            if full != paused {
                subscription.hold(&full);
                paused = full;
            }
            // unacknowledged records count against the fetch limits, also when they are done
            let unacknowledged = in_flight.progress.has_acknowledgeable(1) && !is_saving();
            let at_once = room == 0 || in_flight.progress.has_acknowledgeable(ack_threshold);
            let due = if at_once { Instant::now() } else { acknowledged + self.timing().ack_interval };
            let has_room = room > 0 && in_flight.has_room(is_saving());
            let next = async {
                let next = async {
                    match has_room {
                        true => subscription.next(room).await,
                        false => std::future::pending().await,
                    }
                };
                if idle { self.heartbeat.idle(next).await } else { next.await }
            };
            let (mut deliveries, mut done) = (Vec::new(), Vec::new());
            tokio::select! {
                biased;
                () = self.stop.cancelled() => return Ok(Ended::Stopped),
                Some(()) = if_tracked(tracker, |tracker| tracker.outdated.cancelled()) => return Ok(Ended::Resubscribe),
                Some(saved) = if_tracked(tracker, Tracker::saved) => done = saved,
                // before `next`, or open transactions would stand still for as long as records come
                true = in_flight.next_ended() => {}
                next = next => deliveries = next?,
                () = tokio::time::sleep_until(due.into()), if unacknowledged => {}
            }
            if !deliveries.is_empty() {
                messaging::consumed(self.service.transport.system(), &self.service.name, &deliveries);
                deliveries.iter().for_each(|delivery| in_flight.progress.received(&delivery.place));
                let routed = in_flight.poll_during(self.route(deliveries, &mut partitions)).await;
                let ControlFlow::Continue(routed) = routed else { return Ok(Ended::Stopped) };
                in_flight.add(routed);
                in_flight.run_shards();
            }
            if (Instant::now() >= due || in_flight.progress.has_acknowledgeable(ack_threshold)) && !is_saving() {
                let handled = in_flight.progress.take_acknowledgeable();
                match tracker {
                    Some(tracker) => tracker.submit(handled),
                    None => done = handled,
                }
                acknowledged = Instant::now();
            }
            if !done.is_empty() {
                in_flight.poll_during(self.acknowledge(subscription, &done)).await?;
            }
        }
    }

    async fn acknowledge(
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
