//! Asks the index and every service about one id.

use super::{Event, Facts, Processes, SagaFacts, Service, ServiceFacts};
use crate::index::{Index, IndexError};
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use malote::{
    StoreError, chain,
    inspect::{
        AuditFilter, AuditRow, DeadRow, Filter, HandledRow, Inspect, LookupField, OutboxRow, ParkedRow, PayloadRow,
        RequestRow, RowKind,
    },
    topology::Topology,
};
use malote_core::cut_reason;
use serde_json::Value;
use std::collections::BTreeSet;
use uuid::Uuid;

/// Rows of one kind that a service is asked for.
const MAX_ROWS: u32 = 200;
/// Keys and conversations that the services are asked for.
const MAX_NAMES: usize = 20;
/// Acts among which one on an event is looked for.
const MAX_AUDIT_ROWS: u32 = 1_000;
/// How many events are searched for a reason at most.
const MAX_REASONS: usize = 20;
const MAX_CLOCK_SKEW: TimeDelta = TimeDelta::minutes(1);
/// How many names are listed where several begin alike.
const MAX_MATCHES: usize = 6;
/// The shortest prefix of an id that is looked up.
pub const MIN_ID_DIGITS: usize = 4;
/// Digits of an id.
const DIGITS: usize = 32;

/// The result of looking up an id.
pub enum FlowLookup {
    /// Neither the index nor a service knows it.
    Unknown {
        /// The services that could not be asked, and why.
        silent: Vec<(String, String)>,
    },
    /// Several flows have an id or key that begins so.
    Several(Vec<String>),
    /// What is known of it.
    One(Box<Facts>),
}

/// Asks about an id, a key, a conversation or a saga, or the beginning of one.
///
/// # Errors
/// When the index cannot be read; a service that cannot be asked is told in the facts.
pub async fn gather(
    text: &str,
    index: Option<&Index>,
    services: &[Service],
    topology: &Topology,
    now: DateTime<Utc>,
) -> Result<FlowLookup, IndexError> {
    let mut names = names(text, index, services).await?;
    let requests = if names.is_empty() { requests(text, index, services).await? } else { Vec::new() };
    names.extend(requests.iter().flat_map(|(_, request)| request.names.clone()));
    let Some(name) = names.iter().next().cloned() else {
        let silent = join_all(
            services.iter().map(async |service| service.store().await.err().map(|why| (service.name.clone(), why))),
        );
        return Ok(FlowLookup::Unknown { silent: silent.await.into_iter().flatten().collect() });
    };
    let mut events = match index {
        Some(index) => index.flow(&name).await?,
        None => Vec::new(),
    };
    let about = FlowIds::of(&name, &events);
    let written = join_all(services.iter().map(|service| written(service, &about, index.is_some()))).await;
    for event in written.into_iter().flatten() {
        if !events.iter().any(|known| known.id == event.id) {
            events.push(event);
        }
    }
    events.sort_by_key(|event| (event.at, event.id));
    let about = FlowIds::of(&name, &events);
    // what begins alike and belongs to one flow is one answer
    if names.iter().any(|other| !about.knows(other)) {
        return Ok(FlowLookup::Several(names.into_iter().collect()));
    }
    let mut services = join_all(services.iter().map(|service| service_facts(service, &about))).await;
    for (service, request) in requests {
        for facts in services.iter_mut().filter(|facts| facts.name == service) {
            facts.requests.push(request.clone());
        }
    }
    let indexed = index.is_some();
    Ok(FlowLookup::One(Box::new(Facts { name, now, events, services, flow: topology.clone(), indexed })))
}

/// The id or key that equals or begins with a text; none unless exactly one matches.
///
/// # Errors
/// When the index cannot be read.
pub async fn find(text: &str, index: Option<&Index>, services: &[Service]) -> Result<Option<String>, IndexError> {
    let mut names = names(text, index, services).await?;
    Ok(names.pop_first().filter(|_| names.is_empty()))
}

/// What a flow is known by.
struct FlowIds {
    /// Keys, the conversations and the name itself.
    names: Vec<String>,
    ids: Vec<Uuid>,
    sagas: Vec<Uuid>,
    /// When its first event was written.
    begun: Option<DateTime<Utc>>,
}

