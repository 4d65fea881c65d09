//! A saga does not multiply a participant's outage.

use super::{
    operations::{command, operation},
    shop::*,
};
use crate::common::*;
use malote::{Event, Outbox, Timing, Transaction, inspect::Filter, retry::Policy, saga::Direction};
use malote_testkit::conformance::messages::act;
use std::time::Duration;
use uuid::Uuid;

on_each_store!(
    waiting_repeats_of_an_operation_merge,
    the_dead_letter_of_a_settled_operation_closes,
    a_compensated_command_is_skipped_only_if_it_has_had_no_call,
    only_the_first_sending_of_a_command_is_marked,
);

const DEAD: &str = "SELECT count(*) FROM malote.dead";

/// Sends the commands of these steps; a step with `!` is compensated.
async fn send<S: TestStore>(shop: &Shop<S>, saga: Uuid, steps: &[&str]) {
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let commands = steps.iter().map(|step| match step.strip_prefix('!') {
        None => command(&mut tx, &Reserve::from(saga), operation(saga, step, Direction::Do), None),
        Some(step) => {
            let undone = operation(saga, step, Direction::Do);
            command(&mut tx, &Release::from(saga), operation(saga, step, Direction::Undo), Some(undone))
        }
    });
    let commands = commands.collect();
    tx.append(commands).await.unwrap();
    tx.commit().await.unwrap();
}

async fn start_stock<S: TestStore>(shop: &Shop<S>) -> Running {
    let stock = shop.stock_service().retry(Policy::default().backoff(HOUR, HOUR));
    start(malote::Runtime::new().with(stock).with(shop.coordinator(&shop.sagas([])))).await
}

async fn waiting_repeats_of_an_operation_merge<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Reserve::TYPE, Behavior::Fails);
    let (running, saga) = (start_stock(&shop).await, Uuid::now_v7());
    send(&shop, saga, &["a", "a", "a", "b", "!a", "!a", "b"]).await;
    shop.stock.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done'", 4).await;
    assert_eq!(shop.stock.count("SELECT count(*) FROM malote.parked").await, 3);
    shop.script.recovers(Reserve::TYPE);
    shop.stock.retry_now(&act(), &Filter::default(), false).await.unwrap();
    shop.stock.until_count("SELECT count(*) FROM malote.inbox WHERE state = 'done'", 7).await;
    running.stop().await;
    assert_eq!(shop.stock.count("SELECT count(*) FROM malote.outbox").await, 3, "a reply for each operation");
}

/// One is answered by a repeat, one is skipped by its compensation, and one stays open.
async fn the_dead_letter_of_a_settled_operation_closes<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Reserve::TYPE, Behavior::Rejects);
    let (running, saga) = (start_stock(&shop).await, Uuid::now_v7());
    send(&shop, saga, &["a", "b", "c"]).await;
    shop.stock.until_count(DEAD, 3).await;
    shop.script.recovers(Reserve::TYPE);
    for (step, left) in [("a", 2), ("!b", 1)] {
        send(&shop, saga, &[step]).await;
        shop.stock.until_count(DEAD, left).await;
    }
    running.stop().await;
    assert_eq!(shop.stock.count(DEAD).await, 1);
    let audit = shop.stock.audit(10).await.unwrap();
    let reasons = Vec::from_iter(audit.iter().filter(|row| row.actor == "consumer stock").map(|row| &*row.reason));
    for reason in ["has a stored reply", "its compensation was handled"] {
        assert_eq!(reasons.iter().filter(|text| text.ends_with(reason)).count(), 1, "{audit:?}");
    }
}

