//! Which consumer should have received which event.
//!
//! A consumer's store says which types its deployed releases handle, and since when. The topology adds the topics, and
//! stands in for a store that has recorded nothing or cannot be read.

use crate::{
    delivery::positions::TypeStart,
    event::pattern,
    operate::actions::SkipEnd,
    routing::{
        Release, Releases, Routing, StoredRelease, has_answered, has_listened,
        similarity::{almost_matches, is_version},
        topology::{ServiceTopology, Topology},
    },
    saga::CommandType,
    store::{Extent, ReleaseRow, inspect::Replay},
};
use chrono::{DateTime, TimeDelta, Utc};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// The only type that all coordinators handle, each on its own topics.
const SAGA_NOTICE: &str = "malote.saga.given-up.v1";

/// What a service's store says about its consumers.
pub struct ConsumerStore<'a> {
    /// The caller's index of the store.
    pub index: usize,
    /// The service's name in the configuration.
    pub service: &'a str,
    /// What it covers.
    pub extent: &'a Extent,
    /// The releases that it has recorded.
    pub releases: &'a [ReleaseRow],
}

/// A consumer, and what it handles.
#[derive(Clone, Debug)]
pub struct Consumer {
    /// Its name in the inbox and on the transport.
    pub name: String,
    /// The index of its store; `None` if that is not configured or cannot be read.
    pub store: Option<usize>,
    /// Its inbox may have forgotten events from before this time.
    pub(super) horizon: DateTime<Utc>,
    handlers: BTreeMap<String, Handler>,
    starts: Vec<TypeStart>,
    /// The commands that it no longer answers, although a saga needs them.
    pub(super) unanswered: BTreeSet<String>,
    /// The commands for which it is or was a participant.
    pub(super) commands: BTreeSet<String>,
    /// The commands that it has both answered and listened to. They are not among `commands`.
    pub(super) also_listened: BTreeSet<String>,
    /// The types that it skips on an operator's order.
    skipped: BTreeSet<String>,
    /// When it took commands over from another service.
    skip_ends: Vec<SkipEnd>,
    /// The topics on which it identifies events by a field of their payloads, which a verification does not read.
    pub(super) identified_by_payload: BTreeSet<String>,
}

#[derive(Clone, Debug)]
struct Handler {
    /// When the first release with it started, if known.
    since: Option<DateTime<Utc>>,
    /// The topics on which it receives its type; any topic if they are not known.
    topics: Option<BTreeSet<String>>,
}

/// Finds all consumers, by name.
pub fn consumers(topology: &Topology, stores: &[ConsumerStore<'_>]) -> Vec<Consumer> {
    let declared = topology.services.iter().filter(|service| !service.routes.is_empty()).map(|service| &*service.name);
    let recorded = stores.iter().flat_map(|store| store.recent().map(|release| &*release.consumer));
    let names: BTreeSet<&str> = declared.chain(recorded).collect();
    let consumer = |name: &str| {
        let last_seen = |store: &ConsumerStore<'_>| store.releases_of(name).map(|release| release.seen_at).max();
        let candidates = stores.iter().filter(|store| store.service == name || last_seen(store).is_some());
        let store = candidates.max_by_key(|store| (store.service == name, last_seen(store)));
        Consumer::new(name, topology.services.iter().find(|service| service.name == name), store)
    };
    let mut consumers: Vec<_> = names.into_iter().map(consumer).collect();
    restrict_saga_notices(&mut consumers);
    consumers
}

/// With several coordinators, a notice on an unknown topic may be for any of them.
fn restrict_saga_notices(consumers: &mut [Consumer]) {
    if consumers.iter().filter(|consumer| consumer.handlers.contains_key(SAGA_NOTICE)).count() < 2 {
        return;
    }
    for Consumer { name, handlers, .. } in consumers {
        if let Some(handler) = handlers.get_mut(SAGA_NOTICE) {
            handler.topics.get_or_insert_with(|| [format!("{name}.saga-timer.v1")].into());
        }
    }
}

impl ConsumerStore<'_> {
    fn releases_of<'s>(&'s self, consumer: &'s str) -> impl Iterator<Item = &'s ReleaseRow> {
        self.releases.iter().filter(move |release| release.consumer == consumer)
    }

    fn recent(&self) -> impl Iterator<Item = &ReleaseRow> {
        self.releases.iter().filter(|release| self.age(release.seen_at) < Release::REMEMBERED)
    }

    fn age(&self, at: DateTime<Utc>) -> Duration {
        (self.extent.now - at).to_std().unwrap_or_default()
    }

    /// The types that a consumer accepts now. It would skip a replayed event of a retired type.
    fn types(&self, consumer: &str) -> BTreeSet<String> {
        let release = |row: &ReleaseRow| Release {
            types: row.types.clone(),
            age: self.age(row.since),
            silent: self.age(row.seen_at),
        };
        let releases: Vec<_> = self.recent().filter(|row| row.consumer == consumer).map(release).collect();
        let types = releases.iter().flat_map(|release| &release.types);
        types.filter(|kind| Release::handle(&releases, kind)).cloned().collect()
    }

    /// Includes releases with a mistake in place of this subscription: a misspelling, or the name of its topic.
    fn first_handled(&self, consumer: &str, kind: &str, topic: Option<&str>) -> Option<DateTime<Utc>> {
        let latest = self.releases_of(consumer).max_by_key(|release| release.since)?;
        let was_mistake = |former: &String| {
            let name = former.split('=').next().unwrap_or(former);
            !latest.types.contains(former)
                && (almost_matches(name, kind) || (topic == Some(name) && !is_version(name, kind)))
        };
        let is_meant = |known: &String| known == kind || was_mistake(known);
        let releases = self.releases_of(consumer).filter(|release| release.types.iter().any(is_meant));
        releases.map(|release| release.since).min()
    }

    /// Earlier releases do not record what they delete, but keep at least a day more than may be replayed.
    fn horizon(&self) -> DateTime<Utc> {
        let kept = before(self.extent.replayable_since(), TimeDelta::days(1));
        self.extent.inbox_pruned.map_or(kept, |pruned| pruned.max(kept))
    }
}

