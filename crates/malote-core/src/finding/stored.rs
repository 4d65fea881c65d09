//! Findings that a process or a command keeps in the store.

use super::Kind;
use crate::port::{Columns, FromRow, Unreadable};
use chrono::{DateTime, Utc};
use std::time::Duration;

/// What another command or a running process has found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredFinding {
    /// The name of a [`Kind`]. A later release may store others.
    pub kind: String,
    /// What it concerns, such as a consumer or a task.
    pub subject: String,
    /// What was found.
    pub summary: String,
    /// When the oldest event that it concerns was written.
    pub since: Option<DateTime<Utc>>,
    /// How long ago that was.
    pub age: Duration,
}

impl StoredFinding {
    /// How often a process stores a finding again while it applies.
    pub const RENEWAL: Duration = Duration::from_secs(30);

    /// The subject, without its host, under which a process reports that a type has reached an operator's limits.
    pub fn throttle_prefix(consumer: &str, kind: &str) -> String {
        format!("{consumer} {kind} on ")
    }

    /// The subject under which each complete run of a rule stores [`Kind::RuleOverdue`] in advance. It applies from this age.
    pub fn overdue_subject(rule: &str, max_age: Duration) -> String {
        format!("{} {rule}", max_age.as_secs())
    }

    /// The reconciliation rule that it concerns, and the age from which it applies.
    pub fn rule(&self) -> Option<(&str, Duration)> {
        if self.kind == Kind::RuleOverdue.as_str() {
            let (seconds, rule) = self.subject.split_once(' ')?;
            return Some((rule, Duration::from_secs(seconds.parse().ok()?)));
        }
        let is_of_rule = [Kind::DataDiffers, Kind::RuleUndecided].iter().any(|kind| kind.as_str() == self.kind);
        is_of_rule.then_some((&self.subject, Duration::ZERO))
    }
}

impl FromRow for StoredFinding {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            kind: row.get("kind")?,
            subject: row.get("subject")?,
            summary: row.get("summary")?,
            since: row.get("since")?,
            age: row.get("age")?,
        })
    }
}
