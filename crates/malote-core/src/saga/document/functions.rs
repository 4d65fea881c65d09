//! The function steps of a document, as the sidecar that runs them sees them.

use super::{
    Document, State,
    json::{self, Json},
    model::{Action, End, Request, Step},
    path::{Root, Scope},
};
use crate::{
    event::{EventType, Message, from_json},
    saga::{Answered, Direction, Leg, LegId, Stored},
};
use serde_json::value::RawValue;
use std::{collections::BTreeMap, time::Duration};

/// The payload of a sidecar's own refusal. The function has not decided it, so the step's mapping `refused` does not apply.
pub(super) const CALLED_OFF: &str = r#"{"reason":"it is not called any more, because the saga is compensating"}"#;

/// A function step, or its compensation.
#[derive(Clone, Copy)]
pub struct Function<'d> {
    document: &'d Document,
    stage: usize,
    step: &'d Step,
    request: &'d Request,
}

impl Document {
    /// Whether its idempotency keys depend on the store and on the order.
    pub fn has_unique_keys(&self) -> bool {
        self.model.unique_keys
    }

    /// A key that it uses, and that a sidecar from before release 0.6.0 cannot read.
    pub fn recent_key(&self) -> Option<&'static str> {
        let keys = [
            ("unique_keys", self.model.unique_keys),
            ("by_position", self.model.steps().flat_map(|step| &step.each).any(|each| each.by_position)),
            ("on_end.function", self.end_function().is_some()),
        ];
        keys.into_iter().find(|(_, is_used)| *is_used).map(|(key, _)| key)
    }

    /// The type of the event that calls its end function.
    pub fn end_function(&self) -> Option<&str> {
        self.model.on_end.get(&End::Function).map(|end| end.publish.as_str())
    }

    pub fn functions(&self) -> impl Iterator<Item = Function<'_>> {
        self.model.placed_steps().filter(|(_, step)| step.is_function()).flat_map(move |(stage, step)| {
            step.requests().map(move |request| Function { document: self, stage, step, request })
        })
    }

    /// The function that a command of this type runs for a leg.
    pub fn function(&self, leg: &LegId, command: &str) -> Option<Function<'_>> {
        self.functions().find(|function| function.step.name == leg.step && function.command() == command)
    }
}

impl<'d> Function<'d> {
    /// The type of its command.
    pub fn command(self) -> &'d str {
        self.request.command().unwrap_or_default()
    }

    /// The topics of its command and of its replies.
    pub fn topics(self) -> [String; 2] {
        let types = self.document.command_type(self.command());
        [types.command.topic, types.done.topic]
    }

    /// The type of its refusal.
    pub fn refusal(self) -> Option<&'d str> {
        self.document.model.replies_to(self.command())[1]
    }

    /// How long its saga waits for it. A compensation, whose own deadline only resends it, gets at least its step's time.
    pub fn within(self) -> Duration {
        let within = |request: &Request| match request.action {
            Action::Send { within, .. } => within.0,
            _ => Duration::ZERO,
        };
        within(self.request).max(within(&self.step.request))
    }

    /// The fields of its input that only the start and the service's own functions can have set.
    pub fn own_fields(self) -> Vec<&'d str> {
        let others = self.document.model.steps().filter(|step| !step.is_function());
        let updates = Vec::from_iter(others.flat_map(Step::requests).flat_map(Request::updates));
        let is_foreign = |field: &str| updates.iter().any(|update| update.writes(field));
        let has_foreign_parts = self.step.each.as_ref().and_then(|each| each.source.field()).is_some_and(is_foreign);
        let own = self.request.fields.0.iter().filter(|(_, value)| {
            value.paths().iter().all(|path| match &path.root {
                Root::State(field) => !is_foreign(field),
                Root::Part | Root::Reply => !has_foreign_parts,
            })
        });
        own.map(|(name, _)| name.as_str()).collect()
    }

    /// Whether it is a step that its saga may leave behind without a compensation, and that then need not be called again. An effect
    /// with a conditional compensation must be: that condition may depend on the result of an earlier attempt.
    pub fn may_be_called_off(self, is_transactional: bool) -> bool {
        let Step { undo, nothing_to_undo, .. } = self.step;
        let is_conditional = !undo.is_empty() && undo.iter().all(|undo| undo.when.is_some() || undo.on_request);
        !self.is_compensation() && (*nothing_to_undo || (is_conditional && is_transactional))
    }

    /// The reply to send instead of calling such a step, once its saga has turned back. While an earlier attempt `may_overlap`,
    /// the saga continues to wait for it.
    pub fn called_off(self, saga: &Stored, leg: &LegId, key: &str, may_overlap: bool) -> Option<Message> {
        let is_left_behind = |leg: &&Leg| leg.undoing.is_none() && !(may_overlap && leg.state.is_pending());
        saga.leg(leg).filter(is_left_behind).filter(|_| saga.heading == Direction::Undo)?;
        let EventType { name: kind, topic } = self.document.event_type(self.refusal()?);
        Some(Message {
            kind,
            topic,
            key: key.into(),
            content_type: "application/json".into(),
            payload: CALLED_OFF.into(),
        })
    }

    fn is_compensation(self) -> bool {
        !std::ptr::eq(self.request, &self.step.request)
    }

    /// Whether it is a compensation whose input depends on its step's result.
    pub fn reads_result(self) -> bool {
        let result = &self.step.request.done;
        self.is_compensation() && self.request.fields.0.values().any(|value| result.affects(value))
    }

    /// Returns a compensation's `payload` with the result in `reply`, its step's stored reply. `None` if it cannot lack that.
    ///
    /// A saga that turns back sends the compensation at once, so that a failing step can be skipped. The step may commit after that.
    pub fn with_result(self, saga: &Stored, leg: &LegId, reply: &Message, payload: &[u8]) -> Option<Vec<u8>> {
        let (model, step) = (&self.document.model, self.step);
        let mut later = model.stages[self.stage + 1..].iter().flat_map(|stage| &stage.0);
        let has_moved_on = later.any(|step| saga.legs.iter().any(|leg| leg.id.step == step.name));
        if has_moved_on || model.replies_to(step.request.command()?)[0] != Some(&reply.kind) {
            return None;
        }
        let (mut state, part_name): (State, _) = (serde_json::from_str(&saga.state).ok()?, leg.part());
        let part = step.each.as_ref().and_then(|each| each.element(&state, part_name).ok().flatten());
        let (result, part) = (&step.request.done, part.as_deref());
        if saga.leg(leg)?.doing.answer != Some(Answered::Done) {
            let (reply, before): (Json, _) = (from_json(&reply.payload).ok()?, state.clone());
            let scope = Scope { state: &before, reply: Some(&reply), part, part_name };
            // singly, so that a field which has made the saga stuck withholds no other
            for target in result.0.keys() {
                let one = result.select(|other, _| other == target);
                let _ = one.evaluate(scope).and_then(|values| state.update(model, part_name, values));
            }
        }
        let inputs = self.request.fields.select(|_, value| result.affects(value));
        let values = inputs.evaluate(Scope { state: &state, reply: None, part, part_name }).ok()?;
        let mut members: BTreeMap<String, &RawValue> = serde_json::from_slice(payload).ok()?;
        members.retain(|name, _| !inputs.0.contains_key(name));
        members.extend(values.iter().map(|(name, value)| ((*name).to_owned(), &**value)));
        Some(json::encode(&members).ok()?.get().into())
    }
}
