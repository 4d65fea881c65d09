//! What happened, in the order of time.

use super::{
    event_label,
    pending::{consumes, id_of, was_published},
    receipts::{HANDLED, Receipts},
};
use crate::operate::{
    facts::{Context, Event, Facts, SagaFacts, ServiceFacts},
    text::{count, millis},
};
use chrono::{DateTime, Utc};
use malote::{
    saga::{Direction, LogRow},
    topology::Reaction,
};
use malote_core::{FailureRecord, internal::operator::coordinator_of, saga::EntryKind};
use serde::Serialize;
use std::{collections::HashMap, iter};
use uuid::Uuid;

/// Something that happened.
#[derive(Clone, Debug, Serialize)]
pub struct Moment {
    /// When.
    pub at: DateTime<Utc>,
    /// Where.
    pub service: String,
    /// How it went.
    pub grade: MomentOutcome,
    /// What happened, such as `published`.
    pub what: &'static str,
    /// To what: the event's type, the saga's step, or what a person acted on.
    pub about: String,
    /// Why, or what else is known of it.
    pub detail: Option<String>,
    /// The event.
    pub event: Option<Uuid>,
    /// What the event says, where that was asked for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub payload: Option<String>,
    /// Of a handled event: milliseconds from when it was written until the inbox recorded it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after_ms: Option<u64>,
    /// Of a handled event: milliseconds from then until its handler returned the next event, if it returned one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub took_ms: Option<u64>,
    /// The id of the trace in which the event was written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace: Option<String>,
    /// The event that led to it, or that it is about.
    #[serde(skip)]
    cause: Option<Uuid>,
    /// The saga and the number of its history entry.
    #[serde(skip)]
    pub(super) entry: Option<(Uuid, u64)>,
}

/// The outcome of a moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum MomentOutcome {
    /// As it should.
    Fine,
    /// It failed, and may still come right.
    Failed,
    /// It was given up, or cannot go on.
    Lost,
    /// A person did it.
    Act,
}

impl MomentOutcome {
    pub(super) fn of(entry: EntryKind) -> Self {
        match entry {
            EntryKind::Refused | EntryKind::Silent | EntryKind::Unknown | EntryKind::TurnedBack => Self::Failed,
            EntryKind::Failed | EntryKind::Stuck | EntryKind::Unreadable | EntryKind::Unfit => Self::Lost,
            EntryKind::Retried | EntryKind::Skipped | EntryKind::Abandoned => Self::Act,
            _ => Self::Fine,
        }
    }
}

impl Moment {
    fn new(at: DateTime<Utc>, service: &str, what: &'static str, about: impl Into<String>) -> Self {
        let about: String = about.into();
        let (service, about) = (service.to_owned(), event_label(&about).to_owned());
        Self {
            at,
            service,
            grade: MomentOutcome::Fine,
            what,
            about,
            detail: None,
            event: None,
            payload: None,
            after_ms: None,
            took_ms: None,
            trace: None,
            cause: None,
            entry: None,
        }
    }

    /// How long an event took to be handled, for people.
    pub fn timing(&self) -> Option<String> {
        let took = self.took_ms.map(|took| format!(", took {}", millis(took))).unwrap_or_default();
        Some(format!("after {}{took}", millis(self.after_ms?)))
    }

    /// The words between the service and the subject.
    pub(crate) fn verb(&self) -> &'static str {
        match self.what {
            "asked" => "requested",
            "waiting" => "began to wait at",
            "sleeping" => "began to sleep at",
            "kept" => "kept a signal for",
            "ignored" => "ignored a message for",
            "unfit" => "could not build",
            "done" => "finished",
            "undone" => "compensated",
            "refused" => "got a refusal for",
            "silent" => "got no reply to",
            "stuck" => "got stuck in",
            "failed" => "failed on",
            "gave up" => "gave up on",
            "overdue" => "has no outcome for",
            "acted" => "recorded an action by",
            "unknown" => "does not know the outcome of",
            "unreadable" => "got an invalid reply to",
            "left out" => "did not need",
            "turned back" => "began to compensate",
            what => what,
        }
    }

    fn of(self, event: impl Into<Option<Uuid>>) -> Self {
        let event = event.into();
        Self { event, cause: event, ..self }
    }
}

