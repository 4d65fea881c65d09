//! The `malote` command with Kafka, and its API with schemathesis.
#![allow(missing_docs)]

#[path = "../../../../crates/malote-cli/tests/cli/common/mod.rs"]
mod common;

mod api;
mod consumer;
mod doctor;
mod own_broker;
mod relay_run;

/// The program under test.
fn malote_path() -> std::path::PathBuf {
    system_tests::program("malote")
}
