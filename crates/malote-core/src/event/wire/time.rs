//! Parses event times: RFC 3339, and the variants that CloudEvents libraries write.

use chrono::{DateTime, NaiveDateTime, Utc};

/// Reads a time; without a zone it is UTC.
///
/// | written by | as |
/// |---|---|
/// | Java's `toString`, at a full minute | `2026-05-04T10:11Z`, `2026-05-04T10:11+01:00[Europe/Lisbon]` |
/// | SmallRye | `2026-05-04T10:11:12.5GMT` |
/// | Spring: JSON, and so in quotes or as seconds since 1970 | `"2026-05-04T10:11:12Z"`, `1777889472.500000000` |
/// | Python, .NET | `2026-05-04T10:11:12.345678`, `2026-05-04 10:11:12Z` |
/// | the basic form of an offset | `2026-05-04T10:11:12+0000` |
pub fn read(text: &str) -> Option<DateTime<Utc>> {
    let text = text.trim_matches(|c: char| c == '"' || c.is_whitespace());
    let exact = DateTime::parse_from_rfc3339(text).ok().map(|time| time.to_utc());
    exact.or_else(|| zoned(text)).or_else(|| since_1970(text))
}

fn zoned(text: &str) -> Option<DateTime<Utc>> {
    let text = text.split('[').next()?.trim_end_matches("GMT").trim_end_matches("UTC").trim_end();
    let text = if text.contains('T') { text.to_owned() } else { text.replacen(' ', "T", 1) };
    let with = |form| DateTime::parse_from_str(&text, form).ok().map(|time| time.to_utc());
    let without = |form| NaiveDateTime::parse_from_str(&text, form).ok().map(|time| time.and_utc());
    with("%FT%T%.f%#z").or_else(|| with("%FT%R%#z")).or_else(|| without("%FT%T%.f")).or_else(|| without("%FT%R"))
}

/// Seconds with a fraction, or milliseconds: a number so large would be a year after 5000 in seconds.
fn since_1970(text: &str) -> Option<DateTime<Utc>> {
    const MILLIS: f64 = 1e11;
    let number: f64 = text.parse().ok()?;
    let seconds = if number.abs() < MILLIS { number } else { number / 1e3 };
    DateTime::from_timestamp_micros((seconds * 1e6).round() as i64)
}
