//! Operator actions on a saga: what each changes, and when it is denied. A denied action changes nothing.

use super::working_state::{LegIndex, Transition};
use crate::{
    port::AuditInfo,
    saga::{
        Answered, Direction, EntryKind, Instance, SagaAction, Status, StepState,
        definition::exchange::{Asked, DecodedReply, Exchange},
        restore::Hold,
    },
};

impl<S> Transition<'_, S> {
    pub(in crate::saga) fn act(&mut self, act: AuditInfo, action: SagaAction) {
        if act.reason.trim().is_empty() || act.actor.trim().is_empty() {
            return self.deny("an action requires an actor and a reason");
        }
        let status = self.instance.status;
        if status.is_final() && !(status == Status::Completed && action == SagaAction::Compensate) {
            return self.deny(format!("the saga has ended: it is {}", status.as_str()));
        }
        self.by = Some(act);
        match action {
            SagaAction::Retry { .. } | SagaAction::Skip { .. } if Hold::of(self.instance).is_some() => {
                self.resume_held(&action)
            }
            _ if action.upgrade_target() == Some(self.instance.version) => self.resume_upgraded(),
            SagaAction::Retry { step } => self.retry(step.as_deref()),
            SagaAction::Skip { step, answer } => self.skip(&step, answer.as_deref().map(str::as_bytes)),
            SagaAction::Compensate => self.compensate(true),
            SagaAction::TurnBack => self.compensate(false),
            SagaAction::Abandon => self.abandon(),
        }
    }

    /// The pending and blocking legs, or the one called `name`. Denies the action if there is none.
    fn choose(&mut self, name: Option<&str>) -> Vec<LegIndex> {
        let Instance { legs, heading, .. } = &*self.instance;
        let waiting = legs.iter().enumerate().filter(|(_, leg)| leg.is_awaited() || leg.is_open(*heading));
        let waiting: Vec<(LegIndex, String)> = waiting.map(|(at, leg)| (at, leg.id.to_string())).collect();
        let chosen: Vec<_> =
            waiting.iter().filter(|(_, id)| name.is_none_or(|name| name == id)).map(|(at, _)| *at).collect();
        if waiting.is_empty() {
            self.deny("no step is waiting or stuck");
        } else if chosen.is_empty() {
            let names: Vec<_> = waiting.iter().map(|(_, id)| format!("{id:?}")).collect();
            let (name, names) = (name.unwrap_or_default(), names.join(" or "));
            self.deny(format!("step {name:?} is neither waiting nor stuck; choose {names}"));
        }
        chosen
    }

    fn reason(&self) -> Option<String> {
        self.by.as_ref().map(|act| act.reason.clone())
    }

    fn retry(&mut self, name: Option<&str>) {
        if name.is_none() && self.instance.stalled_part().is_some() {
            self.log_saga(EntryKind::Retried, self.reason());
            return self.proceed();
        }
        let mut chosen = self.choose(name);
        if chosen.is_empty() {
            return;
        }
        // a retry of everything must not extend a deadline by accident
        chosen.retain(|at| name.is_some() || !(self.is_passive(*at) && self.instance.legs[*at].state.is_pending()));
        if chosen.is_empty() {
            return self.deny("the saga is only waiting or sleeping; to restart a step's timer, name the step");
        }
        for at in chosen {
            let direction = self.instance.legs[at].direction();
            self.cancel_timer(at, direction);
            let request = self.request_mut(at, direction);
            (request.failures, request.waited_ms) = (0, 0);
            self.log_leg(EntryKind::Retried, at, direction, self.reason());
            match &self.instance.legs[at] {
                leg if !leg.is_step() => {} // `proceed` builds the end event again
                leg if leg.failed_on_entry() => self.enter_step(at),
                _ if direction != self.instance.heading => {
                    self.ask_again(at, direction);
                    self.limit_wait(at);
                }
                _ => {
                    if !self.queue_failed_undo(at) {
                        self.ask_again(at, direction);
                    }
                }
            }
        }
        self.proceed();
    }

    /// Continues an instance that [`Upgrade`](crate::saga::document::Upgrade) has just moved to this version. It resends nothing.
    fn resume_upgraded(&mut self) {
        // its start is still to come
        let is_new = self.instance.status == Status::Running && self.last_stage_reached().is_none();
        self.log_saga(EntryKind::Upgraded, self.reason());
        self.remove_end_leg();
        // this version may change a list that the previous one left alone
        self.keep_elements(&Vec::from_iter(0..self.instance.legs.len()));
        for at in 0..self.instance.legs.len() {
            match &self.instance.legs[at] {
                leg if !leg.is_unsent() || self.instance.heading == Direction::Undo => {}
                leg if leg.failed_on_entry() => self.enter_step(at),
                _ => self.ask_again(at, Direction::Do),
            }
        }
        if !is_new {
            self.proceed();
        }
    }

    fn skip(&mut self, name: &str, answer: Option<&[u8]>) {
        let Some(at) = self.choose(Some(name)).first().copied() else { return };
        let direction = self.instance.legs[at].direction();
        if let Err(why) = self.take_answer(at, direction, answer) {
            return self.deny(why);
        }
        self.cancel_timer(at, direction);
        self.request_mut(at, direction).answer = Some(Answered::Done);
        self.log_leg(EntryKind::Skipped, at, direction, self.reason());
        let state = match direction {
            Direction::Do => StepState::Skipped,
            Direction::Undo => StepState::Undone,
        };
        self.set_step_state(at, state);
        self.proceed();
    }

    fn take_answer(&mut self, at: LegIndex, direction: Direction, answer: Option<&[u8]>) -> Result<(), String> {
        let step = self.step(at).filter(|(_, step)| !step.forward.types.is_sleep() && !self.lacks_parts(at));
        let Some((_, step)) = step else {
            return answer.map_or(Ok(()), |_| Err("the step takes no reply; skip it without one".into()));
        };
        let (Some(exchange), Some(answer)) = (self.exchange(at, direction), answer) else {
            return match direction {
                Direction::Do => self.skip_step_without_reply(at, &step.forward),
                Direction::Undo => self.skip_undo_without_reply(at),
            };
        };
        let asked = Asked { payload: None, ..self.instance.legs[at].asked(direction) };
        match exchange.apply_reply(&mut self.instance.state, asked, &exchange.types.done.name, answer) {
            DecodedReply::Done => Ok(()),
            DecodedReply::Unreadable(why) => Err(format!("invalid reply: {why}{}", exchange.fields())),
            DecodedReply::Refused(_) | DecodedReply::Other => Err("the reply is not the step's success type".into()),
        }
    }

    fn skip_step_without_reply(&mut self, at: LegIndex, exchange: &Exchange<S>) -> Result<(), String> {
        if !self.has_unapplied_result(at) {
            // the fault may be that no reply can be applied
            if self.instance.legs[at].has_fault() {
                return Ok(());
            }
            // most functions change nothing
            if exchange.is_function && self.take_answer(at, Direction::Do, Some(b"{}")).is_ok() {
                return Ok(());
            }
        }
        Err(format!(
            "later steps need the reply; provide it as JSON of {}{}",
            exchange.types.done.name,
            exchange.fields()
        ))
    }

    fn skip_undo_without_reply(&self, at: LegIndex) -> Result<(), String> {
        let Some(undo) = self.exchange(at, Direction::Undo) else { return Ok(()) };
        if !self.has_unapplied_result(at) && !self.is_undo_result_needed(at) {
            return Ok(());
        }
        Err(format!(
            "the compensation's result is needed; provide it as JSON of {}{}",
            undo.types.done.name,
            undo.fields()
        ))
    }

    /// Whether a function has committed a valid result that is not in the state, as when two parallel ones have both changed a total. A
    /// skip without a reply would lose it.
    fn has_unapplied_result(&self, at: LegIndex) -> bool {
        let leg = &self.instance.legs[at];
        let is_missed_by_undo = leg.has_reply_fault() && !self.missed_readers(at).is_empty();
        leg.has_conflict() || is_missed_by_undo
    }

    fn compensate(&mut self, is_by_operator: bool) {
        if self.instance.heading == Direction::Undo {
            return self.deny("the saga is already compensating; retry or skip the open steps, or abandon it");
        }
        if !self.may_turn_back() {
            if !is_by_operator {
                return self.deny("the saga is past the pivot and can only go forward");
            }
            let lacking = self.cannot_be_undone();
            if !lacking.is_empty() {
                let names = lacking.join(", ");
                return self.deny(format!(
                    "the saga is past the pivot, and there is no compensation for {names}; retry, skip or abandon"
                ));
            }
            self.instance.on_request = true;
        }
        // unlike a customer who cancels, an operator has seen why the saga is stuck
        if is_by_operator {
            let forgone = Vec::from_iter((0..self.instance.legs.len()).filter(|at| !self.needs_repair(*at)));
            forgone.into_iter().for_each(|at| self.forgo_reply(at));
        }
        let reason = self.by.as_ref().map(|act| format!("{} asked for it: {}", act.actor, act.reason));
        self.start_compensation(reason.unwrap_or_default());
    }

    /// Steps that may have been done and have no compensation, not even on request.
    fn cannot_be_undone(&self) -> Vec<String> {
        let undone = |at: &LegIndex| {
            let leg = &self.instance.legs[*at];
            matches!(leg.state, StepState::Refused { .. } | StepState::LeftOut)
                || self
                    .step(*at)
                    .is_some_and(|(_, step)| step.nothing_to_undo || step.has_undo(&self.instance.state, true))
        };
        let legs = (0..self.instance.legs.len()).filter(|at| !undone(at));
        legs.map(|at| self.instance.legs[at].id.to_string()).collect()
    }

    fn abandon(&mut self) {
        self.cancel_all();
        self.instance.reason = self.reason();
        self.end(Status::Abandoned, EntryKind::Abandoned);
    }
}
