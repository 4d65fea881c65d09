//! The saga state machine: a pure, total function from an instance and an input to a decision.
//!
//! An input is matched to its operation or timer, updates that step's state, and then the saga proceeds as far as it
//! can. An input that matches nothing is recorded and changes nothing. `docs/reference/saga-transitions.md` is generated from
//! this code.

use super::{
    faults::UNREADABLE_REPLY,
    loops::deferred_operation,
    timers::Purpose,
    working_state::{LegIndex, Transition},
};
use crate::{
    failure::{
        Class,
        retry::{Next, Policy},
    },
    saga::{
        Answered, Decision, Direction, EntryKind, IgnoredReason, Input, Instance, Leg, OperationId, Reply, Saga,
        Status, StepState,
        coordinator::history::ignored_prefix,
        definition::exchange::{Asked, DecodedReply, Exchange},
        instance::reason::StepReason,
        restore::Refusal,
    },
};
use std::cmp::Ordering;

impl<S> Saga<S> {
    /// Applies an input to the instance, and returns what to do next.
    ///
    /// The changed instance and the whole decision must commit in one transaction. If that fails, nothing has happened
    /// and the input is redelivered.
    pub fn advance(&self, instance: &mut Instance<S>, input: Input) -> Decision {
        let mut transition = Transition::new(self, instance);
        if self.fits(transition.instance).is_err() {
            transition.ignore(IgnoredReason::NotOurs);
            return transition.decision;
        }
        match input {
            Input::Started => transition.on_started(),
            Input::Reply(reply) => transition.on_reply(reply),
            Input::Deadline(name) => match deferred_operation(&name) {
                Some(operation) => transition.on_deferred(&operation),
                None => transition.on_deadline(&name),
            },
            Input::GivenUp { operation, reason } => transition.on_given_up(&operation, reason),
            Input::Act(act, action) => transition.act(act, action),
        }
        transition.remove_resolved_signals();
        transition.decision
    }
}

/// The leg that an answer is for, or why it is ignored.
type ReplyTarget = Result<(LegIndex, Direction), (Option<LegIndex>, IgnoredReason)>;

impl<'a, S> Transition<'a, S> {
    /// An instance starts once: after its end it stays as a tombstone, so that a late second start is ignored.
    fn on_started(&mut self) {
        if self.instance.status != Status::Running || self.last_stage_reached().is_some() {
            return self.log_ignored(None, IgnoredReason::StartedAlready, "started");
        }
        self.log_saga(EntryKind::Started, None);
        self.proceed();
    }

    fn on_reply(&mut self, reply: Reply) {
        self.envelope = reply.envelope;
        if reply.is_signal() {
            return self.on_signal(&reply);
        }
        match self.reply_target(&reply.operation) {
            Err((at, why)) => self.log_ignored(at.map(|at| (at, reply.operation.direction)), why, &reply.kind),
            Ok((at, direction)) => self.apply_reply(at, direction, &reply),
        }
    }

    /// The leg that waits for this operation's answer. An answer's type would not tell which attempt, which part, or
    /// which saga.
    fn reply_target(&self, operation: &OperationId) -> ReplyTarget {
        let at = self.instance.legs.iter().position(|leg| leg.id == operation.leg);
        let Some(at) = at.filter(|at| operation.saga == self.instance.id && !self.is_passive(*at)) else {
            return Err((None, IgnoredReason::NotAsked));
        };
        let no = |why| Err((Some(at), why));
        let Some(request) = self.instance.legs[at].asking(operation.direction).filter(|request| request.asks > 0)
        else {
            return Err((None, IgnoredReason::NotAsked));
        };
        match operation.attempt.cmp(&request.attempt) {
            Ordering::Greater => no(IgnoredReason::NotAsked),
            Ordering::Less => no(IgnoredReason::EarlierAttempt),
            Ordering::Equal if request.answer.is_some() => no(IgnoredReason::AnsweredAlready),
            Ordering::Equal if self.instance.status.is_final() => no(IgnoredReason::Ended),
            Ordering::Equal if operation.direction == Direction::Undo && self.instance.legs[at].has_reply_fault() => {
                no(IgnoredReason::NotAwaited)
            }
            Ordering::Equal => Ok((at, operation.direction)),
        }
    }

