//! Decides whether a consumer that does not receive an event was meant to.

use super::{
    Activity, Declaration, Routing, Traffic, is_reserved,
    similarity::{almost_matches, is_misspelling, is_past_tense, is_version},
};
use crate::event::{
    EventType,
    pattern::{self, is_pattern},
};
use std::time::Duration;

/// A version counts as replaced if another is still published this much later.
const REPLACED_AFTER: Duration = Duration::from_secs(300);
/// A topic is busy from this many events on.
const BUSY: u64 = 10;

/// The declarations and the traffic of all databases that were read.
#[derive(Default)]
pub struct System<'a> {
    stores: Vec<&'a Routing>,
    pub(crate) subscribers: Vec<Subscriber<'a>>,
}

/// A service, with all its current declarations.
pub(crate) struct Subscriber<'a> {
    /// The index of its database.
    pub store: usize,
    pub latest: &'a Declaration,
    declarations: Vec<&'a Declaration>,
    traffic: Vec<&'a Traffic>,
    /// Subscriptions that no service declares to emit, each with the age of its last event.
    unsourced: Vec<(&'a EventType, Option<Duration>)>,
}

/// A subscription that was probably meant to include an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Mismatch<'a> {
    pub subscription: &'a EventType,
    pub cause: Cause,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    /// See [`Declaration::undelivered`].
    Undelivered,
    /// The event is on another topic.
    Topic { is_certain: bool },
    /// The subscription names the event's topic instead of its type.
    TopicAsType,
    /// It is a misspelling or another version of the event's type.
    Type,
    /// Many events of the topic are skipped, and its publisher declares no such type.
    NoPublisher,
    /// Many are skipped, but the subscribed type may just be rare or new.
    Unknown,
}

impl<'a> System<'a> {
    /// Combines these databases.
    pub fn new(stores: impl IntoIterator<Item = &'a Routing>) -> Self {
        let mut system = Self { stores: stores.into_iter().collect(), subscribers: Vec::new() };
        let services = system.stores.iter().enumerate().flat_map(|(store, of)| of.latest().map(move |of| (store, of)));
        system.subscribers = services.map(|(store, latest)| system.subscriber(store, latest)).collect();
        system
    }

    fn subscriber(&self, store: usize, latest: &'a Declaration) -> Subscriber<'a> {
        let routing = self.stores[store];
        let declarations = routing.declared().filter(|of| of.service() == latest.service()).collect();
        let traffic = routing.traffic.iter().filter(|row| row.service == latest.service()).collect();
        let subscriber = Subscriber { store, latest, declarations, traffic, unsourced: Vec::new() };
        let unsourced = subscriber.subscriptions().filter_map(|subscription| {
            let matches = |event: &EventType| pattern::matches(&subscription.name, &event.name);
            let published = self.traffic(Activity::Published).filter(|row| matches(&row.event));
            let ages = published.chain(subscriber.received(subscription)).map(|row| row.last);
            (!self.emitted().any(matches)).then(|| (subscription, ages.min()))
        });
        Subscriber { unsourced: unsourced.collect(), ..subscriber }
    }

    pub(crate) fn traffic(&self, activity: Activity) -> impl Iterator<Item = &'a Traffic> {
        self.stores.iter().flat_map(|store| &store.traffic).filter(move |row| row.activity == activity)
    }

