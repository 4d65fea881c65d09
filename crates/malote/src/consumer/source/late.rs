//! While due lanes or first attempts are late, the retries of a handler that keeps failing give way. Otherwise it would use up the
//! budget, the slots or the connections.

use crate::{
    consumer::{Consumer, message::RoutedMessage, releases::is_due},
    lock::lock,
};
use malote_core::{
    ServiceStore,
    internal::delivery::{Retries, State},
};
use std::{
    ops::ControlFlow,
    time::{Duration, Instant},
};

const CHECK_INTERVAL: Duration = Duration::from_millis(250);

#[derive(Default)]
pub(super) struct Lateness {
    checked: Option<Instant>,
    is_late: bool,
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) async fn postpone_if_late(
        &self,
        lateness: &mut Lateness,
        claimed: &[RoutedMessage<'_, S>],
    ) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        for message in claimed {
            let is_retry = message.symptom().is_some() && matches!(*message.state(), State::Received);
            let Some(route) = message.route.filter(|route| is_retry && route.gate.retries().are_failing()) else {
                continue;
            };
            if is_due(&mut lateness.checked, CHECK_INTERVAL) {
                let check = async || Ok(store.has_late_lanes(&self.service.name, Retries::LATE).await?);
                lateness.is_late = self.retry_store(|| Box::pin(check())).await?;
            }
            let now = Instant::now();
            let has_backlog = lock(&self.engine.last_backlog).is_some_and(|found| now < found + Retries::LATE);
            if (lateness.is_late || has_backlog) && !route.gate.retries().admit_when_late(now) {
                message.withhold(route.gate.postponement(message, now));
            }
        }
        ControlFlow::Continue(())
    }
}
