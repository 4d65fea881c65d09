//! Creates topics explicitly, and monitors their partition counts.
//!
//! An auto-created topic gets the broker's default partition count, and a different count moves keys. So each topic is
//! created with the configured count before the first send, and checked periodically.

mod doctor;
mod placement;
mod probe;
mod retention;
mod sample;

pub(crate) use placement::Placement;

use crate::{
    config::{Builder, ConfigError, refused},
    lock,
    log::LoggingContext,
};
use malote_core::{TransportError, chain};
use placement::UnusedPartitions;
use rdkafka::{
    admin::{AdminClient, AdminOptions, NewTopic, TopicReplication},
    error::{KafkaError, RDKafkaErrorCode as Code},
    metadata::Metadata,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    panic::AssertUnwindSafe,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a created topic may take to be shown with all its partitions.
const CREATION_TIMEOUT: Duration = Duration::from_secs(30);
/// `segment.ms` of new topics: a day. A record outlives `retention.ms` by up to that, and the inbox has to cover both.
const SEGMENT_MS: &str = "86400000";

const COMPACTED: &str = "the topic is compacted: a consumer that falls behind misses all but the last event of a key, \
                         and cannot notice that; set cleanup.policy=delete";
const UNREPLICATED: &str = "the topic has one replica on a cluster of several brokers: the loss of one disk loses \
                            published events; raise its replication factor";

const HIDDEN: &str = "access denied to the existing topic; grant Read to consume it, or Write to publish to it";
const UNREADABLE: &str = "access denied; grant Read";
const DELETED: &str = "it was deleted while the service ran; create it again";

type Admin = Arc<AdminClient<LoggingContext>>;

#[derive(Clone)]
pub(crate) struct Topics {
    config: Arc<Builder>,
    admin: Arc<Mutex<Option<Admin>>>,
    known: Arc<Mutex<BTreeMap<String, Known>>>,
    watched_at: Arc<Mutex<Instant>>,
    /// The topics that a service's consumer has subscribed to. Each has existed.
    consumed: Arc<Mutex<BTreeSet<String>>>,
    /// For each topic that has more partitions than are used.
    unused: Arc<Mutex<BTreeMap<String, UnusedPartitions>>>,
    /// Warnings that are not repeated.
    warned: Arc<Mutex<BTreeSet<(String, Risk)>>>,
    /// Held during a sample in the background. Each takes a thread, a client and megabytes of records. The lock guards no
    /// data, and [`Kafka`](crate::Kafka) must stay unwind-safe.
    comparing: Arc<AssertUnwindSafe<tokio::sync::Mutex<()>>>,
}

/// A topic that has been seen.
#[derive(Clone, Copy)]
struct Known {
    count: u32,
    /// The number of partitions over which keys are distributed. Fixed at the first send.
    pinned: Option<u32>,
}

/// A reason for a warning about a topic.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Risk {
    Compacted,
    Unreplicated,
    OtherPartitioner,
    /// It has this many partitions, and fewer are used.
    Outgrown(u32),
}

/// A topic's partitions.
struct Layout {
    count: u32,
    /// Whether each has a leader.
    is_led: bool,
    /// The smallest number of replicas of any partition.
    replicas: usize,
    /// Whether that is one, although there are several brokers.
    is_unreplicated: bool,
}

impl Topics {
    pub(crate) fn new(config: &Builder) -> Result<Self, ConfigError> {
        let (admin, known, consumed, unused, warned, comparing) = Default::default();
        let topics = Self {
            config: Arc::new(config.clone()),
            admin,
            known,
            watched_at: Arc::new(Instant::now().into()),
            consumed,
            unused,
            warned,
            comparing,
        };
        if !config.credentials.rotates_password() {
            // reports what only a client checks, such as a missing certificate file
            topics.create_admin()?;
        }
        Ok(topics)
    }

    fn create_admin(&self) -> Result<Admin, ConfigError> {
        let mut admin = lock(&self.admin);
        if let Some(admin) = &*admin {
            return Ok(admin.clone());
        }
        let client: AdminClient<_> =
            self.config.admin().create_with_context(LoggingContext::default()).map_err(refused)?;
        Ok(admin.insert(self.config.credentials.attach(client)).clone())
    }

