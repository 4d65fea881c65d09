//! What the demonstration costs in SQL statements: a payment, and a while in which nothing happens. Whoever changes a
//! figure here has made it dearer, or cheaper. Background tasks run by the clock, so the counts need an idle machine.

use super::{pay, start};
use malote_testkit::{servers::Postgres, wait::wait_until};
use std::ops::RangeInclusive;
use system_tests::{Backend, System};

/// Of one payment after the other, through all of its services and the log: 68. A payment that takes longer includes more of
/// the statements that run by the clock.
const PAYMENT: RangeInclusive<f64> = 48.0..=95.0;
/// Of all eight services, the log and the console, while each relay renews its lease once, which is every two and a half seconds:
/// 100. A third renew leases and claims, a third read identities, findings and flows, whose state depends on the time, and a
/// quarter check for the commits of other processes.
const IDLE: RangeInclusive<f64> = 80.0..=118.0;
/// The same on PostgreSQL with its log, without the console: 76.
const IDLE_ON_POSTGRES: RangeInclusive<f64> = 60.0..=90.0;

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

/// The statements while each relay renews its lease once. `counts` returns the statements and the renewals so far.
async fn idle_cost(counts: impl Fn() -> (usize, usize)) -> f64 {
    let cost_of = async |rounds: usize| {
        let (before, renewed) = counts();
        let is_over = |(_, renewals): &(usize, usize)| *renewals >= renewed + rounds * RELAYS;
        let (after, _) = wait_until("the relays renew their leases", async || counts(), is_over).await;
        (after - before) as f64 / rounds as f64
    };
    // Each commit has every background task look once more, the slowest after five seconds. So the first rounds still
    // count earlier work, and a later one may count a clean-up.
    cost_of(4).await;
    let mut costs = [0.0; 5];
    for cost in &mut costs {
        *cost = cost_of(2).await;
    }
    costs.sort_by(f64::total_cmp);
    costs[costs.len() / 2]
}

fn as_expected(what: &str, cost: f64, expected: RangeInclusive<f64>) {
    eprintln!("{what}: {cost:.1} statements");
    assert!(expected.contains(&cost), "{what} takes {cost:.1} statements, and {expected:?} were expected");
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
    as_expected("doing nothing", idle_cost(|| counts(&system)).await, IDLE);
}

#[tokio::test]
#[ignore = "make soak"]
async fn soak_doing_nothing_on_postgresql_costs_as_many_statements_as_before() {
    const COUNTS: &str = "SELECT sum(calls), sum(calls) FILTER (WHERE query ~ 'SET high') FROM pg_stat_statements
                           WHERE query !~ 'pg_stat_statements'";
    let server = Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
    let Some(server) = server.start_or_skip() else { return };
    server.psql("postgres", "CREATE EXTENSION pg_stat_statements").unwrap();
    let log = server.create_database("log").unwrap();
    let backend = Backend::given(server.at(), server.url("").trim_end_matches('/'), &log);
    let _system = System::start(backend, &["provider", "payments", "orders"], &[("MALOTE_LEASE_MS", "")]).await;
    let counts = || {
        let row = server.psql("postgres", COUNTS).unwrap();
        let (statements, renewals) = row.trim().split_once('|').unwrap();
        (statements.parse().unwrap(), renewals.parse().unwrap_or(0))
    };
    as_expected("doing nothing on PostgreSQL", idle_cost(counts).await, IDLE_ON_POSTGRES);
}
