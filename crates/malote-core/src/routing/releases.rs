//! Decides what becomes of a message that a process has no handler for, from the releases of its service.

use super::{Release, ReleaseEntry, saga_mark};
use crate::{
    event::pattern,
    port::{Columns, FromRow, Unreadable},
};
use serde::Deserialize;
use std::{collections::BTreeMap, time::Duration};

/// How long other releases have to run without a handler before its messages become dead letters.
pub const HANDLER_PATIENCE: Duration = Duration::from_secs(3600);
/// The longest wait of a parked message between two decisions.
const MAX_RECHECK: Duration = Duration::from_secs(600);
/// Heartbeats are a minute apart, so an earlier decision would be the same.
const MIN_RECHECK: Duration = Duration::from_secs(60);

/// How long a new release may take to announce itself, once its application can start sagas.
const ANNOUNCEMENT_DELAY: Duration = Duration::from_secs(120);

/// A row of the table `release`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredRelease {
    /// Its consumer.
    pub consumer: String,
    /// Its types and times.
    pub release: Release,
    /// Those of its types that it answers as a participant; `None` if only malote 0.4 or earlier has run it.
    pub commands: Option<Vec<String>>,
    /// The time since it last ended an outage of its consumer.
    pub resumed: Option<Duration>,
    /// The time since it last started after a silence.
    pub returned: Option<Duration>,
    /// The types that an operator has given up since its last heartbeat.
    pub given_up: BTreeMap<String, GiveUp>,
}

/// What an operator has chosen for the further messages of a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum GiveUp {
    /// They become dead letters.
    Dead,
    /// They are skipped.
    Skip,
}

/// What becomes of a message without a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It waits for a process with the handler, and is judged again after this time.
    Park(Duration),
    /// It becomes a dead letter that does not hold its key.
    DeadLetter,
    /// It is not meant for this service. If it is parked already, it becomes a dead letter.
    Skip,
}

/// A message that this process has no handler for.
#[derive(Clone, Copy, Debug)]
pub struct UnhandledMessage<'a> {
    /// Its topic.
    pub topic: &'a str,
    /// Its type.
    pub kind: &'a str,
    /// What its attributes say about it.
    pub role: Role,
}

/// Whether a saga may be waiting for the answer to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// No: it belongs to no saga.
    Event,
    /// Another service answers it.
    Moved,
    /// It is a command or a reply.
    OfSaga,
    /// It is certainly a command.
    Command,
}

fn covers(keys: &[String], topic: Option<&str>, kind: &str) -> bool {
    keys.iter().any(|key| pattern::covers(key, topic, kind))
}

impl StoredRelease {
    /// Whether it handles this type on any topic.
    pub fn handles(&self, kind: &str) -> bool {
        covers(&self.release.types, None, kind)
    }

    /// Whether it has the functions of this version of a saga, or of a higher one.
    pub(crate) fn has_version(&self, saga: &str, version: u32) -> bool {
        self.release.types.iter().any(|entry| match ReleaseEntry::parse(entry) {
            ReleaseEntry::SagaVersion { saga: name, version: highest } => name == saga && highest >= version,
            ReleaseEntry::Subscription(_) | ReleaseEntry::Flow(_) => false,
        })
    }

    /// Whether this is its highest version of a saga, which is the one that it starts.
    pub(crate) fn starts(&self, saga: &str, version: u32) -> bool {
        self.release.types.contains(&saga_mark(saga, version))
    }

    /// Whether it answers this type, which is known to be a command.
    pub(super) fn answers(&self, command: &str) -> bool {
        covers(self.commands.as_ref().unwrap_or(&self.release.types), None, command)
    }
}

/// The releases of one consumer.
#[derive(Clone, Copy)]
pub struct Releases<'a> {
    all: &'a [StoredRelease],
    consumer: &'a str,
}

impl<'a> Releases<'a> {
    /// Selects those of `consumer`.
    pub fn of(all: &'a [StoredRelease], consumer: &'a str) -> Self {
        Self { all, consumer }
    }

