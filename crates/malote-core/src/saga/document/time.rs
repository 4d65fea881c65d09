//! Timestamps and dates in the notation of RFC 3339.

use chrono::{DateTime, NaiveDate, Utc};

/// An instant, with a fraction of any length.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Timestamp {
    instant: DateTime<Utc>,
    /// The digits after the ninth, which chrono drops, without trailing zeros.
    rest: String,
}

impl Timestamp {
    pub fn parse(text: &str) -> Option<Self> {
        let instant = DateTime::parse_from_rfc3339(text).ok()?.to_utc();
        let fraction = text.split_once('.').map_or("", |(_, fraction)| fraction);
        let rest = String::from_iter(fraction.chars().take_while(char::is_ascii_digit).skip(9));
        Some(Self { instant, rest: rest.trim_end_matches('0').to_owned() })
    }
}

/// chrono's own parser for dates also accepts forms such as `26-3-1`.
pub(super) fn date(text: &str) -> Option<NaiveDate> {
    DateTime::parse_from_rfc3339(&format!("{text}T00:00:00Z")).ok().map(|midnight| midnight.date_naive())
}

pub(super) fn lacks_offset(text: &str) -> bool {
    Timestamp::parse(&format!("{text}Z")).is_some()
}
