//! Creates topics explicitly, and monitors their partition counts.
//!
//! An auto-created topic gets the broker's default partition count, and a different count moves keys. So each topic is
//! created with the pinned count before the first send, and checked periodically.

use crate::{
    config::{Builder, ConfigError, refused},
    lock,
    log::LoggingContext,
};
use malote_core::{TopicRetention, TransportError};
use rdkafka::{
    admin::{
        AdminClient, AdminOptions, ConfigResource, NewTopic, OwnedResourceSpecifier, ResourceSpecifier,
        TopicReplication,
    },
    error::{KafkaError, RDKafkaErrorCode},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a created topic may take to be shown with all its partitions.
const CREATION_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub(crate) struct Topics {
    admin: Arc<AdminClient<LoggingContext>>,
    partitions: u32,
    replication: i32,
    known: Arc<Mutex<BTreeMap<String, u32>>>,
    /// What is not to be warned of again.
    warned: Arc<Mutex<BTreeSet<(String, Risk)>>>,
}

/// A way in which a topic can lose records.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Risk {
    Compacted,
    Unreplicated,
}

/// A topic's partitions.
struct Layout {
    count: u32,
    /// Whether each has a leader.
    is_led: bool,
    /// Whether one has a single replica, although there are several brokers.
    is_unreplicated: bool,
}

impl Topics {
    pub(crate) fn new(config: &Builder) -> Result<Self, ConfigError> {
        let admin = config.admin().create_with_context(LoggingContext::default()).map_err(refused)?;
        Ok(Self {
            admin: Arc::new(admin),
            partitions: config.partitions,
            replication: config.replication,
            known: Arc::default(),
            warned: Arc::default(),
        })
    }

    pub(crate) fn admin(&self) -> Arc<AdminClient<LoggingContext>> {
        self.admin.clone()
    }

