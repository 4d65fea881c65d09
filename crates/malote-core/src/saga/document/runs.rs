//! Runs: consecutive function steps that a sidecar sends in one request (docs/design/function-steps.md).
//!
//! A run is not stored. It follows from the instance, so the sidecar that sends it and the coordinator that takes its replies agree.

use super::{
    Document,
    model::{Stage, Step},
};
use crate::saga::{Direction, ErasedSaga, Input, OperationId, Reply, Send, Stored, restore::Hold};
use bytes::Bytes;

/// A longer sequence of steps is divided into several runs.
const MAX_STEPS: usize = 16;

/// The command that an instance awaits, and those that follow if each succeeds. It has at least two steps.
#[derive(Debug)]
pub struct Run {
    /// The operation of each step but the last, with the type of its success.
    earlier: Vec<(OperationId, String)>,
    /// The commands after the first, exactly as the coordinator would send them.
    pub followers: Vec<Send>,
}

impl Run {
    /// The operations whose replies may be held, in order, each with the type of its success.
    pub fn held(&self) -> impl Iterator<Item = (&OperationId, &str)> {
        self.earlier.iter().map(|(operation, kind)| (operation, kind.as_str()))
    }

    /// The replies of the steps that have committed, up to the first whose reply is not held.
    ///
    /// The reply of the last step is never among them. So applying them sends no pivot, and does not end the saga.
    pub fn committed(&self, is_held: impl Fn(&OperationId) -> bool) -> Vec<Reply> {
        self.held().take_while(|(operation, _)| is_held(operation)).map(success).collect()
    }
}

/// A step that is followed in its run changes nothing, so its reply needs no content.
fn success((operation, kind): (&OperationId, &str)) -> Reply {
    Reply { operation: operation.clone(), kind: kind.to_owned(), payload: Bytes::from_static(b"{}"), envelope: None }
}

impl Document {
    /// Whether a step can have followers. Unlike [`run`](Self::run), this needs no instance.
    pub fn begins_runs(&self, step: &str) -> bool {
        self.steps_of_run(step).len() > 1
    }

    /// The longest run that begins with the command that an instance awaits. `code` is the document's own saga.
    ///
    /// A document does not say which functions are effects, so a sidecar may send only a prefix of it.
    pub fn run(&self, code: &dyn ErasedSaga, instance: &Stored) -> Option<Run> {
        let goes_forward = instance.heading == Direction::Do && !instance.status.is_final();
        let leg = instance.legs.iter().rfind(|leg| leg.is_step()).filter(|_| goes_forward)?;
        let is_awaited = leg.doing.sent.is_some() && leg.doing.answer.is_none() && Hold::of(instance).is_none();
        let steps = Some(self.steps_of_run(&leg.id.step)).filter(|steps| is_awaited && steps.len() > 1)?;
        let (mut later, mut operation) = (instance.clone(), instance.operation(leg, Direction::Do));
        let mut run = Run { earlier: Vec::new(), followers: Vec::new() };
        let position = |operation: &OperationId| steps.iter().position(|step| step.name == operation.leg.step);
        while let Some(step) = position(&operation).filter(|at| at + 1 < steps.len()).map(|at| steps[at]) {
            let kind = self.model.replies_to(step.request.command()?)[0]?;
            let mut sends = code.advance_stored(&mut later, Input::Reply(success((&operation, kind)))).ok()?.sends;
            // a step whose condition does not hold is left out, so the next command may lie beyond the run
            let is_follower = |send: &Send| position(&send.address.operation).is_some();
            let Some(next) = sends.pop().filter(|send| is_follower(send) && later.heading == Direction::Do) else {
                break;
            };
            run.earlier.push((std::mem::replace(&mut operation, next.address.operation.clone()), kind.to_owned()));
            run.followers.push(next);
        }
        (!run.followers.is_empty()).then_some(run)
    }

    /// The functions from `first` on, up to the first that changes the state.
    fn steps_of_run(&self, first: &str) -> Vec<&Step> {
        let Some((stage, _)) = self.model.find(first) else { return Vec::new() };
        let mut steps = Vec::new();
        for step in self.model.stages[stage..].iter().map_while(Stage::plain_function).take(MAX_STEPS) {
            steps.push(step);
            if !step.request.done.is_empty() {
                break;
            }
        }
        steps
    }
}

impl Stage {
    fn plain_function(&self) -> Option<&Step> {
        let [step] = self.0.as_slice() else { return None };
        (step.is_function() && step.each.is_none() && !step.pivot).then_some(step)
    }
}