impl FlowIds {
    fn of(name: &str, events: &[Event]) -> Self {
        let mut names = BTreeSet::new();
        let mut sagas: BTreeSet<Uuid> = name.parse().into_iter().collect();
        for event in events {
            names.insert(event.key.clone());
            names.extend(event.correlation.clone());
            sagas.extend(event.saga);
        }
        names.remove(name);
        let names = std::iter::once(name.to_owned()).chain(names).take(MAX_NAMES).collect();
        let ids = events.iter().map(|event| event.id).collect();
        let begun = events.iter().map(|event| event.at).min();
        Self { names, ids, sagas: sagas.into_iter().take(MAX_NAMES).collect(), begun }
    }

    /// Each name as a key and as an event.
    fn filters(&self) -> Vec<Filter> {
        self.names.iter().flat_map(|name| [of_key(name), of_event(name)]).collect()
    }

    fn knows(&self, name: &str) -> bool {
        let id: Option<Uuid> = name.parse().ok();
        self.names.iter().any(|known| known == name)
            || id.is_some_and(|id| self.ids.contains(&id) || self.sagas.contains(&id))
    }
}

/// What the text may stand for: itself where it is whole.
async fn names(text: &str, index: Option<&Index>, services: &[Service]) -> Result<BTreeSet<String>, IndexError> {
    let mut names: BTreeSet<String> = match index {
        Some(index) if !text.is_empty() => index.names(text, MAX_MATCHES).await?.into_iter().collect(),
        _ => BTreeSet::new(),
    };
    let is_indexed = index.is_some();
    let live = join_all(services.iter().map(|service| live_names(service, text, names.is_empty(), is_indexed))).await;
    names.extend(live.into_iter().flatten());
    let matches = if names.contains(text) { BTreeSet::from([text.to_owned()]) } else { names };
    Ok(matches.into_iter().take(MAX_MATCHES).collect())
}

/// The text may be the key of a request, whose answer names what it began: those that did, each with its service and the
/// names that are known.
async fn requests(
    key: &str,
    index: Option<&Index>,
    services: &[Service],
) -> Result<Vec<(String, RequestRow)>, IndexError> {
    let mut requests = Vec::new();
    for service in services {
        let Ok(store) = service.store().await else { continue };
        for mut request in store.requests(key).await.unwrap_or_default() {
            let mut known = Vec::new();
            for name in std::mem::take(&mut request.names) {
                known.extend(names(&name, index, services).await?.take(&name));
            }
            if !known.is_empty() {
                requests.push((service.name.clone(), RequestRow { names: known, ..request }));
            }
        }
    }
    Ok(requests)
}

/// Sagas, and what waits or was given up; what was written, too, where no index knows it.
async fn live_names(service: &Service, text: &str, unknown: bool, is_indexed: bool) -> Vec<String> {
    let Ok(store) = service.store().await else { return Vec::new() };
    let mut names = Vec::new();
    if let Some((first, last)) = id_range(text) {
        let ids = store.saga_ids(first, last, MAX_MATCHES as u32).await.unwrap_or_default();
        names.extend(ids.iter().map(Uuid::to_string));
    }
    if unknown && !text.is_empty() {
        // an index knows all but the latest, and going through a whole outbox takes its time
        let latest = store.newest(&Filter::default(), MAX_ROWS).await.unwrap_or_default().into_iter();
        names.extend(latest.flat_map(|row| [row.key, row.id]).filter(|name| name.starts_with(text)));
        let kept = [RowKind::Parked, RowKind::Dead, RowKind::Outbox];
        for rows in kept.into_iter().filter(|rows| !(is_indexed && matches!(rows, RowKind::Outbox))) {
            for named in [LookupField::Key, LookupField::Event] {
                names.extend(store.complete(rows, named, text, MAX_MATCHES as u32).await.unwrap_or_default());
            }
        }
    }
    names
}

/// The lowest and the highest id with this prefix; none if it is no prefix of an id. Hyphens are ignored.
pub fn id_range(text: &str) -> Option<(Uuid, Uuid)> {
    let digits: String = text.chars().filter(|c| *c != '-').collect();
    let fits = (MIN_ID_DIGITS..=DIGITS).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_hexdigit());
    let filled = |with: &str| Uuid::try_parse(&(digits.clone() + &with.repeat(DIGITS - digits.len()))).ok();
    if fits { filled("0").zip(filled("f")) } else { None }
}

