//! Stored offsets: how far a consumer has handled each partition, according to its own database.

use crate::{
    inspect::InspectFuture,
    rows::{Columns, FromRow, Unreadable},
};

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

/// How far a consumer has handled a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredOffset {
    /// The topic.
    pub topic: String,
    /// The partition.
    pub partition: i32,
    /// The id of the topic that the offset refers to, if the transport has ids.
    pub topic_id: Option<String>,
    /// The first offset that is not handled.
    pub offset: i64,
    /// The subscription that claimed the partition last.
    pub owner: i64,
    /// Whether the database server has run without interruption since that claim.
    pub same_server: bool,
}

impl StoredOffset {
    /// The owner of an offset that a rename, a seek or a retirement has left. It overrides the group's offset.
    pub const INHERITED: i64 = 0;

    /// Whether the database still has everything that `owner` committed, whose last save was `saved`. After a change of
    /// server the offset proves nothing, because the commits that followed the last save may be lost.
    pub fn is_intact(&self, owner: i64, saved: i64) -> bool {
        self.owner == owner && self.offset >= saved && self.same_server
    }
}

impl FromRow for StoredOffset {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            topic: row.get("topic")?,
            partition: row.get("partition")?,
            topic_id: row.get("topic_id")?,
            offset: row.get("next_offset")?,
            owner: row.get("owner")?,
            same_server: row.get("same_server")?,
        })
    }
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
