//! Tells the sender of a signal whether it counts, before the coordinator has seen it.
//!
//! Suppose that a manager approves 900, and then corrects that to 500. The saga uses only the first signal, which may still be in the
//! outbox. So that one *claims* the wait in the store, and the second finds the claim. `saga_signals.sql` does the same for `signal_saga`.

use super::messages::Signal;
use crate::saga::{Direction, Leg, LegId, Outline, Stored, machine::signals::SIGNAL, restore::hash};
use uuid::Uuid;

/// How far a saga has come.
#[derive(Default)]
pub struct Progress {
    is_going_forward: bool,
    legs: Vec<Leg>,
}

impl Progress {
    /// Reads the columns of a stored instance. Legs that only a newer release can read count as none.
    pub fn parse(heading: &str, legs: &str) -> Self {
        let legs = serde_json::from_str(legs).unwrap_or_default();
        Self { is_going_forward: heading == Direction::Do.as_str(), legs }
    }

    /// That of an instance.
    pub fn of(instance: &Stored) -> Self {
        Self { is_going_forward: instance.heading == Direction::Do, legs: instance.legs.clone() }
    }

    fn leg(&self, id: &LegId) -> Option<&Leg> {
        self.legs.iter().find(|leg| leg.id == *id)
    }
}

/// A signal's claim on one attempt of a wait.
pub struct SignalClaim {
    /// The instance.
    pub saga: Uuid,
    /// The wait's name.
    pub step: String,
    /// The wait's attempt. One that an operator has retried takes a signal again.
    pub attempt: u32,
    /// The signal's type.
    pub kind: String,
    /// A hash of its type and payload. It differs from that of `signal_saga`, so a repetition has to come from Rust too.
    pub digest: String,
    /// The ID of its message.
    pub envelope: Uuid,
    /// False if the saga has had a signal for this wait, so that only a repetition counts.
    pub is_open: bool,
}

impl SignalClaim {
    /// `None` if an unfinished saga has had no signal for this wait, and cannot use one any more.
    pub fn new(outline: &Outline, saga: Uuid, progress: &Progress, signal: &Signal, envelope: Uuid) -> Option<Self> {
        let mut waits = outline.steps.iter().filter(|step| step.is_wait());
        let step = waits.find(|step| step.asks.answers().any(|answer| answer.name == signal.kind))?.name.clone();
        let leg = progress.leg(&LegId::of(&step));
        let is_ready = leg.is_none_or(|leg| leg.takes_signal() || leg.failed_on_entry());
        let is_kept = progress.leg(&LegId { step: SIGNAL.into(), part: Some(step.clone()) }).is_some();
        let is_answered = !is_ready && leg.is_some_and(|leg| leg.doing.answer.is_some());
        let is_open = progress.is_going_forward && is_ready && !is_kept;
        if !(is_open || is_kept || is_answered) {
            return None;
        }
        Some(Self {
            saga,
            step,
            attempt: leg.map_or(1, |leg| leg.doing.attempt),
            kind: signal.kind.clone(),
            digest: hash(saga, &signal.kind, signal.payload.get().as_bytes()),
            envelope,
            is_open,
        })
    }
}
