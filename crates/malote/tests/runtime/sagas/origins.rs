//! An instance never inherits from another with its ID.

use super::{
    documents::{self, call, coordinate},
    operations::{command, operation},
    shop::*,
};
use crate::common::*;
use malote::{
    Causation, Event, Outbox, Service, Transaction,
    postgres::Postgres,
    saga::{Direction, Saga, SagaAction, Sagas, Status, id_for_key, step, wait_for},
    with,
};
use malote_core::{Prune, internal::IncidentKind};
use malote_testkit::conformance::messages::act;
use std::time::Duration;
use uuid::Uuid;

on_each_store!(
    another_start_takes_nothing_of_a_lost_saga_and_sends_nothing,
    participants_refuse_another_start_that_precedes_the_lost_messages,
    a_start_with_the_state_or_the_cause_of_a_lost_saga_continues_it,
    a_continuation_does_not_wait_for_the_next_retry_of_the_lost_messages,
    an_operation_with_other_content_is_not_answered_from_storage,
    a_compensation_never_undoes_the_step_of_another_saga,
    a_key_starts_a_new_saga_after_its_tombstone_has_expired,
    a_repeated_cause_ends_with_the_same_event_although_no_message_shows_the_lost_saga,
);
mod in_sql {
    use super::*;

    on_postgres!(
        a_start_in_sql_takes_no_lost_signal_or_cancellation_unless_its_state_is_equal,
        a_lost_cancellation_waits_for_the_start_of_its_continuation
    );
}

pub const DEAD: &str = "SELECT count(*) FROM malote.dead";
pub const PARKED: &str = "SELECT count(*) FROM malote.parked";

/// Its commands do not show the state. It waits for a ping if `waits`.
pub fn order(waits: bool) -> Saga<Order> {
    with_steps(Saga::named("purchase", 1), waits)
}

pub fn with_steps(saga: Saga<Order>, waits: bool) -> Saga<Order> {
    let end = |n: i64| move |order: &Order| Pong { key: order.id.to_string(), n };
    let release = malote::saga::compensation(|order: &Order| Release::from(order.id));
    let saga = saga.step(step("reserve", |order: &Order| Reserve::from(order.id)).within(HOUR).undone_by(release));
    let saga = if waits { saga.step(wait_for::<Order, Ping>("approval", HOUR)) } else { saga };
    let charge = step("charge", |order: &Order| Charge { order: order.id, note: "first".into() });
    saga.step(charge.within(HOUR).pivot()).on_end(Status::Completed, end(1)).on_end(Status::Compensated, end(2))
}

/// Starts a saga in one of two states.
pub async fn begin<S: TestStore>(shop: &Shop<S>, sagas: &Sagas<S>, id: Uuid, charged: bool, cause: Option<Uuid>) {
    let cause = Causation { causation_id: cause, ..Causation::default() };
    let mut tx = Outbox::new("order", shop.order.clone()).begin_after(cause).await.unwrap();
    assert!(sagas.start(&mut tx, "purchase", id, &Order { id, charged }).await.unwrap());
    tx.commit().await.unwrap();
}

/// Takes a stopped coordinator back to before its first saga. With `rereads`, the transport still has its messages.
pub async fn restore<S: TestStore>(store: &S, rereads: bool) {
    for table in ["saga_log", "saga", "scheduled", "outbox"] {
        store.execute(&format!("DELETE FROM malote.{table}")).await;
    }
    if rereads {
        store.execute("DELETE FROM malote.inbox").await;
        store.execute("UPDATE malote.consumer_offset SET next_offset = 0").await;
    }
}

/// Completes a saga for each cause, and loses them. Returns their IDs.
pub async fn lose<S: TestStore>(shop: &Shop<S>, sagas: &Sagas<S>, causes: &[Option<Uuid>], rereads: bool) -> Vec<Uuid> {
    let (running, mut ids) = (shop.start_all(sagas).await, Vec::new());
    for cause in causes {
        let id = Uuid::now_v7();
        begin(shop, sagas, id, false, *cause).await;
        // the version without a wait refuses it
        let _ = sagas.signal_now(id, &ping("k", 1)).await;
        ended(sagas, id, Status::Completed).await;
        ids.push(id);
    }
    running.stop().await;
    restore(&shop.order, rereads).await;
    ids
}

