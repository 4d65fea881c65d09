//! What the handlers do with an event, on the store of the module around this one.

use super::{
    Db,
    services::{
        fraud::assess,
        ledger::settle,
        payment::{failed, settled},
    },
    storage,
};
use crate::support::{SERVICES, Services, Storage, TestDb, assert_consistent, mails, until};
use malote::{Failure, with};
use malote_test::handler::handle;
use payments::{contracts::*, money::MAX_BALANCE, risk::Rules};
use support::database::Database;
use uuid::Uuid;

const FRAUD: &str = include_str!("../../schema/fraud.sql");
const LEDGER: &str = include_str!("../../schema/ledger.sql");
const PAYMENT: &str = include_str!("../../schema/payment.sql");

/// A new database with these tables, as handlers and as plain SQL see it.
async fn fresh(schema: &'static str) -> Option<(Db, TestDb, Storage)> {
    let storage = storage(&["test"])?;
    let db = <Db as Database>::open(&storage.location("test"), schema).await.expect("opens");
    Some((db, storage.db("test").await, storage))
}

/// The payment service alone, its database, and a payment that waits there for its outcome.
async fn waiting(deadline_ms: &str) -> Option<(Services, Db, Payment)> {
    let settings = [("MALOTE_PAYMENT_DEADLINE_MS", deadline_ms)];
    let services = Services::run(storage(&["payment"])?, &["payment"], &settings).await;
    let id = services.client.accepted(1500, "alice", "bob").await.parse().expect("a UUID");
    let db = <Db as Database>::open(&services.storage.location("payment"), PAYMENT).await.expect("opens");
    Some((services, db, Payment { id, ..payment(1500, "alice", "bob") }))
}

fn payment(amount: i64, from: &str, to: &str) -> Payment {
    Payment { id: Uuid::now_v7(), amount, from: from.into(), to: to.into() }
}

async fn pay(ledger: &Db, payment: Payment) {
    let answer = handle(ledger, settle, PaymentApproved(payment.clone())).await.expect("handled");
    assert_eq!(answer.only::<PaymentSettled>().0, payment);
}

async fn refusal(ledger: &Db, payment: Payment) -> String {
    handle(ledger, settle, PaymentApproved(payment)).await.expect("handled").only::<PaymentFailed>().reason
}

#[tokio::test]
async fn a_payment_that_has_ended_has_no_deadline_and_refuses_another_end() {
    let Some((services, db, payment)) = waiting("3600000").await else { return };
    let (id, sql) = (payment.id.to_string(), services.storage.db("payment").await);
    handle(&db, settled, PaymentSettled(payment.clone())).await.expect("handled");
    assert_eq!(sql.number("SELECT count(*) FROM malote.scheduled").await, 0);
    let ended = services.client.payment(&id).await;

    handle(&db, failed, PaymentFailed { payment, reason: "UNKNOWN_ACCOUNT".into() }).await.expect("handled");
    assert_eq!(services.client.payment(&id).await, ended);
    let recorded = sql.texts("SELECT status || ' ' || wanted || ' ' || reason FROM refused_changes").await;
    assert_eq!(recorded, ["SETTLED FAILED UNKNOWN_ACCOUNT"]);
    services.stop().await;
}

#[tokio::test]
async fn a_payment_without_an_outcome_in_time_is_under_review_and_a_late_outcome_settles_it() {
    let Some((services, db, payment)) = waiting("200").await else { return };
    let id = payment.id.to_string();
    let under_review =
        || async { Some(services.client.payment(&id).await).filter(|shown| shown["status"] == "UNDER_REVIEW") };
    let shown = until("the payment is under review", under_review).await;
    assert!(shown["reason"].is_null() && shown["changed_at"] != shown["created_at"], "{shown}");
    handle(&db, settled, PaymentSettled(payment)).await.expect("handled");
    assert_eq!(services.client.payment(&id).await["status"], "SETTLED");
    services.stop().await;
}

#[tokio::test]
async fn an_end_of_a_payment_that_nobody_made_is_rejected() {
    let Some((db, _, _storage)) = fresh(PAYMENT).await else { return };
    let outcome = handle(&db, settled, PaymentSettled(payment(1, "alice", "bob"))).await;
    assert!(matches!(&outcome, Err(Failure::Reject(why)) if why.contains("there is no payment")), "{outcome:?}");
}

#[tokio::test]
async fn the_ledger_says_why_it_moves_nothing() {
    let Some((db, sql, _storage)) = fresh(LEDGER).await else { return };
    for (amount, from, to, reason) in [
        (1500, "alice", "alice", "SAME_ACCOUNT"),
        (1500, "alice", "nobody", "UNKNOWN_ACCOUNT"),
        (1500, "nobody", "alice", "UNKNOWN_ACCOUNT"),
        (1500, "ALICE", "bob", "UNKNOWN_ACCOUNT"),
        (1500, "'; DROP TABLE accounts; --", "bob", "UNKNOWN_ACCOUNT"),
        (500_001, "carol", "alice", "INSUFFICIENT_FUNDS"),
        (1_000_000_001, "alice", "carol", "INSUFFICIENT_FUNDS"),
    ] {
        assert_eq!(refusal(&db, payment(amount, from, to)).await, reason, "{amount} from {from} to {to}");
    }
    pay(&db, payment(500_000, "carol", "alice")).await;
    let moved = sql.texts("SELECT name || ' ' || (balance - opening) FROM accounts ORDER BY name").await;
    assert_eq!(moved, ["alice 500000", "bob 0", "carol -500000"]);
}

