//! Leaves something of every kind in a store and in its log.

use crate::{common::*, service::*};
use malote::{
    Event, IdempotencyStore, Message, Outbox, Runtime, Service, Transaction, Transport,
    inspect::{AuditInfo, Filter, Inspect},
    postgres::Postgres,
    saga::{ReplyOutcome, SagaAction, Status},
};
use malote_core::{
    RequestKey, StoredResponse,
    internal::{Limits, TypeChange, operator::Operator},
};
use std::{sync::Arc, time::Duration};
use uuid::Uuid;

/// In bytes; the logs refuse what is larger.
pub const LARGEST_RECORD: usize = 2_000;

pub const LIMITS: Limits = Limits { paused: false, rate: None, concurrency: Some(2) };

/// A request at the edge, by its key.
pub fn request(key: &str) -> RequestKey {
    RequestKey { caller: "ana".into(), scope: "POST /parcels".into(), key: key.into() }
}

pub fn answer() -> StoredResponse {
    StoredResponse { status: 202, headers: vec![("location".into(), "/parcels/1".into())], body: "sent".into() }
}

pub fn parcels(key: &str, numbers: std::ops::Range<i64>) -> Vec<Parcel> {
    numbers.map(|n| Parcel { key: key.into(), n }).collect()
}

pub async fn fill<S: ReplyingStore + IdempotencyStore>(store: &S, log: &Arc<dyn Transport>) {
    let desk = Desk { trouble: true, ..Desk::default() };
    let running = start(Runtime::new().with(service(store, log, &desk))).await;
    send(store, parcels("plain", 0..10)).await;
    send(store, parcels("waits", 10..13)).await;
    send(store, parcels("given up", 20..22)).await;
    send(store, (30..32).map(|n| Letter { key: "held".into(), n })).await;
    for key in ["completed", "waits", "refused", "unpaid"] {
        start_saga(store, "trip", key, 1).await;
    }
    for (status, count) in [(Status::Completed, 1), (Status::Running, 1), (Status::Compensated, 1), (Status::Stuck, 1)]
    {
        let query = format!("SELECT count(*) FROM malote.saga WHERE status = '{}'", status.as_str());
        store.until_count(&query, count).await;
    }
    store.until_count("SELECT count(*) FROM malote.parked", 5).await;
    store.until_count("SELECT count(*) FROM malote.dead", 3).await;
    fill_waits(store).await;
    fill_later_tables(store, log).await;
    running.stop().await;

    // it dies over a message, twice
    send(store, parcels("hangs", 40..41)).await;
    for deaths in 1..=2 {
        let runtime = Runtime::new().with(service(store, log, &desk));
        let dies = tokio::spawn(async move { runtime.run_until(std::future::pending::<()>()).await });
        desk.done.until(|done| done.iter().filter(|what| *what == "hangs").count() == deaths).await;
        dies.abort();
        let _ = dies.await;
    }

    // in the log, and not read
    let sender = Service::new("desk", store.clone(), log.clone()).emits::<Parcel>();
    let sending = start(Runtime::new().with(sender)).await;
    send(store, parcels("unread", 60..66)).await;
    wait_until("all is sent", async || store.status().await.unwrap().outbox.pending, |pending| *pending == 0).await;
    sending.stop().await;

    send(store, parcels("unsent", 70..76)).await;
    let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
    let due = tx.sealer().seal(Message::of(&parcels("scheduled", 50..51)[0]).unwrap()).unwrap();
    tx.schedule(Duration::from_secs(1).into(), due).await.unwrap();
    tx.commit().await.unwrap();
    let act = AuditInfo { actor: "ana".into(), reason: "she has paid".into() };
    Inspect::ask_deed(store, &act, trip_of("unpaid"), &SagaAction::Retry { step: None }).await.unwrap();
    store.internal().unwrap().change_type(&act, "desk", Letter::TYPE, TypeChange::Set(LIMITS), false).await.unwrap();
    Operator::of(store).unwrap().insert_start("desk", Letter::TYPE, chrono::DateTime::UNIX_EPOCH).await.unwrap();

    let (owner, lease) = (Uuid::now_v7(), Duration::from_secs(1));
    for key in ["answered", "left"] {
        store.claim(&request(key), &[7; 32], owner, lease).await.unwrap();
    }
    let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
    assert!(store.finish(&mut tx, &request("answered"), owner, &answer()).await.unwrap());
    tx.commit().await.unwrap();
}

/// Leaves one saga waiting for a deferred reply, one for a signal, and one asleep.
async fn fill_waits<S: ReplyingStore>(store: &S) {
    for (saga, key) in [("customs", "deferred"), ("customs", "unapproved"), ("storage", "asleep")] {
        start_saga(store, saga, key, 1).await;
    }
    store.until_count("SELECT count(reference) FROM malote.operation", 2).await;
    assert_eq!(store.report_weight("unapproved").await, ReplyOutcome::Sent);
    store.until_count("SELECT count(*) FROM malote.saga WHERE steps LIKE '%approval%'", 1).await;
}

/// What tables 6 to 11 added, while the service runs.
async fn fill_later_tables<S: TestStore>(store: &S, log: &Arc<dyn Transport>) {
    deliver_from(log, "till", 80).await;
    deliver_from(log, "kiosk", 81).await;

    let large = Message::of(&Parcel { key: "too large".into(), n: 82 }).unwrap();
    let payload = [&large.payload[..], &[b' '; LARGEST_RECORD]].concat().into();
    send_messages(store, [Message { payload, ..large }]).await;
    store.until_count("SELECT count(*) FROM malote.outbox WHERE refused", 1).await;

    send(store, ["overdue", "late"].map(|key| Ordered { key: key.into(), n: 83 })).await;
    store.until_count("SELECT count(*) FROM malote.stuck_flow", 2).await;
    send(store, [Delivered { key: "late".into(), n: 83 }]).await;

    send(store, parcels("recovers", 84..85)).await;
    store.until_count("SELECT count(*) FROM malote.parked WHERE key = 'recovers'", 1).await;
    let act = AuditInfo { actor: "ana".into(), reason: "the scales are free".into() };
    store.retry_now(&act, &Filter { key: Some("recovers".into()), ..Filter::default() }, false).await.unwrap();
    store.until_count("SELECT count(*) FROM malote.recovered", 1).await;

    // only the next release handles it, and that was rolled back
    let next = with_postcards(service(store, log, &Desk::default()), &Desk::default());
    start(Runtime::new().with(next)).await.stop().await;
    store.until_count("SELECT count(*) FROM malote.release", 2).await;
    send(store, [Postcard { key: "unhandled".into(), n: 85 }]).await;
    store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 1).await;
    until_all_is_read(store, log).await;
}

/// An outbox table that malote did not make, with a published row and one that the log refuses.
pub async fn fill_adopted(store: &Postgres, log: &Arc<dyn Transport>) {
    let table = "CREATE TABLE public.outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, \
                 event_type text, payload jsonb, created_at timestamptz DEFAULT now(), published_at timestamptz)";
    store.execute(table).await;
    for (key, size) in [("small", 1), ("large", LARGEST_RECORD)] {
        let row = format!("md5('{key}')::uuid, 'file', '{key}', 'file.archived.v1', to_jsonb(repeat('x', {size}))");
        store.execute(&format!("INSERT INTO public.outbox VALUES ({row})")).await;
    }
    let relay = adopted_relay(store, log).await;
    store.until_count("SELECT count(*) FROM malote.skipped", 1).await;
    store.until_count("SELECT count(published_at) FROM public.outbox", 1).await;
    relay.stop().await;
}
