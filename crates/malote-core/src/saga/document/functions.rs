//! Answers a sidecar's questions before it calls a function step: a step that runs a function of the saga's own
//! service.
//!
//! Suppose that an order is cancelled while its function "reserve" is running. The saga sends the compensation at once,
//! without the reservation's ID, and "reserve" commits a moment later. The sidecar then adds that result to the
//! compensation's input (`with_result`). Or suppose that the function has not been called yet, and has nothing to undo.
//! The sidecar then refuses in its place (`called_off`), so that it does not run for a cancelled order.
//!
//! A leg is the saga's record of one step, or of one part of a step that repeats for each element of a list. An effect
//! is a function that acts outside the database's transaction, such as a payment. A saga *turns back* when it begins to
//! compensate. A stage is a group of steps that run side by side.

use super::{
    Document, State,
    json::{self, Json},
    model::{Action, End, Request, Step},
    path::{Root, Scope},
};
use crate::{
    event::{EventType, Message, from_json},
    saga::{Answered, Direction, LegId, Stored},
};
use serde_json::value::RawValue;
use std::{collections::BTreeMap, time::Duration};

/// The payload of a sidecar's own refusal. The function has not decided it, so the step's mapping `refused` does not
/// apply.
pub(super) const CALLED_OFF: &str = r#"{"reason":"it is not called any more, because the saga is compensating"}"#;

/// A function step, or its compensation.
#[derive(Clone, Copy)]
pub struct Function<'d> {
    document: &'d Document,
    stage: usize,
    step: &'d Step,
    /// The step's own request, or one of its compensations.
    request: &'d Request,
}

impl Document {
    /// Whether its idempotency keys differ between databases, and between sagas that reuse a business key.
    pub fn has_unique_keys(&self) -> bool {
        self.model.unique_keys
    }

