//! `docs/relay.md`, typed as it stands: from an empty server to a consumer.

use crate::common::root;
use malote_testkit::servers;
use std::{fs, os::unix::fs::PermissionsExt as _, path::Path, process::Command};

/// What the page leaves to the reader's eyes.
const LOOKS: &str = r#"
until_it_is() {
    for _ in $(seq 1200); do
        is=$(psql "$1" -Atc "$2")
        [ "$is" != "$3" ] || return 0
        sleep 0.05
    done
    echo "$2: $is, not $3"
    exit 1
}
until_it_is $FRAUD 'SELECT * FROM checked' '6f1c1bd2-0c55-4f0e-9d0f-2f4f0a3f7a11|1500'
until_it_is $SHOP 'SELECT count(*) FROM outbox WHERE published_at IS NULL' 0
until_it_is $SHOP 'SELECT count(*) FROM messages WHERE NOT sent' 0
"#;

fn page() -> String {
    fs::read_to_string(root().join("docs/relay.md")).expect("readable")
}

/// The page's blocks of a language.
fn blocks(page: &str, language: &str) -> Vec<String> {
    let begins = format!("```{language}\n");
    page.split(&begins).skip(1).map(|rest| rest.split_once("```").expect("an end").0.to_owned()).collect()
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
    let (folder, malote) = (tempfile::tempdir().expect("a folder"), Path::new(env!("CARGO_BIN_EXE_malote")));
    let example = malote.parent().expect("a folder").join("examples/fraud");
    instead(folder.path(), "malote", &format!("exec {} \"$@\"", malote.display()));
    // both were compiled with this test
    instead(folder.path(), "cargo", &format!("[ $1 = install ] || exec {}", example.display()));
    let typed = blocks(&page(), "sh").join("\n");
    let typed = typed.replace("postgres://postgres@localhost:5432", postgres.at().base());
    let typed = typed.replace("localhost:9092", kafka.bootstrap()).replace("127.0.0.1:9465", "127.0.0.1:0");
    let script = format!("set -euo pipefail\ntrap 'kill $(jobs -p)' EXIT\n{typed}\n{LOOKS}");
    let path = format!("{}:{}", folder.path().display(), std::env::var("PATH").expect("set"));
    let mut bash = Command::new("bash");
    bash.args(["-c", &script]).current_dir(folder.path()).env("PATH", path).env("MALOTE_HTTP", "127.0.0.1:0");
    let output = bash.output().expect("starts");
    let said = [output.stdout, output.stderr].map(|said| String::from_utf8_lossy(&said).into_owned()).join("\n");
    assert!(output.status.success(), "{said}");
}

#[test]
fn the_page_shows_the_consumer_as_it_is() {
    let example = include_str!("../../examples/fraud.rs");
    let shown = blocks(&page(), "rust").concat();
    assert!(
        !shown.is_empty() && example.ends_with(&shown),
        "docs/relay.md shows another program than examples/fraud.rs"
    );
}
