//! The transport's settings.
//!
//! Any librdkafka setting can be passed through, notably TLS and SASL. The few that malote's guarantees depend on are
//! fixed; overriding one is an error that names the guarantee it would break.

pub(crate) mod clients;
mod credentials;
mod security;
mod settings;
mod token;

pub(crate) use clients::{refused, track};
pub(crate) use credentials::Credentials;
pub use token::OAuthToken;

use crate::{Kafka, Partitioner};
use credentials::{Secret, Source};
use std::{
    collections::{BTreeMap, BTreeSet},
    error::Error,
    fmt,
    path::PathBuf,
    sync::Arc,
    time::Duration,
};

/// The partition count of new topics, unless one is configured.
pub(crate) const DEFAULT_PARTITIONS: u32 = 6;
/// The value of `record_time.TOPIC`.
const EVENT_TIME: &str = "event";
/// The value of `record_key.TOPIC`.
const NO_KEY: &str = "none";
pub(crate) const DAY: Duration = Duration::from_secs(24 * 3600);

/// Collects the settings of a [`Kafka`].
#[derive(Clone)]
pub struct Builder {
    pub(crate) bootstrap: String,
    partitions: Option<u32>,
    topic_partitions: BTreeMap<String, u32>,
    partitioner: Option<Partitioner>,
    topic_partitioners: BTreeMap<String, Partitioner>,
    partition_headers: BTreeMap<String, String>,
    keyless_topics: BTreeSet<String>,
    event_time_topics: BTreeSet<String>,
    pub(crate) assumed_retention: Option<Duration>,
    pub(crate) replication: i32,
    pub(crate) delivery_limit: Duration,
    pub(crate) watch: Duration,
    pub(crate) commit_every: Duration,
    settings: BTreeMap<String, String>,
    source: Option<Source>,
    /// Set by [`Builder::connect`].
    pub(crate) credentials: Arc<Credentials>,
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
    #[error("invalid Kafka address: expected kafka://host:port,host:port?setting=value or host:port,host:port")]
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
        // By default, OpenSSL frees its state at exit, which crashes a client's thread that is still closing. Its first
        // initialisation decides that.
        #[cfg(any(feature = "tls", feature = "tls-vendored"))]
        openssl_sys::init();
        Self {
            bootstrap: bootstrap.into(),
            partitions: None,
            topic_partitions: BTreeMap::new(),
            partitioner: None,
            topic_partitioners: BTreeMap::new(),
            partition_headers: BTreeMap::new(),
            keyless_topics: BTreeSet::new(),
            event_time_topics: BTreeSet::new(),
            assumed_retention: None,
            replication: BROKERS_DEFAULT,
            delivery_limit: Duration::from_secs(30),
            watch: Duration::from_secs(60),
            commit_every: Duration::from_millis(50),
            settings: BTreeMap::new(),
            source: None,
            credentials: Arc::default(),
        }
    }

    /// Reads `kafka://host:port,host:port?setting=value&…` or a plain `host:port,host:port`.
    ///
    /// `partitions`, `partitions.TOPIC`, `partitioner`, `partitioner.TOPIC`, `partition_header.TOPIC`, `record_key.TOPIC`,
    /// `record_time.TOPIC`, `replication`, `delivery_limit` (seconds), `assumed_retention_days`, `token_file` and `password_file` are
    /// malote's; every other parameter is passed to librdkafka as [`Builder::set`] does. Values may be percent-encoded.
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
        let count = || positive(&value).ok_or(wrong("partitions", "a number of partitions from 1 to 65535"));
        if let Some(topic) = key.strip_prefix("partitions.") {
            return Ok(self.topic_partitions(topic, count()?.into()));
        }
        let partitioner = || Partitioner::parse(&value).ok_or(wrong("partitioner", Partitioner::NAMES));
        if let Some(topic) = key.strip_prefix("partitioner.") {
            return Ok(self.topic_partitioner(topic, partitioner()?));
        }
        if let Some(topic) = key.strip_prefix("partition_header.") {
            let name = Some(value).filter(|name| !name.is_empty());
            return Ok(
                self.partition_header(topic, name.ok_or(wrong("partition_header", "the name of a record header"))?)
            );
        }
        if let Some(topic) = key.strip_prefix("record_key.") {
            return if value == NO_KEY { Ok(self.without_record_key(topic)) } else { Err(wrong("record_key", NO_KEY)) };
        }
        if let Some(topic) = key.strip_prefix("record_time.") {
            return if value == EVENT_TIME {
                Ok(self.with_event_time(topic))
            } else {
                Err(wrong("record_time", EVENT_TIME))
            };
        }
        Ok(match key {
            "partitioner" => self.partitioner(partitioner()?),
            "partitions" => self.partitions(count()?.into()),
            "assumed_retention_days" => {
                let days = positive(&value).ok_or(wrong("assumed_retention_days", "a number of days, at least 1"))?;
                self.assumed_retention(DAY * days.into())
            }
            "token_file" => self.token_file(value),
            "password_file" => self.password_file(value),
            "replication" => {
                self.replication(positive(&value).ok_or(wrong("replication", "a number of replicas, at least 1"))?)
            }
            "delivery_limit" => self.delivery_limit(Duration::from_secs(
                positive(&value).ok_or(wrong("delivery_limit", "a number of seconds, at least 1"))?.into(),
            )),
            _ => self.set(key, value),
        })
    }

    /// Sets the partition count for creating topics and distributing keys. The minimum is 1.
    ///
    /// If a topic has more partitions, only this many are used. Nothing is published to a topic that has fewer. Topics
    /// that are only consumed may have any count.
    ///
    /// By default, new topics get 6 partitions, and an existing topic keeps its own count. Partitions that are added to
    /// a topic in use stay unused until its count is set, so that no key moves.
    pub fn partitions(mut self, count: u32) -> Self {
        self.partitions = Some(count.max(1));
        self
    }

    /// Like [`partitions`](Self::partitions), for one topic. It takes precedence.
    pub fn topic_partitions(mut self, topic: impl Into<String>, count: u32) -> Self {
        self.topic_partitions.insert(topic.into(), count.max(1));
        self
    }

    /// The partition count that was set for a topic.
    pub(crate) fn configured_partitions(&self, topic: &str) -> Option<u32> {
        self.topic_partitions.get(topic).copied().or(self.partitions)
    }

    /// Whether the count was set for this very topic.
    pub(crate) fn has_topic_partitions(&self, topic: &str) -> bool {
        self.topic_partitions.contains_key(topic)
    }

    /// Sets the partitioner of all topics that are published to. If a topic had another one, its keys move to other partitions, so let
    /// its consumers catch up first. A topic whose keys rule it out waits before the relay first uses it there.
    ///
    /// By default, the relay samples a topic's keys before its first record, and stores the partitioner that fits them. It uses
    /// [`Partitioner::Java`] if they are too few, or if a release before 0.7.0 has published from its database.
    pub fn partitioner(mut self, partitioner: Partitioner) -> Self {
        self.partitioner = Some(partitioner);
        self
    }

    /// Like [`partitioner`](Self::partitioner), for one topic. It takes precedence, and applies whatever the topic's keys are.
    pub fn topic_partitioner(mut self, topic: impl Into<String>, partitioner: Partitioner) -> Self {
        self.topic_partitioners.insert(topic.into(), partitioner);
        self
    }

    /// Sends each event of a topic to the partition in its record header `name`, as for a reply that one instance of a caller awaits.
    /// The value is a decimal number, or a big-endian one of four bytes. An event without the header, or with any other value,
    /// becomes a dead letter. The topic then has no partitioner.
    pub fn partition_header(mut self, topic: impl Into<String>, name: impl Into<String>) -> Self {
        self.partition_headers.insert(topic.into(), name.into());
        self
    }

    pub(crate) fn configured_partition_header(&self, topic: &str) -> Option<&str> {
        self.partition_headers.get(topic).map(String::as_str)
    }

    /// Writes a topic's records without a key, for consumers that expect none. An event's key still chooses its partition, and is in
    /// the header `ce_partitionkey`.
    pub fn without_record_key(mut self, topic: impl Into<String>) -> Self {
        self.keyless_topics.insert(topic.into());
        self
    }

    /// Gives a topic's records the time of their events as the timestamp, instead of the time of sending. An event's header `time`
    /// replaces that, as in `2027-01-08T10:11:12Z`.
    pub fn with_event_time(mut self, topic: impl Into<String>) -> Self {
        self.event_time_topics.insert(topic.into());
        self
    }

    pub(crate) fn uses_event_time(&self, topic: &str) -> bool {
        self.event_time_topics.contains(topic)
    }

    pub(crate) fn has_event_time_topics(&self) -> bool {
        !self.event_time_topics.is_empty()
    }

    pub(crate) fn is_keyless(&self, topic: &str) -> bool {
        self.keyless_topics.contains(topic)
    }

    pub(crate) fn configured_partitioner(&self, topic: &str) -> Option<Partitioner> {
        self.topic_partitioners.get(topic).copied().or(self.partitioner)
    }

    /// Whether the partitioner was set for this very topic. That accepts the topic's keys as they are.
    pub(crate) fn has_topic_partitioner(&self, topic: &str) -> bool {
        self.topic_partitioners.contains_key(topic)
    }

    /// The partition count of a new topic without a setting of its own.
    pub(crate) fn default_partitions(&self) -> u32 {
        self.partitions.unwrap_or(DEFAULT_PARTITIONS)
    }

    /// Sets the `retention.ms` to assume for topics whose settings cannot be read, for lack of the right
    /// `DescribeConfigs`. A week is added for `segment.ms`. Without it, the inbox of their consumer is not pruned.
    pub fn assumed_retention(mut self, retention: Duration) -> Self {
        self.assumed_retention = Some(retention);
        self
    }

    /// Authenticates by SASL/OAUTHBEARER, with tokens from `fetch`. It is called at first use, and again when half of
    /// a token's lifetime has passed. All clients of the transport share the token.
    ///
    /// Needs the feature `tls` and a `security.protocol` with SASL. `sasl.oauthbearer.extensions` is sent with the token.
    ///
    /// ```no_run
    /// # async fn sign() -> std::io::Result<(String, std::time::SystemTime)> { Err(std::io::ErrorKind::Other.into()) }
    /// use malote_kafka::{Kafka, OAuthToken};
    ///
    /// let kafka = Kafka::builder("broker:9098")
    ///     .set("security.protocol", "sasl_ssl")
    ///     .token_provider(|| async { sign().await.map(|(token, expires_at)| OAuthToken::new(token, expires_at)) })
    ///     .connect()?;
    /// # Ok::<(), malote_kafka::ConfigError>(())
    /// ```
    pub fn token_provider<F, E>(mut self, fetch: impl Fn() -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = Result<OAuthToken, E>> + Send + 'static,
        E: Into<Box<dyn Error + Send + Sync>>,
    {
        self.source = Some(Source::provider(Secret::Token, fetch));
        self
    }

    /// Like [`token_provider`](Self::token_provider), with a token that another process keeps current in a file. The
    /// file is read every second.
    pub fn token_file(mut self, path: impl Into<PathBuf>) -> Self {
        self.source = Some(Source::file(Secret::Token, path.into()));
        self
    }

    /// Takes the password for SASL/PLAIN or SCRAM from `fetch`, which is called at first use and then every minute. A
    /// new password applies to new connections and to reauthentication. Needs `sasl.mechanism` and `sasl.username`.
    pub fn password_provider<F, E>(mut self, fetch: impl Fn() -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = Result<String, E>> + Send + 'static,
        E: Into<Box<dyn Error + Send + Sync>>,
    {
        self.source = Some(Source::provider(Secret::Password, fetch));
        self
    }

    /// Like [`password_provider`](Self::password_provider), with a file that is read every second.
    pub fn password_file(mut self, path: impl Into<PathBuf>) -> Self {
        self.source = Some(Source::file(Secret::Password, path.into()));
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

    /// Sets the client id for the broker's logs and quotas. Defaults to `malote`, and for a service's consumer to
    /// `malote.claim-…`, which identifies its database. With another id, a second database under its name goes unnoticed.
    pub fn client_id(self, id: impl Into<String>) -> Self {
        self.set("client.id", id)
    }

    /// Enables static membership: a member that rejoins with this id within the session timeout keeps its partitions
    /// without a rebalance. The id must be unique in the group.
    pub fn instance(self, id: impl Into<String>) -> Self {
        self.set("group.instance.id", id)
    }

    /// Sets the session timeout, after which an unresponsive member loses its partitions. Defaults to 10 s, or to
    /// librdkafka's 45 s with static membership or a configured heartbeat interval. Keep it well below the deadlines of sagas.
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
    pub fn connect(mut self) -> Result<Kafka, ConfigError> {
        for (key, value) in &self.settings {
            settings::check(key, value)?;
        }
        self.secure()?;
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
            .field("topic_partitions", &self.topic_partitions)
            .field("partitioner", &self.partitioner)
            .field("topic_partitioners", &self.topic_partitioners)
            .field("partition_headers", &self.partition_headers)
            .field("keyless_topics", &self.keyless_topics)
            .field("event_time_topics", &self.event_time_topics)
            .field("replication", &self.replication)
            .field("delivery_limit", &self.delivery_limit)
            .field("set", &self.settings.keys().collect::<Vec<_>>())
            .finish_non_exhaustive()
    }
}
