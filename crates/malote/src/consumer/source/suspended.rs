//! Claims the messages that circuit breakers have suspended: one as a probe, or as many as a recovery allows.

use crate::consumer::{Consumer, engine::Route, execute::ExecutionError, message::RoutedMessage, releases::is_due};
use malote_core::{
    BoxFuture, ClaimDue, Due, ServiceStore, Store,
    internal::{
        InternalStore, SuspendedType,
        delivery::{self, Pick},
    },
};
use std::{ops::ControlFlow, sync::atomic::Ordering::Relaxed, time::Instant};

#[derive(Default)]
pub(super) struct Resumer {
    /// When the store was last asked for suspended types.
    searched: Option<Instant>,
    /// The index of the route whose turn is next.
    turn: usize,
}

impl<S: Store> Route<S> {
    fn may_resume(&self) -> bool {
        self.has_suspended.load(Relaxed) && (self.gate.can_probe() || !self.gate.is_open())
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Every few seconds, looks for messages that other processes have suspended.
    pub(super) async fn find_suspended(&self, resumer: &mut Resumer) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        if !is_due(&mut resumer.searched, self.timing().retry_poll) {
            return ControlFlow::Continue(());
        }
        let list = async || store.suspended(1).await.map_err(ExecutionError::from);
        for SuspendedType { consumer, kind, cause, .. } in self.retry_store(|| Box::pin(list())).await? {
            if let Some(route) = self.engine.route(&kind).filter(|_| *consumer == *self.service.name)
                && !route.has_suspended.swap(true, Relaxed)
            {
                route.gate.adopt(cause);
            }
        }
        ControlFlow::Continue(())
    }

    /// When suspended messages can be claimed next; `None` if there are none.
    pub(super) fn next_resume(&self, now: Instant) -> Option<Instant> {
        let routes = self.engine.routes.iter().filter(|route| route.may_resume());
        routes.map(|route| route.gate.breaker(|breaker| breaker.next_resume(now)).unwrap_or(now)).min()
    }

    /// Claims suspended messages of the next route whose circuit breaker permits some.
    pub(super) async fn resume(
        &self,
        resumer: &mut Resumer,
        request: ClaimDue,
    ) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        let (before, after) = self.engine.routes.split_at(resumer.turn);
        let mut routes = after.iter().chain(before).filter(|route| route.may_resume());
        let next = routes.find_map(|route| Some((route, route.gate.resume(request.most as usize)?)));
        let Some(((route, resume), store)) = next.zip(self.service.store.internal()) else {
            return ControlFlow::Continue(Vec::new());
        };
        resumer.turn = route.index + 1;
        // cleared first, so that a concurrent suspension is not missed
        route.has_suspended.store(false, Relaxed);
        let request = ClaimDue { most: resume.count as u32, ..request };
        let claim = || {
            Box::pin(self.claim_suspended(store, &route.kind, resume.pick, &request)) as BoxFuture<'_, Result<Due, _>>
        };
        let due = self.retry_store(claim).await?;
        route.has_suspended.fetch_or(!due.heads.is_empty(), Relaxed);
        let mut messages = self.route_claimed(due).await?;
        for message in &mut messages {
            message.probe = resume.is_probe.then(|| route.gate.probe()).flatten();
            *message.state() = delivery::State::Permitted { is_probe: resume.is_probe };
        }
        ControlFlow::Continue(messages)
    }

    /// Falls back to the oldest if `pick` finds none.
    async fn claim_suspended(
        &self,
        store: &dyn InternalStore,
        kind: &str,
        pick: Pick,
        request: &ClaimDue,
    ) -> Result<Due, ExecutionError> {
        const OLDEST: Pick = Pick::From(0.0);
        self.refund_retries().await?;
        let due = store.claim_suspended(&self.service.name, kind, pick, request).await?;
        match due.heads.is_empty() && pick != OLDEST {
            true => Ok(store.claim_suspended(&self.service.name, kind, OLDEST, request).await?),
            false => Ok(due),
        }
    }
}
