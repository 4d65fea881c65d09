//! The applications of `examples/polyglot`, and their sidecars.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

/// The services that it has in other languages.
pub const SERVICES: &[&str] = &["payment", "fraud", "ledger", "notification", "shipping"];

/// The role of a service's sidecar is its name with this suffix.
pub const SIDECAR: &str = "-sidecar";

/// The variable with the secret that an application shares with its sidecar.
pub(crate) const SECRET: (&str, &str) = ("MALOTE_WEBHOOK_SECRETS", "whsec_b25seSBmb3IgdGhlIHN5c3RlbSB0ZXN0cyBoZXJl");

/// The example's folder, whose `malote.toml` has the sidecars' types.
pub(crate) fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/polyglot")
}

/// The target folder of the running test.
fn target() -> PathBuf {
    std::env::current_exe().expect("the test's own path").ancestors().nth(3).expect("a target folder").to_owned()
}

/// The Python for which `make test-system` has installed packages.
pub fn python() -> Command {
    Command::new(target().join("polyglot/venv/bin/python"))
}

pub(crate) fn application(service: &str, database: &str, address: &str) -> Command {
    let mut command = Command::new(folder().join("start"));
    let port = address.rsplit(':').next().expect("a port");
    command.arg(service).env("DATABASE_URL", database).env("PORT", port);
    command.env("CARGO_TARGET_DIR", target()).envs([SECRET]);
    command
}
