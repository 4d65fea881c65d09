//! The transport's settings.
//!
//! Any librdkafka setting can be passed through, notably TLS and SASL. The few that malote's guarantees depend on are
//! fixed; overriding one is an error that names the guarantee it would break.

mod clients;
mod settings;

pub(crate) use clients::{refused, track};

use crate::Kafka;
use std::{collections::BTreeMap, fmt, time::Duration};

/// Collects the settings of a [`Kafka`].
#[derive(Clone)]
pub struct Builder {
    pub(crate) bootstrap: String,
    pub(crate) partitions: u32,
    pub(crate) replication: i32,
    pub(crate) delivery_limit: Duration,
    pub(crate) watch: Duration,
    pub(crate) commit_every: Duration,
    settings: BTreeMap<String, String>,
}

/// A configuration that cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ConfigError {
    /// A setting that would break a promise.
    #[error("the Kafka setting {key} cannot be changed: {why}")]
    Fixed {
        /// librdkafka's name of it.
        key: String,
        /// What it would break, or what to use instead.
        why: &'static str,
    },
    /// An invalid value for one of malote's own settings.
    #[error("{key} in the Kafka URL is {expected}")]
    Value {
        /// The parameter.
        key: &'static str,
        /// What it should be.
        expected: &'static str,
    },
    /// Not a URL that this transport reads.
    #[error("not an address of Kafka: expected kafka://host:port,host:port?setting=value or host:port,host:port")]
    Url,
    /// librdkafka knows no such setting or does not take its value. The value is not shown: it may be
    /// a secret.
    #[error("the Kafka client refuses the setting {key}: {why}")]
    Refused {
        /// The setting's name, empty where librdkafka does not tell.
        key: String,
        /// In librdkafka's words.
        why: String,
    },
}

/// Has the brokers say how many copies a new topic gets.
const BROKERS_DEFAULT: i32 = -1;

impl Builder {
    pub(crate) fn new(bootstrap: impl Into<String>) -> Self {
        Self {
            bootstrap: bootstrap.into(),
            partitions: 6,
            replication: BROKERS_DEFAULT,
            delivery_limit: Duration::from_secs(30),
            watch: Duration::from_secs(60),
            commit_every: Duration::from_millis(50),
            settings: BTreeMap::new(),
        }
    }

    /// Reads `kafka://host:port,host:port?setting=value&…` or a plain `host:port,host:port`.
    ///
    /// `partitions`, `replication` and `delivery_limit` (seconds) are malote's; every other
    /// parameter is passed to librdkafka as [`Builder::set`] does. Values may be percent-encoded.
    ///
    /// # Errors
    /// When it is neither, or a value does not fit. The error shows no values.
    pub fn from_url(url: &str) -> Result<Self, ConfigError> {
        let rest = match url.split_once("://") {
            Some(("kafka", rest)) => rest,
            Some(_) => return Err(ConfigError::Url),
            None => url,
        };
        let (brokers, parameters) = rest.split_once('?').unwrap_or((rest, ""));
        let brokers = brokers.trim_end_matches('/');
        if brokers.is_empty() || brokers.contains(['/', '@', ' ']) {
            return Err(ConfigError::Url);
        }
        let mut builder = Self::new(brokers);
        for parameter in parameters.split('&').filter(|p| !p.is_empty()) {
            let (key, value) = parameter.split_once('=').ok_or(ConfigError::Url)?;
            builder = builder.parameter(key, unescape(value).ok_or(ConfigError::Url)?)?;
        }
        Ok(builder)
    }

    fn parameter(self, key: &str, value: String) -> Result<Self, ConfigError> {
        let wrong = |key, expected| ConfigError::Value { key, expected };
        let positive = |value: &str| value.parse::<u16>().ok().filter(|n| *n > 0);
        Ok(match key {
            "partitions" => self.partitions(
                positive(&value).ok_or(wrong("partitions", "a number of partitions from 1 to 65535"))?.into(),
            ),
            "replication" => {
                self.replication(positive(&value).ok_or(wrong("replication", "a number of copies, at least 1"))?)
            }
            "delivery_limit" => self.delivery_limit(Duration::from_secs(
                positive(&value).ok_or(wrong("delivery_limit", "a number of seconds, at least 1"))?.into(),
            )),
            _ => self.set(key, value),
        })
    }