/// In the order of time; at one instant a cause comes before its effect.
pub(super) fn of(facts: &Facts, context: &Context) -> Vec<Moment> {
    let mut moments: Vec<Moment> = facts.events.iter().map(|event| published(facts, event)).collect();
    let receipts = Receipts::new(facts, context);
    for service in &facts.services {
        for row in &service.failed_attempts {
            let parked = service.parked.iter().find(|parked| parked.what == row.what);
            let event = facts.events.iter().find(|event| Some(event.id) == id_of(&row.what));
            let kind = parked.and_then(|row| row.kind.as_deref()).or(event.map(|event| &*event.kind));
            moments.extend(attempts(service, &row.what, kind, row.history.entries()));
        }
        for row in &service.dead {
            let kind = row.kind.as_deref().unwrap_or(&row.topic);
            moments.extend(attempts(service, &row.what, Some(kind), row.history.entries()));
            // attempts are timed by the process, and the dead letter by the database
            let at = row.history.entries().iter().map(|entry| entry.at).fold(row.last_at, DateTime::max);
            let mut given_up = Moment::new(at, &service.name, "gave up", kind).of(id_of(&row.what));
            given_up.grade = MomentOutcome::Lost;
            given_up.detail = Some(format!("after {}: {}", count(row.attempts.into(), "attempt"), row.reason));
            moments.push(given_up);
        }
        moments.extend(handled(facts, service, &receipts));
        moments.extend(service.sagas.iter().flat_map(|saga| transitions(facts, service, saga)));
        moments.extend(service.requests.iter().map(|row| {
            let mut answered = Moment::new(row.at, &service.name, "answered", &*row.scope);
            answered.detail = Some(format!("HTTP status {}", row.status));
            answered
        }));
        moments.extend(service.audit.iter().map(|row| {
            let mut act = Moment::new(row.at, &service.name, "acted", format!("{}: {}", row.actor, row.act));
            act.grade = MomentOutcome::Act;
            act.detail = Some(format!("{} ({}: {})", row.reason, row.target, row.outcome));
            act
        }));
    }
    moments.extend(context.open_flows.iter().filter(|flow| flow.due_at <= facts.now).map(|flow| Moment {
        grade: MomentOutcome::Failed,
        detail: Some("no outcome within the deadline; the flow is still open".into()),
        ..Moment::new(flow.due_at, &flow.consumer, "overdue", &*flow.kind)
    }));
    // a saga's history says what its own messages meant; a payload is only in the message
    for event in facts.events.iter().filter(|event| coordinator_of(&event.kind).is_some() && event.payload.is_none()) {
        if facts.services.iter().flat_map(|of| &of.handled).any(|row| row.event == event.id && row.state == "done") {
            moments.retain(|moment| moment.event != Some(event.id) || moment.grade != MomentOutcome::Fine);
        }
    }
    let causes = facts.events.iter().map(|event| (event.id, event.causation)).collect();
    // stable: of one event, what was found first comes first
    moments.sort_by_cached_key(|moment| (moment.at, moment.cause.map(|event| depth(&causes, event))));
    moments
}

/// How many events led to this one.
fn depth(causes: &HashMap<Uuid, Option<Uuid>>, event: Uuid) -> usize {
    iter::successors(Some(event), |id| *causes.get(id)?).take(causes.len()).count()
}

/// When a service received an event, clamped between its publication and what followed from it, because clocks differ.
fn received_at(facts: &Facts, service: &ServiceFacts, event: &Event, at: DateTime<Utc>) -> DateTime<Utc> {
    answered(facts, service, event).map_or(at, |next| at.min(next)).max(event.at)
}

