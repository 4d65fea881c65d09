//! Notifications about the findings that fail `malote status --check`.
//!
//! `tracker.rs` decides what has opened or closed, and what to send next. The caller supplies the HTTP client.

#[cfg(test)]
mod tests;
mod tracker;

use malote::{Clock as _, SystemClock};
use malote_core::{BoxFuture, internal::diagnosis::Finding};
use serde::Serialize;
use serde_json::Value;
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tracker::Tracker;

/// The destination of notifications.
pub trait Receiver: Send + Sync {
    /// Makes one attempt, in bounded time. The error is displayed, so it must contain no secret.
    fn send<'a>(&'a self, id: &'a str, body: String) -> BoxFuture<'a, Result<(), String>>;
}

/// The state of delivery.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Delivery {
    pub pending: usize,
    /// Since the console started.
    pub dropped: u64,
    /// Of the last attempt.
    pub error: Option<String>,
}

/// Sends notifications to one receiver.
pub struct Notifier {
    receiver: Box<dyn Receiver>,
    tracker: Mutex<Tracker>,
    pub(crate) interval: Duration,
    pub(crate) max_age: Option<Duration>,
}

impl Notifier {
    /// `interval` separates two checks. `max_age` is that of `malote status --check`.
    pub fn new(receiver: Box<dyn Receiver>, interval: Duration, max_age: Option<Duration>) -> Self {
        Self { receiver, tracker: Mutex::default(), interval, max_age }
    }

    /// Takes the findings of a check, each with its JSON document, and sends what is due until an attempt fails.
    pub(crate) async fn report(&self, findings: &[(Finding, Value)]) {
        let dropped_before = self.delivery().dropped;
        self.tracker().observe(findings, SystemClock.now());
        loop {
            let Some(message) = self.tracker().next(SystemClock.now()) else { break };
            let result = self.receiver.send(&message.id, message.body.to_string()).await;
            self.tracker().settle(result.clone());
            if let Err(error) = result {
                tracing::warn!(%error, "a notification could not be delivered");
                break;
            }
        }
        let dropped = self.delivery().dropped - dropped_before;
        if dropped > 0 {
            tracing::error!(
                dropped,
                "notifications were dropped; the receiver gets the open findings once it recovers"
            );
        }
    }

    pub(crate) fn delivery(&self) -> Delivery {
        self.tracker().delivery()
    }

    fn tracker(&self) -> MutexGuard<'_, Tracker> {
        self.tracker.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
