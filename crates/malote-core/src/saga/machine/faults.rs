//! Faults: failures to evaluate a definition that is built at run time, such as a path to a field that is not set.
//!
//! A fault is no business outcome, so the saga is stuck until an operator acts. It is stored in states that every
//! release can read: `Refused` without an answer if nothing was sent, and `Unknown` if the reply could not be applied.

use super::working_state::{LegIndex, Transition};
use crate::saga::{Direction, EntryKind, Leg, StepRequest, StepState};

/// Stored, and recognised by [`Leg::has_fault`], so it must not change.
pub(in crate::saga) const REPLY_FAULT: &str = "cannot apply the reply: ";
/// Begins the stored reason of a compensation whose reply could not be applied. [`Leg::has_conflict`] recognises it.
pub(super) const UNREADABLE_REPLY: &str = "the reply cannot be read: ";
/// Follows one of those two prefixes if the reply is valid, but conflicts with another function's. It is stored too.
pub(in crate::saga) const CONFLICT: &str = "a function that ran beside this one has changed ";

impl Leg {
    /// Whether its condition, parts, command or reply could not be evaluated.
    #[doc(hidden)]
    pub fn has_fault(&self) -> bool {
        match &self.state {
            StepState::Refused { .. } => self.doing.answer.is_none(),
            _ => self.has_reply_fault(),
        }
    }

    pub(in crate::saga) fn has_reply_fault(&self) -> bool {
        matches!(&self.state, StepState::Unknown { reason } if reason.starts_with(REPLY_FAULT))
    }

    /// Whether its function or undo has succeeded, but its result conflicts with that of a parallel one.
    pub(crate) fn has_conflict(&self) -> bool {
        let why = match &self.state {
            StepState::Unknown { reason } => reason.strip_prefix(REPLY_FAULT),
            StepState::UndoFailed { reason } => reason.strip_prefix(UNREADABLE_REPLY),
            _ => None,
        };
        why.is_some_and(|why| why.starts_with(CONFLICT))
    }

    /// Whether the whole step failed before it began, so that a retry must evaluate its condition and parts.
    pub(in crate::saga) fn failed_on_entry(&self) -> bool {
        self.is_unsent() && self.id.part.is_none()
    }

    /// Whether it has failed before its participant got the command.
    pub(in crate::saga) fn is_unsent(&self) -> bool {
        self.has_fault() && self.doing.asks == 0
    }
}

impl<S> Transition<'_, S> {
    /// Records that a command was not sent.
    pub fn fail_unsent(&mut self, at: LegIndex, direction: Direction, reason: String) {
        self.log_leg(EntryKind::Unfit, at, direction, Some(reason.clone()));
        let state = match direction {
            Direction::Do => StepState::Refused { reason },
            Direction::Undo => StepState::UndoFailed { reason },
        };
        self.set_step_state(at, state);
    }

    /// Whether a leg's function cannot have run, given that the sidecar has not called it for one sending.
    pub fn has_one_open_sending(&self, at: LegIndex) -> bool {
        let leg = &self.instance.legs[at];
        leg.doing.asks == 1 && !leg.has_fault() && matches!(leg.state, StepState::Asked | StepState::Unknown { .. })
    }

    /// Takes that sending back. The operation keeps its ID, and its command is built anew.
    pub fn unsend(&mut self, at: LegIndex, reason: String) {
        self.cancel_timer(at, Direction::Do);
        self.instance.legs[at].doing =
            StepRequest { attempt: self.instance.legs[at].doing.attempt, ..Default::default() };
        self.fail_unsent(at, Direction::Do, reason);
    }

    /// The operation stays unanswered, so a retry repeats it instead of doing the work twice.
    pub fn fail_reply(&mut self, at: LegIndex, why: &str) {
        self.cancel_timer(at, Direction::Do);
        // a compensation that was sent already is sent again after the repair
        if self.instance.legs[at].state.is_undo() {
            self.cancel_timer(at, Direction::Undo);
        }
        self.log_leg(EntryKind::Unreadable, at, Direction::Do, Some(why.to_owned()));
        self.set_step_state(at, StepState::Unknown { reason: format!("{REPLY_FAULT}{why}") });
    }

    /// Lets a leg be compensated without the reply that could not be applied.
    pub fn forgo_reply(&mut self, at: LegIndex) {
        if let StepState::Unknown { reason } = &mut self.instance.legs[at].state
            && let Some(why) = reason.strip_prefix(REPLY_FAULT)
        {
            *reason = format!("its reply was not applied: {why}");
        }
    }

    /// Whether a function's conflicting result must be repaired before a compensation, because an undo or the saga's end uses it.
    pub fn needs_repair(&self, at: LegIndex) -> bool {
        if !self.instance.legs[at].has_conflict() {
            return false;
        }
        let Some((_, step)) = self.step(at) else { return false };
        let is_reader = |other: LegIndex| other != at && self.lacks_result_of(other, at);
        step.is_result_read_at_end || (0..self.instance.legs.len()).any(is_reader)
    }

    /// Whether a reply that cannot be applied makes the saga stuck. Only a function's does so while the saga compensates.
    pub fn needs_reply(&self, at: LegIndex, direction: Direction) -> bool {
        let state = &self.instance.legs[at].state;
        self.instance.heading == Direction::Do
            || (direction == Direction::Do && self.is_function(at) && *state != StepState::Undone)
    }

    /// Whether a leg stands for a step whose parts could not be determined.
    pub fn lacks_parts(&self, at: LegIndex) -> bool {
        self.instance.legs[at].id.part.is_none() && self.step(at).is_some_and(|(_, step)| step.parts.is_some())
    }
}

