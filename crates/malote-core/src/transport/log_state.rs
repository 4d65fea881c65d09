//! The state of the PostgreSQL log as a whole.

use crate::delivery::Backlog;

/// The state of the PostgreSQL log.
#[derive(Clone, Debug, Default)]
pub struct LogState {
    /// Whether it takes no records.
    pub is_closed: bool,
    /// The groups that have yet to read expired records, each with the topic; sorted.
    pub blocking: Vec<(String, String)>,
    /// How long ago the oldest record expired, if its deletion is overdue.
    pub expired_seconds: Option<f64>,
    /// The backlogs of the groups without a live member.
    pub stopped: Vec<Backlog>,
}
