//! Predicts the commands that follow a saga action. The outline has no code, so conditions are marked, not evaluated.

use crate::operate::story::command_of;
use malote::saga::{Direction, Leg, Outline, SagaAction, StepKind, StepOutline, StepState, Stored};

/// The commands from the action to the saga's end, in order, if each of them succeeds.
pub(super) fn predict(outline: &Outline, saga: &Stored, action: &SagaAction) -> Vec<String> {
    let stays_stuck = action.step().is_some_and(|step| saga.open().any(|leg| leg.id.to_string() != step));
    let rest = || match saga.heading {
        Direction::Do if stays_stuck => Vec::new(),
        Direction::Do => later_steps(outline, saga),
        Direction::Undo => compensations(outline, saga, saga.on_request),
    };
    match action {
        SagaAction::Abandon => Vec::new(),
        SagaAction::Skip { .. } => rest(),
        SagaAction::Compensate | SagaAction::TurnBack => compensations(outline, saga, is_past_pivot(outline, saga)),
        SagaAction::Retry { step } => {
            let chosen =
                saga.waiting().into_iter().filter(|id| step.as_ref().is_none_or(|step| *step == id.to_string()));
            let resent = chosen.filter_map(|id| {
                let leg = saga.leg(&id)?;
                match (&leg.asking(leg.direction())?.sent, leg.direction()) {
                    (Some(sent), _) => Some(sent.kind.clone()),
                    (None, Direction::Do) => command_of(step_of(outline, leg)?).map(str::to_owned),
                    (None, Direction::Undo) => compensation(step_of(outline, leg)?, saga.on_request),
                }
            });
            resent.chain(rest()).collect()
        }
    }
}

/// The same for a signal. It causes none unless its step is waiting.
pub(super) fn after_signal(outline: &Outline, saga: &Stored, kind: &str) -> Vec<String> {
    let mut waits = saga.pending().filter_map(|leg| step_of(outline, leg)).filter(|step| step.is_wait());
    match waits.find(|step| step.asks.answers().any(|signal| signal.name == kind)) {
        Some(step) if step.asks.done.name == kind || step.is_optional_wait() => later_steps(outline, saga),
        Some(step) if step.kind != StepKind::Retriable => compensations(outline, saga, false),
        _ => Vec::new(),
    }
}

fn step_of<'o>(outline: &'o Outline, leg: &Leg) -> Option<&'o StepOutline> {
    outline.steps.iter().find(|step| step.name == leg.id.step)
}

fn is_past_pivot(outline: &Outline, saga: &Stored) -> bool {
    saga.legs.iter().any(|leg| match step_of(outline, leg).map(|step| step.kind) {
        Some(StepKind::Pivot) => !matches!(leg.state, StepState::Refused { .. }),
        kind => kind == Some(StepKind::Retriable),
    })
}

fn later_steps(outline: &Outline, saga: &Stored) -> Vec<String> {
    let steps = outline.steps.iter().filter(|step| saga.legs.iter().all(|leg| leg.id.step != step.name));
    steps.filter_map(|step| Some(marked(command_of(step)?, step.conditional || step.per_part))).collect()
}

fn compensations(outline: &Outline, saga: &Stored, on_request: bool) -> Vec<String> {
    let needs_undo =
        |leg: &&Leg| !leg.state.is_undo() && !matches!(leg.state, StepState::Refused { .. } | StepState::LeftOut);
    saga.legs
        .iter()
        .rev()
        .filter(needs_undo)
        .filter_map(|leg| compensation(step_of(outline, leg)?, on_request))
        .collect()
}

/// A step runs the first of its compensations whose condition holds.
fn compensation(step: &StepOutline, on_request: bool) -> Option<String> {
    let mut names = Vec::new();
    for undo in step.undone_by.iter().filter(|undo| on_request || !undo.on_request) {
        names.push(undo.asks.command.name.as_str());
        if !undo.conditional {
            return Some(names.join(" or "));
        }
    }
    (!names.is_empty()).then(|| marked(&names.join(" or "), true))
}

pub(super) fn marked(command: &str, is_conditional: bool) -> String {
    if is_conditional { format!("{command} (if applicable)") } else { command.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, from_value, json};

    fn outline() -> Outline {
        let asks =
            |name: &str| json!({"command": {"type": name, "topic": "t"}, "done": {"type": "done", "topic": "t"}});
        let undo = |name: &str, conditional: bool, on_request: bool| json!({"asks": asks(name), "conditional": conditional, "on_request": on_request, "local": false});
        let step = |stage: usize, name: &str, kind: &str, undone_by: &[Value]| {
            json!({"stage": stage, "name": name, "kind": kind, "per_part": false, "conditional": name == "mail",
                   "asks": asks(name), "attempts": 1, "undone_by": undone_by})
        };
        let steps = [
            step(0, "reserve", "compensatable", &[undo("restock", true, true), undo("release", false, false)]),
            step(1, "charge", "pivot", &[undo("refund", false, true)]),
            step(2, "ship", "retriable", &[]),
            step(3, "mail", "retriable", &[]),
        ];
        from_value(json!({"saga": "order", "version": 1, "steps": steps})).unwrap()
    }

    fn saga(heading: &str, states: &[&str]) -> Stored {
        let request = json!({"attempt": 1, "asks": 1, "failures": 0, "waited_ms": 0});
        let legs = outline().steps.into_iter().zip(states).map(|(step, state)| {
            json!({"id": step.name, "state": {"is": state, "reason": ""}, "doing": request, "undoing": request})
        });
        let saga = json!({"id": uuid::Uuid::nil(), "definition": "order", "version": 1, "state": "", "status": "stuck",
                          "heading": heading, "legs": Vec::from_iter(legs), "entries": 0, "revision": 0});
        from_value(saga).unwrap()
    }

    #[test]
    fn commands_depend_on_the_action_and_the_pivot() {
        let retry = || SagaAction::Retry { step: None };
        let skip = |step: &str| SagaAction::Skip { step: step.into(), answer: None };
        let (unshipped, unreleased) =
            (saga("do", &["done", "done", "refused"]), saga("undo", &["undo_failed", "refused"]));
        for (saga, action, expected) in [
            (&unshipped, retry(), "ship, mail (if applicable)"),
            (&unshipped, skip("ship"), "mail (if applicable)"),
            (&unshipped, SagaAction::Compensate, "refund, restock or release"),
            (&unshipped, SagaAction::Abandon, ""),
            (&saga("do", &["asked"]), SagaAction::Compensate, "release"),
            (&saga("do", &["done", "unknown", "refused"]), skip("ship"), ""),
            (&unreleased, retry(), "release"),
            (&unreleased, skip("reserve"), ""),
        ] {
            assert_eq!(predict(&outline(), saga, &action).join(", "), expected, "{action:?}");
        }
    }
}
