//! A payment without an outcome, as its customer and the person on call see it.

use malote::{inspect::Inspect, postgres::Postgres, sqlite::Sqlite};
use malote_testkit::wait::wait_until;
use system_tests::{Backend, Fault, System, payments::APPROVE_ALL};

const SETTINGS: &[(&str, &str)] = &[("MALOTE_PAYMENT_DEADLINE_MS", "100"), APPROVE_ALL];

#[tokio::test]
async fn a_payment_is_listed_while_fraud_stands_still() {
    for backend in Backend::each_store() {
        let mut system = System::start(backend, &["payments"], SETTINGS).await;
        let client = system.client("payments");
        system.inject(Fault::FailMessages("fraud"));
        let id = client.pay(1500, "alice", "bob").await;

        let location = system.backend.location("payment");
        let payment: Box<dyn Inspect> = match system.backend.is_postgres() {
            true => Box::new(Postgres::connect(&location).await.expect("connects")),
            false => Box::new(Sqlite::open(&location).await.expect("opens")),
        };
        let flows = async || payment.flows().await.expect("listed").pop();
        let stuck_count = async || flows().await.map(|flows| flows.stuck);
        wait_until("it is listed", stuck_count, |stuck| *stuck == Some(1)).await;
        let stuck = flows().await.expect("listed");
        assert_eq!((&*stuck.consumer, &*stuck.kind), ("payment", "payment.received.v1"));
        assert!(stuck.oldest_seconds.is_some_and(|age| age >= 0.1), "{stuck:?}");
        assert_eq!(payment.stuck_flows(10).await.expect("listed")[0].key, id);

        system.repair(Fault::FailMessages("fraud")).await;
        wait_until("it is not listed any more", stuck_count, |stuck| *stuck == Some(0)).await;
        let late = flows().await.expect("listed");
        assert_eq!((late.late, late.oldest_seconds), (1, None));
        assert_eq!(client.ended_payment(&id).await["status"], "SETTLED");
        system.stop().await;
    }
}

#[tokio::test]
async fn a_payment_without_an_outcome_in_time_is_under_review_and_a_late_outcome_settles_it() {
    for backend in Backend::each_store() {
        let mut system = System::start(backend, &["payment"], SETTINGS).await;
        let client = system.client("payment");
        let id = client.pay(1500, "alice", "bob").await;
        let shown = client.until_json(&format!("/payment/{id}"), |shown| shown["status"] == "UNDER_REVIEW").await;
        // SQLite's CURRENT_TIMESTAMP has whole seconds, so both times may be equal
        let is_sqlite = matches!(system.db("payment").await, system_tests::Database::Sqlite(_));
        assert!(shown["reason"].is_null() && (is_sqlite || shown["changed_at"] != shown["created_at"]), "{shown}");
        system.add(&["fraud", "ledger"]).await;
        assert_eq!(client.ended_payment(&id).await["status"], "SETTLED");
        system.stop().await;
    }
}
