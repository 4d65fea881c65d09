//! A redrive among the older messages of its key.

use super::{WHY, continuation, dead_letters};
use crate::common::*;

on_each_store!(
    a_continuation_does_not_overtake_a_letter_that_failed_again,
    a_redrive_does_not_hide_the_age_of_queued_messages,
);

async fn a_continuation_does_not_overtake_a_letter_that_failed_again<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let moves = [1, 2, 3].map(|n| moved("k", n));
    let running = dead_letters(&ledger, &moves).await;
    let (out, _) = cli.ends(5, &format!("dead redrive --all --limit 1 --wait {WHY}"));
    ledger.books.mend();
    let rest = continuation(&out);
    for option in ["", "--dry-run", "--rate 19"] {
        let report = cli.json_of(3, &format!("{rest} {option}"));
        assert_eq!([&report["done"], &report["refused_total"]], [0, 2], "{report:#}");
    }
    assert_eq!(cli.json(&format!("{rest} --force-stale --dry-run"))["overtaking"], 2);
    assert_eq!(cli.text(&format!("dead redrive --all {WHY}")), "3 dead letters redriven\n");
    ledger.until_handled(&moves).await;
    running.stop().await;
}

#[test]
fn a_dry_run_and_a_redrive_count_overtaking_letters_across_batches() {
    let cli = Cli::on_file();
    cli.sql(
        "a.db",
        "WITH RECURSIVE s (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM s WHERE n < 2100)
         INSERT INTO malote_dead (by, what, type, topic, key, reason, attempts, record_headers, record_payload, first_at, last_at)
         SELECT 'consumer a', n, iif(n = 100, 'b', 'a'), 't', n % 2, '', 1, '[]', x'7b7d', 0, 0 FROM s",
    );
    for (selection, overtaking) in [("--all", 0), ("1 2 3", 0), ("1 5 7", 2), ("--type a", 1_000)] {
        assert_eq!(cli.json(&format!("dead redrive {selection} --dry-run"))["overtaking"], overtaking, "{selection}");
    }
    cli.prints(0, "dead redrive 3 --dry-run", &["warning: 1 dead letter would overtake"]);
    cli.prints(0, &format!("dead redrive --type a {WHY}"), &["warning: 1000 dead letters overtook"]);
}

async fn a_redrive_does_not_hide_the_age_of_queued_messages<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let running = dead_letters(&ledger, &[moved("k", 1)]).await;
    ledger.books.fail(|_| true, bank_is_away);
    ledger.publish(&[moved("k", 2)]).await;
    cli.until_rows("parked", 1).await;
    running.stop().await;
    let (table, epoch) =
        if cli.store().starts_with("postgres") { ("malote.parked", "'epoch'") } else { ("malote_parked", "0") };
    cli.ends(0, &format!("dead redrive --all {WHY}"));
    cli.ends(0, "status --check --max-age 1h");
    ledger.store.run(&format!("UPDATE {table} SET parked_at = {epoch} WHERE n > 0")).await;
    for class in ["NULL", "'suspended'", "'unhandled'"] {
        ledger.store.run(&format!("UPDATE {table} SET class = {class}, error = 'why' WHERE n < 0")).await;
        cli.ends(1, "status --check --max-age 1h");
    }
}
