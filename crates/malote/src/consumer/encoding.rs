//! Events with text that the database's encoding lacks.
//!
//! Inbox and lanes need an event's source and key. If either cannot be stored, the event gets a substitute for it, and becomes a
//! dead letter in the usual way. The record is stored as bytes, so a redrive sees the original.

use super::message::{Content, RoutedMessage};
use crate::context::ServiceContext;
use malote_core::{Envelope, Identity, ServiceStore};

impl<S: ServiceStore> RoutedMessage<'_, S> {
    /// Routes it to a dead letter if the store cannot hold its key or source.
    pub(super) fn check_encoding(&mut self, service: &ServiceContext<S>) {
        let Some((store, event)) = service.store.internal().zip(self.envelope()) else { return };
        let key = store.escaped_key(&event.key);
        // a long source is stored as a hash
        let source = store.escaped_text(&event.source).and_then(|_| store.escaped_text(&Identity::of(event).source));
        let attribute = match (&key, &source) {
            (None, None) => return,
            (Some(_), _) => "key",
            (None, Some(_)) => "source",
        };
        let event = event.clone();
        let event = Envelope { key: key.unwrap_or(event.key), source: source.unwrap_or(event.source), ..event };
        if self.claim().is_none() {
            self.lane.key = service.lane_key(&event);
        }
        let why = format!("the database's encoding cannot store the event's {attribute}; use a database in UTF8");
        (self.content, self.route) = (Content::Invalid(Some(event), why), None);
    }
}

/// Escapes what a saga's notice has inherited from a dead letter. They commit together, so the notice must not fail.
pub(super) fn storable_notice(store: &impl ServiceStore, mut notice: Envelope) -> Option<Envelope> {
    let Some(store) = store.internal() else { return Some(notice) };
    let headers = notice.headers.iter_mut().flat_map(|(name, value)| [name, value]);
    let trace = notice.trace.iter_mut().flat_map(|trace| trace.state.iter_mut().chain([&mut trace.parent]));
    let attributes = [&mut notice.key, &mut notice.topic, &mut notice.content_type];
    for text in headers.chain(trace).chain(&mut notice.correlation_id).chain(attributes) {
        if let Some(escaped) = store.escaped_text(text) {
            *text = escaped;
        }
    }
    notice.check().is_ok().then_some(notice)
}
