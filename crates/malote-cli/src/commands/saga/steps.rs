//! How each step of a saga stands: those that were reached, and those still to come.

use crate::output::{self, Cell, Color, time};
use chrono::{DateTime, Utc};
use malote::saga::{Direction, Leg, Outline, Status, StepKind, StepOutline, StepState, Stored};
use malote_console::story::{command_of, label, state_of};
use serde::Serialize;
use std::collections::BTreeMap;
use uuid::Uuid;

/// A step, or one part of it.
#[derive(Serialize)]
pub struct StepView {
    step: String,
    /// What it is in the saga; none where no process has told the definition.
    kind: Option<StepKind>,
    state: String,
    /// What it asks, or what was asked to undo it.
    command: Option<String>,
    /// How often that was asked.
    asked: u32,
    /// Its timer: an answer is awaited until then, or it is asked again then.
    due_at: Option<DateTime<Utc>>,
    /// What the timer is for: `deadline`, or `again`.
    due: Option<&'static str>,
    reason: Option<String>,
}

/// Every step, in order.
pub fn of(saga: &Stored, outline: Option<&Outline>, due: &BTreeMap<Uuid, DateTime<Utc>>) -> Vec<StepView> {
    let Some(outline) = outline else {
        return saga.legs.iter().filter(|leg| leg.is_step()).map(|leg| reached(saga, leg, None, due)).collect();
    };
    let mut all = Vec::new();
    for step in &outline.steps {
        let legs = saga.legs.iter().filter(|leg| leg.id.step == step.name);
        let legs: Vec<_> = legs.map(|leg| reached(saga, leg, Some(step), due)).collect();
        if legs.is_empty() {
            all.push(to_come(saga, step));
        }
        all.extend(legs);
    }
    all
}

fn to_come(saga: &Stored, step: &StepOutline) -> StepView {
    let goes_on = saga.heading == Direction::Do && !saga.status.is_final();
    StepView {
        step: step.name.clone(),
        kind: Some(step.kind),
        state: if goes_on { "to come" } else { "not reached" }.into(),
        command: command_of(step).map(str::to_owned),
        asked: 0,
        due_at: None,
        due: None,
        reason: None,
    }
}

fn reached(saga: &Stored, leg: &Leg, step: Option<&StepOutline>, due: &BTreeMap<Uuid, DateTime<Utc>>) -> StepView {
    let direction = leg.direction();
    let asking = leg.asking(direction);
    let timer = asking.and_then(|asking| asking.timer.as_ref());
    let rests = matches!(leg.state, StepState::Resting | StepState::UndoResting { .. });
    let sent = asking.and_then(|asking| asking.sent.as_ref()).map(|sent| sent.kind.clone());
    let mut state = state_of(leg, step).to_owned();
    if is_to_be_undone(saga, leg, step) {
        state += ", to be undone";
    }
    StepView {
        step: leg.id.to_string(),
        kind: step.map(|step| step.kind),
        state,
        command: sent.or_else(|| step.and_then(command_of).map(str::to_owned)),
        asked: asking.map_or(0, |asking| asking.asks),
        due_at: timer.and_then(|name| due.get(&malote_core::saga::timer_id(saga.id, name)).copied()),
        due: timer.map(|_| if rests { "again" } else { "deadline" }),
        reason: leg.state.reason().map(str::to_owned),
    }
}

/// Whether a saga that turned back has still to come to this step.
fn is_to_be_undone(saga: &Stored, leg: &Leg, step: Option<&StepOutline>) -> bool {
    let done = matches!(leg.state, StepState::Done | StepState::Skipped | StepState::Unknown { .. });
    let undone = |step: &StepOutline| step.undone_by.iter().any(|undo| saga.on_request || !undo.on_request);
    saga.status == Status::Compensating && done && step.is_some_and(undone)
}

pub fn table(steps: &[StepView]) -> String {
    let rows = steps.iter().map(|step| {
        let state = Cell::new(Vec::from_iter(step.state.split(", ").map(label)).join(", "));
        let next = step.due.map(|due| match (due, step.due_at) {
            // it has fired, and whoever handles it comes next
            (_, None) if step.command.is_none() => "deadline reached".to_owned(),
            (_, None) => "reply deadline reached".to_owned(),
            ("again", Some(at)) => format!("next attempt at {}", time(at)),
            (_, Some(at)) if step.command.is_none() => format!("until {}", time(at)),
            (_, Some(at)) => format!("deadline at {}", time(at)),
        });
        let cells = vec![
            output::text(&step.step),
            output::optional(step.kind.map(StepKind::as_str)),
            if step.reason.is_some() { state.fg(Color::Red) } else { state },
            output::optional(step.command.as_deref()),
            Cell::new(step.asked),
        ];
        (cells, output::joined(step.reason.clone().into_iter().chain(next), "; "))
    });
    output::table_with_details(&["step", "kind", "state", "command", "attempts"], rows)
}
