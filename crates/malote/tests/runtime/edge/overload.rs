//! More requests than the database can take, on a SQLite file that somebody else writes to.

use crate::common::{LONG, TestStore};
use axum::{Router, body::Body, response::Response, routing::post};
use futures::future::join_all;
use http::{Request, StatusCode};
use malote::{
    Class, DeadLetter, IdempotencyStore, Outbox, Store, StoreError,
    edge::{Attempt, Idempotency, Limits, Problem},
    sqlite::{Sqlite, Tx},
};
use malote_core::{
    Admission, Lease, LeaseOutcome, ProcessId, Read, RequestClaim, RequestKey, SaveOutcome, Sealer, StoredResponse,
    relay::{Cursor, Window},
};
use std::{
    error::Error,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};
use tower::ServiceExt;
use uuid::Uuid;

/// Many more than may claim at once.
const REQUESTS: usize = 300;
const UNUSED: &str = "the edge has no use for it";

/// A database that counts what the edge asks of it.
#[derive(Clone)]
struct Counted(Sqlite, Arc<AtomicUsize>);

impl IdempotencyStore for Counted {
    async fn claim(
        &self,
        key: &RequestKey,
        print: &[u8; 32],
        by: Uuid,
        lease: Duration,
    ) -> Result<RequestClaim, StoreError> {
        self.1.fetch_add(1, SeqCst);
        self.0.claim(key, print, by, lease).await
    }
    async fn finish(
        &self,
        tx: &mut Tx,
        key: &RequestKey,
        by: Uuid,
        answer: &StoredResponse,
    ) -> Result<bool, StoreError> {
        self.0.finish(tx, key, by, answer).await
    }
    async fn release(&self, key: &RequestKey, by: Uuid) -> Result<bool, StoreError> {
        self.1.fetch_add(1, SeqCst);
        self.0.release(key, by).await
    }
}

impl Store for Counted {
    type Tx = Tx;
    async fn begin(&self, sealer: Sealer) -> Result<Tx, StoreError> {
        self.0.begin(sealer).await
    }
    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class {
        self.0.classify(error)
    }
    async fn admit(&self, _: &mut Tx, _: &str, _: &[Admission]) -> Result<Vec<bool>, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn seen(&self, _: &str, _: &[Admission]) -> Result<Vec<bool>, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn set_aside(&self, _: &mut Tx, _: &DeadLetter) -> Result<(), StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn take_lease(&self, _: &str, _: ProcessId, _: Duration) -> Result<LeaseOutcome, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn release_lease(&self, _: &Lease) -> Result<(), StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn read(&self, _: &Window) -> Result<Read, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn save(&self, _: &Lease, _: &Cursor, _: Duration) -> Result<SaveOutcome, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn woken(&self) {
        unreachable!("{UNUSED}")
    }
    async fn upkeep(&self, _: &Cursor) -> Result<String, StoreError> {
        unreachable!("{UNUSED}")
    }
}

async fn pay(attempt: Attempt<Counted>) -> Result<Response, Problem> {
    let mut tx = attempt.begin().await?;
    sqlx::query("insert into payment values ($1)").bind(attempt.key()).execute(&mut *tx).await?;
    Ok(attempt.commit(tx, StatusCode::ACCEPTED).await)
}

struct Bank {
    router: Router,
    store: Sqlite,
    /// How often the edge came to the database for a turn to write.
    asked: Arc<AtomicUsize>,
}

impl Bank {
    /// With the transaction of somebody who writes to its database, and keeps it from all others.
    async fn overloaded(work_time: Duration) -> (Self, Tx) {
        let store = Sqlite::fresh("edge").await.unwrap();
        store.execute("create table payment (key text not null)").await;
        let asked = Arc::<AtomicUsize>::default();
        let limits = Limits { work_time, lease: 2 * LONG, ..Limits::default() };
        let layer = Idempotency::new(Counted(store.clone(), asked.clone()), "bank").limits(limits).unwrap();
        let router = Router::new().route("/payment", post(pay)).route_layer(layer);
        let writing = Outbox::new("somebody", store.clone()).begin().await.unwrap();
        (Self { router, store, asked }, writing)
    }

    fn pay(&self, key: &str) -> impl Future<Output = StatusCode> + use<> {
        let request = Request::post("/payment").header("idempotency-key", key).body(Body::from("{}")).unwrap();
        let answer = self.router.clone().oneshot(request);
        async move { answer.await.unwrap().status() }
    }

    /// As many as it cannot take.
    fn pay_all(&self) -> impl Future<Output = Vec<StatusCode>> + use<> {
        join_all((0..REQUESTS).map(|number| self.pay(&format!("old-{number}"))))
    }
}

/// Lets all tasks go as far as they get without the database.
async fn until_all_wait() {
    for _ in 0..100 {
        tokio::task::yield_now().await;
    }
}

#[tokio::test]
async fn requests_whose_time_is_over_leave_nothing_to_be_done() {
    let (bank, writing) = Bank::overloaded(Duration::from_millis(300)).await;
    assert!(bank.pay_all().await.into_iter().all(|status| status == StatusCode::SERVICE_UNAVAILABLE));
    until_all_wait().await;
    let asked = bank.asked.load(SeqCst);
    assert!(asked < REQUESTS / 4, "{asked} turns to write for {REQUESTS} requests without effect");
    writing.rollback().await.unwrap();
    assert_eq!(bank.pay("next").await, StatusCode::ACCEPTED);
    assert_eq!(bank.store.count("select count(*) from payment").await, 1);
}

#[tokio::test]
async fn after_an_overload_the_next_request_is_served_first() {
    let (bank, writing) = Bank::overloaded(LONG).await;
    let old = tokio::spawn(bank.pay_all());
    until_all_wait().await;
    let next = tokio::spawn(bank.pay("next"));
    until_all_wait().await;
    writing.rollback().await.unwrap();
    assert_eq!(next.await.unwrap(), StatusCode::ACCEPTED);
    let before = bank.store.count("select count(*) from payment").await - 1;
    assert!(before < REQUESTS as i64 / 4, "{before} of {REQUESTS} that came earlier were served before it");
    assert!(old.await.unwrap().into_iter().all(|status| status == StatusCode::ACCEPTED));
}
