//! Skips the events that the inbox knows under an *alias*, which is another identity than the one that they have now.
//!
//! An event has an alias if it may have arrived before its topic had a format, or on another topic. An alias is only looked up, and
//! never written. So the records of an event that are in flight together get the same identity, whatever the inbox holds meanwhile.

use crate::consumer::{Consumer, message::RoutedMessage};
use malote_core::{
    Admission, Envelope, RecordOffset, ServiceStore, Store,
    inbox::{Arrival, DISCARDED, DONE, Identity},
    internal::{InboxEntry, operator::Operator},
};
use std::{collections::HashMap, ops::ControlFlow};

/// The existing rows of some events.
struct InboxRows(HashMap<Admission, InboxEntry>);

impl InboxRows {
    fn rows_of(&self, event: &Envelope) -> Vec<&InboxEntry> {
        let source = Identity::of(event).source;
        let rows = Arrival::of(event).places().into_iter().filter_map(|row| self.0.get(&row));
        rows.filter(|entry| entry.is_from(&source)).collect()
    }

    /// An event can have two rows, of which only one changes its state.
    fn was_handled(&self, event: &Envelope) -> bool {
        let rows = self.rows_of(event);
        !rows.is_empty() && rows.iter().all(|entry| entry.state == DONE)
    }
}

impl<S: Store> RoutedMessage<'_, S> {
    /// Its event and that event's aliases.
    pub(super) fn identities(&self) -> impl Iterator<Item = &Envelope> {
        self.envelope().into_iter().chain(&self.aliases)
    }

    /// Keeps those of `events` whose identity is not its own.
    pub(super) fn set_aliases(&mut self, mut events: Vec<Envelope>) {
        if let Some(own) = self.envelope() {
            events.retain(|event| event.id != own.id || event.source != own.source);
            self.aliases = events;
        }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Moves those messages to `ignored`. Call it after a rebuild has deleted the inbox rows of the events that it repeats.
    pub(super) async fn skip_known_aliases(
        &self,
        messages: &mut Vec<RoutedMessage<'_, S>>,
        ignored: &mut Vec<RecordOffset>,
    ) -> ControlFlow<()> {
        let inbox = self.look_up(messages.iter().flat_map(|message| &message.aliases).collect()).await?;
        if inbox.0.is_empty() {
            return ControlFlow::Continue(());
        }
        let is_known = |alias: &Envelope| !inbox.rows_of(alias).is_empty();
        let duplicates = metrics::counter!("malote_duplicates_total", "consumer" => self.service.name.clone());
        for message in messages.extract_if(.., |message| message.aliases.iter().any(is_known)) {
            duplicates.increment(1);
            ignored.extend(message.offset().cloned());
        }
        ControlFlow::Continue(())
    }

    /// Prepares the rebuild of these messages. An operator may have discarded an event's dead letter because the event was handled
    /// under another identity. The discarded row would keep it out of the rebuild, so that row is deleted.
    pub(super) async fn reopen_discarded_copies(
        &self,
        operator: Operator<'_>,
        messages: &[&RoutedMessage<'_, S>],
    ) -> ControlFlow<()> {
        let with_aliases = Vec::from_iter(messages.iter().filter(|message| !message.aliases.is_empty()));
        let inbox = self.look_up(with_aliases.iter().flat_map(|message| message.identities()).collect()).await?;
        for message in with_aliases {
            if !message.identities().any(|event| inbox.was_handled(event)) {
                continue;
            }
            let rows = message.identities().flat_map(|event| inbox.rows_of(event));
            for entry in Vec::from_iter(rows.filter(|entry| entry.state == DISCARDED)) {
                self.retry_statement(|| Box::pin(operator.reopen_discarded(&self.service.name, entry.row.event_id)))
                    .await?;
            }
        }
        ControlFlow::Continue(())
    }

    async fn look_up(&self, events: Vec<&Envelope>) -> ControlFlow<(), InboxRows> {
        let rows = Vec::from_iter(events.into_iter().flat_map(|event| Arrival::of(event).places()));
        let entries = match self.service.store.internal() {
            Some(store) if !rows.is_empty() => {
                self.retry_statement(|| store.inbox_entries(&self.service.name, &rows)).await?
            }
            _ => Vec::new(),
        };
        ControlFlow::Continue(InboxRows(entries.into_iter().map(|entry| (entry.row, entry)).collect()))
    }
}
