//! Two versions of one definition, and processes that have code for one of them only.
use super::shop::*;
use crate::common::*;
use malote::{
    Event, Outbox, Runtime, Transaction,
    inspect::Act,
    retry::Policy,
    saga::{Direction, Saga, SagaAction, Sagas, Status, step},
};
use std::{sync::Arc, time::Duration};
use tokio::sync::Semaphore;
use uuid::Uuid;

on_each_store!(
    ac_063_an_instance_ends_under_its_own_version,
    ac_063_a_process_without_its_code_leaves_it_alone,
    ac_063_an_answer_that_only_a_newer_version_knows_waits_for_its_code,
    ac_063_what_comes_for_a_saga_that_is_new_waits_for_its_code,
    ac_063_a_step_of_another_name_without_a_new_version_is_left_alone,
    ac_063_a_state_of_another_shape_without_a_new_version_is_left_alone,
    ac_063_what_comes_for_a_saga_that_a_newer_release_has_written_waits_for_it,
    ac_063_a_late_answer_to_a_saga_that_has_ended_needs_no_code,
    ac_063_what_waits_for_its_code_is_never_given_up,
);

async fn ac_063_an_instance_ends_under_its_own_version<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let gate = Arc::new(Semaphore::new(0));
    for _ in 0..10 {
        place.shop.will(Reserve::TYPE, How::Held(gate.clone()));
    }
    let participants = start(place.participants()).await;
    let old = place.sagas([purchase(1, Patience::default())]);
    let first = start(Runtime::new().with(place.coordinator(&old))).await;
    let mut ids = Vec::new();
    for _ in 0..10 {
        ids.push(place.buy(&old).await);
    }
    // the next release has both, and takes over while all of them are under way
    let both = place.sagas([purchase(1, Patience::default()), purchase(2, Patience::default())]);
    let second = start(Runtime::new().with(place.coordinator(&both))).await;
    first.stop().await;
    let mut newer = Vec::new();
    for _ in 0..10 {
        newer.push(place.buy(&both).await);
    }
    gate.add_permits(10);
    for (id, version) in ids.iter().map(|id| (id, 1)).chain(newer.iter().map(|id| (id, 2))) {
        let saga = ended(&both, *id, Status::Completed).await;
        assert_eq!((saga.version, saga.legs.len()), (version, 2 + version as usize), "{saga:#?}");
        assert_eq!(place.shop.times(Open::TYPE, *id), version as usize);
    }
    second.stop().await;
    participants.stop().await;
}

async fn ac_063_a_process_without_its_code_leaves_it_alone<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let participants = start(place.participants()).await;
    let old = place.sagas([purchase(1, Patience::default())]);
    let id = place.buy(&old).await;
    // this release has taken the old code away too early
    let new = place.sagas([purchase(2, Patience::default())]);
    let runtime = Runtime::new().with(place.coordinator(&new));
    let health = runtime.health();
    let without_code = Running::spawn(runtime);
    eventually("it says what it lacks", || format!("{:?}", health.parts()).contains("1 of purchase version 1")).await;
    assert!(!health.is_ready());
    // the answer has come, and waits; what is new goes on
    place.order.until_count("select count(*) from malote.parked", 1).await;
    let other = place.buy(&new).await;
    ended(&new, other, Status::Completed).await;
    assert_eq!(new.find(id).await.unwrap().unwrap().version, 1);
    assert_eq!(place.shop.times(Charge::TYPE, id), 0);
    without_code.stop().await;
    // a release that has both finishes it
    let both = place.sagas([purchase(1, Patience::default()), purchase(2, Patience::default())]);
    let running = start(Runtime::new().with(place.coordinator(&both))).await;
    ended(&both, id, Status::Completed).await;
    running.stop().await;
    participants.stop().await;
}

async fn ac_063_an_answer_that_only_a_newer_version_knows_waits_for_its_code<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let participants = start(place.participants()).await;
    let old = place.sagas([purchase(1, Patience::default())]);
    let both = place.sagas([purchase(1, Patience::default()), purchase(3, Patience::default())]);
    let first = start(Runtime::new().with(place.coordinator(&old))).await;
    let id = place.buy(&both).await;
    let waiting = format!("select count(*) from malote.parked where type = '{}'", Weighed::TYPE);
    place.order.until_count(&waiting, 1).await;
    // it has its turn, and is put off again
    place.order.until_count("select count(*) from malote.lane where epoch > 0 and due_at is not null", 1).await;
    first.stop().await;
    assert_eq!(place.order.count(&waiting).await, 1);
    assert_eq!(place.order.count("select count(*) from malote.dead").await, 0);
    let second = start(Runtime::new().with(place.coordinator(&both))).await;
    ended(&both, id, Status::Completed).await;
    second.stop().await;
    participants.stop().await;
}

/// The next release brings a saga that the old one has never heard of: its answers and its timers are kept, too.
async fn ac_063_what_comes_for_a_saga_that_is_new_waits_for_its_code<S: TestStore>() {
    for (timer, ends) in [(false, Status::Completed), (true, Status::Compensated)] {
        let Some(place) = Place::<S>::fresh().await else { return };
        let gate = Arc::new(Semaphore::new(0));
        if timer {
            place.shop.will(Reserve::TYPE, How::Held(gate.clone())); // only the timer comes
        }
        let within = if timer { Duration::from_millis(1) } else { LONG };
        let gift = || {
            let reserve = step("reserve stock", |o: &Order| Reserve::from(o.id)).within(within);
            let reserve = reserve.compensate(|o| Release::from(o.id));
            Saga::named("gift", 1).step(reserve)
        };
        let (old, both) =
            (place.sagas([purchase(1, Patience::default())]), place.sagas([purchase(1, Patience::default()), gift()]));
        let participants = start(place.participants()).await;
        let first = start(Runtime::new().with(place.coordinator(&old))).await;
        let id = Uuid::now_v7();
        let mut tx = Outbox::new("order", place.order.clone()).begin().await.unwrap();
        assert!(both.start(&mut tx, "gift", id, &Order { id, charged: false }).await.unwrap());
        tx.commit().await.unwrap();
        place.order.until_count("select count(*) from malote.parked", 1).await;
        first.stop().await;
        let second = start(Runtime::new().with(place.coordinator(&both))).await;
        if timer {
            until(&both, id, |saga| saga.status == Status::Compensating).await;
            gate.add_permits(1);
        }
        ended(&both, id, ends).await;
        second.stop().await;
        participants.stop().await;
    }
}