    fn emitted(&self) -> impl Iterator<Item = &'a EventType> {
        self.stores.iter().flat_map(|store| store.emitted())
    }

    /// The rows that show that an event was on its topic.
    fn sightings(&self, event: &EventType) -> impl Iterator<Item = &'a Traffic> {
        let all = self.stores.iter().flat_map(|store| &store.traffic);
        all.filter(move |row| row.event == *event && row.activity != Activity::Replayed)
    }

    /// Returns why a consumer misses an event; `None` if it receives it, or rightly ignores it.
    pub(crate) fn mismatch(&self, consumer: &Subscriber<'a>, event: &EventType) -> Option<Mismatch<'a>> {
        if is_reserved(event) || consumer.handles(event) {
            return None;
        }
        let matches = |of: &&EventType| pattern::matches(&of.name, &event.name);
        let undelivered = consumer.latest.all_undelivered().filter(matches).filter(|of| of.topic == event.topic);
        let undelivered = undelivered.map(|of| (of, Some(Cause::Undelivered)));
        let topics = consumer.subscriptions().filter(matches).map(|of| (of, self.wrong_topic(consumer, of, event)));
        let types = consumer.unsourced.iter().map(|(of, last)| (*of, self.wrong_type(consumer, of, *last, event)));
        let all = undelivered.chain(topics).chain(types);
        all.filter_map(|(subscription, cause)| Some(Mismatch { subscription, cause: cause? })).min_by_key(|of| of.cause)
    }

    /// One type may use several topics on purpose, such as one for each region.
    fn wrong_topic(&self, consumer: &Subscriber<'a>, subscription: &EventType, event: &EventType) -> Option<Cause> {
        let (is_default, is_misspelt) = (event.topic == event.name, is_misspelling(&subscription.topic, &event.topic));
        let is_declared = |event| self.emitted().any(|declared| declared == event);
        if is_pattern(&subscription.name) {
            let is_used = consumer.received(subscription).next().is_some()
                || self.emitted().any(|declared| declared.topic == subscription.topic);
            let is_suspect = is_misspelt || (is_default && subscription.name != "*");
            return (is_suspect && !is_used).then_some(Cause::Topic { is_certain: false });
        }
        let overlaps = |own: &Traffic| self.sightings(event).any(|row| own.last <= row.first && own.first >= row.last);
        let uses_both = self.sightings(subscription).any(overlaps);
        let has_reader = self.subscribers.iter().any(|other| other.handles(event));
        let is_forwarded = consumer.received(subscription).next().is_some()
            && consumer.declarations.iter().flat_map(|of| of.emitted()).any(|own| own == event);
        // a replaced declaration that only lacked the topic shows no purpose
        let mut latest = self.stores.iter().flat_map(|store| store.latest()).flat_map(Declaration::emitted);
        let is_meant = if is_default { latest.any(|declared| declared == event) } else { is_declared(event) };
        // two versions of a saga declare two topics, but each command needs a reader
        let is_meant =
            is_meant && !self.stores.iter().flat_map(|store| store.declared()).any(|of| of.is_of_saga(event));
        if is_forwarded || ((is_meant || has_reader) && (is_declared(subscription) || uses_both)) {
            return None;
        }
        let is_evident = is_default || is_misspelt || subscription.topic == event.name;
        let is_stray = !has_reader && (is_declared(subscription) || !uses_both);
        Some(Cause::Topic { is_certain: is_evident || is_stray })
    }

    /// `last` is the age of the subscription's last event.
    fn wrong_type(
        &self,
        consumer: &Subscriber<'a>,
        subscription: &EventType,
        last: Option<Duration>,
        event: &EventType,
    ) -> Option<Cause> {
        if pattern::matches(&subscription.name, &event.name) {
            return None;
        }
        // a command and its reply often differ in one letter
        let is_own = || consumer.declarations.iter().flat_map(|of| of.emitted()).any(|own| own == event);
        if is_past_tense(&subscription.name, &event.name) && is_own() {
            return None;
        }
        if last.is_none() && almost_matches(&subscription.name, &event.name) {
            return Some(Cause::Type);
        }
        if is_version(&subscription.name, &event.name) {
            return self.replaces_all_versions(consumer, event).then_some(Cause::Type);
        }
        if last.is_some() || subscription.topic != event.topic {
            return None;
        }
        let is_declared = || self.emitted().any(|declared| declared.topic == event.topic);
        let Some(skipped) = consumer.skipped_entirely(&event.topic) else {
            // consumers are deployed first, so a single type may be ahead of its publisher
            let cause = if is_pattern(&subscription.name) { Cause::NoPublisher } else { Cause::Unknown };
            return (consumer.skipped(&event.topic) >= BUSY && is_declared()).then_some(cause);
        };
        match subscription.name == event.topic {
            true => Some(Cause::TopicAsType),
            false => (skipped >= BUSY).then(|| if is_declared() { Cause::NoPublisher } else { Cause::Unknown }),
        }
    }

    /// Whether no version that the consumer handles is published beside this one.
    fn replaces_all_versions(&self, consumer: &Subscriber<'a>, event: &EventType) -> bool {
        let age = self.sightings(event).map(|row| row.last).min().unwrap_or(Duration::MAX);
        let has_ended = |last: &Option<Duration>| last.is_none_or(|last| last.saturating_sub(age) > REPLACED_AFTER);
        let mut versions = consumer.subscriptions().filter(|of| is_version(&of.name, &event.name));
        versions.all(|version| consumer.unsourced.iter().any(|(of, last)| *of == version && has_ended(last)))
    }

    /// Whether events on the wrong topic are past: they were replayed to the right one, or the consumer read that topic at the time.
    pub(crate) fn is_rerouted(&self, consumer: &Subscriber<'a>, subscription: &EventType, wrong: &Traffic) -> bool {
        let is_right = |row: &&Traffic| row.event.name == wrong.event.name && row.event.topic == subscription.topic;
        // each database is read at another moment
        let was_read = |row: &Traffic| row.event == wrong.event && row.last.saturating_sub(wrong.last).as_secs() < 10;
        self.traffic(Activity::Replayed).filter(is_right).any(|row| row.last < wrong.last)
            || consumer.traffic(Activity::Received).any(was_read)
    }
}

