//! A story as the page and the command show it: one row for each step of a saga, and repeats as counts.

use super::{
    FailedCall, FlowState, Moment, MomentOutcome, Pending, PendingReason, Story, command_of, failure, functions, label,
    moments::step, state_of,
};
use crate::operate::{
    facts::{Context, Facts, SagaFacts, operations},
    text::millis,
};
use chrono::{DateTime, Utc};
use malote::saga::{Direction, EntryKind, LogRow, StepState, id_for_key};
use malote_core::internal::{operator::coordinator_of, signals::Signal};
use serde::Deserialize;
use std::collections::HashMap;
use uuid::Uuid;

/// A story, grouped by steps.
pub struct Timeline<'s> {
    /// The business key of the flow's only saga, or else the ID that was looked up.
    pub key: &'s str,
    /// The flow's state in words; once it has ended, its outcome.
    pub state: &'static str,
    /// Each saga, with its steps and compensations in the order in which they began.
    pub sagas: Vec<(&'s SagaFacts, Vec<StepRow<'s>>)>,
    /// The moments that belong to no step.
    pub others: Vec<Counted<'s>>,
    /// What is pending, each with the number of times that it was sent. A failed call's command stands for its step too.
    pub pending: Vec<(&'s Pending, usize)>,
    pub calls: Vec<FailedCall<'s>>,
    /// A sentence for each step to come.
    pub expected: Vec<String>,
}

/// The first of several equal moments, and their number.
pub type Counted<'s> = (&'s Moment, usize);

/// A step, or its compensation.
pub struct StepRow<'s> {
    pub name: String,
    pub state: &'static str,
    pub grade: MomentOutcome,
    pub is_pending: bool,
    pub began: DateTime<Utc>,
    /// The time of the lookup, while it is pending.
    pub ended: DateTime<Utc>,
    /// How often its command was sent.
    pub sent: usize,
    /// Whether a run has executed it without a command. Its time then counts as that of the run's first step.
    pub follows_in_run: bool,
    pub reason: Option<&'s str>,
    /// Its latest command, and its reply or signal.
    pub messages: Vec<StepMessage>,
    pub moments: Vec<Counted<'s>>,
}

/// A command, reply or signal.
pub struct StepMessage {
    pub role: &'static str,
    pub kind: String,
    /// Not masked. A pending command has it even if no payloads were read.
    pub payload: Option<String>,
}

impl<'s> Timeline<'s> {
    pub fn new(story: &'s Story, facts: &'s Facts, context: &'s Context) -> Self {
        let mut others: Vec<Counted<'s>> = story.moments.iter().map(|moment| (moment, 1)).collect();
        let sagas = facts.services.iter().flat_map(|service| &service.sagas);
        let calls = FailedCall::all(facts, &story.pending);
        let sagas: Vec<_> = sagas.map(|saga| (saga, rows(facts, saga, &calls, &mut others))).collect();
        let key = match sagas.as_slice() {
            [(of, _)] => context.sagas.iter().find_map(|saga| saga.details.key.as_deref()).or_else(|| {
                // a saga that was started from Rust does not store its key
                let mut keys = facts.events.iter().map(|event| event.key.as_str());
                keys.find(|key| id_for_key(&of.saga.definition, key) == of.saga.id)
            }),
            _ => None,
        };
        let state = match (story.stands, sagas.last()) {
            (FlowState::Ended, Some((of, _))) => of.saga.status.as_str(),
            (FlowState::Ended, None) if failure(&facts.events).is_some() => "failed",
            (state, _) => state.as_str(),
        };
        let expected = super::expected::sentences(facts, context, &story.expected);
        let mut pending = pending(story, facts);
        pending.retain(|(one, _)| !calls.iter().any(|call| std::ptr::eq(call.step, *one)));
        Self { key: key.unwrap_or(&story.id), state, sagas, others, pending, calls, expected }
    }

