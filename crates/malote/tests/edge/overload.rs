//! More requests than the database can take, on a SQLite file that somebody else writes to.

use super::wrapper::Wrapper;
use crate::common::{HOUR, TestStore};
use axum::{Router, body::Body, response::Response, routing::post};
use futures::future::join_all;
use http::{Request, StatusCode};
use malote::{
    Outbox,
    edge::{Attempt, Idempotency, Limits, Problem},
    sqlite::{Sqlite, Tx},
};
use std::time::Duration;
use tower::ServiceExt;

/// Many more than may claim at once.
const REQUESTS: usize = 300;

async fn pay(attempt: Attempt<Wrapper<Sqlite>>) -> Result<Response, Problem> {
    let mut tx = attempt.begin().await?;
    sqlx::query("insert into payment values ($1)").bind(attempt.key()).execute(&mut *tx).await?;
    Ok(attempt.commit(tx, StatusCode::ACCEPTED).await)
}

struct Bank {
    router: Router,
    store: Sqlite,
    counted: Wrapper<Sqlite>,
}

impl Bank {
    /// With the transaction of somebody who writes to its database, and keeps it from all others.
    /// `work_time` applies to `pay_all` only.
    async fn overloaded(work_time: Duration) -> (Self, Tx) {
        let store = Sqlite::fresh("edge").await.unwrap();
        store.execute("create table payment (key text not null)").await;
        let counted = Wrapper::counting(store.clone());
        // clones of a layer share its queue
        let layer = Idempotency::new(counted.clone(), "bank");
        let route = |work_time| {
            let limits = Limits { work_time, lease: 2 * HOUR, ..Limits::default() };
            post(pay).route_layer(layer.clone().limits(limits).unwrap())
        };
        let router = Router::new().route("/old", route(work_time)).route("/next", route(HOUR));
        let writing = Outbox::new("somebody", store.clone()).begin().await.unwrap();
        (Self { router, store, counted }, writing)
    }

    fn pay(&self, path: &str, key: &str) -> impl Future<Output = StatusCode> + use<> {
        let request = Request::post(path).header("idempotency-key", key).body(Body::from("{}")).unwrap();
        let answer = self.router.clone().oneshot(request);
        async move { answer.await.unwrap().status() }
    }

    /// As many as it cannot take.
    fn pay_all(&self) -> impl Future<Output = Vec<StatusCode>> + use<> {
        join_all((0..REQUESTS).map(|number| self.pay("/old", &format!("old-{number}"))))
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
    let asked = bank.counted.calls();
    assert!(asked < REQUESTS / 4, "{asked} turns to write for {REQUESTS} requests without effect");
    writing.rollback().await.unwrap();
    assert_eq!(bank.pay("/next", "next").await, StatusCode::ACCEPTED);
    assert_eq!(bank.store.count("select count(*) from payment").await, 1);
}

#[tokio::test]
async fn after_an_overload_the_next_request_is_served_first() {
    let (bank, writing) = Bank::overloaded(HOUR).await;
    let old = tokio::spawn(bank.pay_all());
    until_all_wait().await;
    let next = tokio::spawn(bank.pay("/next", "next"));
    until_all_wait().await;
    writing.rollback().await.unwrap();
    assert_eq!(next.await.unwrap(), StatusCode::ACCEPTED);
    let before = bank.store.count("select rowid - 1 from payment where key = 'next'").await;
    assert!(before < REQUESTS as i64 / 4, "{before} of {REQUESTS} that came earlier were served before it");
    assert!(old.await.unwrap().into_iter().all(|status| status == StatusCode::ACCEPTED));
}