/// Events in a service's outbox: all of them, or with an index the unpublished ones. One may be found twice.
async fn written(service: &Service, about: &FlowIds, indexed: bool) -> Vec<Event> {
    let Ok(store) = service.store().await else { return Vec::new() };
    let mut events = Vec::new();
    for filter in about.filters() {
        let rows = store.outbox(&Filter { pending: indexed, ..filter }, MAX_ROWS).await.unwrap_or_default();
        events.extend(rows.into_iter().map(|row| event(&service.name, row)));
    }
    events
}

fn event(service: &str, row: OutboxRow) -> Event {
    Event {
        id: row.id.parse().unwrap_or_default(),
        source: service.to_owned(),
        kind: row.kind,
        topic: row.topic,
        place: None,
        key: row.key,
        at: row.created_at,
        correlation: None,
        causation: None,
        trace: None,
        saga: None,
        sequence: Some(row.seq),
        published: row.published,
        payload: None,
        reason: None,
    }
}

/// Adds the payloads that the outboxes still have. They may be private.
pub async fn read_payloads(facts: &mut Facts, services: &[Service]) {
    read(&mut facts.events, services, |event, payload| event.payload = Some(payload)).await;
}

/// Adds the field `reason` from the payloads of the latest events, after `hide` has masked them.
pub async fn read_reasons(facts: &mut Facts, services: &[Service], hide: impl Fn(&mut Value)) {
    let first = facts.events.len().saturating_sub(MAX_REASONS);
    read(&mut facts.events[first..], services, |event, payload| {
        let mut value = serde_json::from_str::<Value>(&payload).unwrap_or_default();
        hide(&mut value);
        event.reason = value.get("reason").and_then(Value::as_str).map(cut_reason);
    })
    .await;
}

async fn read(events: &mut [Event], services: &[Service], take: impl Fn(&mut Event, String)) {
    for service in services {
        let Ok(store) = service.store().await else { continue };
        let own = events.iter_mut().filter(|event| event.source == service.name);
        let mut own: Vec<&mut Event> = own.filter(|event| event.sequence.is_some()).collect();
        let positions: Vec<i64> = own.iter().filter_map(|event| event.sequence).collect();
        for PayloadRow { id, payload } in store.payloads(&positions).await.unwrap_or_default() {
            if let Some(event) = own.iter_mut().find(|event| event.id.to_string() == id) {
                take(event, payload);
            }
        }
    }
}

fn of_key(key: &str) -> Filter {
    Filter { key: Some(key.to_owned()), ..Filter::default() }
}

fn of_event(event: &str) -> Filter {
    Filter { event: Some(event.to_owned()), ..Filter::default() }
}

async fn service_facts(service: &Service, about: &FlowIds) -> ServiceFacts {
    let mut facts = ServiceFacts { name: service.name.clone(), ..ServiceFacts::default() };
    let result = match service.store().await {
        Ok(store) => read_facts(store, about, &mut facts).await.map_err(|error| chain(&error)),
        Err(why) => Err(why),
    };
    facts.silent = result.err();
    facts
}

async fn read_facts(store: &dyn Inspect, about: &FlowIds, facts: &mut ServiceFacts) -> Result<(), StoreError> {
    let processes = Processes::with_consumers(store, &store.relays().await?).await?;
    facts.is_running = processes.runs;
    facts.is_published = processes.publish();
    facts.process = processes.leader().map(ToString::to_string);
    facts.backlogs = store.backlogs().await?;
    facts.parked = parked(store, about).await?;
    let whats: Vec<String> = facts.parked.iter().map(|row| row.what.clone()).collect();
    facts.failed_attempts = store.failed_attempts(&whats).await?;
    let handled = store.handled(&about.ids).await;
    facts.dead = dead(store, about, handled.as_deref().ok()).await?;
    facts.scheduled = store.scheduled_for(&about.names, MAX_ROWS).await?;
    facts.audit = audit(store, about).await?;
    for id in &about.sagas {
        facts.sagas.extend(saga(store, *id).await?);
    }
    // last: a role that may only look may lack the right to it
    facts.handled = handled?;
    facts.has_inbox = true;
    let events: Vec<String> = about.ids.iter().map(Uuid::to_string).collect();
    facts.failed_attempts.extend(store.recovered(&events).await?);
    Ok(())
}

