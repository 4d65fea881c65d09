//! The latest flows, and a search.

use super::{
    Console, flow,
    layout::{self, flow_link, link, time},
    limit::Limit,
    live::{self, Rows},
    progress::{self, State, States},
    sanitize,
    visit::Visit,
};
use crate::{
    facts::{Context, FlowLookup, find, flow_of_lane, index_age},
    index::{FlowFilter, Found, IndexError, Line},
};
use axum::{
    extract::Query,
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use futures::{FutureExt as _, future::join};
use malote::{Clock as _, SystemClock};
use maud::{Markup, html};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// A search, or filters; what is empty chooses all.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Search {
    q: String,
    state: String,
    service: String,
    #[serde(rename = "type")]
    kind: String,
    most: Limit,
}

/// The states to filter by, and their names for people.
const STATES: [(&str, &str); 3] =
    [("needs_person", "needs an operator"), ("retrying", "retrying"), ("overdue", "overdue")];

impl Search {
    fn filters(&self) -> [(&str, &str); 3] {
        [("state", &self.state), ("service", &self.service), ("type", &self.kind)]
    }

    /// How many rows of each kind a service is asked for. Only dead letters and sagas come newest first, one for each
    /// line, so that their list needs no more than it shows.
    fn troubles_to_read(&self) -> u32 {
        let shown = self.most.rows() as u32 + 1;
        match (&*self.state, &*self.service, &*self.kind) {
            ("", ..) => live::MAX_ROWS,
            ("needs_person", "", "") => shown,
            _ => shown.max(live::MAX_ROWS),
        }
    }
}

pub(super) async fn page(visit: Visit, Query(search): Query<Search>) -> Response {
    let q = search.q.trim();
    if q.is_empty() {
        return latest(&visit, &search).await;
    }
    // the flow's page asks for everything itself
    if let Ok(Some(name)) = find(q, visit.console.index.as_ref(), &visit.console.services).await {
        return Redirect::to(&link(&name)).into_response();
    }
    match flow::ask(&visit.console, q).await {
        Ok((FlowLookup::One(facts), _)) => Redirect::to(&link(&facts.name)).into_response(),
        Ok((FlowLookup::Several(names), _)) => visit.page("/flows", "Flows", q, &choice(&names)),
        Ok((FlowLookup::Unknown { silent }, context)) => {
            visit.page("/flows", "Flows", q, &nothing(q, &silent, Some(&context)))
        }
        Err(why) => visit.failed(StatusCode::SERVICE_UNAVAILABLE, &why),
    }
}

/// Several flows that begin alike.
pub(super) fn choice(names: &[String]) -> Markup {
    html! {
        h1 { "Several flows match" }
        ul.plain { @for name in names { li { (flow_link(name)) } } }
        p { "If yours is not listed, enter a longer prefix." }
    }
}

/// A search without a result, and what it could not cover.
pub(super) fn nothing(q: &str, silent: &[(String, String)], context: Option<&Context>) -> Markup {
    html! {
        h1 { @if silent.is_empty() { "Nothing found" } @else { "Search incomplete" } }
        (layout::silent(silent))
        p {
            "No ID or key starts with " span.id { (sanitize(q)) }
            @if !silent.is_empty() { " in the services that could be read. It may exist in the others" } "."
        }
        @if let Some(context) = context.filter(|context| context.is_index_stale) {
            p.notice { "Note: " (index_age(context.newest_indexed, SystemClock.now())) ". Later events are only found while the outboxes keep them." }
        }
    }
}

