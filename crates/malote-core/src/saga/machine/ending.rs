//! The end of a saga, and the event that announces it.

use super::working_state::Transition;
use crate::{
    event::{Contracts, Event, EventType, Message},
    saga::{
        EntryKind, Instance, LegId, Saga, Status, StepState,
        definition::{exchange::check_deliverable, step::StateFn},
    },
};

/// The leg on which a saga is stuck if its end event cannot be built. Not a valid step name.
pub(in crate::saga) const END: &str = "@end";

pub(in crate::saga) struct EndEvent<S> {
    pub status: Status,
    pub event: EventType,
    pub contracts: fn(&mut Contracts),
    write: StateFn<S, Message>,
}

/// The event that calls a document's end function.
pub(in crate::saga) struct EndCall<S> {
    pub event: EventType,
    write: WriteCall<S>,
}

/// Takes the state, the final status and the reason.
type WriteCall<S> = Box<dyn Fn(&S, Status, Option<&str>) -> Result<Message, String> + Send + Sync>;

impl<S: 'static> Saga<S> {
    /// Publishes a further event at every end.
    pub(crate) fn call_at_end(
        mut self,
        event: EventType,
        write: impl Fn(&S, Status, Option<&str>) -> Result<Message, String> + Send + Sync + 'static,
    ) -> Self {
        self.end_call = Some(EndCall { event, write: Box::new(write) });
        self
    }

    /// Publishes an event in the transaction in which the saga reaches the final status `status`.
    pub fn on_end<E: Event>(mut self, status: Status, event: impl Fn(&S) -> E + Send + Sync + 'static) -> Self {
        let write = Box::new(move |state: &S| Message::of(&event(state)).map_err(|invalid| invalid.to_string()));
        self.ends.push(EndEvent { status, event: EventType::of::<E>(), contracts: Contracts::add::<E>, write });
        self
    }

    /// Like [`on_end`](Self::on_end), for a type that is known only at run time.
    pub(crate) fn on_end_with(
        mut self,
        status: Status,
        event: EventType,
        write: impl Fn(&S) -> Result<Message, String> + Send + Sync + 'static,
    ) -> Self {
        self.ends.push(EndEvent { status, event, contracts: |_| (), write: Box::new(write) });
        self
    }
}

impl<S> Saga<S> {
    /// Returns the event to publish for an instance that has just ended.
    ///
    /// `None` if its status has no event, or if an operator ended it although the event cannot be built. The history
    /// records the latter.
    pub fn end_message(&self, instance: &Instance<S>) -> Option<Message> {
        self.build_end(instance.status, &instance.state)?.ok()
    }

    pub(in crate::saga) fn build_end_call(
        &self,
        status: Status,
        instance: &Instance<S>,
    ) -> Option<Result<Message, String>> {
        let reason = instance.reason.as_deref().filter(|_| status != Status::Completed);
        let message = (self.end_call.as_ref()?.write)(&instance.state, status, reason).and_then(check_deliverable);
        Some(message.map_err(|why| format!("cannot build the input of the end function: {why}")))
    }

    /// The types that it publishes at an end with this status.
    pub(in crate::saga) fn end_types(&self, status: Status) -> Vec<EventType> {
        let events = self.ends.iter().filter(|end| end.status == status).map(|end| &end.event);
        events.chain(self.end_call.iter().map(|call| &call.event)).cloned().collect()
    }

    fn build_end(&self, status: Status, state: &S) -> Option<Result<Message, String>> {
        let end = self.ends.iter().find(|end| end.status == status)?;
        let message = (end.write)(state).and_then(check_deliverable);
        Some(message.map_err(|why| format!("cannot build the end event {}: {why}", end.event.name)))
    }
}

impl<S> Transition<'_, S> {
    /// Reaches a final status, unless its event cannot be built: others may depend on it, so an operator decides.
    pub fn end(&mut self, status: Status, what: EntryKind) {
        // it ends before its start, and its event may need the state's defaults
        if let (None, Some(prepare)) = (self.last_stage_reached(), &self.saga.validator) {
            let _ = prepare(&mut self.instance.state);
        }
        let heading = self.instance.heading;
        let is_skipped = self.instance.legs.iter().any(|leg| leg.id.step == END && !leg.is_open(heading));
        self.remove_end_leg();
        let built =
            [self.saga.build_end(status, &self.instance.state), self.saga.build_end_call(status, self.instance)];
        for reason in built.into_iter().flatten().filter_map(Result::err) {
            if !is_skipped && status != Status::Abandoned {
                let at = self.add_leg(LegId::of(END), StepState::Asked);
                self.fail_unsent(at, heading, reason.clone());
                return self.set_stuck(format!("{END}: {reason}"));
            }
            self.log_saga(EntryKind::Unfit, Some(format!("nothing is published: {reason}")));
        }
        self.instance.status = status;
        self.decision.ended = Some(status);
        if status == Status::Completed {
            self.instance.reason = None;
        }
        self.resolve_kept_signals();
        self.log_saga(what, self.instance.reason.clone());
    }

    /// It is always the last leg, so the indexes of the others stay valid.
    pub fn remove_end_leg(&mut self) {
        self.instance.legs.retain(|leg| leg.id.step != END);
    }
}
