//! Events of one type on several topics, of which some have a format. That happens when a type moves, and behind a mirror or a filter.
//!
//! An event that is not on its handler's topic becomes a dead letter, and none is skipped without the user's setting. The letter is
//! stale, because the handler's topic may have had newer events of its key, or a copy that cannot be recognised.
//!
//! Unchanged copies are recognised in two ways. An event of malote's outbox takes the identity that it would have on the handler's
//! topic, so all its copies meet in one inbox row. And each CloudEvent has its identities on the other topics as [aliases](super::aliases).

use crate::{
    consumer::{Consumer, execute::HandlerError, message::RoutedMessage},
    lock::lock,
};
use malote_core::{
    Class, Delivery, Envelope, RecordFormat, ServiceStore,
    internal::{
        formats::{Formats, cloud_event_type, forwarded_from, map_as_on, stored_formats},
        routing::Activity,
    },
    saga::Address,
    wire,
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::ControlFlow,
};

/// Where a consumer has received its types. It is empty if the consumer has never had a format.
#[derive(Default)]
pub(super) struct History {
    /// Also those of topics that it no longer consumes.
    formats: Formats,
    topics_by_type: HashMap<String, Vec<String>>,
}

impl History {
    pub(super) fn has_formats(&self) -> bool {
        !self.formats.is_empty()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) async fn read_history(&self) -> ControlFlow<(), History> {
        let service = &self.service;
        let formats = self.retry_statement(|| Box::pin(stored_formats(&service.store, Some(&service.name)))).await?;
        let mut history = History { formats, ..History::default() };
        if history.has_formats()
            && let Some(store) = service.store.internal()
        {
            for row in self.retry_statement(|| store.routing()).await?.traffic {
                if row.activity == Activity::Received && row.service == *service.name {
                    history.topics_by_type.entry(row.event.name).or_default().push(row.event.topic);
                }
            }
        }
        ControlFlow::Continue(history)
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
        let mut topics =
            BTreeSet::from_iter(history.topics_by_type.get(kind).into_iter().flatten().map(String::as_str));
        // the history lacks a topic on which the type has first appeared since this partition started
        topics.extend(
            forwarded_from(record).filter(|origin| self.other_topic_of_handler(formats, origin, kind).is_some()),
        );
        match home {
            Some(home) => topics.extend([home, &place.topic]),
            None => topics.retain(|topic| *topic != place.topic),
        }
        let format_of = |topic: &str| formats.get(topic).or(history.formats.get(topic));
        let mut records = Vec::from_iter(
            topics.into_iter().filter_map(|topic| map_as_on(topic, format_of(topic), place, record, kind)),
        );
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
        let why = format!(
            "{kind} is subscribed on the topic {home}, but this event is on {topic}. It counts as stale, because {home} may have had \
             newer events of its key, or a copy of it. If its effect is missing, redrive it with --force-stale. To skip further such \
             events, map {kind} to itself in `types` of the topic {topic}"
        );
        matches!(Address::of(event), Ok(None))
            .then(|| HandlerError { is_stale: true, ..HandlerError::new(Class::Final, &why) })
    }
}
