//! Failures of the coordinator's own steps, and unexpected replies: the saga goes on, or says why it cannot.
use super::shop::*;
use crate::common::*;
use malote::{
    Envelope, Event, Failure, IdempotencyKey, Outcome, Runtime, Service, Transaction,
    saga::{Answer, Direction, EntryKind, Never, Saga, Sagas, Status, step},
    with,
};
use malote_testkit::faults::{Fate, Faulty};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use uuid::Uuid;

on_each_store!(
    a_local_compensation_that_fails_for_good_is_shown,
    what_is_given_up_over_a_local_step_is_told_to_the_saga,
    a_timer_that_is_given_up_over_a_local_step_is_told_to_the_saga,
    a_command_that_the_transport_refuses_is_known_at_once,
    a_command_that_always_fails_holds_up_no_other_saga_of_its_key,
    a_reply_that_does_not_fit_changes_nothing_and_is_reported,
    a_reply_that_precedes_its_command_or_is_repeated_is_not_reported,
);

async fn a_local_compensation_that_fails_for_good_is_shown<S: TestStore>(shop: Shop<S>) {
    shop.script.once(Reserve::TYPE, Behavior::Refuses).always(Cancel::TYPE, Behavior::Rejects);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!(step_of(&saga, "open order"), "undo failed");
    assert!(format!("{saga:?}").contains("it cannot be done here"), "with the reason: {saga:#?}");
    assert_eq!(shop.order.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
}

/// A coordinator that tries again soon, and not often.
fn hasty<S: TestStore>(shop: &Shop<S>, sagas: &Sagas<S>) -> Service<S> {
    shop.coordinator(sagas).retry(quick())
}

async fn what_is_given_up_over_a_local_step_is_told_to_the_saga<S: TestStore>(shop: Shop<S>) {
    shop.script.once(Reserve::TYPE, Behavior::Refuses).always(Cancel::TYPE, Behavior::Fails);
    let sagas = shop.purchases([1]);
    let running = start(shop.participants().with(hasty(&shop, &sagas))).await;
    let id = shop.buy(&sagas).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!(step_of(&saga, "open order"), "undo failed");
    assert_eq!(step_of(&saga, "reserve stock"), "refused", "what the message said is not lost");
    running.stop().await;
}

async fn a_timer_that_is_given_up_over_a_local_step_is_told_to_the_saga<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Cancel::TYPE, Behavior::Fails);
    // nobody answers, and what follows from that is a local compensation
    let ask = step("reserve stock", |o: &Order| Reserve::from(o.id)).within(Duration::from_millis(1)).nothing_to_undo();
    let sagas = shop.sagas([Saga::named("purchase", 1).step(open_order()).step(ask)]);
    let running = serve(hasty(&shop, &sagas)).await;
    let id = shop.buy(&sagas).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!(step_of(&saga, "open order"), "undo failed");
    running.stop().await;
}

async fn a_command_that_the_transport_refuses_is_known_at_once<S: TestStore>(mut shop: Shop<S>) {
    let refuse = |envelope: &Envelope| match &*envelope.kind {
        Reserve::TYPE => Fate::Refuse("too large".into()),
        _ => Fate::Pass,
    };
    shop.log = Arc::new(Faulty::new(shop.log.clone(), refuse));
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let saga = ended(&sagas, id, Status::Compensated).await;
    assert!(saga.reason.as_ref().is_some_and(|why| why.contains("too large")), "{:?}", saga.reason);
    running.stop().await;
}

/// After a restore, such replies are all that shows what the participants have done.
async fn a_reply_that_does_not_fit_changes_nothing_and_is_reported<S: TestStore>(shop: Shop<S>) {
    let gate = shop.script.hold(1, Charge::TYPE);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let ignored = async |times: usize| {
        let count = async || {
            shop.order.saga_log(id).await.unwrap().iter().filter(|row| row.entry.what == EntryKind::Ignored).count()
        };
        wait_until(&format!("{times} answers are ignored"), count, |count| *count == times).await;
    };
    until(&sagas, id, |saga| saga.legs.iter().any(|leg| leg.id.step == "charge card")).await;
    // the contrary of what was said, an undoing that nobody asked for, a step that is not there, another's answer
    shop.answer(id, "reserve stock", Direction::Do, &NoStock::from(id)).await;
    shop.answer(id, "reserve stock", Direction::Undo, &Released::from(id)).await;
    shop.answer(id, "send parcel", Direction::Do, &Reserved::from(id)).await;
    shop.answer(id, "charge card", Direction::Do, &Reserved::from(id)).await;
    ignored(4).await;
    let saga = sagas.read::<Order>(id).await.unwrap().unwrap();
    assert_eq!((step_of(&saga, "reserve stock"), step_of(&saga, "charge card")), ("done", "asked"));
    gate.add_permits(1);
    let before = ended(&sagas, id, Status::Completed).await;
    // and when it has ended
    shop.answer(id, "charge card", Direction::Do, &Declined::from(id)).await;
    shop.answer(id, "charge card", Direction::Undo, &Released::from(id)).await;
    ignored(6).await;
    let after = sagas.read::<Order>(id).await.unwrap().unwrap();
    assert_eq!((after.status, after.legs, after.state), (before.status, before.legs, before.state));
    let dead = |reason| format!("SELECT count(*) FROM malote.dead WHERE reason LIKE '%{id}%{reason}%'");
    assert_eq!(shop.order.count(&dead("contradicts")).await, 2);
    // the two that came while it ran are checked again
    shop.pass_deadlines().await;
    shop.order.until_count(&dead("never sent"), 3).await;
    for (table, rows) in [("parked", 0), ("dead", 5), ("scheduled", 0)] {
        assert_eq!(shop.order.count(&format!("SELECT count(*) FROM malote.{table}")).await, rows, "{table}");
    }
    running.stop().await;
}

