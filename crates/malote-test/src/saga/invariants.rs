//! The invariants that are checked after every input.

use super::simulation::{SagaState, Simulation};
use malote_core::saga::{
    Answered, Decision, Direction, Entry, EntryKind, IgnoredReason, Input, Leg, LegId, SagaAction, Send, Status,
    StepKind, StepState, Verdict,
};
use std::collections::BTreeSet;

type Law = Result<(), String>;

/// `known` is the number of earlier sends, and `unchanged` whether the serialized instance is the same as before.
pub(super) fn check<S: SagaState>(sim: &Simulation<'_, S>, known: usize, decision: &Decision, unchanged: bool) -> Law {
    what_is_denied_changes_nothing(decision, unchanged)?;
    every_wait_has_its_own_timer(sim)?;
    the_status_tells_the_truth(sim)?;
    signals_are_kept_only_for_future_steps(sim)?;
    for (at, send) in sim.sends.iter().enumerate().skip(known) {
        asked_anew_only_after_a_definite_answer(sim, at, send)?;
        match send.address.operation.direction {
            Direction::Do => only_what_the_state_calls_for(sim, send)?,
            Direction::Undo => undone_in_order(sim, send)?,
        }
    }
    Ok(())
}

/// The actions offered to operators are exactly those that the saga accepts.
pub(super) fn check_offered(possible: &[SagaAction], input: &Input, decision: &Decision) -> Law {
    let Input::Act(_, action) = input else { return Ok(()) };
    let offered = possible.iter().any(|may| match (may, action) {
        (SagaAction::Retry { .. }, SagaAction::Retry { step: None }) => true,
        (SagaAction::Skip { step, .. }, SagaAction::Skip { step: other, .. }) => step == other,
        (SagaAction::Compensate, SagaAction::TurnBack) => true,
        (may, action) => may == action,
    });
    match (offered, &decision.verdict) {
        // a wait is offered for a retry by name only
        (true, Verdict::Denied(why)) if !possible.contains(action) && why.contains("name the step") => Ok(()),
        // a skip may lack a valid answer; turning back equals compensating only before the pivot
        (true, Verdict::Denied(why)) if !matches!(action, SagaAction::Skip { .. } | SagaAction::TurnBack) => {
            broken("an act that is offered is possible", format!("{action:?} was denied: {why}"))
        }
        (false, Verdict::Acted) => broken("an act that is possible is offered", format!("{action:?}")),
        _ => Ok(()),
    }
}

fn broken(law: &str, what: impl std::fmt::Display) -> Law {
    Err(format!("law broken: {law}: {what}"))
}

fn what_is_denied_changes_nothing(decision: &Decision, unchanged: bool) -> Law {
    let silent = match &decision.verdict {
        Verdict::Acted => return Ok(()),
        Verdict::Ignored(why) => *why == IgnoredReason::NotOurs,
        Verdict::Denied(_) => true,
    };
    let nothing = decision.sends.is_empty() && decision.timers.is_empty() && decision.ended.is_none();
    match nothing && (!silent || (unchanged && decision.log.is_empty())) {
        true => Ok(()),
        false => broken("what is ignored or denied changes nothing", format!("{:?}", decision.verdict)),
    }
}

/// Every wait has a timer, and no timer outlives its wait.
fn every_wait_has_its_own_timer<S: SagaState>(sim: &Simulation<'_, S>) -> Law {
    let requests = sim.instance.legs.iter().flat_map(|leg| std::iter::once(&leg.doing).chain(&leg.undoing));
    let of_legs: BTreeSet<&String> = requests.filter_map(|request| request.timer.as_ref()).collect();
    let set: BTreeSet<&String> = sim.timers.keys().collect();
    if of_legs != set {
        return broken("a timer is set exactly while its step waits", format!("{set:?} are set, {of_legs:?} wait"));
    }
    let local = |leg: &Leg| {
        let last = sim.sends.iter().rev().find(|send| send.address.operation.leg == leg.id);
        last.is_some_and(|send| send.local)
    };
    let waits = |leg: &&Leg| leg.asking(leg.direction()).is_some_and(|request| request.timer.is_some());
    if sim.instance.status.is_final() {
        return match set.is_empty() {
            true => Ok(()),
            false => broken("a saga that has ended waits for nothing", format!("{set:?}")),
        };
    }
    match sim.instance.pending().find(|leg| !waits(leg) && !local(leg)) {
        Some(leg) => broken("every wait has a deadline", &leg.id),
        None => Ok(()),
    }
}

fn signals_are_kept_only_for_future_steps<S: SagaState>(sim: &Simulation<'_, S>) -> Law {
    let (instance, mut seen) = (&sim.instance, BTreeSet::new());
    for (step, _) in instance.kept_signals() {
        let is_reached = instance.leg(&LegId::of(step)).is_some_and(|leg| !leg.has_fault());
        if is_reached || instance.status.is_final() || instance.heading == Direction::Undo || !seen.insert(step) {
            return broken("one signal is kept for a step, and only until the step is reached", step);
        }
    }
    Ok(())
}

/// Whether a command of this leg could not be built at some time, so that an operator had to retry or skip it.
fn was_unfit<S: SagaState>(sim: &Simulation<'_, S>, leg: &LegId) -> bool {
    sim.log.iter().any(|entry| entry.what == EntryKind::Unfit && entry.leg.as_ref() == Some(leg))
}