async fn until_held<S: TestStore>(store: &S, sagas: &Sagas<S>, id: Uuid) {
    let saga = until(sagas, id, |saga| saga.status != Status::Running).await;
    assert_eq!(saga.reason.as_deref(), Some("@origin: a restore has lost another saga with this ID"), "{saga:?}");
    let incidents =
        format!("SELECT count(*) FROM malote.incident WHERE kind = '{}'", IncidentKind::SagaIdReused.as_str());
    assert_eq!(store.count(&incidents).await, 1);
}

fn continue_lost() -> SagaAction {
    SagaAction::Skip { step: "@origin".into(), answer: None }
}

pub async fn published<S: TestStore>(store: &S, condition: &str) -> i64 {
    store.count(&format!("SELECT count(*) FROM malote.outbox WHERE {condition}")).await
}

async fn another_start_takes_nothing_of_a_lost_saga_and_sends_nothing<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([order(true)]);
    let ids = lose(&shop, &sagas, &[None, None], true).await;
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(PARKED, 6).await;
    let waits = shop.order.internal().unwrap().parked_waits(9).await.unwrap();
    assert!(!waits.is_empty() && waits.iter().all(|wait| wait.lacks_saga), "{waits:?}");
    for id in &ids {
        begin(&shop, &sagas, *id, true, None).await;
        until_held(&shop.order, &sagas, *id).await;
    }
    shop.order.until_count(&format!("{PARKED} WHERE error LIKE '%has lost a saga%'"), 4).await;
    assert!(sagas.act(&act(), ids[0], &SagaAction::Retry { step: None }).await.unwrap().denied);
    assert_eq!(published(&shop.order, "true").await, 0);

    for (id, choice, status) in
        [(ids[0], SagaAction::Compensate, Status::Compensated), (ids[1], continue_lost(), Status::Completed)]
    {
        assert!(!sagas.act(&act(), id, &choice).await.unwrap().denied);
        ended(&sagas, id, status).await;
        assert_eq!([Reserve::TYPE, Release::TYPE, Charge::TYPE].map(|kind| shop.script.times(kind, id)), [1, 0, 1]);
    }
    shop.order.until_count(PARKED, 0).await;
    running.stop().await;
    let lost_end = Uuid::new_v5(&ids[0], b"end:compensated");
    assert_eq!(published(&shop.order, &format!("key = '{}' AND id <> '{lost_end}'", ids[0])).await, 1);
}

async fn participants_refuse_another_start_that_precedes_the_lost_messages<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([order(false)]);
    for (n, rereads) in [(1, false), (2, true)] {
        let id = lose(&shop, &sagas, &[None], rereads).await[0];
        begin(&shop, &sagas, id, true, None).await;
        let running = shop.start_all(&sagas).await;
        until_held(&shop.order, &sagas, id).await;
        shop.stock.until_count(&format!("{DEAD} WHERE reason LIKE '%belongs to another saga%'"), n).await;
        assert_eq!(published(&shop.stock, &format!("key = '{id}' AND type = '{}'", Reserved::TYPE)).await, 1);
        assert_eq!(published(&shop.order, "true").await, 1);

        assert!(!sagas.act(&act(), id, &continue_lost()).await.unwrap().denied);
        until(&sagas, id, |saga| saga.status == Status::Completed).await;
        running.stop().await;
        assert_eq!([Reserve::TYPE, Charge::TYPE].map(|kind| shop.script.times(kind, id)), [1, 1]);
        assert_eq!(shop.stock.count(DEAD).await, n, "a stored reply does not close it");
    }
}