impl Extent {
    /// `malote replay` refuses earlier events without `--force-expired`.
    pub(super) fn replayable_since(&self) -> DateTime<Utc> {
        before(self.now, TimeDelta::from_std(self.replayable.unwrap_or(Replay::YOUNG)).unwrap_or(TimeDelta::MAX))
    }
}

fn before(at: DateTime<Utc>, delta: TimeDelta) -> DateTime<Utc> {
    at.checked_sub_signed(delta).unwrap_or(DateTime::<Utc>::MIN_UTC)
}

impl Consumer {
    fn new(name: &str, declared: Option<&ServiceTopology>, store: Option<&ConsumerStore<'_>>) -> Self {
        let declared_types: BTreeSet<String> =
            declared.iter().flat_map(|service| &service.routes).map(|route| pattern::key(&route.consumes)).collect();
        let recorded = store.map(|store| store.types(name)).filter(|types| !types.is_empty());
        let handler = |kind: &String| {
            // the topology may be older than the deployed release
            let declared = declared.filter(|_| declared_types.contains(kind) || kind == SAGA_NOTICE);
            let topics = declared.map(|service| service.topics().into_iter().collect());
            let mut subscriptions = declared.iter().flat_map(|service| &service.routes).map(|route| &route.consumes);
            let topic = subscriptions.find(|of| pattern::key(of) == *kind).map(|of| &*of.topic);
            (kind.clone(), Handler { since: store.and_then(|store| store.first_handled(name, kind, topic)), topics })
        };
        let mut handlers: BTreeMap<_, _> = recorded.as_ref().unwrap_or(&declared_types).iter().map(handler).collect();
        // a type that a pattern has replaced keeps the date of its own first handler
        for kind in store.into_iter().flat_map(|store| store.releases_of(name)).flat_map(|release| &release.types) {
            let patterns = handlers.keys().filter(|key| pattern::covers(key, None, kind));
            let topics: BTreeSet<_> = patterns.filter_map(|key| Some(key.rsplit_once('=')?.1.to_owned())).collect();
            if !topics.is_empty() && !handlers.contains_key(kind) {
                handlers.insert(kind.clone(), Handler { topics: Some(topics), ..handler(kind).1 });
            }
        }
        Self {
            name: name.to_owned(),
            store: store.map(|store| store.index),
            horizon: store.map_or(DateTime::<Utc>::MIN_UTC, ConsumerStore::horizon),
            handlers,
            starts: Vec::new(),
            unanswered: BTreeSet::new(),
            commands: BTreeSet::new(),
            also_listened: BTreeSet::new(),
            skipped: BTreeSet::new(),
            skip_ends: Vec::new(),
            identified_by_payload: BTreeSet::new(),
        }
    }

