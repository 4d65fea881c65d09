//! A saga does not multiply a participant's outage.

use super::{
    operations::{command, operation},
    shop::*,
};
use crate::common::*;
use malote::{Event, Outbox, Transaction, inspect::Filter, retry::Policy, saga::Direction};
use malote_testkit::conformance::messages::act;
use uuid::Uuid;

on_each_store!(waiting_repeats_of_an_operation_merge, the_dead_letter_of_a_settled_operation_closes);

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
