//! The timers from which a store derives `saga.waits_until`, the time until which a saga does not count as idle.

use super::{Status, Stored, timer_id};
use crate::event::Envelope;
use std::time::Duration;
use uuid::Uuid;

/// The time spent in an ordinary exchange of command and reply counts as idle, so that it shows a slow participant.
const MAX_ORDINARY_WAIT: Duration = Duration::from_secs(60);

/// A changed saga waits until the earliest of these timers. Without any, it is idle from now on.
#[derive(Debug, Default)]
pub struct SagaTimers {
    /// The delay of the earliest new timer.
    pub wait: Option<Duration>,
    /// The timers that earlier changes have set.
    pub stored: Vec<Uuid>,
}

impl SagaTimers {
    /// Returns the timers of an instance whose change sets `scheduled`.
    pub fn of(instance: &Stored, scheduled: &[(Duration, Envelope)]) -> Self {
        let wait = scheduled.iter().map(|(after, _)| *after).min();
        let is_active = matches!(instance.status, Status::Running | Status::Compensating);
        if !is_active || wait.is_some_and(|wait| wait <= MAX_ORDINARY_WAIT) {
            return Self::default();
        }
        let mut stored = Self::ids(instance);
        stored.retain(|id| scheduled.iter().all(|(_, timer)| timer.id != *id));
        Self { wait, stored }
    }

    /// Returns the IDs of all timers that an instance has set.
    pub fn ids(instance: &Stored) -> Vec<Uuid> {
        let requests = instance.legs.iter().flat_map(|leg| leg.undoing.iter().chain([&leg.doing]));
        requests.filter_map(|request| request.timer.as_ref()).map(|name| timer_id(instance.id, name)).collect()
    }
}
