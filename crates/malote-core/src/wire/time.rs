//! Times as they are written: RFC 3339 by the specification, and what its libraries make of that.

use chrono::{DateTime, Datelike, NaiveDateTime, SecondsFormat, Timelike, Utc};

/// Writes a time to the microsecond. Each event has one, and chrono writes it character by character.
pub(crate) fn write(time: DateTime<Utc>) -> String {
    let (time, mut text) = (time.naive_utc(), *b"0000-00-00T00:00:00.000000Z");
    let (year @ 0..=9999, micros @ 0..1_000_000) = (time.year().cast_unsigned(), time.nanosecond() / 1_000) else {
        return time.and_utc().to_rfc3339_opts(SecondsFormat::Micros, true);
    };
    let fields = [year, time.month(), time.day(), time.hour(), time.minute(), time.second(), micros];
    for (place, field) in [0..4, 5..7, 8..10, 11..13, 14..16, 17..19, 20..26].into_iter().zip(fields) {
        super::write::digits(field.into(), &mut text[place]);
    }
    String::from_utf8_lossy(&text).into_owned()
}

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

#[cfg(test)]
mod tests {
    use super::*;

    proptest::proptest! {
        /// Years of five digits and those before 0, too; and leap seconds.
        #[test]
        fn times_are_written_as_chrono_writes_them(seconds in -1_i64 << 38..1 << 38, nanos in 0..1_000_000_000_u32) {
            let leap = DateTime::from_timestamp(59, 1_000_000_000 + nanos);
            for time in [DateTime::from_timestamp(seconds, nanos), leap].map(Option::unwrap) {
                assert_eq!(write(time), time.to_rfc3339_opts(SecondsFormat::Micros, true));
            }
        }
    }
}
