//! Applies an operator's pauses and limits of types, and claims the messages that were parked because of a limit.
//!
//! Their lanes are not due. They are claimed by type, and only as fast as they can run, so a backlog of any size delays no
//! retry of another type, and follows a new limit at once.

use crate::{
    consumer::{Consumer, Engine, execute::ExecutionError, message::RoutedMessage, routes::Route},
    lock::lock,
};
use malote_core::{
    ClaimDue, Due, ServiceStore,
    internal::{Limits, Restrictions},
};
use std::{
    ops::ControlFlow,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::Instant,
};

impl<S: ServiceStore> Engine<S> {
    pub(crate) fn restrict(&self, restrictions: &Restrictions) {
        let limits = restrictions.limits.iter().filter_map(|(kind, limits)| Some((self.own_route(kind)?, *limits)));
        let limits = Vec::from_iter(limits);
        for Route { gate, .. } in self.routes.iter() {
            // the versions of a type share a gate
            let own = limits.iter().filter(|(route, _)| Arc::ptr_eq(&route.gate, gate));
            gate.restrict(own.fold(Limits::default(), |all, (_, limits)| all.and(*limits)));
        }
        for (route, _) in limits.iter().filter(|(route, _)| route.gate.limiter.is_reached()) {
            lock(&self.service.reached_limits).insert(route.kind.clone(), Instant::now());
        }
        for route in restrictions.waiting.iter().filter_map(|kind| self.own_route(kind)) {
            route.has_limited.store(true, Relaxed);
        }
    }

    /// `None` also for a type that shares the route of its pattern with others.
    fn own_route(&self, kind: &str) -> Option<&Route<S>> {
        self.route(None, kind).filter(|route| route.kind == kind)
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Claims the oldest lanes that wait for the limits of a route.
    pub(super) async fn claim_limited(
        &self,
        route: &Route<S>,
        request: ClaimDue,
    ) -> ControlFlow<(), Vec<RoutedMessage<'_, S>>> {
        // cleared first, so that a message that is parked meanwhile is not missed
        route.has_limited.store(false, Relaxed);
        let due = self.retry_store(|| Box::pin(self.try_claim_limited(&route.kind, &request))).await?;
        route.has_limited.fetch_or(!due.heads.is_empty(), Relaxed);
        self.route_claimed(due).await
    }

    async fn try_claim_limited(&self, kind: &str, request: &ClaimDue) -> Result<Due, ExecutionError> {
        let Some(store) = self.service.store.internal() else { return Ok(Due::default()) };
        self.refund_retries().await?;
        Ok(store.claim_limited(&self.service.name, kind, request).await?)
    }
}
