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
    admin::{AdminClient, AdminOptions, ConfigResource, NewTopic, ResourceSpecifier, TopicReplication},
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
}

impl Topics {
    pub(crate) fn new(config: &Builder) -> Result<Self, ConfigError> {
        let admin = config.admin().create_with_context(LoggingContext::default()).map_err(refused)?;
        Ok(Self {
            admin: Arc::new(admin),
            partitions: config.partitions,
            replication: config.replication,
            known: Arc::default(),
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
        Ok(())
    }

    /// Checks topics against the brokers' metadata, and returns those that are missing or not ready.
    pub(crate) async fn find_missing(&self, topics: &[String]) -> Result<Vec<String>, TransportError> {
        let partition_counts = self.partition_counts().await?;
        let mut missing = Vec::new();
        for topic in topics {
            match partition_counts.get(topic) {
                None => missing.push(topic.clone()),
                Some((count, _)) if *count < self.partitions => {
                    let why = format!(
                        "it has {count} partitions and {} are configured: raise the topic's count, or configure {count}",
                        self.partitions
                    );
                    return Err(TransportError::permanent(format!("checking the topic {topic:?}"), why));
                }
                Some((count, led)) if led < count => missing.push(topic.clone()),
                Some((count, _)) => self.note(topic, *count),
            }
        }
        Ok(missing)
    }

    /// How long the brokers keep what is sent to these topics, by the topics' own settings.
    pub(crate) async fn keeps(&self, topics: &[String]) -> Result<TopicRetention, TransportError> {
        let doing = "asking how long topics keep their records";
        let asked: Vec<_> = topics.iter().map(|topic| ResourceSpecifier::Topic(topic)).collect();
        if asked.is_empty() {
            return Ok(TopicRetention::For(Duration::ZERO));
        }
        let options = AdminOptions::new().request_timeout(Some(REQUEST_TIMEOUT));
        let configs = self.admin.describe_configs(&asked, &options).await;
        let configs = configs.map_err(|error| TransportError::transient(doing, error))?;
        let mut longest = TopicRetention::For(Duration::ZERO);
        for topic in configs {
            let topic = topic.map_err(|code| TransportError::transient(doing, KafkaError::AdminOp(code)))?;
            longest = longer(longest, kept(&topic));
        }
        Ok(longest)
    }

    /// How many partitions each of these topics has, of those that there are.
    pub(crate) async fn partitions(&self, topics: &[String]) -> Result<Vec<(String, u32)>, TransportError> {
        let partition_counts = self.partition_counts().await?;
        Ok(topics.iter().filter_map(|topic| Some((topic.clone(), partition_counts.get(topic)?.0))).collect())
    }

    fn note(&self, topic: &str, count: u32) {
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

    /// All topics, each with the number of its partitions and of those that have a leader. All are
    /// asked for, since asking for one by name makes some brokers create it.
    async fn partition_counts(&self) -> Result<BTreeMap<String, (u32, u32)>, TransportError> {
        let admin = self.admin.clone();
        let asked = tokio::task::spawn_blocking(move || {
            let metadata = admin.inner().fetch_metadata(None, REQUEST_TIMEOUT)?;
            let whole = metadata.topics().iter().filter(|t| t.error().is_none() && !t.partitions().is_empty());
            let count = |n: usize| u32::try_from(n).unwrap_or(u32::MAX);
            let counted = whole.map(|topic| {
                let led = topic.partitions().iter().filter(|p| p.leader() >= 0).count();
                (topic.name().to_owned(), (count(topic.partitions().len()), count(led)))
            });
            Ok::<_, KafkaError>(counted.collect())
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
    let setting = |name: &str| topic.get(name).and_then(|entry| entry.value.as_deref());
    let deletes = setting("cleanup.policy").is_none_or(|policy| policy.split(',').any(|p| p.trim() == "delete"));
    let millis = |name: &str| setting(name)?.parse::<i64>().ok();
    match (millis("retention.ms"), millis("segment.ms")) {
        _ if !deletes => TopicRetention::Always,
        (Some(..0), _) => TopicRetention::Always,
        (Some(keeps), Some(gathers)) => {
            TopicRetention::For(Duration::from_millis(keeps.saturating_add(gathers.max(0)).cast_unsigned()))
        }
        _ => TopicRetention::Unknown,
    }
}

fn longer(a: TopicRetention, b: TopicRetention) -> TopicRetention {
    match (a, b) {
        (TopicRetention::Unknown, _) | (_, TopicRetention::Unknown) => TopicRetention::Unknown,
        (TopicRetention::Always, _) | (_, TopicRetention::Always) => TopicRetention::Always,
        (TopicRetention::For(a), TopicRetention::For(b)) => TopicRetention::For(a.max(b)),
    }
}
