//! Durations such as `30s` and `1h30m`. Stored documents use them, so the grammar must not follow a library's releases.

use serde::{Serialize, Serializer};
use std::{fmt, time::Duration};

const DAY: u64 = 86_400_000;
const UNITS: [(&str, u64); 5] = [("d", DAY), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)];
const MAX_DAYS: u64 = 3_650;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Interval(pub Duration);

impl Interval {
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut rest = text.trim();
        let mut total = 0_u64;
        loop {
            let (number, tail) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
            let (unit, tail) = tail.split_at(tail.bytes().take_while(u8::is_ascii_lowercase).count());
            let Some((_, factor)) = UNITS.iter().find(|(name, _)| *name == unit && !number.is_empty()) else {
                return Err("expected a duration such as \"30s\" or \"1h30m\", in whole d, h, m, s or ms".into());
            };
            total = total.saturating_add(number.parse().unwrap_or(u64::MAX).saturating_mul(*factor));
            if total > MAX_DAYS * DAY {
                return Err(format!("expected at most {MAX_DAYS} days"));
            }
            rest = tail.trim_start();
            if rest.is_empty() {
                return Ok(Self(Duration::from_millis(total)));
            }
        }
    }
}

impl fmt::Display for Interval {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // uses the largest unit that gives a whole number, so that equal durations have one spelling
        let total = self.0.as_millis() as u64;
        let (unit, factor) = UNITS.into_iter().find(|(_, factor)| total.is_multiple_of(*factor)).unwrap_or(("ms", 1));
        write!(f, "{}{unit}", total / factor)
    }
}

impl Serialize for Interval {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}
