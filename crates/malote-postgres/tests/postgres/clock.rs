//! One clock: the database's. What a process believes the time to be decides nothing.

use crate::common::{open, stop_clock};
use malote_testkit::conformance::store::every_comparison_is_by_the_stores_clock;

#[tokio::test]
async fn every_comparison_is_by_the_databases_clock() {
    let Some(store) = open().await else { return };
    stop_clock(&store).await;
    let pass = async |millis: i64| {
        let move_on = "UPDATE standing SET at = at + $1 * interval '1 millisecond'";
        sqlx::query(move_on).bind(millis as f64).execute(store.pool()).await.unwrap();
    };
    every_comparison_is_by_the_stores_clock(store.clone(), pass).await;
}

/// So that nobody adds a comparison by another clock: the statements name malote's only.
#[test]
fn no_statement_asks_another_clock() {
    for (name, text) in test_support::statements::all("malote-postgres/sql") {
        let text = text.to_lowercase();
        let body: String = text.lines().filter(|line| !line.starts_with("--")).collect();
        // those that look at the server's own times, or at tables of others, compare them with the clock that wrote them
        let own = [
            "create_migration_table",
            "lock_tables",
            "oldest_transaction",
            "doctor_server",
            "claim_rows",
            "status_adopted",
        ];
        if own.contains(&name.as_str()) {
            continue;
        }
        for other in
            ["now()", "clock_timestamp", "current_timestamp", "statement_timestamp", "localtime", "current_date"]
        {
            assert!(!body.contains(other), "{name} asks {other}");
        }
    }
}
