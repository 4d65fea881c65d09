//! A restored coordinator reads the messages of its first run again, and each topic at its own pace.

use super::{shop::*, signals::entry};
use crate::common::*;
use malote::{
    Event, Outbox, Transaction,
    saga::{EntryKind, Saga, Status, sleep, wait_for},
};
use malote_core::{Envelope, Message, internal::signals, saga::timer_id};
use serde_json::{Value, json};
use uuid::Uuid;

on_each_store!(
    a_timer_that_precedes_its_saga_or_a_reply_keeps_its_place,
    a_timer_of_another_path_blocks_nothing_and_is_not_lost,
    a_denied_cancellation_stays_denied_and_the_end_event_keeps_its_id,
);

/// Publishes a message of the first run on the timers' topic.
async fn repeat<S: TestStore>(shop: &Shop<S>, saga: Uuid, payload: Value) {
    let id = payload["timer"].as_str().map_or_else(Uuid::now_v7, |name| timer_id(saga, name));
    let (timers, content_type) = (signals::timer_type("order"), "application/json".into());
    let (key, payload) = (saga.to_string(), payload.to_string().into());
    let message = Message { kind: timers.name, topic: timers.topic, key, content_type, payload };
    let mut tx = Outbox::new("order", shop.order.clone()).begin().await.unwrap();
    let sealed = tx.sealer().seal(message).unwrap();
    tx.append(vec![Envelope { id, headers: signals::attributes("purchase", 4, saga, None), ..sealed }]).await.unwrap();
    tx.commit().await.unwrap();
}

fn approval() -> Saga<Order> {
    Saga::named("purchase", 4).step(wait_for::<Order, Ping>("approval", HOUR))
}

async fn a_timer_that_precedes_its_saga_or_a_reply_keeps_its_place<S: TestStore>(shop: Shop<S>) {
    let saga = purchase(4, Timeouts::default()).step(wait_for::<Order, Ping>("approval", HOUR).optional());
    let (sagas, gate) = (shop.sagas([saga]), shop.script.hold(1, Reserve::TYPE));
    let (running, id) = (shop.start_all(&sagas).await, shop.buy(&sagas).await);
    repeat(&shop, id, json!({"timer": "do:1:deadline:approval"})).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    for timer in [json!(null), json!("do:1:deadline:approval")] {
        repeat(&shop, Uuid::now_v7(), json!({"timer": timer})).await;
    }
    shop.order.until_count("select count(*) from malote.parked", 4).await;
    gate.add_permits(1);
    entry(&shop.order, id, EntryKind::Refused).await;
    entry(&shop.order, id, EntryKind::Ignored).await;
    running.stop().await;
}

async fn a_timer_of_another_path_blocks_nothing_and_is_not_lost<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([approval().step(sleep("pause", HOUR))]);
    let (running, id) = (serve(shop.coordinator(&sagas)).await, shop.buy(&sagas).await);
    repeat(&shop, id, json!({"timer": "do:1:deadline:pause"})).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    entry(&shop.order, id, EntryKind::Done).await;
    shop.pass_deadlines().await;
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
}

async fn a_denied_cancellation_stays_denied_and_the_end_event_keeps_its_id<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([approval().on_end(Status::Completed, |_: &Order| Pong { key: "k".into(), n: 1 })]);
    let (running, id) = (serve(shop.coordinator(&sagas)).await, shop.buy(&sagas).await);
    repeat(&shop, id, json!({"timer": false, "cancel": {"denied": "the saga has ended"}})).await;
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
    let event = Uuid::new_v5(&id, b"end:completed");
    assert_eq!(shop.order.count(&format!("select count(*) from malote.outbox where id = '{event}'")).await, 1);
}