#[tokio::test]
async fn a_payment_that_is_approved_again_is_answered_once() {
    let Some((db, _, _storage)) = fresh(LEDGER).await else { return };
    let (paid, refused) = (payment(300_000, "carol", "bob"), payment(300_000, "carol", "bob"));
    pay(&db, paid.clone()).await;
    assert_eq!(refusal(&db, refused.clone()).await, "INSUFFICIENT_FUNDS");
    // the first again when its account is too poor for it, the second when it is rich enough
    assert!(handle(&db, settle, PaymentApproved(paid)).await.expect("handled").is_empty());
    pay(&db, payment(500_000, "alice", "carol")).await;
    assert!(handle(&db, settle, PaymentApproved(refused)).await.expect("handled").is_empty());
}

#[tokio::test]
async fn a_negative_amount_on_the_topic_moves_nothing() {
    let Some((db, sql, _storage)) = fresh(LEDGER).await else { return };
    for amount in [-1500, 0, i64::MIN] {
        assert_eq!(refusal(&db, payment(amount, "alice", "bob")).await, "INVALID_AMOUNT");
    }
    assert_eq!(sql.number("SELECT count(*) FROM entries").await, 0);
    assert_eq!(sql.number("SELECT count(*) FROM accounts WHERE balance <> opening").await, 0);
    // and the database would not have it either
    let entry = "INSERT INTO entries (payment_id, side, account, amount) VALUES ('p', 'DEBIT', 'alice', -1500)";
    assert!(sql.execute(entry).await.is_err());
}

#[tokio::test]
async fn a_sum_beyond_what_an_account_holds_fails_the_payment() {
    let Some((db, sql, _storage)) = fresh(LEDGER).await else { return };
    let rich = "INSERT INTO accounts (name, opening, balance) VALUES
        ('full', 999999999999999990, 999999999999999990), ('whale', 1000000000000000000, 1000000000000000000)";
    sql.execute(rich).await.expect("written");
    assert_eq!(refusal(&db, payment(11, "alice", "full")).await, "BALANCE_TOO_LARGE");
    assert_eq!(refusal(&db, payment(MAX_BALANCE, "whale", "full")).await, "BALANCE_TOO_LARGE");
    assert_eq!(refusal(&db, payment(i64::MAX, "whale", "full")).await, "INSUFFICIENT_FUNDS");
    pay(&db, payment(10, "alice", "full")).await;
}

#[tokio::test]
async fn fraud_counts_what_an_account_pays_within_a_minute() {
    let Some((db, _, _storage)) = fresh(FRAUD).await else { return };
    let settings = [("MALOTE_FRAUD_APPROVE_PERCENT", "100"), ("MALOTE_FRAUD_PER_MINUTE", "1")];
    let rules: Rules = support::settings::from_pairs(&settings).expect("good settings");
    let assessed = async |from, second| {
        let received_at = chrono::DateTime::from_timestamp(second, 0).expect("a time");
        let received = PaymentReceived { payment: payment(1, from, "bob"), received_at };
        handle(&db, with(rules.clone(), assess), received).await.expect("handled")
    };
    assessed("alice", 0).await.only::<PaymentApproved>();
    assert_eq!(assessed("alice", 59).await.only::<PaymentRejected>().reason, "VELOCITY");
    assessed("carol", 59).await.only::<PaymentApproved>();
    assessed("alice", 60).await.only::<PaymentApproved>();
}

/// Everything that reaches fraud is approved, whatever its amount.
const TRUSTING: &[(&str, &str)] = &[
    ("MALOTE_FRAUD_APPROVE_PERCENT", "100"),
    ("MALOTE_FRAUD_LIMIT", "9223372036854775807"),
    ("MALOTE_MAX_AMOUNT", "9223372036854775807"),
];

#[tokio::test]
async fn large_amounts_keep_every_digit() {
    let Some(storage) = storage(SERVICES) else { return };
    let services = Services::run(storage, SERVICES, TRUSTING).await;
    let (ledger, fraud) = (services.storage.db("ledger").await, services.storage.db("fraud").await);
    let whale = "INSERT INTO accounts (name, opening, balance) VALUES
        ('whale', 1000000000000000000, 1000000000000000000)";
    ledger.execute(whale).await.expect("written");
    // 2^53 + 1: the first whole number that a double cannot hold
    let amount = 9_007_199_254_740_993;
    let id = services.client.accepted(amount, "whale", "bob").await;
    assert_eq!(services.client.ended(&id).await["status"], "SETTLED");
    let answer = services.client.get(&format!("/payment/{id}")).await.expect("an answer");
    assert!(answer.text.contains("\"amount\":9007199254740993,"), "{answer:?}");
    assert_consistent(&services.storage, &[id]).await;
    assert_eq!(ledger.number("SELECT min(amount) FROM entries").await, amount);
    assert_eq!(ledger.number("SELECT max(amount) FROM entries").await, amount);
    assert_eq!(fraud.number("SELECT amount FROM decisions").await, amount);
    let log = TestDb::sqlite(&services.storage.path("log.db")).await;
    let payloads = log.texts("SELECT CAST(payload AS TEXT) FROM record").await;
    assert!(payloads.iter().all(|payload| payload.contains("\"amount\":9007199254740993,")), "{payloads:?}");
    let mails = mails(&services.storage);
    assert!(mails[0].contains("90071992547409.93 from whale to bob"), "{mails:?}");
    services.stop().await;
}
