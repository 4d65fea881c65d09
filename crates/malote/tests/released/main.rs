//! What a released version left in its stores is opened whole by this one, and brought to its end; and its processes run on
//! beside this one's.
//!
//! `write.rs` made the texts beside it, run in the source of the version that they are of, for it uses nothing that came
//! later: see `README.md`.
#![allow(missing_docs)]

#[path = "../common/mod.rs"]
mod common;

mod open;
mod rolling_upgrade;
mod service;
#[expect(deprecated, reason = "it also compiles against the released versions")]
mod write;
