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

    /// Whether this is an offset in that partition, and not in one of an earlier topic with its name.
    pub fn is_in(&self, now: &PartitionBounds) -> bool {
        let has_other_id = self.topic_id.as_ref().zip(now.topic_id.as_ref()).is_some_and(|(old, new)| old != new);
        self.topic == now.topic && self.partition == now.partition && !has_other_id && self.offset <= now.end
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
    fn a_stored_offset_is_read_again_and_belongs_to_one_service() {
        let setting = offset().setting("ledger");
        assert_eq!(PreviousOffset::of(&setting), Some(offset()));
        assert!(setting.0.starts_with(&PreviousOffset::prefix_of("ledger")));
        assert!(!setting.0.starts_with(&PreviousOffset::prefix_of("led")));
    }

    #[test]
    fn an_offset_is_not_in_a_recreated_topic() {
        let is_in = |id: Option<&str>, end| {
            let (topic, topic_id) = ("retry".into(), id.map(str::to_owned));
            offset().is_in(&PartitionBounds { topic, topic_id, partition: 1, end, ..PartitionBounds::default() })
        };
        assert!(is_in(Some("old"), 5) && is_in(None, 9));
        assert!(!is_in(Some("new"), 9) && !is_in(None, 2));
    }
}
