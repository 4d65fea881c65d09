//! Finds the present and former participants of a command, which may have moved between services.

use super::{Activity, Release, Releases, Routing, SagaFacts, StoredRelease, topology::remote_commands};
use crate::{
    event::EventType,
    saga::{CommandType, Outline},
};

/// The commands that these sagas send to other services.
pub fn sent_commands(sagas: &[Outline]) -> impl Iterator<Item = &CommandType> {
    remote_commands(sagas).map(|(.., asks)| asks)
}

/// Whether a consumer is or was a participant for a command, according to its database.
pub fn has_answered(routing: &Routing, releases: &[StoredRelease], consumer: &str, asks: &CommandType) -> bool {
    let (command, releases) = (asks.command.name.as_str(), Releases::of(releases, consumer));
    if releases.iter().any(|of| of.commands.is_some() && of.answers(command)) {
        return true;
    }
    // malote 0.4 records no commands, and a retired consumer has no releases, so their replies decide
    let declared = || routing.declared().filter(|of| of.service() == consumer);
    let is_candidate = declared().any(|of| of.is_retired)
        || releases.iter().any(|of| of.commands.is_none() && of.release.types.contains(&asks.command.name));
    let mut routes = declared().flat_map(|of| &of.topology.routes).filter(|route| route.consumes.name == command);
    let mut published = routing.traffic.iter().filter(|row| row.activity == Activity::Published);
    is_candidate
        && routes.all(|route| route.emits.iter().any(|reply| reply.name == asks.done.name))
        && published.any(|row| row.event.name == asks.done.name)
}

/// The last release of a consumer that answered a command.
pub fn last_answering<'a>(
    releases: &'a [StoredRelease],
    consumer: &'a str,
    command: &str,
) -> Option<&'a StoredRelease> {
    Releases::of(releases, consumer).last(|of| of.answers(command))
}

/// Whether a consumer is running, and answers a command on this topic.
pub fn is_answering(
    routing: &Routing,
    releases: &[StoredRelease],
    consumer: &str,
    asks: &CommandType,
    topic: &str,
) -> bool {
    let command = EventType { name: asks.command.name.clone(), topic: topic.to_owned() };
    let facts = SagaFacts { routing, releases, outlines: &[], sagas: &[] };
    has_answered(routing, releases, consumer, asks)
        && routing.declared().any(|of| of.service() == consumer && of.handles(&command))
        && last_answering(releases, consumer, &command.name)
            .is_some_and(|last| last.release.silent < Release::AT_WORK && facts.is_current(last, &command.name))
}

/// Whether a release of a consumer has handled a command without answering it.
pub fn has_listened(releases: &[StoredRelease], consumer: &str, command: &str) -> bool {
    Releases::of(releases, consumer).iter().any(|of| of.handles(command) && !of.answers(command))
}