    /// The failed call that a pending entry stands for.
    pub fn call_of(&self, entry: &Pending) -> Option<&FailedCall<'s>> {
        functions::call_of(&self.calls, entry)
    }

    /// A pending entry in a sentence.
    pub fn says(&self, entry: &Pending, now: DateTime<Utc>) -> String {
        functions::sentence(&self.calls, entry, now)
    }

    /// The names of its sagas, if it has any.
    pub fn name(&self) -> Option<String> {
        let mut names = Vec::from_iter(self.sagas.iter().map(|(of, _)| of.saga.definition.as_str()));
        names.sort_unstable();
        names.dedup();
        (!names.is_empty()).then(|| names.join(", "))
    }
}

impl<'s> StepRow<'s> {
    pub fn duration(&self) -> String {
        if self.follows_in_run {
            return "included above".into();
        }
        millis((self.ended - self.began).num_milliseconds().try_into().unwrap_or(0))
    }

    /// What is shown without opening the row: its reason, dead letters, skips and operators' actions.
    pub fn notes(&self) -> Vec<String> {
        let notable = self.moments.iter().filter(|(moment, _)| {
            moment.grade == MomentOutcome::Act || matches!(moment.what, "gave up" | "discarded" | "skipped")
        });
        let sentences = notable.map(|(moment, count)| {
            let detail = moment.detail.as_ref().map(|detail| format!(" ({detail})")).unwrap_or_default();
            format!("{} {} {}{}{detail}", moment.service, moment.verb(), moment.about, times(*count))
        });
        self.reason.map(str::to_owned).into_iter().chain(sentences).collect()
    }

    fn add(&mut self, moment: &'s Moment) {
        let text = |of: &'s Moment| (&of.service, of.what, &of.about, &of.detail);
        match self.moments.iter_mut().find(|counted| text(counted.0) == text(moment)) {
            Some((_, count)) => *count += 1,
            None => self.moments.push((moment, 1)),
        }
    }
}

/// The suffix for a repeat, such as ` × 3`.
pub fn times(count: usize) -> String {
    if count > 1 { format!(" × {count}") } else { String::new() }
}

/// Builds a saga's rows, and moves their moments out of `moments`.
fn rows<'s>(
    facts: &Facts,
    saga: &'s SagaFacts,
    calls: &[FailedCall<'s>],
    moments: &mut Vec<Counted<'s>>,
) -> Vec<StepRow<'s>> {
    let mut by_step = HashMap::<_, Vec<&LogRow>>::new();
    for row in &saga.log {
        by_step.entry((&row.entry.leg, row.entry.direction)).or_default().push(row);
    }
    let mut histories = Vec::from_iter(by_step.into_values());
    histories.sort_by_key(|history| history[0].entry.n);
    let (mut rows, mut by_entry) = (Vec::new(), HashMap::new());
    for history in histories {
        let Some(row) = step_row(facts, saga, &history, calls) else { continue };
        by_entry.extend(history.iter().map(|of| ((saga.saga.id, of.entry.n), rows.len())));
        rows.push(row);
    }
    // all entries of a turn name its input, which belongs to the first
    let entries = saga.log.iter().rev().map(|row| &row.entry);
    let by_event: HashMap<Uuid, usize> =
        entries.filter_map(|entry| Some((entry.envelope?, *by_entry.get(&(saga.saga.id, entry.n))?))).collect();
    moments.retain(|&(moment, _)| {
        let found = moment.entry.and_then(|entry| by_entry.get(&entry)).or_else(|| by_event.get(&moment.event?));
        let Some(&n) = found else { return true };
        rows[n].add(moment);
        false
    });
    rows
}

