//! Asks the index and every service about one id.

use super::{
    Context, Event, Facts, SagaFacts, Service, ServiceFacts,
    names::{LATEST_ROWS, Resolved, names, resolve, saga_aliases},
    operations, saga_argument, skipped,
    source::Source,
};
use crate::operate::{
    documents::{FlowSaga, saga_details},
    index::{Index, IndexError},
};
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use malote::{
    Clock as _, StoreError, SystemClock, chain,
    inspect::{AuditFilter, AuditRow, DeadRow, Filter, HandledRow, Inspect, OutboxRow, ParkedRow, PayloadRow},
    snapshot::{lease_holders, read_processes},
    topology::{Reaction, Topology},
};
use malote_core::{
    cut_reason,
    internal::{document::Upcoming, operator::Operator},
    saga::{EntryKind, id_for_key},
};
use serde_json::Value;
use std::collections::{BTreeSet, HashMap};
use uuid::Uuid;

/// Rows of one kind that a service is asked for.
pub(crate) const MAX_ROWS: u32 = 200;
/// Keys and conversations that the services are asked for.
const MAX_NAMES: usize = 20;
/// Acts among which one on an event is looked for.
const MAX_AUDIT_ROWS: u32 = 1_000;
/// How many events are searched for a reason at most.
const MAX_REASONS: usize = 20;
const MAX_CLOCK_SKEW: TimeDelta = TimeDelta::minutes(1);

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
    Ok(look_up(text, index, services, topology, now).await?.0)
}

/// Like [`gather`], with the context that a story needs.
///
/// # Errors
/// When the index cannot be read.
#[doc(hidden)]
pub async fn look_up(
    text: &str,
    index: Option<&Index>,
    services: &[Service],
    topology: &Topology,
    now: DateTime<Utc>,
) -> Result<(FlowLookup, Context), IndexError> {
    let sources = Source::all(services, index, now).await?;
    let mut context = Context::default();
    if let Some(index) = index {
        context.has_index = true;
        context.newest_indexed = index.newest().await?;
        context.is_index_stale = sources.iter().any(|source| !source.is_indexed);
    }
    let Resolved { names, requests, unsearched } = resolve(text, index, &sources).await?;
    let Some(name) = names.first().cloned() else {
        let failed = sources.iter().filter_map(|source| Some((source.name.to_owned(), source.error()?)));
        return Ok((FlowLookup::Unknown { silent: failed.chain(unsearched).collect() }, context));
    };
    let aliases = join_all(sources.iter().map(|source| saga_aliases(source, &name))).await.concat();
    let aliases = aliases.as_slice();
    let events = match index {
        Some(index) => indexed_events(index, &name, aliases).await?,
        None => Vec::new(),
    };
    let mut facts = Facts { name, now, events, services: Vec::new(), flow: topology.clone(), indexed: index.is_some() };
    let is_indexed: Vec<_> = sources.iter().map(|source| source.is_indexed && !facts.events.is_empty()).collect();
    add_outbox_rows(&mut facts, aliases, sources.iter().zip(is_indexed.iter().map(|is| !is)).collect()).await;
    let about = FlowIds::of(&facts.name, aliases, &facts.events);
    // what begins alike and belongs to one flow is one answer
    if names.iter().any(|other| !about.knows(other)) {
        return Ok((FlowLookup::Several(names.into_iter().collect()), context));
    }
    read_services(&sources, aliases, &mut facts, &mut context).await;
    let suspects = sources.iter().zip(is_indexed).filter(|(source, is)| *is && may_have_more(source, &facts, &context));
    let suspects = suspects.map(|(source, _)| (source, true)).collect();
    if add_outbox_rows(&mut facts, aliases, suspects).await {
        read_services(&sources, aliases, &mut facts, &mut context).await;
    }
    Box::pin(operations::read(&sources, &facts, &mut context)).await;
    for (service, request) in requests {
        for facts in facts.services.iter_mut().filter(|facts| facts.name == service) {
            facts.requests.push(request.clone());
        }
    }
    Ok((FlowLookup::One(Box::new(facts)), context))
}