async fn a_compensated_command_is_skipped_only_if_it_has_had_no_call<S: TestStore>(shop: Shop<S>) {
    const PARKED: &str = "SELECT count(*) FROM malote.parked";
    let card = || shop.card_service().retry(Policy::default().backoff(HOUR, HOUR));
    let charge = |saga| operation(saga, "charge", Direction::Do);
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let mut commands = |saga: Uuid| {
        let mut first = command(&mut tx, &Charge::from(saga), charge(saga), None);
        first.headers.push(("malotesagafirst".into(), "true".into()));
        // the card service has owned its partitions for long enough by then
        first.time += HOUR;
        let undo = operation(saga, "charge", Direction::Undo);
        [first, command(&mut tx, &Charge::from(saga), undo, Some(charge(saga)))]
    };
    let failed: [Uuid; 20] = std::array::from_fn(|_| Uuid::now_v7());
    let [uncalled, uncompensated, repeated, early, released, crashed] = std::array::from_fn(|_| Uuid::now_v7());
    let opening = failed.map(&mut commands).concat();
    let later = [repeated, early, uncalled, released, crashed, uncompensated].map(&mut commands);
    let (mut later, mut compensations): (Vec<_>, Vec<_>) = later.into_iter().map(|[first, undo]| (first, undo)).unzip();
    drop(tx);
    later[0].headers.pop();
    later[1].time -= 2 * HOUR;
    compensations.pop();

    shop.script.always(Charge::TYPE, Behavior::Fails);
    let running = serve_with(Timing { probe_interval: HOUR, ..Timing::QUICK }, card()).await;
    deliver_envelopes(&shop.log, opening).await;
    shop.card.until_count(PARKED, 40).await;
    deliver_envelopes(&shop.log, later).await;
    shop.card.until_count(PARKED, 46).await;
    // all are claimed, and suspended again
    shop.card.advance_clock(3 * HOUR).await;
    shop.card.until_count(&format!("SELECT count(*) FROM malote.lane WHERE due_at <= {}", S::NOW), 0).await;
    shop.card.until_count(&format!("{PARKED} WHERE class = 'suspended' AND begun = 0"), 26).await;
    deliver_envelopes(&shop.log, compensations).await;
    shop.card.until_count(PARKED, 51).await;
    running.stop().await;
    for (saga, begun) in [(released, 1), (released, 0), (crashed, 1)] {
        let head = format!("key = '{saga}' AND class = 'suspended'");
        shop.card.execute(&format!("UPDATE malote.parked SET begun = {begun} WHERE {head}")).await;
    }

    shop.script.recovers(Charge::TYPE);
    shop.card.advance_clock(3 * HOUR).await;
    let running = serve(card()).await;
    shop.card.until_count(PARKED, 0).await;
    running.stop().await;
    let calls = |saga| {
        [Direction::Do, Direction::Undo].map(|direction| {
            let key = operation(saga, "charge", direction).idempotency_key().0;
            shop.script.calls.all().iter().filter(|call| **call == key).count()
        })
    };
    assert_eq!([uncalled, uncompensated].map(calls), [[0, 1], [1, 0]]);
    assert_eq!([repeated, early, released, crashed].map(calls), [[1, 1]; 4]);
    assert_eq!(failed.map(calls), [[2, 1]; 20]);
    assert_eq!(shop.card.count(DEAD).await, 0);
}

async fn only_the_first_sending_of_a_command_is_marked<S: TestStore>(shop: Shop<S>) {
    let soon = Duration::from_millis(5);
    let charge = Policy::default().deadline(soon).backoff(soon, soon);
    let sagas = shop.sagas([purchase(1, Timeouts { charge, ..Timeouts::default() })]);
    let running = start(malote::Runtime::new().with(shop.stock_service()).with(shop.coordinator(&sagas))).await;
    shop.buy(&sagas).await;
    let charges = "SELECT count(*) FROM malote.outbox WHERE type = 'card.charge.v1'";
    wait_until("it is repeated", async || shop.order.count(charges).await, |count| *count > 1).await;
    running.stop().await;
    assert_eq!(shop.order.count(&format!("{charges} AND CAST(headers AS text) LIKE '%malotesagafirst%'")).await, 1);
}
