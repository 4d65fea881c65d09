//! Query parameters: their declarations, validation and schemas.

use super::Problem;
use chrono::{DateTime, Utc};
use malote::saga::Status;
use serde_json::{Value, json};
use std::{collections::BTreeMap, str::FromStr, time::Duration};

/// A name, a format and a description.
pub(super) type Parameter = (&'static str, Format, &'static str);

#[derive(Clone, Copy)]
pub(super) enum Format {
    Text,
    RequiredText,
    Flag,
    /// With its minimum and maximum.
    Integer(u32, u32),
    Time,
    Age,
    Cause,
    OneOf(fn() -> Vec<&'static str>),
}

impl Format {
    pub const COUNT: Self = Self::Integer(0, u32::MAX);
    pub const CLASS: Self =
        Self::OneOf(|| vec!["conflict", "transient", "unknown", "final", "unhandled", "suspended", "limited"]);
    pub const SAGA_STATUS: Self = Self::OneOf(|| Status::ALL.map(Status::as_str).to_vec());

    pub fn check(self, name: &str, text: &str) -> Result<(), Problem> {
        let (is_valid, expected): (bool, String) = match self {
            Self::Text | Self::RequiredText => {
                (!text.is_empty() && !text.contains('\0'), "non-empty text without NUL".into())
            }
            Self::Flag => (text.parse::<bool>().is_ok(), "true or false".into()),
            Self::Integer(min, max) => {
                (text.parse::<u32>().is_ok_and(|n| (min..=max).contains(&n)), format!("an integer from {min} to {max}"))
            }
            Self::Time => (time(text).is_some(), "a time such as 2026-11-30T08:00:00Z".into()),
            Self::Age => (age(text).is_some(), "a duration such as 30s, 15m, 2h or 3d".into()),
            Self::Cause => {
                let is_hex = text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f' | b'-'));
                (is_hex && text.len() >= 8, "the cause_name of a failure group".into())
            }
            Self::OneOf(values) => (values().contains(&text), format!("one of: {}", values().join(", "))),
        };
        if is_valid { Ok(()) } else { Err(Problem::invalid(format!("{name}: expected {expected}"))) }
    }

    pub fn schema(self) -> Value {
        match self {
            Self::Text | Self::RequiredText => json!({"type": "string", "minLength": 1}),
            Self::Flag => json!({"type": "boolean"}),
            Self::Integer(min, max) => json!({"type": "integer", "minimum": min, "maximum": max}),
            Self::Time => json!({"type": "string", "format": "date-time"}),
            Self::Age => json!({"type": "string", "pattern": "^[0-9]{1,6}[smhd]$"}),
            Self::Cause => json!({"type": "string", "pattern": "^[0-9a-f-]{8,}$"}),
            Self::OneOf(values) => json!({"type": "string", "enum": values()}),
        }
    }
}

/// RFC 3339 has four-digit years, which every store can compare.
pub(super) fn time(text: &str) -> Option<DateTime<Utc>> {
    Some(DateTime::parse_from_rfc3339(text).ok()?.to_utc())
}

fn age(text: &str) -> Option<Duration> {
    let units = [('s', 1), ('m', 60), ('h', 3600), ('d', 86_400)];
    let (digits, unit) = units.into_iter().find_map(|(unit, seconds)| Some((text.strip_suffix(unit)?, seconds)))?;
    let count = digits.parse::<u64>().ok().filter(|_| digits.len() <= 6 && !digits.starts_with('+'))?;
    Some(Duration::from_secs(count * unit))
}

/// A query in which every parameter is declared, valid and given once.
pub(super) struct Parameters(BTreeMap<&'static str, String>);

impl Parameters {
    pub fn parse(query: &str, declared: &[&[Parameter]]) -> Result<Self, Problem> {
        let (declared, mut values) = (declared.concat(), BTreeMap::new());
        for (name, value) in serde_urlencoded::from_str::<Vec<(String, String)>>(query).map_err(Problem::invalid)? {
            let Some(&(name, format, _)) = declared.iter().find(|(known, ..)| *known == name) else {
                let known = Vec::from_iter(declared.iter().map(|(name, ..)| *name)).join(", ");
                let known = if known.is_empty() { "none" } else { &known };
                return Err(Problem::invalid(format!("unknown parameter {name:?}; this route takes {known}")));
            };
            format.check(name, &value)?;
            if values.insert(name, value).is_some() {
                return Err(Problem::invalid(format!("{name} is given twice")));
            }
        }
        match declared
            .iter()
            .find(|(name, format, _)| matches!(format, Format::RequiredText) && !values.contains_key(name))
        {
            Some((name, ..)) => Err(Problem::invalid(format!("{name} is required"))),
            None => Ok(Self(values)),
        }
    }

    pub fn get<T: FromStr>(&self, name: &str) -> Option<T> {
        self.0.get(name)?.parse().ok()
    }

    pub fn text(&self, name: &str) -> Option<String> {
        self.get(name)
    }

    pub fn time(&self, name: &str) -> Option<DateTime<Utc>> {
        time(self.0.get(name)?)
    }

    pub fn age(&self, name: &str) -> Option<Duration> {
        age(self.0.get(name)?)
    }

    pub fn limit(&self) -> u32 {
        self.get("limit").unwrap_or(100)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_age_is_up_to_six_digits_and_a_unit() {
        for (unit, seconds) in [("s", 1), ("m", 60), ("h", 3600), ("d", 86_400)] {
            for count in (0..40).map(|power| 3_u64.pow(power) - 1) {
                let expected = (count < 1_000_000).then(|| Duration::from_secs(count * seconds));
                assert_eq!(age(&format!("{count}{unit}")), expected);
                for extra in ["+", "-", " ", ".", "é", "m"] {
                    let texts = [format!("{extra}{count}{unit}"), format!("{count}{extra}{unit}"), count.to_string()];
                    assert_eq!(texts.map(|text| age(&text)), [None; 3]);
                }
            }
        }
    }
}
