//! Reports a step that has succeeded when its saga no longer counted on it.
//!
//! Suppose that a charge gets no reply, so an operator collects the money by hand and skips the step. If the payment
//! service then answers "charged", the customer has paid twice. The saga cannot repair that, so the reply is recorded
//! as an incident, of one of two kinds.
//!
//! An *orphaned effect* has succeeded after it was refused or its saga had compensated, so nothing undoes it. A *late
//! success* follows an operator's skip or abandonment, or the success of the same command at another service. A
//! function's success after the skip of its undo is one too.
//!
//! A *leg* is a step, or one part of a step. A *function* is a step that the saga's own service executes.

use super::{
    Decided, EarlierSuccess, Fact,
    divergence::outcome_of,
    recover::{Case, Check, Stop},
};
use crate::{
    delivery::inbox::Identity,
    event::Envelope,
    finding::IncidentKind,
    saga::{
        Answered, Direction, ErasedSaga, Input, OperationId, Reply, Status, StepState, Stored,
        coordinator::history::ignored_prefix,
        protocol::functions::{LATE, attribute},
    },
};

/// Whether a reply shows an orphaned effect. What an operator has settled is a late success instead.
pub(super) fn is_orphaned(code: &dyn ErasedSaga, instance: &Stored, reply: &Reply, envelope: &Envelope) -> Check<bool> {
    // The participant sets this mark on the success of an operation that it had refused or compensated before.
    let is_marked_late = attribute(envelope, LATE).is_some();
    if !is_marked_late && !follows_compensation(code, instance, reply)? {
        return Ok(false);
    }
    let is_skipped = instance.leg(&reply.operation.leg).is_some_and(|leg| leg.state == StepState::Skipped);
    Ok(!is_skipped && instance.status != Status::Abandoned)
}

/// Whether a function has succeeded after its saga had stopped waiting for it and begun to compensate, and no
/// compensation will undo that success.
fn follows_compensation(code: &dyn ErasedSaga, instance: &Stored, reply: &Reply) -> Check<bool> {
    let is_going_forward = instance.heading == Direction::Do;
    if is_going_forward {
        return Ok(false);
    }
    let Some(leg) = instance.leg(&reply.operation.leg) else { return Ok(false) };
    // The outcome is unknown because no reply came, and not because a reply could not be applied.
    let is_left_behind = matches!(leg.state, StepState::Unknown { .. }) && !leg.has_reply_fault();
    if !is_left_behind || !code.is_function(&leg.id.step) || outcome_of(code, reply) != Some(Answered::Done) {
        return Ok(false);
    }
    // Its result may satisfy the condition of a compensation, so try it on a copy.
    let mut copy = instance.clone();
    let turn = code.advance_stored(&mut copy, Input::Reply(reply.clone()))?;
    let is_undone = turn.sends.iter().any(|send| send.address.undoes.as_ref() == Some(&reply.operation));
    // the compensation may still wait for another step
    let is_held_back = !copy.status.is_final() && code.has_undo(&copy, &leg.id.step);
    Ok(!is_undone && !is_held_back)
}

impl Case<'_> {
    pub(super) fn report_orphaned_effect(&mut self, instance: &Stored, operation: &OperationId) {
        let OperationId { saga, leg, direction, .. } = operation;
        let what = if *direction == Direction::Undo { "compensation" } else { "effect" };
        let detail = format!(
            "the {what} of \"{leg}\" in saga {saga} of {} has succeeded after it was refused, or its saga \
             had compensated",
            instance.definition
        );
        self.report(IncidentKind::OrphanedEffect, detail);
    }

    /// Reports the success of a command that an operator or another service has settled.
    pub(super) fn report_late_success(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        reply: &Reply,
        envelope: &Envelope,
    ) -> Check {
        let operation = &reply.operation;
        let is_abandoned = instance.status == Status::Abandoned;
        let is_answered = instance.answer(&operation.leg, operation.direction).is_some();
        // Whether a database restore has lost a saga with this ID, whose replies are read again.
        let follows_restore = self.known.lost.is_some();
        // Reading the history costs a statement, which the ordinary first reply to a command must not pay.
        let settled_undo = if is_answered || is_abandoned { None } else { settled_undo(code, instance, operation) };
        let is_ordinary = !is_answered && !is_abandoned && !follows_restore && settled_undo.is_none();
        if is_ordinary || outcome_of(code, reply) != Some(Answered::Done) {
            return Ok(());
        }
        let Some(EarlierSuccess { source, is_skipped, other_source }) = &self.facts.earlier_success else {
            // This code has no I/O. The caller loads the history, and calls again.
            return Err(Stop::Needs(history_of(code, settled_undo.as_ref().unwrap_or(operation), reply, envelope)));
        };
        // If the lost saga had been abandoned too (`had_decided`), the repeated abandonment has its own incident.
        let follows_abandonment = is_abandoned && !is_answered && !self.known.had_decided(&Decided::Abandon);
        let after = match other_source {
            Some(other) => format!("{other} had executed it too, unless that is its former name"),
            None if *is_skipped && settled_undo.is_some() => "an operator had skipped its undo".into(),
            None if *is_skipped => "an operator had skipped it".into(),
            None if follows_abandonment => "an operator had abandoned its saga".into(),
            None => return Ok(()),
        };
        let detail = format!(
            "{source} has answered the step {:?} of {} with {}, after {after}",
            operation.leg.step, instance.definition, reply.kind
        );
        self.report(IncidentKind::LateSuccess, detail);
        Ok(())
    }
}

