//! Holds an instance whose ID belongs to a saga that a restore has lost, until an operator chooses.
//!
//! The hold is only a status and a reason, so that earlier releases can read the instance.

use crate::saga::{
    Direction, Entry, EntryKind, Instance, SagaAction, Status,
    working_state::{LegIndex, Transition},
};
use uuid::Uuid;

/// The step that an operator skips to continue the lost saga. Not a valid step name.
pub const ORIGIN_STEP: &str = "@origin";

/// Stored, and recognised by [`is_held`], so it must not change.
const REASON: &str = "@origin: a restore has lost another saga with this ID";
/// The same for a saga with another ID, which follows.
const TWIN_REASON: &str = "@origin: a restore has lost a saga that the same event started: ";
/// The same for another version, whose number follows.
const VERSION_REASON: &str = "@origin: before a restore, this saga ran in version ";

/// What a lost saga has in common with a held instance.
#[derive(Clone, Debug)]
pub enum Conflict {
    /// Only the ID.
    Rival,
    /// The cause. It has this other ID.
    Twin(Uuid),
    /// Everything but the version, which was this one. The instance may repeat a step under another name, or fail to undo it.
    Version(u32),
}

/// Whether an instance is held.
pub fn is_held<S>(instance: &Instance<S>) -> bool {
    instance.status == Status::Stuck
        && instance
            .reason
            .as_deref()
            .is_some_and(|why| why == REASON || why.starts_with(TWIN_REASON) || why.starts_with(VERSION_REASON))
}

/// Whether it is held because its event has started a lost saga under another ID.
pub fn has_twin<S>(instance: &Instance<S>) -> bool {
    is_held(instance) && instance.reason.as_deref().is_some_and(|why| why.starts_with(TWIN_REASON))
}

/// Whether it is held because it ran in another version before a restore.
pub fn has_other_version<S>(instance: &Instance<S>) -> bool {
    is_held(instance) && instance.reason.as_deref().is_some_and(|why| why.starts_with(VERSION_REASON))
}

/// Holds an instance, and returns the entry for its history. `None` if it is held already, or no longer goes forward.
pub fn hold<S>(instance: &mut Instance<S>, conflict: &Conflict) -> Option<Entry> {
    if is_held(instance) || instance.status.is_final() || instance.heading == Direction::Undo {
        return None;
    }
    let reason = match conflict {
        Conflict::Rival => REASON.into(),
        Conflict::Twin(twin) => format!("{TWIN_REASON}{twin}"),
        Conflict::Version(version) => format!("{VERSION_REASON}{version}"),
    };
    (instance.status, instance.reason) = (Status::Stuck, Some(reason));
    instance.entries += 1;
    let (n, what, reason) = (instance.entries, EntryKind::Stuck, instance.reason.clone());
    Some(Entry { n, what, leg: None, direction: None, attempt: None, envelope: None, reason, actor: None })
}

impl<S> Transition<'_, S> {
    /// Executes a retry or a skip on a held instance. A retry is denied, because operators apply it to all stuck sagas.
    pub(in crate::saga) fn resume_held(&mut self, action: &SagaAction) {
        if !matches!(action, SagaAction::Skip { step, .. } if step == ORIGIN_STEP) {
            return self.deny(format!(
                "a restore has lost another saga with this ID or cause; compensate or abandon this one, or skip the step \
                 \"{ORIGIN_STEP}\" to let it go on"
            ));
        }
        let how = if has_twin(self.instance) { "runs in addition to" } else { "continues" };
        (self.instance.status, self.instance.reason) = (Status::Running, None);
        let reason = self.by.as_ref().map(|act| format!("it {how} the lost saga: {}", act.reason));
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
