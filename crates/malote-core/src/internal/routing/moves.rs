//! Finds the present and former participants of a command, which may have moved between services.

use super::{Activity, Releases, Routing, StoredRelease};
use crate::{
    saga::{CommandType, Outline},
    topology::remote_commands,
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

/// Whether a release of a consumer has handled a command without answering it.
pub fn has_listened(releases: &[StoredRelease], consumer: &str, command: &str) -> bool {
    Releases::of(releases, consumer).iter().any(|of| of.handles(command) && !of.answers(command))
}
