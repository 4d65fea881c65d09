//! Keeps a step's timer from overtaking the reply or the signal that sets or cancels it.

use super::{
    Effect, Fact, Next, Wait,
    recover::{Case, Check, Stop, settled, stop},
};
use crate::{
    delivery::{Lane, deadlines::LAG},
    saga::{
        Answered, CommandType, Direction, ErasedSaga, OperationId, Stored,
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
    pub(super) fn check_timer(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        message: &Incoming<'_>,
        name: &str,
    ) -> Check {
        // A restored coordinator can read a timer before the reply that sets it. Ignoring it would lose the deadline: the
        // timer that is set later has the same ID, so the inbox drops it.
        if StepTimer::parse(name).is_some_and(|timer| is_early(instance, &timer)) {
            // While it is parked, signals that were too late stay behind it. But if no reply can set it, the saga has taken
            // another path, and needs those messages.
            let is_original = message.envelope.id == timer_id(instance.id, name);
            return if is_original && instance.awaits_reply() {
                stop(Next::Wait(Wait::TimerNotSet))
            } else {
                self.repeat_timer(name)
            };
        }
        if let Some(wait) = awaited_signal(code, instance, name).filter(|_| message.given_up.is_none()) {
            // parking the timer would hold back the signal, which has its key
            let needed = || Stop::Needs(Fact::AcceptedSignal(Box::new(wait)));
            if self.facts.has_accepted_signal.ok_or_else(needed)? {
                self.effects.push(Effect::Schedule(name.to_owned(), SIGNAL_DELAY));
                return settled();
            }
        }
        // for a limited time, a reply that has arrived wins even if it is parked
        if message.given_up.is_some() || self.facts.age > LAG {
            return Ok(());
        }
        let lanes = || Stop::Needs(Fact::BusyLanes(reply_lanes(code, instance, name)));
        if self.facts.has_busy_lane.ok_or_else(lanes)? { stop(Next::Wait(Wait::ReplyParked)) } else { Ok(()) }
    }
}

/// The wait whose deadline this timer is.
fn awaited_signal(code: &dyn ErasedSaga, instance: &Stored, timer: &str) -> Option<OperationId> {
    let leg = instance.legs.iter().find(|leg| leg.doing.timer.as_deref() == Some(timer) && leg.doing.sent.is_none())?;
    let is_wait = code.outline().steps.iter().any(|step| step.name == leg.id.step && step.is_wait());
    is_wait.then(|| instance.operation(leg, Direction::Do))
}

/// Whether the saga has never set this timer, and still may.
fn is_early(instance: &Stored, timer: &StepTimer) -> bool {
    let request = instance.legs.iter().find(|leg| leg.id == timer.leg).and_then(|leg| leg.asking(timer.direction));
    !instance.status.is_final()
        && request.is_none_or(|request| {
            let deadline = StepTimer { purpose: Purpose::Deadline, ..timer.clone() }.to_string();
            let precedes_backoff = timer.purpose == Purpose::Backoff && request.timer == Some(deadline);
            precedes_backoff || (request.asks < timer.asks && request.answer != Some(Answered::Done))
        })
}

/// The lanes in which the reply that a timer waits for would be parked. A reply has the key of its command or of the saga.
fn reply_lanes(code: &dyn ErasedSaga, instance: &Stored, timer: &str) -> Vec<Lane> {
    let mut requests = instance.legs.iter().flat_map(|leg| std::iter::once(&leg.doing).chain(&leg.undoing));
    let request = requests.find(|request| request.timer.as_deref() == Some(timer));
    let Some(sent) = request.and_then(|request| request.sent.as_ref()) else { return Vec::new() };
    // under a policy that holds the key, or if an earlier release parked it, the lane has the message's own key
    let keys = [LaneKey::of(&sent.key, instance.id).to_string(), sent.key.clone(), instance.id.to_string()];
    let steps = code.outline().steps;
    let commands = steps.iter().flat_map(|step| step.undone_by.iter().map(|undo| &undo.asks).chain([&step.asks]));
    let replies = commands.filter(|it| it.command.name == sent.kind).flat_map(CommandType::answers);
    let lanes = replies.flat_map(|reply| keys.iter().map(|key| Lane { topic: reply.topic.clone(), key: key.clone() }));
    Vec::from_iter(BTreeSet::from_iter(lanes))
}
