//! Operations on lanes beyond [`ParkingStore`](crate::ParkingStore): for circuit breakers, the retry budget and sagas.

use super::StoredRecord;
use crate::{
    delivery::{ClaimDue, Due, Lane, Pick},
    port::{Columns, FromRow, InspectFuture, Unreadable},
};
use serde::Serialize;
use std::time::Duration;

/// Each operation is a transaction of its own.
pub trait Lanes {
    /// Returns the types that have suspended messages. Their keys are counted up to `limit`.
    fn suspended(&self, limit: u32) -> InspectFuture<'_, Vec<SuspendedType>>;
    /// Claims lanes whose head is a suspended message of this type, whether they are due or not.
    fn claim_suspended<'a>(
        &'a self,
        consumer: &'a str,
        kind: &'a str,
        pick: Pick,
        request: &'a ClaimDue,
    ) -> InspectFuture<'a, Due>;
    /// Claims the oldest lanes whose head waits for the limits of this type, whether they are due or not.
    fn claim_limited<'a>(&'a self, consumer: &'a str, kind: &'a str, request: &'a ClaimDue) -> InspectFuture<'a, Due>;
    /// Ends a claim as if its process had crashed.
    fn expire_claim<'a>(&'a self, consumer: &'a str, lane: &'a Lane, epoch: i64) -> InspectFuture<'a, ()>;
    /// Makes the claims with these lanes and epochs last for `lease` from now. Skips those that have ended.
    fn renew_claims<'a>(
        &'a self,
        consumer: &'a str,
        claims: &'a [(Lane, i64)],
        lease: Duration,
    ) -> InspectFuture<'a, ()>;
    /// Whether a lane has been due for longer than `delay`.
    fn has_late_lanes<'a>(&'a self, consumer: &'a str, delay: Duration) -> InspectFuture<'a, bool>;
    /// Among the next `limit` lanes, makes those due whose head is a failed message of this type. Deferrals keep their time.
    fn end_backoffs<'a>(&'a self, consumer: &'a str, kind: &'a str, limit: u32) -> InspectFuture<'a, ()>;
    /// Makes those of these lanes due whose head was deferred with an error that contains one of `texts`.
    fn end_deferrals<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane], texts: &'a [&'a str])
    -> InspectFuture<'a, ()>;
    /// Returns tokens to the retry budget.
    fn refund_retries<'a>(&'a self, consumer: &'a str, tokens: u32) -> InspectFuture<'a, ()>;
    /// Removes the commands of these lanes that repeat the operation of an earlier one, and marks them as handled. Replayed,
    /// redriven and attempted commands stay.
    fn merge_repeats<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane]) -> InspectFuture<'a, ()>;
    /// Makes those of these lanes due whose head is a failed command: of one of `kinds`, with its compensation behind it, or of
    /// the consumer's own saga, with a resend behind it or after an operator's skip.
    fn wake_commands<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane], kinds: &'a [String]) -> InspectFuture<'a, ()>;
    /// Whether a claimed command is transactional or known to have had no call, and its compensation waits behind it.
    fn may_skip(&self, n: i64, is_transactional: bool) -> InspectFuture<'_, bool>;
    /// Withdraws all such knowledge, after a failover that may have lost commits.
    fn clear_uncalled<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, ()>;
    /// Returns the dead letters of these lanes.
    fn dead_in_lanes<'a>(&'a self, consumer: &'a str, lanes: &'a [Lane]) -> InspectFuture<'a, Vec<StoredRecord>>;
}

/// The messages of one type that a circuit breaker has suspended.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SuspendedType {
    /// The consumer.
    pub consumer: String,
    /// The type.
    #[serde(rename = "type")]
    pub kind: String,
    /// The number of keys.
    pub keys: u64,
    /// How long the oldest has been parked.
    pub oldest_seconds: f64,
    /// The error of the newest.
    pub cause: String,
}

impl FromRow for SuspendedType {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            keys: row.get("keys")?,
            oldest_seconds: row.get::<Option<Duration>>("age")?.unwrap_or_default().as_secs_f64(),
            cause: row.get::<Option<String>>("cause")?.unwrap_or_default(),
        })
    }
}
