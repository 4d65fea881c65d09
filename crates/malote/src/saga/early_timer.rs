//! A restored coordinator can read a timer before the reply that sets it. Ignoring it would lose the deadline: the
//! timer that is set later has the same ID, so the inbox drops it.

use super::{coordinator::Coordinator, incoming::Recipient};
use malote_core::{
    Envelope, Outcome, ServiceStore, Transaction, When,
    saga::{Answered, Direction, StepState, Stored, timer_id},
};
use std::time::Duration;

const REPEAT_DELAY: Duration = Duration::from_secs(60);

/// Whether the saga has never set this timer, and still may. A name is `DIRECTION:ASKS:PURPOSE:LEG`.
pub(super) fn is_early(instance: &Stored, name: &str) -> bool {
    let parts = Vec::from_iter(name.splitn(4, ':'));
    let [prefix, asks, purpose, leg] = parts[..] else { return false };
    let direction = [Direction::Do, Direction::Undo].into_iter().find(|direction| direction.as_str() == prefix);
    let (Some(direction), Ok(asks)) = (direction, asks.parse::<u32>()) else { return false };
    let request = instance.legs.iter().find(|it| it.id.to_string() == leg).and_then(|leg| leg.asking(direction));
    !instance.status.is_final()
        && request.is_none_or(|request| {
            let precedes_backoff =
                purpose == "again" && request.timer == Some(format!("{prefix}:{asks}:deadline:{leg}"));
            precedes_backoff || (request.asks < asks && request.answer != Some(Answered::Done))
        })
}

pub(super) fn awaits_reply(instance: &Stored) -> bool {
    let legs = instance.legs.iter().filter(|leg| leg.is_step() && leg.state != StepState::Skipped);
    legs.filter_map(|leg| leg.asking(leg.direction())).any(|request| request.sent.is_some() && request.answer.is_none())
}

impl<S: ServiceStore> Coordinator<S> {
    /// Parks the timer while a reply may set it, so that signals which were too late stay behind it.
    ///
    /// Otherwise the saga has taken another path, and needs the messages behind this one. The timer is then repeated under
    /// a new ID, until it is set or the saga has ended.
    pub(super) async fn postpone(
        &self,
        tx: &mut S::Tx,
        instance: &Stored,
        (to, envelope, name): (&Recipient, &Envelope, &str),
    ) -> Outcome {
        if envelope.id == timer_id(instance.id, name) && awaits_reply(instance) {
            return Err(to.timer_not_set());
        }
        self.repeat_timer(tx, instance, name).await
    }

    pub(super) async fn repeat_timer(&self, tx: &mut S::Tx, instance: &Stored, name: &str) -> Outcome {
        let repeat = self.seal_timer(tx, instance, name)?;
        Ok(tx.schedule(When::After(REPEAT_DELAY), repeat).await?)
    }
}