impl<'a> Subscriber<'a> {
    pub fn name(&self) -> &'a str {
        self.latest.service()
    }

    pub fn handles(&self, event: &EventType) -> bool {
        self.declarations.iter().any(|declaration| declaration.handles(event))
    }

    pub fn traffic(&self, activity: Activity) -> impl Iterator<Item = &'a Traffic> {
        self.traffic.iter().copied().filter(move |row| row.activity == activity)
    }

    fn subscriptions(&self) -> impl Iterator<Item = &'a EventType> {
        self.declarations.iter().flat_map(|declaration| declaration.subscriptions())
    }

    fn received(&self, subscription: &EventType) -> impl Iterator<Item = &'a Traffic> {
        let key = pattern::key(subscription);
        self.traffic(Activity::Received)
            .chain(self.traffic(Activity::Excluded))
            .filter(move |row| pattern::covers(&key, Some(&row.event.topic), &row.event.name))
    }

    /// The number of events that it has skipped on a topic, unless it handles any of that topic's events.
    fn skipped_entirely(&self, topic: &str) -> Option<u64> {
        let on_topic = |activity| self.traffic(activity).filter(move |row| row.event.topic == topic);
        let mut seen = on_topic(Activity::Received).chain(on_topic(Activity::Skipped));
        let has_matched = self.subscriptions().any(|of| of.topic == topic && self.received(of).next().is_some());
        let handles_any = has_matched || seen.any(|row| self.handles(&row.event));
        (!handles_any).then(|| self.skipped(topic))
    }

    fn skipped(&self, topic: &str) -> u64 {
        self.traffic(Activity::Skipped).filter(|row| row.event.topic == topic).map(|row| row.events).sum()
    }
}

impl Mismatch<'_> {
    /// Describes the mistake in one sentence.
    pub fn describe(&self, consumer: &str, event: &EventType) -> String {
        let (EventType { name: subscribed, topic: read }, EventType { name, topic }) = (self.subscription, event);
        match self.cause {
            Cause::Undelivered => format!("{consumer} declares {name}, but its sidecar does not deliver it"),
            Cause::Topic { .. } => format!("{name} is published on topic {topic}, but {consumer} reads it from {read}"),
            _ => format!("the subscription of {consumer} to {subscribed} matches nothing: topic {topic} has {name}"),
        }
    }
}
