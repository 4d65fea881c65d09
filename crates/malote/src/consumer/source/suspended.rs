//! Claims the messages that circuit breakers have suspended: one as a probe, or as many as a recovery allows.

use crate::consumer::{Consumer, execute::ExecutionError, message::RoutedMessage, releases::is_due, routes::Route};
use malote_core::{
    BoxFuture, ClaimDue, Due, ServiceStore, Store,
    internal::{
        InternalStore, SuspendedType,
        delivery::{self, Pick},
    },
};
use std::{
    ops::ControlFlow,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Instant,
};

/// How many lanes an opening circuit breaker examines. The others are suspended when they are due.
const MAX_BACKOFFS: u32 = 1000;

#[derive(Default)]
pub(super) struct Resumer {
    /// When the store was last asked for suspended types.
    searched: Option<Instant>,
    /// The index of the route whose turn is next.
    turn: usize,
}

impl<S: Store> Route<S> {
    fn may_resume(&self) -> bool {
        self.has_suspended.load(Relaxed) && (self.gate.can_probe() || !self.gate.is_outage())
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Every few seconds, looks for messages that other processes have suspended, and claims one of each type as a probe.
    pub(super) async fn find_suspended(
        &self,
        resumer: &mut Resumer,
        request: &ClaimDue,
    ) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        let mut probes = Vec::new();
        let store = self.service.store.internal().filter(|_| is_due(&mut resumer.searched, self.timing().retry_poll));
        let Some(store) = store else { return ControlFlow::Continue(probes) };
        let list = async || store.suspended(1).await.map_err(ExecutionError::from);
        let mut types = self.retry_store(|| Box::pin(list())).await?;
        types.retain(|found| *found.consumer == *self.service.name);
        let routes =
            Vec::from_iter(types.iter().filter_map(|found| Some((self.engine.route(None, &found.kind)?, found))));
        for Route { gate, .. } in self.engine.routes.iter() {
            if !routes.iter().any(|(route, _)| Arc::ptr_eq(&route.gate, gate)) {
                gate.breaker(|breaker| breaker.end_adoption(Instant::now()));
            }
        }
        for (route, SuspendedType { cause, .. }) in routes {
            if route.gate.is_outage() || route.has_suspended.load(Relaxed) {
                route.has_suspended.store(true, Relaxed);
                continue;
            }
            // one that is claimed already may be this process's own, and shows no outage
            let mut messages = self.claim_for(store, route, Pick::Newest, ClaimDue { most: 1, ..*request }).await?;
            if !messages.is_empty() {
                route.gate.adopt(cause.clone());
                permit(route, &mut messages, route.gate.is_open());
            }
            probes.extend(messages);
        }
        ControlFlow::Continue(probes)
    }

    /// Has a circuit breaker that has just opened suspend its handler's retries. In their backoff, they would neither be probed nor
    /// resume after the fix.
    pub(super) async fn end_backoffs(&self) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        for route in self.engine.routes.iter() {
            if route.has_opened.swap(false, Relaxed) {
                let end = async || Ok(store.end_backoffs(&self.service.name, &route.kind, MAX_BACKOFFS).await?);
                self.retry_store(|| Box::pin(end())).await?;
            }
        }
        ControlFlow::Continue(())
    }

    /// When suspended messages can be claimed next; `None` if there are none.
    pub(super) fn next_resume(&self, now: Instant) -> Option<Instant> {
        let routes = self.engine.routes.iter().filter(|route| route.may_resume());
        routes.map(|route| route.gate.next_resume(now)).min()
    }

    /// Claims suspended messages of the next route whose circuit breaker permits some.
    pub(super) async fn resume(
        &self,
        resumer: &mut Resumer,
        request: ClaimDue,
    ) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        let (routes, turn) = (&self.engine.routes, resumer.turn);
        let next = (routes.iter().skip(turn).chain(routes.iter().take(turn)))
            .filter(|route| route.may_resume())
            .find_map(|route| Some((route, route.gate.resume(request.most as usize)?)));
        let Some(((route, resume), store)) = next.zip(self.service.store.internal()) else {
            return ControlFlow::Continue(Vec::new());
        };
        resumer.turn = route.index + 1;
        // cleared first, so that a concurrent suspension is not missed
        route.has_suspended.store(false, Relaxed);
        let request = ClaimDue { most: resume.count as u32, ..request };
        let mut messages = self.claim_for(store, route, resume.pick, request).await?;
        permit(route, &mut messages, resume.is_probe);
        ControlFlow::Continue(messages)
    }

    async fn claim_for(
        &self,
        store: &dyn InternalStore,
        route: &Route<S>,
        pick: Pick,
        request: ClaimDue,
    ) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        let claim =
            || Box::pin(self.claim_suspended(store, &route.kind, pick, &request)) as BoxFuture<'_, Result<Due, _>>;
        let due = self.retry_store(claim).await?;
        route.has_suspended.fetch_or(!due.heads.is_empty(), Relaxed);
        self.route_claimed(due).await
    }

    async fn claim_suspended(
        &self,
        store: &dyn InternalStore,
        kind: &str,
        pick: Pick,
        request: &ClaimDue,
    ) -> Result<Due, ExecutionError> {
        self.refund_retries().await?;
        for pick in pick.with_fallbacks() {
            let due = store.claim_suspended(&self.service.name, kind, pick, request).await?;
            if !due.heads.is_empty() {
                return Ok(due);
            }
        }
        Ok(Due::default())
    }
}

fn permit<'e, S: Store>(route: &'e Route<S>, messages: &mut [RoutedMessage<'e, S>], is_probe: bool) {
    for message in messages.iter_mut().filter(|message| message.state().is_pending()) {
        message.probe = is_probe.then(|| route.gate.probe()).flatten();
        message.is_slow_probe = is_probe && route.gate.breaker(|breaker| breaker.is_slow()) == Some(true);
        *message.state() = delivery::State::Permitted { is_probe };
    }
}
