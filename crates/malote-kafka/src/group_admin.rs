//! See [`GroupAdmin`].

use crate::{KafkaShared, owners, previous_consumer, subscription};
use malote_core::{
    BoxFuture, RawRecord, TransportError,
    internal::{
        AssignedPartition, PartitionState,
        positions::{GroupAdmin, PartitionBounds, PreviousConsumer},
    },
};
use rdkafka::{admin::AdminOptions, error::RDKafkaErrorCode};
use std::{
    ops::Range,
    time::{Duration, SystemTime},
};

const DELETE_TIMEOUT: Duration = Duration::from_secs(10);

impl GroupAdmin for KafkaShared {
    fn bounds<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
        time: SystemTime,
    ) -> BoxFuture<'a, Result<Vec<PartitionBounds>, TransportError>> {
        Box::pin(async move {
            let mut partitions = Vec::new();
            for (topic, count) in self.topics.partitions(topics).await? {
                let numbered =
                    |partition| AssignedPartition { topic: topic.clone(), partition, assignment: 0, rejected: false };
                partitions.extend((0..count.cast_signed()).map(numbered));
            }
            let (config, credentials) = (self.config.inspector(group), self.config.credentials.clone());
            let states = subscription::inspect_partitions(config, credentials, partitions.clone(), time, false).await?;
            if states.len() < partitions.len() {
                return Err(TransportError::transient("reading the offsets of topics", "a partition is unavailable"));
            }
            Ok(states.into_iter().map(bounds).collect())
        })
    }

    fn scan<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
        keep: fn(&RawRecord) -> bool,
    ) -> BoxFuture<'a, Result<Vec<(i64, RawRecord)>, TransportError>> {
        Box::pin(self.topics.scan(topic, ranges, keep))
    }

    fn uses_event_time(&self, topic: &str) -> bool {
        self.config.uses_event_time(topic)
    }

    fn has_partition_header(&self, topic: &str) -> bool {
        self.config.configured_partition_header(topic).is_some()
    }

    fn has_event_time_topics(&self) -> bool {
        self.config.has_event_time_topics()
    }

    fn previous_consumer<'a>(
        &'a self,
        group: &'a str,
        consumed: &'a [String],
    ) -> BoxFuture<'a, Result<PreviousConsumer, TransportError>> {
        Box::pin(previous_consumer::find(self, group, consumed))
    }

    fn scan_committed<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
    ) -> BoxFuture<'a, Result<Vec<(i64, RawRecord)>, TransportError>> {
        Box::pin(self.topics.scan_committed(topic, ranges))
    }

    fn compacted<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<Vec<String>, TransportError>> {
        Box::pin(self.topics.possibly_compacted(topics))
    }

    fn has_members<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Result<bool, TransportError>> {
        Box::pin(async move {
            let doing = format!("listing the members of the group {group:?}");
            let (admin, group) = (self.topics.admin().await?, group.to_owned());
            let found = tokio::task::spawn_blocking(move || owners::describe(&admin, &group, &[])).await;
            let found = found.map_err(|error| TransportError::transient(&doing, error))?;
            Ok(found.map_err(|error| TransportError::transient(&doing, error))?.is_active)
        })
    }

    /// Kafka's retention does not depend on groups.
    fn remove<'a>(
        &'a self,
        group: &'a str,
        _successor: Option<&'a str>,
    ) -> BoxFuture<'a, Result<bool, TransportError>> {
        Box::pin(async move {
            let (doing, admin) = (format!("deleting the group {group:?}"), self.topics.admin().await?);
            let options = AdminOptions::new().request_timeout(Some(DELETE_TIMEOUT));
            let results = admin.delete_groups(&[group], &options).await;
            match results.map_err(|error| TransportError::transient(&doing, error))?.pop() {
                Some(Err((_, RDKafkaErrorCode::GroupAuthorizationFailed))) => Ok(false),
                Some(Err((_, code))) if code != RDKafkaErrorCode::GroupIdNotFound => {
                    Err(TransportError::transient(doing, code))
                }
                _ => Ok(true),
            }
        })
    }
}

fn bounds(PartitionState { assigned, topic_id, group, first, recent, end, .. }: PartitionState) -> PartitionBounds {
    PartitionBounds {
        topic: assigned.topic,
        partition: assigned.partition,
        topic_id,
        first,
        at_time: recent.min(end),
        end,
        lacks_offset: group.is_none(),
        committed: Some(group.map_or(first, |group| group.offset())),
    }
}