fn the_status_tells_the_truth<S: SagaState>(sim: &Simulation<'_, S>) -> Law {
    let instance = &sim.instance;
    let (pending, open) = (instance.pending().count(), instance.open().count());
    let begun = sim.log.iter().any(|entry| entry.what == EntryKind::Started);
    let complete =
        instance.legs.iter().all(|leg| matches!(leg.state, StepState::Done | StepState::Skipped | StepState::LeftOut));
    let undoable = instance.legs.iter().find(|leg| owes_undoing(sim, leg));
    match instance.status {
        Status::Running | Status::Compensating if begun && !instance.legs.is_empty() && pending == 0 => {
            broken("what is under way waits for something", instance.status.as_str())
        }
        Status::Running if instance.heading == Direction::Undo => {
            broken("a saga that has begun to compensate does not run", "")
        }
        Status::Completed if !complete => broken("completed means that every step is done", ""),
        Status::Compensated if open > 0 => broken("compensated means that nothing is left to undo", "a step is open"),
        Status::Compensated => {
            undoable.map_or(Ok(()), |leg| broken("compensated means that nothing is left to undo", &leg.id))
        }
        Status::Stuck if open == 0 => broken("what is stuck says over which step", ""),
        _ => Ok(()),
    }
}

/// Asking again is the same operation in the same bytes; a further attempt follows a definite answer.
fn asked_anew_only_after_a_definite_answer<S: SagaState>(sim: &Simulation<'_, S>, at: usize, send: &Send) -> Law {
    let operation = &send.address.operation;
    let earlier = &sim.sends[..at];
    if let Some(first) = earlier.iter().find(|other| other.address.operation == *operation)
        && first.message != send.message
    {
        return broken("the same operation is asked in the same bytes", operation);
    }
    let last = earlier.iter().rev().find(|other| {
        other.address.operation.leg == operation.leg && other.address.operation.direction == operation.direction
    });
    let Some(last) = last.map(|last| &last.address.operation).filter(|last| *last != operation) else { return Ok(()) };
    match last.attempt + 1 == operation.attempt && sim.history.definite(last) == Some(Answered::Refused) {
        true => Ok(()),
        false => broken("the attempt grows only after a definite answer", operation),
    }
}

fn only_what_the_state_calls_for<S: SagaState>(sim: &Simulation<'_, S>, send: &Send) -> Law {
    let operation = &send.address.operation;
    let first = sim.operations().filter(|other| other.leg == operation.leg).count() == 1;
    // a kept signal of a parallel step may have changed the state since
    let is_later = |entry: &&Entry| entry.what != EntryKind::Asked || entry.leg.as_ref() != Some(&operation.leg);
    let changed = sim
        .log
        .iter()
        .rev()
        .take_while(is_later)
        .any(|entry| matches!(entry.what, EntryKind::Done | EntryKind::Refused));
    if first && !changed && !sim.saga.called_for(&operation.leg.step, &sim.instance.state).contains(&operation.leg) {
        return broken("a step that the state does not call for is left out", &operation.leg);
    }
    Ok(())
}

fn undone_in_order<S: SagaState>(sim: &Simulation<'_, S>, send: &Send) -> Law {
    let leg = &send.address.operation.leg;
    let of_leg = |direction| sim.operations().filter(move |other| other.leg == *leg && other.direction == direction);
    let Some(last) = of_leg(Direction::Do).next_back() else {
        return if was_unfit(sim, leg) { Ok(()) } else { broken("nothing is undone that was not asked", leg) };
    };
    if sim.history.was_refused(last) {
        return broken("nothing is undone that was refused", leg);
    }
    if !sim.instance.on_request && passed_the_pivot(sim) {
        return broken("after the pivot the saga goes forward only", leg);
    }
    if of_leg(Direction::Undo).count() > 1 || was_unfit(sim, leg) {
        return Ok(()); // asked again; its place in the order was the first time's
    }
    let stage = |id: &LegId| sim.step(id).map_or(0, |step| step.stage);
    let mut later = sim.instance.legs.iter().filter(|other| stage(&other.id) > stage(leg));
    match later.find(|other| other.state.is_pending() || owes_undoing(sim, other)) {
        Some(other) => broken("what was done last is undone first", format!("{leg} is undone before {}", other.id)),
        None => Ok(()),
    }
}

/// Whether the pivot was asked, and not definitely refused.
fn passed_the_pivot<S: SagaState>(sim: &Simulation<'_, S>) -> bool {
    let pivot = sim.outline.steps.iter().find(|step| step.kind == StepKind::Pivot);
    let leg = pivot.and_then(|pivot| sim.instance.leg(&LegId::of(&pivot.name)));
    leg.is_some_and(|leg| !matches!(leg.state, StepState::Refused { .. }))
}

/// Whether a leg may have been done and has a compensation that was never sent.
fn owes_undoing<S: SagaState>(sim: &Simulation<'_, S>, leg: &Leg) -> bool {
    let maybe_done = matches!(leg.state, StepState::Done | StepState::Skipped | StepState::Unknown { .. });
    let undos = sim.step(&leg.id).map_or(&[][..], |step| &step.undone_by);
    maybe_done && undos.iter().any(|undo| !undo.on_request || sim.instance.on_request)
}