/// The undo of a function's call, if it counts as done. Only the history shows whether it has run or was skipped. A
/// skipped undo of a command to another service still runs, and so needs no report.
fn settled_undo(code: &dyn ErasedSaga, instance: &Stored, call: &OperationId) -> Option<OperationId> {
    let undo = instance.leg(&call.leg)?.asking(Direction::Undo)?;
    if undo.answer != Some(Answered::Done) || !code.is_function(&call.leg.step) {
        return None;
    }
    Some(OperationId { direction: Direction::Undo, attempt: undo.attempt, ..call.clone() })
}

/// Asks what the saga's history has of an operation.
fn history_of(code: &dyn ErasedSaga, operation: &OperationId, reply: &Reply, envelope: &Envelope) -> Fact {
    // A reply that arrived before the saga had sent its command is in the history as ignored, under its type alone.
    // That entry can be used only if the type answers no other command.
    let early_prefix = if answers_one_command(code, &reply.kind) { Some(ignored_prefix(&reply.kind)) } else { None };
    Fact::EarlierSuccess { operation: Box::new(operation.clone()), reply: Identity::of(envelope), early_prefix }
}

fn answers_one_command(code: &dyn ErasedSaga, kind: &str) -> bool {
    let steps = code.outline().steps;
    let commands = steps.iter().flat_map(|step| step.undone_by.iter().map(|undo| &undo.asks).chain([&step.asks]));
    let answered = commands.filter(|command| command.answers().any(|answer| answer.name == kind));
    answered.count() == 1
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        port::AuditInfo,
        saga::{SagaAction, document::Document},
    };
    use serde_json::json;

    #[test]
    fn a_success_whose_undo_waits_for_another_step_is_no_orphan() {
        let step = |name, sets, reads| {
            let undo = json!([{"send": "undo", "fields": [reads]}]);
            json!({"name": name, "send": "do", "stuck_on_failure": true, "done": [sets], "undo": undo})
        };
        let document = json!({
            "saga": "s", "version": 1, "key": "id", "defaults": {"a": 0, "b": 0},
            "state": {"id": "string", "a": "integer", "b": "integer"},
            "messages": {"do": {"done": "did"}, "undo": {"done": "undone"}},
            "steps": [{"parallel": [step("cabin", "a", "b"), step("ferry", "b", "id")]}],
        });
        let saga = Document::parse(&document.to_string()).unwrap().saga();
        let mut instance = saga.begin_stored(uuid::Uuid::nil(), r#"{"id":"k"}"#.into()).unwrap();
        let operation = saga.advance_stored(&mut instance, Input::Started).unwrap().sends.remove(0).address.operation;
        let cancel = Input::Act(AuditInfo { actor: "a".into(), reason: "r".into() }, SagaAction::Compensate);
        assert_eq!(saga.advance_stored(&mut instance, cancel).unwrap().sends.len(), 1);
        let reply = Reply { operation, kind: "did".into(), payload: r#"{"a":1}"#.into(), envelope: None };
        assert!(matches!(follows_compensation(&saga, &instance, &reply), Ok(false)));
    }
}
