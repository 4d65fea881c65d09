//! What fails on the saga's own side, and inputs that nothing waits for: the saga goes on, or says why not.
use super::shop::*;
use crate::common::*;
use malote::{
    Envelope, Event, Failure, IdempotencyKey, Outcome, Runtime, Service, Transaction,
    saga::{Answer, Command, Direction, EntryKind, Never, Saga, Sagas, Status, step},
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
    ac_062_an_answer_that_the_state_does_not_expect_is_noted_and_changes_nothing,
);

async fn a_local_compensation_that_fails_for_good_is_shown<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    place.shop.will(Reserve::TYPE, How::No).always(Cancel::TYPE, &How::Final);
    let (running, sagas) = place.open(Patience::default()).await;
    let id = place.buy(&sagas).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!(step_of(&saga, "open order"), "undo failed");
    assert!(format!("{saga:?}").contains("it cannot be done here"), "with the reason: {saga:#?}");
    assert_eq!(place.order.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
}

/// A coordinator that tries again soon, and not often.
fn hasty<S: TestStore>(place: &Place<S>, sagas: &Sagas<S>) -> Service<S> {
    place.coordinator(sagas).retry(quick())
}

async fn what_is_given_up_over_a_local_step_is_told_to_the_saga<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    place.shop.will(Reserve::TYPE, How::No).always(Cancel::TYPE, &How::Fails);
    let sagas = place.sagas([purchase(1, Patience::default())]);
    let running = start(place.participants().with(hasty(&place, &sagas))).await;
    let id = place.buy(&sagas).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!(step_of(&saga, "open order"), "undo failed");
    assert_eq!(step_of(&saga, "reserve stock"), "refused", "what the message said is not lost");
    running.stop().await;
}

async fn a_timer_that_is_given_up_over_a_local_step_is_told_to_the_saga<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    place.shop.always(Cancel::TYPE, &How::Fails);
    // nobody answers, and what follows from that is a local compensation
    let ask = step("reserve stock", |o: &Order| Reserve::from(o.id)).within(Duration::from_millis(1)).nothing_to_undo();
    let sagas = place.sagas([Saga::named("purchase", 1).step(open_order()).step(ask)]);
    let running = start(Runtime::new().with(hasty(&place, &sagas))).await;
    let id = place.buy(&sagas).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!(step_of(&saga, "open order"), "undo failed");
    running.stop().await;
}

async fn a_command_that_the_transport_refuses_is_known_at_once<S: TestStore>() {
    let Some(mut place) = Place::<S>::fresh().await else { return };
    let refuse = |envelope: &Envelope| match &*envelope.kind {
        Reserve::TYPE => Fate::Refuse("too large".into()),
        _ => Fate::Pass,
    };
    place.log = Arc::new(Faulty::new(place.log.clone(), refuse));
    let (running, sagas) = place.open(Patience::default()).await;
    let id = place.buy(&sagas).await;
    let saga = ended(&sagas, id, Status::Compensated).await;
    assert!(saga.reason.as_ref().is_some_and(|why| why.contains("too large")), "{:?}", saga.reason);
    running.stop().await;
}

async fn ac_062_an_answer_that_the_state_does_not_expect_is_noted_and_changes_nothing<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let gate = Arc::new(tokio::sync::Semaphore::new(0));
    place.shop.will(Charge::TYPE, How::Held(gate.clone()));
    let (running, sagas) = place.open(Patience::default()).await;
    let id = place.buy(&sagas).await;
    let ignored = async |times: usize| {
        let is_ignored = |entry: &&malote::saga::LogRow| entry.entry.what == EntryKind::Ignored;
        let end = std::time::Instant::now() + LONG;
        loop {
            let log = place.order.saga_log(id).await.unwrap();
            if log.iter().filter(is_ignored).count() == times {
                return;
            }
            assert!(std::time::Instant::now() < end, "not {times} times ignored: {log:#?}");
            tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
        }
    };
    until(&sagas, id, |saga| saga.legs.iter().any(|leg| leg.id.step == "charge card")).await;
    // the contrary of what was said, an undoing that nobody asked for, a step that is not there, another's answer
    place.answer(id, "reserve stock", Direction::Do, &NoStock::from(id)).await;
    place.answer(id, "reserve stock", Direction::Undo, &Released::from(id)).await;
    place.answer(id, "send parcel", Direction::Do, &Reserved::from(id)).await;
    place.answer(id, "charge card", Direction::Do, &Reserved::from(id)).await;
    ignored(4).await;
    let saga = sagas.read::<Order>(id).await.unwrap().unwrap();
    assert_eq!((step_of(&saga, "reserve stock"), step_of(&saga, "charge card")), ("done", "asked"));
    gate.add_permits(1);
    let before = ended(&sagas, id, Status::Completed).await;
    // and when it has ended
    place.answer(id, "charge card", Direction::Do, &Declined::from(id)).await;
    ignored(5).await;
    let after = sagas.read::<Order>(id).await.unwrap().unwrap();
    assert_eq!((after.status, after.legs, after.state), (before.status, before.legs, before.state));
    for waits in ["parked", "dead", "scheduled"] {
        assert_eq!(place.order.count(&format!("select count(*) from malote.{waits}")).await, 0, "{waits}");
    }
    running.stop().await;
}

/// A message of an order whose key it shares with all others.
macro_rules! shared {
    ($($name:ident = $kind:literal on $topic:literal),+ $(,)?) => { $(
        #[derive(Clone, Debug, Serialize, Deserialize)]
        struct $name { order: Uuid }
        impl Event for $name {
            const TYPE: &'static str = $kind;
            fn topic() -> &'static str { $topic }
            fn key(&self) -> String { "the till".into() }
        }
    )+ };
}

shared!(
    Print = "till.print.v1" on "till.commands",
    Printed = "till.printed.v1" on "till.replies",
    Ring = "till.ring.v1" on "till.commands",
    Rung = "till.rung.v1" on "till.replies",
);

impl Command for Print {
    type Done = Printed;
    type Refused = Never;
}

impl Command for Ring {
    type Done = Rung;
    type Refused = Never;
}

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

async fn a_command_that_always_fails_holds_up_no_other_saga_of_its_key<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let (jammed, broken) = (Uuid::now_v7(), Uuid::now_v7());
    let till = Service::new("till", place.card.clone(), place.log.clone())
        .command(with(jammed, print::<S::Tx>))
        .command_effect(with(broken, ring), rung::<S::Tx>);
    let saga = Saga::named("purchase", 1)
        .step(step("print", |o: &Order| Print { order: o.id }).within(LONG).nothing_to_undo())
        .step(step("ring", |o: &Order| Ring { order: o.id }).within(LONG).nothing_to_undo());
    let sagas = place.sagas([saga]);
    let running = start(Runtime::new().with(till).with(place.coordinator(&sagas))).await;
    for (waiting, id) in [jammed, broken].into_iter().enumerate() {
        assert!(place.begin(&sagas, id).await);
        place.card.until_count("select count(*) from malote.parked", waiting as i64 + 1).await;
    }
    for _ in 0..3 {
        let id = place.buy(&sagas).await;
        ended(&sagas, id, Status::Completed).await;
    }
    assert_eq!(place.card.count("select count(*) from malote.parked").await, 2);
    running.stop().await;
}
