//! `malote prune` compares the age of rows that detect duplicates with the transport's retention.

use crate::common::*;
use malote_testkit::servers;

const INBOX: &str = "prune inbox --reason tidy --yes --older-than";

#[test]
fn an_age_within_the_logs_retention_gets_a_warning() {
    let Some(url) = servers::fresh_database("log") else { return };
    let cli = Cli::on_file().env("MALOTE_TRANSPORT", url).env("MALOTE_STRICT_MODE", "true");
    cli.ends(0, "log migrate");
    assert_eq!(cli.ends(0, &format!("{INBOX} 15d")).1, "");

    cli.ends(0, "log retention 30d");
    let warning = ["warning", "up to 45 days", "--older-than 47d"];
    for age in ["15d", "46d"] {
        cli.complains(0, &format!("{INBOX} {age}"), &warning);
    }
    for what in ["operations", "tombstones"] {
        cli.complains(0, &format!("prune {what} --older-than 15d --dry-run"), &warning);
    }
    for line in
        [&format!("{INBOX} 47d"), &format!("{INBOX} 15d --force-recent"), "prune dead --older-than 1d --dry-run"]
    {
        assert_eq!(cli.ends(0, line).1, "", "{line}");
    }
}

#[test]
fn a_retention_that_cannot_be_read_is_reported_and_stops_nothing() {
    let (cli, closed) = (Cli::on_file(), ClosedPort::new());
    for (transport, why) in [
        ("", "set --transport"),
        ("embedded:log.db", "the service's code"),
        ("amqp://u:canary@ADDRESS", "expected postgres://"),
        ("postgres://u:canary@ADDRESS/log", "refused"),
        ("kafka://ADDRESS", "no declaration names the topics of a"),
    ] {
        let (out, err) = cli.env("MALOTE_TRANSPORT", closed.fill(transport)).ends(0, &format!("{INBOX} 15d"));
        assert!(err.contains("retention was not checked") && err.contains(why) && !err.contains("canary"), "{err}");
        assert_eq!(out, "no rows removed\n");
    }
    assert!(!cli.path("log.db").exists());
}
