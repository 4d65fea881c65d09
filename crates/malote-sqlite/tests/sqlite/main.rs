//! One program, for each further one takes as long to build as all of this. Beside this folder stands what needs a process
//! for itself.
#![allow(missing_docs)]

mod common;

mod current_schema;
mod embedded;
mod fsync;
mod inspect;
mod migrating;
mod outbox;
mod parking;
mod poll_cache;
mod sagas;
mod statements;
mod store;
mod transactions;
mod transport;
mod tx_guard;
mod wal;
