//! Named numbers that a service's processes store about themselves, for tools with only database access.

use crate::failure::retry::Policy;
use chrono::{DateTime, Utc};
use serde::Serialize;
use std::{collections::BTreeMap, fmt, iter::once, time::Duration};

/// How often, and for how long, messages of each type are tried: the policies of the process that started last.
#[derive(Clone, Debug, Default)]
pub struct RetryLimits(BTreeMap<String, i64>);

impl RetryLimits {
    /// The prefix of these settings.
    pub const PREFIX: &str = "retry:";

    /// The prefix of one consumer's settings. The name is quoted, so that it matches no other consumer.
    pub fn prefix_of(consumer: &str) -> String {
        format!("{}{consumer:?}:", Self::PREFIX)
    }

    /// Encodes the policy for one type as settings.
    pub fn settings(consumer: &str, kind: &str, policy: &Policy) -> [(String, i64); 2] {
        let prefix = Self::prefix_of(consumer);
        let seconds = policy.within.as_secs().try_into().unwrap_or(i64::MAX);
        [(format!("{prefix}attempts:{kind}"), policy.attempts.into()), (format!("{prefix}seconds:{kind}"), seconds)]
    }

    /// Decodes stored settings.
    pub fn of(settings: Vec<(String, i64)>) -> Self {
        Self(settings.into_iter().collect())
    }

    /// The most attempts at a message of a type, and the longest time from the first failure to the last attempt.
    pub fn limits(&self, consumer: &str, kind: &str) -> Option<(u32, Duration)> {
        let prefix = Self::prefix_of(consumer);
        let of = |what: &str| self.0.get(&format!("{prefix}{what}:{kind}")).copied();
        let (attempts, seconds) = of("attempts").zip(of("seconds"))?;
        Some((attempts.try_into().ok()?, Duration::from_secs(seconds.try_into().ok()?)))
    }
}

/// The process that leads the relay of an outbox, or did so last.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LeaderProcess {
    /// The machine, container or pod.
    pub host: String,
    /// Its process id.
    pub pid: u32,
    /// Whether it is a standalone relay rather than a process of the service.
    pub only_relay: bool,
}

impl LeaderProcess {
    /// The prefix of these settings. An outbox has one leader, regardless of its relays' names.
    pub const PREFIX: &str = "leader:";

    /// Stands beside the name of one that only publishes.
    const ONLY_RELAY: &str = "leader:only-relay";

    /// Encodes the process as the holder of the lease with this epoch.
    pub fn settings(&self, epoch: i64) -> Vec<(String, i64)> {
        let only_relay = self.only_relay.then(|| (Self::ONLY_RELAY.to_owned(), epoch));
        once((format!("{}{self:#}", Self::PREFIX), epoch)).chain(only_relay).collect()
    }

    /// Decodes the holder of the lease with this epoch. Earlier releases do not record one.
    pub fn of(settings: &[(String, i64)], epoch: i64) -> Option<Self> {
        let names = || settings.iter().filter(|(_, of)| *of == epoch).map(|(name, _)| name.as_str());
        let process = names().find_map(|name| Self::read(name.strip_prefix(Self::PREFIX)?))?;
        Some(Self { only_relay: names().any(|name| name == Self::ONLY_RELAY), ..process })
    }

    /// Reads `PID@HOST`, as `{:#}` writes it.
    pub fn read(text: &str) -> Option<Self> {
        let (pid, host) = text.split_once('@')?;
        Some(Self { host: host.to_owned(), pid: pid.parse().ok()?, only_relay: false })
    }
}

impl fmt::Display for LeaderProcess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match f.alternate() {
            true => write!(f, "{}@{}", self.pid, self.host),
            false => write!(f, "{} pid {}", self.host, self.pid),
        }
    }
}

/// A process that runs a service's consumer. Each reports once a minute.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsumerProcess {
    /// The machine, container or pod.
    pub host: String,
    /// Its process id.
    pub pid: u32,
    /// When it reported last, by its own clock.
    pub seen: DateTime<Utc>,
}

impl ConsumerProcess {
    /// The prefix of these settings.
    pub const PREFIX: &str = "consumer:";

    /// Encodes the process. The closing `;` keeps its name from being the prefix of another.
    pub fn setting(&self) -> (String, i64) {
        (format!("{}{}@{};", Self::PREFIX, self.pid, self.host), self.seen.timestamp())
    }

    /// Decodes a stored setting.
    pub fn of((name, seen): &(String, i64)) -> Option<Self> {
        let LeaderProcess { host, pid, .. } = LeaderProcess::read(name.strip_prefix(Self::PREFIX)?.strip_suffix(';')?)?;
        Some(Self { host, pid, seen: DateTime::from_timestamp(*seen, 0)? })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_written_down_is_read_again() {
        let policy = Policy::default().attempts(7).within(Duration::from_secs(90));
        let limits = RetryLimits::of(RetryLimits::settings("a:b", "paid.v1", &policy).to_vec());
        assert_eq!(limits.limits("a:b", "paid.v1"), Some((7, Duration::from_secs(90))));
        assert_eq!([limits.limits("a", "paid.v1"), limits.limits("a:b", "paid.v2")], [None, None]);
        let [(name, _), _] = RetryLimits::settings("a:b", "paid.v1", &policy);
        assert!(!name.starts_with(&RetryLimits::prefix_of("a")), "what one consumer writes anew is its own");

        for only_relay in [false, true] {
            let leader = LeaderProcess { host: "pod-7@rack".into(), pid: 1, only_relay };
            let settings = leader.settings(3);
            assert_eq!(LeaderProcess::of(&settings, 3), Some(leader));
            assert_eq!(LeaderProcess::of(&settings, 4), None, "another one leads since");
        }
    }
}