    /// The admin client, once there are credentials.
    pub(crate) async fn admin(&self) -> Result<Admin, TransportError> {
        self.config.credentials.ready().await?;
        self.create_admin().map_err(|error| TransportError::permanent("starting a Kafka client", error))
    }

    /// A topic's actual partition count, once it has been checked.
    pub(crate) fn count(&self, topic: &str) -> Option<u32> {
        Some(lock(&self.known).get(topic)?.count)
    }

    /// Asks the brokers for those of these topics that have not been checked.
    pub(crate) async fn check(&self, topics: &BTreeSet<&str>) -> Result<(), TransportError> {
        let new = topics.iter().filter(|topic| self.count(topic).is_none());
        self.refresh(&Vec::from_iter(new.map(|topic| (*topic).to_owned()))).await
    }

    /// Asks the brokers for these topics' partitions.
    pub(crate) async fn refresh(&self, topics: &[String]) -> Result<(), TransportError> {
        if !topics.is_empty() {
            self.note_ready(topics, &self.layouts().await?);
        }
        Ok(())
    }

    /// Creates what is missing and waits until the brokers show it. A topic that fails does not stop the others.
    pub(crate) async fn ensure(&self, topics: &[String]) -> Result<(), TransportError> {
        self.ensure_each(topics).await?.into_values().next().map_or(Ok(()), Err)
    }

    pub(crate) fn note_consumed(&self, topics: &[String]) {
        lock(&self.consumed).extend(topics.iter().cloned());
    }

    /// See [`Transport::unreadable`](malote_core::Transport::unreadable).
    pub(crate) async fn unreadable(&self, topics: &[String]) -> Result<BTreeMap<String, String>, TransportError> {
        let layouts = self.layouts().await?;
        // a deleted topic is not created, because its owner may be about to do that with other settings
        let has_vanished = |topic: &String| !layouts.contains_key(topic) && lock(&self.consumed).contains(topic);
        let (vanished, others): (Vec<_>, Vec<_>) = topics.iter().cloned().partition(has_vanished);
        let failed = self.ensure_each(&others).await?;
        let mut unreadable = BTreeMap::from_iter(failed.into_iter().map(|(topic, error)| (topic, chain(&error))));
        for topic in vanished {
            let why = if self.is_hidden(&topic).await? { UNREADABLE } else { DELETED };
            unreadable.insert(topic, why.into());
        }
        for topic in topics {
            if !unreadable.contains_key(topic) && self.may_read(topic).await?.is_ok_and(|may| !may) {
                unreadable.insert(topic.clone(), UNREADABLE.into());
            }
        }
        Ok(unreadable)
    }

