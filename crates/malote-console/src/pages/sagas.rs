//! Sagas with their steps: those that have not ended first.

use super::{
    layout::{self, ago, flow_link},
    limit::Limit,
    live, sanitize,
    visit::Visit,
};
use crate::{acts::ActRequest, story::steps_to_come};
use axum::{extract::Query, response::Response};
use futures::future::try_join_all;
use malote::{
    StoreError,
    inspect::Inspect,
    saga::{Outline, SagaFilter, SagaRow, Status, StepState, Stored},
};
use maud::{Markup, html};
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct Params {
    /// One state; those that have not ended where none is given.
    state: Option<Status>,
    #[serde(default = "Limit::few")]
    most: Limit,
}

struct Saga {
    service: String,
    row: SagaRow,
    steps: Markup,
    /// What may be done about one that is stuck.
    tasks: Vec<ActRequest>,
}

pub(super) async fn page(visit: Visit, Query(Params { state, most }): Query<Params>) -> Response {
    let have_ended = state.is_some_and(Status::is_final);
    let asked = live::each(&visit.console, |name, store| Box::pin(sagas(name, store, state, most))).await;
    let (mut sagas, silent): (Vec<Saga>, _) = (asked.0.into_iter().flatten().collect(), asked.1);
    sagas.sort_by_key(|Saga { row, .. }| (row.status != Status::Stuck, row.changed_at));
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
        @if sagas.iter().filter(|saga| saga.row.status == Status::Stuck).count() > 1 {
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
    let sagas = rows.into_iter().zip(stored).map(|(row, saga)| {
        let outline = outlines.iter().find(|of| of.saga == row.definition && of.version == row.version);
        let stuck = saga.as_ref().filter(|saga| saga.status == Status::Stuck).zip(outline);
        let actions = stuck.into_iter().flat_map(|(saga, outline)| outline.possible(saga));
        let tasks = actions.map(|action| ActRequest::saga(service, row.id, &action)).collect();
        let steps = saga.map(|saga| steps(&saga, outline)).unwrap_or_default();
        Saga { service: service.to_owned(), row, steps, tasks }
    });
    Ok(sagas.collect())
}

/// Those that were reached, and those still to come while it goes forward.
pub(super) fn steps(saga: &Stored, outline: Option<&Outline>) -> Markup {
    html! {
        ol.steps {
            @for leg in &saga.legs { (step(&leg.id.to_string(), Some(&leg.state))) }
            @for to_come in steps_to_come(saga, outline) { (step(&to_come.name, None)) }
        }
    }
}

fn entry(Saga { service, row, steps, tasks }: &Saga, visit: &Visit) -> Markup {
    html! {
        li.panel {
            p { (flow_link(&row.id.to_string())) " " (status(row.status)) }
            p.facts { (sanitize(service)) ": " (sanitize(&row.definition)) ", unchanged for " (ago(row.changed_at)) }
            (steps)
            @if let Some(why) = &row.reason { p.why { (sanitize(why)) } }
            p.choice { @for task in tasks { (layout::button(task, &row.definition, visit)) } }
        }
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
fn step(name: &str, state: Option<&StepState>) -> Markup {
    let (sign, class) = match state {
        None => ("○", "to-come"),
        Some(StepState::Done | StepState::Skipped) => ("✓", "good"),
        Some(StepState::LeftOut) => ("–", "to-come"),
        Some(StepState::Undone) => ("↩", "undone"),
        Some(StepState::Refused { .. } | StepState::Unknown { .. } | StepState::UndoFailed { .. }) => ("✕", "bad"),
        Some(state) if state.is_undo() => ("↩", "warn"),
        Some(_) => ("…", "busy"),
    };
    let says = state.map_or("not started", StepState::as_str);
    // the sign says as much of what is as it should be
    html! { li class=(class) { span aria-hidden="true" { (sign) " " } (sanitize(name)) " " small.unseen[matches!(sign, "✓" | "○")] { (says) } } }
}
