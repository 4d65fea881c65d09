//! Runs the parts of a function step as a loop: in their order, and their compensations in reverse.
//!
//! Suppose that an order mails a ticket to each of three guests. All three legs are added on entry, but only the first is sent. The
//! others are *queued*. Each is sent when the previous one has passed, or has deferred its reply, and is built from the state at that
//! time. If the saga begins to compensate, the queued legs are removed.
//!
//! A queued leg is stored as one that rests, and has never been sent. Release 0.6.0 therefore waits for it, and never passes it.

use super::working_state::{LegIndex, Transition};
use crate::saga::{
    Direction, IgnoredReason, Input, Instance, Leg, OperationId, Sent, StepState, definition::exchange::Asked,
};

/// Begins the name of the message that reports a deferred reply. The operation follows. The SQL function `reply_later` sends it like a
/// timer, which earlier releases ignore.
const DEFERRED: &str = "deferred ";

/// The operation whose reply is deferred, if this is the name of such a message.
pub(in crate::saga) fn deferred_operation(name: &str) -> Option<OperationId> {
    name.strip_prefix(DEFERRED)?.parse().ok()
}

impl Input {
    /// The report that an operation's reply is deferred.
    #[doc(hidden)]
    pub fn deferred(operation: &OperationId) -> Self {
        Self::Deadline(format!("{DEFERRED}{operation}"))
    }
}

impl Leg {
    /// Whether it is a part of a loop that has yet to be sent.
    #[doc(hidden)]
    pub fn is_queued(&self) -> bool {
        self.id.part.is_some() && self.state == StepState::Resting && self.doing.asks == 0
    }

    /// What its request in this direction is built from.
    pub(super) fn asked(&self, direction: Direction) -> Asked<'_> {
        // an element takes the place of the answered command, and has no key
        let element = self.doing.sent.as_ref().filter(|sent| sent.key.is_empty() && self.doing.answer.is_some());
        let command = self.asking(direction).and_then(|request| request.sent.as_ref());
        Asked {
            part: self.id.part(),
            element: element.map(|sent| sent.payload.as_str()),
            payload: command.map(|sent| sent.payload.as_str()),
            is_undone: direction == Direction::Do && self.state == StepState::Undone,
            missed_readers: &[],
            running: &[],
        }
    }
}

impl<S> Instance<S> {
    /// A queued part whose turn has come. Release 0.6.0 leaves one when it applies the previous part's reply.
    #[doc(hidden)]
    pub fn stalled_part(&self) -> Option<&Leg> {
        if self.status.is_final() || self.open().next().is_some() {
            return None;
        }
        (0..self.legs.len()).find(|at| self.is_next_part(*at)).map(|at| &self.legs[at])
    }

    fn is_next_part(&self, at: LegIndex) -> bool {
        self.legs[at].is_queued() && self.previous_part(at).is_some_and(|leg| leg.state.is_passed())
    }

    /// After a retry has entered a step of a parallel group, its parts are not adjacent.
    fn previous_part(&self, at: LegIndex) -> Option<&Leg> {
        self.legs[..at].iter().rfind(|leg| leg.id.step == self.legs[at].id.step)
    }
}

impl<S> Transition<'_, S> {
    pub fn is_loop(&self, at: LegIndex) -> bool {
        self.step(at).is_some_and(|(_, step)| step.forward.is_function && step.parts.is_some())
    }

    /// Sends each of these legs that is queued behind one that has passed.
    pub fn continue_loops(&mut self, legs: &[LegIndex]) {
        for &at in legs {
            if self.instance.is_next_part(at) {
                self.ask(at, Direction::Do);
            }
        }
    }

    /// Compensates the last part of each loop among these legs that has yet to be undone, unless a later part has yet to end.
    ///
    /// Parts without a reply do not wait for one another, unless their compensations have results. Their commands may be parked in one
    /// lane, as when they were sent all at once, and only its own compensation skips each. That lane keeps the compensations in order.
    pub fn unwind_loops(&mut self, legs: &[LegIndex]) {
        let mut unfinished = Vec::<LegIndex>::new();
        for &at in legs.iter().rev() {
            let all = &self.instance.legs;
            let is_unanswered = |at: LegIndex| all[at].doing.answer.is_none() && !all[at].has_reply_fault();
            let mut later_parts = unfinished.iter().filter(|later| all[**later].id.step == all[at].id.step);
            let has_result = self.step(at).is_some_and(|(_, step)| step.has_undo_result);
            let must_wait = later_parts.any(|later| has_result || !is_unanswered(at) || !is_unanswered(*later));
            if !self.is_loop(at) {
                continue;
            }
            if !must_wait && self.may_undo(at, legs) {
                self.undo(at);
            }
            let leg = &self.instance.legs[at];
            if must_wait || leg.state.is_pending() || leg.has_reply_fault() || self.is_to_be_undone(at) {
                unfinished.push(at);
            }
        }
    }

    /// A part that has deferred its reply does not hold back the next one, so that several can wait together.
    pub fn on_deferred(&mut self, operation: &OperationId) {
        let Some(next) = self.queued_behind(operation) else { return self.ignore(IgnoredReason::NotAwaited) };
        self.ask(next, Direction::Do);
        self.proceed();
    }

    fn queued_behind(&self, operation: &OperationId) -> Option<LegIndex> {
        if self.instance.status.is_final() || self.instance.open().next().is_some() {
            return None;
        }
        let next = self.instance.legs.iter().position(|leg| leg.is_queued() && leg.id.step == operation.leg.step)?;
        let previous = self.instance.previous_part(next)?;
        (self.instance.operation(previous, Direction::Do) == *operation).then_some(next)
    }

    /// Stores each part's element, if a later step may change the list. A compensation then still gets that element.
    pub fn keep_elements(&mut self, legs: &[LegIndex]) {
        for &at in legs {
            let Some((_, step)) = self.step(at) else { continue };
            let leg = &mut self.instance.legs[at];
            let element = step.element.as_ref().and_then(|read| read(&self.instance.state, leg.id.part()));
            if let Some(payload) = element
                && leg.doing.answer.is_some()
                && leg.asked(Direction::Do).element.is_none()
            {
                let command = &step.forward.types.command;
                leg.doing.sent = Some(Sent {
                    kind: command.name.clone(),
                    topic: command.topic.clone(),
                    key: String::new(),
                    payload,
                });
            }
        }
    }
}
