//! `malote relay reset`.

use crate::common::*;

const RESET: &str = "relay reset --reason moved --yes";

#[test]
fn it_moves_the_rows_behind_the_cursor_and_nothing_else() {
    let cli = Cli::on_file();
    let insert = "INSERT INTO malote_outbox (type, key, payload, created_at) VALUES";
    cli.sql(cli.store(), &format!("{insert} ('a.v1', 'old', '{{}}', 1000), ('a.v1', 'new', '{{}}', 1800000000000)"));
    cli.prints(0, RESET, &["no relays reset"]);

    // a cursor that an earlier release has saved, without its time
    cli.sql(cli.store(), "INSERT INTO malote_relay (name, high) VALUES ('ledger', 9)");
    cli.complains(2, RESET, &["--since"]);
    let reset = format!("{RESET} --since 2020-01-01");
    assert!(cli.both(0, &format!("{reset} --dry-run")).contains("1 event would be moved"));
    assert_eq!(rows(&cli.json("outbox --pending")), 0);
    cli.prints(0, &reset, &["1 relay reset"]);
    let pending = cli.json("outbox --pending");
    assert_eq!((column(&pending, "key"), &pending[0]["seq"]), (vec!["new".to_owned()], &10.into()));
    assert_eq!(column(&cli.json("audit"), "act"), ["relay reset", "migrate"]);
    cli.prints(0, &reset, &["no relays reset"]);
}
