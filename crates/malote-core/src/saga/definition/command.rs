//! Commands: a saga's requests to a service, each with a success and a refusal type.

use crate::event::{Contracts, Event, EventType, Received};
use serde::{Deserialize, Serialize};
use std::fmt;

/// A request to one service, with its answers.
///
/// A command is an event that is addressed to one service, by its topic. All commands to a service share that topic,
/// so that a compensation never overtakes the command that it undoes.
pub trait Command: Event {
    /// The answer on success.
    type Done: Event;
    /// The answer on a final refusal; its `Display` gives the reason to operators. [`Never`] if the command cannot be
    /// refused.
    type Refused: Event + fmt::Display;
}

/// The answer to a command: what a participant's handler returns.
pub type Answer<C> = Result<<C as Command>::Done, <C as Command>::Refused>;

/// Lets a handler take `Received<C>` to learn which operation it serves or undoes; see [`Received::address`].
impl<C: Command> Command for Received<C> {
    type Done = C::Done;
    type Refused = C::Refused;
}

/// The refusal of a command that cannot be refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Never {}

impl Event for Never {
    const TYPE: &'static str = "malote.never";
    fn key(&self) -> String {
        match *self {}
    }
}

impl fmt::Display for Never {
    fn fmt(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {}
    }
}

/// A command and its answers, by name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandType {
    /// The command.
    pub command: EventType,
    /// The answer on success.
    pub done: EventType,
    /// The answer on refusal; `None` if the command cannot be refused.
    pub refused: Option<EventType>,
}

impl CommandType {
    /// Returns the types of `C` and its answers.
    pub fn of<C: Command>() -> Self {
        let refused = EventType::of::<C::Refused>();
        Self {
            command: EventType::of::<C>(),
            done: EventType::of::<C::Done>(),
            refused: (refused.name != Never::TYPE).then_some(refused),
        }
    }

    /// The types of its answers.
    pub fn answers(&self) -> impl Iterator<Item = &EventType> {
        std::iter::once(&self.done).chain(&self.refused)
    }
}

impl Contracts {
    /// Adds the contracts of a command that the service handles, and of its replies.
    pub fn add_command<C: Command>(&mut self) {
        self.add_consumed::<C>();
        self.add::<C::Done>();
        self.add::<C::Refused>();
    }

    /// Adds the contracts of a command that the service sends, and of its replies.
    pub(crate) fn add_request<C: Command>(&mut self) {
        self.add::<C>();
        self.add_consumed::<C::Done>();
        self.add_consumed::<C::Refused>();
    }
}
