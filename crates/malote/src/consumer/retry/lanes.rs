//! Decides which lanes share a transaction, and runs the others each by itself.

use super::{
    Retrier,
    attempt::{RetryOutcome, Scope},
};
use crate::{
    consumer::{failure::ExecutionError, route::RoutedMessage},
    service::Service,
};
use futures::{StreamExt, stream::FuturesUnordered};
use malote_core::{AttemptOutcome, Attempted, BoxFuture, Parked, ServiceStore, Store, isolation::TransactionSize};
use std::{future::Future, ops::ControlFlow, slice};
use tokio::sync::SemaphorePermit;

/// The claimed messages of one lane: its head, and those queued behind it.
pub(super) struct ClaimedLane<'s, S: Store> {
    claimed: Vec<Parked>,
    /// The same messages, routed.
    pub(super) messages: Vec<RoutedMessage<'s, S>>,
}

impl<'s, S: ServiceStore> ClaimedLane<'s, S> {
    /// `claimed` must not be empty.
    pub(super) fn new(service: &'s Service<S>, claimed: Vec<Parked>) -> Self {
        let mut messages: Vec<_> = claimed.iter().map(|parked| RoutedMessage::parked(service, parked)).collect();
        messages.iter_mut().for_each(|message| message.check_encoding(service));
        Self { claimed, messages }
    }

    pub(super) fn head(&self) -> &Parked {
        &self.claimed[0]
    }

    /// The outcomes of its first messages, with a request to claim up to `most` more.
    pub(super) fn attempted<'t>(&'t self, endings: &'t [AttemptOutcome], most: u32) -> Attempted<'t> {
        Attempted { claimed: &self.claimed, endings, most }
    }

    pub(super) fn is_effect(&self) -> bool {
        self.messages[0].is_effect()
    }
}

/// Lanes that run by themselves, while others are claimed.
pub(super) struct LaneTasks<'r>(pub(super) FuturesUnordered<BoxFuture<'r, ()>>);

impl LaneTasks<'_> {
    /// Waits for the end of one; false if none is in flight.
    pub(super) async fn next_ended(&mut self) -> bool {
        self.0.next().await.is_some()
    }

    /// Awaits `work`, and keeps the lanes in flight going meanwhile.
    pub(super) async fn poll_during<T>(&mut self, work: impl Future<Output = T>) -> T {
        // on the heap, as in in_flight.rs
        let mut work = Box::pin(work);
        loop {
            tokio::select! { biased; done = &mut work => return done, true = self.next_ended() => {} }
        }
    }
}

