//! A restore loses the rows of `cancel_saga`, while their messages stay on the timer topic.

use super::documents::{call, coordinate, stored_sagas, until};
use crate::common::*;
use malote::{
    Runtime, Service, Transport,
    inspect::{Filter, Inspect as _, Redrive},
    postgres::Postgres,
    saga::{Saga, SagaAction, Sagas, id_for_key, sleep},
};
use malote_core::{
    BoxFuture, Publisher, RawRecord, Subscription, TransportError,
    internal::{
        Tracked,
        positions::{GroupAdmin, PartitionBounds},
    },
};
use malote_testkit::conformance::messages::act;
use serde_json::Value;
use std::{ops::Range, sync::Arc, time::SystemTime};
use tokio::sync::watch;

on_postgres!(
    no_message_overtakes_a_cancellation_that_a_restore_has_lost,
    parked_messages_and_actions_wait_for_the_scan,
    an_unproven_cancellation_holds_the_pivot_until_an_operator_decides,
);

const APPROVAL: &str = r#"{"by": "ana"}"#;

/// A transport whose consumers join, and whose scans run, only when the test permits.
struct Gated {
    inner: Arc<dyn Transport>,
    may_join: watch::Sender<bool>,
    may_scan: watch::Sender<bool>,
}

async fn opened(gate: &watch::Sender<bool>) {
    gate.subscribe().wait_for(|is_open| *is_open).await.unwrap();
}

type Reply<'a, T> = BoxFuture<'a, Result<T, TransportError>>;

impl Transport for Gated {
    fn system(&self) -> &'static str {
        self.inner.system()
    }

    fn ensure<'a>(&'a self, topics: &'a [String]) -> Reply<'a, ()> {
        self.inner.ensure(topics)
    }

    fn publisher(&self) -> Reply<'_, Box<dyn Publisher>> {
        self.inner.publisher()
    }

    fn groups(&self) -> Option<&dyn GroupAdmin> {
        Some(self)
    }

    fn subscribe<'a>(&'a self, group: &'a str, topics: &'a [String]) -> Reply<'a, Box<dyn Subscription>> {
        self.inner.subscribe(group, topics)
    }

    fn subscribe_tracked<'a>(&'a self, group: &'a str, topics: &'a [String]) -> Reply<'a, Tracked> {
        Box::pin(async move {
            opened(&self.may_join).await;
            self.inner.subscribe_tracked(group, topics).await
        })
    }
}

impl GroupAdmin for Gated {
    fn bounds<'a>(&'a self, group: &'a str, topics: &'a [String], time: SystemTime) -> Reply<'a, Vec<PartitionBounds>> {
        self.inner.groups().unwrap().bounds(group, topics, time)
    }

    fn scan<'a>(
        &'a self,
        topic: &'a str,
        ranges: &'a [Range<i64>],
        keep: fn(&RawRecord) -> bool,
    ) -> Reply<'a, Vec<(i64, RawRecord)>> {
        Box::pin(async move {
            opened(&self.may_scan).await;
            self.inner.groups().unwrap().scan(topic, ranges, keep).await
        })
    }

    fn has_members<'a>(&'a self, group: &'a str) -> Reply<'a, bool> {
        self.inner.groups().unwrap().has_members(group)
    }

    fn remove<'a>(&'a self, group: &'a str, successor: Option<&'a str>) -> Reply<'a, bool> {
        self.inner.groups().unwrap().remove(group, successor)
    }
}

