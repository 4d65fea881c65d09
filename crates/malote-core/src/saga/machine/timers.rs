//! The names of steps' timers, and the timers from which a store derives `saga.waits_until`: the time until which a saga
//! does not count as idle.

use crate::{
    event::Envelope,
    saga::{Direction, LegId, Status, Stored, timer_id},
};
use std::{fmt, time::Duration};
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

/// The timer of a step. Its name is stored in the instance, and determines the ID of its message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::saga) struct StepTimer {
    pub direction: Direction,
    /// How often the command had been sent when it was set.
    pub asks: u32,
    pub purpose: Purpose,
    pub leg: LegId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::saga) enum Purpose {
    Deadline,
    Backoff,
}

impl Purpose {
    fn as_str(self) -> &'static str {
        match self {
            Self::Deadline => "deadline",
            Self::Backoff => "again",
        }
    }
}

impl fmt::Display for StepTimer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}:{}", self.direction.as_str(), self.asks, self.purpose.as_str(), self.leg)
    }
}

impl StepTimer {
    /// `None` for the name of another timer.
    pub fn parse(name: &str) -> Option<Self> {
        let [direction, asks, purpose, leg] = Vec::from_iter(name.splitn(4, ':'))[..] else { return None };
        let purpose = [Purpose::Deadline, Purpose::Backoff].into_iter().find(|it| it.as_str() == purpose)?;
        Some(Self {
            direction: Direction::parse(direction)?,
            asks: asks.parse().ok()?,
            purpose,
            leg: leg.to_owned().into(),
        })
    }
}
