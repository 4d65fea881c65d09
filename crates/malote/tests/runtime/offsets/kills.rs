//! A consumer is killed while calls are under way. The system tests run this on Kafka.

use crate::common::*;
use malote::{IdempotencyKey, Outcome, Runtime, Service, Transport, with};
use std::{sync::Arc, time::Duration};

/// A message becomes a dead letter only if it is in flight at more deaths than this.
const KILLS: i64 = 3;
/// Messages per kill.
const EACH: i64 = 24;

/// The `stuck` call never returns. The others take different times, so that a later one is often done first.
async fn call(ping: Ping, _: IdempotencyKey, (called, stuck): &(Log<i64>, Option<i64>)) -> Outcome<Ping> {
    called.add(ping.n);
    if *stuck == Some(ping.n) {
        std::future::pending::<()>().await;
    }
    tokio::time::sleep(Duration::from_millis(ping.n.unsigned_abs() * 7 % 20)).await;
    Ok(ping)
}

/// Each kill comes when later calls have passed a stuck one. In the end each record of the topic is recorded once.
pub async fn lose_no_record<S: TestStore>(transport: Arc<dyn Transport>) {
    let Some(store) = S::fresh("caller").await else { return };
    let called = Log::default();
    let caller = |stuck| {
        Service::new("caller", store.clone(), transport.clone())
            .effect(with((called.clone(), stuck), call), reply::<S::Tx>)
            .terminal::<Pong>()
            .without_relay()
            .batch(200)
    };
    let recorded = "select count(*) from malote.outbox";
    for first in (0..KILLS).map(|kill| kill * EACH) {
        deliver(&transport, (first..first + EACH).map(|n| ping(&format!("k{}", n % 30), n))).await;
        let running = Running::spawn(Runtime::new().with(caller(Some(first))));
        called.until(|all| all.contains(&first)).await;
        wait_until("later calls are recorded", async || store.count(recorded).await, |n| *n > first + EACH / 2).await;
        running.kill();
    }
    let running = serve(caller(None)).await;
    store.until_count(recorded, KILLS * EACH).await;
    running.stop().await;
    assert_eq!(store.count("select count(*) from malote.inbox where consumer = 'caller'").await, KILLS * EACH);
}
