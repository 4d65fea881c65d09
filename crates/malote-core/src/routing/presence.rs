//! Tells whether all processes of a release have stopped cleanly, so that a saga's functions need not wait for it.
//!
//! A release's heartbeat shows only after five minutes that it is gone. That is as long as a function's default deadline.
//! So each process that has functions also keeps a setting of its own, which says when it last ran or when it stopped.

use super::{Release, StoredRelease};
use chrono::{DateTime, Utc};
use std::time::Duration;
use uuid::Uuid;

/// A stop is recorded in whole seconds and by its process's clock, and a heartbeat by the database's.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(2);

/// What a process records about itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Presence {
    /// It is at work.
    Running,
    /// It has shut down.
    Stopped,
}

impl Presence {
    /// The prefix of these settings.
    pub const PREFIX: &str = "presence:";

    /// The prefix of one process's setting.
    pub fn prefix_of(consumer: &str, types: &[String], process: Uuid) -> String {
        format!("{}{process};", release_prefix(consumer, types))
    }

    /// Encodes it for the process with this prefix.
    pub fn setting(self, prefix: &str, now: DateTime<Utc>) -> (String, i64) {
        (format!("{prefix}{}", self.suffix()), now.timestamp())
    }

    /// Whether a setting with this value no longer tells anything.
    pub fn has_expired(recorded: i64, now: DateTime<Utc>) -> bool {
        age(recorded, now) >= Release::AT_WORK
    }

    /// Makes each release that has stopped cleanly count as not running.
    pub fn apply(releases: &mut [StoredRelease], settings: &[(String, i64)], now: DateTime<Utc>) {
        for StoredRelease { consumer, release, .. } in releases {
            let prefix = release_prefix(consumer, &release.types);
            let latest = |presence: Self| {
                let own =
                    settings.iter().filter(|(name, _)| name.starts_with(&prefix) && name.ends_with(presence.suffix()));
                own.map(|(_, recorded)| age(*recorded, now)).min()
            };
            let is_running = latest(Self::Running).is_some_and(|age| age < Release::AT_WORK);
            // a later heartbeat is from a process of malote 0.6, which keeps no such setting
            let has_stopped = latest(Self::Stopped).is_some_and(|age| age <= release.silent + CLOCK_TOLERANCE);
            if has_stopped && !is_running {
                release.silent = release.silent.max(Release::AT_WORK);
            }
        }
    }

    fn suffix(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Stopped => "stopped",
        }
    }
}

fn release_prefix(consumer: &str, types: &[String]) -> String {
    format!("{}{}:{consumer};", Presence::PREFIX, Release::id(types))
}

fn age(recorded: i64, now: DateTime<Utc>) -> Duration {
    Duration::from_secs(now.timestamp().saturating_sub(recorded).try_into().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routing::{Releases, saga_mark};
    use Presence::{Running, Stopped};

    #[test]
    fn a_release_is_gone_once_its_last_process_has_stopped() {
        // each process with its age in seconds; the release's last heartbeat is 30 seconds old
        let cases: [(&[(Presence, u64)], bool); 6] = [
            (&[], true),
            (&[(Stopped, 10)], false),
            (&[(Stopped, 10), (Stopped, 100)], false),
            (&[(Stopped, 10), (Running, 50)], true),
            (&[(Stopped, 10), (Running, 400)], false),
            (&[(Stopped, 60)], true),
        ];
        let now = DateTime::from_timestamp(1000, 0).unwrap();
        let types = vec![saga_mark("order", 2)];
        for (processes, runs) in cases {
            let settings = Vec::from_iter(processes.iter().map(|(presence, age)| {
                let prefix = Presence::prefix_of("shop", &types, Uuid::from_u128((*age).into()));
                presence.setting(&prefix, now - Duration::from_secs(*age))
            }));
            let mut releases = [StoredRelease {
                consumer: "shop".into(),
                release: Release { types: types.clone(), age: Duration::MAX, silent: Duration::from_secs(30) },
                commands: None,
                resumed: None,
                returned: None,
                given_up: [].into(),
            }];
            Presence::apply(&mut releases, &settings, now);
            let releases = Releases::of(&releases, "shop");
            assert_eq!(releases.runs_version("order", 2), runs, "{processes:?}");
            assert_eq!(releases.absence_of_version("order", 2, Duration::ZERO).is_none(), runs);
            assert!(!releases.runs_version("order", 1));
        }
    }
}