/// Somebody changed a definition and not its version: a process with the changed one leaves alone what was begun before.
async fn is_left_alone<S: TestStore>(place: &Place<S>, changed: Sagas<S>, says: &str) {
    let participants = start(place.participants()).await;
    let right = place.sagas([purchase(1, Patience::default())]);
    let id = place.buy(&right).await;
    let runtime = Runtime::new().with(place.coordinator(&changed));
    let health = runtime.health();
    let without_code = Running::spawn(runtime);
    // the answer has come, and waits; so does what a person asks for
    place.order.until_count("select count(*) from malote.parked", 1).await;
    eventually("it says what is wrong", || format!("{:?}", health.parts()).contains(says)).await;
    assert!(!health.is_ready());
    let act = Act { actor: "ana".into(), reason: "it stands still".into() };
    let outcome = changed.act(&act, id, &SagaAction::Retry { step: None }).await.unwrap();
    assert!(!outcome.denied && outcome.says.contains("written down"), "{outcome:?}");
    assert_eq!(place.order.status().await.unwrap().open_acts, 1);
    without_code.stop().await;
    let running = start(Runtime::new().with(place.coordinator(&right))).await;
    ended(&right, id, Status::Completed).await;
    assert_eq!(place.order.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
    participants.stop().await;
}

async fn ac_063_a_step_of_another_name_without_a_new_version_is_left_alone<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let renamed = place.sagas([purchase_with("put aside", 1, Patience::default())]);
    is_left_alone(&place, renamed, "there is no step").await;
}

async fn ac_063_a_state_of_another_shape_without_a_new_version_is_left_alone<S: TestStore>() {
    #[derive(serde::Serialize, serde::Deserialize)]
    struct Other {
        id: Uuid,
        customer: String,
    }
    let Some(place) = Place::<S>::fresh().await else { return };
    let open = step("open order", |o: &Other| Open::from(o.id)).local().nothing_to_undo();
    let reserve = step("reserve stock", |o: &Other| Reserve::from(o.id)).nothing_to_undo();
    let reshaped = place.sagas([]).define(Saga::named("purchase", 1).step(open).step(reserve));
    is_left_alone(&place, reshaped, "cannot be read").await;
}

/// A release to come may know more ways in which a step can stand.
async fn ac_063_what_comes_for_a_saga_that_a_newer_release_has_written_waits_for_it<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let sagas = place.sagas([purchase(1, Patience::default())]);
    let id = place.buy(&sagas).await;
    let write = async |is: &str, now: &str| {
        let legs = format!(r#"update malote.saga set legs = replace(legs, '"is":"{is}"', '"is":"{now}"')"#);
        place.order.execute(&legs).await;
    };
    write("asked", "delegated").await;
    let running = start(place.participants().with(place.coordinator(&sagas))).await;
    place.order.until_count("select count(*) from malote.parked", 1).await;
    assert_eq!(place.order.count("select count(*) from malote.dead").await, 0);
    write("delegated", "asked").await;
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
}

async fn ac_063_a_late_answer_to_a_saga_that_has_ended_needs_no_code<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let (running, sagas) = place.open(Patience::default()).await;
    let id = place.buy(&sagas).await;
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
    // its last instance has ended, so the old code may go
    let newer = place.sagas([purchase(2, Patience::default())]);
    let running = start(place.participants().with(place.coordinator(&newer))).await;
    let known = place.order.count("select count(*) from malote.inbox").await;
    place.answer(id, "reserve stock", Direction::Do, &Reserved::from(id)).await;
    place.order.until_count("select count(*) from malote.inbox", known + 1).await;
    assert_eq!(place.order.count("select count(*) from malote.parked").await, 0);
    running.stop().await;
}

/// However short the time is in which the service's messages are to be tried.
async fn ac_063_what_waits_for_its_code_is_never_given_up<S: TestStore>() {
    let Some(place) = Place::<S>::fresh().await else { return };
    let participants = start(place.participants()).await;
    let id = place.buy(&place.sagas([purchase(1, Patience::default())])).await;
    let new = place.sagas([purchase(2, Patience::default())]);
    let impatient = Policy::default().within(Duration::from_millis(1));
    let running = Running::spawn(Runtime::new().with(place.coordinator(&new).retry(impatient)));
    place.order.until_count("select count(*) from malote.parked", 1).await;
    place.order.execute("update malote.lane set due_at = (select parked_at from malote.parked)").await;
    // looked at a second time, when its time is over
    let twice = r#"select count(*) from malote.parked where history like '%"attempt"%"attempt"%'"#;
    place.order.until_count(twice, 1).await;
    running.stop().await;
    let both = place.sagas([purchase(1, Patience::default()), purchase(2, Patience::default())]);
    let running = start(Runtime::new().with(place.coordinator(&both))).await;
    ended(&both, id, Status::Completed).await;
    running.stop().await;
    participants.stop().await;
}
