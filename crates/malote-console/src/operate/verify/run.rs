//! One verification: reads all cursors, scans each outbox once, and waits for what is still pending.

use super::{
    Report, Step, Verifier,
    progress::{Progress, REMEASURE_AFTER},
};
use crate::operate::{facts::Service, secrets::redacted};
use chrono::TimeDelta;
use futures::future::join_all;
use malote::inspect::Inspect;
use malote_core::internal::formats::{Formats, stored_formats};
use malote_core::{
    internal::{
        Extent, InternalStore, ReleaseRow,
        operator::Operator,
        positions::TypeStart,
        routing::{
            Participant, Routing, SagaFacts, SkipEnd, StoredRelease, deployed_topology, function_types,
            obsolete_commands, sent_commands, unanswered_commands,
        },
    },
    saga::{Outline, SagaCount},
    topology::Topology,
    verify::{CatchUp, Comparison, Consumer, ConsumerStore, Coverage, Lookup, RoutingCheck, Unknown, consumers},
};
use std::collections::{BTreeMap, BTreeSet};
use tokio::time::{Instant, sleep, timeout};

/// Outbox rows per statement, and events per inbox lookup.
pub(super) const PAGE: u32 = 500;
/// The most rows that a statement passes while it looks for those of the period.
pub(super) const WINDOW: u32 = 20_000;

/// A store that has answered.
pub(super) struct OpenStore<'v> {
    pub service: &'v str,
    pub inspect: &'v dyn Inspect,
    pub internal: &'v dyn InternalStore,
    pub extent: Extent,
    pub releases: Vec<ReleaseRow>,
    starts: Vec<TypeStart>,
    formats: Formats,
    pub routing: Routing,
    stored_releases: Vec<StoredRelease>,
    skip_ends: Vec<SkipEnd>,
    pub outlines: Vec<Outline>,
    sagas: Vec<SagaCount>,
    /// New names that wait for a decision whether they continue another consumer.
    held_back: Vec<String>,
    relays: Vec<String>,
    pub has_adopted_tables: bool,
}

pub(super) struct Run<'r> {
    verifier: &'r Verifier,
    stores: &'r [OpenStore<'r>],
    pub comparison: Comparison<'r>,
    progress: Progress<'r>,
    /// The first error of each service or consumer.
    pub errors: BTreeMap<String, String>,
    /// Consumers whose inbox failed. They are not asked again.
    failed: BTreeSet<usize>,
}

pub(super) async fn run(verifier: &Verifier, on_step: &(dyn Fn(Step) + Sync)) -> Report {
    let opened = join_all(verifier.services.iter().map(|service| open(verifier, service))).await;
    let (mut stores, mut errors) = (Vec::new(), BTreeMap::new());
    for (service, opened) in verifier.services.iter().zip(opened) {
        match opened {
            Ok(store) => stores.push(store),
            Err(error) => _ = errors.insert(service.name.clone(), error),
        }
    }
    let deployed = deployed_topology(&verifier.topology, stores.iter().map(|store| &store.routing));
    let mut consumers = find_consumers(&deployed, &stores);
    let mut routing = RoutingCheck::new(stores.iter().map(|store| (store.service, &store.routing)).collect());
    // the service that answers a command may be the unreadable one
    let notes = if errors.is_empty() { add_unanswered(&stores, &mut consumers, &mut routing) } else { Vec::new() };
    let comparison = Comparison::new(consumers.clone(), verifier.listed).with_routing(routing);
    let mut run = Run { errors, ..Run::new(verifier, &stores, comparison) };
    run.scan_all(on_step).await;
    run.await_pending(Instant::now() + verifier.wait, on_step).await;
    let mut report = run.finish();
    report.notes.extend(notes);
    let functions = stores.iter().map(facts).flat_map(function_types).collect();
    coverage(verifier, &deployed, &stores, &consumers, &functions).complete(&mut report);
    report
}

