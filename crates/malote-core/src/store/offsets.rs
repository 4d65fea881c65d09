//! Stored offsets: how far a consumer has handled each partition, according to its own database.

use crate::{delivery::positions::StoredOffset, port::InspectFuture};

/// The stored offsets of a store. An `owner` is a random number that identifies one subscription.
pub trait Offsets {
    /// Returns the stored offsets of a consumer.
    fn offsets<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Vec<StoredOffset>>;
    /// Takes over partitions and sets their offsets. Returns those whose row was still as the claim expects it.
    fn claim_offsets<'a>(
        &'a self,
        consumer: &'a str,
        owner: i64,
        claims: &'a [OffsetClaim],
    ) -> InspectFuture<'a, Vec<(String, i32)>>;
    /// Advances offsets, in one statement. Returns the partitions whose row [is intact](StoredOffset::is_intact); the
    /// others are unchanged.
    fn save_offsets<'a>(
        &'a self,
        consumer: &'a str,
        owner: i64,
        saves: &'a [OffsetSave],
    ) -> InspectFuture<'a, Vec<(String, i32)>>;
    /// Whether another server can take the place of this one while a process runs.
    fn can_fail_over(&self) -> bool;
}

/// The takeover of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OffsetClaim {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The topic's current id.
    pub topic_id: Option<String>,
    /// Where the new owner starts.
    pub offset: i64,
    /// The owner and the offset of the row from which that start was decided, if there was one.
    pub expected: Option<(i64, i64)>,
}

/// An advance within a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OffsetSave {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The first offset that is not handled.
    pub offset: i64,
    /// What this owner saved or claimed last.
    pub saved: i64,
}
