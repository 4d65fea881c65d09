//! Skips the events that the inbox knows under an *alias*, which is another identity than the one that they have now.
//!
//! An event has an alias if it may have arrived before its topic had a format, or on another topic. An alias is only looked up, and
//! never written. So the records of an event that are in flight together get the same identity, whatever the inbox holds meanwhile.

use crate::consumer::{Consumer, message::RoutedMessage};
use malote_core::{
    Envelope, RecordOffset, ServiceStore, Store,
    inbox::{Arrival, Identity},
};
use std::{collections::HashMap, ops::ControlFlow};

impl<S: Store> RoutedMessage<'_, S> {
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
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        let aliases = messages.iter().flat_map(|message| &message.aliases);
        let rows = Vec::from_iter(aliases.flat_map(|alias| Arrival::of(alias).places()));
        if rows.is_empty() {
            return ControlFlow::Continue(());
        }
        let entries = self.retry_statement(|| store.inbox_entries(&self.service.name, &rows)).await?;
        let entries: HashMap<_, _> = entries.into_iter().map(|entry| (entry.row, entry)).collect();
        let is_known = |alias: &Envelope| {
            let source = Identity::of(alias).source;
            Arrival::of(alias).places().iter().filter_map(|row| entries.get(row)).any(|entry| entry.is_from(&source))
        };
        let duplicates = metrics::counter!("malote_duplicates_total", "consumer" => self.service.name.clone());
        for message in messages.extract_if(.., |message| message.aliases.iter().any(is_known)) {
            duplicates.increment(1);
            ignored.extend(message.offset().cloned());
        }
        ControlFlow::Continue(())
    }
}
