//! Signals from Rust, and end events.

use super::shop::*;
use crate::common::*;
use malote::{
    Event, Outbox, Service, Transaction,
    inspect::{Filter, Redrive},
    postgres::Postgres,
    saga::{Entry, EntryKind, Saga, SagaAction, Status, wait_for},
    sqlite::Sqlite,
    with,
};
use malote_core::{Class, chain, internal::signals::Signal};
use malote_testkit::conformance::messages::act;
use uuid::Uuid;

on_each_store!(
    a_signal_commits_with_its_transaction_and_the_end_is_published_once,
    a_signal_committed_before_the_deadline_wins_after_an_outage,
    a_process_without_the_version_parks_a_signal_before_its_deadline,
    a_dead_lettered_signal_still_decides_its_step,
    only_the_first_signal_and_its_repetitions_count,
    the_correction_of_an_invalid_signal_counts,
);

/// Waits for a ping, then runs a local step. The end event's number tells the status.
fn approval() -> Saga<Order> {
    let end = |n: i64| move |order: &Order| Pong { key: order.id.to_string(), n };
    Saga::named("purchase", 4)
        .step(wait_for::<Order, Ping>("approval", HOUR).done(|order, ping| order.charged = ping.n == 1))
        .step(open_order())
        .on_end(Status::Completed, end(1))
        .on_end(Status::Compensated, end(2))
        .on_end(Status::Abandoned, end(3))
}

/// Waits for the first history entry of a kind.
pub async fn entry<S: TestStore>(store: &S, id: Uuid, what: EntryKind) -> Entry {
    let find =
        async || store.saga_log(id).await.unwrap().into_iter().map(|row| row.entry).find(|entry| entry.what == what);
    wait_until("the history has the entry", find, Option::is_some).await.unwrap()
}

async fn a_signal_commits_with_its_transaction_and_the_end_is_published_once<S: TestStore>(shop: Shop<S>) {
    let (sagas, outbox, ends) = (shop.sagas([approval()]), Outbox::new("order", shop.order.clone()), Log::default());
    let topology = shop.coordinator(&sagas).topology().clone();
    assert_eq!(Vec::from_iter(topology.emits.iter().map(|event| &*event.name)), ["order.saga-timer.v1", Pong::TYPE]);
    let running = serve(shop.coordinator(&sagas).on(with(ends.clone(), hear::<S::Tx>))).await;
    let id = shop.buy(&sagas).await;
    assert_eq!(sagas.signal_now(Uuid::now_v7(), &ping("k", 1)).await.unwrap_err().class, Class::Transient);
    let wrong = sagas.signal_now(id, &Opened::from(id)).await.unwrap_err();
    assert_eq!(wrong.class, Class::Final);
    assert!(chain(&wrong).contains("never waits for order.opened.v1; its signals are ping.v1"), "{wrong:?}");

    let mut tx = outbox.begin().await.unwrap();
    assert!(sagas.signal(&mut tx, id, &ping("k", 0)).await.unwrap());
    tx.rollback().await.unwrap();
    assert!(sagas.signal_now(id, &ping("k", 1)).await.unwrap());
    assert!(ended(&sagas, id, Status::Completed).await.state.charged);
    assert!(!sagas.signal_now(id, &ping("k", 2)).await.unwrap());
    assert_eq!(entry(&shop.order, id, EntryKind::Ignored).await.reason.unwrap(), "ping.v1: the saga has ended");
    ends.until(|ends| ends.len() == 1).await;

    let abandoned = shop.buy(&sagas).await;
    sagas.act(&act(), abandoned, &SagaAction::Abandon).await.unwrap();
    assert_eq!(numbers(&ends.until(|ends| ends.len() == 2).await), [1, 3]);
    running.stop().await;
    assert_eq!(shop.order.count("select count(*) from malote.outbox where type = 'pong.v1'").await, 2);
    assert_eq!(shop.order.count("select count(*) from malote.dead").await, 0);

    shop.order.execute("update malote.saga set removed = true").await;
    let rows = shop.order.count("select count(*) from malote.outbox").await;
    assert!(!sagas.signal_now(id, &ping("k", 1)).await.unwrap());
    assert_eq!(shop.order.count("select count(*) from malote.outbox").await, rows);
}

