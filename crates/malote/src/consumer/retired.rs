//! Reports messages of a type that the service once handled, and now skips.
//!
//! Other skipped types are meant for other consumers of the topic. A release may be forgotten, so each type is
//! also stored as a setting, which stays.

use super::{Consumer, execute::ExecutionError, message::RoutedMessage};
use malote_core::{
    EventType, ServiceStore, StoreError,
    internal::{
        operator::Operator,
        pattern,
        routing::{MissedType, StoredRelease},
    },
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::ControlFlow,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// How often the skipped messages of one type are logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// How many types a process counts separately. A pattern may match types that contain IDs.
const MAX_COUNTED_TYPES: usize = 1000;

#[derive(Default)]
pub(super) struct FormerTypes {
    /// The types and patterns that the service has handled, and when each was last logged as skipped.
    known: Mutex<HashMap<String, Option<Instant>>>,
    /// The skipped types that have their own count.
    counted: Mutex<BTreeSet<String>>,
}

impl FormerTypes {
    fn known(&self) -> MutexGuard<'_, HashMap<String, Option<Instant>>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The name under which a skipped type of this former subscription is counted.
    fn counted_as(&self, kind: &str, subscription: &str) -> String {
        let mut counted = self.counted.lock().unwrap_or_else(PoisonError::into_inner);
        if counted.len() < MAX_COUNTED_TYPES {
            counted.insert(kind.to_owned());
        }
        if counted.contains(kind) { kind.to_owned() } else { pattern::name(subscription).to_owned() }
    }

    pub(super) fn add(&self, releases: &[StoredRelease]) {
        let mut known = self.known();
        for kind in releases.iter().flat_map(|stored| stored.release.event_types()) {
            if !known.contains_key(kind) {
                known.insert(kind.to_owned(), None);
            }
        }
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Stores the types of all known releases, and loads those of forgotten ones.
    pub(super) async fn exchange_former_types(&self) -> Result<(), StoreError> {
        let (store, prefix) = (&self.service.store, format!("handled:{:?}:", &*self.service.name));
        let stored = store.settings(&prefix).await?;
        // the closing semicolon keeps one type's setting from being a prefix of another's
        let stored = stored.iter().filter_map(|(name, _)| name.strip_prefix(&prefix)?.strip_suffix(';'));
        let stored: BTreeSet<_> = stored.map(str::to_owned).collect();
        let new: Vec<_> = self.former_types.known().keys().filter(|kind| !stored.contains(*kind)).cloned().collect();
        self.former_types.known().extend(stored.into_iter().map(|kind| (kind, None)));
        for kind in new {
            let setting = (format!("{prefix}{kind};"), self.now().timestamp());
            store.keep_settings(&setting.0, std::slice::from_ref(&setting)).await?;
        }
        Ok(())
    }

    /// Reports those of these skipped messages that once had a handler. Their counts are stored before they are acknowledged. Breaks
    /// when it is stopped while the store is unavailable.
    pub(super) async fn report_skipped(&self, messages: &[RoutedMessage<'_, S>]) -> ControlFlow<()> {
        let mut missed: Vec<MissedType> = Vec::new();
        for message in messages {
            let Some(event) = self.log_skipped(message) else { continue };
            let Some(envelope) = message.envelope() else { continue };
            if self.is_unwanted(message) {
                continue;
            }
            let time = envelope.time.min(self.now());
            match missed.iter_mut().find(|known| known.event == event) {
                Some(known) => {
                    known.events += 1;
                    known.first = known.first.min(time);
                }
                None => missed.push(MissedType { event, events: 1, first: time }),
            }
        }
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        for missed in &missed {
            let add = async || Ok(Operator::new(store).add_missed_events(&self.service.name, missed).await?);
            self.retry_store(|| Box::pin(add())).await?;
        }
        ControlFlow::Continue(())
    }

    /// Opens an incident for each type of this process that another one has skipped.
    pub(super) async fn report_missed_types(&self) -> Result<(), ExecutionError> {
        let Some(store) = self.service.store.internal() else { return Ok(()) };
        let service = &self.service.name;
        for incident in Operator::new(store).report_missed_types(service, &self.service.types(), self.now()).await? {
            tracing::error!(%service, "{}", incident.detail);
        }
        Ok(())
    }

    /// Counts and logs a message that no release handles, if one did. Returns the type under which its count is stored.
    fn log_skipped(&self, message: &RoutedMessage<'_, S>) -> Option<EventType> {
        let kind = message.unhandled()?;
        let service = &self.service.name;
        let topic = &message.lane.topic;
        let mut known = self.former_types.known();
        let matching = known.iter_mut().filter(|(key, _)| pattern::covers(key, Some(topic), kind));
        let (key, logged) = matching.min_by_key(|(key, _)| (pattern::is_pattern(key), *key))?;
        let labels = [("consumer", service.to_string()), ("type", key.to_owned())];
        metrics::counter!("malote_skipped_messages_total", &labels).increment(1);
        if super::releases::is_due(logged, LOG_INTERVAL) {
            tracing::warn!(
                %service, r#type = key, %topic, id = message.message_ref(),
                "skipping messages of a type that this service no longer handles; to handle them, add a handler or a \
                 conversion, and replay them"
            );
        }
        Some(EventType { name: self.former_types.counted_as(kind, key), topic: topic.to_string() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_patterns_types_are_counted_separately_up_to_a_limit() {
        let former = FormerTypes::default();
        let counted_as = |n: usize| former.counted_as(&format!("order.{n}"), "order.*=orders");
        for n in 0..MAX_COUNTED_TYPES {
            assert_eq!(counted_as(n), format!("order.{n}"));
        }
        assert_eq!([counted_as(MAX_COUNTED_TYPES), counted_as(0)], ["order.*", "order.0"]);
    }
}
