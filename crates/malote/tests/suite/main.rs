//! One program, for each further one takes as long to build as all of this. Beside this folder stands what needs a process
//! for itself.
#![allow(missing_docs)]

#[path = "../common/mod.rs"]
#[macro_use]
mod common;

mod adopted;
mod bad_keys;
mod batches;
mod busy;
mod claim;
mod consumer;
mod crashes;
mod edge;
mod effects;
mod flows;
mod frozen;
mod identity;
mod janitor;
mod lanes;
mod late_failures;
mod map;
mod offsets;
mod outage;
mod parallel;
mod readiness;
mod receiving;
mod relay;
mod relay_faults;
mod relay_gaps;
mod releases;
mod retries;
mod sagas;
mod savepoints;
mod slow_handlers;
mod small_stacks;
