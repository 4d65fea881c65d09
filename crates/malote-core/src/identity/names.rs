//! Decides whether a consumer name that is new to its database may start.

use super::{IdentityAction, Problem};
use crate::{
    event::pattern,
    finding::Kind,
    port::{Columns, FromRow, Unreadable},
    routing::{ReleaseEntry, coordinator_name},
    saga::coordinator::messages::timer_type,
};
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

/// What a store knows about a consumer name.
#[derive(Clone, Debug, Default)]
pub struct ConsumerHistory {
    /// The name.
    pub name: String,
    /// The types of all its releases.
    pub types: Vec<String>,
    /// Whether it has inbox rows, or has advanced an offset.
    pub has_handled: bool,
    /// Rises while one of its processes runs.
    pub activity: i64,
    /// Whether one of its processes holds the relay's lease.
    pub has_lease: bool,
    /// Whether it has reported recently, and has not released its partitions.
    pub has_partitions: bool,
    /// Whether it has a current registration.
    pub is_registered: bool,
    /// Whether it has recently run an earlier release, which may show activity only once a minute.
    pub is_legacy: bool,
    /// Whether it coordinates sagas, and some are unfinished.
    pub has_open_sagas: bool,
    /// Its first name, if it was renamed.
    pub original: Option<String>,
}

impl ConsumerHistory {
    /// Whether it may still be running, and a new name with these subscriptions would repeat all that it has handled.
    pub fn may_be_renamed_to(&self, types: &[String]) -> bool {
        let is_covered = |own: &String| types.iter().any(|new| overlap(new, own));
        self.has_handled && self.may_run() && !self.is_coordinator() && self.types.iter().all(is_covered)
    }

    /// Whether it coordinates a sidecar's sagas. It handles their replies, so no application can be its successor.
    fn is_coordinator(&self) -> bool {
        self.name.strip_suffix(".sagas").is_some_and(|service| self.types.contains(&timer_type(service).name))
    }

    fn may_run(&self) -> bool {
        self.has_lease || self.has_partitions || self.is_registered
    }
}

impl FromRow for ConsumerHistory {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let name: String = row.get("name")?;
        let mut types: Vec<String> = row.json("types")?;
        types.retain(|entry| !matches!(ReleaseEntry::parse(entry), ReleaseEntry::SagaVersion { .. }));
        let has_timers = |service: &str| types.contains(&timer_type(service).name);
        let coordinates = has_timers(&name) || name.strip_suffix(".sagas").is_some_and(has_timers);
        Ok(Self {
            has_handled: row.get("has_handled")?,
            activity: row.get("activity")?,
            has_lease: row.get("has_lease")?,
            has_partitions: row.get("has_partitions")?,
            is_registered: row.get("is_registered")?,
            is_legacy: row.get("is_legacy")?,
            has_open_sagas: row.get::<bool>("has_open_sagas")? && coordinates,
            original: row.get("original")?,
            name,
            types,
        })
    }
}

/// Watches the other consumers of a store. A lease outlasts a killed process, so only new activity proves that one runs.
#[derive(Default)]
pub struct NameCheck {
    since: Option<Instant>,
    /// Each consumer's activity at the first check; `None` once it has risen.
    baseline: BTreeMap<String, Option<i64>>,
    /// Set once a consumer has certainly stopped. Its return may be a rollback, which must not release the new name.
    latched: Option<Problem>,
}

