//! An operation takes effect once, however often it is asked for, and not at all once it was called off.
use super::shop::*;
use crate::common::*;
use malote::{
    Envelope, Event, Message, Outbox, Runtime, Service, Transaction,
    inspect::ONLY_FOR,
    retry::Policy,
    saga::{Address, Command, Direction, LegId, OperationId, Status},
};
use malote_core::saga::OperationState;
use std::time::Duration;
use uuid::Uuid;

on_each_store!(
    what_is_asked_again_is_answered_again_and_done_once,
    a_step_that_comes_after_its_undoing_is_not_done,
    a_replayed_step_that_comes_after_its_undoing_is_a_dead_letter,
    a_repeat_does_not_undo_what_a_person_has_done,
    every_call_of_one_intent_has_one_key,
);

async fn what_is_asked_again_is_answered_again_and_done_once<S: TestStore>(shop: Shop<S>) {
    let gate = shop.script.hold(1, Charge::TYPE);
    let soon = Duration::from_millis(10);
    let charge = Policy::default().deadline(HOUR).backoff(soon, soon);
    let (running, sagas, id) = shop.start_purchase(Timeouts { charge, ..Timeouts::default() }).await;
    shop.script.calls.until(|calls| calls.len() == 1).await;
    // asked several times while the first call is under way
    for asks in 2..=3 {
        shop.pass_deadlines().await;
        until(&sagas, id, |saga| saga.legs.iter().any(|leg| leg.id.step == "charge card" && leg.doing.asks >= asks))
            .await;
    }
    gate.add_permits(1);
    ended(&sagas, id, Status::Completed).await;
    // every asking was answered by now, or will be without another call
    shop.card.until_count("select count(*) from malote.parked", 0).await;
    assert_eq!(shop.script.times(Charge::TYPE, id), 1);
    assert_eq!(shop.card.count("select count(*) from malote.operation").await, 1);
    running.stop().await;
}

pub fn operation(saga: Uuid, step: &str, direction: Direction) -> OperationId {
    OperationId { saga, leg: LegId::of(step), direction, attempt: 1 }
}

/// A command as a coordinator would send it.
pub fn command<C: Command, T: Transaction>(
    tx: &mut T,
    command: &C,
    operation: OperationId,
    undoes: Option<OperationId>,
) -> Envelope {
    let address = Address { definition: "elsewhere".into(), version: 1, operation, undoes };
    Envelope { headers: address.headers(), ..tx.sealer().seal(Message::of(command).unwrap()).unwrap() }
}

async fn a_step_that_comes_after_its_undoing_is_not_done<S: TestStore>(shop: Shop<S>) {
    let running = start(shop.participants().with(shop.coordinator(&shop.sagas([])))).await;
    let (id, outbox) = (Uuid::now_v7(), Outbox::new("order", shop.order.clone()));
    let (doing, undoing) = (operation(id, "reserve", Direction::Do), operation(id, "reserve", Direction::Undo));
    let mut tx = outbox.begin().await.unwrap();
    let first = command(&mut tx, &Release::from(id), undoing.clone(), Some(doing.clone()));
    let then = command(&mut tx, &Reserve::from(id), doing.clone(), None);
    let other = command(&mut tx, &Reserve::from(id), operation(id, "other", Direction::Do), None);
    tx.append(vec![first, then, other]).await.unwrap();
    tx.commit().await.unwrap();
    let ran = shop.script.ran.until(|ran| ran.len() == 2).await;
    assert_eq!(ran, [(Release::TYPE, id), (Reserve::TYPE, id)], "the second is the other one");
    shop.stock.until_count("select count(*) from malote.operation", 3).await;
    let mut tx = Outbox::new("stock", shop.stock.clone()).begin().await.unwrap();
    assert_eq!(shop.stock.recall(&mut tx, "stock", &doing).await.unwrap(), OperationState::CalledOff);
    assert!(matches!(shop.stock.recall(&mut tx, "stock", &undoing).await.unwrap(), OperationState::Answered(_)));
    tx.rollback().await.unwrap();
    running.stop().await;
}

/// As after a restore of the participant, when the topic still has the compensation but not the command.
async fn a_replayed_step_that_comes_after_its_undoing_is_a_dead_letter<S: TestStore>(shop: Shop<S>) {
    let running = start(shop.participants().with(shop.coordinator(&shop.sagas([])))).await;
    let (id, outbox) = (Uuid::now_v7(), Outbox::new("order", shop.order.clone()));
    let (doing, undoing) = (operation(id, "reserve", Direction::Do), operation(id, "reserve", Direction::Undo));
    let mut tx = outbox.begin().await.unwrap();
    let compensation = command(&mut tx, &Release::from(id), undoing, Some(doing.clone()));
    let mut replayed = command(&mut tx, &Reserve::from(id), doing, None);
    replayed.headers.push((ONLY_FOR.into(), "stock".into()));
    tx.append(vec![compensation, replayed]).await.unwrap();
    tx.commit().await.unwrap();
    shop.stock
        .until_count("select count(*) from malote.dead where reason like '%compensation was handled first%'", 1)
        .await;
    assert_eq!(shop.script.times(Reserve::TYPE, id), 0);
    running.stop().await;
}

async fn a_repeat_does_not_undo_what_a_person_has_done<S: TestStore>(shop: Shop<S>) {
    let running = start(shop.participants()).await;
    let (id, outbox) = (Uuid::now_v7(), Outbox::new("order", shop.order.clone()));
    let send = async |wanted: usize| {
        let mut tx = outbox.begin().await.unwrap();
        let one = command(&mut tx, &Reserve::from(id), operation(id, "reserve", Direction::Do), None);
        tx.append(vec![one]).await.unwrap();
        tx.commit().await.unwrap();
        let answers = "select count(*) from malote.outbox where type = 'stock.reserved.v1'";
        shop.stock.until_count(answers, wanted.try_into().unwrap()).await;
    };
    // the relay of the one who asks runs here, too
    let asking =
        start(Runtime::new().with(Service::new("order", shop.order.clone(), shop.log.clone()).emits::<Reserve>()))
            .await;
    send(1).await;
    // a person changes what was done; the coordinator, back from a crash, asks again
    send(2).await;
    assert_eq!(shop.script.times(Reserve::TYPE, id), 1, "answered again, not done again");
    asking.stop().await;
    running.stop().await;
}

async fn every_call_of_one_intent_has_one_key<S: TestStore>(mut shop: Shop<S>) {
    // the first process dies with the call under way: cut off, it has recorded nothing
    shop.script.hold(1, Charge::TYPE);
    let log = temp_path("log.db");
    shop.log = log_at(&log).await;
    let sagas = shop.purchases([1]);
    let others = start(Runtime::new().with(shop.stock_service()).with(shop.coordinator(&sagas))).await;
    let dying = serve(shop.card_service().without_relay()).await;
    let id = shop.buy(&sagas).await;
    shop.script.calls.until(|calls| calls.len() == 1).await;
    dying.kill();
    let running = Running::spawn(Runtime::new().with(shop.card_service()));
    // in steps that the living members survive, until the dead one has expired
    let calls = async || {
        advance_log_clock(&log, Duration::from_millis(25)).await;
        shop.script.calls.all().len()
    };
    wait_until("it is called again", calls, |calls| *calls >= 2).await;
    ended(&sagas, id, Status::Completed).await;
    let calls = shop.script.calls.all();
    let key = operation(id, "charge card", Direction::Do).idempotency_key().0;
    assert!(calls.iter().all(|call| *call == key), "{calls:?}, not {key}");
    stop_all([running, others]).await;
}
