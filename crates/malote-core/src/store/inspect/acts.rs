//! Options of an operator's acts, and their results.

use crate::{failure::Class, port::StoreError};
use chrono::{DateTime, SecondsFormat, Utc};
use serde::Serialize;
use std::time::Duration;

/// How to redrive.
#[derive(Clone, Copy, Debug)]
pub struct Redrive {
    /// Report what would be done, without doing it.
    pub dry: bool,
    /// The maximum number of lanes that become due per second; 0 for all at once.
    pub per_second: u32,
    /// Also redrive dead letters whose key has had a newer message handled since.
    pub although_newer: bool,
}

/// How to replay.
#[derive(Clone, Debug)]
pub struct Replay {
    /// Report what would be done, without doing it.
    pub dry: bool,
    /// To this topic instead of their own.
    pub topic: Option<String>,
    /// For this consumer only; the others skip them.
    pub consumer: Option<String>,
    /// The most rows to send.
    pub most: u32,
    /// Also replay events that consumers may no longer deduplicate, and that could therefore take effect again.
    pub although_forgotten: bool,
}

impl Replay {
    /// The maximum age of a replayed event under default settings. Used until a process of the service has stored its
    /// own.
    pub const YOUNG: Duration = Duration::from_secs(5 * 24 * 3600);

    /// Rejects options under which nothing could be delivered.
    ///
    /// # Errors
    ///
    /// [`Class::Final`], with what was wrong.
    pub fn check(&self, doing: &str) -> Result<(), StoreError> {
        let wrong = match (&self.topic, &self.consumer) {
            (Some(topic), _) if !crate::event::is_topic(topic) => {
                format!("invalid topic name {topic:?}: use 1 to 249 of the characters a-z A-Z 0-9 . _ -")
            }
            (_, Some(name)) if name.trim().is_empty() || name.contains('\0') => {
                format!("invalid consumer name {name:?}")
            }
            _ => return Ok(()),
        };
        Err(StoreError { doing: doing.to_owned(), class: Class::Final, source: wrong.into() })
    }

    /// Adds the number of rows already sent to the error that aborted a replay. Completed steps are not rolled back.
    pub fn broke_off(error: StoreError, sent: u64) -> StoreError {
        let doing = match sent {
            0 => error.doing,
            _ => format!(
                "{sent} rows were replayed before the failure; it is safe to repeat, because consumers skip duplicates. {}",
                error.doing
            ),
        };
        StoreError { doing, ..error }
    }
}

/// The result of an operator action.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Acted {
    /// The number of affected rows; in a dry run, of those that would be.
    pub done: u64,
    /// The rows that were skipped, with reasons.
    pub refused: Vec<Refused>,
}

/// A row that an action skipped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Refused {
    /// The dead letter's number, or the row's position.
    pub id: i64,
    /// Why, and what to do instead.
    pub why: String,
    /// Whether it was because something newer has been handled ([`Redrive::although_newer`]).
    pub stale: bool,
}

impl Refused {
    /// Refuses a dead letter if `newer` messages with its key were handled since, or one is in flight. `None` if it may
    /// be redriven without confirmation.
    pub fn stale(id: i64, newer: i64, under_way: bool) -> Option<Self> {
        let why = match newer {
            1 => "1 newer message with this key has been handled; force the redrive, or discard it".to_owned(),
            2.. => format!("{newer} newer messages with this key have been handled; force the redrive, or discard it"),
            _ if under_way => {
                "a newer message with this key is being handled; force the redrive, or try again later".to_owned()
            }
            _ => return None,
        };
        Some(Self { id, why, stale: true })
    }

    /// Refuses these outbox rows as too old for consumers to deduplicate. `None` if `rows` is empty.
    pub fn forgotten(rows: &[i64], since: DateTime<Utc>) -> Option<Self> {
        let since = since.to_rfc3339_opts(SecondsFormat::Secs, true);
        let these = match rows.len() {
            1 => "this row is".to_owned(),
            count => format!("{count} rows, starting with this one, are"),
        };
        let why = format!(
            "{these} from before {since}, outside the deduplication window: consumers may handle such events twice. Use \
             --force-expired to replay anyway"
        );
        Some(Self { id: *rows.first()?, why, stale: false })
    }
}
