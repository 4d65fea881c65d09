//! Type-erased sagas, so that one coordinator can hold several definitions and versions.

use crate::{
    event::{Contracts, EventType, Message, Route},
    saga::{Decision, Input, Instance, Outline, Saga, Status, Stored, UnreadableState},
};
use serde::{Serialize, de::DeserializeOwned};
use uuid::Uuid;

/// A [`Saga`] with the type of its state erased. It works on [`Stored`] instances.
pub trait ErasedSaga: Send + Sync + 'static {
    /// The definition as data: name, version, steps.
    fn outline(&self) -> Outline;
    /// See [`Saga::contracts`].
    fn contracts(&self) -> Contracts {
        Contracts::default()
    }
    /// See [`Saga::check`].
    fn check(&self) -> Result<(), crate::saga::BadDefinition>;
    /// See [`Saga::begin`]; `state` is JSON text.
    fn begin_stored(&self, id: Uuid, state: String) -> Result<Stored, UnreadableState>;
    /// See [`Saga::advance`]. An instance whose state cannot be read is left as it is.
    fn advance_stored(&self, instance: &mut Stored, input: Input) -> Result<Decision, UnreadableState>;
    /// Checks that this definition can continue a stored instance. Useful before a deployment.
    fn can_take(&self, instance: &Stored) -> Result<(), String>;
    /// See [`Saga::routes`].
    fn routes(&self) -> Vec<Route> {
        self.outline().routes()
    }
    /// The types of the events declared with [`Saga::on_end`].
    fn end_events(&self) -> Vec<EventType> {
        Vec::new()
    }
    /// See [`Saga::end_message`]. Fails if the state cannot be read.
    fn end_event(&self, _instance: &Stored) -> Result<Option<Message>, String> {
        Ok(None)
    }
    /// The event that calls the end function of an instance that has just ended.
    #[doc(hidden)]
    fn end_call(&self, _instance: &Stored) -> Option<Message> {
        None
    }
    /// Whether a step is a function of the saga's own service.
    #[doc(hidden)]
    fn is_function(&self, _step: &str) -> bool {
        false
    }
    /// Whether an instance's state selects a compensation for a step.
    #[doc(hidden)]
    fn has_undo(&self, _instance: &Stored, _step: &str) -> bool {
        false
    }
}

impl<S: Serialize + DeserializeOwned + 'static> ErasedSaga for Saga<S> {
    fn outline(&self) -> Outline {
        Saga::outline(self)
    }

    fn contracts(&self) -> Contracts {
        Saga::contracts(self)
    }

    fn is_function(&self, step: &str) -> bool {
        self.find(step).is_some_and(|(_, step)| step.forward.is_function)
    }

    fn has_undo(&self, instance: &Stored, step: &str) -> bool {
        let Ok(state) = serde_json::from_str(&instance.state) else { return false };
        self.find(step).is_some_and(|(_, step)| step.has_undo(&state, instance.on_request))
    }

    fn check(&self) -> Result<(), crate::saga::BadDefinition> {
        Saga::check(self)
    }

    fn begin_stored(&self, id: Uuid, state: String) -> Result<Stored, UnreadableState> {
        let stored = serde_json::from_str(&state).and_then(|state| self.begin(id, state).into_stored());
        stored.map_err(|error| self.unreadable(id, &error))
    }

    fn advance_stored(&self, instance: &mut Stored, input: Input) -> Result<Decision, UnreadableState> {
        let mut open: Instance<S> = instance.clone().into_typed()?;
        let decision = self.advance(&mut open, input);
        let id = open.id;
        *instance = open.into_stored().map_err(|error| self.unreadable(id, &error))?;
        Ok(decision)
    }

    fn can_take(&self, instance: &Stored) -> Result<(), String> {
        self.fits(instance)?;
        let state: Result<S, _> = serde_json::from_str(&instance.state);
        state.map(drop).map_err(|error| self.unreadable(instance.id, &error).to_string())
    }

    fn routes(&self) -> Vec<Route> {
        Saga::routes(self)
    }

    fn end_events(&self) -> Vec<EventType> {
        let types: std::collections::BTreeSet<_> =
            Status::ALL.into_iter().flat_map(|status| self.end_types(status)).collect();
        types.into_iter().collect()
    }

    fn end_call(&self, instance: &Stored) -> Option<Message> {
        self.end_call.as_ref()?;
        self.build_end_call(instance.status, &instance.clone().into_typed().ok()?)?.ok()
    }

    fn end_event(&self, instance: &Stored) -> Result<Option<Message>, String> {
        if self.ends.iter().all(|end| end.status != instance.status) {
            return Ok(None);
        }
        let typed: Instance<S> = instance.clone().into_typed().map_err(|error| error.to_string())?;
        Ok(self.end_message(&typed))
    }
}

impl<S> Saga<S> {
    fn unreadable(&self, saga: Uuid, error: &serde_json::Error) -> UnreadableState {
        UnreadableState {
            saga,
            definition: self.name.clone(),
            version: self.version,
            why: crate::event::json_error(error),
        }
    }
}
