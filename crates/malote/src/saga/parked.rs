//! Lets an answer that has arrived win over its deadline, even if it is parked after a failure or behind another
//! message of its saga.

use super::{coordinator::Coordinator, incoming::Recipient, lane_key_of};
use malote_core::{
    Lane, LaneState, Outcome, ServiceStore,
    deadlines::LAG,
    saga::{CommandType, ErasedSaga, Stored},
};
use std::collections::BTreeSet;

impl<S: ServiceStore> Coordinator<S> {
    /// Defers a timer, for a limited time, while the answer that it waits for may be parked.
    pub(super) async fn defer_behind_parked_answer(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: &Stored,
        (to, timer): (&Recipient, &str),
    ) -> Outcome {
        let fired = (self.outbox.clock().now() - to.sent).to_std().unwrap_or_default();
        if to.given_up.is_some() || fired > LAG {
            return Ok(());
        }
        let lanes = answer_lanes(machine, instance, timer);
        match self.outbox.store().lanes(tx, &self.consumer, &lanes).await?.contains(&LaneState::Busy) {
            true => Err(to.answer_parked()),
            false => Ok(()),
        }
    }
}

/// Where the answer to what a timer waits for would be parked. Answers are keyed as their commands are, or by the saga.
fn answer_lanes(machine: &dyn ErasedSaga, instance: &Stored, timer: &str) -> Vec<Lane> {
    let mut asked = instance.legs.iter().flat_map(|leg| std::iter::once(&leg.doing).chain(&leg.undoing));
    let asked = asked.find(|asking| asking.timer.as_deref() == Some(timer));
    let Some(sent) = asked.and_then(|asking| asking.sent.as_ref()) else { return Vec::new() };
    // under a policy that holds the key, or if an earlier release parked it, the lane has the message's own key
    let keys = [lane_key_of(&sent.key, instance.id), Some(sent.key.clone()), Some(instance.id.to_string())];
    let steps = machine.outline().steps;
    let asks = steps.iter().flat_map(|step| std::iter::once(&step.asks).chain(step.undone_by.iter().map(|u| &u.asks)));
    let answers = asks.filter(|asks| asks.command.name == sent.kind).flat_map(CommandType::answers);
    let lanes = answers.flat_map(|answer| {
        keys.iter().flatten().map(move |key| Lane { topic: answer.topic.clone(), key: key.clone() })
    });
    lanes.collect::<BTreeSet<_>>().into_iter().collect()
}