fn facts<'a>(OpenStore { routing, stored_releases, outlines, sagas, .. }: &'a OpenStore<'_>) -> SagaFacts<'a> {
    SagaFacts { routing, releases: stored_releases, outlines, sagas }
}

/// Expects each command that no service answers at its former participant. Returns a note for each of those.
fn add_unanswered<'a>(
    stores: &'a [OpenStore<'_>],
    consumers: &mut [Consumer],
    routing: &mut RoutingCheck<'a>,
) -> Vec<String> {
    let (facts, mut notes) = (Vec::from_iter(stores.iter().map(facts)), Vec::new());
    let obsolete = obsolete_commands(&facts);
    consumers.iter_mut().for_each(|consumer| consumer.add_obsolete(&obsolete));
    for unanswered in unanswered_commands(&facts) {
        match unanswered.participant {
            Participant::Former { store, consumer, age } => {
                let since =
                    TimeDelta::from_std(age).ok().and_then(|age| stores[store].extent.now.checked_sub_signed(age));
                match consumers.iter_mut().find(|of| of.name == consumer) {
                    Some(consumer) => consumer.add_unanswered(unanswered.command, since),
                    None => routing.add_unanswered(&unanswered),
                }
                notes.push(format!(
                    "The {}. Deploy the handler first: parked commands then continue, dead letters need a redrive, and only \
                     skipped ones a replay.",
                    unanswered.describe()
                ));
            }
            Participant::Unknown { .. } | Participant::OtherReply { .. } => routing.add_unanswered(&unanswered),
            Participant::Unlisted => {}
        }
    }
    notes
}

fn coverage<'a>(
    verifier: &'a Verifier,
    deployed: &'a Topology,
    stores: &'a [OpenStore<'_>],
    consumers: &'a [Consumer],
    functions: &'a BTreeSet<&'a str>,
) -> Coverage<'a> {
    let mut with_store: BTreeSet<&str> = verifier.services.iter().map(|service| service.name.as_str()).collect();
    for store in stores {
        with_store.extend(store.releases.iter().map(|release| release.consumer.as_str()));
        with_store.extend(store.relays.iter().map(String::as_str));
    }
    let (is_single_store, is_for_all) = (verifier.services.len() == 1, verifier.publisher.is_none());
    Coverage { topology: &verifier.topology, deployed, consumers, with_store, functions, is_single_store, is_for_all }
}

pub(super) async fn open<'v>(verifier: &Verifier, service: &'v Service) -> Result<OpenStore<'v>, String> {
    let inspect = timeout(verifier.timeout, service.store()).await.map_err(|_| verifier.no_answer())??;
    let internal = inspect.internal().ok_or("this kind of store cannot be verified")?;
    let mut registrations = verifier.query(internal.registrations()).await?;
    registrations.retain(|it| it.problem.as_ref().is_some_and(|problem| problem.earlier.is_some()));
    let held_back = Vec::from_iter(registrations.into_iter().map(|it| it.name));
    let outlines = verifier.query(inspect.saga_definitions()).await?;
    let sagas = if outlines.is_empty() { Vec::new() } else { verifier.query(inspect.status()).await?.sagas };
    Ok(OpenStore {
        service: &service.name,
        inspect,
        internal,
        extent: verifier.query(internal.extent()).await?,
        releases: verifier.query(internal.all_releases()).await?,
        starts: verifier.query(Box::pin(Operator::new(internal).type_starts())).await?,
        formats: verifier.query(Box::pin(stored_formats(inspect, None))).await?,
        routing: verifier.query(internal.routing()).await?,
        stored_releases: verifier.query(internal.stored_releases(None)).await?,
        skip_ends: verifier.query(Box::pin(Operator::new(internal).skip_ends(None))).await?,
        outlines,
        sagas,
        held_back,
        relays: verifier.query(inspect.relays()).await?.into_iter().map(|relay| relay.name).collect(),
        has_adopted_tables: !verifier.query(inspect.table_relays()).await?.is_empty(),
    })
}

