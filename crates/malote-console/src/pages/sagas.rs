//! Sagas with their steps: those that have not ended first.

use super::{
    layout::{self, ago, flow_link, time},
    limit::Limit,
    live, sanitize, target,
    visit::Visit,
};
use crate::{
    actions::{Action, Id, Request, Selection},
    acts::ActRequest,
    documents::SagaEntry,
    story::{saga_acts, state_of, steps_to_come},
};
use axum::{extract::Query, response::Response};
use futures::future::try_join_all;
use malote::{
    Clock as _, StoreError, SystemClock,
    inspect::Inspect,
    saga::{Leg, Outline, SagaFilter, Status, StepState, Stored},
};
use malote_core::internal::operator::SagaDetails;
use maud::{Markup, html};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Deserialize)]
pub(super) struct Params {
    /// One state; those that have not ended where none is given.
    state: Option<Status>,
    #[serde(default = "Limit::few")]
    most: Limit,
}

struct Saga {
    service: String,
    entry: SagaEntry,
    steps: Markup,
    /// What may be done about one that is stuck.
    tasks: Vec<ActRequest>,
}

pub(super) async fn page(visit: Visit, Query(Params { state, most }): Query<Params>) -> Response {
    let have_ended = state.is_some_and(Status::is_final);
    let asked = live::each(&visit.console, |name, store| Box::pin(sagas(name, store, state, most))).await;
    let (mut sagas, silent): (Vec<Saga>, _) = (asked.0.into_iter().flatten().collect(), asked.1);
    sagas.sort_by_key(|Saga { entry, .. }| (entry.row.status != Status::Stuck, entry.idle_since()));
    if have_ended {
        sagas.reverse();
    }
    let has_more = sagas.len() > most.rows();
    sagas.truncate(most.rows());
    let body = html! {
        (layout::heading("Sagas", "Orchestrated flows and their steps, stuck ones first."))
        (layout::silent(&silent))
        ul.tabs {
            li { a href="/sagas" aria-current=[state.is_none().then_some("true")] { "unfinished" } }
            @for one in Status::ALL {
                li { a href=(format!("/sagas?state={}", one.as_str())) aria-current=[(state == Some(one)).then_some("true")] { (one.as_str()) } }
            }
        }
        @if sagas.iter().filter(|saga| saga.entry.row.status == Status::Stuck).count() > 1 {
            p.facts.note { "To act on many stuck sagas at once, open " a href="/failures" { "their failure group" } "." }
        }
        @if sagas.is_empty() { (layout::none("No sagas in this state", &silent)) }
        ol.sagas { @for saga in &sagas { (entry(saga, &visit)) } }
        @if has_more {
            @let which = if have_ended { "the most recently ended sagas" } else { "the longest-waiting sagas" };
            @let state = state.map(|state| ("state", state.as_str()));
            (most.cut(which, "/sagas", state.as_slice()))
        }
    };
    visit.page("/sagas", "Sagas", "", &body)
}

/// One more than are shown, so that it is known whether there are more.
async fn sagas(
    service: &str,
    store: &dyn Inspect,
    state: Option<Status>,
    most: Limit,
) -> Result<Vec<Saga>, StoreError> {
    let most = most.rows() as u32 + 1;
    let of = |statuses: &[Status]| SagaFilter { statuses: statuses.to_vec(), ..SagaFilter::default() };
    let rows = match state {
        Some(state) if state.is_final() => store.latest_sagas(&of(&[state]), most).await?,
        Some(state) => store.sagas(&of(&[state]), most).await?,
        // those that need a person are not to be crowded out
        None => {
            let mut rows = store.sagas(&of(&[Status::Stuck]), most).await?;
            rows.extend(store.sagas(&of(&[Status::Compensating, Status::Running]), most - rows.len() as u32).await?);
            rows
        }
    };
    let outlines = store.saga_definitions().await?;
    let stored = try_join_all(rows.iter().map(|row| store.saga(row.id))).await?;
    let entries = SagaEntry::read(store, rows).await?;
    let sagas = entries.into_iter().zip(stored).map(|(entry, saga)| {
        let row = &entry.row;
        let outline = outlines.iter().find(|of| of.saga == row.definition && of.version == row.version);
        let stuck = saga.as_ref().filter(|saga| saga.status == Status::Stuck).zip(outline);
        let actions = stuck.into_iter().flat_map(|(saga, outline)| saga_acts(saga, outline));
        let tasks = actions.map(|action| ActRequest::saga(service, row.id, &action.deed)).collect();
        let steps = saga.map(|saga| steps(&saga, outline)).unwrap_or_default();
        Saga { service: service.to_owned(), entry, steps, tasks }
    });
    Ok(sagas.collect())
}

