//! Detects that a log has lost rows of an adopted table, which has no cursor to keep as a checkpoint.
//!
//! The relay stores the *receipt* of each topic's last append in the transaction that marks the rows. Appends to a topic
//! commit in order, so a log that still has that append has the earlier ones too.

use crate::port::{BoxFuture, StoreError, TransportError};
use chrono::{DateTime, Utc};

/// Identifies an append by its last batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Receipt {
    /// The topic.
    pub topic: String,
    /// A receipt replaces only those of the same incarnation of the log: the others have to be checked first.
    pub incarnation: String,
    /// The log's id of the batch's partition.
    pub partition: i64,
    /// The offset after the batch.
    pub end: i64,
    /// Tells the batch from a later one at the same offsets.
    pub written_at: DateTime<Utc>,
}

impl Receipt {
    /// Whether this one makes `other` redundant.
    pub fn replaces(&self, other: &Self) -> bool {
        self.topic == other.topic && self.incarnation == other.incarnation && self.written_at >= other.written_at
    }
}

/// An append that the log no longer has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LostAppend {
    /// The end and the time of the last earlier batch of that partition, if it has one.
    pub intact: Option<(i64, DateTime<Utc>)>,
}

/// A log that issues receipts.
pub trait ReceiptIssuer: Send + Sync {
    /// The receipt of this process's last append to a topic.
    fn last_receipt(&self, topic: &str) -> Option<Receipt>;
    /// Returns, for each receipt, whether its append is lost.
    fn check<'a>(&'a self, receipts: &'a [Receipt]) -> BoxFuture<'a, Result<Vec<Option<LostAppend>>, TransportError>>;
}

/// The database of an adopted table, if it has malote's tables.
pub trait ReceiptStore: Send + Sync {
    /// Stores these with the next marks.
    fn store_with_marks(&self, receipts: Vec<Receipt>);
    /// The stored receipts, of all the table's relays.
    fn receipts(&self) -> BoxFuture<'_, Result<Vec<Receipt>, StoreError>>;
    /// Records the incidents, and replaces `receipts`.
    fn replace<'a>(
        &'a self,
        receipts: &'a [Receipt],
        by: &'a [Receipt],
        incidents: &'a [crate::finding::Incident],
    ) -> BoxFuture<'a, Result<(), StoreError>>;
}
