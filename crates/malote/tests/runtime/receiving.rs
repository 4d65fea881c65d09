//! The consumer receives while its handlers run.

use crate::common::*;
use malote::{
    Event as _, Outcome, Runtime, Service, Transport, TransportError,
    sqlite::{Sqlite, Tx},
    with,
};
use malote_core::{
    BoxFuture, Delivery, ParkingStore as _, ProcessId, Publisher, RecordOffset, Subscription, inspect::ONLY_FOR, wire,
};
use std::{future::pending, sync::Arc};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// A transport whose deliveries a function makes, of the number of the request.
#[derive(Clone)]
struct Scripted {
    script: Arc<dyn Fn(i64) -> BoxFuture<'static, Delivery> + Send + Sync>,
    asked: i64,
}

impl Transport for Scripted {
    fn system(&self) -> &'static str {
        "scripted"
    }
    fn ensure<'a>(&'a self, _: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async { Ok(()) })
    }
    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        Box::pin(pending())
    }
    fn subscribe<'a>(
        &'a self,
        _: &'a str,
        _: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        Box::pin(async { Ok(Box::new(self.clone()) as Box<dyn Subscription>) })
    }
}

impl Subscription for Scripted {
    fn next(&mut self, _: usize) -> BoxFuture<'_, Result<Vec<Delivery>, TransportError>> {
        Box::pin(async {
            let delivery = (self.script)(self.asked).await;
            self.asked += 1;
            Ok(vec![delivery])
        })
    }
    fn hold(&mut self, _: &[(String, i32)]) {}
    fn acknowledge<'a>(&'a mut self, _: &'a [RecordOffset]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async { Ok(()) })
    }
    fn close(self: Box<Self>) -> BoxFuture<'static, ()> {
        Box::pin(async {})
    }
}

fn worker(
    store: Sqlite,
    script: impl Fn(i64) -> BoxFuture<'static, Delivery> + Send + Sync + 'static,
) -> Service<Sqlite> {
    Service::new("worker", store, Arc::new(Scripted { script: Arc::new(script), asked: 0 })).without_relay()
}

/// A ping at the offset of its number. Those of partition 1 are for another consumer.
fn at(partition: i32, offset: i64) -> BoxFuture<'static, Delivery> {
    let mut envelope = sealed(&ping("k", offset));
    envelope.headers.extend((partition == 1).then(|| (ONLY_FOR.into(), "another".into())));
    let place = RecordOffset { topic: Ping::topic().into(), partition, offset, assignment: 1 };
    Box::pin(std::future::ready(Delivery { place, record: wire::encode(&envelope) }))
}

#[tokio::test]
async fn a_stop_finishes_what_runs_and_begins_nothing_that_waits() {
    async fn until_stopped(ping: Ping, _: &mut Tx, (handled, stopped): &(Log<Ping>, CancellationToken)) -> Outcome {
        stopped.cancelled().await;
        handled.add(ping);
        Ok(())
    }
    let (handled, received, stopped) = (Log::default(), CancellationToken::new(), CancellationToken::new());
    let tokens = (received.clone(), stopped.clone());
    let script = move |n| {
        if n < 2 {
            return at(0, n);
        }
        tokens.0.cancel();
        // the consumer gives this request up when it is told to stop
        let stopped = tokens.1.clone().drop_guard();
        Box::pin(async move { (pending().await, stopped).0 }) as BoxFuture<'static, Delivery>
    };
    let worker =
        worker(Sqlite::fresh("worker").await.unwrap(), script).on(with((handled.clone(), stopped), until_stopped));
    // not ready yet, perhaps: the blocked handler holds the write lock
    let running = Running::spawn(Runtime::new().with(worker));
    signal("two records are received", received.cancelled()).await;
    running.stop().await;
    assert_eq!(handled.all(), [ping("k", 0)]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn records_for_others_do_not_keep_a_handler_waiting() {
    let flood_ends = CancellationToken::new();
    // also on a failure: a consumer that never yields would keep the test from ending
    let _ends = flood_ends.clone().drop_guard();
    let handled = Log::default();
    let seen = handled.clone();
    let script = move |n| match n {
        1 => at(0, n),
        _ if seen.all().is_empty() && !flood_ends.is_cancelled() => at(1, n),
        _ => Box::pin(pending()),
    };
    let worker = worker(Sqlite::fresh("worker").await.unwrap(), script).on(with(handled.clone(), note::<Tx>));
    let running = Running::spawn(Runtime::new().with(worker));
    handled.until(|all| !all.is_empty()).await;
    running.stop().await;
}

/// Their runs and their locks would be taken for those of the process that has died.
#[tokio::test]
async fn nothing_is_received_while_crash_suspects_run() {
    let (store, handled, at_next_request) = (Sqlite::fresh("worker").await.unwrap(), Log::default(), Log::default());
    store.take_custody("worker", ProcessId(Uuid::now_v7()), &[(Ping::topic().into(), 0)]).await.unwrap();
    let seen = (handled.clone(), at_next_request.clone());
    let script = move |n| {
        if n == 0 {
            return at(0, n);
        }
        seen.1.add(seen.0.all().len());
        Box::pin(pending())
    };
    let running = serve(worker(store, script).on(with(handled, note::<Tx>))).await;
    assert_eq!(at_next_request.until(|all| !all.is_empty()).await[0], 1);
    running.stop().await;
}
