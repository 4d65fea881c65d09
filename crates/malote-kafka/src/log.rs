//! Rate-limited logging of librdkafka's messages.
//!
//! While a broker is down, every client logs several failed connections per second. One line per kind and interval is
//! enough.

use crate::lock;
use rdkafka::{ClientContext, config::RDKafkaLogLevel, error::KafkaError};
use std::{
    collections::HashMap,
    sync::Mutex,
    time::{Duration, Instant},
};

const EVERY: Duration = Duration::from_secs(10);

/// Counts suppressed messages by kind.
#[derive(Default)]
pub(crate) struct LogLimiter {
    last_logged: Mutex<HashMap<String, (Instant, u64)>>,
}

impl LogLimiter {
    /// Returns how many of this kind were suppressed since the last one, or `None` to suppress this one.
    pub(crate) fn take(&self, kind: &str) -> Option<u64> {
        let mut last_logged = lock(&self.last_logged);
        let now = Instant::now();
        match last_logged.get_mut(kind) {
            Some((last, suppressed)) if now.duration_since(*last) < EVERY => {
                *suppressed += 1;
                None
            }
            Some(known) => Some(std::mem::replace(known, (now, 0)).1),
            None => {
                last_logged.insert(kind.to_owned(), (now, 0));
                Some(0)
            }
        }
    }

    pub(crate) fn warn(&self, kind: &str, what: std::fmt::Arguments<'_>) {
        if let Some(suppressed) = self.take(kind) {
            tracing::warn!(target: "malote::kafka", kept_back = suppressed, "{kind}: {what}");
        }
    }

    /// For `ClientContext::log`.
    pub(crate) fn on_log(&self, level: RDKafkaLogLevel, facility: &str, text: &str) {
        match level {
            _ if is_about_fixed_setting(text) => tracing::debug!(target: "malote::kafka", "{text}"),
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

/// Whether it warns that a setting which no user can change is experimental; docs/decisions weighs that.
fn is_about_fixed_setting(text: &str) -> bool {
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
