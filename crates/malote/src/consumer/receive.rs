//! The loop that takes records from the transport, has them dealt with, and acknowledges them.
//!
//! Nothing is acknowledged before its transaction has committed, nor before all that lies ahead of it in its partition
//! (progress.rs).

use super::{Consumer, crash_tracking::HeldPartitions, in_flight::InFlight, route::RoutedBatch};
use crate::telemetry::metrics::messaging;
use futures::StreamExt;
use malote_core::{Class, Delivery, RecordOffset, ServiceStore, Subscription, TransportError};
use std::{
    future::Future,
    ops::ControlFlow,
    time::{Duration, Instant},
};

/// What is done is acknowledged after this, if there is not much of it before: each time costs the transport a commit.
const ACKNOWLEDGED: Duration = Duration::from_millis(100);
/// What is done of a batch that takes longer is acknowledged before its end.
const MEANWHILE: Duration = Duration::from_millis(500);

impl<S: ServiceStore> Consumer<S> {
    /// Takes what comes, until stopped or until the transport fails. Then what is under way comes to its end.
    pub(super) async fn receive(&self, subscription: &mut dyn Subscription) -> Result<(), TransportError> {
        let mut in_flight = InFlight::of(self);
        let at_work = async {
            let ended = self.receive_batches(subscription, &mut in_flight).await;
            // what has begun is finished and counts, however it came to an end
            in_flight.all_ended().await;
            ended
        };
        // what takes longer than there is time is given up and handed back, as nothing that died
        let ended = tokio::select! {
            ended = at_work => ended,
            () = self.time_is_up() => Ok(()),
        };
        let acknowledged = self.acknowledge(subscription, &in_flight.progress.take_settled()).await;
        ended.and(acknowledged)
    }

    async fn receive_batches<'c>(
        &'c self,
        subscription: &mut dyn Subscription,
        in_flight: &mut InFlight<'c, S>,
    ) -> Result<(), TransportError> {
        let (mut partitions, mut held) = (HeldPartitions::default(), Vec::new());
        let much = (self.service.settings.batch / 4).max(1);
        let mut acknowledged = Instant::now();
        loop {
            let ((full, room), idle) = (in_flight.room(), in_flight.is_empty());
            if full != held {
                subscription.hold(&full);
                held = full;
            }
            // what is done and not acknowledged counts as open, and may hold its partition
            let unsettled = in_flight.progress.has_settled(1);
            let at_once = room == 0 || in_flight.progress.has_settled(much);
            let due = if at_once { Instant::now() } else { acknowledged + ACKNOWLEDGED };
            let coming = async {
                match idle {
                    true => self.heartbeat.idle(subscription.next(room)).await,
                    false => subscription.next(room).await,
                }
            };
            let deliveries = tokio::select! {
                biased;
                () = self.stop.cancelled() => return Ok(()),
                coming = coming, if room > 0 => coming?,
                true = in_flight.next_ended() => Vec::new(),
                () = tokio::time::sleep_until(due.into()), if unsettled => Vec::new(),
            };
            if !deliveries.is_empty() {
                messaging::consumed(self.service.transport.system(), &self.service.name, &deliveries);
                deliveries.iter().for_each(|delivery| in_flight.progress.take(&delivery.place));
                match self.handle_batch(deliveries, &mut partitions, subscription, in_flight).await {
                    ControlFlow::Continue(()) => self.heartbeat.working(),
                    ControlFlow::Break(ended) => return ended,
                }
            }
            if Instant::now() >= due || in_flight.progress.has_settled(much) {
                let settled = in_flight.progress.take_settled();
                in_flight.meanwhile(self.acknowledge(subscription, &settled)).await?;
                acknowledged = Instant::now();
            }
        }
    }

    /// Handles a batch: its handlers to their end; its effects, and what may have killed a process, until they are under
    /// way. Breaks only when told to stop while the store is away, or when the transport takes no acknowledgement.
    async fn handle_batch<'c>(
        &'c self,
        deliveries: Vec<Delivery>,
        partitions: &mut HeldPartitions,
        subscription: &mut dyn Subscription,
        in_flight: &mut InFlight<'c, S>,
    ) -> ControlFlow<Result<(), TransportError>> {
        let routed = in_flight.meanwhile(self.route(deliveries, partitions)).await;
        let RoutedBatch { messages, ignored } = routed.map_break(Ok)?;
        ignored.iter().for_each(|place| in_flight.progress.done(place));
        let (mut handlers, lanes) = in_flight.split(messages);
        in_flight.meanwhile(self.count_runs(&mut handlers)).await.map_break(Ok)?;
        let (count, mut acknowledged) = (handlers.len(), Instant::now());
        let mut running = self.run_all(&mut handlers);
        loop {
            let settled = in_flight.progress.settled();
            let next = self.beside(subscription, &settled, &mut acknowledged, running.next());
            let dealt_with = match in_flight.meanwhile(next).await {
                Ok(Some(dealt_with)) => dealt_with.map_break(Ok)?,
                Ok(None) => break,
                Err(error) => return ControlFlow::Break(Err(error)),
            };
            let done = dealt_with.iter().filter_map(|message| message.place.as_ref());
            done.for_each(|place| in_flight.progress.done(place));
        }
        drop(running);
        self.ran_all(count);
        lanes.into_iter().for_each(|lane| in_flight.begin(lane));
        ControlFlow::Continue(())
    }

    /// Does some work. What was done before is acknowledged beside it if it takes long, or if many such pieces of work
    /// have: others may wait for that, and who looks from outside sees that it moves.
    async fn beside<T>(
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
        let patience = if acknowledged.elapsed() < MEANWHILE { ACKNOWLEDGED } else { Duration::ZERO };
        if let Ok(ended) = tokio::time::timeout(patience, &mut work).await {
            return Ok(ended);
        }
        let (ended, told) = futures::join!(work, self.acknowledge(subscription, done));
        *acknowledged = Instant::now();
        told.map(|()| ended)
    }

    /// Acknowledges what is done, and notes how long that took.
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