impl NameCheck {
    /// Returns why the consumer `name` must wait. The choice is due after `grace`, or sooner after a clean stop.
    pub fn decide(
        &mut self,
        (name, types): (&str, &[String]),
        consumers: &[ConsumerHistory],
        now: Instant,
        grace: Duration,
    ) -> Option<Problem> {
        if self.latched.is_some() {
            return self.latched.clone();
        }
        for consumer in consumers {
            let baseline = self.baseline.entry(consumer.name.clone()).or_insert(Some(consumer.activity));
            baseline.take_if(|first| consumer.activity > *first);
        }
        let experienced = || consumers.iter().filter(|consumer| consumer.has_handled);
        if experienced().any(|consumer| consumer.name == name) {
            return None;
        }
        let (earlier, kind) = experienced()
            .filter(|other| !other.is_coordinator() && self.baseline.get(&other.name) != Some(&None))
            .filter_map(|other| Some((other, other.types.iter().find(|it| types.iter().any(|own| overlap(own, it)))?)))
            .max_by_key(|(other, _)| other.activity)?;
        let patience = match (earlier.is_legacy, earlier.may_run()) {
            (true, _) => grace * 10,
            (false, true) => grace,
            (false, false) => grace / 5,
        };
        let waited = now.saturating_duration_since(*self.since.get_or_insert(now));
        let is_certain = waited >= patience.max(grace) && !earlier.has_lease;
        let (finding, state) = match waited >= patience {
            true => (Kind::ConsumerChoice, "is stopped"),
            false => (Kind::IdentityPending, "may be stopped"),
        };
        let earlier = earlier.name.clone();
        let summary = format!(
            "the new consumer {name:?} is held back: {earlier:?} has handled {kind} in this database, and {state}"
        );
        let problem = Problem { earlier: Some(earlier), ..Problem::new(finding, summary) };
        self.latched = is_certain.then(|| problem.clone());
        Some(problem)
    }
}

/// The problem of a process that starts under a consumer's former name.
pub fn renamed(name: &str, successor: &str) -> Problem {
    Problem::new(Kind::ConsumerChoice, format!("the consumer {name:?} is held back: it was renamed to {successor:?}"))
}

/// Whether two [subscriptions](pattern::key) have an application's type in common.
pub fn overlap(a: &str, b: &str) -> bool {
    fn parts(key: &str) -> Option<(&str, &str, &str)> {
        let (pattern, topic) = key.rsplit_once('=')?;
        Some((pattern.split_once('*')?.0, pattern.rsplit_once('*')?.1, topic))
    }
    match (parts(a), parts(b)) {
        (Some(a), Some(b)) => {
            a.2 == b.2 && (a.0.starts_with(b.0) || b.0.starts_with(a.0)) && (a.1.ends_with(b.1) || b.1.ends_with(a.1))
        }
        _ if ["malote.", "flow "].iter().any(|internal| b.starts_with(internal)) => false,
        _ => pattern::covers(a, None, b) || pattern::covers(b, None, a),
    }
}

impl IdentityAction {
    /// Returns why the action is unsafe for the service `name`. `stopped` is a consumer that a waiting process has found stopped.
    pub fn refusal(&self, name: &str, consumers: &[ConsumerHistory], stopped: Option<&str>) -> Option<String> {
        let started =
            |name: &str| consumers.iter().find(|it| it.name == name && (it.has_handled || !it.types.is_empty()));
        let earlier = match self {
            Self::Takeover | Self::Detach => return None,
            _ if started(name).is_some() => return Some(format!("{name:?} is already a consumer of this database")),
            Self::New => {
                let heir = &consumers.iter().find(|it| it.original.as_deref() == Some(name))?.name;
                return Some(format!("{heir:?} still derives its idempotency keys from {name:?}; choose another name"));
            }
            Self::Continue(earlier) => earlier,
        };
        if started(&coordinator_name(earlier)).or(started(earlier)).is_some_and(ConsumerHistory::is_coordinator) {
            return Some(format!("{earlier:?} cannot be renamed, because stored saga documents carry its name"));
        }
        match started(earlier) {
            None => Some(format!("this database has no consumer {earlier:?}")),
            Some(it) if stopped != Some(earlier) && it.may_run() => Some(format!(
                "{earlier:?} may still be running; stop it and try again. After a crash, wait 150 s, or start {name:?}, \
                 which is held back and confirms the stop in about 15 s"
            )),
            Some(it) if it.has_open_sagas => {
                Some(format!("{earlier:?} has unfinished sagas, whose timers carry its name; let them finish first"))
            }
            Some(_) => None,
        }
    }
}
