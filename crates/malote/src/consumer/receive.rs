//! The receive loop: takes records from the transport, has them handled, and acknowledges them.
//!
//! A record is acknowledged only after its transaction has committed, and those of all earlier records of its partition
//! (progress.rs).

use super::{Consumer, crash_tracking::OwnedPartitions, in_flight::InFlight, route::RoutedBatch};
use crate::telemetry::metrics::messaging;
use futures::{StreamExt, stream::FuturesUnordered};
use malote_core::{Class, Delivery, RecordOffset, ServiceStore, Subscription, TransportError};
use std::{
    future::Future,
    ops::ControlFlow,
    time::{Duration, Instant},
};

/// Acknowledgements are gathered for this long, because each costs the transport a commit.
const ACK_INTERVAL: Duration = Duration::from_millis(100);
/// A batch that takes longer is acknowledged in parts.
const MAX_ACK_DELAY: Duration = Duration::from_millis(500);

impl<S: ServiceStore> Consumer<S> {
    /// Receives until it is stopped or the transport fails, then finishes what is in flight.
    pub(super) async fn receive(&self, subscription: &mut dyn Subscription) -> Result<(), TransportError> {
        let mut in_flight = InFlight::of(self);
        let receiving = async {
            let ended = self.receive_batches(subscription, &mut in_flight).await;
            in_flight.all_ended().await;
            ended
        };
        // what outlasts the grace period stays unacknowledged, and counts as no crash
        let ended = tokio::select! {
            ended = receiving => ended,
            () = self.shutdown_deadline() => Ok(()),
        };
        let acknowledged = self.acknowledge(subscription, &in_flight.progress.take_acknowledgeable()).await;
        ended.and(acknowledged)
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
            let due = if at_once { Instant::now() } else { acknowledged + ACK_INTERVAL };
            let next = async {
                match idle {
                    true => self.heartbeat.idle(subscription.next(room)).await,
                    false => subscription.next(room).await,
                }
            };
            let deliveries = tokio::select! {
                biased;
                () = self.stop.cancelled() => return Ok(()),
                next = next, if room > 0 => next?,
                true = in_flight.next_ended() => Vec::new(),
                () = tokio::time::sleep_until(due.into()), if unacknowledged => Vec::new(),
            };
            if !deliveries.is_empty() {
                messaging::consumed(self.service.transport.system(), &self.service.name, &deliveries);
                deliveries.iter().for_each(|delivery| in_flight.progress.received(&delivery.place));
                match self.handle_batch(deliveries, &mut partitions, subscription, in_flight).await {
                    ControlFlow::Continue(()) => self.heartbeat.working(),
                    ControlFlow::Break(ended) => return ended,
                }
            }
            if Instant::now() >= due || in_flight.progress.has_acknowledgeable(ack_batch) {
                let done = in_flight.progress.take_acknowledgeable();
                in_flight.poll_during(self.acknowledge(subscription, &done)).await?;
                acknowledged = Instant::now();
            }
        }
    }

    /// Runs a batch's handlers to their end, and starts its effects and isolated crash suspects. Breaks when it is stopped
    /// while the store is unavailable, or when an acknowledgement fails.
    async fn handle_batch<'c>(
        &'c self,
        deliveries: Vec<Delivery>,
        partitions: &mut OwnedPartitions,
        subscription: &mut dyn Subscription,
        in_flight: &mut InFlight<'c, S>,
    ) -> ControlFlow<Result<(), TransportError>> {
        let routed = in_flight.poll_during(self.route(deliveries, partitions)).await;
        let RoutedBatch { messages, ignored } = routed.map_break(Ok)?;
        ignored.iter().for_each(|place| in_flight.progress.done(place));
        let (mut handlers, lanes) = in_flight.split(messages);
        in_flight.poll_during(self.record_run_starts(&mut handlers)).await.map_break(Ok)?;
        let (count, mut acknowledged) = (handlers.len(), Instant::now());
        let commit_next = |shard| Box::pin(self.commit_next(shard));
        let mut running: FuturesUnordered<_> = self.shards(&mut handlers).into_iter().map(commit_next).collect();
        loop {
            let done = in_flight.progress.acknowledgeable();
            let next = self.acknowledge_during(subscription, &done, &mut acknowledged, running.next());
            let (shard, chunk) = match in_flight.poll_during(next).await {
                Ok(Some(committed)) => committed.map_break(Ok)?,
                Ok(None) => break,
                Err(error) => return ControlFlow::Break(Err(error)),
            };
            chunk.iter().filter_map(|message| message.place.as_ref()).for_each(|place| in_flight.progress.done(place));
            if !shard.is_done() {
                running.push(commit_next(shard));
            }
        }
        drop(running);
        self.adapt_shards(count);
        lanes.into_iter().for_each(|lane| in_flight.start(lane));
        ControlFlow::Continue(())
    }

    /// Awaits `work`, and acknowledges `done` meanwhile if the work is slow or the last acknowledgement is old. Deadlines
    /// and the backlog monitor go by acknowledged offsets.
    async fn acknowledge_during<T>(
        &self,
        subscription: &mut dyn Subscription,
        done: &[RecordOffset],
        acknowledged: &mut Instant,
        work: impl Future<Output = T>,
    ) -> Result<T, TransportError> {
        let mut work = Box::pin(work);
        if done.is_empty() {
            return Ok(work.await);
        }
        let timeout = if acknowledged.elapsed() < MAX_ACK_DELAY { ACK_INTERVAL } else { Duration::ZERO };
        if let Ok(ended) = tokio::time::timeout(timeout, &mut work).await {
            return Ok(ended);
        }
        let (ended, sent) = futures::join!(work, self.acknowledge(subscription, done));
        *acknowledged = Instant::now();
        sent.map(|()| ended)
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
        messaging::operated(self.service.transport.system(), "commit", "settle", error, begun.elapsed());
        acknowledged
    }
}