#[cfg(test)]
mod tests {
    use crate::saga::{
        CommandType, Decision, Direction, Exchange, Input, Instance, OperationId, Reply, Saga, SagaAction, Status,
        StepDef, Undo, Verdict,
    };
    use crate::{
        event::{EventType, Message},
        port::AuditInfo,
    };

    /// The state names the one function of the definition that fails.
    type State = &'static str;

    const FORWARD: [State; 5] = ["state", "a when", "a parts", "a command", "a fold"];

    fn evaluate<T>(state: &State, function: &str, value: T) -> Result<T, String> {
        if *state == function { Err(format!("{function} fails")) } else { Ok(value) }
    }

    fn exchange(name: &'static str) -> Exchange<State> {
        let event = |name: &str| EventType { name: name.into(), topic: "t".into() };
        let (topic, key, content_type, payload) = ("t".into(), "k".into(), String::new(), "{}".into());
        let message = Message { kind: name.into(), topic, key, content_type, payload };
        Exchange::request(
            CommandType { command: event(name), done: event("yes"), refused: Some(event("no")) },
            move |state: &State, _| evaluate(state, &format!("{name} command"), message.clone()),
            move |state: &mut State, _, _, _| {
                evaluate(state, &format!("{name} fold"), String::new()).inspect_err(|_| *state = "half applied")
            },
        )
    }

    /// The optional step `a` has one part, and runs beside `b`.
    fn saga() -> Saga<State> {
        let step = |name: &'static str| StepDef {
            name: name.into(),
            forward: exchange(name),
            parts: None,
            element: None,
            add_result: None,
            has_undo_result: false,
            dependent_undos: Vec::new(),
            result_readers: Vec::new(),
            is_result_read_at_end: false,
            when: None,
            undos: vec![Undo { exchange: exchange("otherwise"), when: None, on_request: false }],
            nothing_to_undo: false,
            pivot: false,
            optional: name == "a",
        };
        let mut a = step("a");
        a.when = Some(Box::new(|state: &State| evaluate(state, "a when", true)));
        a.parts = Some(Box::new(|state: &State| evaluate(state, "a parts", vec!["1".to_owned()])));
        a.undos.insert(0, Undo { exchange: exchange("undo"), when: None, on_request: false });
        a.undos[0].when = Some(Box::new(|state: &State| evaluate(state, "undo when", true)));
        Saga::named("s", 1).stage(vec![a, step("b")]).validated_by(|state| evaluate(state, "state", ()))
    }

    fn reply(instance: &mut Instance<State>, leg: &str, direction: Direction, kind: &str) {
        let operation = OperationId { saga: instance.id, leg: leg.to_owned().into(), direction, attempt: 1 };
        let reply = Reply { operation, kind: kind.into(), payload: "{}".into(), envelope: None };
        saga().advance(instance, Input::Reply(reply));
    }

    fn act(instance: &mut Instance<State>, action: SagaAction) -> Decision {
        let decision =
            saga().advance(instance, Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, action));
        assert_eq!(decision.verdict, Verdict::Acted, "{instance:?}");
        decision
    }

    /// `a` succeeds if it was sent, and then `b` gets this reply.
    fn answered(failing: State, reply_of_b: &str) -> Instance<State> {
        let mut instance = saga().begin(uuid::Uuid::nil(), failing);
        saga().advance(&mut instance, Input::Started);
        reply(&mut instance, "a#1", Direction::Do, "yes");
        reply(&mut instance, "b", Direction::Do, reply_of_b);
        instance
    }

    fn skip_all(instance: &mut Instance<State>) {
        for leg in instance.waiting() {
            act(instance, SagaAction::Skip { step: leg.to_string(), answer: None });
        }
    }

    #[test]
    fn a_fault_makes_the_saga_stuck_even_if_another_step_is_refused() {
        for failing in FORWARD {
            let instance = answered(failing, "no");
            assert_eq!((instance.status, instance.heading, instance.state), (Status::Stuck, Direction::Do, failing));
            assert!(instance.reason.unwrap().ends_with(&format!("{failing} fails")));
        }
    }

    #[test]
    fn an_operator_can_end_a_saga_with_a_fault() {
        for failing in FORWARD {
            for (action, status) in [
                (None, Status::Completed),
                (Some(SagaAction::Compensate), Status::Compensated),
                (Some(SagaAction::Abandon), Status::Abandoned),
            ] {
                let mut instance = answered(failing, "yes");
                if let Some(action) = action {
                    act(&mut instance, action);
                }
                skip_all(&mut instance);
                assert_eq!(instance.status, status, "{failing}");
            }
        }
    }

    #[test]
    fn a_retry_evaluates_the_step_again_as_the_same_operation() {
        for failing in FORWARD {
            let mut instance = answered(failing, "yes");
            let sends = act(&mut instance, SagaAction::Retry { step: None }).sends;
            assert_eq!(sends.is_empty(), failing != "a fold");
            instance.state = "repaired";
            let sends = act(&mut instance, SagaAction::Retry { step: None }).sends;
            assert!(sends[0].address.operation.to_string().ends_with(":do:1:a#1"), "{failing}");
        }
    }

    #[test]
    fn a_compensation_with_a_fault_is_never_passed_over() {
        for failing in ["undo when", "undo command", "undo fold", "a parts"] {
            let mut instance = answered(failing, "no");
            if failing == "a parts" {
                act(&mut instance, SagaAction::Skip { step: "a".into(), answer: None });
            }
            reply(&mut instance, "a#1", Direction::Undo, "yes");
            assert_eq!((instance.status, instance.legs[0].state.as_str()), (Status::Stuck, "undo failed"), "{failing}");
            skip_all(&mut instance);
            assert_eq!(instance.status, Status::Compensated);
        }
    }
}