/// The lanes in which something of the flow waits, whole: what is in front may be of another flow.
async fn parked(store: &dyn Inspect, about: &FlowIds) -> Result<Vec<ParkedRow>, StoreError> {
    let mut lanes = BTreeSet::new();
    for filter in about.filters() {
        let rows = store.parked(&filter, MAX_ROWS).await?;
        lanes.extend(rows.into_iter().map(|row| (row.consumer, row.lane.topic, row.lane.key)));
    }
    let mut rows = Vec::new();
    for (consumer, topic, key) in lanes {
        let lane = Filter { by: Some(consumer), topic: Some(topic), ..of_key(&key) };
        rows.extend(store.parked(&lane, MAX_ROWS).await?);
    }
    Ok(rows)
}

/// Looks dead letters up by key. A search by event scans them all, so it is used only for the flow's letters that have
/// another key, or if the inbox cannot say which these are.
async fn dead(
    store: &dyn Inspect,
    about: &FlowIds,
    handled: Option<&[HandledRow]>,
) -> Result<Vec<DeadRow>, StoreError> {
    let mut rows: Vec<DeadRow> = Vec::new();
    for name in &about.names {
        rows.extend(store.dead(&of_key(name), MAX_ROWS).await?);
    }
    let events: Vec<String> = match handled.filter(|_| !about.ids.is_empty()) {
        Some(handled) => {
            let dead = handled.iter().filter(|row| row.state == "dead").map(|row| row.event.to_string());
            dead.filter(|event| !rows.iter().any(|row| row.what.starts_with(event.as_str()))).collect()
        }
        None => about.names.clone(),
    };
    for event in &events {
        rows.extend(store.dead(&of_event(event), MAX_ROWS).await?);
    }
    rows.sort_by_key(|row| row.id);
    rows.dedup_by_key(|row| row.id);
    Ok(rows)
}

async fn saga(store: &dyn Inspect, id: Uuid) -> Result<Option<SagaFacts>, StoreError> {
    let Some(mut saga) = store.saga(id).await? else { return Ok(None) };
    // its data is nobody's business here
    saga.state = String::new();
    let outline = store.saga_definitions().await?;
    let outline = outline.into_iter().find(|of| of.saga == saga.definition && of.version == saga.version);
    Ok(Some(SagaFacts { log: store.saga_log(id).await?, saga, outline }))
}

/// Acts on the flow's dead letters, messages, keys and sagas, since it began. Where an act names an event alone, it has to be
/// one of the latest: a flow may have more events than can be searched for one by one.
async fn audit(store: &dyn Inspect, about: &FlowIds) -> Result<Vec<AuditRow>, StoreError> {
    let since = about.begun.map(|at| at - MAX_CLOCK_SKEW);
    let of = |key: String| AuditFilter { key: Some(key), since, ..AuditFilter::default() };
    // a key by its hash: the ids of others may begin like the key itself
    let is_id = |name: &String| Uuid::parse_str(name).is_ok();
    let by_name = |name: &String| if is_id(name) { Some(name.clone()) } else { of(name.clone()).key_hash() };
    let keys: BTreeSet<String> =
        about.sagas.iter().map(Uuid::to_string).chain(about.names.iter().filter_map(by_name)).collect();
    let filters: Vec<AuditFilter> = keys.into_iter().map(of).collect();
    let latest = store.audit_of(&AuditFilter { since, ..AuditFilter::default() }, MAX_AUDIT_ROWS).await?;
    let mut rows = Vec::new();
    if latest.len() >= MAX_AUDIT_ROWS as usize {
        for filter in &filters {
            rows.extend(store.audit_of(filter, MAX_ROWS).await?);
        }
    }
    let is_known = |word: &str| Uuid::parse_str(word).is_ok_and(|id| about.ids.contains(&id));
    let is_meant = |row: &AuditRow| {
        row.target.split([' ', ',', ')']).any(is_known) || filters.iter().any(|filter| filter.has(row))
    };
    rows.extend(latest.into_iter().filter(is_meant));
    rows.sort_by_key(|row| row.id);
    rows.dedup_by_key(|row| row.id);
    Ok(rows)
}
