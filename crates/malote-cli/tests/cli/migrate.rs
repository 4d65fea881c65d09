//! `malote migrate`, on both stores.

use crate::common::*;
use std::fs;

#[test]
fn it_makes_the_tables_of_a_file_and_may_be_repeated() {
    let cli = Cli::new(&[]);
    let (_, err) = cli.ends(2, "status --store ledger.db");
    assert!(err.contains("no such file (relative to ") && !cli.path("ledger.db").exists(), "{err}");
    let steps = fs::read_dir(root().join("crates/malote-sqlite/sql/migrations")).expect("there").count();
    let taken = format!("{steps} migrations applied");
    for (store, taken) in
        [("ledger.db", format!(", {taken}")), ("sqlite:ledger.db", "".into()), ("ledger.db", "".into())]
    {
        let out = cli.text(&format!("migrate --store {store}"));
        assert_eq!(out, format!("ledger: malote's tables are up to date{taken}\n"));
    }
    // what was changed was changed once
    let acts = cli.json("audit --store ledger.db");
    assert!(rows(&acts) == 1 && acts[0]["act"] == "migrate" && acts[0]["outcome"] == *taken, "{acts:?}");
    let file = fs::read(cli.path("ledger.db")).expect("readable");
    assert!(file.windows(13).any(|bytes| bytes == b"malote_outbox"));
}

#[test]
fn it_makes_the_tables_of_a_database() {
    let Some(url) = malote_testkit::servers::fresh_database("cli") else { return };
    let cli = Cli::new(&[]).env("MALOTE_STORE", url);
    let both = [0; 2].map(|_| cli.command("migrate").spawn().expect("starts"));
    for mut one in both {
        assert!(one.wait().expect("ends").success());
    }
    cli.ends(0, "migrate");
}

#[test]
fn it_says_what_is_wrong_without_the_password() {
    let cli = Cli::new(&[("text.db", "this is no database, whatever its name says, and long enough to be looked at")]);
    let closed = ClosedPort::new();
    for (store, expected) in [
        ("mysql://u:canary@ADDRESS/d", "postgres://"),
        ("postgres://u:canary@[/d", "postgres://user:password@host"),
        ("postgres://u:canary@ADDRESS/d", "connecting to PostgreSQL"),
        ("no/such/folder/x.db", "no/such/folder/x.db"),
        ("text.db", "text.db"),
    ] {
        cli.rejects(&format!("migrate --store {}", closed.fill(store)), expected);
    }
}
