//! What a service does fits on small stacks, without any optimisation, too.
//!
//! A future is built on the stack before it is moved to where it stays, once for each `async fn` on its way. The frames
//! that this takes show in a debug build first, and there they end the process.

use crate::common::*;
use crate::sagas::shop::*;
use axum::{
    Router,
    body::Body,
    http::{Request, StatusCode},
    response::Response,
    routing::post,
};
use malote::{
    Event, Failure, IdempotencyKey, IdempotencyStore, Outcome, Runtime, Service, Transaction,
    edge::{Attempt, Idempotency, Problem},
    inspect::Filter,
    postgres::Postgres,
    retry::Policy,
    saga::Status,
    sqlite::Sqlite,
    with,
};
use malote_testkit::conformance::messages::{AT_ONCE, act};
use std::time::Duration;
use tower::ServiceExt;

/// A quarter of what tokio gives its threads, and the standard library its own.
const STACK: usize = 512 << 10;

/// Runs a test on threads with small stacks, and nothing of it on this one.
fn on_small_stacks<F: Future<Output = ()> + 'static>(test: fn() -> F) {
    let mut threads = tokio::runtime::Builder::new_multi_thread();
    let runtime = threads.worker_threads(2).thread_stack_size(STACK).enable_all().build().unwrap();
    let thread = std::thread::Builder::new().stack_size(STACK).spawn(move || runtime.block_on(Box::pin(test())));
    thread.unwrap().join().unwrap();
}

/// Commands to handlers and to the outside, timers, and what fails, is tried again, is refused, and undone.
async fn purchases<S: TestStore>() {
    let Some(shop) = Shop::<S>::create().await else { return };
    let sagas = shop.purchases([1]);
    let running = shop.start_all(&sagas).await;
    shop.script.once(Reserve::TYPE, Behavior::Fails).once(Charge::TYPE, Behavior::Fails);
    let bought = shop.buy(&sagas).await;
    ended(&sagas, bought, Status::Completed).await;
    shop.script.once(Charge::TYPE, Behavior::Refuses).once(Release::TYPE, Behavior::Panics);
    let declined = shop.buy(&sagas).await;
    ended(&sagas, declined, Status::Compensated).await;
    shop.script.once(Reserve::TYPE, Behavior::Rejects);
    let refused = shop.buy(&sagas).await;
    ended(&sagas, refused, Status::Compensated).await;
    running.stop().await;
}

/// Fails once, for good, or in a panic; else it answers.
async fn falters<T: Transaction>(ping: Ping, _: &mut T, seen: &Log<i64>) -> Outcome<Pong> {
    let again = seen.all().contains(&ping.n);
    seen.add(ping.n);
    match ping.n {
        1 if !again => Err(Failure::retry("not yet")),
        2 if !again => Err(Failure::reject("never")),
        3 if !again => panic!("of all things"),
        n => Ok(Pong { key: ping.key, n }),
    }
}

async fn call(ping: Ping, _: IdempotencyKey, called: &Log<i64>) -> Outcome<Ping> {
    called.add(ping.n);
    Ok(ping)
}

async fn note<T: Transaction>(_: Ping, _: &mut T) -> Outcome {
    Ok(())
}

/// Services that nobody leads: events, calls to the outside, and what a person does about a dead letter.
async fn conversations<S: TestStore>() {
    let (Some(a), Some(b), Some(c)) = (S::fresh("asker").await, S::fresh("answerer").await, S::fresh("caller").await)
    else {
        return;
    };
    let (log, seen, called, heard) = (log().await, Log::default(), Log::default(), Log::default());
    let quick = Policy::default().backoff(Duration::from_millis(5), Duration::from_millis(40));
    let asker = Service::new("asker", a.clone(), log.clone()).emits::<Ping>().on(with(heard.clone(), hear::<S::Tx>));
    let answerer = Service::new("answerer", b.clone(), log.clone()).on(with(seen, falters::<S::Tx>)).retry(quick);
    let caller = Service::new("caller", c, log).effect(with(called.clone(), call), note::<S::Tx>);
    let running = start(Runtime::new().with(asker).with(answerer).with(caller)).await;
    ask(&a, (0..4).map(|n| ping(&n.to_string(), n))).await;
    heard.until(|all| all.len() == 3).await;
    b.until_count("SELECT count(*) FROM malote.dead", 1).await;
    assert_eq!(b.redrive(&act(), &Filter::default(), AT_ONCE).await.unwrap().done, 1);
    heard.until(|all| all.len() == 4).await;
    called.until(|all| all.len() == 4).await;
    running.stop().await;
}

async fn pay<S: IdempotencyStore>(attempt: Attempt<S>) -> Result<Response, Problem> {
    let tx = attempt.begin().await?;
    Ok(attempt.commit(tx, StatusCode::ACCEPTED).await)
}

async fn requests<S: TestStore + IdempotencyStore>() {
    let Some(store) = S::fresh("edge").await else { return };
    let router = Router::new().route("/", post(pay::<S>)).route_layer(Idempotency::new(store, "edge"));
    for _ in ["new", "known"] {
        let request = Request::post("/").header("idempotency-key", "one").body(Body::empty()).unwrap();
        assert_eq!(router.clone().oneshot(request).await.unwrap().status(), StatusCode::ACCEPTED);
    }
}

#[test]
fn a_service_needs_little_stack_on_sqlite() {
    on_small_stacks(purchases::<Sqlite>);
    on_small_stacks(conversations::<Sqlite>);
    on_small_stacks(requests::<Sqlite>);
}

#[test]
fn a_service_needs_little_stack_on_postgres() {
    on_small_stacks(purchases::<Postgres>);
    on_small_stacks(conversations::<Postgres>);
    on_small_stacks(requests::<Postgres>);
}
