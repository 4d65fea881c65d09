//! Events of one type on several topics, of which some have a format. That happens when a type moves, and behind a mirror or a filter.
//!
//! Only one case is exact: an event of malote's outbox and its unchanged copies share one identity, if the original's topic is
//! or was consumed. Other CloudEvents have their
//! identities on the other topics as [aliases](super::aliases), which miss a copy that is being handled at the same time. So the two
//! situations in which an event could be repeated or lost go to an operator:
//!
//! - An event that is not on its handler's topic becomes a dead letter, whose redrive must be forced.
//! - A handler that has moved to another topic opens an incident.

use crate::{
    consumer::{Consumer, execute::HandlerError, message::RoutedMessage},
    lock::lock,
};
use malote_core::{
    Class, Delivery, Envelope, EventType, RecordFormat, ServiceStore,
    internal::{
        Incident, IncidentKind,
        formats::{Formats, cloud_event_type, forwarded_from, map_as_on},
        routing::{Activity, Routing},
    },
    saga::Address,
    wire,
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::ControlFlow,
};

/// The topics on which a consumer may have received each type. It is empty if the consumer has never had a format.
#[derive(Default)]
pub(super) struct History(HashMap<String, BTreeSet<String>>);

impl History {
    pub(super) fn has_topic(&self, topic: &str) -> bool {
        self.0.values().any(|topics| topics.contains(topic))
    }

    pub(super) fn has_on_other_topic(&self, kind: &str, topic: &str) -> bool {
        self.0.get(kind).is_some_and(|topics| topics.iter().any(|other| other != topic))
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) async fn read_history(&self, formats: &Formats) -> ControlFlow<(), History> {
        let routing = self.read_routing(formats).await?;
        let traffic = routing.traffic.iter().filter(|row| row.service == *self.service.name);
        let received = traffic.filter(|row| row.activity == Activity::Received).map(|row| &row.event);
        let mut history = History::default();
        // a process that was killed may not have stored its traffic, but it has stored its declaration
        for event in received.chain(self.recent_subscriptions(&routing)) {
            history.0.entry(event.name.clone()).or_default().insert(event.topic.clone());
        }
        ControlFlow::Continue(history)
    }

    /// Opens an incident for each handler that a recent release had on another topic, if either topic has a format.
    pub(super) async fn report_moved_handlers(&self) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        let formats = self.read_formats().await?;
        let routing = self.read_routing(&formats).await?;
        for EventType { name, topic: before, .. } in self.recent_subscriptions(&routing) {
            if let Some(now) = self.other_topic_of_handler(&formats, before, name) {
                let detail = format!("the handler of {name} has moved from the topic {before} to {now}");
                let incident = Incident::new(IncidentKind::HandlerMoved, &self.service.name, detail);
                self.retry_statement(|| store.record_incident(&incident)).await?;
            }
        }
        ControlFlow::Continue(())
    }

    /// Reads nothing if the consumer has no formats.
    async fn read_routing(&self, formats: &Formats) -> ControlFlow<(), Routing> {
        match self.service.store.internal() {
            Some(store) if !formats.is_empty() => self.retry_statement(|| store.routing()).await,
            _ => ControlFlow::Continue(Routing::default()),
        }
    }

    /// Those of the releases that still run, or that ran until the current one was deployed.
    fn recent_subscriptions<'r>(&self, routing: &'r Routing) -> Vec<&'r EventType> {
        let declarations = routing.declared().filter(|declaration| declaration.service() == &*self.service.name);
        declarations.flat_map(|declaration| declaration.subscriptions()).collect()
    }

    /// The events as which the consumer may have received this record, whose type is `kind`, on other topics or before a format.
    pub(super) fn on_other_topics(
        &self,
        history: &History,
        formats: &Formats,
        Delivery { place, record }: &Delivery,
        kind: &str,
    ) -> Vec<Envelope> {
        let home = self.other_topic_of_handler(formats, &place.topic, kind);
        let mut topics = BTreeSet::from_iter(history.0.get(kind).into_iter().flatten().map(String::as_str));
        topics.extend(home);
        match forwarded_from(record) {
            Some(origin) if !self.is_known_as_other_type(history, formats, place, record, kind) => {
                // it may have the identity of its original now, and another relay's record has the one of this topic
                topics.extend([origin, &place.topic]);
            }
            Some(origin) => topics.retain(|topic| *topic != origin && *topic != place.topic),
            None => topics.retain(|topic| *topic != place.topic),
        }
        let map_on = |topic| map_as_on(topic, formats.get(topic), place, record, kind);
        let mut records = Vec::from_iter(topics.into_iter().filter_map(map_on));
        if home.is_some() && cloud_event_type(record) == Some(kind) {
            // as before there were formats
            records.extend(map_as_on(&place.topic, None, place, record, kind));
        }
        records.iter().filter_map(|record| wire::decode(&place.topic, record).ok()).collect()
    }

    /// The topic of a type's handler, if that is another one, and either topic has a format.
    pub(super) fn other_topic_of_handler(&self, formats: &Formats, topic: &str, kind: &str) -> Option<&str> {
        let mut consumed = self.service.topology().routes.iter().map(|route| &route.consumes);
        let home = consumed.find(|of| of.name == kind && of.topic != topic)?.topic.as_str();
        let has_format = |topic: &str| {
            formats.get(topic).or(self.service.formats.get(topic)).is_some_and(RecordFormat::reads_plain_records)
        };
        (has_format(topic) || has_format(home)).then_some(home)
    }

    /// The failure of an event that is not on its handler's topic. Its type may have moved, or it may be the input of a program that
    /// writes that topic, so both a delivery and a skip could be wrong. A forced redrive delivers it.
    pub(in crate::consumer) fn is_on_other_topic(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        let formats = lock(&self.formats.stored).clone();
        if (formats.is_empty() && self.service.formats.is_empty()) || message.is_redriven() {
            return None;
        }
        let event @ Envelope { topic, kind, .. } = message.envelope()?;
        let home = self.other_topic_of_handler(&formats, topic, kind)?;
        if !matches!(Address::of(event), Ok(None)) {
            return None;
        }
        let why = format!(
            "{kind} is subscribed on the topic {home}, but this event is on {topic}. If its effect is missing, redrive it with \
             --force-stale, and otherwise discard it. If {home} gets all such events that you need, skip further ones by mapping {kind} \
             to itself in `types` of the topic {topic}"
        );
        Some(HandlerError { is_on_other_topic: true, ..HandlerError::new(Class::Final, &why) })
    }
}
