//! What the handlers do with an event, on the store of the module around this one.

use super::{
    COUNT_SCHEDULED, Db, location,
    services::{
        fraud::assess,
        ledger::settle,
        payment::{failed, settled},
    },
};
use malote::{Failure, Outbox, with};
use malote_test::handler::handle;
use payments::{contracts::*, money::MAX_BALANCE, risk::Rules};
use std::time::Duration;
use support::database::Database;
use tempfile::TempDir;
use uuid::Uuid;

const FRAUD: &str = include_str!("../../schema/fraud.sql");
const LEDGER: &str = include_str!("../../schema/ledger.sql");
const PAYMENT: &str = include_str!("../../schema/payment.sql");

/// A new database with these tables, and the folder that must outlive it.
async fn fresh(schema: &'static str) -> Option<(Db, TempDir)> {
    let folder = tempfile::tempdir().expect("a folder");
    Some((<Db as Database>::open(&location(folder.path())?, schema).await.expect("opens"), folder))
}

async fn number(db: &Db, query: &'static str) -> i64 {
    sqlx::query_scalar(query).fetch_one(db.pool()).await.expect(query)
}

async fn texts(db: &Db, query: &'static str) -> Vec<String> {
    sqlx::query_scalar(query).fetch_all(db.pool()).await.expect(query)
}

async fn execute(db: &Db, statement: &'static str) -> sqlx::Result<()> {
    let mut tx = Outbox::new("test", db.clone()).begin().await.expect("begins");
    sqlx::query(statement).execute(&mut *tx).await?;
    tx.commit().await.expect("commits");
    Ok(())
}

/// A payment that waits for its outcome, with its deadline, as the HTTP edge leaves it.
async fn waiting(db: &Db) -> Payment {
    let payment = payment(1500, "alice", "bob");
    let mut tx = Outbox::new("payment", db.clone()).begin().await.expect("begins");
    let deadline = tx.schedule(PaymentOverdue(payment.clone()), Duration::from_secs(3600)).await.expect("scheduled");
    let insert = "INSERT INTO payments (id, amount, sender, receiver, deadline) VALUES ($1, 1500, 'alice', 'bob', $2)";
    let insert = sqlx::query(insert).bind(payment.id.to_string()).bind(deadline.to_string());
    insert.execute(&mut *tx).await.expect("written");
    tx.commit().await.expect("commits");
    payment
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
    let Some((db, _folder)) = fresh(PAYMENT).await else { return };
    let payment = waiting(&db).await;
    assert_eq!(number(&db, COUNT_SCHEDULED).await, 1);
    handle(&db, settled, PaymentSettled(payment.clone())).await.expect("handled");
    assert_eq!(number(&db, COUNT_SCHEDULED).await, 0);
    let row = "SELECT status || ' ' || coalesce(reason, '') || ' ' || CAST(changed_at AS TEXT) FROM payments";
    let ended = texts(&db, row).await;

    handle(&db, failed, PaymentFailed { payment, reason: "UNKNOWN_ACCOUNT".into() }).await.expect("handled");
    assert_eq!(texts(&db, row).await, ended);
    let recorded = texts(&db, "SELECT status || ' ' || wanted || ' ' || reason FROM refused_changes").await;
    assert_eq!(recorded, ["SETTLED FAILED UNKNOWN_ACCOUNT"]);
}

#[tokio::test]
async fn an_end_of_a_payment_that_nobody_made_is_rejected() {
    let Some((db, _folder)) = fresh(PAYMENT).await else { return };
    let outcome = handle(&db, settled, PaymentSettled(payment(1, "alice", "bob"))).await;
    assert!(matches!(&outcome, Err(Failure::Reject(why)) if why.contains("there is no payment")), "{outcome:?}");
}

#[tokio::test]
async fn the_ledger_says_why_it_moves_nothing() {
    let Some((db, _folder)) = fresh(LEDGER).await else { return };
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
    let moved = texts(&db, "SELECT name || ' ' || (balance - opening) FROM accounts ORDER BY name").await;
    assert_eq!(moved, ["alice 500000", "bob 0", "carol -500000"]);
}

#[tokio::test]
async fn a_payment_that_is_approved_again_is_answered_once() {
    let Some((db, _folder)) = fresh(LEDGER).await else { return };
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
    let Some((db, _folder)) = fresh(LEDGER).await else { return };
    for amount in [-1500, 0, i64::MIN] {
        assert_eq!(refusal(&db, payment(amount, "alice", "bob")).await, "INVALID_AMOUNT");
    }
    assert_eq!(number(&db, "SELECT count(*) FROM entries").await, 0);
    assert_eq!(number(&db, "SELECT count(*) FROM accounts WHERE balance <> opening").await, 0);
    // and the database would not have it either
    let entry = "INSERT INTO entries (payment_id, side, account, amount) VALUES ('p', 'DEBIT', 'alice', -1500)";
    assert!(execute(&db, entry).await.is_err());
}

#[tokio::test]
async fn a_sum_beyond_what_an_account_holds_fails_the_payment() {
    let Some((db, _folder)) = fresh(LEDGER).await else { return };
    let rich = "INSERT INTO accounts (name, opening, balance) VALUES
        ('full', 999999999999999990, 999999999999999990), ('whale', 1000000000000000000, 1000000000000000000)";
    execute(&db, rich).await.expect("written");
    assert_eq!(refusal(&db, payment(11, "alice", "full")).await, "BALANCE_TOO_LARGE");
    assert_eq!(refusal(&db, payment(MAX_BALANCE, "whale", "full")).await, "BALANCE_TOO_LARGE");
    assert_eq!(refusal(&db, payment(i64::MAX, "whale", "full")).await, "INSUFFICIENT_FUNDS");
    pay(&db, payment(10, "alice", "full")).await;
}

#[tokio::test]
async fn fraud_counts_what_an_account_pays_within_a_minute() {
    let Some((db, _folder)) = fresh(FRAUD).await else { return };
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
