//! Reports messages of a type that the service once handled, and now skips.
//!
//! Other skipped types are meant for other consumers of the topic. A release may be forgotten, so each type is
//! also stored as a setting, which stays.

use super::{Consumer, message::RoutedMessage};
use malote_core::{
    ServiceStore, StoreError,
    internal::{pattern, routing::StoredRelease},
};
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// How often the skipped messages of one type are logged.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// The types that the service has handled, and when each was last logged as skipped.
#[derive(Default)]
pub(super) struct FormerTypes(Mutex<HashMap<String, Option<Instant>>>);

impl FormerTypes {
    fn known(&self) -> MutexGuard<'_, HashMap<String, Option<Instant>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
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

    /// Counts and logs a message that no release handles, if one did.
    pub(super) fn report_skipped(&self, message: &RoutedMessage<'_, S>) {
        let mut known = self.former_types.known();
        let (service, topic, Some(kind)) = (&self.service.name, &message.lane.topic, message.unhandled()) else {
            return;
        };
        let Some((kind, logged)) = known.iter_mut().find(|(key, _)| pattern::covers(key, Some(topic), kind)) else {
            return;
        };
        let labels = [("consumer", service.to_string()), ("type", kind.to_owned())];
        metrics::counter!("malote_skipped_messages_total", &labels).increment(1);
        if super::releases::is_due(logged, LOG_INTERVAL) {
            tracing::warn!(
                %service, r#type = kind, %topic, id = message.message_ref(),
                "skipping messages of a type that this service no longer handles; to handle them, add a handler or a \
                 conversion, and replay them"
            );
        }
    }
}
