//! Reads how long topics keep records.

use super::{REQUEST_TIMEOUT, Topics};
use crate::config::DAY;
use malote_core::{TopicRetention, TransportError};
use rdkafka::admin::{AdminOptions, ConfigResource, OwnedResourceSpecifier, ResourceSpecifier};
use std::{collections::BTreeMap, time::Duration};

/// Kafka's default `segment.ms`, assumed where the broker shows none.
const SEGMENT: Duration = DAY.saturating_mul(7);

/// What the brokers show of a topic's settings.
pub(super) struct Settings {
    retention: TopicRetention,
    pub(super) is_compacted: bool,
    pub(super) min_in_sync: Option<usize>,
}

impl Settings {
    /// A record is deleted with its whole segment, once the newest record in that is old enough, and a segment takes
    /// records for `segment.ms`. A negative retention is unlimited, and so is compaction alone.
    fn of(topic: &ConfigResource) -> Option<Self> {
        let setting = |name| topic.get(name)?.value.as_deref();
        let millis = |name| setting(name)?.parse::<i64>().ok();
        let duration = |millis: i64| Duration::from_millis(millis.max(0).cast_unsigned());
        let has_policy =
            |policy| setting("cleanup.policy").unwrap_or("delete").split(',').any(|one| one.trim() == policy);
        let retention = match millis("retention.ms") {
            _ if !has_policy("delete") => TopicRetention::Always,
            Some(..0) => TopicRetention::Always,
            keeps => TopicRetention::For(duration(keeps?) + millis("segment.ms").map_or(SEGMENT, duration)),
        };
        let min_in_sync = setting("min.insync.replicas").and_then(|count| count.parse().ok());
        Some(Self { retention, is_compacted: has_policy("compact"), min_in_sync })
    }
}

impl Topics {
    /// The longest retention among these topics. One that cannot be read is an error, unless a retention is assumed.
    pub(crate) async fn keeps(&self, topics: &[String]) -> Result<TopicRetention, TransportError> {
        let mut settings = self.settings(topics).await?;
        let mut unread: Vec<String> = topics.iter().filter(|topic| !settings.contains_key(*topic)).cloned().collect();
        if !unread.is_empty() {
            let layouts = self.layouts().await?;
            for topic in std::mem::take(&mut unread) {
                // a missing topic holds no records
                if layouts.contains_key(&topic) || self.is_hidden(&topic).await? {
                    unread.push(topic);
                }
            }
        }
        // a broker may learn of a new topic late
        for pause in [0, 200, 1800].map(Duration::from_millis) {
            if !unread.is_empty() {
                tokio::time::sleep(pause).await;
                settings.extend(self.settings(&unread).await?);
                unread.retain(|topic| !settings.contains_key(topic));
            }
        }
        let assumed = match self.config.assumed_retention {
            _ if unread.is_empty() => None,
            Some(assumed) => Some(TopicRetention::For(assumed.saturating_add(SEGMENT))),
            None => {
                let why =
                    "the broker returned no settings: grant DescribeConfigs on them, or set assumed_retention_days";
                return Err(TransportError::permanent(format!("reading the retention of the topics {unread:?}"), why));
            }
        };
        let longest = settings.into_values().map(|settings| settings.retention).chain(assumed).reduce(longer);
        Ok(longest.unwrap_or(if topics.is_empty() {
            TopicRetention::For(Duration::ZERO)
        } else {
            TopicRetention::Unknown
        }))
    }

    /// The topics that are compacted, or whose settings may not be read.
    pub(crate) async fn possibly_compacted(&self, topics: &[String]) -> Result<Vec<String>, TransportError> {
        let settings = self.settings(topics).await?;
        Ok(topics.iter().filter(|topic| settings.get(*topic).is_none_or(|of| of.is_compacted)).cloned().collect())
    }

    /// Leaves out topics that are missing or whose settings may not be read: the client reports no error for either.
    pub(super) async fn settings(&self, topics: &[String]) -> Result<BTreeMap<String, Settings>, TransportError> {
        let asked: Vec<_> = topics.iter().map(|topic| ResourceSpecifier::Topic(topic)).collect();
        if asked.is_empty() {
            return Ok(BTreeMap::new());
        }
        let options = AdminOptions::new().request_timeout(Some(REQUEST_TIMEOUT));
        let configs = self.admin().await?.describe_configs(&asked, &options).await;
        let configs = configs.map_err(|error| TransportError::transient("reading the settings of topics", error))?;
        let named = |topic: ConfigResource| match &topic.specifier {
            OwnedResourceSpecifier::Topic(name) => Some((name.clone(), Settings::of(&topic)?)),
            _ => None,
        };
        Ok(configs.into_iter().flatten().filter_map(named).collect())
    }
}

/// A topic that is kept for ever sets no limit, and must not hide the limit of another.
fn longer(a: TopicRetention, b: TopicRetention) -> TopicRetention {
    match (a, b) {
        (TopicRetention::For(a), TopicRetention::For(b)) => TopicRetention::For(a.max(b)),
        (TopicRetention::For(_), _) => a,
        _ => b,
    }
}
