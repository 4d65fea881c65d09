//! The query behind the list of flows, shared by the page and the API.

use super::{
    Console,
    live::{self, Rows, Unreachable},
    progress::{self, State, States},
};
use crate::operate::{
    facts::flow_of_lane,
    index::{FlowFilter, IndexError, Line, Position},
    keys::{SagaNames, saga_of_lane},
    story::step_or_outcome,
};
use chrono::{DateTime, NaiveDateTime, TimeDelta, Utc};
use futures::{FutureExt as _, future::join};
use malote::{Clock as _, SystemClock, saga::id_for_key};
use malote_core::internal::operator::coordinator_of;
use serde::{Deserialize, Serialize};
use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};
use uuid::Uuid;

/// The states to filter by, with their labels.
pub(crate) const STATES: [(&str, &str); 3] =
    [("needs_person", "needs an operator"), ("retrying", "retrying"), ("overdue", "overdue")];
pub(crate) const OUTCOMES: [&str; 4] = ["completed", "failed", "unfinished", "unknown"];

/// The index does not store outcomes, so one request checks a bounded number of flows against the databases.
const OUTCOME_BATCH: usize = 200;
const MAX_BATCHES: usize = 5;
/// The failures of each kind and service that a paginated list by state covers.
const MAX_FAILURES: u32 = 2_500;

/// Filters; an empty one matches all flows.
#[derive(Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct FlowQuery {
    pub state: String,
    pub service: String,
    #[serde(rename = "type")]
    pub kind: String,
    pub outcome: String,
    pub since: String,
    pub until: String,
    /// [`FlowPage::next`] of the previous page.
    pub cursor: String,
    /// Only the flows of these events, unless `state` is set.
    #[serde(skip)]
    pub among: Option<Vec<String>>,
}

#[derive(Serialize)]
pub(crate) struct Flow {
    pub id: String,
    /// Its business key, or else its ID.
    pub key: String,
    /// Its saga's name, or else the type of its first event.
    pub name: String,
    pub(super) state: State,
    pub outcome: &'static str,
    pub first_event: String,
    pub last_event: String,
    /// Its saga's current steps, or how that ended.
    #[serde(skip)]
    pub step: Option<String>,
    pub changed_at: DateTime<Utc>,
}

