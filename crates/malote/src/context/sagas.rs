//! A service as the coordinator of sagas.

use super::{Registration, ServiceContext};
use crate::{
    handler::erased::AnyHandler,
    saga::{CoordinatorHandler, GIVEN_UP, ReplyTo, Sagas, Scanner, timer_type},
};
use malote_core::ServiceStore;
use std::sync::Arc;

impl<S: ServiceStore> ServiceContext<S> {
    /// Routes the replies and timers of these sagas to their coordinator.
    pub(crate) fn add_sagas(&mut self, sagas: Sagas<S>) {
        let coordinator = sagas.coordinator().clone();
        let mistakes = coordinator.check(self.source());
        self.faults.extend(mistakes.iter().cloned());
        self.topology.mistakes.extend(mistakes);
        self.topology.sagas.extend(coordinator.outlines());
        if self.sagas.is_some() {
            self.faults.push(format!("service {} calls sagas twice; put all definitions in one `Sagas`", self.name));
        }
        let timers = timer_type(self.source()).topic;
        let entry = || {
            let handler = AnyHandler::Handler(Arc::new(CoordinatorHandler(coordinator.clone())));
            Registration { handler, policy: None, reply_to: Some(Box::new(ReplyTo::Coordinator(timers.clone()))) }
        };
        self.register(GIVEN_UP, entry());
        self.topology.emits.extend(coordinator.emits());
        self.contracts.extend(coordinator.contracts());
        for route in coordinator.routes() {
            self.register(&route.consumes.name, entry());
            self.topology.routes.push(route);
        }
        self.sagas = Some(sagas);
    }

    /// `None` unless it coordinates sagas.
    pub(crate) fn scanner(&self) -> Option<Scanner<'_, S>> {
        let coordinator = self.sagas.as_ref()?.coordinator();
        Some(Scanner { consumer: &self.name, store: &self.store, transport: &*self.transport, coordinator })
    }

    pub(crate) fn request_cancellation_scan(&self) {
        if let Some(scanner) = self.scanner() {
            scanner.request_cancellation_scan();
        }
    }
}
