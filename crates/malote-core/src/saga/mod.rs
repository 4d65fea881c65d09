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

// `machine` advances an `instance` by its `definition`. Around that, `coordinator` decodes the input and seals the result, and
// `restore` checks the input first. `document` compiles JSON to a definition, and `outline` describes one as data.

pub(crate) mod coordinator;
mod definition;
#[allow(missing_docs, reason = "it is not public API")]
pub(crate) mod document;
pub(crate) mod instance;
pub(crate) mod machine;
mod outline;
pub(crate) mod protocol;
pub(crate) mod restore;

pub use crate::store::SagaStore;
pub use definition::check::{BadDefinition, DefinitionError};
pub use definition::command::{Answer, Command, CommandType, Never};
pub use definition::erased::ErasedSaga;
pub use definition::step::{Compensation, PerPart, Step, Whole, compensation, compensation_each, each, step};
pub use definition::wait::{Sleep, Wait, sleep, wait_for};
pub use definition::{Group, Saga};
pub use instance::key::id_for_key;
pub use instance::rows::{
    ActionOutcome, Loaded, LogRow, OpenAction, OperationState, RequestedAction, SagaChange, SagaCount, SagaFilter,
    SagaRow, SagaVersion,
};
pub use instance::{Answered, Instance, Leg, Sent, Status, StepRequest, StepState, Stored, UnreadableState};
pub use machine::input::{Input, Reply, SagaAction};
pub use machine::output::{Decision, Entry, EntryKind, IgnoredReason, Send, Timer, Verdict, timer_id};
pub use outline::{Outline, StepKind, StepOutline, UndoOutline};
pub use protocol::address::{
    Address, BadAddress, DEFINITION, Disposition, INSTANCE, OPERATION, Presence, UNDOES, VERSION,
};
pub use protocol::operation::{Direction, LegId, NoOperation, OperationId};

// for definitions that are built at run time
use definition::exchange::Exchange;
use definition::step::{StepDef, Undo};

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
