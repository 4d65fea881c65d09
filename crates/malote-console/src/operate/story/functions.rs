//! Joins the two pending entries of a function that fails: its command, and the step that awaits the reply.
//!
//! The story keeps both, because programs read them as JSON. People see one item, which names the function.

use super::{Pending, PendingReason, pending::step_name};
use crate::operate::{
    facts::{Facts, SagaFacts},
    text::{age, count},
};
use chrono::{DateTime, Utc};
use malote::saga::{Direction, EntryKind, Leg};
use malote_core::internal::routing::SagaFunction;
use uuid::Uuid;

/// A call of a saga's own function that is parked, or has become a dead letter.
pub struct FailedCall<'s> {
    /// The entry of its message.
    pub command: &'s Pending,
    /// The entry of its saga.
    pub step: &'s Pending,
    /// Such as `function "hotel" of the saga trip`.
    pub name: String,
    /// Whether it calls the step's function or its undo.
    pub direction: Direction,
    leg: &'s Leg,
}

impl<'s> FailedCall<'s> {
    pub(super) fn all(facts: &'s Facts, pending: &'s [Pending]) -> Vec<Self> {
        let mut calls = Vec::new();
        for command in pending.iter().filter(|one| matches!(one.why, PendingReason::Failing | PendingReason::GivenUp)) {
            let services = facts.services.iter().filter(|service| service.name == command.service);
            calls.extend(services.flat_map(|service| &service.sagas).find_map(|of| Self::of(command, of, pending)));
        }
        calls
    }

    fn of(command: &'s Pending, facts: &'s SagaFacts, pending: &'s [Pending]) -> Option<Self> {
        let function = SagaFunction::called_by(&command.what, &facts.outline)?;
        let mut entries = facts.log.iter().map(|row| &row.entry);
        let request = entries.find(|entry| entry.what == EntryKind::Asked && entry.envelope == command.event)?;
        let leg = facts.saga.leg(request.leg.as_ref()?)?;
        let direction = request.direction?;
        // after a cancellation, the step's undo is queued behind its failing call
        if direction != leg.direction() && command.why != PendingReason::Failing {
            return None;
        }
        let step = pending.iter().find(|one| one.saga == Some(facts.saga.id) && one.what == step_name(leg))?;
        // with the element of a loop
        let name = SagaFunction { step: &leg.id.to_string(), ..function }.to_string();
        Some(Self { command, step, name, direction, leg })
    }

    /// False while it only waits, as for a limit or another release.
    pub fn is_failing(&self) -> bool {
        self.command.why == PendingReason::Failing && self.command.attempts > 0
    }

    /// Whether this is the step's call, and has failed while the saga still waits for it.
    pub fn fails_at(&self, saga: Uuid, leg: &Leg) -> bool {
        let is_its_step = self.step.saga == Some(saga) && self.leg.id == leg.id;
        is_its_step && self.is_failing() && !self.is_stuck()
    }

    /// Whether the saga has stopped waiting for it.
    pub fn is_stuck(&self) -> bool {
        self.step.why == PendingReason::Stuck
    }

    /// In a sentence.
    pub fn says(&self, now: DateTime<Utc>) -> String {
        let Self { command, name, .. } = self;
        let since = age((now - command.since).as_seconds_f64());
        let attempts = count(command.attempts.into(), "attempt");
        let next = command.next_attempt(now);
        let state = match command.why {
            PendingReason::GivenUp => format!("became a dead letter {since} ago, after {attempts}"),
            _ if self.is_failing() => format!("has been failing for {since}, {attempts} so far{next}"),
            _ => format!("is waiting for another attempt{next}"),
        };
        let stuck = if self.is_stuck() { ", and the saga is stuck" } else { "" };
        let error = command.reason.as_ref().map(|error| format!(": {error}")).unwrap_or_default();
        format!("the {name} {state}{stuck}{error}")
    }
}

/// The call whose command is this entry.
pub(super) fn call_of<'c, 's>(calls: &'c [FailedCall<'s>], entry: &Pending) -> Option<&'c FailedCall<'s>> {
    calls.iter().find(|call| std::ptr::eq(call.command, entry))
}

/// An entry in a sentence.
pub(super) fn sentence(calls: &[FailedCall<'_>], entry: &Pending, now: DateTime<Utc>) -> String {
    call_of(calls, entry).map_or_else(|| entry.says(now), |call| call.says(now))
}