async fn a_signal_committed_before_the_deadline_wins_after_an_outage<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([approval()]);
    let (ids, late) = (shop.buy_many(&sagas, 12).await, shop.buy(&sagas).await);
    for id in &ids {
        sagas.signal_now(*id, &ping("k", 1)).await.unwrap();
    }
    // the worst case: another process fires the deadlines, and publishes them
    shop.pass_deadlines().await;
    assert_eq!(shop.order.fire_until(chrono::Utc::now() + HOUR, 100).await.unwrap().moved, 13);
    sagas.signal_now(late, &ping("k", 1)).await.unwrap();
    shop.log.ensure(&["order.saga-timer.v1".into()]).await.unwrap();
    let relay = serve(Service::new("order", shop.order.clone(), shop.log.clone()).emits::<Pong>()).await;
    wait_until("all is sent", async || shop.order.status().await.unwrap().outbox.pending, |rows| *rows == 0).await;
    relay.stop().await;

    let running = serve(shop.coordinator(&sagas)).await;
    for id in ids {
        ended(&sagas, id, Status::Completed).await;
    }
    ended(&sagas, late, Status::Compensated).await;
    entry(&shop.order, late, EntryKind::Ignored).await;
    running.stop().await;
}

/// Three waits, of which the last is never signalled, so that the saga does not end.
fn three_waits() -> Saga<Order> {
    Saga::named("purchase", 1)
        .step(wait_for::<Order, Opened>("opening", HOUR))
        .step(wait_for::<Order, Ping>("approval", HOUR).done(|order, ping| order.charged = ping.n == 1))
        .step(wait_for::<Order, Weighed>("weighing", HOUR))
}

async fn only_the_first_signal_and_its_repetitions_count<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([three_waits()]);
    let id = shop.buy(&sagas).await;
    let send = async |n| sagas.signal_now(id, &ping("k", n)).await.unwrap();
    assert_eq!([send(1).await, send(2).await, send(1).await], [true, false, true], "in the outbox");
    let running = serve(shop.coordinator(&sagas)).await;
    entry(&shop.order, id, EntryKind::Kept).await;
    assert_eq!([send(2).await, send(1).await], [false, true], "kept");
    assert!(sagas.signal_now(id, &Opened::from(id)).await.unwrap());
    assert!(until(&sagas, id, |saga| saga.legs.iter().any(|leg| leg.id.step == "weighing")).await.state.charged);
    assert_eq!([send(2).await, send(1).await], [false, true], "applied");
    running.stop().await;

    shop.order.execute("update malote.saga set status = 'compensating', heading = 'undo'").await;
    assert!(!sagas.signal_now(id, &Weighed::from(id)).await.unwrap());
}

/// Has the type of `Ping`, but not its fields.
#[derive(serde::Serialize, serde::Deserialize)]
struct InvalidPing {
    key: String,
}
malote::event!(InvalidPing = "ping.v1"; key = |ping| ping.key);

async fn the_correction_of_an_invalid_signal_counts<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([approval()]);
    let (running, id) = (serve(shop.coordinator(&sagas)).await, shop.buy(&sagas).await);
    assert!(sagas.signal_now(id, &InvalidPing { key: "k".into() }).await.unwrap());
    entry(&shop.order, id, EntryKind::Ignored).await;
    assert!(sagas.signal_now(id, &ping("k", 1)).await.unwrap());
    assert!(!sagas.signal_now(id, &ping("k", 2)).await.unwrap());
    assert!(ended(&sagas, id, Status::Completed).await.state.charged);
    running.stop().await;
}

/// How 0.3.0 decodes a message of the timers' type. It parks one that it can decode if it lacks the saga's version, and makes
/// a dead letter of any other.
#[derive(serde::Deserialize)]
pub struct ReleasedTimer {
    pub timer: Option<String>,
}

