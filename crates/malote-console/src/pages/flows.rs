//! The latest flows, and a search.

use super::{
    Console, flow,
    layout::{self, badge, flow_link, link, time},
    limit::Limit,
    live::{self, Snapshot},
    sanitize,
    visit::Visit,
};
use crate::{
    facts::{Event, FlowLookup, Processes, find, flow_of_lane},
    index::{FlowFilter, Found, IndexError, Line},
    story::{FlowState, INBOX_RETENTION},
};
use axum::{
    extract::Query,
    http::StatusCode,
    response::{IntoResponse as _, Redirect, Response},
};
use futures::{FutureExt as _, future::join};
use malote::{Clock as _, StoreError, SystemClock, inspect::Inspect};
use maud::{Markup, html};
use serde::Deserialize;
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, HashSet},
    sync::Arc,
};
use uuid::Uuid;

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
    [("needs_person", "needs a person"), ("retrying", "retrying"), ("overdue", "overdue")];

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
        Ok(FlowLookup::One(facts)) => Redirect::to(&link(&facts.name)).into_response(),
        Ok(FlowLookup::Several(names)) => visit.page("/flows", "Flows", q, &choice(&names)),
        Ok(FlowLookup::Unknown { silent }) => visit.page("/flows", "Flows", q, &nothing(q, &silent)),
        Err(why) => visit.failed(StatusCode::SERVICE_UNAVAILABLE, &why),
    }
}

/// Several flows that begin alike.
pub(super) fn choice(names: &[String]) -> Markup {
    html! {
        h1 { "Several flows match" }
        ul.plain { @for name in names { li { (flow_link(name)) } } }
        p { "If yours is not listed, type more of its id." }
    }
}

/// No flow at all.
pub(super) fn nothing(q: &str, silent: &[(String, String)]) -> Markup {
    html! { (layout::silent(silent)) h1 { "Nothing found" } p { "No id or key starts with " span.id { (sanitize(q)) } "." } }
}

async fn latest(visit: &Visit, search: &Search) -> Response {
    let Some(index) = &visit.console.index else {
        let body = html! { h1 { "Flows" } p.empty { "There is no index of events, so flows are not listed. The search finds what the services still have." } };
        return visit.page("/flows", "Flows", "", &body);
    };
    let read = search.troubles_to_read();
    // shared, so that the plain list waits only once for a service that does not answer
    let asked = live::rows(&visit.console, read).map(Arc::new).shared();
    let names: Option<BTreeMap<String, String>> = match search.state.as_str() {
        "" => None,
        state if STATES.iter().all(|(known, _)| *known != state) => {
            return visit.failed(StatusCode::BAD_REQUEST, "The state is one of needs_person, retrying and overdue.");
        }
        state => Some(asked.clone().await.0.iter().flat_map(|service| in_state(service, state)).collect()),
    };
    let among = names.as_ref().map(|names| names.keys().cloned().collect());
    let filter = FlowFilter { among, kind: search.kind.clone(), source: search.service.clone() };
    let listed = async {
        let found = index.flows_of(filter, search.most.rows()).await?;
        Ok::<_, IndexError>((waiting(&visit.console, &found.lines).await, found))
    };
    let (answers, listed) = join(asked, listed).await;
    let (waiting, Found { lines, has_more, unindexed }) = match listed {
        Ok(flows) => flows,
        Err(why) => return visit.failed(StatusCode::SERVICE_UNAVAILABLE, &why.to_string()),
    };
    let unindexed: BTreeSet<_> = unindexed.iter().filter_map(|id| names.as_ref()?.get(id)).collect();
    let (live, silent) = &*answers;
    let is_partial = live.iter().any(|service| is_cut(service, &search.state, read));
    let troubles = Troubles { waiting, ..Troubles::of(live) };
    let body = html! {
        (layout::heading("Flows", "Every flow across all services, the most recently changed first."))
        (layout::silent(silent))
        (filters(&visit.console, search))
        @if !unindexed.is_empty() {
            p.notice { "These are in this state but not in the index, so the other filters do not apply to them:" }
            ul.samples { @for name in &unindexed { li { (flow_link(name)) } } }
        }
        @if lines.is_empty() && unindexed.is_empty() {
            p.empty { "No flows found" @if is_partial { " among the first " (read) " rows of each service" } "." }
        }
        @if !lines.is_empty() {
            div.panel.wide tabindex="0" role="region" aria-label="Flows" {
                table.flows {
                    thead { tr { th { "Flow" } th { "Trouble" } th { "Latest event" } th { "Began with" } th { "Last change" } } }
                    tbody { @for line in &lines { (row(line, &troubles)) } }
                }
            }
        }
        @if has_more || is_partial { (search.most.cut(if is_partial { "some of them" } else { "the latest flows" }, "/flows", &search.filters())) }
    };
    visit.page("/flows", "Flows", "", &body)
}