pub(super) fn find_consumers(topology: &Topology, stores: &[OpenStore<'_>]) -> Vec<Consumer> {
    let known = stores.iter().enumerate().map(|(index, OpenStore { service, extent, releases, .. })| ConsumerStore {
        index,
        service,
        extent,
        releases,
    });
    let mut found = consumers(topology, &known.collect::<Vec<_>>());
    let active = found.len();
    // a retired participant's inbox shows what it has executed; in a shared store, the replies may be another consumer's
    for (index, store) in stores.iter().enumerate() {
        for latest in store.routing.latest().filter(|latest| latest.is_retired) {
            if !found.iter().any(|of| of.name == latest.service() || of.store == Some(index)) {
                let mut retired = Consumer::retired(latest.service());
                retired.store = Some(index);
                found.push(retired);
            }
        }
    }
    for consumer in &mut found {
        if let Some(index) = consumer.store {
            consumer.add_starts(&stores[index].starts);
            consumer.add_formats(&stores[index].formats);
            consumer.add_skips(&stores[index].stored_releases);
            consumer.add_skip_ends(&stores[index].skip_ends);
            for asks in stores.iter().flat_map(|store| sent_commands(&store.outlines)) {
                consumer.add_command(&stores[index].routing, &stores[index].stored_releases, asks);
            }
        }
    }
    let former = found.split_off(active);
    found.extend(former.into_iter().filter(Consumer::is_participant));
    // without any consumer, the outcome would be unknown
    if found.is_empty() {
        let retired = stores.iter().flat_map(|store| store.routing.latest()).filter(|latest| latest.is_retired);
        found.extend(retired.map(|latest| Consumer::retired(latest.service())));
    }
    found
}

impl OpenStore<'_> {
    /// The position before the first row.
    pub(super) fn start(&self) -> i64 {
        self.extent.first.map_or(self.extent.last, |(first, _)| first.saturating_sub(1))
    }

    fn positions(&self) -> u64 {
        self.extent.last.abs_diff(self.start())
    }
}