/// When a service wrote the first event that follows from this one.
fn answered(facts: &Facts, service: &ServiceFacts, event: &Event) -> Option<DateTime<Utc>> {
    let follows = |next: &&Event| next.causation == Some(event.id) && next.source == service.name;
    facts.events.iter().filter(follows).map(|next| next.at).min()
}

fn published(facts: &Facts, event: &Event) -> Moment {
    let what = if was_published(facts, event) { "published" } else { "wrote" };
    let mut moment = Moment::new(event.at, &event.source, what, event.kind.clone()).of(event.id);
    moment.payload = event.payload.clone();
    moment.trace = event.trace.as_deref().and_then(trace_id);
    let asks = asked_in(facts, event.id).map(|row| format!("requests {}", step(row)));
    moment.detail = asks.or_else(|| event.reason.clone());
    moment
}

/// The trace id in a `traceparent`. It comes from outside and goes into a link, so only hex digits pass.
fn trace_id(parent: &str) -> Option<String> {
    let id = parent.split('-').nth(1)?;
    (id.len() == 32 && id.bytes().all(|byte| byte.is_ascii_hexdigit())).then(|| id.to_owned())
}

/// The entry of a saga's history that sent a command.
fn asked_in(facts: &Facts, event: Uuid) -> Option<&LogRow> {
    let rows = facts.services.iter().flat_map(|service| &service.sagas).flat_map(|saga| &saga.log);
    rows.filter(|row| row.entry.what == EntryKind::Asked).find(|row| row.entry.envelope == Some(event))
}

pub(super) fn step(row: &LogRow) -> String {
    let step = row.entry.leg.as_ref().map(ToString::to_string).unwrap_or_default();
    match row.entry.direction {
        Some(Direction::Undo) => format!("compensation of {step}"),
        _ => step,
    }
}

fn handled(facts: &Facts, service: &ServiceFacts, receipts: &Receipts<'_>) -> Vec<Moment> {
    let done = service.handled.iter().filter(|row| matches!(row.state.as_str(), "done" | "discarded" | "skipped"));
    let moment = |row: &malote::inspect::HandledRow| {
        let event = facts.events.iter().find(|event| event.id == row.event)?;
        let (what, why) = match row.state.as_str() {
            "done" => receipts.of(service, row, event),
            "skipped" => ("skipped", Some("by a seek, or the consumer's start position")),
            _ => ("discarded", None),
        };
        let at = received_at(facts, service, event, row.at);
        let mut moment = Moment::new(at, &service.name, what, event.kind.clone()).of(event.id);
        if row.state == "done" {
            moment.after_ms = (at - event.at).num_milliseconds().try_into().ok();
            moment.took_ms = took_ms(facts, service, event, row.at).filter(|_| what == HANDLED.0);
        }
        // another name than the service's own: one of several consumers
        let consumer = (row.consumer != service.name).then(|| format!("as {}", row.consumer));
        moment.detail = consumer.into_iter().chain(why.map(str::to_owned)).reduce(|name, why| format!("{name}: {why}"));
        Some(moment)
    };
    // an effect's calls have rows of their own beside the consumer's
    done.filter(|row| !row.consumer.ends_with(", calls")).filter_map(moment).collect()
}

/// Only a handler's first attempt runs between the inbox row and the next event: a call to the outside is made before the
/// row is written, and a retry updates the row when it ends.
fn took_ms(facts: &Facts, service: &ServiceFacts, event: &Event, admitted: DateTime<Utc>) -> Option<u64> {
    let is_handler = consumes(facts, &service.name, &event.kind)?.by == Reaction::Handler;
    let was_retried = service.failed_attempts.iter().any(|row| id_of(&row.what) == Some(event.id));
    let answered = answered(facts, service, event).filter(|_| is_handler && !was_retried)?;
    (answered - admitted).num_milliseconds().try_into().ok()
}

