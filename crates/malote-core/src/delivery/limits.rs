//! The pauses and limits that an operator sets for one type of a consumer.

use crate::port::{Columns, ConsumerProcess, FromRow, Unreadable};
use chrono::{DateTime, TimeDelta, Utc};
use serde::Serialize;
use std::{fmt, time::Duration};

/// A process reports once a minute, and counts as stopped after this long.
const MAX_SILENCE: TimeDelta = TimeDelta::minutes(2);

/// A row of the table `type_limit`. A type's pause and its limits are separate rows, so that either can end alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TypeLimit {
    /// The consumer.
    pub consumer: String,
    /// The type.
    #[serde(rename = "type")]
    pub kind: String,
    /// What was set.
    #[serde(flatten)]
    pub limits: Limits,
    /// When it was set.
    pub at: DateTime<Utc>,
    /// Who set it.
    pub actor: String,
    /// Why.
    pub reason: String,
}

/// What holds back the messages of a type in each process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Limits {
    /// Whether none is handled.
    pub paused: bool,
    /// The highest rate.
    pub rate: Option<RateLimit>,
    /// The most calls, or transactions with the handler, at once.
    pub concurrency: Option<u32>,
}

/// A number of messages in each period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct RateLimit {
    /// The number of messages.
    pub messages: u32,
    /// The period, in milliseconds.
    pub period_ms: u32,
}

impl Limits {
    /// A pause.
    pub const PAUSED: Self = Self { paused: true, rate: None, concurrency: None };

    /// Combines two sets of limits. The stricter value of each applies.
    pub fn and(self, other: Self) -> Self {
        Self {
            paused: self.paused || other.paused,
            rate: self.rate.into_iter().chain(other.rate).max_by_key(|rate| rate.interval()),
            concurrency: self.concurrency.into_iter().chain(other.concurrency).min(),
        }
    }
}

impl RateLimit {
    /// The time between two messages.
    pub fn interval(self) -> Duration {
        Duration::from_millis(self.period_ms.into()) / self.messages.max(1)
    }
}

impl fmt::Display for Limits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.rate, self.concurrency) {
            _ if self.paused => f.write_str("paused"),
            (Some(rate), Some(max)) => write!(f, "limited to {rate} and {max} at once"),
            (Some(rate), None) => write!(f, "limited to {rate}"),
            (None, Some(max)) => write!(f, "limited to {max} at once"),
            (None, None) => f.write_str("no longer limited"),
        }
    }
}

/// In the syntax of `--rate`.
impl fmt::Display for RateLimit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut units = [(86_400_000, "d"), (3_600_000, "h"), (60_000, "min"), (1000, "s")].into_iter();
        let (size, unit) = units.find(|(size, _)| self.period_ms.is_multiple_of(*size)).unwrap_or((1, "ms"));
        match self.period_ms / size {
            1 => write!(f, "{}/{unit}", self.messages),
            count => write!(f, "{}/{count}{unit}", self.messages),
        }
    }
}

impl FromRow for Limits {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let rate = row.get::<Option<u32>>("messages")?.zip(row.get::<Option<u32>>("period_ms")?);
        Ok(Self {
            paused: row.get("paused")?,
            rate: rate.map(|(messages, period_ms)| RateLimit { messages, period_ms }),
            concurrency: row.get("concurrency")?,
        })
    }
}

impl FromRow for TypeLimit {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            kind: row.get("type")?,
            limits: Limits::from_row(row)?,
            at: row.get("at")?,
            actor: row.get("actor")?,
            reason: row.get("reason")?,
        })
    }
}

/// The setting by which a process reports that it applies these limits. It extends the name of the process's own setting, so
/// every release replaces and removes both together.
pub fn applies_limits(process: &ConsumerProcess) -> (String, i64) {
    let (name, seen) = process.setting();
    (name + "limits", seen)
}

/// The same for the formats of topics.
pub fn applies_formats(process: &ConsumerProcess) -> (String, i64) {
    let (name, seen) = process.setting();
    (name + "formats", seen)
}

/// Returns the running processes of earlier releases, given the settings under [`ConsumerProcess::PREFIX`].
pub fn processes_ignoring_limits(settings: &[(String, i64)], now: DateTime<Utc>) -> Vec<ConsumerProcess> {
    running(settings, now).filter(|process| !settings.contains(&applies_limits(process))).collect()
}

/// The same for releases before 0.7.0, which know neither the formats of topics nor loops.
pub fn processes_before_0_7(settings: &[(String, i64)], now: DateTime<Utc>) -> Vec<ConsumerProcess> {
    running(settings, now).filter(|process| !settings.contains(&applies_formats(process))).collect()
}

fn running(settings: &[(String, i64)], now: DateTime<Utc>) -> impl Iterator<Item = ConsumerProcess> {
    settings.iter().filter_map(ConsumerProcess::of).filter(move |process| now - process.seen < MAX_SILENCE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stricter_value_of_each_limit_applies() {
        let limits = |messages, period_ms, concurrency| Limits {
            paused: false,
            rate: Some(RateLimit { messages, period_ms }),
            concurrency,
        };
        let (slow, narrow) = (limits(60, 60_000, Some(8)), limits(2, 1000, Some(3)));
        assert_eq!([slow.and(narrow), narrow.and(slow)], [limits(60, 60_000, Some(3)); 2]);
        assert_eq!(slow.and(Limits::PAUSED), Limits { paused: true, ..slow });
    }

    #[test]
    fn only_running_processes_without_the_setting_ignore_limits() {
        let now = DateTime::UNIX_EPOCH + TimeDelta::days(1);
        let process = |pid, seen| ConsumerProcess { host: "app".into(), pid, seen };
        let (new, old, stopped) = (process(1, now), process(2, now), process(3, now - MAX_SILENCE));
        let settings = [new.setting(), applies_limits(&new), old.setting(), stopped.setting()];
        assert_eq!(Vec::from_iter(processes_ignoring_limits(&settings, now).iter().map(|process| process.pid)), [2]);
    }
}