async fn a_process_without_the_version_parks_a_signal_before_its_deadline<S: TestStore>(shop: Shop<S>) {
    let (old, new, outline) = (shop.purchases([1]), shop.sagas([approval()]), approval().outline());
    let (running, id) = (serve(shop.coordinator(&old)).await, shop.buy(&new).await);
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let signal = Signal::new(&outline, Ping::TYPE, br#"{"key": "k", "n": 1}"#, Some("ana")).unwrap();
    let envelope = signal.seal(tx.sealer(), "order", &outline, id, None).unwrap();
    assert!(serde_json::from_slice::<ReleasedTimer>(&envelope.payload).unwrap().timer.is_some());
    tx.append(vec![envelope.clone()]).await.unwrap();
    tx.commit().await.unwrap();
    // it can also send one, by the stored outline
    shop.order.define_sagas(&[outline]).await.unwrap();
    assert!(old.signal_now(id, &ping("k", 2)).await.unwrap());
    shop.pass_deadlines().await;
    shop.order.until_count("select count(*) from malote.parked", 3).await;
    running.stop().await;

    shop.pass_missing_code_delay().await;
    let running = serve(shop.coordinator(&new)).await;
    assert!(ended(&new, id, Status::Completed).await.state.charged);
    let done = entry(&shop.order, id, EntryKind::Done).await;
    assert_eq!((done.actor.as_deref(), done.envelope), (Some("ana"), Some(envelope.id)));
    running.stop().await;
}

async fn a_dead_lettered_signal_still_decides_its_step<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Open::TYPE, Behavior::Fails);
    let sagas = shop.sagas([approval()]);
    let (id, lost) = (shop.buy(&sagas).await, shop.buy(&sagas).await);
    for id in [id, lost] {
        sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    }
    shop.order.execute(&format!("delete from malote.saga where id = '{lost}'")).await;
    let running = serve(shop.coordinator(&sagas).retry(quick())).await;
    assert_eq!(step_of(&ended(&sagas, id, Status::Stuck).await, "approval"), "done");
    shop.order.until_count("select count(*) from malote.parked where error like '%not found%'", 1).await;

    let letter = Filter { key: Some(id.to_string()), ..Filter::default() };
    let redrive = Redrive { dry: false, per_second: 0, although_newer: true };
    assert_eq!(shop.order.redrive(&act(), &letter, redrive).await.unwrap().done, 1);
    entry(&shop.order, id, EntryKind::Ignored).await;
    running.stop().await;
}

macro_rules! in_own_transaction {
    ($name:ident, $store:ty, $pool:ty, $prefix:literal) => {
        #[tokio::test(flavor = "multi_thread")]
        async fn $name() {
            let Some((store, url)) = <$store>::shared("order").await else { return };
            let saga = Saga::named("purchase", 1).step(wait_for::<Order, Ping>("approval", HOUR));
            let (sagas, id) = (malote::saga::Sagas::new("order", store.clone()).define(saga), Uuid::now_v7());
            let pool = <$pool>::connect(&format!("{}{url}", $prefix)).await.unwrap();
            let mut tx = pool.begin().await.unwrap();
            assert!(sagas.start_in(&mut tx, "purchase", id, &Order { id, charged: false }).await.unwrap());
            assert!(sagas.signal_in(&mut tx, id, &ping("k", 1)).await.unwrap());
            assert!(!sagas.signal_in(&mut tx, id, &ping("k", 2)).await.unwrap());
            tx.commit().await.unwrap();
            let running = serve(Service::new("order", store, log().await).sagas(sagas.clone())).await;
            ended(&sagas, id, Status::Completed).await;
            running.stop().await;
        }
    };
}

in_own_transaction!(one_sqlite_transaction_starts_and_signals_a_saga, Sqlite, sqlx::SqlitePool, "sqlite:");
in_own_transaction!(one_postgresql_transaction_starts_and_signals_a_saga, Postgres, sqlx::PgPool, "");

#[tokio::test(flavor = "multi_thread")]
async fn a_sender_does_not_wait_for_a_locked_saga_and_sql_finds_it_by_its_id() {
    let Some(shop) = Shop::<Postgres>::create().await else { return };
    let sagas = shop.sagas([approval()]);
    let (running, ids) = (serve(shop.coordinator(&sagas)).await, shop.buy_many(&sagas, 2).await);
    let mut lock = shop.order.pool().begin().await.unwrap();
    sqlx::query("UPDATE malote.saga SET revision = revision").execute(&mut *lock).await.unwrap();
    assert!(signal("it is sent", sagas.signal_now(ids[0], &ping("k", 1))).await.unwrap());
    let call =
        format!(r#"SELECT malote.signal_saga('order', 'purchase', '{:X}', 'ping.v1', '{{"key":"k","n":1}}')"#, ids[1]);
    signal("it is sent", shop.order.execute(&call)).await;
    lock.rollback().await.unwrap();
    for id in ids {
        ended(&sagas, id, Status::Completed).await;
    }
    running.stop().await;
}
