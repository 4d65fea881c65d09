//! What another program has done in a consumer group before a service has taken it over.

use crate::delivery::positions::PartitionBounds;
use serde_json::json;

/// What another program in a service's consumer group has done, and the service does not continue.
#[derive(Debug, Default)]
pub struct PreviousConsumer {
    /// The topics that only it reads.
    pub other_topics: Vec<OtherTopic>,
    /// The service's topics whose records it has merged by their timestamps, as Kafka Streams does. Empty unless they are several.
    pub merged_topics: Vec<String>,
    /// The topics that hold its state, which goes stale while it is replaced.
    pub state_topics: Vec<String>,
    /// Whether its offsets seem to be those of the last handled records, and not of the next ones.
    pub may_commit_last_handled: bool,
}

/// A topic that only a group's previous consumer reads.
#[derive(Debug)]
pub struct OtherTopic {
    /// Its name.
    pub name: String,
    /// Whether records follow the group's offsets, and no member of the group reads them.
    pub is_abandoned: bool,
    /// The offsets of each group that reads it.
    pub offsets: Vec<PreviousOffset>,
}

/// An offset that nobody commits after a takeover. Kafka expires it, by default after 7 days, but the previous consumer needs it at a
/// return. So the service stores it as a setting.
#[derive(Debug, PartialEq, Eq)]
pub struct PreviousOffset {
    /// The service's own group, or that of a retry or dead-letter topic.
    pub group: String,
    /// The topic.
    pub topic: String,
    /// The topic's ID, if the brokers have IDs.
    pub topic_id: Option<String>,
    /// The partition.
    pub partition: i32,
    /// The offset of the next record.
    pub offset: i64,
}

impl PreviousOffset {
    /// The prefix of these settings.
    const PREFIX: &str = "previous-offset:";

    /// A group's present offset, if it has one.
    pub fn new(group: &str, now: &PartitionBounds) -> Option<Self> {
        let offset = now.committed.filter(|_| !now.lacks_offset)?.max(now.first);
        let (topic, topic_id) = (now.topic.clone(), now.topic_id.clone());
        Some(Self { group: group.to_owned(), topic, topic_id, partition: now.partition, offset })
    }

    /// The prefix of one service's settings.
    pub fn prefix_of(service: &str) -> String {
        format!("{}[{},", Self::PREFIX, json!(service))
    }

    /// The prefix of one service's settings for a topic.
    pub fn prefix_of_topic(service: &str, topic: &str) -> String {
        format!("{}{},", Self::prefix_of(service), json!(topic))
    }

    /// Encodes the offset.
    pub fn setting(&self, service: &str) -> (String, i64) {
        (
            format!("{}{}", Self::PREFIX, json!([service, self.topic, self.group, self.partition, self.topic_id])),
            self.offset,
        )
    }

    /// Decodes a stored setting.
    pub fn of((name, offset): &(String, i64)) -> Option<Self> {
        let (_, topic, group, partition, topic_id): (String, _, _, _, _) =
            serde_json::from_str(name.strip_prefix(Self::PREFIX)?).ok()?;
        Some(Self { group, topic, topic_id, partition, offset: *offset })
    }

    /// The offset that the group must get back, if it would now start elsewhere. Without one, a client starts at the first record or
    /// after the last.
    pub fn to_restore(&self, now: &PartitionBounds) -> Option<i64> {
        let has_other_id = self.topic_id.as_ref().zip(now.topic_id.as_ref()).is_some_and(|(old, new)| old != new);
        let is_recreated = has_other_id || now.end < self.offset;
        let is_lost = match Self::new(&self.group, now) {
            Some(present) => present.offset < self.offset,
            None => now.first < now.end,
        };
        (is_lost && !is_recreated).then_some(self.offset.max(now.first))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offset() -> PreviousOffset {
        PreviousOffset {
            group: "a\",b".into(),
            topic: "retry".into(),
            topic_id: Some("old".into()),
            partition: 1,
            offset: 5,
        }
    }

    #[test]
    fn a_stored_offset_is_read_again_and_belongs_to_one_service_and_topic() {
        let setting = offset().setting("ledger");
        assert_eq!(PreviousOffset::of(&setting), Some(offset()));
        assert!(setting.0.starts_with(&PreviousOffset::prefix_of_topic("ledger", "retry")));
        assert!(!setting.0.starts_with(&PreviousOffset::prefix_of_topic("ledger", "re")));
        assert!(!setting.0.starts_with(&PreviousOffset::prefix_of("led")));
    }

    #[test]
    fn an_offset_is_restored_only_while_the_partition_has_records() {
        let to_restore = |first, committed: Option<i64>, end| {
            let (lacks_offset, committed) = (committed.is_none(), committed.or(Some(first)));
            offset().to_restore(&PartitionBounds { first, end, committed, lacks_offset, ..PartitionBounds::default() })
        };
        assert_eq!(
            [to_restore(0, None, 5), to_restore(4, Some(4), 9), to_restore(6, None, 9)],
            [Some(5), Some(5), Some(6)]
        );
        assert_eq!([to_restore(0, Some(5), 9), to_restore(0, Some(7), 9)], [None; 2], "it is kept");
        assert_eq!([to_restore(5, None, 5), to_restore(5, Some(2), 5)], [None; 2], "the records are deleted");
        assert_eq!(to_restore(0, None, 2), None, "the topic is recreated");
        let other =
            PartitionBounds { topic_id: Some("new".into()), end: 9, lacks_offset: true, ..PartitionBounds::default() };
        assert_eq!(offset().to_restore(&other), None, "it is recreated, and has grown");
    }
}
