//! The transitions of waits and sleeps: signals that are early, on time or late, and deadlines.
//!
//! An early signal is stored as an extra leg, `@signal#STEP`, which is "left out" and so blocks nothing. Earlier
//! releases can still read such an instance.

use super::{
    timers::Purpose,
    working_state::{LegIndex, Transition},
};
use crate::saga::{
    Answered, Direction, EntryKind, IgnoredReason, Input, Instance, Leg, LegId, OperationId, Reply, Sent, StepRequest,
    StepState,
    definition::{
        exchange::{Asked, DecodedReply},
        wait::duration_text,
    },
    instance::reason::StepReason,
};
use bytes::Bytes;
use uuid::Uuid;

/// Not a valid step name.
pub(in crate::saga) const SIGNAL: &str = "@signal";

impl Leg {
    /// Whether a signal would still decide this wait. One that has missed its deadline blocks a saga that cannot turn back.
    /// One whose signal could not be applied takes a correction, unless that signal was valid and has met a conflict.
    pub(in crate::saga) fn takes_signal(&self) -> bool {
        match &self.state {
            StepState::Refused { reason } => is_missed_signal(reason),
            state => state.is_pending() || (self.has_reply_fault() && !self.has_conflict()),
        }
    }
}

fn is_missed_signal(reason: &str) -> bool {
    matches!(StepReason::parse(reason), StepReason::MissedSignal(_))
}

impl Input {
    /// A signal for the step that waits for the type `kind`. `envelope` is its message's ID, for the history.
    pub fn signal(saga: Uuid, kind: &str, payload: Bytes, envelope: Option<Uuid>) -> Self {
        let operation = OperationId { saga, leg: LegId::of(SIGNAL), direction: Direction::Do, attempt: 0 };
        Self::Reply(Reply { operation, kind: kind.into(), payload, envelope })
    }
}

impl Reply {
    /// Whether it was made by [`Input::signal`].
    pub fn is_signal(&self) -> bool {
        self.operation.leg.step == SIGNAL
    }
}

impl<S> Instance<S> {
    /// Returns the step and the type of each signal that has arrived before its step was reached.
    pub fn kept_signals(&self) -> impl Iterator<Item = (&str, &str)> {
        self.kept().map(|(step, signal)| (step, signal.kind.as_str()))
    }

    pub(in crate::saga) fn kept(&self) -> impl Iterator<Item = (&str, &Sent)> {
        let kept = self.legs.iter().filter(|leg| leg.id.step == SIGNAL);
        kept.filter_map(|leg| Some((leg.id.part(), leg.doing.sent.as_ref()?)))
    }
}

