//! The table of sagas, and the steps and waits of one.

use super::{
    layout::{self, time},
    limit::Limit,
    live,
    names::key_link,
    sanitize, target,
    visit::Visit,
};
use crate::operate::{
    actions::{Action, Id, Request, Selection},
    documents::SagaEntry,
    facts::Context,
    story::{FailedCall, state_of, steps_to_come},
    text::plain,
};
use axum::{extract::Query, response::Response};
use malote::{
    Clock as _, StoreError, SystemClock,
    inspect::Inspect,
    saga::{Leg, Outline, SagaFilter, Status, StepState, Stored},
};
use malote_core::internal::operator::SagaDetails;
use maud::{Html, html};
use serde::Deserialize;
use std::collections::BTreeSet;
use uuid::Uuid;

#[derive(Deserialize)]
pub(super) struct Params {
    /// One state; those that have not ended where none is given.
    state: Option<Status>,
    /// The name of a definition; empty for all.
    #[serde(default)]
    name: String,
    #[serde(default = "Limit::few")]
    most: Limit,
}

struct Saga {
    service: String,
    entry: SagaEntry,
}

pub(super) async fn page(visit: Visit, Query(Params { state, name, most }): Query<Params>) -> Response {
    let have_ended = state.is_some_and(Status::is_final);
    let name = Some(name).filter(|name| !name.is_empty());
    let (answers, silent) =
        live::each(&visit.console, |service, store| Box::pin(sagas(service, store, state, name.clone(), most))).await;
    let (mut sagas, mut names) = (Vec::<Saga>::new(), BTreeSet::from_iter(name.clone()));
    let mut upgrades = Vec::new();
    for (listed, outlines, documents) in answers {
        upgrades.extend(upgrades_of(&listed, &documents));
        names.extend(outlines.into_iter().map(|outline| outline.saga));
        names.extend(listed.iter().map(|saga| saga.entry.row.definition.clone()));
        sagas.extend(listed);
    }
    let name = name.as_deref();
    sagas.sort_by_key(|Saga { entry, .. }| (entry.row.status != Status::Stuck, entry.idle_since()));
    if have_ended {
        sagas.reverse();
    }
    let has_more = sagas.len() > most.rows();
    sagas.truncate(most.rows());
    let body = html! {
        (layout::heading("Sagas", "Stuck sagas first, then those that have waited longest."))
        (layout::silent(&silent))
        ul.tabs {
            (tab("unfinished", &fields(None, name), state.is_none()))
            @for one in Status::ALL { (tab(one.as_str(), &fields(Some(one), name), state == Some(one))) }
        }
        form.filter action="/sagas" {
            @if let Some(state) = state { input type="hidden" name="state" value=(state.as_str()); }
            label { "Saga" select name="name" {
                option value="" { "any" }
                @for one in &names { option value=(plain(one)) selected[name == Some(one.as_str())] { (plain(one)) } }
            } }
            button { "Filter" }
        }
        @if sagas.iter().filter(|saga| saga.entry.row.status == Status::Stuck).count() > 1 {
            p.facts.note { "To act on many stuck sagas at once, open " a href="/failures" { "their failure group" } "." }
        }
        @if !upgrades.is_empty() && visit.may(Action::SagaUpgrade.needs()) {
            details.note { summary { "Upgrade to another version" }
                p.choice { @for (label, request) in &upgrades { a.button href=(target::link(request)) { (plain(label)) } } }
            }
        }
        @if sagas.is_empty() { (layout::none("No matching sagas", &silent)) } @else {
            div.panel.wide tabindex="0" role="region" aria-label="Sagas" {
                table.flows {
                    thead { tr { th { "Key" } th { "Saga" } th { "Status" } th { "Step" } th { "Last change" } } }
                    tbody { @for saga in &sagas { (entry(saga)) } }
                }
            }
        }
        @if has_more {
            @let which = if have_ended { "the most recently ended sagas" } else { "the longest-waiting sagas" };
            (most.cut(which, "/sagas", &fields(state, name)))
        }
    };
    visit.page("/sagas", "Sagas", "", &body)
}

fn fields(state: Option<Status>, name: Option<&str>) -> Vec<(&str, &str)> {
    [state.map(|state| ("state", state.as_str())), name.map(|name| ("name", name))].into_iter().flatten().collect()
}

fn tab(label: &str, fields: &[(&str, &str)], is_current: bool) -> Html {
    let link = layout::url("/sagas", &fields);
    html! { li { a href=(link.trim_end_matches('?')) aria-current=[is_current.then_some("true")] { (label) } } }
}

/// One more than are shown, so that it is known whether there are more; the service's definitions; and the versions of its documents.
async fn sagas(
    service: &str,
    store: &dyn Inspect,
    state: Option<Status>,
    name: Option<String>,
    most: Limit,
) -> Result<(Vec<Saga>, Vec<Outline>, Vec<(String, u32)>), StoreError> {
    let most = most.rows() as u32 + 1;
    let of = |statuses: &[Status]| SagaFilter {
        statuses: statuses.to_vec(),
        definition: name.clone(),
        ..SagaFilter::default()
    };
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
    let documents = match store.internal() {
        // a viewer's role may lack the privilege, and needs no upgrades
        Some(internal) => internal.document_versions().await.unwrap_or_default(),
        None => Vec::new(),
    };
    let entries = SagaEntry::read(store, rows).await?;
    Ok((entries.into_iter().map(|entry| Saga { service: service.to_owned(), entry }).collect(), outlines, documents))
}