    /// A consumer that receives nothing.
    pub fn retired(name: &str) -> Self {
        Self::new(name, None, None)
    }

    /// Adds its own start times among those of its store. A handler is then expected to have all events from that time on.
    pub fn add_starts(&mut self, starts: &[TypeStart]) {
        for start in starts.iter().filter(|start| start.consumer == self.name) {
            if let Some(handler) = self.handlers.get_mut(&start.subscription) {
                handler.since = Some(start.at);
                self.starts.push(start.clone());
            }
        }
    }

    /// Stops expecting the types that an operator has told it to skip.
    pub fn add_skips(&mut self, releases: &[StoredRelease]) {
        self.skipped.extend(Releases::of(releases, &self.name).skipped().cloned());
    }

    /// Stops expecting the commands that it has answered, and that nothing needs any more. A replay could not deliver them.
    pub fn add_obsolete(&mut self, commands: &BTreeSet<&str>) {
        self.skipped.extend(self.commands.iter().filter(|kind| commands.contains(kind.as_str())).cloned());
    }

    /// Adds the formats of its store.
    pub fn add_formats(&mut self, formats: &crate::event::format::Formats) {
        let by_payload = formats.iter().filter(|(_, format)| format.has_id_in_payload());
        self.identified_by_payload.extend(by_payload.map(|(topic, _)| topic.clone()));
    }

    /// Adds its own ends of skips among those of its store.
    pub fn add_skip_ends(&mut self, ends: &[SkipEnd]) {
        self.skip_ends.extend(ends.iter().filter(|end| end.consumer == self.name).cloned());
    }

    /// Whether it took this command over after `time`. It would not execute a replay.
    pub(super) fn took_over_after(&self, kind: &str, time: DateTime<Utc>) -> bool {
        self.commands.contains(kind)
            && self.skip_ends.iter().any(|end| end.kind == kind && time.timestamp_millis() < end.millis)
    }

    /// Whether it is or was a participant of a saga.
    pub fn is_participant(&self) -> bool {
        !self.commands.is_empty()
    }

    /// Adds a command if it has answered it. If it has also listened to it, its inbox proves no execution.
    pub fn add_command(&mut self, routing: &Routing, releases: &[StoredRelease], asks: &CommandType) {
        if has_answered(routing, releases, &self.name, asks) {
            let is_listener = has_listened(releases, &self.name, &asks.command.name);
            let commands = if is_listener { &mut self.also_listened } else { &mut self.commands };
            commands.insert(asks.command.name.clone());
        }
    }

    /// Whether it answers or has answered this command.
    pub(super) fn may_have_executed(&self, kind: &str) -> bool {
        self.commands.contains(kind) || self.also_listened.contains(kind)
    }

    /// Expects a command that it answered from `since` on, and no longer does. One that it has only stored is missing, too.
    pub fn add_unanswered(&mut self, command: &str, since: Option<DateTime<Utc>>) {
        self.handlers.insert(command.to_owned(), Handler { since, topics: None });
        self.unanswered.insert(command.to_owned());
    }

    /// Whether a start time skips an event. As in the consumer, an exact subscription decides, or else the longest pattern.
    pub(super) fn starts_after(&self, kind: &str, topic: &str, time: DateTime<Utc>) -> bool {
        let keys = self.handlers.keys().filter(|key| pattern::covers(key, Some(topic), kind));
        let key = keys.max_by_key(|key| (*key == kind, key.len()));
        self.starts.iter().any(|start| Some(&start.subscription) == key && start.excludes(time))
    }

    fn handlers_of(&self, kind: &str, topic: &str) -> impl Iterator<Item = &Handler> {
        self.handlers.iter().filter(move |(key, _)| pattern::covers(key, Some(topic), kind)).map(|(_, handler)| handler)
    }

    /// Whether it handles this type on this topic.
    pub(super) fn receives(&self, kind: &str, topic: &str) -> bool {
        let reads = |handler: &Handler| handler.topics.as_ref().is_none_or(|topics| topics.contains(topic));
        !self.skipped.contains(kind) && self.handlers_of(kind, topic).any(reads)
    }

    /// Whether it got its handler for this type only after `at`.
    pub(super) fn lacked_handler(&self, kind: &str, topic: &str, at: DateTime<Utc>) -> bool {
        self.handlers_of(kind, topic).map(|handler| handler.since).min().flatten().is_some_and(|since| at < since)
    }
}
