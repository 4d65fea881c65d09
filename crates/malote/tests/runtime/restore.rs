//! A database that goes back in time, or whose sequence does, makes the relay skip nothing and consumers repeat nothing.

use crate::common::*;
use crate::spy::Spy;
use malote::{Message, Outcome, Runtime, Service, Transaction, with};
use malote_core::internal::{IncidentKind, InternalStore, ResetRefusal};
use malote_testkit::{conformance::messages::act, faults::Fate};
use std::time::Duration;

on_each_store!(
    a_running_relay_notices_that_its_rows_were_replaced,
    positions_that_went_back_stop_the_relay_until_a_reset,
    a_sequence_that_has_passed_the_cursor_again_hides_nothing,
    handling_an_event_again_emits_the_same_events,
    scheduled_events_with_derived_ids_keep_their_order,
    a_paused_consumer_handles_nothing_and_stays_ready,
    a_paused_consumer_reports_that_it_runs,
);

fn internal<S: TestStore>(store: &S) -> &dyn InternalStore {
    store.internal().unwrap()
}

async fn incidents<S: TestStore>(store: &S) -> Vec<String> {
    internal(store).incidents(10).await.unwrap().into_iter().map(|row| row.incident.kind).collect()
}

async fn until_heard(heard: &Log<Ping>, last: i64) -> Vec<i64> {
    heard.until(|all| all.iter().any(|ping| ping.n == last)).await.iter().map(|ping| ping.n).collect()
}

/// A statement that makes `last` the last position assigned.
fn set_sequence<S>(last: i64) -> String {
    match std::any::type_name::<S>().contains("Sqlite") {
        true => format!("UPDATE sqlite_sequence SET seq = {last} WHERE name = 'malote_outbox'"),
        false => format!("SELECT setval('malote.outbox_seq_seq', {}, false)", last + 1),
    }
}

/// One transaction replaces the rows, so the relay never sees the sequence behind its cursor, and loses no connection.
async fn a_running_relay_notices_that_its_rows_were_replaced<S: TestStore>(a: S, b: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    let (running, heard) = spy.start_both(&a, b).await;
    ask(&a, (1..=3).map(|n| ping("k", n))).await;
    a.until_count("SELECT max(high) FROM malote.relay", 3).await;

    let mut tx = malote::Outbox::new("asker", a.clone()).begin().await.unwrap();
    let prefix = if std::any::type_name::<S>().contains("Sqlite") { "malote_" } else { "malote." };
    tx.run(format!("UPDATE {prefix}relay SET high = 1, saved_high = 1 WHERE name = 'asker'")).await.unwrap();
    tx.run(format!("DELETE FROM {prefix}outbox WHERE seq > 1")).await.unwrap();
    tx.run(set_sequence::<S>(1)).await.unwrap();
    let later = (11..=14).map(|n| tx.sealer().seal(Message::of(&ping("k", n)).unwrap()).unwrap()).collect();
    tx.append(later).await.unwrap();
    tx.commit().await.unwrap();

    assert_eq!(until_heard(&heard, 14).await, [1, 2, 3, 11, 12, 13, 14]);
    assert_eq!(incidents(&a).await, [IncidentKind::OutboxRewound.as_str()]);
    running.stop().await;
}

/// Publishes five events, and leaves the outbox as logical replication does: the cursor is copied, the sequence is not.
async fn moved<S: TestStore>(a: &S, b: &S, spy: &Spy) {
    let (running, heard) = spy.start_both(a, b.clone()).await;
    ask(a, (1..=5).map(|n| ping("k", n))).await;
    until_heard(&heard, 5).await;
    a.until_count("SELECT max(high) FROM malote.relay", 5).await;
    running.stop().await;
    assert_eq!(internal(a).reset_outbox(&act(), None, false).await.unwrap(), Err(ResetRefusal::NotNeeded));
    a.execute("DELETE FROM malote.outbox").await;
    a.execute(&set_sequence::<S>(0)).await;
    // SQLite's times are milliseconds
    a.advance_clock(Duration::from_secs(1)).await;
}

async fn until_stopped<S: TestStore>(a: &S, spy: &Spy) {
    let running = Running::spawn(Runtime::new().with(spy.asker(a)));
    running.until_failing("asker relay", "malote relay reset").await;
    running.stop().await;
    assert_eq!(incidents(a).await, [IncidentKind::OutboxStopped.as_str()]);
    a.advance_clock(HOUR).await;
}

async fn reset_publishes_all_in_order<S: TestStore>(a: &S, b: S, spy: &Spy) {
    assert_eq!(spy.attempts(), 5, "nothing overtakes the rows behind the cursor");
    for dry in [true, false] {
        assert_eq!(internal(a).reset_outbox(&act(), None, dry).await.unwrap(), Ok(7));
    }
    assert_eq!(a.audit(9).await.unwrap().len(), 1);
    let (running, heard) = spy.start_both(a, b).await;
    ask(a, [ping("k", 18)]).await;
    assert_eq!(until_heard(&heard, 18).await, Vec::from_iter(11..=18));
    assert_eq!(incidents(a).await, [""; 0]);
    running.stop().await;
}

