//! Finds the commands that a saga can still send, and that no service answers.

use super::{Activity, GiveUp, Releases, Routing, StoredRelease};
use crate::{
    Release,
    internal::pattern,
    saga::{CommandType, Outline, SagaCount},
    topology::remote_commands,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// Counts are saved with a delay, so a reply is not expected among them before this.
const REPLY_DELAY: Duration = Duration::from_secs(60);

/// What one database says about sagas and their participants.
#[derive(Clone, Copy)]
pub struct SagaFacts<'a> {
    /// Its declarations and traffic.
    pub routing: &'a Routing,
    /// The releases of its consumers.
    pub releases: &'a [StoredRelease],
    /// All saga versions that have run on it.
    pub outlines: &'a [Outline],
    /// Its instances.
    pub sagas: &'a [SagaCount],
}

/// A command that no known service answers.
pub struct Unanswered<'a> {
    /// Its type.
    pub command: &'a str,
    /// A version that can send it.
    pub saga: &'a Outline,
    /// The index of that version's database.
    pub store: usize,
    /// Who is expected to answer.
    pub participant: Participant<'a>,
}

/// What is known about the participant of an [`Unanswered`] command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Participant<'a> {
    /// This consumer has answered it, and no longer does.
    Former {
        /// The index of its database.
        store: usize,
        /// Its name.
        consumer: &'a str,
        /// How long ago it first had the handler.
        age: Duration,
    },
    /// Its database was not read: commands on this topic do get replies.
    Unlisted,
    /// Nothing.
    Unknown {
        /// Whether the command was sent long enough ago for a reply.
        is_sent: bool,
    },
}

impl Unanswered<'_> {
    /// Describes it in one sentence.
    pub fn describe(&self) -> String {
        let sends = format!("saga {} version {} sends {}", self.saga.saga, self.saga.version, self.command);
        match self.participant {
            Participant::Former { consumer, .. } => {
                format!("{sends}, which {consumer} no longer answers, and no other service does")
            }
            _ => format!("{sends}, which has no known participant"),
        }
    }
}

/// Examines the commands of every version that is declared or has unfinished instances.
pub fn unanswered_commands<'a>(stores: &[SagaFacts<'a>]) -> Vec<Unanswered<'a>> {
    let mut commands = BTreeMap::new();
    for (store, facts) in stores.iter().enumerate() {
        for (saga, _, asks) in remote_commands(facts.outlines).filter(|(saga, ..)| facts.needs(saga)) {
            commands.insert(&*asks.command.name, (store, saga, asks));
        }
    }
    commands.retain(|command, _| !stores.iter().any(|facts| facts.answers(command)));
    let formers = BTreeMap::from_iter(commands.keys().filter_map(|of| Some((*of, former_participant(stores, of)?))));
    let replied = commands.iter().filter(|(of, (store, _, asks))| {
        let may_be_dropped = stores.iter().any(|facts| facts.may_have_dropped(of));
        !formers.contains_key(*of) && stores[*store].has_reply(asks, may_be_dropped)
    });
    let replied = BTreeSet::from_iter(replied.map(|(_, (.., asks))| &asks.command.topic));
    let unanswered = commands.iter().map(|(&command, &(store, saga, asks))| {
        let participant = match formers.get(command) {
            Some(former) => *former,
            None if replied.contains(&asks.command.topic) => Participant::Unlisted,
            None => Participant::Unknown { is_sent: stores[store].has_sent(asks) },
        };
        Unanswered { command, saga, store, participant }
    });
    unanswered.collect()
}

/// The consumer that answers a command in place of `former`.
pub fn moved_to<'a>(stores: &[SagaFacts<'a>], former: &str, command: &str) -> Option<&'a str> {
    stores.iter().flat_map(|of| remote_commands(of.outlines)).find(|(.., asks)| asks.command.name == command)?;
    let all = stores
        .iter()
        .flat_map(|of| of.participants(command).map(|last| (&*last.consumer, of.is_current(last, command))));
    let all = Vec::from_iter(all);
    let (current, _) = all.iter().find(|(_, is_current)| *is_current)?;
    all.contains(&(former, false)).then_some(current)
}

