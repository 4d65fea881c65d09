//! What the demonstration costs in SQL statements: a payment, and a while in which nothing happens. Whoever changes a
//! figure here has made it dearer, or cheaper. Background tasks run by the clock, so the counts need an idle machine.

use super::{pay, start};
use malote_testkit::wait::wait_until;
use std::ops::RangeInclusive;
use system_tests::System;

/// Of one payment after the other, through all of its services and the log.
const PAYMENT: f64 = 68.0;
/// Of all eight services and the log, while each relay renews its lease once, which is every two and a half seconds.
const IDLE: f64 = 37.0;
/// How far a count may be off: what happens by the clock happens more often in a payment that takes longer.
const TOLERANCE: RangeInclusive<f64> = 0.7..=1.4;

/// The statements of all files, with those that begin and end transactions.
const STATEMENTS: &str =
    "error,sqlx::query=debug,malote_sqlite::store::statements=debug,malote_sqlite::embedded::statements=debug";
const RELAYS: usize = 7;

/// How many statements and how many renewals of a lease the program has logged so far.
fn counts(system: &System) -> (usize, usize) {
    let log = system.stderr("demo");
    // a look at a payment is the test's own
    let statements = log.lines().filter(|line| line.contains(" DEBUG ") && !line.contains("SELECT amount, sender"));
    let renewals = statements.clone().filter(|line| line.contains("Stores the cursor and renews"));
    (statements.count(), renewals.count())
}

/// The statements for each renewal, while each relay renews its lease so often.
async fn idle_cost(system: &System, times: usize) -> f64 {
    let (before, renewed) = counts(system);
    let is_over = |(_, renewals): &(usize, usize)| *renewals >= renewed + times * RELAYS;
    let (after, _) = wait_until("the relays renew their leases", async || counts(system), is_over).await;
    (after - before) as f64 / times as f64
}

fn as_expected(what: &str, cost: f64, expected: f64) {
    eprintln!("{what}: {cost:.1} statements");
    assert!(TOLERANCE.contains(&(cost / expected)), "{what} takes {cost:.1} statements, and {expected} were expected");
}

#[tokio::test]
#[ignore = "make soak"]
async fn soak_a_payment_and_doing_nothing_cost_as_many_statements_as_before() {
    let (system, client) = start(&[("RUST_LOG", STATEMENTS), ("MALOTE_LEASE_MS", "")]).await;
    let settle = async |payments| {
        for _ in 0..payments {
            assert_eq!(client.ended_payment(&pay(&client, 1).await).await["status"], "SETTLED");
        }
    };
    // the first message of a partition costs more
    settle(20).await;
    let before = counts(&system).0;
    settle(50).await;
    as_expected("a payment", (counts(&system).0 - before) as f64 / 50.0, PAYMENT);
    // Each commit has every background task look once more, the slowest after five seconds. So the first windows still
    // count the end of the payments, and a later one may count a clean-up.
    idle_cost(&system, 4).await;
    let mut idle = [0.0; 5];
    for window in &mut idle {
        *window = idle_cost(&system, 2).await;
    }
    idle.sort_by(f64::total_cmp);
    as_expected("doing nothing", idle[idle.len() / 2], IDLE);
}
