//! The receive loop: takes records from the transport, routes them, and acknowledges them, while handlers run (in_flight.rs).
//!
//! A record is acknowledged only after its transaction has committed, and those of all earlier records of its partition
//! (progress.rs).

use super::{Consumer, crash_tracking::OwnedPartitions, in_flight::InFlight};
use crate::telemetry::metrics::messaging;
use malote_core::{Class, RecordOffset, ServiceStore, Subscription, TransportError};
use std::{ops::ControlFlow, time::Instant};

impl<S: ServiceStore> Consumer<S> {
    /// Receives until it is stopped or the transport fails, then finishes what is in flight.
    pub(super) async fn receive(&self, subscription: &mut dyn Subscription) -> Result<(), TransportError> {
        let mut in_flight = InFlight::new(self);
        let receiving = async {
            let ended = self.receive_batches(subscription, &mut in_flight).await;
            in_flight.close().await;
            ended
        };
        // what outlasts the grace period stays unacknowledged, and counts as no crash
        let ended = tokio::select! {
            ended = receiving => ended,
            () = self.shutdown_deadline() => Ok(()),
        };
        let done = in_flight.progress.take_acknowledgeable();
        // rolls back what was cut off, which may hold the write lock
        drop(in_flight);
        ended.and(self.acknowledge(subscription, &done).await)
    }

    async fn receive_batches<'c>(
        &'c self,
        subscription: &mut dyn Subscription,
        in_flight: &mut InFlight<'c, S>,
    ) -> Result<(), TransportError> {
        let (mut partitions, mut paused) = (OwnedPartitions::default(), Vec::new());
        let ack_batch = (self.service.settings.batch / 4).max(1);
        let mut acknowledged = Instant::now();
        loop {
            let ((full, room), idle) = (in_flight.fetch_limits(), in_flight.is_empty());
            if full != paused {
                subscription.hold(&full);
                paused = full;
            }
            // unacknowledged records count against the fetch limits, also when they are done
            let unacknowledged = in_flight.progress.has_acknowledgeable(1);
            let at_once = room == 0 || in_flight.progress.has_acknowledgeable(ack_batch);
            let due = if at_once { Instant::now() } else { acknowledged + self.timing().ack_interval };
            let has_room = room > 0 && in_flight.has_room();
            let next = async {
                match idle {
                    true => self.heartbeat.idle(subscription.next(room)).await,
                    false => subscription.next(room).await,
                }
            };
            let deliveries = tokio::select! {
                biased;
                () = self.stop.cancelled() => return Ok(()),
                // first, or open transactions would stand still for as long as records come
                true = in_flight.next_ended() => Vec::new(),
                next = next, if has_room => next?,
                () = tokio::time::sleep_until(due.into()), if unacknowledged => Vec::new(),
            };
            if !deliveries.is_empty() {
                messaging::consumed(self.service.transport.system(), &self.service.name, &deliveries);
                deliveries.iter().for_each(|delivery| in_flight.progress.received(&delivery.place));
                let routed = in_flight.poll_during(self.route(deliveries, &mut partitions)).await;
                let ControlFlow::Continue(routed) = routed else { return Ok(()) };
                in_flight.add(routed);
                in_flight.run_batches();
            }
            if Instant::now() >= due || in_flight.progress.has_acknowledgeable(ack_batch) {
                let done = in_flight.progress.take_acknowledgeable();
                in_flight.poll_during(self.acknowledge(subscription, &done)).await?;
                acknowledged = Instant::now();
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
