//! What a completed inbox row means. For a saga's command it does not prove that a handler ran: a repeat is merged or
//! answered from the stored reply, and an obsolete command is skipped.

use super::pending::{consumes, id_of};
use crate::facts::{Context, Event, Facts, Operation, ServiceFacts, operations};
use chrono::{DateTime, Utc};
use malote::{inspect::HandledRow, saga::OperationId};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A moment's `what` and `detail`.
pub(super) type Receipt = (&'static str, Option<&'static str>);

pub(super) const HANDLED: Receipt = ("handled", None);
const REPEAT: Receipt = ("deduplicated", Some("a repeat of the same command; no handler ran"));
const SKIPPED: Receipt = ("skipped", Some("the saga no longer needs this command"));
const UNPROVEN: Receipt = ("acknowledged", Some("whether a handler ran is unknown"));
/// By a sidecar's coordinator, which is not the application.
const RECEIVED: Receipt = ("received", None);

pub(super) struct Receipts<'f> {
    facts: &'f Facts,
    context: &'f Context,
    operations: BTreeMap<OperationId, Operation>,
}

impl<'f> Receipts<'f> {
    pub fn new(facts: &'f Facts, context: &'f Context) -> Self {
        Self { facts, context, operations: operations(facts) }
    }

    pub fn of(&self, service: &ServiceFacts, row: &HandledRow, event: &Event) -> Receipt {
        if row.consumer.ends_with(".sagas") {
            return RECEIVED;
        }
        // a subscriber that only observes commands gets every one
        if consumes(self.facts, &service.name, &event.kind).is_some_and(|route| route.emits.is_empty()) {
            return HANDLED;
        }
        let Some((id, operation)) = self.operations.iter().find(|(_, of)| of.commands.contains(&event.id)) else {
            // only a saga's history tells its commands from their repeats
            let mut sagas = self.facts.services.iter().flat_map(|of| &of.sagas);
            return if event.saga.is_none_or(|id| sagas.any(|of| of.saga.id == id)) { HANDLED } else { UNPROVEN };
        };
        let commands = operation.commands.as_slice();
        let outputs = self.facts.events.iter().filter(|next| next.source == service.name);
        let answered = outputs.filter_map(|next| next.causation).find(|cause| commands.contains(cause));
        if answered.or_else(|| first_unmerged(service, &row.consumer, commands)) != Some(event.id) {
            return REPEAT;
        }
        let is_known = |id: &Uuid| self.facts.events.iter().any(|event| event.id == *id);
        match self.context.executed.get(&(row.consumer.clone(), id.to_string())) {
            Some(false) if answered.is_none() => SKIPPED,
            None if answered.is_none() && !operation.has_reply => UNPROVEN,
            _ if commands.iter().take_while(|id| **id != event.id).all(is_known) => HANDLED,
            _ => UNPROVEN,
        }
    }
}

/// The first of these commands that was completed while no earlier one was parked.
fn first_unmerged(service: &ServiceFacts, consumer: &str, commands: &[Uuid]) -> Option<Uuid> {
    let mut parked_until = None;
    for id in commands {
        let Some(row) = service.handled.iter().find(|row| row.event == *id && row.consumer == consumer) else {
            continue;
        };
        match row.state.as_str() {
            "done" if parked_until < Some(row.at) => return Some(*id),
            "parked" => return None,
            "dead" | "discarded" => parked_until = last_failure(service, *id).or(Some(row.at)),
            _ => {}
        }
    }
    None
}

fn last_failure(service: &ServiceFacts, event: Uuid) -> Option<DateTime<Utc>> {
    let dead = service.dead.iter().map(|row| (&row.what, &row.history));
    let all = dead.chain(service.failed_attempts.iter().map(|row| (&row.what, &row.history)));
    let entries = all.filter(|(what, _)| id_of(what) == Some(event)).flat_map(|(_, history)| history.entries());
    entries.filter(|entry| entry.attempt.is_some()).map(|entry| entry.at).max()
}