    fn apply_reply(&mut self, at: LegIndex, direction: Direction, reply: &Reply) {
        let Some(exchange) = self.exchange(at, direction) else {
            return self.log_ignored(Some((at, direction)), IgnoredReason::NotAsked, &reply.kind);
        };
        let missed_readers = if direction == Direction::Do { self.missed_readers(at) } else { Vec::new() };
        let running = self.running_beside(at, direction);
        let asked =
            Asked { missed_readers: &missed_readers, running: &running, ..self.instance.legs[at].asked(direction) };
        match exchange.apply_reply(&mut self.instance.state, asked, &reply.kind, &reply.payload) {
            DecodedReply::Other => self.log_ignored(Some((at, direction)), IgnoredReason::NoAnswer, &reply.kind),
            DecodedReply::Unreadable(why) if exchange.fallible && self.needs_reply(at, direction) => {
                self.fail_reply(at, &why);
                self.proceed();
            }
            DecodedReply::Unreadable(why) if self.awaits(at, direction) => {
                self.log_leg(EntryKind::Unreadable, at, direction, Some(why.clone()));
                self.on_reply_lost(at, direction, format!("{UNREADABLE_REPLY}{why}"));
            }
            DecodedReply::Unreadable(_) => {
                self.log_ignored(Some((at, direction)), IgnoredReason::Unreadable, &reply.kind)
            }
            DecodedReply::Done => {
                self.on_final_reply(at, direction, Answered::Done, None);
                self.on_done(at, direction);
            }
            DecodedReply::Refused(reason) => {
                self.on_final_reply(at, direction, Answered::Refused, Some(reason.clone()));
                self.on_refused(at, direction, reason);
            }
        }
    }

    /// If this leg is a function's, the other steps that have been sent in this direction, and may still reply.
    fn running_beside(&self, at: LegIndex, direction: Direction) -> Vec<String> {
        if !self.is_function(at) {
            return Vec::new();
        }
        let legs = &self.instance.legs;
        let is_unanswered = |leg: &&Leg| leg.asking(direction).is_some_and(|it| it.asks > 0 && it.answer.is_none());
        let others = legs.iter().filter(|leg| leg.id.step != legs[at].id.step).filter(is_unanswered);
        others.map(|leg| leg.id.step.clone()).collect()
    }

    /// Records a definite answer and cancels its timer.
    pub fn on_final_reply(&mut self, at: LegIndex, direction: Direction, answer: Answered, reason: Option<String>) {
        let what = match answer {
            Answered::Done => EntryKind::Done,
            Answered::Refused => EntryKind::Refused,
        };
        self.cancel_timer(at, direction);
        let is_done_part = self.is_loop(at) && answer == Answered::Done;
        let request = self.request_mut(at, direction);
        request.answer = Some(answer);
        match (direction, &mut request.sent) {
            (Direction::Do, sent) => *sent = None,
            // its type tells which compensation it was, but its payload would be a copy of the state for each part
            (Direction::Undo, Some(sent)) if is_done_part => sent.payload.clear(),
            (Direction::Undo, _) => {}
        }
        self.log_leg(what, at, direction, reason);
    }

    fn on_done(&mut self, at: LegIndex, direction: Direction) {
        match (direction, &self.instance.legs[at].state) {
            (Direction::Do, state) if !state.is_undo() => self.set_step_state(at, StepState::Done),
            (Direction::Do, _) => self.add_late_result(at),
            (Direction::Undo, _) => self.set_step_state(at, StepState::Undone),
        }
        self.proceed();
    }

