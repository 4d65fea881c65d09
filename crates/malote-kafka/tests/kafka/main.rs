//! One program, for each further one takes as long to build as all of this. Beside this folder stands what needs a process
//! for itself.
#![allow(missing_docs)]

#[path = "../common/mod.rs"]
mod common;

mod conformance;
#[cfg(any(feature = "tls", feature = "tls-vendored"))]
mod exit;
mod offsets;
mod own_broker;
mod owners;
mod partition_counts;
mod partitioners;
mod quick;
mod receiving;
mod relay;
mod sasl;
mod sending;
