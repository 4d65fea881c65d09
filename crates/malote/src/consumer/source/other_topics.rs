//! Events of one type on several topics, of which some have a format. That happens when a type moves, and behind a mirror or a filter.
//!
//! An event and its unchanged copies take effect at most once, and none is skipped without the user's setting. An event that is not on
//! its handler's topic becomes a dead letter, under the identity that it would have there. And each event is compared with its
//! identities on the topics from which the consumer has received its type before.

use crate::{
    consumer::{Consumer, execute::HandlerError, message::RoutedMessage},
    lock::lock,
};
use malote_core::{
    Class, Delivery, Envelope, RawRecord, RecordFormat, ServiceStore,
    internal::{
        formats::{Formats, cloud_event_type, map_as_on, stored_formats},
        routing::Activity,
    },
    saga::Address,
};
use std::{collections::HashMap, ops::ControlFlow};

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

    /// The records as which the consumer may have received this event, whose type is `kind`, apart from the one that it is mapped to.
    pub(super) fn on_other_topics(
        &self,
        history: &History,
        formats: &Formats,
        Delivery { place, record }: &Delivery,
        kind: &str,
    ) -> Vec<RawRecord> {
        let home = self.other_topic_of_handler(formats, &place.topic, kind);
        let mapped_on = home.unwrap_or(&place.topic);
        let earlier = history.topics_by_type.get(kind).into_iter().flatten();
        let topics = earlier.chain([&place.topic]).filter(|topic| *topic != mapped_on);
        let format_of = |topic: &str| formats.get(topic).or(history.formats.get(topic));
        let mut records =
            Vec::from_iter(topics.filter_map(|topic| map_as_on(topic, format_of(topic), place, record, kind)));
        if home.is_some() && cloud_event_type(record) == Some(kind) {
            // as before there were formats
            records.extend(map_as_on(&place.topic, None, place, record, kind));
        }
        records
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
    /// writes that topic, so both a delivery and a skip could be wrong. A redrive delivers it.
    pub(in crate::consumer) fn is_on_other_topic(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        let formats = lock(&self.formats.stored).clone();
        if (formats.is_empty() && self.service.formats.is_empty()) || message.is_redriven() {
            return None;
        }
        let event @ Envelope { topic, kind, .. } = message.envelope()?;
        let home = self.other_topic_of_handler(&formats, topic, kind)?;
        let why = format!(
            "{kind} is subscribed on the topic {home}, but this event is on {topic}. Redrive it unless its effect is there already, as \
             after a rebuild or from a second relay. To skip further such events, map {kind} to itself in `types` of the topic {topic}"
        );
        matches!(Address::of(event), Ok(None)).then(|| HandlerError::new(Class::Final, &why))
    }
}
