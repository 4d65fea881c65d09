//! A record as a transport holds it, and its offset.

use bytes::Bytes;

/// A record's topic, partition and offset, and the assignment under which it was delivered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RecordOffset {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The offset within the partition.
    pub offset: i64,
    /// Counts the assignments of the partition to this member, to detect offsets from before a rebalance.
    pub assignment: u64,
}

impl RecordOffset {
    /// The name under which the store keeps a record that is no event.
    #[doc(hidden)]
    pub fn name(&self) -> String {
        format!("{} partition {} offset {}", self.topic, self.partition, self.offset)
    }

    /// The inverse of [`name`](Self::name). After a failed redrive, the name is all that a dead letter has of its position.
    #[doc(hidden)]
    pub fn from_name(name: &str) -> Option<Self> {
        let (rest, offset) = name.rsplit_once(" offset ")?;
        let (topic, partition) = rest.rsplit_once(" partition ")?;
        Some(Self {
            topic: topic.into(),
            partition: partition.parse().ok()?,
            offset: offset.parse().ok()?,
            assignment: 0,
        })
    }
}

/// An undecoded record of the transport.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct RawRecord {
    /// The record's key.
    pub key: Option<Bytes>,
    /// The record's headers, in order.
    pub headers: Vec<(String, Bytes)>,
    /// The record's value; none for a tombstone.
    pub payload: Option<Bytes>,
}

impl std::fmt::Debug for RawRecord {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RawRecord")
            .field("headers", &self.headers.len())
            .field("payload_bytes", &self.payload.as_ref().map_or(0, Bytes::len))
            .finish_non_exhaustive()
    }
}
