//! Keeps a step's timer from overtaking the reply or the signal that sets or cancels it.
//!
//! Suppose that an order reserves stock and then charges a card, with a deadline. Timers and replies have different
//! topics, so the deadline can be read too soon in three ways. After a restore, it can precede the stock's reply, which
//! sets it. It can precede the charge's reply, which has arrived but is *parked*: stored for a retry in a *lane*, the
//! queue of one topic and key. And if the step waits for a *signal* from the application, it can precede one that was
//! accepted in time. In each case the timer waits or fires again later, so that it is not lost and cancels no paid
//! order.
//!
//! A *leg* is a step, or one part of a step. A message is *given up* on its last delivery, as a dead letter.

use super::{
    Effect, Fact, Next, Wait,
    recover::{Case, Check, Stop, settled, stop},
};
use crate::{
    delivery::{Lane, deadlines::LAG},
    saga::{
        Answered, Direction, ErasedSaga, OperationId, Stored,
        coordinator::incoming::Incoming,
        machine::timers::{Purpose, StepTimer},
        protocol::lane::LaneKey,
        timer_id,
    },
};
use std::{collections::BTreeSet, time::Duration};

/// How long a deadline yields to an accepted signal before it fires again.
const SIGNAL_DELAY: Duration = Duration::from_secs(1);

impl Case<'_> {
    /// Passes the timer `name` on to the state machine, unless it has come too soon.
    pub(super) fn check_timer(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        message: &Incoming<'_>,
        name: &str,
    ) -> Check {
        if StepTimer::parse(name).is_some_and(|timer| is_early(instance, &timer)) {
            return self.postpone_early_timer(instance, message, name);
        }
        // The last delivery of a dead letter cannot wait.
        if message.given_up.is_some() {
            return Ok(());
        }
        self.yield_to_signal(code, instance, name)?;
        self.yield_to_parked_reply(code, instance, name)
    }

    /// Keeps a timer that the saga has yet to set. Ignoring it would lose the deadline: the timer that is set later has
    /// the same ID, so the inbox drops it as a duplicate.
    fn postpone_early_timer(&mut self, instance: &Stored, message: &Incoming<'_>, name: &str) -> Check {
        // A timer that was scheduled to fire again has a new ID.
        let is_original = message.envelope.id == timer_id(instance.id, name);
        if is_original && instance.awaits_reply() {
            // The awaited reply may set it. Parking keeps the lane's order, so a signal that was sent after the
            // deadline cannot overtake it.
            return stop(Next::Wait(Wait::TimerNotSet));
        }
        // Otherwise it fires again later. Parking would block the messages behind it, which the saga may need in order
        // to go on.
        self.repeat_timer(name)
    }

    /// Lets the deadline of a wait fire again if the wait's signal has been accepted.
    fn yield_to_signal(&mut self, code: &dyn ErasedSaga, instance: &Stored, name: &str) -> Check {
        let Some(wait) = awaited_signal(code, instance, name) else { return Ok(()) };
        match self.facts.has_accepted_signal {
            None => Err(Stop::Needs(Fact::AcceptedSignal(Box::new(wait)))),
            Some(false) => Ok(()),
            Some(true) => {
                // Parking the timer would hold back the signal, which has the same key.
                self.effects.push(Effect::Schedule(name.to_owned(), SIGNAL_DELAY));
                settled()
            }
        }
    }

    /// For a limited time, a reply that has arrived wins even if it is parked.
    fn yield_to_parked_reply(&self, code: &dyn ErasedSaga, instance: &Stored, name: &str) -> Check {
        if self.facts.age > LAG {
            return Ok(());
        }
        match self.facts.has_busy_lane {
            None => Err(Stop::Needs(Fact::BusyLanes(reply_lanes(code, instance, name)))),
            Some(false) => Ok(()),
            Some(true) => stop(Next::Wait(Wait::ReplyParked)),
        }
    }
}

/// The wait whose deadline this timer is.
fn awaited_signal(code: &dyn ErasedSaga, instance: &Stored, timer: &str) -> Option<OperationId> {
    let leg = instance.legs.iter().find(|leg| leg.doing.timer.as_deref() == Some(timer) && leg.doing.sent.is_none())?;
    let is_wait = code.outline().steps.iter().any(|step| step.name == leg.id.step && step.is_wait());
    if is_wait { Some(instance.operation(leg, Direction::Do)) } else { None }
}

/// Whether the saga has never set this timer, and still may.
fn is_early(instance: &Stored, timer: &StepTimer) -> bool {
    if instance.status.is_final() {
        return false;
    }
    let Some(request) = instance.leg(&timer.leg).and_then(|leg| leg.asking(timer.direction)) else {
        // The saga has not reached the step.
        return true;
    };
    // A backoff timer delays a resend, and takes the place of the last sending's deadline. So it is early while that
    // deadline is still set.
    let deadline = StepTimer { purpose: Purpose::Deadline, ..timer.clone() }.to_string();
    let is_early_backoff = timer.purpose == Purpose::Backoff && request.timer == Some(deadline);
    // `asks` counts the sendings of the command. After a success there will be no further one.
    let is_for_later_sending = request.asks < timer.asks && request.answer != Some(Answered::Done);
    is_early_backoff || is_for_later_sending
}

/// The lanes in which the reply that a timer waits for would be parked.
fn reply_lanes(code: &dyn ErasedSaga, instance: &Stored, timer: &str) -> Vec<Lane> {
    let mut requests = instance.legs.iter().flat_map(|leg| std::iter::once(&leg.doing).chain(&leg.undoing));
    let request = requests.find(|request| request.timer.as_deref() == Some(timer));
    let Some(sent) = request.and_then(|request| request.sent.as_ref()) else { return Vec::new() };
    // A parked reply normally has a lane for this saga alone. It has the lane of its plain key if the retry policy
    // blocks the whole key, or if an earlier release parked it. That key is the command's key or the saga's ID.
    let keys = [LaneKey::of(&sent.key, instance.id).to_string(), sent.key.clone(), instance.id.to_string()];

    let steps = code.outline().steps;
    let commands = steps.iter().flat_map(|step| step.undone_by.iter().map(|undo| &undo.asks).chain([&step.asks]));
    let mut lanes = BTreeSet::new();
    for command in commands.filter(|asked| asked.command.name == sent.kind) {
        for reply in command.answers() {
            lanes.extend(keys.iter().map(|key| Lane { topic: reply.topic.clone(), key: key.clone() }));
        }
    }
    Vec::from_iter(lanes)
}
