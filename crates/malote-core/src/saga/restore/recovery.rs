//! The inputs and the result of [`recover`](super::recover), which checks each input before a saga may act on it.
//!
//! Suppose that the deadline of an order's charge fires. That message is the [`Trigger`]. `recover` has no I/O, so it
//! first returns the [`Fact`] that it needs: whether the charge's reply has arrived and is *parked*, that is, stored
//! for a retry. The coordinator loads that into [`Facts`] and calls again. Then [`Next`] says whether the deadline
//! applies or waits, and each [`Effect`] is a write that goes with the decision. So a statement runs only if a decision
//! needs it.
//!
//! A *lost* saga or input is one that a restore has removed from the database. An *origin* tells apart the instances
//! that have had one saga ID. A *leg* is a step or one part of a step, and a *lane* is the queue of one topic and key.
//!
//! A saga's *provenance* is what the store knows of its origin and of lost sagas with its ID. An *operation* is one
//! attempt at a leg's command or compensation. After a restore, a *scan* of the unread messages looks for lost
//! cancellations.

use super::{Hold, LostInput, Origin, Wait};
use crate::{
    delivery::{Lane, inbox::Identity},
    event::Envelope,
    finding::IncidentKind,
    port::{Columns, FromRow, Unreadable},
    saga::{
        ErasedSaga, Input, OperationId,
        coordinator::{history::Note, incoming::Incoming},
    },
};
use std::time::Duration;

/// Why the coordinator has loaded a saga.
#[derive(Clone, Copy)]
pub enum Trigger<'a> {
    /// It has inserted the instance, and would take the first step in the same transaction.
    Start,
    /// It has received a message.
    Message(&'a Incoming<'a>),
    /// It has parked a message that [may show a loss](Wait::may_show_loss). Parking has rolled back the message's
    /// writes.
    Deferral {
        /// The message.
        envelope: &'a Envelope,
        /// Whether it is a command that the service has sent to itself. Both a command and its reply name an operation,
        /// but only the reply shows that it was executed.
        is_command: bool,
    },
    /// An operator has requested an action.
    Action(&'a Input),
}

/// What the coordinator knows besides the saga's row. An `Option` that names a [`Fact`] is `None` until that is loaded.
#[derive(Default)]
pub struct Facts<'a> {
    /// The coordinator's service.
    pub service: &'a str,
    /// The versions of the message's definition that this process has.
    pub versions: Vec<u32>,
    /// The definition that can continue the instance.
    pub code: Option<&'a dyn ErasedSaga>,
    /// The time since the message was sent.
    pub age: Duration,
    /// Whether the saga was loaded after the last scan for lost cancellations.
    pub is_scanned: bool,
    /// The checks that this trigger has passed already.
    pub stage: Stage,
    /// [`Fact::EarlierSuccess`].
    pub earlier_success: Option<EarlierSuccess>,
    /// [`Fact::BusyLanes`].
    pub has_busy_lane: Option<bool>,
    /// [`Fact::AcceptedSignal`].
    pub has_accepted_signal: Option<bool>,
    /// [`Fact::OpenCancellation`].
    pub has_open_cancellation: Option<bool>,
}

/// How far a trigger has come. It is checked again after its input or its instance has changed, but no check runs
/// twice.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stage {
    /// No check has run.
    #[default]
    New,
    /// It belongs to this instance, and is not too early. Lost inputs may still precede it.
    Accepted,
    /// A cancellation that had to precede it has been applied. No other lost input can follow that.
    Cancelled,
}

/// A fact that costs a statement.
#[derive(Debug)]
pub enum Fact {
    /// Whether the saga's history shows that an operator had skipped a command, or that another service had executed
    /// it. A success that arrives now would then be a second effect.
    EarlierSuccess {
        /// The operation.
        operation: Box<OperationId>,
        /// The ID and the source of the message that has arrived now.
        reply: Identity,
        /// The text with which to find an earlier success that arrived before the saga had sent the command. The
        /// history lists such a reply as ignored, and names only its type. `None` if that type also answers other
        /// commands, so that the entry would be ambiguous.
        early_prefix: Option<String>,
    },
    /// Whether any of these lanes has a parked message.
    BusyLanes(Vec<Lane>),
    /// Whether the application has sent this wait's signal in time (`signal_saga` has accepted it), although the
    /// deadline is read first. If it has not, the statement also closes the wait to further signals.
    AcceptedSignal(Box<OperationId>),
    /// Whether a cancellation without a valid signature still awaits an operator, who redrives or discards it.
    OpenCancellation,
    /// The provenance, because the effects have changed it. The trigger continues as [`Stage::Accepted`].
    Provenance,
}

/// What a saga's history has of an operation.
#[derive(Default)]
pub struct EarlierSuccess {
    /// The source of the new reply, as the store spells it.
    pub source: String,
    /// Whether an operator has skipped its leg.
    pub is_skipped: bool,
    /// Another service that has reported its success.
    pub other_source: Option<String>,
}

impl FromRow for EarlierSuccess {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { source: String::new(), is_skipped: row.get("skipped")?, other_source: row.get("source")? })
    }
}

/// The decision about a trigger.
#[derive(Debug)]
pub struct Recovery {
    /// What to write first.
    pub effects: Vec<Effect>,
    /// What becomes of the input, or the fact that is needed to decide that.
    pub next: Result<Next, Fact>,
}

/// What becomes of an input.
#[derive(Debug)]
pub enum Next {
    /// It goes to the state machine.
    Advance,
    /// It is dropped, and the given input is checked in its place, from [`Stage::Accepted`] on.
    Replace(Input),
    /// The given input had come first before a restore, so it goes to the state machine first. The trigger is then
    /// checked again, from the given stage on.
    Precede(Input, Stage),
    /// It is tried again later.
    Wait(Wait),
    /// The saga becomes stuck until an operator chooses.
    Hold(Hold),
    /// The message becomes a dead letter, or the action is denied, for this reason.
    Reject(String),
    /// It changes nothing.
    Ignore(Ignored),
}

/// Why an input changes nothing.
#[derive(Debug)]
pub enum Ignored {
    /// It is a reply for another coordinator.
    OtherCoordinator,
    /// The saga has ended, and its instance was removed.
    Removed,
    /// For this reason, which the saga's history records.
    Noted(Note),
    /// The effects, if any, are all that it needs.
    Settled,
}

/// A write that accompanies a decision.
#[derive(Debug)]
pub enum Effect {
    /// Records an incident of this kind, with its detail.
    Report(IncidentKind, String),
    /// Stores that a restore has lost a saga with this ID, and some of its inputs.
    SaveLoss(Origin, Vec<LostInput>),
    /// Stores the origin of an instance that continues a lost one.
    SetOrigin(Origin),
    /// Sets a timer with this name and a new ID.
    Schedule(String, Duration),
    /// Lets the inbox accept the event with this ID, which announces the saga's end. The lost saga's end event had the
    /// same ID. If an operator has discarded that one, the new event would otherwise be dropped as a duplicate.
    ReopenEnd(uuid::Uuid),
}
