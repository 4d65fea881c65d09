//! Finds what another program has done in a service's consumer group, and the service does not continue.
//!
//! Kafka Streams commits an input as soon as it has written it to a repartition topic, and Spring Kafka does so with a retry topic.
//! So after a stop, those topics may hold unhandled work.

use crate::{KafkaShared, owners, subscription};
use malote_core::{
    TransportError, chain,
    internal::positions::{GroupAdmin as _, OtherTopic, PartitionBounds, PreviousConsumer, PreviousOffset},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, SystemTime},
};

/// The longest backlog of a partition that is read, to tell records from the markers of transactions.
const LONGEST_READ: i64 = 100;
/// How long a consumer may take to commit a record. Most commit every five seconds.
const COMMIT_DELAY: Duration = Duration::from_secs(20);

/// By default, the suffix that Spring Kafka gives to a retry topic has this word.
const RETRY: &str = "retry";
/// The header in which Spring Kafka names the group in which a record has failed.
const FAILED_IN: &str = "kafka_dlt-original-consumer-group";

pub(crate) async fn find(
    kafka: &KafkaShared,
    group: &str,
    consumed: &[String],
) -> Result<PreviousConsumer, TransportError> {
    let mut topics = kafka.topics.all_partitions().await?;
    topics.retain(|(topic, _)| !topic.starts_with("__"));
    let commits = external_commits(kafka, group, topics.clone()).await?;
    if commits.is_empty() {
        return Ok(PreviousConsumer::default());
    }
    let (merged_topics, state_topics) = match commits.values().any(|metadata| is_of_streams(metadata)) {
        true => (merged_topics(group, consumed, &commits), state_topics(group, &topics)),
        false => (Vec::new(), Vec::new()),
    };
    let (inherited, others): (Vec<_>, _) = commits.into_keys().partition(|topic| consumed.contains(topic));
    let may_commit_last_handled = is_one_record_behind(kafka, group, &inherited).await?;
    topics.retain(|(topic, _)| !consumed.contains(topic) && !others.contains(topic));
    let mut other_topics = read_by(kafka, group, others).await?;
    other_topics.extend(derived_topics(kafka, group, consumed, topics).await);
    Ok(PreviousConsumer { other_topics, merged_topics, state_topics, may_commit_last_handled })
}

/// The inputs of a Kafka Streams application, if it has several. `commits` has the metadata of each topic's offsets.
fn merged_topics(group: &str, consumed: &[String], commits: &BTreeMap<String, String>) -> Vec<String> {
    // It commits no offsets for a global table. A topic with the service's prefix is malote's own.
    let is_input = |topic: &&String| match commits.get(*topic) {
        Some(metadata) => is_of_streams(metadata),
        None => !topic.starts_with(&format!("{group}.")),
    };
    let inputs = Vec::from_iter(consumed.iter().filter(is_input).cloned());
    if inputs.len() > 1 { inputs } else { Vec::new() }
}

/// The changelogs of a Kafka Streams application's state stores.
fn state_topics(group: &str, topics: &[(String, u32)]) -> Vec<String> {
    let is_state = |topic: &&String| topic.starts_with(&format!("{group}-")) && topic.ends_with("-changelog");
    topics.iter().map(|(topic, _)| topic).filter(is_state).cloned().collect()
}