/// The first and the latest attempt, how many there were between them, and what people did.
fn attempts(service: &ServiceFacts, what: &str, kind: Option<&str>, history: &[FailureRecord]) -> Vec<Moment> {
    let failures: Vec<_> = history.iter().filter(|entry| entry.attempt.is_some()).collect();
    let last = failures.len().saturating_sub(1);
    let shown = failures.iter().enumerate().filter(|(n, _)| *n == 0 || *n == last);
    let moments = shown.map(|(n, entry)| {
        let mut moment = Moment::new(entry.at, &service.name, "failed", kind.unwrap_or(what)).of(id_of(what));
        let between = match n {
            2.. => format!(", {} between", count(n as u64 - 1, "attempt")),
            _ => String::new(),
        };
        moment.grade = MomentOutcome::Failed;
        moment.detail = Some(format!("attempt {}{between}: {}", entry.attempt.unwrap_or_default(), entry.why));
        moment
    });
    moments.collect()
}

/// A saga's history, without what the events tell already.
fn transitions(facts: &Facts, service: &ServiceFacts, saga: &SagaFacts) -> Vec<Moment> {
    let is_shown_as_event = |row: &&LogRow| {
        let event = row.entry.envelope.is_some_and(|id| facts.events.iter().any(|event| event.id == id));
        row.entry.what == EntryKind::Asked && event
    };
    let event_of = |row: &LogRow| facts.events.iter().find(|event| Some(event.id) == row.entry.envelope);
    // late and repeated messages are shown, but not stale timers
    let is_noise = |row: &LogRow| row.entry.what == EntryKind::Ignored && row.entry.envelope.is_none();
    let mut cause = None;
    let mut moments = Vec::new();
    for (n, row) in saga.log.iter().enumerate().filter(|(_, row)| !is_shown_as_event(row) && !is_noise(row)) {
        let answer = event_of(row);
        // what a saga does by itself follows from the last answer, and comes before what it asks for next
        cause = answer.map(|event| event.id).or(cause);
        let mut next = saga.log[n..].iter().filter(is_shown_as_event).filter_map(event_of).map(|event| event.at);
        let at = match answer {
            Some(event) => received_at(facts, service, event, row.at),
            None => next.next().map_or(row.at, |next| row.at.min(next)),
        };
        moments.push(Moment { cause, ..transition(service, saga, row, at) });
    }
    moments
}

fn transition(service: &ServiceFacts, saga: &SagaFacts, row: &LogRow, at: DateTime<Utc>) -> Moment {
    let about = if row.entry.leg.is_some() { step(row) } else { saga.saga.definition.clone() };
    let mut steps = saga.outline.iter().flat_map(|outline| &outline.steps);
    let what = match (row.entry.what, row.entry.leg.as_ref().and_then(|leg| steps.find(|step| step.name == leg.step))) {
        (EntryKind::Asked, Some(step)) if step.is_wait() => "waiting",
        (EntryKind::Asked, Some(step)) if step.is_sleep() => "sleeping",
        (what, _) => what.as_str(),
    };
    let mut moment = Moment::new(at, &service.name, what, about);
    moment.grade = MomentOutcome::of(row.entry.what);
    moment.entry = Some((saga.saga.id, row.entry.n));
    let by = row.entry.actor.as_ref().map(|actor| format!("by {actor}"));
    let leg = row.entry.leg.as_ref().and_then(|id| saga.saga.leg(id));
    let is_optional = row.entry.what == EntryKind::Refused && leg.is_some_and(|leg| leg.is_refused_optional());
    let optional = is_optional.then(|| "optional step".to_owned());
    let details: Vec<String> = by.into_iter().chain(optional).chain(row.entry.reason.clone()).collect();
    moment.detail = (!details.is_empty()).then(|| details.join(": "));
    moment
}