/// For each listed version of a document with unfinished sagas: the upgrade to the highest other one, with its label.
fn upgrades_of(listed: &[Saga], documents: &[(String, u32)]) -> Vec<(String, Request)> {
    let unfinished = listed.iter().filter(|saga| !saga.entry.row.status.is_final());
    let versions = unfinished.map(|Saga { service, entry }| (service, &entry.row.definition, entry.row.version));
    let upgrades = BTreeSet::from_iter(versions).into_iter().filter_map(|(service, definition, version)| {
        let others = documents.iter().filter(|(name, other)| name == definition && *other != version);
        let to = others.map(|(_, other)| *other).max()?;
        let select = Selection { definition: Some(definition.clone()), version: Some(version), ..Selection::default() };
        let request = Request { to_version: Some(to), ..Request::new(service, Action::SagaUpgrade, select) };
        Some((format!("{definition}: version {version} to {to}"), request))
    });
    upgrades.collect()
}

/// More concurrent steps, as for the elements of a long list, are drawn in a row.
const MAX_STACKED: usize = 6;

/// Those that were reached, and those still to come while it goes forward.
pub(super) fn steps(saga: &Stored, outline: Option<&Outline>, calls: &[FailedCall<'_>], context: &Context) -> Html {
    let step_of = |leg: &Leg| outline?.steps.iter().find(|step| step.name == leg.id.step);
    let reached = saga.legs.iter().filter(|leg| leg.is_step()).map(|leg| {
        let name = leg.id.to_string();
        let drawn = match calls.iter().any(|call| call.fails_at(saga.id, leg)) {
            true => marked_step(&name, "↻", "warn", "failing"),
            false if leg.is_queued() => step(&name, None, "not started"),
            false => step(&name, Some(&leg.state), state_of(leg, step_of(leg))),
        };
        (step_of(leg).map(|step| step.stage), drawn)
    });
    let to_come = steps_to_come(saga, outline).map(|it| match context.is_left_out(saga.id, &it.name) {
        true => (Some(it.stage), step(&it.name, Some(&StepState::LeftOut), StepState::LeftOut.as_str())),
        false => (Some(it.stage), step(&it.name, None, "not started")),
    });
    let all = Vec::from_iter(reached.chain(to_come));
    html! {
        ol.steps {
            @for stage in all.chunk_by(|one, other| one.0.is_some() && one.0 == other.0) {
                @let items = html! { @for (_, drawn) in stage { (drawn) } };
                @if (2..=MAX_STACKED).contains(&stage.len()) { li.parallel { ul aria-label="In parallel" { (items) } } } @else { (items) }
            }
        }
    }
}

fn entry(Saga { service, entry: SagaEntry { row, details } }: &Saga) -> Html {
    let (id, now) = (row.id.to_string(), SystemClock.now());
    html! {
        tr {
            th scope="row" { (key_link(details.key.as_ref().unwrap_or(&id), &id)) }
            td { (plain(&row.definition)) " " small { "in " (plain(service)) } }
            td { (status(row.status)) }
            td.sentence {
                @for wait in &details.waiting { p.marked[wait.is_due(now)] { (plain(&wait.describe(now))) } }
                @if let Some(why) = &row.reason { p { (sanitize(why)) } }
            }
            td { (time(row.changed_at)) }
        }
    }
}

/// What a saga waits for, with a button for each signal; its kept signals; and advice.
pub(super) fn waits(service: &str, saga: Uuid, details: &SagaDetails, visit: &Visit) -> Html {
    let select = Selection { ids: vec![Id::Uuid(saga)], ..Selection::default() };
    let (request, now) = (Request::new(service, Action::SagaSignal, select), SystemClock.now());
    let link = |signal: &str| target::link(&Request { signal: Some(signal.to_owned()), ..request.clone() });
    html! {
        @for wait in &details.waiting {
            div.wait.notice[wait.is_due(now)] {
                p { "It " (sanitize(&wait.describe(now))) "." }
                p.facts { "Since " (time(wait.since)) @if let Some(until) = wait.until { ", until " (time(until)) } }
                @if visit.may(request.action.needs()) {
                    p.choice { @for signal in &wait.signals { a.button href=(link(signal)) { "Signal: " (plain(signal)) } } }
                }
            }
        }
        @for kept in &details.kept_signals {
            p.wait { "Signal " (plain(&kept.kind)) " arrived early, and is kept for \"" (sanitize(&kept.step)) "\"." }
        }
        @if let Some(advice) = details.advice { p.notice { (advice) } }
    }
}

pub(super) fn status(status: Status) -> Html {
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
fn step(name: &str, state: Option<&StepState>, says: &str) -> Html {
    let (sign, class) = match state {
        None => ("○", "to-come"),
        Some(StepState::Done | StepState::Skipped) => ("✓", "good"),
        Some(StepState::LeftOut) => ("–", "to-come"),
        Some(StepState::Undone) => ("↩", "undone"),
        Some(StepState::Refused { .. } | StepState::Unknown { .. } | StepState::UndoFailed { .. }) => ("✕", "bad"),
        Some(state) if state.is_undo() => ("↩", "warn"),
        Some(_) => ("…", "busy"),
    };
    marked_step(name, sign, class, says)
}

fn marked_step(name: &str, sign: &str, class: &str, says: &str) -> Html {
    // the sign says as much of what is as it should be
    html! { li class=(class) { span aria-hidden="true" { (sign) " " } (sanitize(name)) " " small.unseen[matches!(sign, "✓" | "○")] { (crate::operate::story::label(says)) } } }
}