    /// The step is being undone already. The sidecar gives its result to the compensation, so that reply must be judged by this input.
    fn add_late_result(&mut self, at: LegIndex) {
        let Some(add_result) = self.step(at).and_then(|(_, step)| step.add_result.as_ref()) else { return };
        let leg = &mut self.instance.legs[at];
        if let Some(sent) = leg.undoing.as_mut().and_then(|undo| undo.sent.as_mut())
            && let Some(payload) = add_result(&self.instance.state, leg.id.part(), sent)
        {
            sent.payload = payload;
        }
    }

    fn on_refused(&mut self, at: LegIndex, direction: Direction, reason: String) {
        match (direction, &self.instance.legs[at].state) {
            (Direction::Do, state) if !state.is_undo() => self.set_step_state(at, self.refused_state(at, reason)),
            (Direction::Do, _) => {} // late: undoing what was not done is harmless
            (Direction::Undo, StepState::UndoFailed { .. }) => {
                self.set_step_state(at, StepState::UndoFailed { reason })
            }
            (Direction::Undo, _) => self.on_compensation_refused(at, reason),
        }
        self.proceed();
    }

    /// A refused optional step is stored as left out, because it neither blocks the saga nor needs a compensation.
    pub fn refused_state(&self, at: LegIndex, reason: String) -> StepState {
        match self.step(at) {
            Some((_, step)) if step.optional => StepState::LeftOut,
            _ => StepState::Refused { reason },
        }
    }

    /// A refused compensation is retried under its policy, since there is no alternative.
    fn on_compensation_refused(&mut self, at: LegIndex, reason: String) {
        let policy = self.policy(at, Direction::Undo);
        match policy.is_some_and(|policy| self.schedule_retry(at, Direction::Undo, Class::Transient, &policy)) {
            true => self.set_step_state(at, StepState::UndoResting { reason }),
            false => self.fail_compensation(at, reason),
        }
    }

    fn fail_compensation(&mut self, at: LegIndex, reason: String) {
        self.log_leg(EntryKind::Failed, at, Direction::Undo, Some(reason.clone()));
        self.set_step_state(at, StepState::UndoFailed { reason });
    }

    fn on_deadline(&mut self, name: &str) {
        let set = (0..self.instance.legs.len()).find_map(|at| {
            let is =
                |direction| self.instance.legs[at].asking(direction).is_some_and(|a| a.timer.as_deref() == Some(name));
            [Direction::Do, Direction::Undo].into_iter().find(|d| is(*d)).map(|direction| (at, direction))
        });
        let Some((at, direction)) = set else {
            return self.log_ignored(None, IgnoredReason::NotSet, name);
        };
        self.request_mut(at, direction).timer = None;
        match self.instance.legs[at].state {
            StepState::Resting | StepState::UndoResting { .. } => self.ask_again(at, direction),
            _ if self.is_passive(at) => self.on_wait_elapsed(at),
            _ => self.on_timeout(at, direction),
        }
        self.proceed();
    }
    /// Asks again: the same operation in the same bytes, unless there was a definite answer.
    pub fn ask_again(&mut self, at: LegIndex, direction: Direction) {
        let request = self.request_mut(at, direction);
        if request.answer.take().is_some() {
            request.attempt += 1;
            request.sent = None;
        }
        self.ask(at, direction);
    }

    /// A timeout leaves the outcome unknown.
    fn on_timeout(&mut self, at: LegIndex, direction: Direction) {
        let Some(policy) = self.policy(at, direction) else { return };
        // the policy's time limit counts from the first timeout
        if self.request_mut(at, direction).failures > 0 {
            self.request_mut(at, direction).add_waited(policy.deadline);
        }
        let is_cut_short = direction != self.instance.heading;
        let waited = if is_cut_short { policy.deadline.min(self.longest_wait(at)) } else { policy.deadline };
        let reason = format!("no answer within {waited:?}");
        self.log_leg(EntryKind::Silent, at, direction, Some(reason.clone()));
        if !is_cut_short && self.schedule_retry(at, direction, Class::Unknown, &policy) {
            let state = match direction {
                Direction::Do => StepState::Resting,
                Direction::Undo => StepState::UndoResting { reason },
            };
            return self.set_step_state(at, state);
        }
        let reason = match self.request_mut(at, direction).asks {
            1 => reason,
            asks => format!("{reason}, sent {asks} times"),
        };
        self.on_no_reply(at, direction, reason);
    }

