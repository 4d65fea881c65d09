//! Batch handlers decide as the ordinary ones do.

use malote::{postgres::Postgres, with};
use malote_test::handler::handle_batch;
use payments::{batches::fraud::assess, contracts::*, risk::Rules};
use support::database::Database;
use uuid::Uuid;

#[tokio::test]
async fn fraud_counts_each_payment_once() {
    let Some(url) = malote_testkit::servers::fresh_database("payments") else { return };
    let db = <Postgres as Database>::open(&url, include_str!("../../schema/fraud.sql")).await.expect("opens");
    let settings = [("MALOTE_FRAUD_APPROVE_PERCENT", "100"), ("MALOTE_FRAUD_PER_MINUTE", "2")];
    let rules: Rules = support::settings::from_pairs(&settings).expect("good settings");
    let received = |id| PaymentReceived {
        payment: Payment { id: Uuid::from_u128(id), amount: 1, from: "alice".into(), to: "bob".into() },
        received_at: chrono::DateTime::UNIX_EPOCH,
    };
    handle_batch(&db, with(rules.clone(), assess), [received(1)]).await.expect("handled");
    let published = handle_batch(&db, with(rules, assess), [1, 2, 3].map(received)).await.expect("handled");
    assert_eq!(published.types(), ["payment.approved.v1", "payment.approved.v1", "payment.rejected.v1"]);
}
