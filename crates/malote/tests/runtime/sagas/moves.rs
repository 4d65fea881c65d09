//! A participant takes back a command that had moved to another service.

use super::{
    operations::{command, operation},
    shop::*,
};
use crate::common::*;
use malote::{
    Event, Outbox, Transaction,
    inspect::{Filter, Redrive},
    saga::{Command, Direction},
};
use malote_core::internal::{
    operator::Operator,
    positions::{Plan, Request, StartPosition},
    routing::GiveUp,
};
use malote_testkit::conformance::messages::act;
use uuid::Uuid;

on_each_store!(
    a_rolled_back_move_repeats_no_command,
    a_rolled_back_move_repeats_no_call,
    a_returning_participant_executes_only_what_follows_the_seek,
    a_new_participant_executes_only_what_follows_the_seek,
    the_end_of_a_skip_moves_only_if_the_handler_has_left_again,
);

const MOVED: &str = "select count(*) from malote.dead where reason like '%another service may have%' and not holds_key";

async fn skip<S: TestStore>(store: &S, consumer: &str, kind: &str) {
    let store = store.internal().unwrap();
    let releases = store.stored_releases(Some(consumer)).await.unwrap();
    Operator::new(store).give_up(&act(), consumer, &Vec::from_iter(&releases), kind, GiveUp::Skip).await.unwrap();
}

/// Sends a command that is so many seconds old, and returns its order.
async fn send_aged<S: TestStore, C: Command + From<Uuid>>(shop: &Shop<S>, seconds: u64) -> Uuid {
    let id = Uuid::now_v7();
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let mut sent = command(&mut tx, &C::from(id), operation(id, "step", Direction::Do), None);
    sent.time -= std::time::Duration::from_secs(seconds);
    tx.append(vec![sent]).await.unwrap();
    tx.commit().await.unwrap();
    id
}

async fn roll_back<S: TestStore, C: Command + From<Uuid>>(shop: &Shop<S>, store: &S, consumer: &str) {
    let order = serve(shop.coordinator(&shop.purchases([1]))).await;
    start(shop.participants()).await.stop().await;
    skip(store, consumer, C::TYPE).await;
    let running = start(shop.participants()).await;
    store.until_count("select count(*) from malote.release where cast(skip_ends as text) like '%end%'", 1).await;
    running.stop().await;

    // a restart neither forgets nor moves the end of the skip
    let (earlier, later) = (send_aged::<S, C>(shop, 600).await, send_aged::<S, C>(shop, 0).await);
    let running = start(shop.participants()).await;
    store.until_count(MOVED, 1).await;
    store.until_count("select count(*) from malote.operation", 1).await;
    assert_eq!(shop.script.ran.all(), [(C::TYPE, later)]);
    assert_eq!(store.count("select count(*) from malote.outbox where type = 'malote.saga.given-up.v1'").await, 0);

    let redrive = Redrive { dry: false, per_second: 0, although_newer: false };
    assert_eq!(store.redrive(&act(), &Filter::default(), redrive).await.unwrap().done, 1);
    store.until_count("select count(*) from malote.operation", 2).await;
    assert_eq!(shop.script.times(C::TYPE, earlier), 1);
    stop_all([running, order]).await;
}

async fn a_rolled_back_move_repeats_no_command<S: TestStore>(shop: Shop<S>) {
    roll_back::<S, Reserve>(&shop, &shop.stock, "stock").await;
}

async fn a_rolled_back_move_repeats_no_call<S: TestStore>(shop: Shop<S>) {
    roll_back::<S, Charge>(&shop, &shop.card, "card").await;
}

async fn seek<S: TestStore>(store: &S) {
    let request = Request { to: StartPosition::Now, types: vec![Charge::TYPE.into()], projection: None, force: false };
    let plan = Plan { request, partitions: Vec::new(), forced: None };
    Operator::new(store.internal().unwrap()).seek(&act(), "card", &plan, &[]).await.unwrap();
}

async fn take_over<S: TestStore>(shop: &Shop<S>) {
    seek(&shop.card).await;
    // like a replay, it arrives after the seek
    send_aged::<S, Charge>(shop, 600).await;
    let later = send_aged::<S, Charge>(shop, 0).await;
    let running = shop.start_all(&shop.purchases([1])).await;
    shop.card.until_count(MOVED, 1).await;
    assert_eq!(shop.script.ran.until(|ran| !ran.is_empty()).await, [(Charge::TYPE, later)]);
    running.stop().await;
}

async fn a_returning_participant_executes_only_what_follows_the_seek<S: TestStore>(shop: Shop<S>) {
    start(shop.participants()).await.stop().await;
    skip(&shop.card, "card", Charge::TYPE).await;
    take_over(&shop).await;
}

async fn a_new_participant_executes_only_what_follows_the_seek<S: TestStore>(shop: Shop<S>) {
    shop.card.note_release("card", &[Charge::TYPE.into()]).await.unwrap();
    take_over(&shop).await;
}

/// Stores what a process with this command does at its start. Returns whether it found the skip open.
async fn announce<S: TestStore>(store: &S, kind: &str) -> bool {
    let (operator, types) = (Operator::new(store.internal().unwrap()), [kind.to_owned()]);
    operator.reopen_skips("card", &types).await.unwrap();
    let is_open = operator.end_skips("card", &[]).await.unwrap().get(kind) == Some(&0);
    operator.end_skips("card", &types).await.unwrap();
    store.note_release("card", &types).await.unwrap();
    is_open
}

async fn the_end_of_a_skip_moves_only_if_the_handler_has_left_again<S: TestStore>(shop: Shop<S>) {
    let store = &shop.card;
    announce(store, Charge::TYPE).await;
    skip(store, "card", Charge::TYPE).await;
    assert!(announce(store, Charge::TYPE).await);
    store.note_release("card", &[Reserve::TYPE.into()]).await.unwrap();
    assert!(!announce(store, Charge::TYPE).await, "a replica in a rolling deploy");
    announce(store, Reserve::TYPE).await;
    assert!(announce(store, Charge::TYPE).await, "a second return");
    assert!(!announce(store, Charge::TYPE).await, "a restart");
    seek(store).await;
    announce(store, Reserve::TYPE).await;
    assert!(!announce(store, Charge::TYPE).await, "the seek has confirmed it");
    skip(store, "card", Charge::TYPE).await;
    assert!(announce(store, Charge::TYPE).await, "another move");
}