    /// Iterates over them.
    pub fn iter(self) -> impl Iterator<Item = &'a StoredRelease> {
        self.all.iter().filter(move |of| of.consumer == self.consumer)
    }

    /// The one that has run last among those that match.
    pub fn last(self, matches: impl Fn(&StoredRelease) -> bool) -> Option<&'a StoredRelease> {
        self.iter().filter(|of| matches(of)).min_by_key(|of| of.release.silent)
    }

    /// How long after this release's last heartbeat the consumer's last one came.
    pub(super) fn outlived(self, release: &StoredRelease) -> Duration {
        release.release.silent.saturating_sub(self.silent())
    }

    fn silent(self) -> Duration {
        self.iter().map(|of| of.release.silent).min().unwrap_or_default()
    }

    /// How long others have run without this release. An outage proves nothing, so the time begins again after one.
    fn ran_without(self, release: &StoredRelease) -> Duration {
        let resumed = self.iter().filter_map(|of| of.resumed).min().unwrap_or(Duration::MAX);
        self.outlived(release).min(resumed.saturating_sub(self.silent()))
    }

    /// Whether the last release that handled this type answered it as a saga's command.
    pub(crate) fn is_command(self, kind: &str) -> bool {
        self.last(|of| of.handles(kind)).is_some_and(|last| last.commands.is_some() && last.answers(kind))
    }

    /// The types that are skipped on an operator's order.
    pub fn skipped(self) -> impl Iterator<Item = &'a String> {
        let is_skipped = move |kind: &&String| {
            self.last(|of| of.handles(kind)).is_some_and(|last| last.given_up.get(*kind) == Some(&GiveUp::Skip))
        };
        self.iter().flat_map(|of| of.given_up.keys()).filter(is_skipped)
    }

    /// Whether a skipped message is known to be unwanted: an operator has said so, or another service answers it.
    pub fn is_unwanted(self, message: UnhandledMessage<'_>) -> bool {
        message.role == Role::Moved || self.skipped().any(|kind| kind == message.kind)
    }

    /// How long the consumer has run without the functions of this version of a saga. `None` if they run, or are about to: a message
    /// for them is only `age` old.
    pub fn absence_of_version(self, saga: &str, version: u32, age: Duration) -> Option<Duration> {
        match self.last(|of| of.has_version(saga, version)) {
            Some(last) => (last.release.silent >= Release::AT_WORK).then(|| self.ran_without(last)),
            None => (age >= ANNOUNCEMENT_DELAY).then_some(age),
        }
    }

    /// Whether this version of a saga is started by a release that runs, or that ran when the consumer stopped.
    pub fn starts(self, saga: &str, version: u32) -> bool {
        self.last(|of| of.starts(saga, version)).is_some_and(|last| self.outlived(last) < Release::AT_WORK)
    }

    /// Whether a running release has this version of a saga as its highest, and so has that version's own functions.
    pub fn runs_version(self, saga: &str, version: u32) -> bool {
        self.iter().any(|of| of.starts(saga, version) && of.release.silent < Release::AT_WORK)
    }

    /// Decides about a message. A release is awaited while it runs, if it is the newest, or if it answered this command.
    pub fn fate(self, UnhandledMessage { topic, kind, role }: UnhandledMessage<'_>) -> Fate {
        let handles = |of: &StoredRelease| covers(&of.release.types, Some(topic), kind);
        let Some(last) = self.last(handles) else { return Fate::Skip };
        match last.given_up.get(kind) {
            Some(GiveUp::Dead) => return Fate::DeadLetter,
            Some(GiveUp::Skip) => return Fate::Skip,
            None => {}
        }
        let newest = self.iter().map(|of| of.release.age).min();
        // a handler that is added again may bring back an earlier set of types
        let is_newest = self.iter().any(|of| Some(of.returned.unwrap_or(of.release.age)) <= newest && handles(of));
        let is_command = match &last.commands {
            Some(commands) => role != Role::Event && covers(commands, Some(topic), kind),
            None => role == Role::Command,
        };
        let remaining = HANDLER_PATIENCE.saturating_sub(self.ran_without(last));
        match () {
            // the saga's later commands would wait behind it
            () if !is_newest && is_command && role == Role::Moved => Fate::Skip,
            () if last.release.silent < Release::AT_WORK => Fate::Park(MAX_RECHECK),
            () if !is_newest && !is_command => Fate::Skip,
            () if !remaining.is_zero() => Fate::Park(remaining.clamp(MIN_RECHECK, MAX_RECHECK)),
            () => Fate::DeadLetter,
        }
    }
}

impl FromRow for StoredRelease {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            consumer: row.get("consumer")?,
            release: Release::from_row(row)?,
            commands: row.json("commands")?,
            resumed: row.get("resumed")?,
            returned: row.get("returned")?,
            given_up: row.json("given_up")?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 24 * 60;

