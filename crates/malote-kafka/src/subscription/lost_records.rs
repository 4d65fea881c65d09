//! Detects records that were deleted before the group read them, for a member that stores no offsets.
//!
//! The client silently skips to the oldest remaining record, so the first record of each assignment is compared with
//! the committed offset. Transaction markers and compaction leave holes, so only offsets below the partition's start
//! count as lost.

use super::{context::GroupContext, shared::SharedState};
use malote_core::Delivery;
use rdkafka::{
    Offset, TopicPartitionList,
    consumer::{BaseConsumer, Consumer},
    error::KafkaResult,
};
use std::time::Duration;

/// The timeout of the query; on timeout nothing is reported.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Reports records lost before the first one of an assignment.
pub(super) fn warn(consumer: &BaseConsumer<GroupContext>, group: &str, shared_state: &SharedState, first: &Delivery) {
    let place = &first.place;
    if place.offset == 0 || !shared_state.is_first(&(place.topic.clone(), place.partition)) {
        return;
    }
    match missing(consumer, &place.topic, place.partition, place.offset) {
        Ok(Some((from, to))) => tracing::error!(
            group,
            topic = place.topic,
            partition = place.partition,
            first = from,
            last = to,
            "records were removed before this group has read them; it goes on at the oldest one that is left, \
             and `malote replay` sends again what the outbox still keeps"
        ),
        Ok(_) => {}
        Err(error) => consumer.context().limiter.warn("asking what is missing", format_args!("{error}")),
    }
}

/// The first and the last offset of what is missing before `found`.
fn missing(
    consumer: &BaseConsumer<GroupContext>,
    topic: &str,
    partition: i32,
    found: i64,
) -> KafkaResult<Option<(i64, i64)>> {
    let mut asked = TopicPartitionList::with_capacity(1);
    asked.add_partition(topic, partition);
    let committed = consumer.committed_offsets(asked, QUERY_TIMEOUT)?;
    let Some(Offset::Offset(from)) = committed.find_partition(topic, partition).map(|element| element.offset()) else {
        return Ok(None);
    };
    if from >= found {
        return Ok(None);
    }
    let (oldest, _) = consumer.fetch_watermarks(topic, partition, QUERY_TIMEOUT)?;
    let end = oldest.min(found);
    Ok((end > from).then(|| (from, end - 1)))
}
