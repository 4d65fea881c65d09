//! What may be done: as a command to paste, and as an act of the pages.

use super::{Command, Pending, PendingReason, passive_step};
use crate::operate::{
    acts::{ActRequest, Verb},
    facts::{Context, Event, Facts, INDEX_DELAY, SagaFacts, ServiceFacts},
    keys::key_of_lane,
    secrets::redacted,
    text::{quoted, unseen},
};
use malote::saga::{Outline, SagaAction, Stored};
use malote_core::internal::{operator::SagaDetails, restore::Hold};
use serde::Serialize;
use uuid::Uuid;

/// Stands for what only a person can say.
const REASON: &str = " --reason TEXT";

/// Something that may be done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Act {
    /// The command line, where TEXT and JSON stand for what only a person can say.
    pub command: String,
    /// When to choose it.
    pub meaning: String,
    /// The same for the pages, where it is more than a look.
    #[serde(skip)]
    pub task: Option<ActRequest>,
}

pub(super) fn of(facts: &Facts, context: &Context, pending: &[Pending], command: &Command<'_>) -> Vec<Act> {
    let mut acts: Vec<Act> = Vec::new();
    let mut add = |service: &str, arguments: &str, task: Option<ActRequest>, meaning: &str| {
        let reason = if task.is_some() { REASON } else { "" };
        let command = command(arguments, Some(service)) + reason;
        if !acts.iter().any(|act| act.command == command) {
            acts.push(Act { command, meaning: meaning.into(), task });
        }
    };
    for saga in &context.sagas {
        if saga.passive_waits().any(|wait| wait.is_due(facts.now)) {
            add(&saga.service, "status", None, "check that the saga's coordinator runs");
        }
        for (_, arguments, meaning) in signal_acts(&saga.argument, &saga.details) {
            add(&saga.service, &(arguments + REASON), None, meaning);
        }
    }
    // a saga that only waits for something else is helped by that
    let sagas = facts.services.iter().flat_map(|service| service.sagas.iter().map(move |saga| (service, saga)));
    let is_cause = pending.first().is_none_or(|first| first.saga.is_some());
    sagas.clone().filter(|_| is_cause).for_each(|(service, saga)| of_saga(service, saga, context, |_| true, &mut add));
    for one in pending {
        match one.why {
            PendingReason::GivenUp => {
                let Some(id) = one.dead_letter else { continue };
                let task = |act| Some(ActRequest { letter: Some(id), ..ActRequest::new(&one.service, act) });
                let redrive = task(Verb::Redrive);
                add(&one.service, &format!("dead redrive {id}"), redrive, "redrive it after fixing the cause");
                add(&one.service, &format!("dead discard {id}"), task(Verb::Discard), "discard it permanently");
                add(&one.service, &format!("dead show {id}"), None, "show its attempts");
            }
            PendingReason::Failing => {
                let arguments = format!("retry {}", selector(one));
                let key = one.key.clone().filter(|_| one.event.is_none());
                let task = ActRequest { event: one.event, key, ..ActRequest::new(&one.service, Verb::Retry) };
                add(&one.service, &arguments, Some(task), "retry it now, after fixing the cause");
            }
            PendingReason::Unpublished => {
                let is_idle = facts.services.iter().any(|of| of.name == one.service && !of.is_published);
                let meaning = match is_idle {
                    true => "start the service or its sidecar, then check its relay",
                    false => "find the relay's process, and read its log",
                };
                add(&one.service, "relay", None, meaning);
            }
            PendingReason::Unhandled if context.paused.contains(&one.service) => {
                let arguments = format!("resume {}{REASON}", quoted(&one.service));
                add(&one.service, &arguments, None, "resume the consumer after the repair");
            }
            PendingReason::Unhandled => {
                let service = facts.services.iter().find(|of| of.name == one.service);
                let meaning = match service.map(|of| (of.is_running, of.backlogs.is_empty())) {
                    Some((Some(false), _)) => {
                        "restart the service or its sidecar (kill a frozen process first), then check that it runs"
                    }
                    Some((_, false)) => "check the backlog; if it grows, start more processes",
                    _ => "check the service and its backlog",
                };
                add(&one.service, "status", None, meaning);
                if let Some(event) = maybe_lost(facts, one) {
                    let arguments = format!("replay --event {} --consumer {}{REASON}", event.id, quoted(&one.service));
                    add(&event.source, &arguments, None, "replay it, in case the topic no longer has it");
                }
            }
            PendingReason::Held | PendingReason::Stuck | PendingReason::Unanswered => {}
        }
    }
    for (service, saga) in sagas.filter(|_| !is_cause) {
        // a saga whose step is failing can still be cancelled
        let is_stuck = saga.saga.status == malote::saga::Status::Stuck;
        let is_failing = !saga.saga.status.is_final() && pending.iter().any(|one| one.why == PendingReason::Failing);
        of_saga(service, saga, context, |deed| is_stuck || (is_failing && *deed == SagaAction::Compensate), &mut add);
        add(&service.name, &format!("saga show {}", argument(saga.saga.id, context)), None, "show the waiting saga");
    }
    // a saga's history says why a step was refused; elsewhere only the events do
    let has_reason = facts.events.iter().any(|event| event.reason.is_some());
    if acts.is_empty()
        && !has_reason
        && facts.events.iter().any(|event| event.sequence.is_some() && event.payload.is_none())
    {
        let command = command(&format!("show {} --payload", quoted(&facts.name)), None);
        let meaning = "show the payloads, which may explain a refusal".into();
        acts.push(Act { command, meaning, task: None });
    }
    acts
}

