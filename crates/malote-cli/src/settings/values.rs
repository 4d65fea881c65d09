//! Reads single values of `malote.toml`. Errors do not quote them.

use super::FILE;
use crate::{input::when, output::CommandError};
use clap::ValueEnum;
use malote::store_url::{ExpandedUrl, filled};
use serde::{Deserialize, Deserializer, de::Error};
use serde_json::Value;
use std::{collections::BTreeMap, env, time::Duration};

/// Replaces `${NAME}` in the value of `key`. This happens on use, so a process needs only its own secrets.
pub fn expand(key: &str, text: &str) -> Result<ExpandedUrl, CommandError> {
    filled(text, &|name| env::var(name).ok()).map_err(|why| CommandError::new(format!("{FILE}: {key}"), why))
}

/// A duration such as `7d`.
pub fn age<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Duration>, D::Error> {
    let expected = |_| D::Error::custom("expected a duration with its unit, in quotes, such as \"30s\" or \"7d\"");
    let text = String::deserialize(deserializer).map_err(expected)?;
    when::age(&text).map(Some).map_err(|why| D::Error::custom(why.replace(&format!(", found {text:?}"), "")))
}

pub fn required_age<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
    age(deserializer).map(Option::unwrap_or_default)
}

/// A start position.
pub fn position<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<malote::StartPosition>, D::Error> {
    let position = String::deserialize(deserializer).ok().and_then(|text| when::position(&text).ok());
    let expected = r#"expected "earliest", "now", or a time in quotes, such as "2026-11-30T08:00:00Z""#;
    position.map(Some).ok_or_else(|| D::Error::custom(expected))
}

/// One of an option's values, by name.
pub fn choice<'de, D: Deserializer<'de>, T: ValueEnum>(deserializer: D) -> Result<Option<T>, D::Error> {
    let (value, names) =
        (Value::deserialize(deserializer)?, Vec::from_iter(T::value_variants().iter().map(value_name)));
    match names.iter().position(|name| value == *name) {
        Some(index) => Ok(T::value_variants().get(index).cloned()),
        None => Err(D::Error::custom(format!("expected one of: {}", names.join(", ")))),
    }
}

/// The name of a value, as an option takes it.
pub fn value_name(value: &impl ValueEnum) -> String {
    value.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
}

pub fn pairs<'de, D: Deserializer<'de>, K: Deserialize<'de> + Ord>(
    deserializer: D,
) -> Result<Vec<(K, String)>, D::Error> {
    Ok(BTreeMap::deserialize(deserializer)?.into_iter().collect())
}

/// A status value, or a list of them, as text.
pub fn statuses<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    match Value::deserialize(deserializer)? {
        Value::Array(all) => all.into_iter().map(status).collect(),
        one => Ok(vec![status(one)?]),
    }
}

pub fn one_status<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<String>, D::Error> {
    status(Value::deserialize(deserializer)?).map(Some)
}

fn status<E: Error>(value: Value) -> Result<String, E> {
    match value {
        Value::String(text) => Ok(text),
        Value::Number(_) | Value::Bool(_) => Ok(value.to_string()),
        _ => Err(E::custom("expected a string, a number or a boolean")),
    }
}