impl<S: ServiceStore> Retrier<S> {
    /// Spawns the lanes whose head is a crash suspect or an effect, and returns the others.
    pub(super) fn spawn_suspects_and_effects<'r>(
        &'r self,
        heads: Vec<Parked>,
        alone: &mut Option<SemaphorePermit<'r>>,
        tasks: &mut LaneTasks<'r>,
    ) -> Vec<ClaimedLane<'r, S>> {
        let again = heads.iter().filter(|head| head.attempts > 1).count();
        let consumer = self.consumer.service.name.to_string();
        metrics::counter!("malote_retries_total", "consumer" => consumer).increment(again as u64);
        let (suspects, heads): (Vec<_>, Vec<_>) = heads.into_iter().partition(Parked::is_suspect);
        for head in suspects {
            tasks.0.push(Box::pin(self.run_lane(ClaimedLane::new(&self.consumer.service, vec![head]), alone.take())));
        }
        self.spawn_effects(heads.into_iter().map(|head| vec![head]), tasks)
    }

    /// Spawns the lanes whose head is an effect, and returns the others.
    fn spawn_effects<'r>(
        &'r self,
        claimed: impl Iterator<Item = Vec<Parked>>,
        tasks: &mut LaneTasks<'r>,
    ) -> Vec<ClaimedLane<'r, S>> {
        let lanes = claimed.filter_map(|claimed| self.lane_of(claimed));
        let (effects, handlers): (Vec<_>, Vec<_>) = lanes.partition(ClaimedLane::is_effect);
        tasks.0.extend(effects.into_iter().map(|lane| Box::pin(self.run_lane(lane, None)) as BoxFuture<'_, _>));
        handlers
    }

    /// Retries these lanes in one transaction, and returns what follows in them. Lanes that it did not commit are spawned.
    pub(super) async fn retry_shared<'r>(
        &'r self,
        mut lanes: Vec<ClaimedLane<'r, S>>,
        tasks: &mut LaneTasks<'r>,
    ) -> Vec<ClaimedLane<'r, S>> {
        self.consumer.heartbeat.advanced();
        let tried = tasks.poll_during(async {
            match self.attempt_lanes(&lanes, Scope::Shared).await {
                Err(ExecutionError::Handler(_)) => self.attempt_lanes(&lanes, Scope::Shared).await,
                tried => tried,
            }
        });
        // after an error nothing is committed: running the lanes by themselves shows which one caused it
        let RetryOutcome { next, took, .. } = tried.await.ok().flatten().unwrap_or_default();
        let others = lanes.split_off(next.len());
        let size = *self.consumer.transaction_size();
        *self.consumer.transaction_size() = match others.len() {
            0 => size.after(lanes.len(), took),
            others => TransactionSize(next.len().max(others / 2).max(1)),
        };
        self.spawn_isolated(others, tasks);
        self.spawn_effects(next.into_iter(), tasks)
    }

    /// Spawns a task for each lane while there are permits, and releases the rest.
    fn spawn_isolated<'r>(&'r self, lanes: Vec<ClaimedLane<'r, S>>, tasks: &mut LaneTasks<'r>) {
        let mut rest = Vec::new();
        for lane in lanes {
            match self.isolated_permits.try_acquire() {
                Ok(permit) => tasks.0.push(Box::pin(async move {
                    self.run_lane(lane, None).await;
                    drop(permit);
                })),
                Err(_) => rest.push(lane),
            }
        }
        if !rest.is_empty() {
            tasks.0.push(Box::pin(self.release_claims(rest)));
        }
    }

    /// Retries one lane by itself. A crash suspect keeps the permit `alone` while further suspects follow, and then goes on
    /// if another permit is free: the cause may be behind them, and here every run is counted. Other lanes are released
    /// after one transaction, to free the connection. Effects hold none, and go on.
    async fn run_lane<'r>(&'r self, lane: ClaimedLane<'r, S>, alone: Option<SemaphorePermit<'r>>) {
        self.attempt_each(lane, alone).await;
        // it may be due again before anybody looks
        self.consumer.parked.notify_one();
    }

    async fn attempt_each<'r>(&'r self, lane: ClaimedLane<'r, S>, mut alone: Option<SemaphorePermit<'r>>) {
        let (mut next, mut permit) = (Some(lane), None);
        while let Some(lane) = next {
            let attempt = tokio::select! {
                biased;
                // what has not begun by then is no attempt, nor what there is no more time for
                () = std::future::ready(()), if self.consumer.stop.is_cancelled() => ControlFlow::Break(()),
                settled = self.attempt(&lane) => settled,
                () = self.consumer.shutdown_deadline() => ControlFlow::Break(()),
            };
            let ControlFlow::Continue(follows) = attempt else { return self.release_claims(vec![lane]).await };
            self.consumer.heartbeat.advanced();
            next = match follows {
                Some(follows) => self.lane_of(follows),
                None => return self.fenced(lane).await,
            };
            if !next.as_ref().is_some_and(|next| next.head().is_suspect()) {
                let alone = alone.take();
                if let Some(lane) = next.take_if(|next| !next.is_effect()) {
                    permit = permit.or_else(|| alone.and_then(|_| self.isolated_permits.try_acquire().ok()));
                    if permit.is_none() {
                        return self.release_claims(vec![lane]).await;
                    }
                    next = Some(lane);
                }
            }
        }
    }

    /// The lane of these claimed messages, if there are any.
    pub(super) fn lane_of(&self, claimed: Vec<Parked>) -> Option<ClaimedLane<'_, S>> {
        (!claimed.is_empty()).then(|| ClaimedLane::new(&self.consumer.service, claimed))
    }

    /// The claim has expired, and the lane's new owner goes on. Or an earlier commit of unknown outcome had succeeded: it
    /// has claimed what follows, which is released here.
    async fn fenced(&self, lane: ClaimedLane<'_, S>) {
        let (service, event) = (&self.consumer.service.name, &lane.head().what);
        if self.try_release_claims(slice::from_ref(&lane)).await {
            return tracing::info!(%service, event, "the message was already settled");
        }
        tracing::warn!(%service, event, "the claim expired; this attempt was rolled back");
        metrics::counter!("malote_fenced_total", "service" => service.to_string()).increment(1);
    }
}