/// The consumer that answered last, unless an operator has said that the command is no longer meant for it.
fn former_participant<'a>(stores: &[SagaFacts<'a>], command: &str) -> Option<Participant<'a>> {
    let all = stores.iter().enumerate().flat_map(|(store, of)| of.participants(command).map(move |last| (store, last)));
    let all = all.filter(|(_, last)| last.given_up.get(command) != Some(&GiveUp::Skip));
    let (store, StoredRelease { consumer, .. }) = all.min_by_key(|(_, last)| last.release.silent)?;
    let releases = Releases::of(stores[store].releases, consumer).iter().filter(|of| of.handles(command));
    Some(Participant::Former { store, consumer, age: releases.map(|of| of.release.age).max()? })
}

impl<'a> SagaFacts<'a> {
    fn needs(&self, Outline { saga, version, .. }: &Outline) -> bool {
        let mut declared = self.routing.declared().filter(|of| !of.is_retired).flat_map(|of| &of.sagas);
        declared.any(|(name, number)| (name, number) == (saga, version))
            || self.sagas.iter().any(|of| (&of.definition, &of.version) == (saga, version) && !of.status.is_final())
    }

    /// For each consumer that has answered a command, the last release that did.
    fn participants(self, command: &str) -> impl Iterator<Item = &'a StoredRelease> {
        let consumers = BTreeSet::from_iter(self.releases.iter().map(|of| &*of.consumer));
        let last = |consumer| Releases::of(self.releases, consumer).last(|of| of.answers(command));
        Vec::from_iter(consumers.into_iter().filter_map(last)).into_iter()
    }

    fn answers(&self, command: &str) -> bool {
        // a sidecar records no release until its application is up
        let starting = self.routing.latest().filter(|of| self.releases.iter().all(|row| row.consumer != of.service()));
        let mut starting = starting.flat_map(|of| of.subscriptions());
        self.participants(command).any(|last| self.is_current(last, command)) || starting.any(|of| of.name == command)
    }

    /// Whether the last release with a command's handler is still deployed. A stopped one is: its commands wait for it.
    fn is_current(&self, last: &StoredRelease, command: &str) -> bool {
        let mut declarations = self.routing.declared().filter(|of| of.service() == last.consumer).peekable();
        // a declaration expires sooner than a release, and a service without handlers records no release
        let is_declared = declarations.peek().is_none()
            || declarations.flat_map(|of| of.subscriptions()).any(|of| pattern::matches(&of.name, command));
        is_declared
            && !last.given_up.contains_key(command)
            && Releases::of(self.releases, &last.consumer).outlived(last) < Release::AT_WORK
    }

    /// Whether an operator has told a service here to skip the command, or has retired one, which removes its releases.
    fn may_have_dropped(&self, command: &str) -> bool {
        self.releases.iter().any(|of| of.given_up.get(command) == Some(&GiveUp::Skip))
            || self.routing.latest().any(|of| of.is_retired)
    }

    /// With `must_be_recent`, a reply counts only if it did not come long before the last command.
    fn has_reply(&self, asks: &CommandType, must_be_recent: bool) -> bool {
        let rows = |activity| self.routing.traffic.iter().filter(move |row| row.activity == activity);
        let sent = rows(Activity::Published).filter(|row| row.event == asks.command).map(|row| row.last).min();
        let oldest =
            sent.filter(|_| must_be_recent).map_or(Duration::MAX, |sent| sent.saturating_add(Release::AT_WORK));
        rows(Activity::Received)
            .any(|row| row.last < oldest && asks.answers().any(|reply| reply.name == row.event.name))
    }

    fn has_sent(&self, asks: &CommandType) -> bool {
        let mut published = self.routing.traffic.iter().filter(|row| row.activity == Activity::Published);
        published.any(|row| row.event == asks.command && row.first > REPLY_DELAY)
    }
}
