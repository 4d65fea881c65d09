//! Finds a participant that would execute the commands that another service has answered.

use super::report::Section;
use malote::{EventType, StoreError, topology::Map};
use malote_core::{
    Release,
    internal::{
        InternalStore, ReleaseRow, StoredOffset,
        operator::Operator,
        positions::PendingSeek,
        routing::{Activity, Routing, StoredRelease, has_answered, sent_commands},
    },
    saga::{CommandType, Outline},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// The consumers of one database.
#[derive(Default)]
pub struct Consumers {
    routing: Routing,
    releases: Vec<StoredRelease>,
    offsets: BTreeMap<String, Vec<StoredOffset>>,
    seeks: Vec<PendingSeek>,
}

impl Consumers {
    pub async fn read(store: &dyn InternalStore) -> Result<Self, StoreError> {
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
        Ok(Self { routing, releases, offsets, seeks: Operator::new(store).pending_seeks().await? })
    }

    /// The sum of a consumer's offsets in a topic, if it has any.
    fn position(&self, consumer: &str, topic: &str) -> Option<i64> {
        self.offsets
            .get(consumer)?
            .iter()
            .filter(|row| row.topic == topic)
            .map(|row| row.offset)
            .reduce(i64::saturating_add)
    }

    /// Whether a consumer already reads a command's topic, or is going to skip the retained commands.
    fn is_prepared(&self, consumer: &str, EventType { name, topic }: &EventType) -> bool {
        let mut declared = self.routing.declared().filter(|of| of.service() == consumer).peekable();
        let subscribes =
            declared.peek().is_none() || declared.flat_map(|of| of.subscriptions()).any(|of| of.topic == *topic);
        let mut traffic =
            self.routing.traffic.iter().filter(|row| row.service == consumer && row.event.topic == *topic);
        let has_read = traffic.any(|row| !matches!(row.activity, Activity::Published | Activity::Replayed));
        // a seek stores offsets even if it skips no command
        let mut seeks = self.seeks.iter().filter(|of| of.consumer == consumer && of.seek.topic == *topic);
        subscribes
            && self.position(consumer, topic).is_some()
            && (has_read || seeks.all(|of| of.seek.types.contains(name)))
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
    if own.is_some_and(|own| own.is_prepared(service, command)) {
        return;
    }
    let position = own.and_then(|own| own.position(service, topic)).unwrap_or(0);
    // a new name in the same database is held back until an operator decides
    let is_renamed = |former: &str| {
        own.is_some_and(|own| own.offsets.contains_key(former)) && map.flow.services.iter().all(|of| of.name != former)
    };
    let mut all = databases.iter().flat_map(|(_, of)| of.offsets.keys().map(move |other| (of, other.as_str())));
    let former = all.find(|&(of, other)| {
        other != service
            && !is_renamed(other)
            && of.position(other, topic) > Some(position)
            && has_answered(&of.routing, &of.releases, other, asks)
    });
    let Some((_, former)) = former else { return };
    match own {
        Some(_) => section.errors.push(format!(
            "{service} would execute every retained {name} on topic {topic} again, which {former} has answered\n\
             Pause {service}, deploy it, and run `malote consumer seek {service} --type {name} --to now` before you \
             resume it. See \"Move a command to another service\" in the manual."
        )),
        None => section.not_checked.push(format!(
            "whether {service} would repeat the {name} that {former} has answered: its database was not read"
        )),
    }
}
