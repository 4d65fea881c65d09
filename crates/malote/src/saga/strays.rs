//! Reports replies that name no saga.
//!
//! Suppose that a hand-written participant answers an order's command, but does not copy the command's saga attributes to its reply. The
//! coordinator must skip that reply, and the order would time out without a visible cause. So the reply is counted and logged.

use std::{
    collections::HashMap,
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

/// A type may also be in regular use outside sagas, so its warning is not repeated sooner than this.
const WARN_INTERVAL: Duration = Duration::from_secs(60);

/// When each type was last warned of.
#[derive(Default)]
pub(super) struct StrayReplies(Mutex<HashMap<String, Instant>>);

impl StrayReplies {
    pub(super) fn report(&self, service: &str, reply: &malote_core::Envelope) {
        let why = "it lacks the attribute malotesaga. Copy the command's malotesaga* attributes to its reply";
        metrics::counter!("malote_saga_stray_replies_total", "service" => service.to_owned()).increment(1);
        let mut warned = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        warned.retain(|_, at| at.elapsed() < WARN_INTERVAL);
        let malote_core::Envelope { id: event, kind: r#type, source, .. } = reply;
        if warned.contains_key(r#type) {
            tracing::debug!(service, %event, r#type, source, "a reply belongs to no saga, and is skipped: {why}");
        } else {
            warned.insert(r#type.clone(), Instant::now());
            tracing::warn!(service, %event, r#type, source, "a reply belongs to no saga, and is skipped: {why}");
        }
    }
}
