//! A sidecar's settings, from options, the environment and `malote.toml`.

use super::{limits::TypeLimits, values::age};
use crate::input::when;
use malote::EventType;
use malote_core::wire::verbatim::is_topic;
use serde::Deserialize;
use std::{collections::BTreeMap, num::NonZeroU16, time::Duration};

/// The section `[services.NAME.sidecar]`. Not `Debug`: it holds secrets.
#[derive(Clone, Default, Deserialize, clap::Args)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The application's endpoint, such as http://127.0.0.1:8000/events. Without it, the sidecar only publishes
    #[arg(long, value_name = "URL", env = "MALOTE_TO", hide_env_values = true)]
    pub to: Option<String>,
    /// An event type to deliver; may be repeated. The topic defaults to the type
    #[arg(long = "type", value_name = "TYPE[=TOPIC]")]
    pub types: Vec<String>,
    /// The type of a saga's command, which the application answers with malote.reply(); may be repeated
    #[arg(long = "command", value_name = "TYPE[=TOPIC]")]
    pub commands: Vec<String>,
    /// For a receiver without a database: a 2xx response counts as handled, and an event may arrive again
    #[arg(long)]
    pub at_least_once: bool,
    /// Secrets that sign each request, as whsec_BASE64, separated by spaces. Prefer the environment variable
    #[arg(long, value_name = "SECRETS", env = "MALOTE_WEBHOOK_SECRETS", hide_env_values = true)]
    pub secrets: Option<String>,
    /// Time limit of a request, at most 1h [default: 30s]
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    #[serde(deserialize_with = "age")]
    pub timeout: Option<Duration>,
    /// Maximum concurrent requests, of which retries use at most three quarters [default: 16]
    #[arg(long, value_name = "COUNT")]
    pub concurrency: Option<u16>,
    /// Attempts before an event becomes a dead letter [default: 20]
    #[arg(long, value_name = "COUNT")]
    pub attempts: Option<u32>,
    /// After a dead letter, hold back later events with its key until an operator decides
    #[arg(long)]
    pub hold: bool,
    /// Count every failure as an attempt, even while the application fails for all keys
    #[arg(long)]
    pub no_circuit_breaker: bool,
    /// Size of each event buffer (deliveries, retries and publishing), in MiB [default: 32]
    #[arg(long, value_name = "MIB")]
    pub buffer_mib: Option<NonZeroU16>,
    /// Time limit of a shutdown [default: until running requests end, plus 5s]
    ///
    /// Requests get all but 5s of it, and at least half.
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    #[serde(deserialize_with = "age")]
    pub grace: Option<Duration>,
    /// Settings for one event or command type. Concurrency and rate apply to each sidecar, and include retries.
    #[arg(skip)]
    pub limits: BTreeMap<String, TypeLimits>,
    /// Retention of published rows in the outbox, such as 7d [default: 1d]
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    #[serde(deserialize_with = "age")]
    pub keep: Option<Duration>,
    /// This sidecar's address for /health, /ready and /metrics, or `none` [default: relay.http]
    #[arg(skip)]
    pub http: Option<String>,
}

impl Settings {
    /// Merges options with the settings file; options win.
    pub fn over(self, file: Self) -> Self {
        let either = |options: Vec<String>, file| if options.is_empty() { file } else { options };
        Self {
            to: self.to.or(file.to),
            types: either(self.types, file.types),
            commands: either(self.commands, file.commands),
            at_least_once: self.at_least_once || file.at_least_once,
            secrets: self.secrets.or(file.secrets),
            timeout: self.timeout.or(file.timeout),
            concurrency: self.concurrency.or(file.concurrency),
            attempts: self.attempts.or(file.attempts),
            hold: self.hold || file.hold,
            no_circuit_breaker: self.no_circuit_breaker || file.no_circuit_breaker,
            buffer_mib: self.buffer_mib.or(file.buffer_mib),
            grace: self.grace.or(file.grace),
            limits: file.limits,
            http: file.http,
            keep: self.keep.or(file.keep),
        }
    }
}

/// Reads `TYPE[=TOPIC]`. A .NET type name may contain `=`; a topic cannot.
pub fn event_type(text: &str) -> Result<EventType, String> {
    let (name, topic) = text.rsplit_once('=').unwrap_or((text, text));
    if name.trim().is_empty() || !is_topic(topic.trim()) {
        return Err(format!(
            "{text:?} is not TYPE or TYPE=TOPIC, where a topic has letters, digits, '.', '_' and '-'. Repeat the option for \
             several types"
        ));
    }
    Ok(EventType { name: name.trim().into(), topic: topic.trim().into() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_type_is_read_back_or_refused() {
        let mut random = fastrand::Rng::with_seed(37);
        for _ in 0..2000 {
            let mut word = || {
                String::from_iter((0..random.usize(..4)).filter_map(|_| random.choice(['a', '.', '=', ',', ' ', 'é'])))
            };
            let (name, topic) = (word(), word().replace('=', ""));
            let is_valid = !name.trim().is_empty() && is_topic(topic.trim());
            let expected = is_valid.then(|| EventType { name: name.trim().into(), topic: topic.trim().into() });
            assert_eq!(event_type(&format!("{name}={topic}")).ok(), expected);
        }
        assert_eq!(event_type("a.v1").unwrap().topic, "a.v1");
        assert!(event_type("a.v1,b.v1").is_err());
    }
}