async fn positions_that_went_back_stop_the_relay_until_a_reset<S: TestStore>(a: S, b: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    moved(&a, &b, &spy).await;
    ask(&a, (11..=12).map(|n| ping("k", n))).await;
    until_stopped(&a, &spy).await;
    ask(&a, (13..=17).map(|n| ping("k", n))).await;
    until_stopped(&a, &spy).await;
    reset_publishes_all_in_order(&a, b, &spy).await;
}

/// No relay ran while the sequence was behind.
async fn a_sequence_that_has_passed_the_cursor_again_hides_nothing<S: TestStore>(a: S, b: S) {
    let spy = Spy::new(|_, _| Fate::Pass).await;
    moved(&a, &b, &spy).await;
    ask(&a, (11..=17).map(|n| ping("k", n))).await;
    until_stopped(&a, &spy).await;
    reset_publishes_all_in_order(&a, b, &spy).await;
}

async fn twice<T: Transaction>(ping: Ping, _: &mut T) -> Outcome<Vec<Pong>> {
    Ok(vec![Pong { key: ping.key.clone(), n: ping.n }, Pong { key: ping.key, n: -ping.n }])
}

async fn handling_an_event_again_emits_the_same_events<S: TestStore>(a: S, b: S) {
    let (log, heard) = (log().await, Log::default());
    let answerer = Service::new("answerer", a.clone(), log.clone()).on(twice::<S::Tx>);
    let listener = Service::new("listener", b, log.clone()).on(with(heard.clone(), hear::<S::Tx>));
    let running = start(Runtime::new().with(answerer).with(listener)).await;
    let [first, last] = [1, 2].map(|n| sealed(&ping("k", n)));
    deliver_envelopes(&log, [first.clone()]).await;
    heard.until(|all| all.len() == 2).await;
    a.execute("DELETE FROM malote.inbox").await;
    deliver_envelopes(&log, [first, last]).await;
    assert_eq!(numbers(&heard.until(|all| all.iter().any(|pong| pong.n == -2)).await), [1, -1, 2, -2]);
    assert_eq!(a.count("SELECT count(*) FROM malote.outbox").await, 6);
    running.stop().await;
}

async fn schedule_many<T: Transaction>(ping: Ping, tx: &mut T) -> Outcome {
    for n in 0..20 {
        let pong = tx.sealer().seal(Message::of(&Pong { key: ping.key.clone(), n })?)?;
        tx.schedule(chrono::DateTime::UNIX_EPOCH.into(), pong).await?;
    }
    Ok(())
}

async fn scheduled_events_with_derived_ids_keep_their_order<S: TestStore>(store: S) {
    let log = log().await;
    let running = serve(Service::new("timer", store, log.clone()).on(schedule_many::<S::Tx>).emits::<Pong>()).await;
    deliver(&log, [ping("k", 0)]).await;
    assert_eq!(read_pongs(&log, 20).await["k"], Vec::from_iter(0..20));
    running.stop().await;
}

async fn a_paused_consumer_handles_nothing_and_stays_ready<S: TestStore>(store: S) {
    let (log, heard) = (log().await, Log::default());
    let service = || Service::new("listener", store.clone(), log.clone()).on(with(heard.clone(), note::<S::Tx>));
    let until_paused = async |running: &Running| {
        let state = async || running.health.parts().remove("listener consumer");
        wait_until("the consumer is paused", state, |state| *state == Some(malote::State::Standby)).await;
        running.until_ready().await;
    };
    let first = serve(service()).await;
    deliver(&log, [ping("k", 1)]).await;
    until_heard(&heard, 1).await;
    assert!(internal(&store).pause(&act(), "listener", false).await.unwrap());
    until_paused(&first).await;
    deliver(&log, [ping("k", 2)]).await;
    let second = serve(service()).await;
    until_paused(&second).await;
    assert_eq!(heard.all().len(), 1);

    first.stop().await;
    assert!(internal(&store).resume(&act(), "listener", false).await.unwrap());
    assert_eq!(until_heard(&heard, 2).await, [1, 2]);
    second.stop().await;
}

async fn a_paused_consumer_reports_that_it_runs<S: TestStore>(store: S) {
    assert!(internal(&store).pause(&act(), "listener", false).await.unwrap());
    let service = Service::new("listener", store.clone(), log().await).on(with(Log::default(), note::<S::Tx>));
    let running = serve(service).await;
    let releases = async || store.releases("listener").await.unwrap().len();
    wait_until("its release is recorded", releases, |releases| *releases == 1).await;
    running.stop().await;
}
