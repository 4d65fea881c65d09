//! Sagas after a restore of the coordinator, the log or a participant (docs/design/restores.md).
//!
//! Suppose that an order is paid, and its coordinator's database is then restored to a time before the payment. The
//! coordinator reads its messages again, each topic at its own pace, so the payment's deadline may now precede its
//! reply and cancel a paid order. [`recover`] therefore stands before the state machine, and decides whether an input
//! may reach it. It has no I/O: the runtime loads the facts and applies the result.
//!
//! ```text
//!   instance, Provenance ─┐            ┌─▶ advance, wait, hold, replace or reject; reports and records
//!   Facts ────────────────┼─▶ recover ─┤
//!   Trigger ──────────────┘            └─▶ a further Fact to load, never on the ordinary path
//! ```
//!
//! `tests/restore` runs it against a model that restores at every point of a history.
//!
//! An instance's [`Provenance`] is what the store knows of its start, and of sagas with its ID that a restore has lost.

mod actions;
mod cancellation;
mod catch_up;
mod deadlines;
mod decisions;
mod divergence;
mod hold;
mod late_success;
mod losses;
mod lost_ends;
mod origins;
mod progress;
mod provenance;
mod recover;
mod recovery;
mod repeats;
mod rivals;
#[cfg(test)]
mod spellings;
mod waits;

pub use decisions::Decided;
pub use hold::{Hold, ORIGIN_STEP};
pub use losses::Losses;
pub use lost_ends::{EndedSaga, LostEnd};
pub(in crate::saga) use origins::hash;
pub use origins::{ORIGIN, Origin, Relation};
pub use provenance::{LostInput, Provenance};
pub use recover::recover;
pub use recovery::{EarlierSuccess, Effect, Fact, Facts, Ignored, Next, Recovery, Stage, Trigger};
pub use repeats::{FIRST, Fingerprint, Refusal, Repeat};
pub use waits::{Wait, back_off};
