//! Times and ages as people write them, and as this command prints them.
//!
//! A time without an offset is in UTC, like all that is printed.

use crate::input::clock::now;
use chrono::{DateTime, NaiveDate, NaiveDateTime, SecondsFormat, Utc};
use malote::{StartPosition, store_url::bare};
use std::time::Duration;

/// The longest age that means anything.
const LONGEST: Duration = Duration::from_secs(100 * 366 * 86_400);

/// A length of time: `15m`, `1h30m`, `90 min`, `2d 7h`.
pub fn age(text: &str) -> Result<Duration, String> {
    let bare = bare(text);
    let expected = |why: &str| format!("expected a duration such as 30s, 15m, 1h30m, 3d or 2w, found {text:?}{why}");
    // one letter between minutes and months, and rows may be removed by it
    if bare.split(|c: char| !c.is_ascii_alphabetic()).any(|unit| unit == "M") {
        return Err(expected(": M is ambiguous, use min or months"));
    }
    if !bare.is_ascii() || (bare != "0" && bare.ends_with(|c: char| c.is_ascii_digit())) {
        return Err(expected(": a unit is missing"));
    }
    let age = humantime::parse_duration(&bare.to_ascii_lowercase()).map_err(|_| expected(""))?;
    if age > LONGEST { Err(format!("expected at most 100 years, found {text:?}")) } else { Ok(age) }
}

/// Seconds to wait, with or without their unit; an hour at most.
pub fn seconds(text: &str) -> Result<u64, String> {
    let seconds = match bare(text).parse() {
        Ok(seconds) => seconds,
        Err(_) => age(text)?.as_secs(),
    };
    if seconds > 3600 { Err(format!("expected at most one hour, found {text:?}")) } else { Ok(seconds) }
}

/// A time that somebody typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    pub at: DateTime<Utc>,
    /// Whether UTC was assumed.
    pub is_assumed: bool,
}

/// A time, or the beginning of a day.
pub fn since(text: &str) -> Result<Moment, String> {
    span(text, now()).map(|(begin, _)| begin)
}

/// A time, or the end of a day.
pub fn until(text: &str) -> Result<Moment, String> {
    span(text, now()).map(|(_, end)| end)
}

/// `earliest`, `now`, or a time.
pub fn position(text: &str) -> Result<StartPosition, String> {
    match bare(text).to_ascii_lowercase().as_str() {
        "earliest" => Ok(StartPosition::Earliest),
        "now" | "latest" => Ok(StartPosition::Now),
        _ => since(text)
            .map(|moment| StartPosition::At(moment.at))
            .map_err(|why| format!("{why}; or use now or earliest")),
    }
}

/// As precisely as it was typed.
pub fn exact(at: DateTime<Utc>) -> String {
    at.to_rfc3339_opts(SecondsFormat::AutoSi, true)
}

/// When it begins and ends: a day is long, all else is one instant.
fn span(text: &str, now: DateTime<Utc>) -> Result<(Moment, Moment), String> {
    let typed = bare(text);
    let past = age(typed.strip_suffix(" ago").unwrap_or(typed));
    let instant = |at: DateTime<Utc>, is_assumed: bool| (Moment { at, is_assumed }, Moment { at, is_assumed });
    let day = |day: NaiveDate| {
        let begin = |day: NaiveDate| Some(Moment { at: day.and_hms_opt(0, 0, 0)?.and_utc(), is_assumed: true });
        begin(day).zip(day.succ_opt().and_then(begin))
    };
    let today = now.date_naive();
    let found = match typed.to_ascii_lowercase().as_str() {
        "now" => Some(instant(now, false)),
        "today" => day(today),
        "yesterday" => today.pred_opt().and_then(day),
        "tomorrow" => today.succ_opt().and_then(day),
        text => match (text.strip_prefix("in ").map(age), past) {
            (Some(Ok(to_come)), _) => Some(instant(now + to_come, false)),
            (_, Ok(past)) => Some(instant(now - past, false)),
            _ => {
                clock(text).map(|(at, is_assumed)| instant(at, is_assumed)).or_else(|| text.parse().ok().and_then(day))
            }
        },
    };
    found.ok_or_else(|| {
        format!(
            "expected a time such as 2026-11-30 08:00 (UTC) or 2026-11-30T08:00:00+01:00, a date such as 2026-11-30 or today, \
             or an age such as 2h, found {text:?}"
        )
    })
}

