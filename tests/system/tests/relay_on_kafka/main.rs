//! The runtime on servers that `make test` does not have: Kafka, and a PostgreSQL standby.
#![allow(missing_docs)]

#[path = "../../../../crates/malote/tests/common/mod.rs"]
mod common;

mod failover;
mod own_broker;
mod standby;
mod topics;
