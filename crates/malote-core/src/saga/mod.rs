//! Sagas: business transactions across services, as data and one pure function.
//!
//! Each service commits its own part, so there is nothing to roll back: completed steps are undone by compensations,
//! and what cannot be undone is finished or escalated to an operator. A [`Saga`] defines the steps, and an [`Instance`]
//! is one run of it. [`Saga::advance`] turns each input into a [`Decision`]: the commands, timers and history entries
//! that the coordinator then writes.
//!
//! ```text
//!               Done                 Done
//!  reserve ───────────▶ charge ───────────▶ … ───▶ completed
//!     ▲                    │ refused: undo what came before
//!     │ undo               │ silent: nobody knows, so undo this one too
//!     │                    ▼
//!  compensated ◀── release ◀── void        after the pivot: forward only, or stuck until a person acts
//! ```

// A saga decides in `advance.rs`, which applies an input (`input.rs`) and lets `next_steps.rs` choose what follows.
// Both write to a `Transition` (`working_state.rs`), which collects the `Decision` (`output.rs`).
// Around it, a coordinator decodes a message (`incoming.rs`), checks it (`restore`), and seals the result (`turn.rs`).

mod acts;
mod address;
mod advance;
mod allowed_acts;
mod check;
mod command;
pub(crate) mod deferred_reply;
mod definition;
#[allow(missing_docs, reason = "it is not public API")]
pub(crate) mod document;
mod draw;
mod ending;
mod erased;
mod exchange;
mod faults;
mod fields;
pub(crate) mod functions;
pub(crate) mod history;
pub(crate) mod incoming;
mod input;
mod instance;
mod key;
pub(crate) mod lane;
pub(crate) mod messages;
mod next_steps;
mod operation;
mod outline;
mod output;
pub(crate) mod proofs;
pub(crate) mod restore;
mod routes;
mod rows;
mod signals;
mod step;
pub(crate) mod timers;
pub(crate) mod turn;
mod wait;
mod working_state;

pub use crate::store::SagaStore;
pub use address::{Address, BadAddress, DEFINITION, Disposition, INSTANCE, OPERATION, Presence, UNDOES, VERSION};
pub use check::{BadDefinition, DefinitionError};
pub use command::{Answer, Command, CommandType, Never};
pub use definition::{Group, Saga};
pub use erased::ErasedSaga;
pub use input::{Input, Reply, SagaAction};
pub use instance::{Answered, Instance, Leg, Sent, Status, StepRequest, StepState, Stored, UnreadableState};
pub use key::id_for_key;
pub use operation::{Direction, LegId, NoOperation, OperationId};
pub use outline::{Outline, StepKind, StepOutline, UndoOutline};
pub use output::{Decision, Entry, EntryKind, IgnoredReason, Send, Timer, Verdict, timer_id};
pub use rows::{
    ActionOutcome, Loaded, LogRow, OpenAction, OperationState, RequestedAction, SagaChange, SagaCount, SagaFilter,
    SagaRow, SagaVersion,
};
pub use step::{Compensation, PerPart, Step, Whole, compensation, compensation_each, each, step};
pub use wait::{Sleep, Wait, sleep, wait_for};

// for definitions that are built at run time
use exchange::Exchange;
use step::{StepDef, Undo};

// their former names; see `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use self::{
    DefinitionError as Mistake, Disposition as Reception, EntryKind as What, ErasedSaga as Machine,
    IgnoredReason as Idle, OperationState as Recalled, Presence as Row, SagaAction as Deed,
};

/// The former name of [`RequestedAction`].
#[deprecated(note = "is called `RequestedAction`")]
#[doc(hidden)]
pub type AskedDeed = RequestedAction;
/// The former name of [`OpenAction`].
#[deprecated(note = "is called `OpenAction`")]
#[doc(hidden)]
pub type OpenDeed = OpenAction;
/// The former name of [`ActionOutcome`].
#[deprecated(note = "is called `ActionOutcome`")]
#[doc(hidden)]
pub type DeedOutcome = ActionOutcome;
/// The former name of [`StepRequest`].
#[deprecated(note = "is called `StepRequest`")]
#[doc(hidden)]
pub type Asking = StepRequest;
