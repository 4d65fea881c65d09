//! Gives a handler up for an operator, and counts the dead letters that lack one.

use super::{GiveUp, StoredRelease};
use crate::{
    Release, StoreError,
    inspect::{AuditInfo, Status},
    internal::operator::{Operator, Query},
    rows::{Columns, FromRow, Unreadable},
};
use std::collections::BTreeMap;

/// The outcome of `give-up --skip` in the audit log, which `malote check` reads.
pub const SKIP_OUTCOME: &str = "its messages are skipped";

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

/// When the skip of a type ended; 0 while it lasts.
struct SkipEnd {
    kind: String,
    millis: i64,
}

impl FromRow for SkipEnd {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { kind: row.get("type")?, millis: row.get("millis")? })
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
        let (choice, outcome) = match choice {
            GiveUp::Dead => ("dead", "its messages become dead letters"),
            GiveUp::Skip => ("skip", SKIP_OUTCOME),
        };
        let mut action = self.begin(audit, "giving up a handler").await?;
        for StoredRelease { release, .. } in releases {
            let query = Query::new("give_up_handler").bind(consumer).bind(Release::id(&release.types));
            action.execute(query.bind(kind).bind(choice)).await?;
        }
        action.note("give-up", &format!("consumer {consumer}, type {kind}"), outcome);
        action.commit().await
    }

    /// Ends the skips of these commands, which a process answers again. Returns when each skip ended, in Unix milliseconds.
    pub async fn end_skips(self, consumer: &str, commands: &[String]) -> Result<BTreeMap<String, i64>, StoreError> {
        loop {
            let ends: Vec<SkipEnd> =
                self.fetch("reading skipped types", Query::new("list_skip_ends").bind(consumer)).await?;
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
