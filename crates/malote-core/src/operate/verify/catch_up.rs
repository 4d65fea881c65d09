//! Whether a consumer has acknowledged everything that was published when the verification began.

use crate::delivery::PartitionLag;
use std::time::Duration;

/// A running consumer has measured and recorded its backlog within this time.
pub const RECORDING_INTERVAL: Duration = Duration::from_secs(20);

/// A consumer's progress on a topic, relative to the start of the verification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CatchUp {
    /// It has acknowledged every record from before the start.
    Done,
    /// Such records may still be in its backlog.
    Behind,
    /// The transport or its store did not answer.
    Unknown,
}

impl CatchUp {
    /// Decides without the transport, from the backlog that the consumer records: `oldest` is the age of its first
    /// record. What it recorded before the start says nothing, so it must have run for `interval` since.
    pub fn recorded(is_running: bool, oldest: Option<Duration>, elapsed: Duration, interval: Duration) -> Self {
        let is_done = is_running && elapsed >= interval && oldest.is_none_or(|oldest| oldest < elapsed);
        if is_done { Self::Done } else { Self::Behind }
    }
}

/// The end offsets of a topic's partitions that had a backlog when it was first measured. A busy consumer passes them
/// even if its backlog is never empty.
#[derive(Clone, Debug)]
pub struct Watermark(Vec<(i32, i64)>);

impl Watermark {
    /// Takes the end offsets from a group's lag on one topic.
    pub fn of(lags: &[PartitionLag]) -> Self {
        Self(lags.iter().map(|lag| (lag.partition, lag.offset.saturating_add_unsigned(lag.records))).collect())
    }

    /// Compares it with the same or a later measurement.
    pub fn catch_up(&self, lags: &[PartitionLag]) -> CatchUp {
        let is_behind =
            |lag: &PartitionLag| self.0.iter().any(|&(partition, end)| partition == lag.partition && lag.offset < end);
        if lags.iter().any(is_behind) { CatchUp::Behind } else { CatchUp::Done }
    }
}
