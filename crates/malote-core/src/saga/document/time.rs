//! Parses the timestamps and dates that a saga's conditions compare, in the notation of RFC 3339.
//!
//! Libraries write one instant with different offsets and numbers of digits, so its text cannot be compared.

use chrono::{DateTime, NaiveDate, Utc};

/// An instant, whose fraction of a second may have any number of digits.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Timestamp {
    instant: DateTime<Utc>,
    /// The digits after the ninth, which chrono drops, without trailing zeros. As text, they sort like their values.
    finer_digits: String,
}

impl Timestamp {
    pub fn parse(text: &str) -> Option<Self> {
        let instant = DateTime::parse_from_rfc3339(text).ok()?.to_utc();
        let fraction = text.split_once('.').map_or("", |(_, fraction)| fraction);
        let finer_digits = String::from_iter(fraction.chars().take_while(char::is_ascii_digit).skip(9));
        Some(Self { instant, finer_digits: finer_digits.trim_end_matches('0').to_owned() })
    }
}

/// Parses a date such as `2026-03-01`. It is read as a timestamp, because chrono's parser for dates accepts `26-3-1`.
pub(super) fn date(text: &str) -> Option<NaiveDate> {
    DateTime::parse_from_rfc3339(&format!("{text}T00:00:00Z")).ok().map(|midnight| midnight.date_naive())
}

/// Whether it is a local time such as `2026-03-01T12:00:00`, which names no instant without a UTC offset.
pub(super) fn lacks_offset(text: &str) -> bool {
    Timestamp::parse(&format!("{text}Z")).is_some()
}