    /// Sets the partition count for creating topics and distributing keys. Defaults to 6; the minimum is 1.
    ///
    /// If a topic has more partitions, only this many are used. Fewer is an error.
    pub fn partitions(mut self, count: u32) -> Self {
        self.partitions = count.max(1);
        self
    }

    /// Sets the replication factor of new topics. Defaults to the brokers' `default.replication.factor`.
    ///
    /// With 1, losing a disk loses records: use 3, and `min.insync.replicas=2` on the brokers.
    pub fn replication(mut self, copies: u16) -> Self {
        self.replication = copies.max(1).into();
        self
    }

    /// Sets the timeout after which an unacknowledged record is reported as unknown. Defaults to 30 s.
    pub fn delivery_limit(mut self, limit: Duration) -> Self {
        self.delivery_limit = limit;
        self
    }

    /// Sets how often a publisher checks its topics for added partitions. Defaults to 60 s.
    pub fn watch_partitions(mut self, every: Duration) -> Self {
        self.watch = every;
        self
    }

    /// Sets the interval between offset commits. After a crash, the records of that interval are redelivered. Defaults
    /// to 50 ms.
    pub fn commit_every(mut self, time: Duration) -> Self {
        self.commit_every = time;
        self
    }

    /// Sets the client id for the broker's logs and quotas. Defaults to `malote`.
    pub fn client_id(self, id: impl Into<String>) -> Self {
        self.set("client.id", id)
    }

    /// Enables static membership: a member that rejoins with this id within the session timeout keeps its partitions
    /// without a rebalance. The id must be unique in the group.
    pub fn instance(self, id: impl Into<String>) -> Self {
        self.set("group.instance.id", id)
    }

    /// Sets the session timeout, after which an unresponsive member loses its partitions. Defaults to librdkafka's 45
    /// s.
    pub fn session(self, timeout: Duration) -> Self {
        let heartbeat = (timeout / 5).max(Duration::from_millis(100));
        self.set("session.timeout.ms", timeout.as_millis().to_string())
            .set("heartbeat.interval.ms", heartbeat.as_millis().to_string())
    }

    /// Limits a publisher's buffer, in records and KiB. Sending waits while it is full. Defaults to 50,000 and 65,536
    /// (64 MiB).
    pub fn buffer(self, records: u32, kib: u32) -> Self {
        self.set("queue.buffering.max.messages", records.max(1).to_string())
            .set("queue.buffering.max.kbytes", kib.max(1).to_string())
    }

    /// Sets a librdkafka property, such as `security.protocol`, `sasl.password` or `ssl.ca.location`.
    /// [`Builder::connect`] rejects those that would break a guarantee. Among aliases, such as `linger.ms` and
    /// `queue.buffering.max.ms`, the last one set wins.
    pub fn set(mut self, key: impl Into<String>, value: impl Into<String>) -> Self {
        let key = key.into();
        for other in settings::names(&key) {
            self.settings.remove(*other);
        }
        self.settings.insert(key, value.into());
        self
    }

    /// Validates the settings. Clients connect on first use.
    ///
    /// # Errors
    /// When a setting is unknown, malformed or not allowed.
    pub fn connect(self) -> Result<Kafka, ConfigError> {
        for (key, value) in &self.settings {
            settings::check(key, value)?;
        }
        Kafka::start(self)
    }
}

fn unescape(text: &str) -> Option<String> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.bytes();
    while let Some(byte) = rest.next() {
        let hex = |b: Option<u8>| char::from(b?).to_digit(16);
        let plain = if byte == b'%' { u8::try_from(hex(rest.next())? * 16 + hex(rest.next())?).ok()? } else { byte };
        bytes.push(plain);
    }
    String::from_utf8(bytes).ok()
}

/// Names what was set, shows no values: some are secrets.
impl fmt::Debug for Builder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Kafka")
            .field("bootstrap", &self.bootstrap)
            .field("partitions", &self.partitions)
            .field("replication", &self.replication)
            .field("delivery_limit", &self.delivery_limit)
            .field("set", &self.settings.keys().collect::<Vec<_>>())
            .finish_non_exhaustive()
    }
}