/// Those that were reached, and those still to come while it goes forward.
pub(super) fn steps(saga: &Stored, outline: Option<&Outline>) -> Markup {
    let step_of = |leg: &Leg| outline?.steps.iter().find(|step| step.name == leg.id.step);
    html! {
        ol.steps {
            @for leg in saga.legs.iter().filter(|leg| leg.is_step()) {
                (step(&leg.id.to_string(), Some(&leg.state), state_of(leg, step_of(leg))))
            }
            @for to_come in steps_to_come(saga, outline) { (step(&to_come.name, None, "not started")) }
        }
    }
}

fn entry(Saga { service, entry: SagaEntry { row, details }, steps, tasks }: &Saga, visit: &Visit) -> Markup {
    html! {
        li.panel {
            p { (flow_link(&row.id.to_string())) " " (status(row.status)) }
            p.facts {
                (sanitize(service)) ": " (sanitize(&row.definition))
                @if let Some(key) = &details.key { ", key " (flow_link(key)) }
                @if details.waiting.is_empty() { ", unchanged for " (ago(row.changed_at)) }
            }
            (steps)
            @if let Some(why) = &row.reason { p.why { (sanitize(why)) } }
            (waits(service, row.id, details, visit))
            p.choice { @for task in tasks { (layout::button(task, &row.definition, visit)) } }
        }
    }
}

/// What a saga waits for, with a button for each signal; its kept signals; and advice.
pub(super) fn waits(service: &str, saga: Uuid, details: &SagaDetails, visit: &Visit) -> Markup {
    let select = Selection { ids: vec![Id::Uuid(saga)], ..Selection::default() };
    let (request, now) = (Request::new(service, Action::SagaSignal, select), SystemClock.now());
    let link = |signal: &str| target::link(&Request { signal: Some(signal.to_owned()), ..request.clone() });
    html! {
        @for wait in &details.waiting {
            div.wait.notice[wait.is_due(now)] {
                p { "It " (sanitize(&wait.describe(now))) "." }
                p.facts { "Since " (time(wait.since)) @if let Some(until) = wait.until { ", until " (time(until)) } }
                @if visit.may(request.action.needs()) {
                    p.choice { @for signal in &wait.signals { a.button href=(link(signal)) { "Signal: " (sanitize(signal)) } } }
                }
            }
        }
        @for kept in &details.kept_signals {
            p.wait { "Signal " (sanitize(&kept.kind)) " arrived early, and is kept for \"" (sanitize(&kept.step)) "\"." }
        }
        @if let Some(advice) = details.advice { p.notice { (advice) } }
    }
}

pub(super) fn status(status: Status) -> Markup {
    let (sign, class) = match status {
        Status::Stuck => ("✕", "badge bad"),
        Status::Compensating => ("↩", "badge warn"),
        Status::Running => ("…", "badge busy"),
        Status::Completed => ("✓", "badge good"),
        Status::Compensated | Status::Abandoned => ("–", "badge"),
    };
    layout::signed(class, sign, status.as_str())
}

/// One that is still to come has no state.
fn step(name: &str, state: Option<&StepState>, says: &str) -> Markup {
    let (sign, class) = match state {
        None => ("○", "to-come"),
        Some(StepState::Done | StepState::Skipped) => ("✓", "good"),
        Some(StepState::LeftOut) => ("–", "to-come"),
        Some(StepState::Undone) => ("↩", "undone"),
        Some(StepState::Refused { .. } | StepState::Unknown { .. } | StepState::UndoFailed { .. }) => ("✕", "bad"),
        Some(state) if state.is_undo() => ("↩", "warn"),
        Some(_) => ("…", "busy"),
    };
    // the sign says as much of what is as it should be
    html! { li class=(class) { span aria-hidden="true" { (sign) " " } (sanitize(name)) " " small.unseen[matches!(sign, "✓" | "○")] { (crate::story::label(says)) } } }
}