/// A restored coordinator reads the replies of different topics in any order.
async fn a_reply_that_precedes_its_command_or_is_repeated_is_not_reported<S: TestStore>(shop: Shop<S>) {
    let gate = shop.script.hold(1, Reserve::TYPE);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let is_checked = async |times: i64| {
        let checks = async || shop.order.count("SELECT count(*) FROM malote.inbox WHERE source = 'order'").await;
        wait_until("the reply is checked again", checks, |checks| *checks >= times).await;
    };
    let check = "FROM malote.scheduled WHERE due_at < (SELECT max(due_at) FROM malote.scheduled)";
    shop.answer(id, "charge card", Direction::Do, &Charged::from(id)).await;
    shop.order.until_count(&format!("SELECT count(*) {check}"), 1).await;
    shop.order
        .execute(&format!("UPDATE malote.scheduled SET due_at = created_at WHERE id IN (SELECT id {check})"))
        .await;
    is_checked(1).await;
    assert_eq!(shop.order.count("SELECT count(*) FROM malote.dead").await, 0, "the saga may still send the command");
    gate.add_permits(1);
    ended(&sagas, id, Status::Completed).await;
    shop.answer(id, "charge card", Direction::Do, &Charged::from(id)).await;
    shop.order.until_count("SELECT count(*) FROM malote.inbox WHERE source = 'stock'", 3).await;
    shop.pass_deadlines().await;
    is_checked(2).await;
    assert_eq!(shop.order.count("SELECT count(*) FROM malote.dead").await, 0);
    running.stop().await;
}

/// A message of an order whose key it shares with all others.
macro_rules! shared {
    ($($name:ident = $kind:literal on $topic:literal),+ $(,)?) => { $(
        #[derive(Clone, Debug, Serialize, Deserialize)]
        struct $name { order: Uuid }
        malote::event!($name = $kind on $topic; key = |_| "the till");
    )+ };
}

shared!(
    Print = "till.print.v1" on "till.commands",
    Printed = "till.printed.v1" on "till.replies",
    Ring = "till.ring.v1" on "till.commands",
    Rung = "till.rung.v1" on "till.replies",
);

malote::command!(Print => Printed | Never);

malote::command!(Ring => Rung | Never);

async fn print<T: Transaction>(asked: Print, _: &mut T, jammed: &Uuid) -> Outcome<Answer<Print>> {
    if asked.order == *jammed {
        Err(Failure::retry("the paper is jammed"))
    } else {
        Ok(Ok(Printed { order: asked.order }))
    }
}

async fn ring(asked: Ring, _: IdempotencyKey, broken: &Uuid) -> Outcome<Uuid> {
    if asked.order == *broken { Err(Failure::retry("the bell is broken")) } else { Ok(asked.order) }
}

async fn rung<T: Transaction>(order: Uuid, _: &mut T) -> Outcome<Answer<Ring>> {
    Ok(Ok(Rung { order }))
}

async fn a_command_that_always_fails_holds_up_no_other_saga_of_its_key<S: TestStore>(shop: Shop<S>) {
    let (jammed, broken) = (Uuid::now_v7(), Uuid::now_v7());
    let till = Service::new("till", shop.card.clone(), shop.log.clone())
        .command(with(jammed, print::<S::Tx>))
        .command_effect(with(broken, ring), rung::<S::Tx>);
    let saga = Saga::named("purchase", 1)
        .step(step("print", |o: &Order| Print { order: o.id }).within(HOUR).nothing_to_undo())
        .step(step("ring", |o: &Order| Ring { order: o.id }).within(HOUR).nothing_to_undo());
    let sagas = shop.sagas([saga]);
    let running = start(Runtime::new().with(till).with(shop.coordinator(&sagas))).await;
    for (waiting, id) in [jammed, broken].into_iter().enumerate() {
        assert!(shop.begin(&sagas, id).await);
        shop.card.until_count("select count(*) from malote.parked", waiting as i64 + 1).await;
    }
    for _ in 0..3 {
        let id = shop.buy(&sagas).await;
        ended(&sagas, id, Status::Completed).await;
    }
    assert_eq!(shop.card.count("select count(*) from malote.parked").await, 2);
    running.stop().await;
}