    /// A JSON key that this document uses, and that a sidecar from before release 0.6.0 cannot read.
    pub fn recent_key(&self) -> Option<&'static str> {
        if self.model.unique_keys {
            Some("unique_keys")
        } else if self.model.steps().flat_map(|step| &step.each).any(|each| each.by_position) {
            Some("by_position")
        } else if self.end_function().is_some() {
            Some("on_end.function")
        } else {
            None
        }
    }

    /// The type of the event that calls its end function, which runs when a saga has ended.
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
        let [_success, refusal] = self.document.model.replies_to(self.command());
        refusal
    }

    /// How long its saga waits for it. A compensation, whose own deadline only resends it, gets at least its step's
    /// time.
    pub fn within(self) -> Duration {
        let within = |request: &Request| match request.action {
            Action::Send { within, .. } => within.0,
            _ => Duration::ZERO,
        };
        within(self.request).max(within(&self.step.request))
    }

    /// The fields of its input that only the start and the service's own functions can have set. If the
    /// application has validated the start, it need not validate these again.
    pub fn own_fields(self) -> Vec<&'d str> {
        // a field of the state is foreign if a signal or another service's reply may set it
        let other_steps = self.document.model.steps().filter(|step| !step.is_function());
        let foreign_updates = Vec::from_iter(other_steps.flat_map(Step::requests).flat_map(Request::updates));
        let is_foreign = |field: &str| foreign_updates.iter().any(|update| update.writes(field));
        // if the step repeats over a foreign list, each element is foreign too
        let list_field = self.step.each.as_ref().and_then(|each| each.source.field());
        let has_foreign_parts = list_field.is_some_and(is_foreign);
        let own_inputs = self.request.fields.0.iter().filter(|(_, value)| {
            value.paths().iter().all(|path| match &path.root {
                Root::State(field) => !is_foreign(field),
                Root::Part | Root::Reply => !has_foreign_parts,
            })
        });
        own_inputs.map(|(name, _)| name.as_str()).collect()
    }

    /// Whether the sidecar may refuse this step instead of calling it, once its saga is compensating. That is so if no
    /// compensation is certain to follow: it has `nothing_to_undo`, or only conditional ones. But an effect (not
    /// `is_transactional`) with a conditional compensation must be called again: an earlier attempt may have acted, and
    /// the condition may depend on its result.
    pub fn may_be_called_off(self, is_transactional: bool) -> bool {
        if self.is_compensation() {
            return false;
        }
        if self.step.nothing_to_undo {
            return true;
        }
        let undos = &self.step.undo;
        let is_undo_conditional = !undos.is_empty() && undos.iter().all(|undo| undo.when.is_some() || undo.on_request);
        is_undo_conditional && is_transactional
    }

    /// The refusal to send instead of calling a step that [may be called off](Self::may_be_called_off). `None` if the
    /// step has to be called after all. `may_overlap` says that an earlier call may still take effect.
    pub fn called_off(self, saga: &Stored, leg: &LegId, key: &str, may_overlap: bool) -> Option<Message> {
        if saga.heading != Direction::Undo {
            return None;
        }
        let leg = saga.leg(leg)?;
        // a refusal claims that the step has had no effect, which is not certain in these two cases
        let has_compensation_begun = leg.undoing.is_some();
        let awaits_earlier_attempt = may_overlap && leg.state.is_pending();
        if has_compensation_begun || awaits_earlier_attempt {
            return None;
        }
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

    /// Adds the step's result to the `payload` of its compensation. `reply` is the step's stored reply. `None` if there
    /// is nothing to add: the step has not succeeded, or the saga had its result before it turned back.
    ///
    /// A saga that turns back sends the compensation at once, so that a failing step can be skipped. The step may
    /// commit after that.
    pub fn with_result(self, saga: &Stored, leg: &LegId, reply: &Message, payload: &[u8]) -> Option<Vec<u8>> {
        let [success, _] = self.document.model.replies_to(self.step.request.command()?);
        if self.has_moved_on(saga) || success != Some(&reply.kind) {
            return None;
        }
        let mut state: State = serde_json::from_str(&saga.state).ok()?;
        let part_name = leg.part();
        let part = self.step.each.as_ref().and_then(|each| each.element(&state, part_name).ok().flatten());
        let part = part.as_deref();
        // `doing` is the step's own command; if the saga has its reply, the stored state includes the result
        let state_has_result = saga.leg(leg)?.doing.answer == Some(Answered::Done);
        if !state_has_result {
            let reply: Json = from_json(&reply.payload).ok()?;
            let before = state.clone();
            self.store_result(&mut state, Scope { state: &before, reply: Some(&reply), part, part_name });
        }
        self.rebuild_inputs(payload, Scope { state: &state, reply: None, part, part_name })
    }

    /// The same as [`with_result`](Self::with_result), for a `state` that has the result.
    pub(super) fn input_with_result(self, state: &State, part_name: &str, payload: &str) -> Option<String> {
        let part = self.step.each.as_ref().and_then(|each| each.element(state, part_name).ok().flatten());
        let scope = Scope { state, reply: None, part: part.as_deref(), part_name };
        String::from_utf8(self.rebuild_inputs(payload.as_bytes(), scope)?).ok()
    }

    /// A saga that has reached a later stage had this step's result before it turned back.
    fn has_moved_on(self, saga: &Stored) -> bool {
        let mut later_steps = self.document.model.stages[self.stage + 1..].iter().flat_map(|stage| &stage.0);
        later_steps.any(|step| saga.legs.iter().any(|leg| leg.id.step == step.name))
    }

    /// Applies the reply in `scope` field by field, so that an invalid field does not keep the valid ones from the
    /// compensation.
    fn store_result(self, state: &mut State, scope: Scope<'_>) {
        let result = &self.step.request.done;
        for target in result.0.keys() {
            let assignment = result.select(|other, _| other == target);
            if let Ok(values) = assignment.evaluate(scope) {
                let _ = state.update(&self.document.model, scope.part_name, values);
            }
        }
    }

    /// Replaces the inputs in `payload` that depend on the step's result, and keeps the others as they were sent.
    fn rebuild_inputs(self, payload: &[u8], scope: Scope<'_>) -> Option<Vec<u8>> {
        let result = &self.step.request.done;
        let inputs = self.request.fields.select(|_, value| result.affects(value));
        let values = inputs.evaluate(scope).ok()?;
        let mut members: BTreeMap<String, &RawValue> = serde_json::from_slice(payload).ok()?;
        members.retain(|name, _| !inputs.0.contains_key(name));
        members.extend(values.iter().map(|(name, value)| ((*name).to_owned(), &**value)));
        Some(json::encode(&members).ok()?.get().into())
    }
}
