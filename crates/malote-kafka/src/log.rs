//! Rate-limited logging of librdkafka's messages.
//!
//! While a broker is down, every client logs several failed connections per second. One line per kind and interval is
//! enough.

use rdkafka::{ClientContext, config::RDKafkaLogLevel, error::KafkaError};
use std::{
    collections::HashMap,
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

const EVERY: Duration = Duration::from_secs(10);

/// Counts suppressed messages by kind.
#[derive(Default)]
pub(crate) struct LogLimiter {
    said: Mutex<HashMap<String, (Instant, u64)>>,
}

impl LogLimiter {
    /// Returns how many of this kind were suppressed since the last one, or `None` to suppress this one.
    pub(crate) fn take(&self, kind: &str) -> Option<u64> {
        let mut said = self.said.lock().unwrap_or_else(PoisonError::into_inner);
        let now = Instant::now();
        match said.get_mut(kind) {
            Some((last, kept)) if now.duration_since(*last) < EVERY => {
                *kept += 1;
                None
            }
            Some(known) => Some(std::mem::replace(known, (now, 0)).1),
            None => {
                said.insert(kind.to_owned(), (now, 0));
                Some(0)
            }
        }
    }

    pub(crate) fn warn(&self, kind: &str, what: std::fmt::Arguments<'_>) {
        if let Some(kept) = self.take(kind) {
            tracing::warn!(target: "malote::kafka", kept_back = kept, "{kind}: {what}");
        }
    }

    /// For `ClientContext::log`.
    pub(crate) fn on_log(&self, level: RDKafkaLogLevel, facility: &str, text: &str) {
        match level {
            _ if is_ours(text) => tracing::debug!(target: "malote::kafka", "{text}"),
            RDKafkaLogLevel::Debug => tracing::debug!(target: "malote::kafka", "{facility}: {text}"),
            RDKafkaLogLevel::Info | RDKafkaLogLevel::Notice => {
                tracing::info!(target: "malote::kafka", "{facility}: {text}");
            }
            _ => self.warn(facility, format_args!("{text}")),
        }
    }

    /// For `ClientContext::error`.
    pub(crate) fn on_error(&self, error: &KafkaError, why: &str) {
        let code = error.rdkafka_error_code().map_or_else(String::new, |code| format!("{code:?}"));
        self.warn(&code, format_args!("{why}"));
    }
}

/// Whether it is about a setting of ours: that it is experimental is weighed in docs/decisions, and no user could change it.
fn is_ours(text: &str) -> bool {
    text.contains("enable.gapless.guarantee")
}

/// The context of a client that needs no other.
#[derive(Default)]
pub(crate) struct LoggingContext(LogLimiter);

impl ClientContext for LoggingContext {
    fn log(&self, level: RDKafkaLogLevel, facility: &str, text: &str) {
        self.0.on_log(level, facility, text);
    }
    fn error(&self, error: KafkaError, why: &str) {
        self.0.on_error(&error, why);
    }
}
