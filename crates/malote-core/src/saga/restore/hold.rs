//! Holds an instance that may be confused with a saga that a restore has lost, until an operator chooses.
//!
//! Suppose that order 17 is paid, a restore loses it, and a new order gets the number 17. Only a person can tell
//! whether the old payment is for the new order, so the new saga is *held*: it becomes stuck. The operator then
//! compensates or abandons it, or skips the pseudo-step [`ORIGIN_STEP`] to let it go on. A saga is also held if it has
//! the *cause* of a lost one, which is the event that started it, or if it starts again in another version.
//!
//! The hold is only a status and a reason, so that earlier releases can read the instance.

use crate::saga::{
    Direction, EntryKind, Instance, SagaAction, SagaChange, Status, Stored,
    coordinator::history,
    machine::working_state::{LegIndex, Transition},
};
use std::fmt;
use uuid::Uuid;

/// The step that an operator skips to continue the lost saga. Not a valid step name.
pub const ORIGIN_STEP: &str = "@origin";

/// Why an instance is held: what it has in common with a lost saga. Its text is the instance's stored reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hold {
    /// The ID alone: the lost saga had another cause and another initial state.
    Rival,
    /// The cause: one event has started both. The lost saga has this other ID.
    Twin(Uuid),
    /// Everything but the version, which was this one. The instance may repeat a step under another name, or fail to
    /// undo it.
    Version(u32),
}

const RIVAL: &str = "@origin: a restore has lost another saga with this ID";
const TWIN: &str = "@origin: a restore has lost a saga that the same event started: ";
const VERSION: &str = "@origin: before a restore, this saga ran in version ";

impl fmt::Display for Hold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rival => f.write_str(RIVAL),
            Self::Twin(twin) => write!(f, "{TWIN}{twin}"),
            Self::Version(version) => write!(f, "{VERSION}{version}"),
        }
    }
}

impl Hold {
    /// `None` if the instance is not held.
    pub fn of<S>(instance: &Instance<S>) -> Option<Self> {
        if instance.status != Status::Stuck {
            return None;
        }
        Self::parse(instance.reason.as_deref()?)
    }

    pub(super) fn parse(reason: &str) -> Option<Self> {
        if reason == RIVAL {
            return Some(Self::Rival);
        }
        if let Some(twin) = reason.strip_prefix(TWIN) {
            return twin.parse().ok().map(Self::Twin);
        }
        reason.strip_prefix(VERSION)?.parse().ok().map(Self::Version)
    }

    /// Makes an instance stuck.
    pub fn apply(self, mut instance: Box<Stored>) -> SagaChange {
        instance.status = Status::Stuck;
        instance.reason = Some(self.to_string());
        let mut change = SagaChange::of(instance, None);
        history::append(&mut change, EntryKind::Stuck, self.to_string());
        change
    }
}

impl<S> Transition<'_, S> {
    /// Executes an operator's retry or skip on a held instance. Only a skip of [`ORIGIN_STEP`] releases it. A retry is
    /// denied, because operators apply it to all stuck sagas at once, without choosing for this one.
    pub(in crate::saga) fn resume_held(&mut self, action: &SagaAction) {
        let skips_origin = matches!(action, SagaAction::Skip { step, .. } if step == ORIGIN_STEP);
        if !skips_origin {
            return self.deny(format!(
                "a restore has lost another saga with this ID or cause; compensate or abandon this one, or skip the \
                 step \"{ORIGIN_STEP}\" to let it go on"
            ));
        }
        let has_twin = matches!(Hold::of(self.instance), Some(Hold::Twin(_)));
        let how = if has_twin { "runs in addition to" } else { "continues" };
        self.instance.status = Status::Running;
        self.instance.reason = None;
        let reason = self.by.as_ref().map(|act| format!("it {how} the lost saga: {}", act.reason));
        self.log_saga(EntryKind::Skipped, reason);
        // An instance that was held at its start begins only now.
        if self.last_stage_reached().is_none() {
            self.log_saga(EntryKind::Started, None);
        }
        self.resend_unanswered_commands();
        self.proceed();
    }

    /// Sends each unanswered command again, with a new timer. The service that got it may have refused it, because it
    /// had executed a command with that ID for the lost saga. A *leg* is the progress of one step.
    fn resend_unanswered_commands(&mut self) {
        let is_unanswered = |at: &LegIndex| {
            let request = &self.instance.legs[*at].doing;
            let was_sent = request.asks > 0 && request.sent.is_some();
            was_sent && request.answer.is_none()
        };
        for at in Vec::from_iter((0..self.instance.legs.len()).filter(is_unanswered)) {
            self.cancel_timer(at, Direction::Do);
            self.ask(at, Direction::Do);
        }
    }
}
