//! What the diagnosis reads from a store beyond its status.

use super::diagnosis::Kind;
use crate::{
    Class, StoreError,
    inspect::{InspectFuture, Status},
    rows::{Columns, FromRow, Unreadable},
};
use chrono::{DateTime, Utc};
use std::{collections::BTreeMap, time::Duration};

/// Stored findings, and checks that are too costly for every poll.
pub trait Evidence {
    /// Returns the stored findings that have not expired.
    fn stored_findings(&self) -> InspectFuture<'_, Vec<StoredFinding>>;
    /// Stores a finding, or replaces the one of this kind and subject. It expires after [`Kind::lifetime`].
    fn save_finding<'a>(
        &'a self,
        kind: Kind,
        subject: &'a str,
        summary: &'a str,
        since: Option<DateTime<Utc>>,
    ) -> InspectFuture<'a, ()>;
    /// Deletes a finding, and all that have expired.
    fn remove_finding<'a>(&'a self, kind: Kind, subject: &'a str) -> InspectFuture<'a, ()>;
    /// Groups up to `limit` parked keys by what their first message waits for.
    fn parked_waits(&self, limit: u32) -> InspectFuture<'_, Vec<ParkedWait>>;
    /// Whether the disk is known to be full. PostgreSQL needs a test write for that.
    fn is_disk_full(&self) -> InspectFuture<'_, bool>;
}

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

/// Stores the result of a check: saves the summaries in `found` by subject, and deletes the findings of other subjects that
/// `has_passed`. Only reads if there is nothing to save or delete.
///
/// # Errors
/// When the store fails, or the role may not write.
pub async fn store_result(
    store: &dyn super::InternalStore,
    kind: Kind,
    found: &BTreeMap<String, String>,
    has_passed: &(dyn Fn(&str) -> bool + Sync),
) -> Result<(), StoreError> {
    for (subject, summary) in found {
        store.save_finding(kind, subject, summary, None).await?;
    }
    for stored in store.stored_findings().await? {
        if stored.kind == kind.as_str() && !found.contains_key(&stored.subject) && has_passed(&stored.subject) {
            store.remove_finding(kind, &stored.subject).await?;
        }
    }
    Ok(())
}

/// Parked keys whose first messages wait for the same reason.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ParkedWait {
    /// Their consumer.
    pub consumer: String,
    /// The type of those messages, if it is readable.
    pub kind: Option<String>,
    /// The class of their last failure.
    pub class: Option<String>,
    /// Whether they were deferred or throttled, and have never failed.
    pub is_deferred: bool,
    /// Whether they wait for sagas that do not exist.
    pub lacks_saga: bool,
    /// The number of keys.
    pub keys: u64,
    /// How long the oldest message of these keys has been parked.
    pub age: Duration,
    /// How long the earliest next attempt is overdue.
    pub overdue: Duration,
}

impl ParkedWait {
    /// How many keys are read.
    pub const MAX_KEYS: u32 = Status::COUNTED as u32 + 1;

    /// Whether these are all parked keys.
    pub fn are_complete(waits: &[Self]) -> bool {
        waits.iter().map(|wait| wait.keys).sum::<u64>() < u64::from(Self::MAX_KEYS)
    }

    /// Whether their last failure has this class.
    pub fn is(&self, class: Class) -> bool {
        self.class.as_deref() == Some(class.as_str())
    }
}

impl FromRow for ParkedWait {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            class: row.get("class")?,
            is_deferred: row.get("is_deferred")?,
            lacks_saga: row.get("lacks_saga")?,
            keys: row.get("keys")?,
            age: row.get("age")?,
            overdue: row.get::<Option<Duration>>("overdue")?.unwrap_or_default(),
        })
    }
}