/// Whether no partition's offset has reached its end, although some lack only one old record. A transaction's marker is none.
async fn is_one_record_behind(kafka: &KafkaShared, group: &str, topics: &[String]) -> Result<bool, TransportError> {
    let mut bounds = kafka.bounds(group, topics, SystemTime::now() - COMMIT_DELAY).await?;
    bounds.sort_by_key(|of| of.partition);
    let lag = |of: &PartitionBounds| of.committed.map(|offset| of.end - offset);
    if bounds.iter().any(|of| of.first < of.end && lag(of) == Some(0)) {
        return Ok(false);
    }
    for of in bounds.iter_mut().filter(|of| lag(of) != Some(1) || of.at_time < of.end) {
        of.committed = Some(of.end);
    }
    for topic in topics {
        if has_backlog(kafka, topic, &bounds).await {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Kafka Streams commits the Base64 of a version, which is 1 or 2, and of the partition's time in eight bytes. That is -1 if unknown.
fn is_of_streams(metadata: &str) -> bool {
    metadata.len() >= 12 && ["AQAA", "AgAA", "Af//", "Av//"].iter().any(|start| metadata.starts_with(start))
}

async fn external_commits(
    kafka: &KafkaShared,
    group: &str,
    topics: Vec<(String, u32)>,
) -> Result<BTreeMap<String, String>, TransportError> {
    subscription::external_commits(kafka.config.inspector(group), kafka.config.credentials.clone(), topics).await
}

/// The retry and dead-letter topics among `others`. Spring Kafka appends the same suffix to a consumed topic and to a listener's group,
/// and a program may have several listeners, each with its own group.
async fn derived_topics(
    kafka: &KafkaShared,
    group: &str,
    consumed: &[String],
    mut others: Vec<(String, u32)>,
) -> Vec<OtherTopic> {
    let suffix_of = |topic: &str| {
        let suffixes = consumed.iter().filter_map(|input| topic.strip_prefix(input));
        suffixes.min_by_key(|suffix| suffix.len()).map(str::to_owned)
    };
    others.retain(|(topic, _)| suffix_of(topic).is_some());
    let mut found = Vec::new();
    if others.is_empty() {
        return found;
    }
    let groups = group_names(kafka).await.unwrap_or_else(|error| {
        tracing::warn!(target: "malote::kafka", "cannot tell which other groups belong to {group}: {}", chain(&error));
        BTreeSet::new()
    });
    for (topic, count) in others {
        let suffix = suffix_of(&topic).unwrap_or_default();
        let own = format!("{group}{suffix}");
        let is_retry = suffix.to_ascii_lowercase().contains(RETRY);
        // It may be another service's. Members do not tell, because a stopped one stays until its session expires.
        let is_reader =
            |name: &&String| **name == own || name.strip_suffix(&suffix).is_some_and(|it| groups.contains(it));
        let readers = BTreeSet::from_iter(groups.iter().filter(is_reader).chain(is_retry.then_some(&own)));
        let mut derived = OtherTopic { name: topic.clone(), is_abandoned: false, offsets: Vec::new() };
        for reader in readers {
            let read = async {
                let commits = external_commits(kafka, reader, vec![(topic.clone(), count)]).await?;
                read_by(kafka, reader, commits.into_keys().collect()).await
            };
            // the service may lack the right to describe that group, and the topic's records then decide
            for other in read.await.unwrap_or_default() {
                derived.is_abandoned |= other.is_abandoned;
                derived.offsets.extend(other.offsets);
            }
        }
        if is_retry && derived.offsets.iter().all(|offset| offset.group != own) {
            derived.is_abandoned |= has_failure_of(kafka, group, &topic).await;
        }
        if derived.is_abandoned || !derived.offsets.is_empty() {
            found.push(derived);
        }
    }
    found
}

async fn group_names(kafka: &KafkaShared) -> Result<BTreeSet<String>, TransportError> {
    let doing = "listing the consumer groups";
    let admin = kafka.topics.admin().await?;
    let listed = tokio::task::spawn_blocking(move || owners::group_names(&admin)).await;
    listed
        .map_err(|error| TransportError::transient(doing, error))?
        .map_err(|error| TransportError::transient(doing, error))
}

/// Examines topics for which the group has offsets.
async fn read_by(kafka: &KafkaShared, group: &str, names: Vec<String>) -> Result<Vec<OtherTopic>, TransportError> {
    if names.is_empty() {
        return Ok(Vec::new());
    }
    let mut bounds = kafka.bounds(group, &names, SystemTime::now()).await?;
    bounds.sort_by_key(|of| of.partition);
    let assigned = assigned_topics(kafka, group, &names).await?;
    let mut found = Vec::new();
    for name in names {
        let is_abandoned = !assigned.contains(&name) && has_backlog(kafka, &name, &bounds).await;
        let offsets =
            bounds.iter().filter(|of| of.topic == name).filter_map(|of| PreviousOffset::new(group, of)).collect();
        found.push(OtherTopic { name, is_abandoned, offsets });
    }
    Ok(found)
}

/// Whether a retry topic without offsets is this group's. Other consumers of the original topic give theirs the same name.
async fn has_failure_of(kafka: &KafkaShared, group: &str, topic: &str) -> bool {
    let read = async {
        let mut bounds = kafka.bounds(group, &[topic.to_owned()], SystemTime::now()).await?;
        bounds.sort_by_key(|of| of.partition);
        let ranges = Vec::from_iter(bounds.iter().map(|of| of.first.max(of.end - LONGEST_READ)..of.end));
        kafka.scan(topic, &ranges, |_| true).await
    };
    let records = read.await.unwrap_or_else(|error| {
        tracing::warn!(target: "malote::kafka", topic, "cannot tell whether {group} has left retries: {}", chain(&error));
        Vec::new()
    });
    let mut headers = records.iter().flat_map(|(_, record)| &record.headers);
    headers.any(|(name, value)| name == FAILED_IN && value == group.as_bytes())
}

/// Those that a member reads, because another service shares the group.
async fn assigned_topics(
    kafka: &KafkaShared,
    group: &str,
    topics: &[String],
) -> Result<BTreeSet<String>, TransportError> {
    let doing = format!("listing the members of the group {group:?}");
    let admin = kafka.topics.admin().await?;
    let group = group.to_owned();
    let topics = topics.to_vec();
    let found = tokio::task::spawn_blocking(move || owners::describe(&admin, &group, &topics)).await;
    let found = found.map_err(|error| TransportError::transient(&doing, error))?;
    let partitions = found.map_err(|error| TransportError::transient(&doing, error))?.partitions;
    Ok(partitions.into_iter().filter(|owner| owner.member.is_some()).map(|owner| owner.topic).collect())
}

/// A backlog that cannot be read counts as one.
async fn has_backlog(kafka: &KafkaShared, topic: &str, bounds: &[PartitionBounds]) -> bool {
    let backlog = |of: &PartitionBounds| of.committed.unwrap_or(of.first).max(of.first).min(of.end)..of.end;
    let ranges = Vec::from_iter(bounds.iter().filter(|of| of.topic == topic).map(backlog));
    match ranges.iter().map(|range| range.end - range.start).max() {
        None | Some(0) => false,
        Some(..=LONGEST_READ) => !kafka.scan_committed(topic, &ranges).await.is_ok_and(|records| records.is_empty()),
        Some(_) => true,
    }
}
