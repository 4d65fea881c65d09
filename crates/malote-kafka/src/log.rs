//! Rate-limited logging of librdkafka's messages.
//!
//! While a broker is down, every client of the process reports each failed connection. Together they are one outage.
//! Other warnings are limited per client and kind, by the same rule.

use crate::lock;
use malote_core::outage::{Notice, Outage};
use rdkafka::{
    ClientContext,
    config::RDKafkaLogLevel,
    error::{KafkaError, RDKafkaErrorCode},
};
use std::{
    collections::HashMap,
    sync::Mutex,
    thread,
    time::{Duration, Instant},
};

/// librdkafka reports no successful connection, and repeats an identical error every 30 s. After twice that time
/// without one, an outage is over.
const QUIET: Duration = Duration::from_secs(60);

/// Connection failures of all clients.
static CONNECTIONS: Mutex<Outage> = Mutex::new(Outage::NONE);

/// Limits one client's warnings, by kind.
#[derive(Default)]
pub(crate) struct LogLimiter {
    kinds: Mutex<HashMap<String, Outage>>,
}

impl LogLimiter {
    pub(crate) fn warn(&self, kind: &str, what: std::fmt::Arguments<'_>) {
        let (mut kinds, now) = (lock(&self.kinds), Instant::now());
        let outage = kinds.entry(kind.to_owned()).or_default();
        outage.end_if_quiet(now, QUIET);
        match outage.failed(now) {
            Some(Notice::Began) => tracing::warn!(target: "malote::kafka", "{kind}: {what}"),
            Some(Notice::Continues(summary)) => {
                tracing::warn!(target: "malote::kafka", "{kind}: {what} (still, after {summary})");
            }
            None => tracing::debug!(target: "malote::kafka", "{kind}: {what}"),
        }
    }

    /// For `ClientContext::log`.
    pub(crate) fn on_log(&self, level: RDKafkaLogLevel, facility: &str, text: &str) {
        match level {
            _ if is_about_fixed_setting(text) => tracing::debug!(target: "malote::kafka", "{text}"),
            RDKafkaLogLevel::Debug => tracing::debug!(target: "malote::kafka", "{facility}: {text}"),
            // a closed idle connection; during an outage, each attempt that is cut off
            RDKafkaLogLevel::Info if facility == "FAIL" => tracing::debug!(target: "malote::kafka", "{text}"),
            RDKafkaLogLevel::Info | RDKafkaLogLevel::Notice => {
                tracing::info!(target: "malote::kafka", "{facility}: {text}");
            }
            _ if facility == "FAIL" => connection_failed(text),
            _ => self.warn(facility, format_args!("{text}")),
        }
    }

    /// For `ClientContext::error`.
    pub(crate) fn on_error(&self, error: &KafkaError, why: &str) {
        use RDKafkaErrorCode::{AllBrokersDown, BrokerTransportFailure, PartitionEOF, Resolve};
        match error.rdkafka_error_code() {
            Some(BrokerTransportFailure | Resolve) => connection_failed(why),
            // it follows the failures that name the brokers, and its count is misleading ("0/1 brokers are down")
            Some(AllBrokersDown) => tracing::debug!(target: "malote::kafka", "{why}"),
            // the clients that measure lag ask for this event
            Some(PartitionEOF) => {}
            code => self.warn(&code.map_or_else(String::new, |code| format!("{code:?}")), format_args!("{why}")),
        }
    }
}

fn connection_failed(why: &str) {
    let notice = lock(&CONNECTIONS).failed(Instant::now());
    match notice {
        Some(Notice::Began) => {
            tracing::warn!(target: "malote::kafka", "a broker is unreachable: {why}");
            // a thread, since librdkafka calls from outside the async runtime
            if thread::Builder::new().name("malote-outage".into()).spawn(await_end).is_err() {
                *lock(&CONNECTIONS) = Outage::NONE;
            }
        }
        Some(Notice::Continues(summary)) => {
            tracing::warn!(target: "malote::kafka", "a broker is still unreachable after {summary}: {why}");
        }
        None => tracing::debug!(target: "malote::kafka", "{why}"),
    }
}

fn await_end() {
    loop {
        thread::sleep(QUIET / 12);
        let ended = lock(&CONNECTIONS).end_if_quiet(Instant::now(), QUIET);
        if let Some(summary) = ended {
            tracing::info!(target: "malote::kafka", "broker connections have stopped failing after {summary}; none has failed for {QUIET:?}");
            return;
        }
    }
}

/// Whether it warns that a setting which no user can change is experimental; docs/design/transports.md weighs that.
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