async fn latest(visit: &Visit, search: &Search) -> Response {
    let Some(index) = &visit.console.index else {
        let body = html! { h1 { "Flows" } p.empty { "No event index, so flows cannot be listed. Search still covers the services' databases." } };
        return visit.page("/flows", "Flows", "", &body);
    };
    let read = search.troubles_to_read();
    // shared, so that the plain list waits only once for a service that does not answer
    let asked = live::rows(&visit.console, read).map(Arc::new).shared();
    let names: Option<BTreeMap<String, String>> = match search.state.as_str() {
        "" => None,
        state if STATES.iter().all(|(known, _)| *known != state) => {
            return visit.failed(StatusCode::BAD_REQUEST, "Invalid state. Use needs_person, retrying or overdue.");
        }
        state => Some(asked.clone().await.0.iter().flat_map(|service| in_state(service, state)).collect()),
    };
    let among = names.as_ref().map(|names| names.keys().cloned().collect());
    let filter = FlowFilter { among, kind: search.kind.clone(), source: search.service.clone() };
    let listed = async {
        let found = index.flows_of(filter, search.most.rows()).await?;
        Ok::<_, IndexError>((progress::read(&visit.console, &found.lines).await, found))
    };
    let (answers, listed) = join(asked, listed).await;
    let ((progress, unread), Found { lines, has_more, unindexed }) = match listed {
        Ok(flows) => flows,
        Err(why) => return visit.failed(StatusCode::SERVICE_UNAVAILABLE, &why.to_string()),
    };
    let unindexed: BTreeSet<_> = unindexed.iter().filter_map(|id| names.as_ref()?.get(id)).collect();
    let (live, silent) = &*answers;
    let is_partial = live.iter().any(|service| is_cut(service, &search.state, read));
    let states = States::new(&visit.console.topology, live, progress);
    let overdue = live.iter().filter_map(|service| Some((service.name.clone(), service.late.clone().err()?)));
    // one error for each service
    let silent: BTreeMap<_, _> = overdue.chain(unread).chain(silent.iter().cloned()).collect();
    let silent = &Vec::from_iter(silent);
    let stale = live::stale_index(&visit.console, live).await;
    let body = html! {
        (layout::heading("Flows", "Flows across all services, most recently changed first."))
        (layout::silent(silent))
        (stale)
        (filters(&visit.console, search))
        @if !unindexed.is_empty() {
            p.notice { "These flows are in this state but not indexed, so the other filters do not apply:" }
            ul.samples { @for name in &unindexed { li { (flow_link(name)) } } }
        }
        @if lines.is_empty() && unindexed.is_empty() {
            @let among = if is_partial { format!(" among the first {read} rows of each service") } else { String::new() };
            (layout::none(&format!("No flows found{among}"), silent))
        }
        @if !lines.is_empty() {
            div.panel.wide tabindex="0" role="region" aria-label="Flows" {
                table.flows {
                    thead { tr { th { "Flow" } th { "State" } th { "Outcome or latest event" } th { "First event" } th { "Last change" } } }
                    tbody { @for line in &lines { (row(line, &states.of(line))) } }
                }
            }
        }
        @if has_more || is_partial { (search.most.cut(if is_partial { "a partial list" } else { "the latest flows" }, "/flows", &search.filters())) }
    };
    visit.page("/flows", "Flows", "", &body)
}

/// The ids of a service's events and sagas that are in one of [`STATES`], each with the name of its flow.
fn in_state(service: &Rows, state: &str) -> Vec<(String, String)> {
    match state {
        "needs_person" => {
            let flow = |row: &malote::inspect::DeadRow| flow_of_lane(row.key.as_ref().unwrap_or(&row.what)).to_owned();
            let dead = service.dead.iter().map(|row| (row.what.clone(), flow(row)));
            service.stuck.iter().map(|row| (row.id.to_string(), row.id.to_string())).chain(dead).collect()
        }
        "retrying" => {
            let retried = service.parked.iter().filter(|row| !row.held);
            retried.map(|row| (row.what.clone(), flow_of_lane(&row.lane.key).to_owned())).collect()
        }
        "overdue" => service.late.iter().flatten().map(|row| (row.event.to_string(), row.key.clone())).collect(),
        _ => Vec::new(),
    }
}

/// Whether a service may have more in a state than the `read` rows of each kind that it was asked for.
fn is_cut(service: &Rows, state: &str, read: u32) -> bool {
    let longest = match state {
        "needs_person" => service.dead.len().max(service.stuck.len()),
        "retrying" => service.parked.len(),
        "overdue" => service.late.as_ref().map_or(0, Vec::len),
        _ => 0,
    };
    longest >= read as usize
}

fn filters(console: &Console, search: &Search) -> Markup {
    let services = console.services.iter().map(|service| (&*service.name, &*service.name));
    let kinds = console.topology.services.iter().flat_map(|service| service.all_emitted());
    html! {
        form.filter action="/flows" {
            label { "State" (select("state", &search.state, STATES.into())) }
            label { "Publisher" (select("service", &search.service, services.collect())) }
            label { "Event type" (select("type", &search.kind, kinds.map(|of| (&*of.name, &*of.name)).collect())) }
            button { "Filter" }
        }
    }
}

/// A choice among values and their labels. What the address chose is always among them.
fn select<'a>(name: &str, chosen: &'a str, mut options: BTreeMap<&'a str, &'a str>) -> Markup {
    options.insert("", "any");
    options.entry(chosen).or_insert(chosen);
    html! {
        select name=(name) {
            @for (value, label) in options { option value=(sanitize(value)) selected[value == chosen] { (sanitize(label)) } }
        }
    }
}

fn row(line: &Line, state: &State) -> Markup {
    html! {
        tr {
            th scope="row" { (flow_link(&line.name)) }
            td { (state.badge()) }
            td { @if state.has_ended() { strong { (sanitize(&line.latest.kind)) } } @else { (sanitize(&line.latest.kind)) } }
            td { (sanitize(&line.began_with)) }
            td { (time(line.latest.at)) }
        }
    }
}
