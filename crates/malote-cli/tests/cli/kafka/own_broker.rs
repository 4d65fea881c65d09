//! `docs/relay.md`, typed as it stands: from an empty server to a consumer.
//!
//! The page names its topics and groups, so it cannot share a broker.

use crate::common::{Cli, root};
use malote_testkit::{servers, wait::blocking::wait_until};
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::Path,
    process::{Child, Stdio},
};

/// The shell that types the page. It stops its background jobs and ends when its input is closed.
struct Shell(Child);

impl Drop for Shell {
    fn drop(&mut self) {
        // closes the input first
        let _ = self.0.wait();
    }
}

/// The page's shell commands.
fn commands() -> String {
    let page = fs::read_to_string(root().join("docs/relay.md")).expect("readable");
    page.split("```sh\n").skip(1).map(|rest| rest.split_once("```").expect("an end").0).collect()
}

/// A program of this name that does this instead.
fn instead(folder: &Path, name: &str, script: &str) {
    let path = folder.join(name);
    fs::write(&path, format!("#!/bin/sh\n{script}\n")).expect("written");
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("set");
}

#[test]
fn the_page_leads_from_an_empty_server_to_a_consumer() {
    let (Some(postgres), Some(kafka)) = (servers::Postgres::start_or_skip(), servers::Kafka::start_or_skip()) else {
        return;
    };
    let cli = Cli::new(&[]).env("MALOTE_HTTP", "127.0.0.1:0");
    // the command and the example are built already
    let example = system_tests::program("examples/fraud");
    instead(cli.folder(), "cargo", &format!("[ $1 = install ] || exec '{}'", example.display()));
    let typed = commands().replace("postgres://postgres@localhost:5432", postgres.at().base());
    let typed = typed.replace("localhost:9092", kafka.bootstrap()).replace("127.0.0.1:9465", "127.0.0.1:0");
    let script =
        format!("set -euo pipefail\nPATH=$PWD:$PATH\ntrap 'kill $(jobs -p); wait' EXIT\n{typed}\nread -r _ || true");
    let mut shell = Shell(cli.program("bash").args(["-c", &script]).stdin(Stdio::piped()).spawn().expect("starts"));
    for (database, query, expected) in [
        ("fraud", "SELECT * FROM checked", "6f1c1bd2-0c55-4f0e-9d0f-2f4f0a3f7a11|1500"),
        ("shop", "SELECT count(*) FROM outbox WHERE published_at IS NULL", "0"),
        ("shop", "SELECT count(*) FROM messages WHERE sent", "1"),
    ] {
        let read = || {
            assert_eq!(shell.0.try_wait().expect("asked"), None, "a command of the page has failed");
            // fails until the page has made the table
            postgres.psql(database, query).unwrap_or_else(|error| error.to_string())
        };
        wait_until(&format!("{query} is {expected}"), read, |found| found.trim() == expected);
    }
    assert!(shell.0.wait().expect("ends").success());
}
