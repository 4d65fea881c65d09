//! The services with batch handlers, on PostgreSQL.

use super::kills::kill_each;
use futures::future::join_all;
use system_tests::{
    Backend, SHORT_LEASES, Store, System, Transport,
    payments::{APPROVE_ALL, SERVICES, assert_consistent},
};

const BATCHES: (&str, &str) = ("MALOTE_BATCHES", "true");
const SETTLED: &str = "SELECT count(*) FROM payments WHERE status = 'SETTLED'";

#[tokio::test(flavor = "multi_thread")]
async fn kills_under_load_lose_nothing_and_repeat_nothing() {
    let Some(backend) = Backend::new(Store::OwnPostgres, Transport::Embedded) else { return };
    let mut system = System::start(backend, SERVICES, &[SHORT_LEASES, &[BATCHES]].concat()).await;
    let ids = kill_each(&mut system, SERVICES).await;
    assert_consistent(&system, &ids).await;
}

/// Carol can afford five of them.
#[tokio::test(flavor = "multi_thread")]
async fn the_payments_of_a_batch_count_against_each_other() {
    let Some(backend) = Backend::new(Store::SharedPostgres, Transport::Embedded) else { return };
    let mut system = System::start(backend, &["payment"], &[BATCHES, APPROVE_ALL]).await;
    let client = system.client("payment");
    let ids = join_all((0..20).map(|_| client.pay(100_000, "carol", "bob"))).await;
    system.add(&SERVICES[1..]).await;
    assert_consistent(&system, &ids).await;
    assert_eq!(system.db("payment").await.number(SETTLED).await, 5);
}

mod own_broker {
    use super::*;
    use malote_testkit::{
        servers::{Kafka, Postgres},
        wait::wait_until,
    };

    const CLIENTS: usize = 64;
    const ROUNDS: usize = 16;
    const PAYMENTS: f64 = (CLIENTS * ROUNDS) as f64;
    const NOTIFIED: &str = "SELECT count(*) FROM notifications";
    /// The statements of the services, the most frequent first. Those of the test begin with `SELECT count`.
    const STATEMENTS: &str = r"SELECT calls, regexp_replace(query, '\s+', ' ', 'g') FROM pg_stat_statements
                                WHERE query NOT LIKE 'SELECT count(%' ORDER BY calls DESC";

    /// Returns the statements for a payment since the last call, and checks that none of them runs for each payment.
    fn take_cost(postgres: &Postgres) -> f64 {
        let statements = postgres.psql("postgres", STATEMENTS).unwrap();
        postgres.psql("postgres", "SELECT pg_stat_statements_reset()").unwrap();
        let calls = |line: &str| line.split('|').next().unwrap().parse::<f64>().unwrap();
        let most_frequent = statements.lines().next().unwrap();
        assert!(calls(most_frequent) <= PAYMENTS / 4.0, "for {PAYMENTS} payments: {most_frequent}");
        statements.lines().map(calls).sum::<f64>() / PAYMENTS
    }

    /// The payments wait for `fraud` until all are accepted, so that how they arrive does not decide the consumers' batches.
    #[tokio::test(flavor = "multi_thread")]
    async fn payments_share_their_statements_with_64_clients() {
        let postgres = Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
        let (Some(postgres), Some(kafka)) = (postgres.start_or_skip(), Kafka::start_or_skip()) else { return };
        postgres.psql("postgres", "CREATE EXTENSION pg_stat_statements").unwrap();
        let url = postgres.url("");
        let backend =
            Backend::given(postgres.at(), url.trim_end_matches('/'), &format!("kafka://{}", kafka.bootstrap()));
        let mut system = System::start(backend, SERVICES, &[BATCHES, APPROVE_ALL]).await;
        let client = system.client("payment");
        let (payment, notification) = (system.db("payment").await, system.db("notification").await);
        let until_settled = async |payments: usize| {
            for (database, count) in [(&notification, NOTIFIED), (&payment, SETTLED)] {
                wait_until(count, async || database.number(count).await, |count| *count == payments as i64).await;
            }
        };
        // after it, all consumers have joined their groups
        let mut ids = vec![client.pay(1, "alice", "bob").await];
        until_settled(1).await;
        system.stop_process("fraud", "TERM").await;
        postgres.psql("postgres", "SELECT pg_stat_statements_reset()").unwrap();

        for _ in 0..ROUNDS {
            ids.extend(join_all((0..CLIENTS).map(|_| client.pay(1, "alice", "bob"))).await);
        }
        let accepting = take_cost(&postgres);
        system.restart("fraud").await;
        until_settled(ids.len()).await;
        let settling = take_cost(&postgres);
        println!("statements for a payment: {accepting:.2} to accept it, {settling:.2} to settle it");
        // It is under 1. A slow machine shortens the batches, whose duration is limited.
        assert!(settling <= 2.0, "{settling:.2} statements to settle a payment");
        assert_consistent(&system, &ids).await;
    }
}