    /// Returns the topics that could not be created, or are hidden.
    async fn ensure_each(&self, topics: &[String]) -> Result<BTreeMap<String, TransportError>, TransportError> {
        let (deadline, mut failed) = (Instant::now() + CREATION_TIMEOUT, BTreeMap::new());
        loop {
            let layouts = self.layouts().await?;
            let mut pending = self.note_ready(topics, &layouts);
            pending.retain(|topic| !failed.contains_key(topic));
            if pending.is_empty() {
                return Ok(failed);
            }
            if Instant::now() > deadline {
                let doing = format!("waiting for the topics {pending:?}");
                return Err(TransportError::transient(doing, "a partition has no leader"));
            }
            pending.retain(|topic| !layouts.contains_key(topic));
            failed.extend(self.create(&pending, &layouts).await?);
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }

    /// Remembers those of these topics that are ready, and returns the others.
    fn note_ready(&self, topics: &[String], layouts: &BTreeMap<String, Layout>) -> Vec<String> {
        let (mut ready, mut others) = (Vec::new(), Vec::new());
        for topic in topics {
            match layouts.get(topic).filter(|layout| layout.is_led) {
                Some(layout) => {
                    self.note(topic, layout);
                    ready.push(topic.clone());
                }
                None => others.push(topic.clone()),
            }
        }
        self.warn_of_compaction(ready);
        others
    }

    fn note(&self, topic: &str, layout: &Layout) {
        if layout.is_unreplicated && self.is_first(topic, Risk::Unreplicated) {
            tracing::warn!(target: "malote::kafka", topic, "{UNREPLICATED}");
        }
        let mut known = lock(&self.known);
        // only a recreated topic has fewer partitions than before
        let pinned = known.get(topic).filter(|known| known.count <= layout.count).and_then(|known| known.pinned);
        let now = Known { count: layout.count, pinned };
        known.insert(topic.to_owned(), now);
        self.warn_if_outgrown(topic, now);
    }

    fn is_first(&self, topic: &str, risk: Risk) -> bool {
        lock(&self.warned).insert((topic.to_owned(), risk))
    }

    /// Warns once for each of these topics that is compacted. Without the right to read its settings, nothing is known.
    fn warn_of_compaction(&self, mut topics: Vec<String>) {
        topics.retain(|topic| self.is_first(topic, Risk::Compacted));
        if topics.is_empty() {
            return;
        }
        let this = self.clone();
        // in the background, because a send may be waiting
        tokio::spawn(async move {
            let Ok(settings) = this.settings(&topics).await else {
                // the next check of these topics tries again
                return lock(&this.warned).retain(|(topic, risk)| *risk != Risk::Compacted || !topics.contains(topic));
            };
            for (topic, _) in settings.iter().filter(|(_, settings)| settings.is_compacted) {
                tracing::warn!(target: "malote::kafka", topic, "{COMPACTED}");
            }
        });
    }

    /// The partition counts of those of these topics that exist.
    pub(crate) async fn partitions(&self, topics: &[String]) -> Result<Vec<(String, u32)>, TransportError> {
        let layouts = self.layouts().await?;
        Ok(topics.iter().filter_map(|topic| Some((topic.clone(), layouts.get(topic)?.count))).collect())
    }

    /// The partition count of every topic that this client may describe.
    pub(crate) async fn all_partitions(&self) -> Result<Vec<(String, u32)>, TransportError> {
        Ok(self.layouts().await?.into_iter().map(|(topic, layout)| (topic, layout.count)).collect())
    }

    /// All topics. All are asked for, since asking for one by name makes some brokers create it.
    async fn layouts(&self) -> Result<BTreeMap<String, Layout>, TransportError> {
        let metadata = self.metadata(None).await?;
        let whole = metadata.topics().iter().filter(|t| t.error().is_none() && !t.partitions().is_empty());
        let layouts = whole.map(|topic| {
            let partitions = topic.partitions();
            let replicas = partitions.iter().map(|p| p.replicas().len()).min().unwrap_or_default();
            let layout = Layout {
                count: u32::try_from(partitions.len()).unwrap_or(u32::MAX),
                is_led: partitions.iter().all(|p| p.leader() >= 0),
                replicas,
                is_unreplicated: metadata.brokers().len() > 1 && replicas == 1,
            };
            (topic.name().to_owned(), layout)
        });
        Ok(layouts.collect())
    }

    /// Whether a topic that the brokers do not list is hidden by an ACL. Only a request by name tells.
    async fn is_hidden(&self, topic: &str) -> Result<bool, TransportError> {
        let metadata = self.metadata(Some(topic.to_owned())).await?;
        Ok(metadata.topics().iter().any(|topic| topic.error().map(Code::from) == Some(Code::TopicAuthorizationFailed)))
    }

    async fn metadata(&self, topic: Option<String>) -> Result<Metadata, TransportError> {
        let (admin, doing) = (self.admin().await?, "asking Kafka for its topics");
        let asked =
            tokio::task::spawn_blocking(move || admin.inner().fetch_metadata(topic.as_deref(), REQUEST_TIMEOUT));
        match asked.await.map_err(|e| TransportError::transient(doing, e))? {
            Ok(metadata) => Ok(metadata),
            // the admin client does not say why a connection failed, be it a password or a certificate
            Err(error) => match self.probe(probe::GROUP, probe::Probe::connection_error).await {
                Ok(Some(cause)) => Err(TransportError::transient(doing, format!("{error}: {cause}"))),
                _ => Err(TransportError::transient(doing, error)),
            },
        }
    }

    /// Returns the topics that could not be created, or are hidden.
    async fn create(
        &self,
        topics: &[String],
        existing: &BTreeMap<String, Layout>,
    ) -> Result<Vec<(String, TransportError)>, TransportError> {
        let refused = self.try_create(topics, true).await?;
        // some managed services do not let clients set segment.ms
        let is_about_setting =
            |code| matches!(code, Code::InvalidConfig | Code::PolicyViolation | Code::InvalidRequest);
        let (again, mut refused): (Vec<_>, Vec<_>) = refused.into_iter().partition(|(_, code)| is_about_setting(*code));
        let again: Vec<String> = again.into_iter().map(|(topic, _)| topic).collect();
        refused.extend(self.try_create(&again, false).await?);
        let mut errors = Vec::new();
        for (topic, code) in refused {
            // another process may be creating the same topic
            if code == Code::TopicAlreadyExists && !self.is_hidden(&topic).await? {
                continue;
            }
            let collides = |other: &&String| **other != topic && other.replace('.', "_") == topic.replace('.', "_");
            let error = self.creation_error(&topic, code, existing.keys().chain(topics).find(collides));
            errors.push((topic, error));
        }
        Ok(errors)
    }

    async fn try_create(&self, topics: &[String], set_segment: bool) -> Result<Vec<(String, Code)>, TransportError> {
        if topics.is_empty() {
            return Ok(Vec::new());
        }
        let new = topics.iter().map(|topic| {
            let new = NewTopic::new(topic, self.new_count(topic), TopicReplication::Fixed(self.config.replication));
            if set_segment { new.set("segment.ms", SEGMENT_MS) } else { new }
        });
        let new: Vec<_> = new.collect();
        let options =
            AdminOptions::new().request_timeout(Some(2 * REQUEST_TIMEOUT)).operation_timeout(Some(REQUEST_TIMEOUT));
        let results = self.admin().await?.create_topics(&new, &options).await;
        let results = results.map_err(|e| TransportError::transient(format!("creating the topics {topics:?}"), e))?;
        Ok(results.into_iter().filter_map(Result::err).collect())
    }

    fn new_count(&self, topic: &str) -> i32 {
        let count = self.config.configured_partitions(topic).unwrap_or(self.config.default_partitions());
        i32::try_from(count).unwrap_or(i32::MAX)
    }

    fn creation_error(&self, topic: &str, code: Code, collision: Option<&String>) -> TransportError {
        if code == Code::TopicAlreadyExists {
            return TransportError::permanent(format!("checking the topic {topic:?}"), HIDDEN);
        }
        let replication = match self.config.replication {
            ..=0 => "the default replication factor".to_owned(),
            factor => format!("replication factor {factor}"),
        };
        let doing = format!("creating the topic {topic:?} with {} partitions and {replication}", self.new_count(topic));
        if let (Code::InvalidTopic, Some(other)) = (code, collision) {
            let why = "Kafka does not allow names that differ only in `.` and `_`. Use that topic, or another name";
            return TransportError::permanent(doing, format!("its name collides with the topic {other:?}: {why}"));
        }
        match code {
            Code::TopicAuthorizationFailed | Code::ClusterAuthorizationFailed => TransportError::permanent(
                doing,
                format!("{code}: grant Create, or create the topic; if it exists, grant Read or Write on it"),
            ),
            Code::InvalidTopic | Code::PolicyViolation | Code::InvalidReplicationFactor | Code::InvalidPartitions => {
                TransportError::permanent(doing, KafkaError::AdminOp(code))
            }
            _ => TransportError::transient(doing, KafkaError::AdminOp(code)),
        }
    }

    /// Checks in the background, if it is due, whether known topics have gained partitions or were deleted.
    pub(crate) fn watch(&self) {
        let mut watched_at = lock(&self.watched_at);
        if watched_at.elapsed() <= self.config.watch {
            return;
        }
        *watched_at = Instant::now();
        let (this, topics) = (self.clone(), lock(&self.known).keys().cloned().collect::<Vec<_>>());
        tokio::spawn(async move {
            match this.layouts().await {
                Ok(layouts) => {
                    this.note_ready(&topics, &layouts);
                    // a deleted topic is checked again before its next record
                    lock(&this.known).retain(|topic, _| layouts.contains_key(topic) || !topics.contains(topic));
                }
                Err(error) => tracing::warn!(target: "malote::kafka", %error, "cannot check the partition counts"),
            }
        });
    }
}
