//! `malote identity`, and the findings that lead to it.

use crate::common::*;

const CONFIRMED: &str = "--reason test --yes";

/// Stores a registration that does not expire.
fn register(cli: &Cli, service: &str, columns: &str, values: &str) {
    let columns = format!("service, consumes, seen_at, {columns}");
    cli.sql(
        cli.store(),
        &format!("REPLACE INTO malote_registration ({columns}) VALUES ('{service}', 1, 1 << 60, {values})"),
    );
}

#[test]
fn status_prints_the_choice_and_every_action_is_audited() {
    let cli = Cli::on_file();
    cli.sql(
        cli.store(),
        r#"INSERT INTO malote_release (consumer, id, types, since, seen_at) VALUES ('mail', '1', '["a"]', 1, 1)"#,
    );
    register(&cli, "mailer", "problem, summary, earlier", "'consumer_choice', 'mailer is held back', 'mail'");
    let rename = "consumer rename mail mailer";
    assert!(cli.both(1, "status --check").contains(rename));

    cli.complains(3, &format!("consumer rename typo mailer {CONFIRMED}"), &["no consumer \"typo\""]);
    cli.prints(0, &format!("{rename} --dry-run"), &["dry run: mailer continues mail"]);
    for action in [rename, "identity new search", "identity takeover", "identity detach"] {
        assert_eq!(cli.json(&format!("{action} {CONFIRMED}"))["done"], 1);
    }
    cli.prints(0, &format!("{rename} {CONFIRMED}"), &["old group remains"]);
    cli.complains(3, &format!("consumer rename mailer mailer {CONFIRMED}"), &["already a consumer"]);
    let audited = ["identity detach", "identity takeover", "identity new", "consumer rename", "migrate"];
    assert_eq!(column(&cli.json("audit"), "act"), audited);
}

#[tokio::test]
async fn different_transports_are_a_finding() {
    let cli = Cli::on_file();
    register(&cli, "ledger", "transport_id, transport", "'1', 'log-a'");
    register(&cli, "mail", "transport_id, transport", "'1', 'log-a-by-another-url'");
    let findings = |line: &str| column(&cli.json(line)[0]["findings"], "summary").join("\n");
    assert!(!findings("status").contains("log-a"));
    register(&cli, "shop", "transport_id, transport", "'2', 'log-b'");
    assert!(findings("status").contains(r#""shop" uses log-b, but "ledger" uses log-a"#));
    cli.ends(0, "status --check");
    cli.env("MALOTE_STRICT_MODE", "true").ends(1, "status --check");
    let _log = malote::sqlite::Embedded::open(cli.path("other.log")).await.unwrap();
    assert!(findings("status --transport embedded:other.log").contains("the configured transport is the embedded log"));
}

#[test]
fn a_service_that_only_publishes_can_be_renamed() {
    let cli = Cli::on_file();
    cli.sql(cli.store(), "INSERT INTO malote_registration (service, consumes, seen_at) VALUES ('shop', 0, 1 << 60)");
    cli.complains(3, &format!("consumer retire shop {CONFIRMED}"), &["no consumer"]);
    assert_eq!(cli.json(&format!("consumer rename shop store {CONFIRMED}"))["done"], 1);
    assert_eq!(column(&cli.json("audit"), "act"), ["consumer rename", "migrate"]);
}
