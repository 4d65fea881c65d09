//! The way from `payment.approved.v1` to v2 that docs/checking.md describes, with the real handlers and under load.

use super::{
    Db, Tx, location,
    services::{
        fraud::{Assessment, assess},
        ledger::{Settlement, settle},
    },
};
use malote::{
    Failure, Outbox, Outcome, Runtime, Service, Timing, Transport, event, events, retry::Policy, sqlite::Embedded, with,
};
use malote_testkit::wait::wait_until;
use payments::{contracts::*, risk::Rules};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use support::database::Database;
use tokio::{sync::oneshot, task::JoinHandle};
use uuid::Uuid;

/// Payments published during each step.
const STEP: i64 = 200;

/// `amount` is now `cents`.
#[derive(Serialize, Deserialize)]
struct ApprovedV2 {
    id: Uuid,
    cents: i64,
    from: String,
    to: String,
}
event!(ApprovedV2 = "payment.approved.v2" on "payment.approved.v1"; key = |event| event.id);
events! { enum AssessmentV2 { Approved(ApprovedV2), Rejected(PaymentRejected) } }

fn to_v2(PaymentApproved(Payment { id, amount, from, to }): PaymentApproved) -> ApprovedV2 {
    ApprovedV2 { id, cents: amount, from, to }
}

async fn assess_v2(event: PaymentReceived, tx: &mut Tx, rules: &Rules) -> Outcome<AssessmentV2> {
    Ok(match assess(event, tx, rules).await? {
        Assessment::Approved(approved) => to_v2(approved).into(),
        Assessment::Rejected(rejected) => rejected.into(),
    })
}

/// Parks every tenth payment, so only the later release can settle it.
async fn settle_v1(event: PaymentApproved, tx: &mut Tx) -> Outcome<Option<Settlement>> {
    if event.0.amount % 10 == 0 { Err(Failure::retry("not in this release")) } else { settle(event, tx).await }
}

async fn settle_v2(ApprovedV2 { id, cents, from, to }: ApprovedV2, tx: &mut Tx) -> Outcome<Option<Settlement>> {
    settle(PaymentApproved(Payment { id, amount: cents, from, to }), tx).await
}

struct Process(oneshot::Sender<()>, JoinHandle<()>);

impl Process {
    async fn start(service: Service<Db>) -> Self {
        let runtime = Runtime::new().with(service).timing(Timing::QUICK);
        let (health, (stop, stopped)) = (runtime.health(), oneshot::channel());
        let task = tokio::spawn(async { runtime.run_until(stopped).await.expect("runs") });
        wait_until("the process is ready", async || health.is_ready(), |is_ready| *is_ready).await;
        Self(stop, task)
    }

    async fn stop(self) {
        drop(self.0);
        self.1.await.expect("stops");
    }
}

async fn until(db: &Db, query: &str, is_done: impl Fn(i64) -> bool) {
    let query =
        query.replace("malote.", if super::COUNT_SCHEDULED.contains("malote.") { "malote." } else { "malote_" });
    let count =
        async || sqlx::query_scalar(sqlx::AssertSqlSafe(query.clone())).fetch_one(db.pool()).await.expect("counted");
    wait_until(&query, count, |count: &i64| is_done(*count)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_move_to_v2_loses_no_payment() {
    let folders = [(); 3].map(|()| tempfile::tempdir().expect("a folder"));
    let schemas = [
        include_str!("../../schema/payment.sql"),
        include_str!("../../schema/fraud.sql"),
        include_str!("../../schema/ledger.sql"),
    ];
    let mut stores = Vec::new();
    for (folder, schema) in folders.iter().zip(schemas) {
        let Some(location) = location(folder.path()) else { return };
        stores.push(<Db as Database>::open(&location, schema).await.expect("opens"));
    }
    let [payment_db, fraud_db, ledger_db] = &stores[..] else { unreachable!() };
    let log: Arc<dyn Transport> = Arc::new(Embedded::open(folders[0].path().join("log.db")).await.expect("opens"));
    let policy = Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(200), Duration::from_millis(500));
    let service = |name, db: &Db| Service::new(name, db.clone(), log.clone()).retry(policy);
    let rules = || Rules { approve_percent: 100, salt: String::new(), limit: i64::MAX, per_minute: None };
    let load = async |step: i64| {
        for amount in step * STEP + 1..=(step + 1) * STEP {
            let payment = Payment { id: Uuid::now_v7(), amount, from: "alice".into(), to: "bob".into() };
            let mut tx = Outbox::new("payment", payment_db.clone()).begin().await.expect("begins");
            tx.publish(PaymentReceived { payment, received_at: chrono::Utc::now() }).await.expect("published");
            tx.commit().await.expect("commits");
        }
    };

    let payment = Process::start(service("payment", payment_db).emits::<PaymentReceived>()).await;
    let old_fraud = Process::start(service("fraud", fraud_db).on(with(rules(), assess))).await;
    let old_ledger = Process::start(service("ledger", ledger_db).on(settle_v1)).await;
    load(0).await;
    until(ledger_db, "SELECT count(*) FROM malote.parked WHERE type = 'payment.approved.v1'", |count| {
        count == STEP / 10
    })
    .await;

    // consumers first; the producer does not even wait until the old consumer is gone
    let (ledger, ()) = tokio::join!(Process::start(service("ledger", ledger_db).on(settle_v2).convert(to_v2)), load(1));
    let (fraud, ()) = tokio::join!(Process::start(service("fraud", fraud_db).on(with(rules(), assess_v2))), load(2));
    tokio::join!(old_fraud.stop(), load(3));
    tokio::join!(old_ledger.stop(), load(4));

    let all = 5 * STEP;
    until(ledger_db, "SELECT count(*) FROM entries", |count| count == 2 * all).await;
    until(ledger_db, "SELECT balance - opening FROM accounts WHERE name = 'bob'", |paid| paid == all * (all + 1) / 2)
        .await;
    until(fraud_db, "SELECT count(*) FROM malote.outbox WHERE type = 'payment.approved.v2'", |count| count >= STEP)
        .await;
    until(ledger_db, "SELECT (SELECT count(*) FROM malote.parked) + (SELECT count(*) FROM malote.dead)", |count| {
        count == 0
    })
    .await;
    tokio::join!(payment.stop(), fraud.stop(), ledger.stop());
}
