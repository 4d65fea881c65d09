//! The PostgreSQL store and the command behind PgBouncer, and through failovers.
#![allow(missing_docs)]

#[allow(dead_code, reason = "shared with the store's own tests")]
#[path = "../../../../crates/malote-postgres/tests/postgres/common/mod.rs"]
mod common;

#[allow(dead_code, reason = "shared with the command's own tests")]
#[path = "../../../../crates/malote-cli/tests/cli/common/cli.rs"]
mod cli;

mod command;
mod failover;
mod pooled;
mod pooled_log;

/// The program under test.
fn malote_path() -> std::path::PathBuf {
    system_tests::program("malote")
}
