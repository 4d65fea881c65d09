//! The state machine. `advance.rs` applies an input (`input.rs`), and lets `next_steps.rs` choose what follows. Both write to a
//! `Transition` (`working_state.rs`), which collects the `Decision` (`output.rs`).

pub(crate) mod acts;
pub(crate) mod advance;
pub(crate) mod ending;
mod failed_undos;
pub(crate) mod faults;
pub(crate) mod input;
mod late_results;
pub(crate) mod loops;
mod next_steps;
pub(crate) mod output;
pub(crate) mod signals;
pub(crate) mod timers;
pub(crate) mod upgrade_request;
pub(crate) mod working_state;
