//! The PostgreSQL store behind PgBouncer, and through failovers.
#![allow(missing_docs)]

#[allow(dead_code, reason = "shared with the store's own tests")]
#[path = "../../../../crates/malote-postgres/tests/postgres/common/mod.rs"]
mod common;

mod failover;
mod pooled;
