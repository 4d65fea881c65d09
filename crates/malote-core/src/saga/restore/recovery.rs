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
        /// Whether it is one of the service's commands to itself, which name an operation as its replies do.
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
    /// A lost cancellation, which is the last of those inputs, has been applied.
    Cancelled,
}

/// A fact that costs a statement.
#[derive(Debug)]
pub enum Fact {
    /// What the history has of an operation that has now succeeded.
    EarlierSuccess {
        /// The operation.
        operation: Box<OperationId>,
        /// The identity of the reply.
        reply: Identity,
        /// How the history's entry of such a reply begins if it came too early for its leg. `None` if its type answers
        /// other commands too.
        early_prefix: Option<String>,
    },
    /// Whether any of these lanes has a parked message.
    BusyLanes(Vec<Lane>),
    /// Whether `signal_saga` has accepted a signal for this wait that may be behind its deadline. If not, it accepts no
    /// more.
    AcceptedSignal(Box<OperationId>),
    /// Whether an unproven cancellation is neither applied nor discarded.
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
    /// This input takes its place, as [`Stage::Accepted`].
    Replace(Input),
    /// This input had preceded it before a restore, and goes to the state machine first.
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
    /// Only the saga's tombstone is left.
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
    /// Lets this end event pass the inbox, although an operator has discarded the lost saga's, which had its ID.
    ReopenEnd(uuid::Uuid),
}