async fn a_start_with_the_state_or_the_cause_of_a_lost_saga_continues_it<S: TestStore>(shop: Shop<S>) {
    let (sagas, cause) = (shop.sagas([order(true)]), Some(Uuid::now_v7()));
    let ids = lose(&shop, &sagas, &[Some(Uuid::now_v7()), cause], true).await;
    begin(&shop, &sagas, ids[0], false, None).await;
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(&format!("SELECT count(*) FROM malote.saga_lost WHERE saga = '{}'", ids[1]), 1).await;
    begin(&shop, &sagas, ids[1], true, cause).await;
    // the lost signals apply, although the outbox no longer has them
    for id in ids {
        ended(&sagas, id, Status::Completed).await;
        shop.card.until_count(&format!("SELECT count(*) FROM malote.outbox WHERE key = '{id}'"), 2).await;
        assert_eq!([Reserve::TYPE, Charge::TYPE].map(|kind| shop.script.times(kind, id)), [1, 1]);
        assert_eq!(published(&shop.order, &format!("id = '{}'", Uuid::new_v5(&id, b"end:completed"))).await, 1);
    }
    running.stop().await;
    assert_eq!([shop.stock.count(DEAD).await, shop.card.count(DEAD).await], [0, 0]);
}

async fn a_continuation_does_not_wait_for_the_next_retry_of_the_lost_messages<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([order(true)]);
    let id = lose(&shop, &sagas, &[None], true).await[0];
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(PARKED, 3).await;
    running.stop().await;
    shop.order.execute(&format!("UPDATE malote.lane SET due_at = {}", S::IN_AN_HOUR)).await;

    let running = shop.start_all(&sagas).await;
    begin(&shop, &sagas, id, false, None).await;
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
}

/// The pivot's participant has the operation with another note, and no origin.
async fn an_operation_with_other_content_is_not_answered_from_storage<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    let running = shop.start_all(&sagas).await;
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let first = command(&mut tx, &Charge::from(id), operation(id, "charge", Direction::Do), None);
    tx.append(vec![first]).await.unwrap();
    tx.commit().await.unwrap();
    shop.order.until_count("SELECT count(*) FROM malote.inbox WHERE source = 'card'", 1).await;

    begin(&shop, &sagas, id, false, None).await;
    assert!(ended(&sagas, id, Status::Stuck).await.reason.unwrap().contains("other content"));
    running.stop().await;
    assert_eq!(
        (shop.card.count(DEAD).await, published(&shop.card, &format!("type = '{}'", Charged::TYPE)).await),
        (1, 1)
    );
    assert_eq!(shop.script.times(Charge::TYPE, id), 1);
}

async fn a_compensation_never_undoes_the_step_of_another_saga<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([order(false)]);
    let id = lose(&shop, &sagas, &[None], false).await[0];
    begin(&shop, &sagas, id, true, None).await;
    let running = shop.start_all(&sagas).await;
    until_held(&shop.order, &sagas, id).await;
    sagas.act(&act(), id, &SagaAction::Compensate).await.unwrap();
    assert_eq!(step_of(&ended(&sagas, id, Status::Stuck).await, "reserve"), "undo failed");
    running.stop().await;
    assert_eq!(shop.script.times(Release::TYPE, id), 0);
}

/// The participants and the end event's consumer still remember the first saga.
async fn a_key_starts_a_new_saga_after_its_tombstone_has_expired<S: TestStore>(shop: Shop<S>) {
    let (sagas, id, ends) = (shop.sagas([order(false)]), Uuid::now_v7(), Log::default());
    let listener = Service::new("mail", shop.card.clone(), shop.log.clone()).on(with(ends.clone(), hear::<S::Tx>));
    let running = start(shop.participants().with(shop.coordinator(&sagas)).with(listener.without_relay())).await;
    for (before, charged) in [false, false, true].into_iter().enumerate() {
        begin(&shop, &sagas, id, charged, None).await;
        ended(&sagas, id, Status::Completed).await;
        ends.until(|ends| ends.len() > before).await;
        assert_eq!([Reserve::TYPE, Charge::TYPE].map(|kind| shop.script.times(kind, id)), [before + 1; 2]);
        for what in [Prune::Sagas(Duration::ZERO), Prune::Tombstones(Duration::ZERO)] {
            assert_eq!(shop.order.prune(what, 9, false).await.unwrap().rows, 1);
        }
    }
    running.stop().await;
}

