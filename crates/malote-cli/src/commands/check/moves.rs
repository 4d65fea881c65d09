//! Finds a participant that would execute the commands that another service has answered.

use super::report::Section;
use crate::input::clock;
use malote::{EventType, StoreError, topology::Map};
use malote_core::{
    Release,
    inspect::{AuditFilter, AuditRow, Inspect},
    internal::{
        InternalStore, ReleaseRow, StoredOffset,
        operator::Operator,
        positions::{Movement, PendingSeek, StartPosition},
        routing::{
            Activity, Releases, Routing, SKIP_OUTCOME, StoredRelease, has_answered, has_listened, is_answering,
            last_answering, sent_commands,
        },
    },
    saga::{CommandType, Outline},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// How many audit entries of each action are read.
const MAX_ACTIONS: u32 = 1_000;
const RUNBOOK: &str = "See \"Move a command to another service\" in the manual.";

/// The consumers of one database.
#[derive(Default)]
pub struct Consumers {
    routing: Routing,
    releases: Vec<StoredRelease>,
    offsets: BTreeMap<String, Vec<StoredOffset>>,
    seeks: Vec<PendingSeek>,
    /// Seeks and give-ups, with their ages. Only the audit log keeps them after they have ended.
    actions: Vec<(AuditRow, Duration)>,
}

impl Consumers {
    pub async fn read(store: &dyn InternalStore, inspect: &dyn Inspect) -> Result<Self, StoreError> {
        let releases: Vec<StoredRelease> = match store.stored_releases(None).await {
            Ok(releases) => releases,
            // the schema of malote 0.4 has no commands
            Err(_) => store.all_releases().await?.into_iter().map(without_commands).collect(),
        };
        let (routing, mut offsets) = (store.routing().await?, BTreeMap::new());
        let mut names = BTreeSet::from_iter(releases.iter().map(|of| of.consumer.clone()));
        names.extend(routing.latest().map(|of| of.service().to_owned()));
        for name in names {
            let rows = store.offsets(&name).await?;
            offsets.insert(name, rows);
        }
        let (now, mut actions) = (clock::now(), Vec::new());
        for act in ["consumer seek", "give-up"] {
            let filter = AuditFilter { act: Some(act.into()), ..AuditFilter::default() };
            for row in inspect.audit_of(&filter, MAX_ACTIONS).await? {
                let age = (now - row.at).to_std().unwrap_or_default();
                actions.push((row, age));
            }
        }
        Ok(Self { routing, releases, offsets, seeks: Operator::new(store).pending_seeks().await?, actions })
    }

    /// The offset from which a consumer would execute a command in a partition.
    fn position(&self, consumer: &str, EventType { name, topic }: &EventType, partition: i32) -> i64 {
        let mut seeks = self.seeks.iter().filter(|of| of.consumer == consumer).map(|of| &of.seek);
        let target = seeks.find(|of| of.is_in(topic, partition) && of.types.contains(name)).map(|of| of.target);
        let mut rows = self.offsets.get(consumer).into_iter().flatten();
        let stored = rows.find(|row| row.topic == *topic && row.partition == partition).map(|row| row.offset);
        target.max(stored).unwrap_or(0)
    }

    /// The time since a consumer last received a command.
    fn received(&self, consumer: &str, command: &EventType) -> Option<Duration> {
        let mut rows = self.routing.traffic.iter().filter(|row| row.activity == Activity::Received);
        rows.find(|row| row.service == consumer && row.event == *command).map(|row| row.last)
    }

    /// The time since a consumer was last known to answer a command.
    fn answered(&self, consumer: &str, command: &EventType) -> Option<Duration> {
        let silent = last_answering(&self.releases, consumer, &command.name)?.release.silent;
        let received =
            self.received(consumer, command).filter(|_| !has_listened(&self.releases, consumer, &command.name));
        Some(received.map_or(silent, |age| age.min(silent)))
    }

    fn last_action(&self, target: &str, has_outcome: impl Fn(&str) -> bool) -> Option<Duration> {
        self.actions
            .iter()
            .filter(|(row, _)| row.target == target && has_outcome(&row.outcome))
            .map(|(_, age)| *age)
            .min()
    }

    /// Whether a consumer has skipped to the end of a command's topic, or has answered the command, within this time.
    fn has_taken_over(&self, consumer: &str, command: &EventType, within: Duration) -> bool {
        let seek = self.last_action(&format!("consumer {consumer}"), |outcome| {
            matches!(Movement::parse(outcome), Some(Movement::Seek(types, Some(StartPosition::Now))) if types.contains(&command.name))
        });
        let answers = last_answering(&self.releases, consumer, &command.name).is_some()
            && Releases::of(&self.releases, consumer).skipped().all(|kind| *kind != command.name);
        let received = self.received(consumer, command).filter(|_| answers);
        seek.into_iter().chain(received).any(|age| age <= within)
    }

    /// Whether an operator has told a consumer to skip a command, and it has not taken it back.
    fn has_given_up(&self, consumer: &str, command: &EventType) -> bool {
        self.last_action(&format!("consumer {consumer}, type {}", command.name), |outcome| outcome == SKIP_OUTCOME)
            .is_some_and(|age| !self.has_taken_over(consumer, command, age))
    }
}

fn without_commands(ReleaseRow { consumer, types, .. }: ReleaseRow) -> StoredRelease {
    let release = Release { types, age: Duration::ZERO, silent: Duration::ZERO };
    StoredRelease { consumer, release, commands: None, resumed: None, returned: None, given_up: BTreeMap::new() }
}

/// `stored` has the sagas of all databases, and `unread` says why some consumers could not be read.
pub fn check(
    map: &Map,
    stored: &[Outline],
    databases: &[(&str, Consumers)],
    unread: Vec<String>,
    section: &mut Section,
) {
    let declared = map.flow.services.iter().flat_map(|service| sent_commands(&service.sagas));
    let commands = Vec::from_iter(declared.chain(sent_commands(stored)));
    if !commands.is_empty() {
        section.not_checked.extend(unread);
    }
    for service in &map.flow.services {
        for route in &service.routes {
            let answered = commands.iter().find(|asks| {
                asks.command.name == route.consumes.name && route.emits.iter().any(|of| of.name == asks.done.name)
            });
            if let Some(asks) = answered {
                check_participant(map, databases, &service.name, &route.consumes, asks, section);
            }
        }
    }
}

fn check_participant(
    map: &Map,
    databases: &[(&str, Consumers)],
    service: &str,
    command: &EventType,
    asks: &CommandType,
    section: &mut Section,
) {
    let EventType { name, topic } = command;
    let own = databases.iter().find(|(database, _)| *database == service);
    let own = own.or_else(|| databases.iter().find(|(_, of)| of.offsets.contains_key(service))).map(|(_, of)| of);
    // a new name in the same database is held back until an operator decides
    let is_renamed = |former: &str| {
        own.is_some_and(|own| own.offsets.contains_key(former)) && map.flow.services.iter().all(|of| of.name != former)
    };
    let all = databases.iter().flat_map(|(_, of)| of.offsets.keys().map(move |other| (of, other.as_str())));
    let others = Vec::from_iter(all.filter(|&(of, other)| {
        other != service && !is_renamed(other) && has_answered(&of.routing, &of.releases, other, asks)
    }));
    let current = others.iter().find(|&&(of, other)| is_answering(&of.routing, &of.releases, other, asks, topic));
    let former = others.iter().find(|&&(of, other)| {
        let mut rows = of.offsets[other].iter().filter(|row| row.topic == *topic);
        // on a shared topic, the former participant may be ahead long after the move
        rows.any(|row| row.offset > own.map_or(0, |own| own.position(service, command, row.partition)))
            && !own.zip(of.answered(other, command)).is_some_and(|(own, age)| own.has_taken_over(service, command, age))
    });
    let seek = format!(
        "Pause {service}, deploy it, and run `malote consumer seek {service} --type {name} --to now` before you resume it. {RUNBOOK}"
    );
    match (own, current, former) {
        (Some(_), Some((_, other)), _) => section.errors.push(format!(
            "{service} would execute each {name} on topic {topic}, which {other} has answered and still answers\n\
             Deploy {other} without the handler and run `malote consumer give-up {other} --type {name} --skip`, or retire it. {seek}"
        )),
        (Some(_), None, Some((_, other))) => section.errors.push(format!(
            "{service} would execute the retained {name} on topic {topic} again, which {other} has answered\n{seek}"
        )),
        (Some(own), None, None) if own.has_given_up(service, command) => section.errors.push(format!(
            "{service} has given up {name}, and would execute again what another service has answered since\n\
             Remove the handler from that service. {seek}"
        )),
        (None, Some((_, other)), _) | (None, None, Some((_, other))) => section.not_checked.push(format!(
            "whether {service} would repeat the {name} that {other} has answered: its database was not read"
        )),
        _ => {}
    }
}
