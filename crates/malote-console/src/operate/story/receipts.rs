//! What a completed inbox row means. For a saga's command it does not prove that a handler ran: a repeat is merged or
//! answered from the stored reply, and an obsolete command is skipped.

use super::pending::{consumes, id_of};
use crate::operate::facts::{Context, Event, Facts, Operation, ServiceFacts, operations};
use chrono::{DateTime, Utc};
use malote::{inspect::HandledRow, saga::OperationId, topology::Route};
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
        let (route, replies) = (consumes(self.facts, &service.name, &event.kind), self.replies_to(&event.kind));
        // a subscriber that only observes commands gets every one
        if route.is_some_and(|route| self.only_observes(route, &replies)) {
            return HANDLED;
        }
        let Some((id, operation)) = self.operations.iter().find(|(_, of)| of.commands.contains(&event.id)) else {
            // only a saga's history tells its commands from their repeats
            let mut sagas = self.facts.services.iter().flat_map(|of| &of.sagas);
            let has_history = event.saga.is_none_or(|id| sagas.any(|of| of.saga.id == id));
            return if has_history && replies.is_empty() { HANDLED } else { UNPROVEN };
        };
        let commands = operation.commands.as_slice();
        let mut outputs = self.facts.events.iter().filter(|next| next.source == service.name);
        let answered = outputs.clone().filter_map(|next| next.causation).find(|cause| commands.contains(cause));
        if answered.is_none() && is_redriven_after_resend(service, &row.consumer, commands) {
            return UNPROVEN;
        }
        let executed = self.context.executed.get(&(row.consumer.clone(), id.to_string()));
        if answered.or_else(|| first_unmerged(service, &row.consumer, commands)) != Some(event.id) {
            let mut inboxes = self.facts.services.iter().flat_map(|of| &of.handled);
            let is_participant = (route.is_some() && !replies.is_empty())
                || executed.is_some()
                || outputs.any(|next| replies.contains(&next.kind.as_str()))
                || inboxes.all(|other| other.consumer == row.consumer || !commands.contains(&other.event));
            return if is_participant { REPEAT } else { UNPROVEN };
        }
        let is_known = |id: &Uuid| self.facts.events.iter().any(|event| event.id == *id);
        match executed {
            Some(false) if answered.is_none() => SKIPPED,
            None if answered.is_none() && !operation.has_reply => UNPROVEN,
            _ if commands.iter().take_while(|id| **id != event.id).all(is_known) => HANDLED,
            _ => UNPROVEN,
        }
    }

    /// The types of a command's replies; none if no known saga has such a command.
    fn replies_to(&self, kind: &str) -> Vec<&'f str> {
        let stored = self.facts.services.iter().flat_map(|of| &of.sagas).filter_map(|of| of.outline.as_ref());
        let steps =
            self.facts.flow.sagas().map(|(_, outline)| outline).chain(stored).flat_map(|outline| &outline.steps);
        let steps = steps.filter(|step| !step.is_wait() && !step.is_sleep());
        let commands = steps.flat_map(|step| step.undone_by.iter().map(|undo| &undo.asks).chain([&step.asks]));
        let replies =
            commands.filter(|asks| asks.command.name == kind).flat_map(|asks| asks.refused.iter().chain([&asks.done]));
        replies.map(|reply| reply.name.as_str()).collect()
    }

    fn only_observes(&self, route: &Route, replies: &[&str]) -> bool {
        let answers = |route: &Route| route.emits.iter().any(|emitted| replies.contains(&emitted.name.as_str()));
        route.emits.is_empty()
            || (!answers(route) && self.facts.flow.services.iter().flat_map(|of| &of.routes).any(answers))
    }
}

/// Such a resend may have run while the command was dead, or have been merged into it while it was parked.
fn is_redriven_after_resend(service: &ServiceFacts, consumer: &str, commands: &[Uuid]) -> bool {
    service.audit.iter().filter(|entry| entry.act == "redrive").any(|entry| {
        let resends = Vec::from_iter(commands.iter().skip_while(|id| !entry.target.contains(&id.to_string())).skip(1));
        let mut done = service.handled.iter().filter(|row| row.consumer == consumer && row.state == "done");
        done.any(|row| row.at <= entry.at && resends.contains(&&row.event))
    })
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