    /// It is stored.
    #[test]
    fn the_mark_of_a_saga_version_keeps_its_spelling() {
        assert_eq!(saga_mark("booking", 2), "malote.saga-version.2.booking");
    }

    fn minutes(n: u64) -> Duration {
        Duration::from_secs(60 * n)
    }

    /// Types that begin with `do` are commands. Times are in minutes.
    fn release(types: &str, age: u64, silent: u64) -> StoredRelease {
        let types = Vec::from_iter(types.split(' ').map(String::from));
        let commands = Some(types.iter().filter(|kind| kind.starts_with("do")).cloned().collect());
        let release = Release { types, age: minutes(age), silent: minutes(silent) };
        StoredRelease {
            consumer: "c".into(),
            release,
            commands,
            resumed: None,
            returned: None,
            given_up: BTreeMap::new(),
        }
    }

    fn fate(releases: &[StoredRelease], kind: &str, role: Role) -> Fate {
        Releases::of(releases, "c").fate(UnhandledMessage { topic: "t", kind, role })
    }

    #[test]
    fn a_rolled_back_handler_is_given_up_once_others_have_run_for_an_hour_without_it() {
        // the silence of the new release and of the old one, and the end of the last outage
        for (new, old, resumed, expected) in [
            (1, 0, None, Fate::Park(minutes(10))),
            (10, 0, Some(0), Fate::Park(minutes(10))),
            (57, 0, None, Fate::Park(minutes(3))),
            (60, 0, None, Fate::DeadLetter),
            (30 * DAY, 0, None, Fate::DeadLetter),
            // before and after the first heartbeat that follows an outage
            (DAY, DAY, None, Fate::Park(minutes(10))),
            (DAY, 0, Some(59), Fate::Park(minutes(1))),
            (DAY, 0, Some(60), Fate::DeadLetter),
        ] {
            let old = StoredRelease { resumed: resumed.map(minutes), ..release("a", 90 * DAY, old) };
            let releases = [old, release("a b", 60 * DAY, new)];
            assert_eq!(fate(&releases, "b", Role::Event), expected, "{releases:?}");
            assert_eq!(fate(&releases, "c", Role::Command), Fate::Skip);
        }
    }

    #[test]
    fn a_removed_handler_is_awaited_only_for_a_command() {
        let after = |silent| [release("a b do", 90 * DAY, silent), release("a", silent + 1, 0)];
        let parked = Fate::Park(minutes(10));
        assert_eq!(fate(&after(4), "b", Role::Event), parked);
        assert_eq!(fate(&after(6), "b", Role::Command), Fate::Skip, "it only listened");
        assert_eq!(fate(&after(6), "do", Role::Event), Fate::Skip);
        assert_eq!([fate(&after(0), "do", Role::Moved), fate(&after(0), "b", Role::Moved)], [Fate::Skip, parked]);
        assert_eq!(fate(&after(6), "do", Role::OfSaga), parked);
        assert_eq!(fate(&after(30 * DAY), "do", Role::OfSaga), Fate::DeadLetter);
        assert_eq!(fate(&after(60), "do", Role::OfSaga), Fate::DeadLetter);

        let mut earlier = after(6);
        earlier[0].commands = None;
        assert_eq!(fate(&earlier, "do", Role::Command), parked);
        assert_eq!(fate(&earlier, "b", Role::OfSaga), Fate::Skip, "it may be a reply");
    }

    #[test]
    fn an_operator_decides_at_once_and_until_the_handler_runs_again() {
        for (choice, expected) in [(GiveUp::Dead, Fate::DeadLetter), (GiveUp::Skip, Fate::Skip)] {
            let given_up = StoredRelease { given_up: [("b".into(), choice)].into(), ..release("b c", 9, 2) };
            let mut releases = vec![release("a", DAY, 0), given_up];
            assert_eq!(fate(&releases, "b", Role::Event), expected);
            assert_eq!(fate(&releases, "c", Role::Event), Fate::Park(minutes(10)));
            assert_eq!(Releases::of(&releases, "c").skipped().count(), usize::from(choice == GiveUp::Skip));
            releases.push(release("b", 1, 1));
            assert_eq!(fate(&releases, "b", Role::Event), Fate::Park(minutes(10)));
            assert_eq!(Releases::of(&releases, "c").skipped().count(), 0);
        }
    }
}
