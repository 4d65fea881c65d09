//! A payment without an outcome, as the person on call sees it.

use crate::support::{APPROVE_ALL, SERVICES, Services, Storage, until};
use malote::{inspect::Inspect, postgres::Postgres, sqlite::Sqlite};
use std::fs;

/// Fraud fails at every message, as `malote demo break fraud` has it, until it is mended.
#[tokio::test]
async fn a_payment_is_listed_while_fraud_stands_still() {
    for storage in Storage::both(SERVICES) {
        let settings = [("MALOTE_PAYMENT_DEADLINE_MS", "100"), APPROVE_ALL];
        let services = Services::run(storage, SERVICES, &settings).await;
        let fault = services.storage.path("faults/fraud");
        fs::create_dir_all(services.storage.path("faults")).expect("made");
        fs::write(&fault, "transient").expect("written");
        let id = services.client.accepted(1500, "alice", "bob").await;

        let location = services.storage.location("payment");
        let payment: Box<dyn Inspect> = match services.storage.is_postgres() {
            true => Box::new(Postgres::connect(&location).await.expect("connects")),
            false => Box::new(Sqlite::open(&location).await.expect("opens")),
        };
        let flows = || async { payment.flows().await.expect("listed").pop() };
        let stuck = until("it is listed", || async { flows().await.filter(|flow| flow.stuck == 1) }).await;
        assert_eq!((&*stuck.consumer, &*stuck.kind), ("payment", "payment.received.v1"));
        assert!(stuck.oldest_seconds.is_some_and(|age| age >= 0.1), "{stuck:?}");
        assert_eq!(payment.stuck_flows(10).await.expect("listed")[0].key, id);

        fs::remove_file(&fault).expect("removed");
        let late = until("it is not listed any more", || async { flows().await.filter(|flow| flow.stuck == 0) }).await;
        assert_eq!((late.late, late.oldest_seconds), (1, None));
        assert_eq!(services.client.ended(&id).await["status"], "SETTLED");
        services.stop().await;
    }
}