impl<'r> Run<'r> {
    pub(super) fn new(verifier: &'r Verifier, stores: &'r [OpenStore<'r>], comparison: Comparison<'r>) -> Self {
        let (errors, failed) = Default::default();
        Self { verifier, stores, comparison, progress: Progress::new(verifier), errors, failed }
    }

    fn publishers(&self) -> Vec<&'r OpenStore<'r>> {
        let only = self.verifier.publisher.as_deref();
        self.stores.iter().filter(|store| only.is_none_or(|only| only == store.service)).collect()
    }

    async fn scan_all(&mut self, on_step: &(dyn Fn(Step) + Sync)) {
        let publishers = self.publishers();
        let (mut before, total) = (0, publishers.iter().map(|store| store.positions()).sum::<u64>());
        for store in publishers {
            let on_position =
                move |at: i64| on_step(Step::Scanning { done: before + at.abs_diff(store.start()), total });
            if let Err(error) = self.scan(store, &on_position).await {
                self.errors.entry(store.service.to_owned()).or_insert(error);
            }
            before += store.positions();
        }
    }

    async fn scan(&mut self, store: &OpenStore<'_>, on_position: &(dyn Fn(i64) + Sync)) -> Result<(), String> {
        let (verifier, last) = (self.verifier, store.extent.last);
        let outbox = self.comparison.add_outbox(store.service, &store.extent, verifier.period);
        let (mut above, mut window_end) = (store.start(), store.start());
        while above < last {
            let started = Instant::now();
            if above == window_end {
                let end = verifier.query(store.internal.outbox_window(above, WINDOW)).await?;
                window_end = end.map_or(last, |end| end.min(last));
            }
            let page = verifier.query(store.internal.outbox_page(above, window_end, verifier.period, PAGE)).await?;
            above = page.get(PAGE as usize - 1).map_or(window_end, |entry| entry.row.seq);
            for lookup in self.comparison.plan(outbox, page) {
                self.look_up(lookup).await;
            }
            on_position(above);
            self.pause(started).await;
        }
        Ok(())
    }

    pub(super) async fn pause(&self, started: Instant) {
        if self.verifier.slowdown > 0 {
            sleep(started.elapsed() * self.verifier.slowdown).await;
        }
    }

    fn store_of(&self, consumer: usize) -> Option<&'r OpenStore<'r>> {
        self.stores.get(self.comparison.consumers().get(consumer)?.store?)
    }

    pub(super) async fn look_up(&mut self, lookup: Lookup) {
        let name = self.comparison.consumers()[lookup.consumer].name.clone();
        if let Some(store) = self.store_of(lookup.consumer).filter(|_| !self.failed.contains(&lookup.consumer)) {
            // before the inbox is read: what is acknowledged by now has its row there
            for topic in lookup.topics() {
                self.progress.measure(&name, store.inspect, topic).await;
            }
            let rows = lookup.rows();
            match self.verifier.query(store.internal.inbox_entries(&name, &rows)).await {
                // its group's offsets say nothing until it has an inbox
                Ok(inbox) if store.held_back.contains(&name) => {
                    return self.comparison.record(lookup, inbox, |_| CatchUp::Behind);
                }
                Ok(inbox) => return self.comparison.record(lookup, inbox, |topic| self.progress.get(&name, topic)),
                Err(error) => _ = self.errors.entry(name).or_insert(error),
            }
        }
        self.failed.insert(lookup.consumer);
        self.comparison.record_unreadable(lookup);
    }

    /// Looks pending events up again until none is left or the time is up.
    pub(super) async fn await_pending(&mut self, deadline: Instant, on_step: &(dyn Fn(Step) + Sync)) {
        while Instant::now() < deadline {
            let lookups = self.comparison.pending(PAGE as usize);
            if lookups.is_empty() {
                return;
            }
            on_step(Step::Waiting);
            sleep(REMEASURE_AFTER).await;
            for lookup in lookups {
                let started = Instant::now();
                self.look_up(lookup).await;
                self.pause(started).await;
            }
        }
    }

    fn finish(self) -> Report {
        let notes = self.unread_sources();
        let unknown = |name: String, error: &str| Unknown { name, reason: redacted(error) };
        let errors = self.errors.into_iter().map(|(name, error)| unknown(name, &error)).collect();
        let mut report = self.comparison.finish(errors, notes);
        // the offsets matter only for events that are absent
        if let Some(error) = self.progress.error.filter(|_| report.total.unknown > 0) {
            report
                .unknown
                .push(unknown("transport".into(), &format!("the consumers' offsets cannot be read: {error}")));
        }
        if self.verifier.transport.is_none() && report.total.missing + report.total.pending > 0 {
            let note = "Without a transport, missing and pending events are told apart by the backlogs that running \
                        consumers record. With --transport, their offsets decide.";
            report.notes.push(note.into());
        }
        report
    }

    /// Names the sources of events that have no outbox here.
    fn unread_sources(&self) -> Vec<String> {
        let Verifier { services, topology, publisher, .. } = self.verifier;
        let adopted = self.publishers().into_iter().filter(|store| store.has_adopted_tables);
        let mut notes: Vec<_> = adopted
            .map(|store| format!("{}: events from its adopted tables are not checked.", store.service))
            .collect();
        let configured = || topology.services.iter().filter(|of| services.iter().any(|known| known.name == of.name));
        let emitted: BTreeSet<_> = configured().flat_map(|of| of.all_emitted()).map(|event| &*event.name).collect();
        let consumed = configured().flat_map(|of| &of.routes).map(|route| &*route.consumes.name);
        let foreign: BTreeSet<_> = consumed.filter(|kind| !emitted.contains(kind)).collect();
        if publisher.is_none() && !foreign.is_empty() {
            let foreign = Vec::from_iter(foreign).join(", ");
            notes.push(format!("Not checked unless they are written to one of these outboxes: {foreign}."));
        }
        notes
    }
}