pub(crate) struct FlowPage {
    pub flows: Vec<Flow>,
    /// The cursor of the next page. A short or empty page may have one.
    pub next: Option<String>,
    /// Whether a service has more flows in the requested state than were read.
    pub is_partial: bool,
    /// Flows in the requested state that the index lacks. The other filters do not apply to them.
    pub unindexed: Vec<String>,
    /// The key of each of them.
    pub unindexed_keys: Vec<String>,
    pub unreachable: Vec<(String, String)>,
    /// Why the index is incomplete, if it is.
    pub stale: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum ListError {
    #[error("{0}")]
    Invalid(String),
    #[error("No event index, so flows cannot be listed. Search still covers the services' databases.")]
    NoIndex,
    #[error(transparent)]
    Index(#[from] IndexError),
}

impl FlowQuery {
    fn filter(&self, now: DateTime<Utc>) -> Result<FlowFilter, ListError> {
        let times = "an age such as 15m, or a UTC time such as 2026-01-31 14:00";
        let state = |text: &str| STATES.iter().find(|(state, _)| *state == text);
        let outcome = |text: &str| OUTCOMES.iter().find(|outcome| **outcome == text);
        field("state", &self.state, "needs_person, retrying or overdue", state)?;
        field("outcome", &self.outcome, "completed, failed, unfinished or unknown", outcome)?;
        Ok(FlowFilter {
            among: self.among.clone(),
            kind: self.kind.clone(),
            source: self.service.clone(),
            since: field("start time", self.since.trim(), times, |text| parse_time(text, now))?,
            until: field("end time", self.until.trim(), times, |text| parse_time(text, now))?,
            from: field("cursor", &self.cursor, "the cursor of the previous page", parse_cursor)?,
        })
    }
}

fn field<T>(name: &str, text: &str, hint: &str, parse: impl Fn(&str) -> Option<T>) -> Result<Option<T>, ListError> {
    let invalid = || ListError::Invalid(format!("Invalid {name}. Use {hint}."));
    if text.is_empty() { Ok(None) } else { parse(text).map(Some).ok_or_else(invalid) }
}

fn parse_time(text: &str, now: DateTime<Utc>) -> Option<DateTime<Utc>> {
    if let Ok(age) = humantime::parse_duration(text) {
        return now.checked_sub_signed(TimeDelta::from_std(age).ok()?);
    }
    let naive = |rest: &str| (text.replace(' ', "T") + rest).parse::<NaiveDateTime>().ok();
    text.parse().ok().or_else(|| ["", ":00", "T00:00:00"].into_iter().find_map(naive).map(|time| time.and_utc()))
}

fn parse_cursor(text: &str) -> Option<Position> {
    let (at, n) = text.split_once('.')?;
    at.parse().ok().zip(n.parse().ok())
}

/// Up to `limit` flows, the most recently changed first.
pub(crate) async fn list(console: &Console, query: &FlowQuery, limit: usize) -> Result<FlowPage, ListError> {
    list_within(console, query, limit, MAX_FAILURES).await
}

/// Like [`list`]; a filter by state reads `failures` rows of each kind from each service.
pub(super) async fn list_within(
    console: &Console,
    query: &FlowQuery,
    limit: usize,
    failures: u32,
) -> Result<FlowPage, ListError> {
    let mut filter = query.filter(SystemClock.now())?;
    let index = console.index.as_ref().ok_or(ListError::NoIndex)?;
    let read = if query.state.is_empty() { live::MAX_ROWS } else { failures };
    // shared, so that the plain list waits only once for a service that does not answer
    let asked = live::rows(console, read).map(Arc::new).shared();
    let mut names = BTreeMap::new();
    if !query.state.is_empty() {
        let answers = asked.clone().await;
        names.extend(answers.0.iter().flat_map(|service| in_state(service, &query.state)));
        filter.among = Some(names.keys().cloned().collect());
    }
    let batch = if query.outcome.is_empty() { limit } else { limit.max(OUTCOME_BATCH) };
    let (mut flows, mut unindexed, mut unread) = (Vec::new(), BTreeSet::new(), Unreachable::new());
    for _ in 0..MAX_BATCHES {
        let listed = async {
            let found = index.flows_of(filter.clone(), batch).await?;
            let sagas = found.lines.iter().flat_map(sagas_of).collect();
            let read = join(progress::read(console, &found.lines), super::names::read(console, sagas, &[])).await;
            Ok::<_, IndexError>((read, found))
        };
        let (answers, listed) = join(asked.clone(), listed).await;
        let (((progress, silent), sagas), found) = listed?;
        let states = States::new(&console.topology, &answers.0, progress);
        unindexed.extend(found.unindexed.iter().filter_map(|id| names.get(id).cloned()));
        unread = silent;
        let checked = found.lines.into_iter().map(|line| flow(&states, line, &sagas)).zip(found.positions);
        let mut matching = checked.filter(|(flow, _)| query.outcome.is_empty() || query.outcome == flow.outcome);
        let room = limit - flows.len();
        flows.extend(matching.by_ref().take(room).map(|(flow, _)| flow));
        filter.from = matching.next().map(|(_, position)| position).or(found.next);
        // an unreachable service would cost its timeout again
        if filter.from.is_none() || flows.len() == limit || !unread.is_empty() {
            break;
        }
    }
    flows.sort_by_key(|flow| Reverse(flow.changed_at));
    let answers = asked.await;
    let (live, silent) = &*answers;
    let stale = live::staleness(console, live).await;
    let sagas = unindexed.iter().map(String::as_str).filter_map(saga_of_lane).collect();
    let sagas = super::names::read(console, sagas, silent).await;
    let unindexed: BTreeMap<String, String> =
        unindexed.iter().map(|lane| (flow_of_lane(lane).to_owned(), sagas.key(lane).to_owned())).collect();
    let overdue = live.iter().filter_map(|service| Some((service.name.clone(), service.late.clone().err()?)));
    // one error for each service
    let unreachable: BTreeMap<_, _> = overdue.chain(unread).chain(silent.iter().cloned()).collect();
    Ok(FlowPage {
        flows,
        next: filter.from.map(|(at, n)| format!("{at}.{n}")),
        is_partial: live.iter().any(|service| is_cut(service, &query.state, read)),
        unindexed: unindexed.keys().cloned().collect(),
        unindexed_keys: unindexed.into_values().collect(),
        unreachable: unreachable.into_iter().collect(),
        stale,
    })
}

/// The IDs that a flow's sagas may have. A start has its saga's ID only as its key.
pub(super) fn sagas_of(line: &Line) -> BTreeSet<Uuid> {
    let timers = line.events.iter().filter(|event| coordinator_of(&event.kind).is_some());
    let started = coordinator_of(&line.began_with).and_then(|_| saga_of_lane(&line.name));
    let named = line.events.iter().filter_map(|event| event.saga);
    timers.filter_map(|event| saga_of_lane(&event.key)).chain(started).chain(named).collect()
}

fn flow(states: &States<'_>, line: Line, sagas: &SagaNames) -> Flow {
    let saga = saga_of_lane(&line.name).into_iter().chain(sagas_of(&line)).find_map(|id| sagas.0.get_key_value(&id));
    let (key, name) = match (saga, coordinator_of(&line.began_with)) {
        (Some((id, saga)), _) => {
            // a saga in Rust stores no key, but its ID may be derived from that of its commands
            let derived = || line.events.iter().find(|event| id_for_key(&saga.definition, &event.key) == *id);
            (saga.key.clone().or_else(|| derived().map(|event| event.key.clone())), saga.definition.clone())
        }
        (None, Some(service)) => (None, format!("saga of {service}")),
        (None, None) => (None, line.began_with.clone()),
    };
    let (state, step) = (states.of(&line), saga.and_then(|(id, _)| states.saga(*id)).map(step_or_outcome));
    let Line { name: id, began_with, latest, .. } = line;
    let (key, outcome) = (key.unwrap_or_else(|| id.clone()), state.outcome());
    Flow {
        id,
        key,
        name,
        state,
        outcome,
        first_event: began_with,
        last_event: latest.kind,
        step,
        changed_at: latest.at,
    }
}

/// The ids of a service's events and sagas that are in one of [`STATES`], each with its lane or ID.
fn in_state(service: &Rows, state: &str) -> Vec<(String, String)> {
    match state {
        "needs_person" => {
            let dead = service.dead.iter().map(|row| (row.what.clone(), row.key.as_ref().unwrap_or(&row.what).clone()));
            service.stuck.iter().map(|row| (row.id.to_string(), row.id.to_string())).chain(dead).collect()
        }
        "retrying" => {
            let retried = service.parked.iter().filter(|row| !row.held && row.class.as_deref() != Some("limited"));
            retried.map(|row| (row.what.clone(), row.lane.key.clone())).collect()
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_is_an_age_or_a_timestamp() {
        let now = "2026-01-31T01:00:00Z".parse().unwrap();
        for text in ["1h", "60m", "2026-01-31", "2026-01-31 00:00", "2026-01-31T00:00:00", "2026-01-31T02:00:00+02:00"]
        {
            assert_eq!(parse_time(text, now), Some(now - TimeDelta::hours(1)), "{text}");
        }
        for text in ["yesterday", "15", "2026-02-30", "999999999years", "-1h"] {
            assert_eq!(parse_time(text, now), None, "{text}");
        }
    }
}
