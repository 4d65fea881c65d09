//! How each step of a saga stands: those that were reached, and those still to come.

use crate::output::{self, Cell, Color, time};
use chrono::{DateTime, Utc};
use malote::{
    StoreError,
    inspect::{Filter, Inspect},
    saga::{Direction, EntryKind, Leg, LogRow, Outline, Status, StepKind, StepOutline, StepState, Stored},
};
use malote_console::story::{command_of, label, state_of};
use malote_core::internal::routing::SagaFunction;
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
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<FailedAttempts>,
}

impl StepView {
    /// Whether it has this name, and its function is failing.
    pub fn fails_at(&self, name: Option<&str>) -> bool {
        self.failure.is_some() && name == Some(&self.step)
    }
}

/// Those of a function that its saga still waits for, or is stuck at.
#[derive(Serialize)]
struct FailedAttempts {
    /// After a cancellation, this may be the step's own command, behind which its undo is queued.
    command: Option<String>,
    attempts: u32,
    error: Option<String>,
}

/// Marks the steps whose functions are failing.
pub async fn add_failures(
    steps: &mut [StepView],
    saga: &Stored,
    outline: &Outline,
    history: &[LogRow],
    store: &dyn Inspect,
) -> Result<(), StoreError> {
    if saga.status.is_final() {
        return Ok(());
    }
    let requests = history.iter().map(|row| &row.entry).filter(|entry| entry.what == EntryKind::Asked);
    for leg in saga.pending().chain(saga.open()) {
        let Some(view) = steps.iter_mut().find(|view| view.step == leg.id.to_string()) else { continue };
        if view.command.as_ref().and_then(|command| SagaFunction::called_by(command, [outline])).is_none() {
            continue;
        }
        // a retry or an undo is queued behind the first command that fails
        let of_leg = requests.clone().filter(|entry| entry.leg.as_ref() == Some(&leg.id));
        for event in of_leg.filter_map(|entry| entry.envelope) {
            let filter = Filter { event: Some(event.to_string()), ..Filter::default() };
            if let Some(row) = store.parked(&filter, 1).await?.pop().filter(|row| row.attempts > 0) {
                view.failure = Some(FailedAttempts { command: row.kind, attempts: row.attempts, error: row.error });
                break;
            }
        }
    }
    Ok(())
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
        failure: None,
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
        failure: None,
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
        let state = match (&step.failure, Cell::new(Vec::from_iter(step.state.split(", ").map(label)).join(", "))) {
            (_, state) if step.reason.is_some() => state.fg(Color::Red),
            (Some(_), _) => Cell::new("failing").fg(Color::Yellow),
            (None, state) => state,
        };
        let error = step.failure.as_ref().and_then(|failure| failure.error.clone());
        let next = step.due.map(|due| match (due, step.due_at) {
            // it has fired, and whoever handles it comes next
            (_, None) if step.command.is_none() => "deadline reached".to_owned(),
            (_, None) => "reply deadline reached".to_owned(),
            ("again", Some(at)) => format!("next attempt at {}", time(at)),
            (_, Some(at)) if step.command.is_none() => format!("until {}", time(at)),
            (_, Some(at)) => format!("deadline at {}", time(at)),
        });
        let failing_command = step.failure.as_ref().and_then(|failure| failure.command.as_deref());
        let cells = vec![
            output::text(&step.step),
            output::optional(step.kind.map(StepKind::as_str)),
            state,
            output::optional(failing_command.or(step.command.as_deref())),
            Cell::new(step.failure.as_ref().map_or(step.asked, |failure| failure.attempts)),
        ];
        (cells, output::joined(step.reason.clone().into_iter().chain(error).chain(next), "; "))
    });
    output::table_with_details(&["step", "kind", "state", "command", "attempts"], rows)
}
