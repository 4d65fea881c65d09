//! `malote pause --type`, `malote resume --type` and `malote consumer limit`.

use crate::common::*;
use malote::{Clock as _, SystemClock, inspect::ConsumerProcess};
use serde_json::json;

on_each_store!(a_pause_and_a_limit_are_audited_and_end_separately, a_process_of_an_earlier_release_is_reported,);

const MOVED: &str = "books --type moved.v1 --actor ana --reason repair --yes";

async fn a_pause_and_a_limit_are_audited_and_end_separately<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let types = ["moved.v1", "closed.v1", "audit.*=audit", "malote.saga.given-up.v1"].map(String::from);
    ledger.store.note_release("books", &types).await.expect("noted");
    for command in ["pause", "resume", "consumer limit --rate 1/s"] {
        cli.complains(3, &format!("{command} boks --type moved.v1 --dry-run"), &["available: books"]);
        cli.complains(3, &format!("{command} --type moved --dry-run"), &["available: closed.v1, moved.v1\n"]);
        cli.complains(2, &format!("{command} --type audit.* --dry-run"), &["not a pattern"]);
        cli.ends(0, &format!("{command} --type audit.login --force --dry-run"));
    }
    for options in ["", "--rate 0/s", "--concurrency 0", "--remove --rate 1/s"] {
        cli.ends(2, &format!("consumer limit {MOVED} {options}"));
    }
    for (command, result, remaining) in [
        ("pause --dry-run", "would be paused", ""),
        ("pause", "paused", ""),
        ("pause", "is already paused", ""),
        ("consumer limit --rate 600/min --concurrency 2", "limited to 600/min and 2 at once", "paused"),
        ("consumer limit --rate 600/min", "limited to 600/min", "paused"),
        ("consumer limit --rate 600/min", "is already limited to 600/min", "paused"),
        ("resume", "resumed", "limited to 600/min"),
        ("consumer limit --remove", "no longer limited", ""),
        ("consumer limit --remove", "is not limited", ""),
    ] {
        let (out, err) = cli.ends(0, &format!("{command} {MOVED}"));
        assert_eq!(out, format!("moved.v1 of consumer books {result}\n"));
        assert_eq!(err.trim_start_matches("note: moved.v1 is still ").trim(), remaining);
    }
    assert_eq!(column(&cli.json("audit --actor ana"), "act"), ["limit", "resume", "limit", "limit", "pause"]);
}

async fn a_process_of_an_earlier_release_is_reported<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    ledger.store.note_release("books", &["moved.v1".into()]).await.expect("noted");
    let seen = SystemClock.now() + std::time::Duration::from_secs(3600);
    let old = ConsumerProcess { host: "app-1".into(), pid: 7, seen }.setting();
    ledger.store.keep_settings(ConsumerProcess::PREFIX, &[old]).await.expect("kept");
    let (out, err) = cli.ends(0, &format!("pause {MOVED} --json"));
    assert!(err.contains("process 7 on app-1 runs an earlier release, and ignores the pause"), "{err}");
    assert_eq!(out.parse::<serde_json::Value>().expect("JSON")["ignored_by"], json!([{"host": "app-1", "pid": 7}]));
    cli.prints(0, "status", &["moved.v1", "paused", "app-1"]);
}
