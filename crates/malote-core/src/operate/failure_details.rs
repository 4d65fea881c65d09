//! The message and stack of an exception in a sidecar's application.
//!
//! They can quote the payload, so they are stored in its row, and end with it. Errors, logs and `Debug` never include them.

use super::actions::Operator;
use crate::{
    port::{Columns, FromRow, StoreError, Unreadable},
    store::{Query, inspect::Inspect},
};
use bytes::Bytes;
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::fmt;
use uuid::Uuid;

const MAX_MESSAGE_CHARS: usize = 2000;
const MAX_STACK_CHARS: usize = 8000;
const UNREADABLE: &str = "(the application's failure details are malformed, incomplete or too large)";

/// What an application has reported about a failure.
#[derive(Deserialize)]
pub struct Exception {
    message: String,
    stack: Option<String>,
}

impl Exception {
    /// Reads the body of a response, and bounds its texts.
    pub fn parse(body: &[u8]) -> Self {
        match serde_json::from_str::<Self>(&String::from_utf8_lossy(body)) {
            Ok(Self { message, stack }) => Self {
                message: shorten(message, MAX_MESSAGE_CHARS),
                stack: stack.filter(|stack| !stack.is_empty()).map(|stack| shorten(stack, MAX_STACK_CHARS)),
            },
            Err(_) => Self { message: UNREADABLE.into(), stack: None },
        }
    }

    /// Attaches it to the parked message or dead letter `what`, in a transaction of its own.
    pub async fn save(
        &self,
        store: Operator<'_>,
        consumer: &str,
        what: &str,
        at: DateTime<Utc>,
    ) -> Result<(), StoreError> {
        let stored = json!({"at": at, "message": self.message, "stack": self.stack}).to_string();
        let mut tx = store.0.begin_action("storing a failure's details").await?;
        tx.execute(Query::new("lock_briefly")).await?;
        tx.execute(Query::new("save_failure_detail").bind(consumer).bind(what).bind(stored.as_bytes())).await?;
        tx.end(true).await
    }
}

impl fmt::Debug for Exception {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Exception").finish_non_exhaustive()
    }
}

/// Omits the middle, because languages differ in which end of a stack has the cause.
fn shorten(text: String, max: usize) -> String {
    let length = text.chars().count();
    if length <= max {
        return text;
    }
    text.chars().take(max / 2 - 1).chain(['…']).chain(text.chars().skip(length - max / 2)).collect()
}

/// The latest stored exception of a parked message or a dead letter.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct FailureDetail {
    /// The consumer whose handler has failed.
    pub consumer: String,
    /// The event.
    pub event_id: Uuid,
    /// When it was reported. A later attempt may have failed without an exception.
    pub at: DateTime<Utc>,
    /// The exception's message.
    pub message: String,
    /// Its stack, if the language has recorded one.
    pub stack: Option<String>,
    /// The message's name among parked messages and dead letters.
    #[serde(skip)]
    pub what: String,
    /// The message's payload, whose masked values are hidden in the texts too.
    #[serde(skip)]
    pub payload: Bytes,
}

impl FailureDetail {
    /// Reads those of these events.
    pub async fn list(store: &dyn Inspect, event_ids: &[Uuid]) -> Result<Vec<Self>, StoreError> {
        let Some(store) = Operator::of(store).filter(|_| !event_ids.is_empty()) else { return Ok(Vec::new()) };
        store.fetch("reading failure details", Query::new("list_failure_details").bind(event_ids)).await
    }

    /// The message and the stack as lines without tabs. They may contain other control characters.
    pub fn lines(&self) -> Vec<String> {
        let text = format!("{}\n\n{}", self.message, self.stack.as_deref().unwrap_or_default());
        text.trim().lines().map(|line| line.replace('\t', "    ")).collect()
    }
}

impl fmt::Debug for FailureDetail {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("FailureDetail").field("what", &self.what).finish_non_exhaustive()
    }
}

impl FromRow for FailureDetail {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        #[derive(Deserialize)]
        struct Stored {
            at: DateTime<Utc>,
            message: String,
            stack: Option<String>,
        }
        // the parser's error could quote the text
        let stored = serde_json::from_slice::<Stored>(&row.get::<Bytes>("failure_detail")?);
        let Stored { at, message, stack } = stored.map_err(|_| "the column failure_detail is malformed")?;
        Ok(Self {
            consumer: row.get("consumer")?,
            event_id: row.get("event_id")?,
            at,
            message,
            stack,
            what: row.get("what")?,
            payload: row.bytes("record_payload")?.unwrap_or_default(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_body_gives_a_bounded_exception() {
        let long = format!("first{}last", "✗".repeat(MAX_STACK_CHARS));
        let exception = Exception::parse(json!({"message": long, "stack": long}).to_string().as_bytes());
        assert!(!format!("{exception:?}").contains("first"));
        for (text, max) in [(exception.message, MAX_MESSAGE_CHARS), (exception.stack.unwrap(), MAX_STACK_CHARS)] {
            assert!(text.starts_with("first") && text.contains('…') && text.ends_with("last"));
            assert_eq!(text.chars().count(), max);
        }
        assert_eq!(Exception::parse(b"{\"message\": \"n\xe3o\\u0000\"}").message, "n\u{fffd}o\0");
        for body in ["", "{}", "<html>", r#"{"message": "cut"#] {
            assert_eq!(Exception::parse(body.as_bytes()).message, UNREADABLE);
        }
    }
}
