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
    const ROUNDS: usize = 11;
    const NOTIFIED: &str = "SELECT count(*) FROM notifications";
    /// The statements of the services. Those of the test begin with `SELECT count`.
    const STATEMENTS: &str = "SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE 'SELECT count(%'";

    /// The median round counts. The test runs alone, because a busy machine splits batches and adds polls.
    #[tokio::test(flavor = "multi_thread")]
    async fn a_payment_takes_at_most_fifteen_statements_with_64_clients() {
        let postgres = Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
        let (Some(postgres), Some(kafka)) = (postgres.start_or_skip(), Kafka::start_or_skip()) else { return };
        postgres.psql("postgres", "CREATE EXTENSION pg_stat_statements").unwrap();
        let url = postgres.url("");
        let backend =
            Backend::given(postgres.at(), url.trim_end_matches('/'), &format!("kafka://{}", kafka.bootstrap()));
        let system = System::start(backend, SERVICES, &[BATCHES, APPROVE_ALL]).await;
        let client = system.client("payment");
        let (payment, notification) = (system.db("payment").await, system.db("notification").await);
        let (mut ids, mut costs) = (Vec::new(), Vec::new());
        for _ in 0..ROUNDS {
            postgres.psql("postgres", "SELECT pg_stat_statements_reset()").unwrap();
            ids.extend(join_all((0..CLIENTS).map(|_| client.pay(1, "alice", "bob"))).await);
            for (database, count) in [(&notification, NOTIFIED), (&payment, SETTLED)] {
                wait_until(count, async || database.number(count).await, |count| *count == ids.len() as i64).await;
            }
            let statements: f64 = postgres.psql("postgres", STATEMENTS).unwrap().trim().parse().unwrap();
            costs.push(statements / CLIENTS as f64);
        }
        println!("statements for a payment: {costs:.1?}");
        costs.sort_by(f64::total_cmp);
        assert!(costs[ROUNDS / 2] <= 15.0, "statements for a payment: {costs:.1?}");
        assert_consistent(&system, &ids).await;
    }
}
