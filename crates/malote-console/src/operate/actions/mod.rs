//! The mechanism behind every repair action of the command, the pages and the API.
//!
//! ```text
//!   Request ─▶ preview: count, fix the upper bound ─▶ run: read a page, apply it, report progress ─▶ Report
//!                                                      ▲                                              │
//!                                                      └────────── continuation, if rows remain ──────┘
//! ```
//!
//! Each batch commits with its audit entries, so a run may end after any batch. Callers check [`Action::needs`].

mod action;
mod apply;
mod background;
mod continuation;
mod preview;
mod report;
mod request;
mod run;
mod saga_commands;
mod sample;
mod select;
mod signal;
mod upgrade;

pub use action::Action;
pub use background::{Busy, RunStatus, Runs};
pub use continuation::Continuation;
pub use preview::{Preview, preview};
pub use report::{Item, Refusal, Report, RunState};
pub use request::{Id, Request, Selection};
pub use run::{Finished, Options, run};
pub use sample::Sample;
pub use select::existing;
pub(crate) use select::{matches_saga, selects_any};
