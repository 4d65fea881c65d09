//! Holds an instance whose ID belongs to a saga that a restore has lost, until an operator chooses.
//!
//! The hold is only a status and a reason, so that earlier releases can read the instance.

use super::{
    Direction, Entry, EntryKind, Instance, SagaAction, Status,
    working_state::{LegIndex, Transition},
};

/// The step that an operator skips to continue the lost saga. Not a valid step name.
pub const ORIGIN_STEP: &str = "@origin";

/// Stored, and recognised by [`is_held`], so it must not change.
const REASON: &str = "@origin: a restore has lost another saga with this ID";

/// Whether an instance is held.
pub fn is_held<S>(instance: &Instance<S>) -> bool {
    instance.status == Status::Stuck && instance.reason.as_deref() == Some(REASON)
}

/// Holds an instance, and returns the entry for its history. `None` if it is held already, or no longer goes forward.
pub fn hold<S>(instance: &mut Instance<S>) -> Option<Entry> {
    if is_held(instance) || instance.status.is_final() || instance.heading == Direction::Undo {
        return None;
    }
    (instance.status, instance.reason) = (Status::Stuck, Some(REASON.into()));
    instance.entries += 1;
    let (n, what, reason) = (instance.entries, EntryKind::Stuck, instance.reason.clone());
    Some(Entry { n, what, leg: None, direction: None, attempt: None, envelope: None, reason, actor: None })
}

impl<S> Transition<'_, S> {
    /// Executes a retry or a skip on a held instance. A retry is denied, because operators apply it to all stuck sagas.
    pub(super) fn resume_held(&mut self, action: &SagaAction) {
        if !matches!(action, SagaAction::Skip { step, .. } if step == ORIGIN_STEP) {
            return self.deny(format!(
                "a restore has lost another saga with this ID; compensate or abandon this one, or skip the step \
                 \"{ORIGIN_STEP}\" if both are the same"
            ));
        }
        (self.instance.status, self.instance.reason) = (Status::Running, None);
        let reason = self.by.as_ref().map(|act| format!("it continues the lost saga: {}", act.reason));
        self.log_saga(EntryKind::Skipped, reason);
        if self.last_stage_reached().is_none() {
            self.log_saga(EntryKind::Started, None);
        }
        // their participants may have refused them as another saga's
        let is_unanswered = |at: &LegIndex| {
            let request = &self.instance.legs[*at].doing;
            request.asks > 0 && request.sent.is_some() && request.answer.is_none()
        };
        for at in Vec::from_iter((0..self.instance.legs.len()).filter(is_unanswered)) {
            self.cancel_timer(at, Direction::Do);
            self.ask(at, Direction::Do);
        }
        self.proceed();
    }
}