/// The ids of a service's events and sagas that are in one of [`STATES`], each with the name of its flow.
fn in_state(service: &Snapshot, state: &str) -> Vec<(String, String)> {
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
        "overdue" => service.late.iter().map(|row| (row.event.to_string(), row.key.clone())).collect(),
        _ => Vec::new(),
    }
}

/// Whether a service may have more in a state than the `read` rows of each kind that it was asked for.
fn is_cut(service: &Snapshot, state: &str, read: u32) -> bool {
    let longest = match state {
        "needs_person" => service.dead.len().max(service.stuck.len()),
        "retrying" => service.parked.len(),
        "overdue" => service.late.len(),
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
            label { "Has an event from" (select("service", &search.service, services.collect())) }
            label { "Has an event of type" (select("type", &search.kind, kinds.map(|of| (&*of.name, &*of.name)).collect())) }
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

/// What stands still, by the ids of messages and the names of their flows.
struct Troubles {
    dead: HashSet<String>,
    parked: HashSet<String>,
    late: HashSet<String>,
    /// Events that wait for a service of which no process runs, with its name.
    waiting: HashMap<Uuid, String>,
}

impl Troubles {
    fn of(live: &[Snapshot]) -> Self {
        // a line has only its latest events, so messages are also known by their conversation or key
        let dead = live.iter().flat_map(|service| &service.dead).flat_map(|row| {
            let flow = row.correlation_id.as_deref().or(row.key.as_deref().map(flow_of_lane));
            [Some(&*row.what), flow].into_iter().flatten().map(str::to_owned)
        });
        let stuck = live.iter().flat_map(|service| service.stuck.iter().map(|row| row.id.to_string()));
        let parked = live.iter().flat_map(|service| &service.parked);
        let parked = parked.flat_map(|row| [&*row.what, flow_of_lane(&row.lane.key)].map(str::to_owned));
        let late = live.iter().flat_map(|service| &service.late);
        let late = late.flat_map(|row| [row.event.to_string(), row.key.clone()]).collect();
        Self { dead: dead.chain(stuck).collect(), parked: parked.collect(), late, waiting: HashMap::new() }
    }

    /// How a flow stands, where that is trouble.
    fn with(&self, line: &Line) -> Option<Markup> {
        let has = |set: &HashSet<String>| {
            line.names.iter().any(|name| set.contains(name))
                || line.events.iter().any(|event| set.contains(&event.id.to_string()))
        };
        let waits_for = || line.events.iter().find_map(|event| self.waiting.get(&event.id));
        match () {
            () if has(&self.dead) => Some(badge(FlowState::NeedsPerson)),
            () if has(&self.parked) => Some(badge(FlowState::Retrying)),
            () if has(&self.late) && waits_for().is_none() => Some(layout::signed("badge warn", "!", "overdue")),
            () => waits_for()
                .map(|service| layout::signed("badge warn", "…", &format!("waits for {}", sanitize(service)))),
        }
    }
}

/// Events of these flows that a service should have handled of which no process runs.
async fn waiting(console: &Console, lines: &[Line]) -> HashMap<Uuid, String> {
    let (answered, _) = live::each(console, |name, store| {
        let events = consumed_by(console, lines, name);
        Box::pin(async move { Ok((name.to_owned(), unhandled_while_down(store, events).await?)) })
    })
    .await;
    answered.into_iter().flat_map(|(name, events)| events.into_iter().map(move |event| (event, name.clone()))).collect()
}

/// What a service handles, by the map, and would remember.
fn consumed_by(console: &Console, lines: &[Line], service: &str) -> Vec<Uuid> {
    let Some(flow) = console.topology.services.iter().find(|of| of.name == service) else { return Vec::new() };
    let comes = |event: &&Event| flow.routes.iter().any(|route| route.consumes.name == event.kind);
    let is_recent = |event: &&Event| SystemClock.now() - event.at < INBOX_RETENTION;
    let events = lines.iter().flat_map(|line| &line.events).filter(comes).filter(is_recent);
    events.map(|event| event.id).collect()
}

/// Those that were not handled, where no process runs.
async fn unhandled_while_down(store: &dyn Inspect, mut events: Vec<Uuid>) -> Result<Vec<Uuid>, StoreError> {
    if !events.is_empty() {
        let handled = store.handled(&events).await?;
        events.retain(|event| !handled.iter().any(|row| row.event == *event));
    }
    if !events.is_empty() && Processes::with_consumers(store, &store.relays().await?).await?.runs != Some(false) {
        events.clear();
    }
    Ok(events)
}

fn row(line: &Line, troubles: &Troubles) -> Markup {
    html! {
        tr {
            th scope="row" { (flow_link(&line.name)) }
            td { @if let Some(trouble) = troubles.with(line) { (trouble) } @else { span.none { "–" } } }
            td { (sanitize(&line.latest.kind)) }
            td { (sanitize(&line.began_with)) }
            td { (time(line.latest.at)) }
        }
    }
}
