//! `--watch`.

use crate::common::*;
use serde_json::{Deserializer, Value};
use std::{
    fs,
    io::{BufRead as _, BufReader},
    process::{Child, Command, Stdio},
    sync::mpsc,
    thread,
};

/// Starts a command that refreshes ten times a second, and reads the documents that it prints.
fn watching(cli: &Cli, line: &str) -> (Child, impl Iterator<Item = Value> + use<>) {
    let mut child =
        cli.command(&format!("{line} --json --watch=100ms")).stdout(Stdio::piped()).spawn().expect("starts");
    let documents = Deserializer::from_reader(child.stdout.take().expect("piped")).into_iter();
    (child, documents.map(|document| document.expect("JSON")))
}

#[tokio::test]
async fn without_a_terminal_documents_follow_each_other_until_the_reader_leaves() {
    let (cli, ledger) = on_sqlite().await;
    let (mut watching, mut documents) = watching(&cli, "outbox");
    let mut next = || documents.next().expect("there is another");
    assert_eq!(rows(&next()), 0);
    ledger.publish(&[moved("k", 1)]).await;
    while rows(&next()) == 0 {}
    drop(documents);
    assert!(watching.wait().expect("ends").success(), "a reader that has left has seen enough");
}

#[test]
fn whoever_ends_it_has_seen_enough() {
    let cli = Cli::on_file();
    let (mut watching, mut documents) = watching(&cli, "status");
    documents.next().expect("there is one");
    let ended = Command::new("kill").args(["-s", "INT", &watching.id().to_string()]).status().expect("starts");
    assert!(ended.success() && watching.wait().expect("ends").success());
}

#[test]
fn what_cannot_be_looked_at_is_not_watched() {
    let cli = Cli::new(&[]);
    cli.ends(2, "status --watch --store x://y");
    cli.complains(2, "status --watch=soon", &["an age such as"]);
}

/// What the end of a terminal tells its processes may be kept from them, as by `nohup`.
#[test]
fn nobody_watches_when_the_terminal_is_gone() {
    let cli = Cli::on_file();
    // whoever reads it waits until something is written
    let ended = cli.path("ended");
    assert!(Command::new("mkfifo").arg(&ended).status().expect("starts").success());
    let line = "trap '' HUP; timeout 60 malote status --watch=100ms; echo $? > ended";
    let mut terminal = cli.program("script");
    terminal.args(["--quiet", "--command", line, "/dev/null"]);
    let mut terminal = terminal.stdin(Stdio::null()).stdout(Stdio::piped()).spawn().expect("starts");
    let mut seen = BufReader::new(terminal.stdout.take().expect("piped")).lines();
    assert!(seen.any(|line| line.expect("text").contains("Nothing needs attention")));
    terminal.kill().and_then(|()| terminal.wait()).expect("ended");
    let (told, code) = mpsc::channel();
    thread::spawn(move || told.send(fs::read_to_string(ended)));
    let code = code.recv_timeout(2 * LONG).expect("it goes on without its terminal");
    assert_eq!(code.expect("read"), "0\n");
}
