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
    /// The partition.
    pub partition: i32,
    /// The offset of the next record.
    pub offset: i64,
}

impl PreviousOffset {
    /// The prefix of these settings.
    const PREFIX: &str = "previous-offset:";

    /// The offset at which a group would now start.
    pub fn new(group: &str, now: &PartitionBounds) -> Self {
        let offset = now.committed.unwrap_or(now.first).max(now.first);
        Self { group: group.to_owned(), topic: now.topic.clone(), partition: now.partition, offset }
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
        (format!("{}{}", Self::PREFIX, json!([service, self.topic, self.group, self.partition])), self.offset)
    }

    /// Decodes a stored setting.
    pub fn of((name, offset): &(String, i64)) -> Option<Self> {
        let (_, topic, group, partition): (String, _, _, _) =
            serde_json::from_str(name.strip_prefix(Self::PREFIX)?).ok()?;
        Some(Self { group, topic, partition, offset: *offset })
    }

    /// Whether the group would now start at a record before this offset. A partition that ends before it has been recreated.
    pub fn is_lost(&self, now: &PartitionBounds) -> bool {
        Self::new(&self.group, now).offset < self.offset && self.offset <= now.end
    }

    /// The records after this offset that the group would get, unless it has committed a later one. The previous consumer may have
    /// handled them after the takeover.
    pub fn doubtful_records(&self, now: &PartitionBounds) -> u64 {
        let start = self.offset.max(now.first);
        if Self::new(&self.group, now).offset > start { 0 } else { (now.end - start).try_into().unwrap_or(0) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offset() -> PreviousOffset {
        PreviousOffset { group: "a\",b".into(), topic: "retry".into(), partition: 1, offset: 5 }
    }

    #[test]
    fn a_stored_offset_is_read_again_and_belongs_to_one_service_and_topic() {
        let setting = offset().setting("ledger");
        assert_eq!(PreviousOffset::of(&setting), Some(offset()));
        assert!(setting.0.starts_with(&PreviousOffset::prefix_of_topic("ledger", "retry")));
        assert!(!setting.0.starts_with(&PreviousOffset::prefix_of_topic("ledger", "re")));
        assert!(!setting.0.starts_with(&PreviousOffset::prefix_of("led")));
    }

    fn bounds(first: i64, committed: i64, end: i64) -> PartitionBounds {
        let (topic, committed) = ("retry".into(), Some(committed));
        PartitionBounds { topic, partition: 1, topic_id: None, first, at_time: end, end, committed }
    }

    #[test]
    fn an_offset_is_lost_only_while_the_records_before_it_exist() {
        let is_lost = |first, committed, end| offset().is_lost(&bounds(first, committed, end));
        assert!(is_lost(0, 0, 5) && is_lost(4, 4, 9));
        assert!(!is_lost(0, 5, 5) && !is_lost(0, 7, 9), "it is kept");
        assert!(!is_lost(5, 5, 5) && !is_lost(5, 2, 5), "the records are deleted");
        assert!(!is_lost(0, 0, 2), "the topic is recreated");
    }

    #[test]
    fn later_records_are_doubtful_unless_the_group_has_a_later_offset() {
        let cases = [(0, 0, 5), (0, 0, 9), (0, 5, 9), (0, 7, 9), (6, 6, 9), (0, 0, 2)];
        let counts = cases.map(|(first, committed, end)| offset().doubtful_records(&bounds(first, committed, end)));
        assert_eq!(counts, [0, 4, 4, 0, 3, 0]);
    }
}
