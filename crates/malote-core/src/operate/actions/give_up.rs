//! Gives a handler up for an operator, and counts the dead letters that lack one.

use super::Operator;
use crate::{
    port::{AuditInfo, Columns, FromRow, StoreError, Unreadable},
    routing::{GiveUp, Release, StoredRelease},
    store::{Query, inspect::Status},
};
use std::collections::BTreeMap;

/// The outcome of `give-up --skip` in the audit log, which `malote check` reads.
pub const SKIP_OUTCOME: &str = "its messages are skipped";
/// A release has stopped if others outlive it by two heartbeats.
const OUTLIVED_MILLIS: i64 = 120_000;

/// The dead letters of one type that no process had a handler for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnhandledLetters {
    /// Their consumer.
    pub consumer: String,
    /// Their type.
    pub kind: String,
    /// Their number among the newest [`Status::COUNTED`] dead letters.
    pub letters: u64,
}

impl FromRow for UnhandledLetters {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { consumer: row.get("consumer")?, kind: row.get("type")?, letters: row.get("letters")? })
    }
}

/// The end of a type's skip. Another service may have executed the commands from before it.
#[derive(Clone, Debug, Default)]
pub struct SkipEnd {
    pub(crate) consumer: String,
    pub(crate) kind: String,
    /// In Unix milliseconds; 0 while the skip lasts.
    pub(crate) millis: i64,
    /// A process has set it, and no seek has followed.
    pub(crate) is_provisional: bool,
    /// Only releases without the handler have run lately.
    pub(crate) has_lapsed: bool,
}

impl FromRow for SkipEnd {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let (millis, is_confirmed): (i64, bool) = (row.get("millis")?, row.get("confirmed")?);
        let (handled, absent, seen): (i64, i64, i64) = (row.get("handled")?, row.get("absent")?, row.get("seen")?);
        let handled = handled.max(millis);
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            millis,
            is_provisional: millis > 0 && !is_confirmed,
            // a slightly later heartbeat proves nothing: in a rolling deploy, those of both releases alternate
            has_lapsed: absent >= handled || seen > handled + OUTLIVED_MILLIS,
        })
    }
}

impl Operator<'_> {
    /// Stores that these releases, which handle the type, are no longer awaited for it.
    pub async fn give_up(
        self,
        audit: &AuditInfo,
        consumer: &str,
        releases: &[&StoredRelease],
        kind: &str,
        choice: GiveUp,
    ) -> Result<(), StoreError> {
        let (name, outcome) = match choice {
            GiveUp::Dead => ("dead", "its messages become dead letters"),
            GiveUp::Skip => ("skip", SKIP_OUTCOME),
        };
        let mut action = self.begin(audit, "giving up a handler").await?;
        for StoredRelease { release, .. } in releases {
            let query = Query::new("give_up_handler").bind(consumer).bind(Release::id(&release.types));
            action.execute(query.bind(kind).bind(name)).await?;
        }
        action.note("give-up", &format!("consumer {consumer}, type {kind}"), outcome);
        action.commit().await
    }

    /// Reads the skips of one consumer, or of all. The latest end is last.
    pub async fn skip_ends(self, consumer: Option<&str>) -> Result<Vec<SkipEnd>, StoreError> {
        self.fetch("reading skipped types", Query::new("list_skip_ends").bind(consumer)).await
    }

    /// Reopens the skips of those `types` whose handler had returned without a seek and left again, and records the absence of
    /// other types. It must precede the first heartbeat of a process, which hides that the handler had left.
    pub async fn reopen_skips(self, consumer: &str, types: &[String]) -> Result<(), StoreError> {
        for end in self.skip_ends(Some(consumer)).await? {
            let statement = match (end.is_provisional, types.contains(&end.kind)) {
                (true, false) => "save_skip_absence",
                (true, true) if end.has_lapsed => "remove_skip_end",
                _ => continue,
            };
            self.write_unaudited("reopening a skip", Query::new(statement).bind(consumer).bind(&end.kind)).await?;
        }
        Ok(())
    }

    /// Ends the skips of these commands, which a process answers again. Returns when each skip ended, in Unix milliseconds.
    pub async fn end_skips(self, consumer: &str, commands: &[String]) -> Result<BTreeMap<String, i64>, StoreError> {
        loop {
            let ends = self.skip_ends(Some(consumer)).await?;
            let Some(open) = ends.iter().find(|end| end.millis == 0 && commands.contains(&end.kind)) else {
                return Ok(ends.into_iter().map(|end| (end.kind, end.millis)).collect());
            };
            self.write_unaudited("ending a skip", Query::new("save_skip_end").bind(consumer).bind(&open.kind)).await?;
        }
    }

    /// Counts them by consumer and type.
    pub async fn unhandled_letters(self) -> Result<Vec<UnhandledLetters>, StoreError> {
        let query = Query::new("list_unhandled_letters").bind(Status::COUNTED.cast_signed());
        self.fetch("counting dead letters without a handler", query).await
    }
}