/// Leaves these sagas at their approval, without a coordinator.
async fn start_sagas(store: &Postgres, log: &Arc<dyn Transport>, keys: &[&str]) {
    let (running, _) = coordinate(store, log.clone()).await;
    for key in keys {
        call(store, "start", &[&format!(r#"{{"order": "{key}", "amount": 1}}"#)]).await;
        until(store, key, "/waiting/0/step", "approval").await;
    }
    running.stop().await;
}

/// Cancels these sagas, publishes the outbox, and loses it and the cancellations' rows.
async fn cancel_and_lose(store: &Postgres, log: &Arc<dyn Transport>, keys: &[&str]) {
    for key in keys {
        assert_eq!(call(store, "cancel", &[*key, "a mistake"]).await, true);
    }
    let relay = serve(Service::new("shop", store.clone(), log.clone())).await;
    let last = store.count("SELECT max(seq) FROM malote.outbox").await;
    store.until_count("SELECT max(high) FROM malote.relay", last).await;
    relay.stop().await;
    store.execute("DELETE FROM malote.saga_cancellation").await;
    store.execute("DELETE FROM malote.outbox").await;
}

/// The same, and starts the coordinator.
async fn cancel_and_restore(store: &Postgres, log: Arc<dyn Transport>, keys: &[&str]) -> (Running, Arc<Gated>) {
    cancel_and_lose(store, &log, keys).await;
    let gated =
        Arc::new(Gated { inner: log, may_join: watch::Sender::new(false), may_scan: watch::Sender::new(false) });
    let service = Service::new("shop", store.clone(), gated.clone()).sagas(stored_sagas(store).await);
    (Running::spawn(Runtime::new().with(service)), gated)
}

async fn charges(store: &Postgres) -> i64 {
    store.count("SELECT count(*) FROM malote.outbox WHERE type = 'charge.v1'").await
}

async fn no_message_overtakes_a_cancellation_that_a_restore_has_lost(store: Postgres) {
    let (log, keys) = (log().await, ["kept", "a", "b", "c", "d"]);
    start_sagas(&store, &log, &keys).await;
    for key in keys {
        call(&store, "signal", &[key, "approved.v1", APPROVAL]).await;
    }
    let (running, gated) = cancel_and_restore(&store, log, &keys[1..]).await;
    gated.may_scan.send_replace(true);
    store.until_count("SELECT count(*) FROM malote.saga_cancellation", 4).await;
    // lost again, unnoticed by a process without partitions
    store.execute("DELETE FROM malote.saga_cancellation").await;
    gated.may_join.send_replace(true);

    until(&store, "kept", "/waiting/0/step", "charge").await;
    for key in &keys[1..] {
        assert_eq!(until(&store, key, "/status", "compensated").await["reason"], "shop asked for it: a mistake");
    }
    running.stop().await;
    assert_eq!(charges(&store).await, 1);
}

async fn parked_messages_and_actions_wait_for_the_scan(store: Postgres) {
    let log = log().await;
    start_sagas(&store, &log, &["signalled", "skipped", "abandoned"]).await;
    let other_version =
        Sagas::new("shop", store.clone()).define(Saga::named("purchase", 2).step(sleep::<Value>("pause", HOUR)));
    let running =
        Running::spawn(Runtime::new().with(Service::new("shop", store.clone(), log.clone()).sagas(other_version)));
    call(&store, "signal", &["signalled", "approved.v1", APPROVAL]).await;
    store.until_count("SELECT count(*) FROM malote.parked", 1).await;
    running.stop().await;
    store.advance_clock(HOUR).await;

    let (running, gated) = cancel_and_restore(&store, log, &["signalled", "skipped"]).await;
    let skip = SagaAction::Skip { step: "approval".into(), answer: Some(APPROVAL.into()) };
    let skip = store.ask_deed(&act(), id_for_key("purchase", "skipped"), &skip).await.unwrap();
    // actions are tried in order, and this one needs no scan
    store.ask_deed(&act(), id_for_key("purchase", "abandoned"), &SagaAction::Abandon).await.unwrap();
    until(&store, "abandoned", "/status", "abandoned").await;
    store.until_count("SELECT count(*) FROM malote.parked WHERE error LIKE '%scanned for cancellations%'", 1).await;

    gated.may_scan.send_replace(true);
    until(&store, "signalled", "/status", "compensated").await;
    let outcome =
        wait_until("the skip is decided", async || store.deed_outcome(skip).await.unwrap(), Option::is_some).await;
    assert!(outcome.is_some_and(|outcome| outcome.denied));
    running.stop().await;
    assert_eq!(charges(&store).await, 0);
}

/// As if the backup were older than the key. The signals precede the cancellations, and the outbox has only them.
async fn an_unproven_cancellation_holds_the_pivot_until_an_operator_decides(store: Postgres) {
    let (log, keys) = (log().await, ["genuine", "forged"]);
    start_sagas(&store, &log, &keys).await;
    for key in keys {
        call(&store, "signal", &[key, "approved.v1", APPROVAL]).await;
    }
    store.execute("CREATE TABLE backup AS TABLE malote.outbox").await;
    cancel_and_lose(&store, &log, &keys).await;
    store.execute("INSERT INTO malote.outbox OVERRIDING SYSTEM VALUE TABLE backup").await;
    store.execute("UPDATE malote.store_identity SET saga_key = DEFAULT").await;
    let (running, sagas) = coordinate(&store, log).await;
    store.until_count("SELECT count(*) FROM malote.dead", 2).await;
    store.until_count("SELECT count(*) FROM malote.parked WHERE error LIKE '%unproven cancellation%'", 2).await;
    let skip = SagaAction::Skip { step: "approval".into(), answer: Some(APPROVAL.into()) };
    assert!(sagas.act(&act(), id_for_key("purchase", "forged"), &skip).await.unwrap().denied);
    assert_eq!(charges(&store).await, 0);

    let letter =
        |key| Filter { key: Some(format!("{0} (saga {0})", id_for_key("purchase", key))), ..Filter::default() };
    let redrive = Redrive { dry: false, per_second: 0, although_newer: false };
    assert_eq!(store.redrive(&act(), &letter("genuine"), redrive).await.unwrap().done, 1);
    assert_eq!(store.discard(&act(), &letter("forged"), false).await.unwrap().done, 1);
    until(&store, "genuine", "/status", "compensated").await;
    until(&store, "forged", "/waiting/0/step", "charge").await;
    running.stop().await;
    assert_eq!(charges(&store).await, 1);
}