async fn a_repeated_cause_ends_with_the_same_event_although_no_message_shows_the_lost_saga<S: TestStore>(
    shop: Shop<S>,
) {
    let end = |order: &Order| Pong { key: order.id.to_string(), n: 1 };
    let sagas = shop.sagas([Saga::named("purchase", 1).step(open_order()).on_end(Status::Completed, end)]);
    let (id, cause) = (Uuid::now_v7(), Some(Uuid::now_v7()));
    begin(&shop, &sagas, id, false, None).await;
    for what in [Prune::Sagas(Duration::ZERO), Prune::Tombstones(Duration::ZERO)] {
        assert_eq!(shop.order.prune(what, 9, false).await.unwrap().rows, 1);
    }
    shop.order.execute("CREATE TABLE ends AS SELECT id FROM malote.outbox").await;
    for is_repeat in [false, true] {
        restore(&shop.order, false).await;
        shop.order.advance_clock(HOUR).await;
        begin(&shop, &sagas, id, false, cause).await;
        assert_eq!(published(&shop.order, "id IN (SELECT id FROM ends)").await, i64::from(is_repeat));
        shop.order.execute("INSERT INTO ends SELECT id FROM malote.outbox").await;
    }
}

async fn a_start_in_sql_takes_no_lost_signal_or_cancellation_unless_its_state_is_equal(store: Postgres) {
    let (log, keys) = (log().await, ["approved", "cancelled", "approved again", "cancelled again"]);
    let (running, _) = coordinate(&store, log.clone()).await;
    for key in keys {
        call(&store, "start", &[&format!(r#"{{"order": "{key}", "amount": 1}}"#)]).await;
        if key.starts_with("approved") {
            call(&store, "signal", &[key, "approved.v1", r#"{"by": "ana"}"#]).await;
            documents::until(&store, key, "/waiting/0/step", "charge").await;
        } else {
            call(&store, "cancel", &[key]).await;
            documents::until(&store, key, "/status", "compensated").await;
        }
    }
    store.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done' AND day = 'epoch'", 8).await;
    running.stop().await;
    restore(&store, true).await;
    store.execute("DELETE FROM malote.saga_cancellation").await;
    store.execute("DELETE FROM malote.token_key").await;
    for (key, amount) in keys.into_iter().zip([2, 2, 1, 1]) {
        call(&store, "start", &[&format!(r#"{{"amount":{amount},"order":"{key}"}}"#)]).await;
    }

    let (running, sagas) = coordinate(&store, log).await;
    documents::until(&store, "approved again", "/waiting/0/step", "charge").await;
    documents::until(&store, "cancelled again", "/status", "compensated").await;
    for key in ["approved", "cancelled"] {
        documents::until(&store, key, "/status", "stuck").await;
    }
    // a pending cancellation would deny this
    assert!(!sagas.act(&act(), id_for_key("purchase", "cancelled"), &SagaAction::Abandon).await.unwrap().denied);
    assert_eq!(call(&store, "cancel", &["approved"]).await, true);
    documents::until(&store, "approved", "/status", "compensated").await;
    store.until_count(PARKED, 0).await;
    running.stop().await;
    assert_eq!((published(&store, "type = 'charge.v1'").await, store.count(DEAD).await), (1, 0));
}

/// Otherwise the saga would end without compensating the lost one's first step.
async fn a_lost_cancellation_waits_for_the_start_of_its_continuation(store: Postgres) {
    let (log, state) = (log().await, r#"{"order": "a", "amount": 1}"#);
    let (running, _) = coordinate(&store, log.clone()).await;
    call(&store, "start", &[state]).await;
    call(&store, "cancel", &["a"]).await;
    documents::until(&store, "a", "/status", "compensated").await;
    running.stop().await;
    restore(&store, true).await;
    let (running, _) = coordinate(&store, log.clone()).await;
    store.until_count(PARKED, 2).await;
    running.stop().await;

    store.execute("UPDATE malote.lane SET due_at = now() + interval '10 minutes' WHERE key NOT LIKE '%(saga%'").await;
    // the new start would end a wait for the saga
    store.execute("UPDATE malote.parked SET error = 'delayed' WHERE key NOT LIKE '%(saga%'").await;
    call(&store, "start", &[state]).await;
    let (running, _) = coordinate(&store, log).await;
    store.until_count(&format!("{PARKED} WHERE error LIKE '%has caught up%'"), 1).await;
    store.execute("UPDATE malote.lane SET due_at = now() WHERE key NOT LIKE '%(saga%'").await;
    documents::until(&store, "a", "/status", "compensated").await;
    running.stop().await;
}