    /// Counts a failure and sets the retry timer. Returns `false` if the policy allows no more attempts.
    fn schedule_retry(&mut self, at: LegIndex, direction: Direction, class: Class, policy: &Policy) -> bool {
        let operation = self.instance.operation(&self.instance.legs[at], direction);
        let request = self.request_mut(at, direction);
        let fraction = jitter(&operation, request.failures);
        request.failures += 1;
        let Next::Again(wait) = policy.next(class, request.failures, request.waited(), None, fraction) else {
            return false;
        };
        request.add_waited(wait);
        self.set_timer(at, direction, Purpose::Backoff, wait);
        true
    }

    fn on_given_up(&mut self, operation: &OperationId, reason: String) {
        match self.reply_target(operation) {
            Ok((at, Direction::Do))
                if matches!(StepReason::parse(&reason), StepReason::NotCalled(_)) && self.has_one_open_sending(at) =>
            {
                self.unsend(at, reason);
                self.proceed();
            }
            // an earlier sending has taken effect, so compensating is an operator's decision
            Ok((at, Direction::Do)) if self.awaits(at, Direction::Do) && Refusal::find(&reason).is_some() => {
                self.fail_reply(at, &reason);
                self.proceed();
            }
            Ok((at, direction)) if self.awaits(at, direction) => self.on_reply_lost(at, direction, reason),
            Ok((at, direction)) => self.log_ignored(Some((at, direction)), IgnoredReason::NotAwaited, &reason),
            Err((at, why)) => self.log_ignored(at.map(|at| (at, operation.direction)), why, &reason),
        }
    }

    /// No usable answer will come.
    fn on_reply_lost(&mut self, at: LegIndex, direction: Direction, reason: String) {
        self.cancel_timer(at, direction);
        self.on_no_reply(at, direction, reason);
        self.proceed();
    }

    fn on_no_reply(&mut self, at: LegIndex, direction: Direction, reason: String) {
        match direction {
            Direction::Do => {
                self.log_leg(EntryKind::Unknown, at, direction, Some(reason.clone()));
                self.set_step_state(at, StepState::Unknown { reason });
            }
            Direction::Undo => self.fail_compensation(at, reason),
        }
    }

    /// Whether an answer in this direction is what the leg waits for.
    fn awaits(&self, at: LegIndex, direction: Direction) -> bool {
        let leg = &self.instance.legs[at];
        leg.state.is_pending() && leg.direction() == direction
    }

    /// The command that is in flight, or was sent last.
    pub fn exchange(&self, at: LegIndex, direction: Direction) -> Option<&'a Exchange<S>> {
        let (_, step) = self.step(at)?;
        match direction {
            Direction::Do => Some(&step.forward),
            Direction::Undo => {
                let sent = self.instance.legs[at].undoing.as_ref()?.sent.as_ref()?;
                step.undo_by_kind(&sent.kind).map(|undo| &undo.exchange)
            }
        }
    }

    /// Records an input that changes nothing.
    pub fn log_ignored(&mut self, leg: Option<(LegIndex, Direction)>, why: IgnoredReason, what: &str) {
        self.ignore(why);
        self.log(EntryKind::Ignored, leg, Some(format!("{}{why}", ignored_prefix(what))));
    }
}

/// Deterministic jitter, derived from the operation, so that a decision is reproducible.
fn jitter(operation: &OperationId, failures: u32) -> f64 {
    let text = format!("{operation}:{failures}");
    let mut hash =
        text.bytes().fold(0xcbf2_9ce4_8422_2325_u64, |h, b| (h ^ u64::from(b)).wrapping_mul(0x100_0000_01b3));
    hash = (hash ^ (hash >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
    hash ^= hash >> 33;
    (hash >> 11) as f64 / (1_u64 << 53) as f64
}
