//! What a released version left in its stores is opened whole by this one, and brought to its end; and its processes run on
//! beside this one's.
//!
//! `write.rs` made the folders beside it, each in the source of its version: see `README.md`.
#![allow(missing_docs)]

extern crate fixtures as common;

mod dump;
mod fill;
mod function_sagas;
mod functions;
mod open;
mod placements;
mod recovery;
mod release;
mod requests;
mod rolling_upgrade;
mod schema;
mod service;
mod sidecar;
mod statements;
mod under_traffic;
mod write;
