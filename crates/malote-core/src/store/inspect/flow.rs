//! Rows for tracing a flow through a service, and for listing stuck flows.

use super::RecordText;
use crate::{delivery::History, event::RawRecord};
use bytes::Bytes;
use chrono::{DateTime, Utc};
use serde::Serialize;
use serde_json::Value;
use uuid::Uuid;

/// What a consumer did with an event.
#[derive(Clone, Debug, Serialize)]
pub struct HandledRow {
    /// The consumer.
    pub consumer: String,
    /// The event.
    pub event: Uuid,
    /// Where the event comes from; none in rows of 0.1.0, which compared ids alone.
    pub source: Option<String>,
    /// `done`, `parked`, `dead` or `discarded`.
    pub state: String,
    /// When it was admitted, by the database's clock.
    pub at: DateTime<Utc>,
}

/// The failure history of a message.
#[derive(Clone, Debug, Serialize)]
pub struct FailedAttemptsRow {
    /// Its consumer.
    pub consumer: String,
    /// Envelope id, or place.
    pub what: String,
    /// The attempts.
    pub history: History,
}

/// The former name of [`FailedAttemptsRow`].
#[deprecated(note = "is called `FailedAttemptsRow`")]
#[doc(hidden)]
pub type SetbacksRow = FailedAttemptsRow;

/// A request at the HTTP edge that was answered.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RequestRow {
    /// Method and path.
    pub scope: String,
    /// The answer's HTTP status.
    pub status: u32,
    /// When it was answered.
    pub at: DateTime<Utc>,
    /// Candidate keys of the flow it started: the last segment of `Location`, and strings in the JSON body.
    pub names: Vec<String>,
}

impl RequestRow {
    /// The most names that are taken from an answer.
    const NAMES: usize = 20;
    /// The length of a candidate key.
    const BYTES: std::ops::RangeInclusive<usize> = 4..=255;

    /// Extracts the candidate keys from a response.
    pub(crate) fn names(headers: &[(String, String)], body: &[u8]) -> Vec<String> {
        let location = headers.iter().filter(|(name, _)| name.eq_ignore_ascii_case("location"));
        let mut names: Vec<String> = location.filter_map(|(_, at)| at.rsplit('/').next()).map(Into::into).collect();
        let mut values = Vec::from_iter(serde_json::from_slice::<Value>(body));
        while let Some(value) = values.pop() {
            match value {
                Value::String(text) => names.push(text),
                Value::Array(more) => values.extend(more),
                Value::Object(more) => values.extend(more.into_iter().map(|(_, value)| value)),
                _ => {}
            }
        }
        names.retain(|name| Self::BYTES.contains(&name.len()) && !name.contains(char::is_whitespace));
        names.truncate(Self::NAMES);
        names
    }
}

/// A flow that has not ended in its time.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct FlowRow {
    /// The service that began it, and expects its end.
    pub consumer: String,
    /// The type of its first event.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its ordering key.
    pub key: String,
    /// Its first event.
    pub event: Uuid,
    /// When it began, by the database's clock.
    pub begun_at: DateTime<Utc>,
    /// When it should have ended.
    pub due_at: DateTime<Utc>,
}

/// An event's payload.
#[derive(Clone, Debug, Serialize)]
pub struct PayloadRow {
    /// The event.
    pub id: String,
    /// As text, or in base 16 where it is not text.
    pub payload: String,
}

impl PayloadRow {
    /// Formats a stored payload.
    pub fn of(id: String, payload: Vec<u8>) -> Self {
        let record = RawRecord { payload: Some(Bytes::from(payload)), ..RawRecord::default() };
        Self { id, payload: RecordText::of(&record).payload.unwrap_or_default() }
    }
}

#[cfg(test)]
mod tests {
    use super::RequestRow;

    #[test]
    fn an_answer_names_what_it_began() {
        let headers = [("Location".to_owned(), "/orders/7b3e-1".to_owned()), ("x-id".to_owned(), "other".to_owned())];
        let names =
            RequestRow::names(&headers, br#"{"state": "in progress", "n": 1, "of": [{"payment": "payment-7"}]}"#);
        assert_eq!(names, ["7b3e-1", "payment-7"]);
        assert!(RequestRow::names(&[], b"no JSON").is_empty());
    }
}