    /// Returns the topics that have not been checked yet.
    pub(crate) fn unknown<'a>(&self, topics: impl Iterator<Item = &'a str>) -> Vec<String> {
        let known = lock(&self.known);
        let unknown: BTreeSet<&str> = topics.filter(|topic| !known.contains_key(*topic)).collect();
        unknown.into_iter().map(str::to_owned).collect()
    }

    /// A topic's actual partition count, once it has been checked.
    pub(crate) fn count(&self, topic: &str) -> Option<u32> {
        lock(&self.known).get(topic).copied()
    }

    pub(crate) fn outgrown(&self) -> Vec<(String, u32)> {
        let known = lock(&self.known);
        known.iter().filter(|(_, count)| **count > self.partitions).map(|(t, c)| (t.clone(), *c)).collect()
    }

    /// Creates what is missing and waits until the brokers show it.
    pub(crate) async fn ensure(&self, topics: &[String]) -> Result<(), TransportError> {
        let mut missing = self.find_missing(topics).await?;
        let deadline = Instant::now() + CREATION_TIMEOUT;
        while !missing.is_empty() {
            self.create(&missing).await?;
            missing = self.find_missing(topics).await?;
            if missing.is_empty() {
                break;
            }
            if Instant::now() > deadline {
                let doing = format!("waiting for the topics {missing:?}");
                return Err(TransportError::transient(doing, "created, but the brokers do not show them"));
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        self.warn_of_compaction(topics);
        Ok(())
    }

    /// Checks topics against the brokers' metadata, and returns those that are missing or not ready.
    pub(crate) async fn find_missing(&self, topics: &[String]) -> Result<Vec<String>, TransportError> {
        let layouts = self.layouts().await?;
        let mut missing = Vec::new();
        for topic in topics {
            match layouts.get(topic) {
                None => missing.push(topic.clone()),
                Some(Layout { count, .. }) if *count < self.partitions => {
                    let why = format!(
                        "it has {count} partitions and {} are configured: raise the topic's count, or configure {count}",
                        self.partitions
                    );
                    return Err(TransportError::permanent(format!("checking the topic {topic:?}"), why));
                }
                Some(Layout { is_led: false, .. }) => missing.push(topic.clone()),
                Some(layout) => self.note(topic, layout),
            }
        }
        Ok(missing)
    }

    /// How long the brokers keep what is sent to these topics, by the topics' own settings.
    pub(crate) async fn keeps(&self, topics: &[String]) -> Result<TopicRetention, TransportError> {
        let mut configs = self.configs(topics).await?;
        // The client drops a topic's error and returns no settings, both for a missing topic and for a missing right.
        if configs.iter().any(|topic| topic.entries.is_empty()) {
            let existing = self.partitions(topics).await?.into_iter().map(|(topic, _)| topic);
            let existing: Vec<String> = existing.collect();
            let denied = self.denied(&existing).await?;
            if !denied.is_empty() {
                let why = "the broker returned no settings: grant DescribeConfigs on them to this service's principal";
                return Err(TransportError::permanent(format!("reading the retention of the topics {denied:?}"), why));
            }
            configs = self.configs(topics).await?;
        }
        Ok(configs.iter().map(kept).reduce(longer).unwrap_or(TopicRetention::For(Duration::ZERO)))
    }

    /// Those of these existing topics whose settings the brokers do not show. A broker may learn of a new topic late, so
    /// they are asked several times.
    async fn denied(&self, topics: &[String]) -> Result<Vec<String>, TransportError> {
        let mut denied = topics.to_vec();
        for pause in [0, 200, 1800].map(Duration::from_millis) {
            if denied.is_empty() {
                break;
            }
            tokio::time::sleep(pause).await;
            denied =
                self.configs(&denied).await?.iter().filter(|topic| topic.entries.is_empty()).filter_map(name).collect();
        }
        Ok(denied)
    }

    async fn configs(&self, topics: &[String]) -> Result<Vec<ConfigResource>, TransportError> {
        let doing = "reading the settings of topics";
        let asked: Vec<_> = topics.iter().map(|topic| ResourceSpecifier::Topic(topic)).collect();
        if asked.is_empty() {
            return Ok(Vec::new());
        }
        let options = AdminOptions::new().request_timeout(Some(REQUEST_TIMEOUT));
        let configs = self.admin.describe_configs(&asked, &options).await;
        let configs = configs.map_err(|error| TransportError::transient(doing, error))?.into_iter();
        configs.map(|topic| topic.map_err(|code| TransportError::transient(doing, KafkaError::AdminOp(code)))).collect()
    }

    /// Warns once for each of these topics that is compacted. Without the right to read its settings, nothing is known.
    fn warn_of_compaction(&self, topics: &[String]) {
        let new = topics.iter().filter(|topic| lock(&self.warned).insert(((*topic).clone(), Risk::Compacted)));
        let (this, new) = (self.clone(), new.cloned().collect::<Vec<_>>());
        if new.is_empty() {
            return;
        }
        // in the background, because a send may be waiting
        tokio::spawn(async move {
            let configs = this.configs(&new).await.unwrap_or_default();
            for topic in configs.iter().filter(|topic| has_policy(topic, "compact") == Some(true)).filter_map(name) {
                tracing::warn!(target: "malote::kafka", topic,
                    "the topic is compacted: a consumer that falls behind misses all but the last event of a key, \
                     and cannot notice that; set cleanup.policy=delete");
            }
        });
    }

    /// How many partitions each of these topics has, of those that there are.
    pub(crate) async fn partitions(&self, topics: &[String]) -> Result<Vec<(String, u32)>, TransportError> {
        let layouts = self.layouts().await?;
        Ok(topics.iter().filter_map(|topic| Some((topic.clone(), layouts.get(topic)?.count))).collect())
    }

    fn note(&self, topic: &str, layout: &Layout) {
        if layout.is_unreplicated && lock(&self.warned).insert((topic.to_owned(), Risk::Unreplicated)) {
            tracing::warn!(target: "malote::kafka", topic,
                "the topic has one replica on a cluster of several brokers: the loss of one disk loses published events; \
                 raise its replication factor");
        }
        let count = layout.count;
        let before = lock(&self.known).insert(topic.to_owned(), count);
        if count > self.partitions && before != Some(count) {
            tracing::warn!(
                target: "malote::kafka",
                topic,
                count,
                pinned = self.partitions,
                "the topic has more partitions than are configured; malote goes on with the configured count, \
                 so that no key moves. Other producers may use the further partitions"
            );
        }
    }

    /// All topics. All are asked for, since asking for one by name makes some brokers create it.
    async fn layouts(&self) -> Result<BTreeMap<String, Layout>, TransportError> {
        let admin = self.admin.clone();
        let asked = tokio::task::spawn_blocking(move || {
            let metadata = admin.inner().fetch_metadata(None, REQUEST_TIMEOUT)?;
            let whole = metadata.topics().iter().filter(|t| t.error().is_none() && !t.partitions().is_empty());
            let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
            let layouts = whole.map(|topic| {
                let partitions = topic.partitions();
                let layout = Layout {
                    count: count(partitions.len()),
                    is_led: partitions.iter().all(|p| p.leader() >= 0),
                    is_unreplicated: metadata.brokers().len() > 1 && partitions.iter().any(|p| p.replicas().len() == 1),
                };
                (topic.name().to_owned(), layout)
            });
            Ok::<_, KafkaError>(layouts.collect())
        });
        let doing = "asking Kafka for its topics";
        asked.await.map_err(|e| TransportError::transient(doing, e))?.map_err(|e| TransportError::transient(doing, e))
    }

    async fn create(&self, topics: &[String]) -> Result<(), TransportError> {
        let count = i32::try_from(self.partitions).unwrap_or(i32::MAX);
        let new: Vec<_> =
            topics.iter().map(|t| NewTopic::new(t, count, TopicReplication::Fixed(self.replication))).collect();
        let options =
            AdminOptions::new().request_timeout(Some(2 * REQUEST_TIMEOUT)).operation_timeout(Some(REQUEST_TIMEOUT));
        let doing = |e| TransportError::transient(format!("creating the topics {topics:?}"), e);
        let results = self.admin.create_topics(&new, &options).await.map_err(doing)?;
        for result in results {
            let Err((topic, code)) = result else { continue };
            let copies = match self.replication {
                ..=0 => "as many copies as the brokers say".to_owned(),
                copies => format!("{copies} copies"),
            };
            let doing = format!("creating the topic {topic:?} with {count} partitions in {copies}");
            match code {
                // another process may do the same in this moment
                RDKafkaErrorCode::TopicAlreadyExists => {}
                RDKafkaErrorCode::InvalidTopic
                | RDKafkaErrorCode::TopicAuthorizationFailed
                | RDKafkaErrorCode::ClusterAuthorizationFailed
                | RDKafkaErrorCode::PolicyViolation
                | RDKafkaErrorCode::InvalidReplicationFactor
                | RDKafkaErrorCode::InvalidPartitions => {
                    return Err(TransportError::permanent(doing, KafkaError::AdminOp(code)));
                }
                _ => return Err(TransportError::transient(doing, KafkaError::AdminOp(code))),
            }
        }
        Ok(())
    }

    /// Checks whether known topics have gained partitions or were deleted.
    pub(crate) async fn watch(self) {
        let topics: Vec<String> = lock(&self.known).keys().cloned().collect();
        match self.find_missing(&topics).await {
            // a topic that is gone is made sure of again before the next record for it
            Ok(gone) => lock(&self.known).retain(|topic, _| !gone.contains(topic)),
            Err(error) => tracing::warn!(target: "malote::kafka", %error, "the partition counts are not known"),
        }
    }
}

/// How long a topic with these settings keeps a record. A negative time is for ever, and so is a
/// compacted topic's latest record of each key. A record goes with its whole segment, when the newest one in that is old
/// enough, and a segment takes records for `segment.ms`.
fn kept(topic: &ConfigResource) -> TopicRetention {
    let deletes = has_policy(topic, "delete").unwrap_or(true);
    let millis = |name: &str| setting(topic, name)?.parse::<i64>().ok();
    match (millis("retention.ms"), millis("segment.ms")) {
        _ if !deletes => TopicRetention::Always,
        (Some(..0), _) => TopicRetention::Always,
        (Some(keeps), Some(gathers)) => {
            TopicRetention::For(Duration::from_millis(keeps.saturating_add(gathers.max(0)).cast_unsigned()))
        }
        _ => TopicRetention::Unknown,
    }
}

fn setting<'t>(topic: &'t ConfigResource, name: &str) -> Option<&'t str> {
    topic.get(name)?.value.as_deref()
}

fn has_policy(topic: &ConfigResource, policy: &str) -> Option<bool> {
    Some(setting(topic, "cleanup.policy")?.split(',').any(|one| one.trim() == policy))
}

fn name(topic: &ConfigResource) -> Option<String> {
    let OwnedResourceSpecifier::Topic(name) = &topic.specifier else { return None };
    Some(name.clone())
}

/// A topic that is kept for ever sets no limit, and must not hide the limit of another.
fn longer(a: TopicRetention, b: TopicRetention) -> TopicRetention {
    match (a, b) {
        (TopicRetention::Unknown, _) | (_, TopicRetention::Unknown) => TopicRetention::Unknown,
        (TopicRetention::Always, other) | (other, TopicRetention::Always) => other,
        (TopicRetention::For(a), TopicRetention::For(b)) => TopicRetention::For(a.max(b)),
    }
}