/// `None` unless these entries are about a step.
fn step_row<'s>(
    facts: &Facts,
    of: &'s SagaFacts,
    history: &[&'s LogRow],
    calls: &[FailedCall<'s>],
) -> Option<StepRow<'s>> {
    let first = *history.first()?;
    let leg = of.saga.leg(first.entry.leg.as_ref()?).filter(|leg| leg.is_step())?;
    let direction = first.entry.direction?;
    let outline = of.outline.iter().flat_map(|outline| &outline.steps).find(|step| step.name == leg.id.step);
    let last = history.iter().copied().rfind(|row| row.entry.what != EntryKind::Ignored)?;
    let is_current = leg.direction() == direction;
    let is_pending = is_current && leg.state.is_pending() && !of.saga.status.is_final();
    let failing = calls.iter().find(|call| call.fails_at(of.saga.id, leg) && call.direction == direction);
    let state = match &leg.state {
        _ if failing.is_some() => "failing",
        // the leg's state is that of its compensation by now
        _ if !is_current => last.entry.what.as_str(),
        state if state.is_pending() && !is_pending => "abandoned",
        StepState::Undoing => "asked",
        StepState::UndoResting { .. } => "resting",
        StepState::Undone => "done",
        StepState::UndoFailed { .. } => "failed",
        _ => state_of(leg, outline),
    };
    let grade = if failing.is_some() { MomentOutcome::Failed } else { MomentOutcome::of(last.entry.what) };
    let reason = last.entry.reason.as_deref().filter(|_| matches!(grade, MomentOutcome::Failed | MomentOutcome::Lost));
    let events = |kinds: &[EntryKind]| -> Vec<Uuid> {
        history.iter().filter(|row| kinds.contains(&row.entry.what)).filter_map(|row| row.entry.envelope).collect()
    };
    let commands = events(&[EntryKind::Asked]);
    let command = commands.last().map(|id| match leg.asking(direction).and_then(|request| request.sent.as_ref()) {
        Some(sent) => StepMessage { role: "Command", kind: sent.kind.clone(), payload: Some(sent.payload.clone()) },
        None => message(facts, "Command", *id, outline.filter(|_| direction == Direction::Do).and_then(command_of)),
    });
    let is_answered = matches!(last.entry.what, EntryKind::Done | EntryKind::Refused);
    let needs_command = direction == Direction::Do && outline.is_some_and(|step| step.is_remote());
    let follows_in_run = needs_command && is_answered && commands.is_empty();
    let role = if outline.is_some_and(|step| step.is_wait()) { "Signal" } else { "Reply" };
    let reply = events(&[EntryKind::Done, EntryKind::Refused, EntryKind::Unreadable]).pop();
    let reply = reply
        .filter(|_| follows_in_run || command.is_some() || role == "Signal")
        .map(|id| message(facts, role, id, None));
    Some(StepRow {
        name: step(first),
        state: label(state),
        grade,
        is_pending,
        began: first.at,
        ended: if is_pending { facts.now.max(last.at) } else { last.at },
        sent: commands.len(),
        follows_in_run,
        reason: failing.and_then(|call| call.command.reason.as_deref()).or(reason),
        messages: command.into_iter().chain(reply).collect(),
        moments: Vec::new(),
    })
}

/// `declared` stands in for the type of an event that is not retained.
fn message(facts: &Facts, role: &'static str, id: Uuid, declared: Option<&str>) -> StepMessage {
    #[derive(Deserialize)]
    struct Wrapped {
        signal: Signal,
    }
    let content = facts.events.iter().find(|event| event.id == id).and_then(|event| {
        if coordinator_of(&event.kind).is_none() {
            return Some((event.kind.clone(), event.payload.clone()));
        }
        let Wrapped { signal } = serde_json::from_str(event.payload.as_deref()?).ok()?;
        Some((signal.kind, Some(signal.payload.get().to_owned())))
    });
    let (kind, payload) = content.unwrap_or_else(|| (declared.unwrap_or_default().to_owned(), None));
    StepMessage { role, kind, payload }
}

/// While a participant is down, each resend of a command is pending too.
fn pending<'s>(story: &'s Story, facts: &Facts) -> Vec<(&'s Pending, usize)> {
    let operations = operations(facts);
    let mut distinct: Vec<(&Pending, usize)> = Vec::new();
    for one in &story.pending {
        let event = one.event.filter(|_| matches!(one.why, PendingReason::Unhandled | PendingReason::Unpublished));
        let operation = event.and_then(|id| operations.values().find(|of| of.commands.contains(&id)));
        let first = distinct.iter_mut().find(|(first, _)| {
            (first.why, &first.service) == (one.why, &one.service)
                && operation.zip(first.event).is_some_and(|(of, id)| of.commands.contains(&id))
        });
        match first {
            Some((_, count)) => *count += 1,
            None => distinct.push((one, 1)),
        }
    }
    distinct
}