impl<S> Transition<'_, S> {
    /// Whether a leg is a wait or a sleep.
    pub fn is_passive(&self, at: LegIndex) -> bool {
        self.step(at).is_some_and(|(_, step)| step.forward.types.is_passive())
    }

    pub fn begin_wait(&mut self, at: LegIndex) {
        let Some(exchange) = self.exchange(at, Direction::Do) else { return };
        let time = exchange.deadline.unwrap_or_default();
        self.request_mut(at, Direction::Do).asks += 1;
        self.set_step_state(at, StepState::Asked);
        self.log_leg(EntryKind::Asked, at, Direction::Do, Some(exchange.types.describe_wait(time)));
        self.set_timer(at, Direction::Do, Purpose::Deadline, time);
    }

    /// Nothing was sent, so the outcome is definite, unlike that of a command's timeout.
    pub fn on_wait_elapsed(&mut self, at: LegIndex) {
        let Some(exchange) = self.exchange(at, Direction::Do) else { return };
        let missed = || StepReason::MissedSignal(&duration_text(exchange.deadline.unwrap_or_default())).to_string();
        self.end_wait(at, exchange.types.is_wait().then(missed));
    }

    fn end_wait(&mut self, at: LegIndex, refusal: Option<String>) {
        let answer = if refusal.is_some() { Answered::Refused } else { Answered::Done };
        self.on_final_reply(at, Direction::Do, answer, refusal.clone());
        self.set_step_state(at, refusal.map_or(StepState::Done, |reason| self.refused_state(at, reason)));
    }

    pub fn on_signal(&mut self, signal: &Reply) {
        let (saga, kind) = (self.saga, signal.kind.as_str());
        let step = saga.steps().map(|(_, step)| step).find(|step| step.signals().any(|name| name == kind));
        let Some(step) = step.filter(|_| signal.operation.saga == self.instance.id) else {
            return self.log_ignored(None, IgnoredReason::UnknownSignal, kind);
        };
        let at = self.instance.legs.iter().position(|leg| leg.id.step == step.name);
        let about = at.map(|at| (at, Direction::Do));
        if let Some(why) = self.why_too_late(&step.name) {
            return self.log_ignored(about, why, kind);
        }
        // checked on arrival, so that an invalid signal never takes the place of a valid one
        if let Err(why) = step.forward.validate(kind, &signal.payload) {
            self.ignore(IgnoredReason::InvalidSignal);
            return self.log(EntryKind::Ignored, about, Some(format!("{kind}: {why}")));
        }
        match at.filter(|at| self.instance.legs[*at].takes_signal()) {
            Some(at) => {
                self.apply_signal(at, kind, &signal.payload);
                self.proceed();
            }
            None => self.keep_signal(&step.name, signal),
        }
    }

    fn why_too_late(&self, step: &str) -> Option<IgnoredReason> {
        match self.instance.leg(&LegId::of(step)) {
            _ if self.instance.status.is_final() => Some(IgnoredReason::Ended),
            _ if self.instance.kept_signals().any(|(kept, _)| kept == step) => Some(IgnoredReason::AnsweredAlready),
            _ if self.instance.heading == Direction::Undo => Some(IgnoredReason::NotAwaited),
            Some(leg) if leg.state == StepState::Done => Some(IgnoredReason::AnsweredAlready),
            Some(leg) if !leg.takes_signal() && !leg.failed_on_entry() => Some(IgnoredReason::NotAwaited),
            _ => None,
        }
    }

    fn apply_signal(&mut self, at: LegIndex, kind: &str, payload: &[u8]) {
        let Some(exchange) = self.exchange(at, Direction::Do) else { return };
        // a wait has sent no fields, but its signal is checked for conflicts, unlike an operator's result
        let asked = Asked { payload: Some("{}"), ..Asked::default() };
        match exchange.apply_reply(&mut self.instance.state, asked, kind, payload) {
            DecodedReply::Done => self.end_wait(at, None),
            // a signal's own reason must not pass for a missed deadline
            DecodedReply::Refused(reason) if is_missed_signal(&reason) => {
                self.end_wait(at, Some(format!("{kind}: {reason}")))
            }
            DecodedReply::Refused(reason) => self.end_wait(at, Some(reason)),
            DecodedReply::Unreadable(why) if exchange.fallible => self.fail_reply(at, &why),
            // the type has changed since the signal was kept; the step continues to wait
            DecodedReply::Unreadable(why) => self.log_leg(EntryKind::Unreadable, at, Direction::Do, Some(why)),
            DecodedReply::Other => {
                let why = format!("{kind}: {}", IgnoredReason::UnknownSignal);
                self.log_leg(EntryKind::Ignored, at, Direction::Do, Some(why));
            }
        }
    }

    fn keep_signal(&mut self, step: &str, signal: &Reply) {
        let sent = Sent {
            kind: signal.kind.clone(),
            topic: String::new(),
            key: signal.envelope.map(|id| id.to_string()).unwrap_or_default(),
            payload: String::from_utf8_lossy(&signal.payload).into_owned(),
        };
        let id = LegId { step: SIGNAL.into(), part: Some(step.into()) };
        let doing = StepRequest { sent: Some(sent), ..StepRequest::default() };
        self.instance.legs.push(Leg { id, state: StepState::LeftOut, doing, undoing: None });
        self.log_saga(EntryKind::Kept, Some(format!("{}: arrived early, and is kept for step {step:?}", signal.kind)));
    }

    /// Applies the kept signals whose steps now wait, and records those that no step will use as discarded.
    pub fn resolve_kept_signals(&mut self) {
        let is_over = self.instance.heading == Direction::Undo || self.instance.status.is_final();
        for kept in 0..self.instance.legs.len() {
            let legs = &self.instance.legs;
            if legs[kept].id.step != SIGNAL {
                continue;
            }
            let step = legs[kept].id.part().to_owned();
            let at = legs.iter().position(|leg| leg.id.step == step && !leg.failed_on_entry());
            let Some(signal) = self.instance.legs[kept].doing.sent.take_if(|_| is_over || at.is_some()) else {
                continue;
            };
            // these entries are about the signal, not about the current input
            let input = (std::mem::replace(&mut self.envelope, signal.key.parse().ok()), self.by.take());
            if let Some(at) = at.filter(|at| !is_over && self.instance.legs[*at].state.is_pending()) {
                self.apply_signal(at, &signal.kind, signal.payload.as_bytes());
            } else {
                let state = at.map_or("not reached", |at| self.instance.legs[at].state.as_str());
                let why = format!("{}: the kept signal is discarded, because step {step:?} was {state}", signal.kind);
                self.log_saga(EntryKind::Ignored, Some(why));
            }
            (self.envelope, self.by) = input;
        }
    }

    /// Removes the legs of resolved signals. This invalidates leg indexes, so it ends a transition.
    pub fn remove_resolved_signals(&mut self) {
        self.instance.legs.retain(|leg| leg.id.step != SIGNAL || leg.doing.sent.is_some());
    }
}