/// A day and a time of day, with or without seconds and offset; and whether an offset was missing.
fn clock(text: &str) -> Option<(DateTime<Utc>, bool)> {
    let text = match text.split_at_checked("2026-12-21".len()) {
        Some((day, time)) if time.starts_with('t') => format!("{day} {}", &time[1..]),
        _ => text.to_owned(),
    };
    let zone = ["utc", "gmt", "z"].iter().find_map(|zone| text.strip_suffix(zone));
    let text = zone.map_or_else(|| text.clone(), |text| format!("{}+00", text.trim_end()));
    let formats = ["%Y-%m-%d %H:%M:%S%.f", "%Y-%m-%d %H:%M"];
    let without = |format: &&str| NaiveDateTime::parse_from_str(&text, format).ok();
    let with = |format: &&str| DateTime::parse_from_str(&text, &format!("{format} %#z")).ok();
    match formats.iter().find_map(without) {
        Some(at) => Some((at.and_utc(), true)),
        None => formats.iter().find_map(with).map(|at| (at.to_utc(), false)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;

    #[test]
    fn ages_are_read_as_people_write_them() {
        for (text, seconds) in [
            ("0s", 0),
            ("90s", 90),
            ("15m", 900),
            ("2h", 7_200),
            ("3d", 259_200),
            ("1w", 604_800),
            ("1h30m", 5_400),
            ("2d 7h", 198_000),
            ("90 min", 5_400),
            ("1 hour", 3_600),
            (" 2H ", 7_200),
            ("1.5h", 5_400),
        ] {
            assert_eq!(age(text), Ok(Duration::from_secs(seconds)), "{text}");
        }
        for text in ["", "5", "m", "-1h", "1,5h", "1h30", "1M", "2 M", "99999999999999999999d", "101y", "٣d", "soon"] {
            assert!(age(text).is_err(), "{text}");
        }
        assert_eq!([seconds("30"), seconds("2m")], [Ok(30), Ok(120)]);
    }

    #[test]
    fn times_are_read_as_people_write_them() {
        let at = |text: &str| DateTime::parse_from_rfc3339(text).expect("RFC 3339").to_utc();
        let now = at("2026-12-31T23:59:59Z");
        let since = |text: &str| span(text, now).map(|(begin, _)| begin.at);
        let until = |text: &str| span(text, now).map(|(_, end)| end.at);
        for (text, begin) in [
            ("2026-12-21T07:00:00Z", "2026-12-21T07:00:00Z"),
            ("2026-12-21T07:00:00.416685879Z", "2026-12-21T07:00:00.416685879Z"),
            ("2026-12-21 07:00", "2026-12-21T07:00:00Z"),
            ("2026-12-21t07:00z", "2026-12-21T07:00:00Z"),
            ("2026-12-21 07:00:30 UTC", "2026-12-21T07:00:30Z"),
            ("2026-12-21T07:00+02:00", "2026-12-21T05:00:00Z"),
            ("2026-12-21 07:00:00 +0200", "2026-12-21T05:00:00Z"),
            ("2026-12-21 07:00:00.5+02", "2026-12-21T05:00:00.5Z"),
        ] {
            assert_eq!([since(text), until(text)], [Ok(at(begin)), Ok(at(begin))], "{text}");
        }
        assert_eq!(since("2026-12-21"), Ok(at("2026-12-21T00:00:00Z")));
        assert_eq!(until(" '2026-12-21' "), Ok(at("2026-12-22T00:00:00Z")), "a day is a whole day");
        for (text, seconds_ago) in [("now", 0), ("1h", 3_600), ("53m 59s ago", 3_239), ("in 1h 30m", -5_400)] {
            assert_eq!(since(text), Ok(now - TimeDelta::seconds(seconds_ago)), "{text}");
        }
        assert_eq!(since("today"), Ok(at("2026-12-31T00:00:00Z")));
        assert_eq!(until("yesterday"), since("today"));
        assert_eq!(until("today"), since("tomorrow"));
        for text in ["", "soon", "2026-13-01", "21.12.2026", "2026-12-21 25:00", "-3d", "2026-12-21 07:00 CET", "1M"] {
            assert!(since(text).is_err(), "{text}");
        }
    }
}