/// The event of an outbox that a consumer has not handled, although it is neither down nor that far behind.
fn maybe_lost<'f>(facts: &'f Facts, unhandled: &Pending) -> Option<&'f Event> {
    let event = facts.events.iter().find(|event| Some(event.id) == unhandled.event && event.sequence.is_some())?;
    let consumer = facts.services.iter().find(|of| of.name == unhandled.service && of.is_running != Some(false))?;
    // a backlog of younger messages does not contain it
    let behind = consumer.backlogs.iter().map(|backlog| backlog.oldest_seconds).fold(0.0, f64::max);
    ((facts.now - event.at - INDEX_DELAY).as_seconds_f64() > behind).then_some(event)
}

fn argument(saga: Uuid, context: &Context) -> String {
    context.sagas.iter().find(|of| of.id == saga).map_or_else(|| saga.to_string(), |of| of.argument.clone())
}

fn of_saga(
    service: &ServiceFacts,
    facts: &SagaFacts,
    context: &Context,
    is_offered: impl Fn(&SagaAction) -> bool,
    add: &mut impl FnMut(&str, &str, Option<ActRequest>, &str),
) {
    let argument = argument(facts.saga.id, context);
    let acts = facts.outline.iter().flat_map(|outline| saga_acts_for(&argument, &facts.saga, outline));
    for act in acts.filter(|act| is_offered(&act.deed)) {
        let task = ActRequest::saga(&service.name, facts.saga.id, &act.deed);
        add(&service.name, &act.arguments, Some(task), act.meaning);
    }
}

/// How a parked message is chosen. A key that cannot be typed, or that looks like a password, is no help.
fn selector(one: &Pending) -> String {
    match (&one.key, one.event) {
        // other sagas may have lanes with the same key
        (Some(key), Some(event)) if key_of_lane(key) != key || key.chars().any(unseen) || redacted(key) != *key => {
            format!("--event {event}")
        }
        (Some(key), _) => format!("--key {}", quoted(key)),
        (None, Some(event)) => format!("--event {event}"),
        (None, None) => "--all".into(),
    }
}

/// An act on a saga that would not be denied now.
#[derive(Clone, Debug)]
pub struct SagaAct {
    /// What it is.
    pub deed: SagaAction,
    /// The command's arguments, without the reason.
    pub arguments: String,
    /// When to choose it.
    pub meaning: &'static str,
}

/// For each signal that a saga waits for: its step, the command's arguments without the reason, and its effect.
pub fn signal_acts(argument: &str, details: &SagaDetails) -> Vec<(Option<String>, String, &'static str)> {
    let meanings = ["send the signal that completes the step", "send the signal that refuses the step"];
    let acts = details.waiting.iter().flat_map(|wait| {
        wait.signals.iter().zip(meanings).map(move |(signal, meaning)| {
            (wait.step.clone(), format!("saga signal {argument} --signal {} --payload JSON", quoted(signal)), meaning)
        })
    });
    acts.collect()
}

/// What a person may do to a saga now.
pub fn saga_acts(saga: &Stored, outline: &Outline) -> Vec<SagaAct> {
    saga_acts_for(&saga.id.to_string(), saga, outline)
}

/// Like [`saga_acts`], with the quoted key or ID by which the commands name the saga.
pub fn saga_acts_for(argument: &str, saga: &Stored, outline: &Outline) -> Vec<SagaAct> {
    let act = |deed: SagaAction| {
        let mut arguments = format!("saga {} {argument}", deed.as_str());
        if let Some(step) = deed.step() {
            arguments += &format!(" --step {}", quoted(step));
        }
        if let SagaAction::Skip { step, .. } = &deed
            && outline.answer_of(saga, step).is_some()
        {
            arguments += " --reply JSON";
        }
        let passive = deed.step().and_then(|step| passive_step(saga, outline, step));
        let meaning = match deed {
            SagaAction::Skip { .. } if matches!(Hold::of(saga), Some(Hold::Twin(_))) => {
                "run it in addition to the lost saga, only if it is another order"
            }
            SagaAction::Skip { .. } if matches!(Hold::of(saga), Some(Hold::Version(_))) => {
                "continue in this version; a new or renamed step is executed"
            }
            SagaAction::Skip { .. } if Hold::of(saga).is_some() => "continue the lost saga, if this one is the same",
            SagaAction::Retry { .. } if passive.is_some() => "restart the step's timer",
            SagaAction::Skip { .. } if passive.is_some_and(|step| step.is_sleep()) => "end the sleep now",
            SagaAction::Retry { .. } => "retry the step after fixing the cause",
            SagaAction::Skip { .. } => "mark the step as done, if you completed it manually",
            SagaAction::Compensate | SagaAction::TurnBack => "compensate the completed steps",
            SagaAction::Abandon => "end the saga without compensation",
        };
        SagaAct { deed, arguments, meaning }
    };
    // neither a document nor the state can change, so a retry would repeat the fault; a service's functions can
    let has_fault = |step: &String| {
        saga.open().any(|leg| leg.is_step() && leg.has_fault() && !leg.was_not_called() && leg.id.to_string() == *step)
    };
    let helps = |deed: &SagaAction| !matches!(deed, SagaAction::Retry { step: Some(step) } if has_fault(step));
    outline.possible(saga).into_iter().filter(helps).map(act).collect()
}