/// The id or key that equals or begins with a text; none unless exactly one matches.
///
/// # Errors
/// When the index cannot be read.
pub async fn find(text: &str, index: Option<&Index>, services: &[Service]) -> Result<Option<String>, IndexError> {
    let mut names = names(text, index, &Source::all(services, index, SystemClock.now()).await?).await?;
    Ok(names.pop_first().filter(|_| names.is_empty()))
}

async fn indexed_events(index: &Index, name: &str, aliases: &[String]) -> Result<Vec<Event>, IndexError> {
    let mut events = index.flow(name).await?;
    for alias in aliases {
        events.extend(index.flow(alias).await?);
        events.sort_by_key(|event| (event.at, event.id));
        events.dedup_by_key(|event| event.id);
    }
    Ok(events)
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
    fn of(name: &str, aliases: &[String], events: &[Event]) -> Self {
        let mut names: BTreeSet<String> = aliases.iter().cloned().collect();
        let mut sagas: BTreeSet<Uuid> = name.parse().into_iter().collect();
        sagas.extend(aliases.iter().filter_map(|alias| Uuid::try_parse(alias).ok()));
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

    /// The flow's own name, and its sagas. Its other keys may be shared with the sagas of other flows.
    fn saga_filters(&self) -> Vec<Filter> {
        let keys = BTreeSet::from_iter(self.sagas.iter().map(Uuid::to_string).chain(self.names.first().cloned()));
        keys.iter().map(|key| of_key(key)).collect()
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

/// Whether there is a sign that a service has published an event of the flow that the index lacks.
fn may_have_more(source: &Source<'_>, facts: &Facts, context: &Context) -> bool {
    let is_known = |id: Uuid| facts.events.iter().any(|event| event.id == id);
    let Some(service) = facts.services.iter().find(|service| service.name == source.name) else { return false };
    let routes = || facts.flow.services.iter().filter(|of| of.name == source.name).flat_map(|of| &of.routes);
    let is_unanswered = |event: &Event| {
        service.handled.iter().any(|row| row.event == event.id && row.state == "done")
            && routes().any(|of| of.consumes.name == event.kind && of.by != Reaction::Saga && !of.emits.is_empty())
            && !facts.events.iter().any(|next| next.causation == Some(event.id) && next.source == source.name)
    };
    let mut commands = service.sagas.iter().flat_map(|saga| &saga.log).filter(|row| row.entry.what == EntryKind::Asked);
    context.open_flows.iter().any(|flow| flow.due_at <= facts.now)
        || facts.events.iter().any(is_unanswered)
        || commands.any(|row| row.entry.envelope.is_some_and(|id| !is_known(id)))
}

/// Adds the flow's events from these outboxes, each with whether to search all of it. Returns whether any was new.
async fn add_outbox_rows(facts: &mut Facts, aliases: &[String], sources: Vec<(&Source<'_>, bool)>) -> bool {
    let before = facts.events.len();
    let mut names = FlowIds::of(&facts.name, aliases, &facts.events).names;
    let mut searched = Vec::new();
    // an event that is found may lead to further keys
    for _ in 0..2 {
        let found = join_all(sources.iter().map(|(source, is_whole)| outbox_rows(source, &names, *is_whole))).await;
        for event in found.into_iter().flatten() {
            if !facts.events.iter().any(|known| known.id == event.id) {
                facts.events.push(event);
            }
        }
        facts.events.sort_by_key(|event| (event.at, event.id));
        searched.append(&mut names);
        // an outbox row does not show its conversation, which is usually named after its first event
        let first = facts.events.first().filter(|event| event.place.is_none()).map(|event| event.id.to_string());
        let all = FlowIds::of(&facts.name, aliases, &facts.events).names.into_iter().chain(first);
        names = all.filter(|name| !searched.contains(name)).collect();
    }
    facts.events.len() > before
}

/// An outbox has no index on keys, so by default only its unpublished and its latest rows are searched.
async fn outbox_rows(source: &Source<'_>, names: &[String], is_whole: bool) -> Vec<Event> {
    if let Some(outbox) = source.outbox().filter(|_| is_whole) {
        let rows = source.or_default(outbox.rows(names).await);
        return rows.into_iter().map(|row| event(source.name, row)).collect();
    }
    let mut rows = Vec::new();
    if let Some(store) = source.store().filter(|_| !is_whole && !names.is_empty()) {
        rows = source.or_default(store.newest(&Filter::default(), LATEST_ROWS).await);
        rows.retain(|row| names.contains(&row.key) || names.contains(&row.id));
    }
    for filter in names.iter().flat_map(|name| [of_key(name), of_event(name)]) {
        let Some(store) = source.store() else { break };
        rows.extend(source.or_default(store.outbox(&Filter { pending: !is_whole, ..filter }, MAX_ROWS).await));
    }
    rows.into_iter().map(|row| event(source.name, row)).collect()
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
    read(facts, 0, services, |event, payload| event.payload = Some(payload)).await;
}

/// Adds the field `reason` from the payloads of the latest events, after `hide` has masked them.
pub async fn read_reasons(facts: &mut Facts, services: &[Service], hide: impl Fn(&mut Value)) {
    let first = facts.events.len().saturating_sub(MAX_REASONS);
    read(facts, first, services, |event, payload| {
        let mut value = serde_json::from_str::<Value>(&payload).unwrap_or_default();
        hide(&mut value);
        event.reason = value.get("reason").and_then(Value::as_str).map(cut_reason);
    })
    .await;
}

/// Reads the payloads of the events from `first` on. A service that fails is marked as silent.
async fn read(facts: &mut Facts, first: usize, services: &[Service], take: impl Fn(&mut Event, String)) {
    for known in facts.services.iter_mut().filter(|known| known.silent.is_none() || known.has_inbox) {
        let Some(service) = services.iter().find(|service| service.name == known.name) else { continue };
        let Ok(store) = service.store().await else { continue };
        let own = facts.events[first..].iter_mut().filter(|event| event.source == service.name);
        let mut own: Vec<&mut Event> = own.filter(|event| event.sequence.is_some()).collect();
        let positions: Vec<i64> = own.iter().filter_map(|event| event.sequence).collect();
        let payloads = store.payloads(&positions).await.map_err(|error| known.silent = Some(chain(&error)));
        for PayloadRow { id, payload } in payloads.unwrap_or_default() {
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

/// Replaces what is known of the services.
async fn read_services(sources: &[Source<'_>], aliases: &[String], facts: &mut Facts, context: &mut Context) {
    let about = FlowIds::of(&facts.name, aliases, &facts.events);
    let read = join_all(sources.iter().map(|source| service_facts(source, &about, &facts.events))).await;
    context.open_flows = read.iter().flat_map(|(_, own)| own.open_flows.clone()).collect();
    context.open_flows.sort_by_key(|flow| flow.due_at);
    context.open_flows_unknown = read.iter().flat_map(|(_, own)| own.open_flows_unknown.clone()).collect();
    context.sagas = read.iter().flat_map(|(_, own)| own.sagas.clone()).collect();
    context.upcoming = read.iter().flat_map(|(_, own)| own.upcoming.clone()).collect();
    context.paused = read.iter().flat_map(|(_, own)| own.paused.clone()).collect();
    context.notes = read.iter().flat_map(|(_, own)| own.notes.clone()).collect();
    facts.services = read.into_iter().map(|(facts, _)| facts).collect();
}

async fn service_facts(source: &Source<'_>, about: &FlowIds, events: &[Event]) -> (ServiceFacts, Context) {
    let mut facts = ServiceFacts { name: source.name.to_owned(), ..ServiceFacts::default() };
    let mut context = Context::default();
    if let Some(store) = source.store() {
        source.or_default(read_details(store, about, &mut facts, &mut context).await);
    }
    if let Some(store) = source.store() {
        source.or_default(read_facts(store, about, &mut facts).await);
    }
    if let Some(store) = source.store().filter(|_| facts.has_inbox) {
        source.or_default(skipped::add(store, events, &mut facts.handled).await);
    }
    if let Some(store) = source.store() {
        let ids: Vec<Uuid> = facts.sagas.iter().map(|of| of.saga.id).collect();
        let mut details = source.or_default(saga_details(store, &ids).await);
        for SagaFacts { saga, .. } in &facts.sagas {
            let Some(details) = details.remove(&saga.id) else { continue };
            // a saga that was started from Rust does not store its key
            let key = details.key.iter().chain(&about.names).find(|key| id_for_key(&saga.definition, key) == saga.id);
            let argument = saga_argument(store, saga.id, key.map(String::as_str)).await;
            let (service, definition) = (facts.name.clone(), saga.definition.clone());
            context.sagas.push(FlowSaga { service, id: saga.id, definition, argument, details });
        }
    }
    if let Some(store) = source.store() {
        // a viewer's role may lack the privilege; the outline then tells which steps have conditions
        context.upcoming = Box::pin(upcoming(store, &facts.sagas)).await.unwrap_or_default();
    }
    facts.silent = source.error();
    (facts, context)
}

async fn upcoming(store: &dyn Inspect, sagas: &[SagaFacts]) -> Result<HashMap<(Uuid, String), Upcoming>, StoreError> {
    let (mut all, unfinished) = (HashMap::new(), Vec::from_iter(sagas.iter().filter(|of| !of.saga.status.is_final())));
    let Some(internal) = store.internal().filter(|_| !unfinished.is_empty()) else { return Ok(all) };
    let documents = internal.documents().await?;
    for SagaFacts { saga, .. } in unfinished {
        let document = documents.iter().find(|it| (it.name(), it.version()) == (&saga.definition, saga.version));
        // again, because the facts omit the state
        if let Some(document) = document
            && let Some(saga) = store.saga(saga.id).await?
        {
            all.extend(document.forecast(&saga).into_iter().map(|step| ((saga.id, step.step.clone()), step)));
        }
    }
    Ok(all)
}

/// Reads what a restricted role may lack the rights for. What is missing becomes a note.
async fn read_details(
    store: &dyn Inspect,
    about: &FlowIds,
    facts: &mut ServiceFacts,
    context: &mut Context,
) -> Result<(), StoreError> {
    let mut note = |error: StoreError| context.notes.push(format!("{}: {}", facts.name, chain(&error)));
    let relays = store.relays().await?;
    let processes = read_processes(store, &relays).await.map_err(&mut note).unwrap_or_else(|()| lease_holders(&relays));
    facts.is_running = processes.runs;
    facts.is_published = processes.publish();
    facts.process = processes.leader().map(ToString::to_string);
    facts.backlogs = store.backlogs().await.map_err(&mut note).unwrap_or_default();
    let Some(store) = store.internal() else {
        context.notes.push(format!("{}: its store does not report open flows and pauses", facts.name));
        return Ok(());
    };
    match store.open_flows(&about.names).await.map_err(&mut note) {
        Ok(flows) => context.open_flows = flows,
        Err(()) => context.open_flows_unknown.push(facts.name.clone()),
    }
    let pauses = store.pauses().await.map_err(&mut note).unwrap_or_default();
    context.paused = pauses.into_iter().map(|pause| pause.consumer).collect();
    Ok(())
}

async fn read_facts(store: &dyn Inspect, about: &FlowIds, facts: &mut ServiceFacts) -> Result<(), StoreError> {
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
    let mut found = Vec::new();
    for filter in about.filters() {
        found.extend(store.parked(&filter, MAX_ROWS).await?);
    }
    if let Some(operator) = Operator::of(store) {
        for filter in about.saga_filters() {
            found.extend(operator.with_sagas(&[]).parked(&filter, MAX_ROWS).await?);
        }
    }
    let lanes = BTreeSet::from_iter(found.into_iter().map(|row| (row.consumer, row.lane.topic, row.lane.key)));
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
    // this scans too; the inbox names the dead letters of known events, but not of pruned ones
    if let Some(operator) =
        Operator::of(store).filter(|_| about.ids.is_empty() || handled.is_none() || !about.sagas.is_empty())
    {
        for filter in about.saga_filters() {
            rows.extend(operator.with_sagas(&[]).dead_above(&filter, 0, MAX_ROWS).await?);
        }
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
