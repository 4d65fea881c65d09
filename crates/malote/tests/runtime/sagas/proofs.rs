//! Starts, signals, cancellations and deadlines apply only if the coordinator's database has written them.

use super::{operations::operation, shop::*, signals::entry};
use crate::common::*;
use malote::{
    Envelope, Event,
    inspect::{Filter, Redrive},
    saga::{Address, Direction, EntryKind, Saga, Status, wait_for},
};
use malote_core::{
    internal::{
        operator::Operator,
        saga_proofs::SagaKey,
        signals::{self, LAST_DELIVERY},
    },
    relay::Window,
};
use malote_testkit::conformance::messages::act;
use serde_json::{Value, json};
use uuid::Uuid;

on_each_store!(
    a_forged_message_is_a_dead_letter_that_applies_only_if_it_is_redriven,
    an_unsigned_message_applies_if_the_outbox_has_it_and_a_proof_fits_no_other,
);

const DEAD: &str = "SELECT count(*) FROM malote.dead";

fn approval() -> Saga<Order> {
    Saga::named("purchase", 1).step(wait_for::<Order, Ping>("approval", HOUR))
}

/// A message that claims to be the coordinator's own.
fn forged(saga: Uuid, payload: &Value) -> Envelope {
    let (timers, headers) = (signals::timer_type("order"), signals::attributes("purchase", 1, saga, None));
    let (source, payload) = ("order".into(), payload.to_string().into());
    Envelope { kind: timers.name, topic: timers.topic, source, headers, payload, ..sealed(&ping(&saga.to_string(), 0)) }
}

async fn a_forged_message_is_a_dead_letter_that_applies_only_if_it_is_redriven<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([approval()]);
    let id = shop.buy(&sagas).await;
    let signal = json!({"timer": "signal", "signal": {"type": Ping::TYPE, "payload": ping("k", 1), "actor": "ana"}});
    let others =
        [json!({"timer": null}), json!({"timer": false, "cancel": {}}), json!({"timer": "do:1:deadline:approval"})];
    let mut all = Vec::from_iter(others.iter().chain([&signal]).map(|payload| forged(id, payload)));
    let (cancelling, approving) = (all[1].id, all[3].id);
    let mut last = forged(id, &signal);
    last.headers.push((LAST_DELIVERY.into(), "failed".into()));
    // it is given up before the coordinator sees it, on a store that cannot hold its source
    let unstorable = Envelope { source: "order\0".into(), ..forged(id, &signal) };
    // an unknown version routes any type to the coordinator
    let address = Address {
        definition: "purchase".into(),
        version: 9,
        operation: operation(id, "@signal", Direction::Do),
        undoes: None,
    };
    let reply = Envelope { kind: Ping::TYPE.into(), headers: address.headers(), ..forged(id, &json!(ping("k", 1))) };
    all.extend([last, unstorable, reply]);
    deliver_envelopes(&shop.log, all).await;
    // only now, so that its scan for cancellations always finds the forged one
    let running = serve(shop.coordinator(&sagas)).await;
    shop.order.until_count(DEAD, 7).await;
    assert_eq!(shop.order.count("SELECT count(*) FROM malote.outbox WHERE type LIKE '%saga-timer%'").await, 0);
    assert_eq!(step_of(&until(&sagas, id, |_| true).await, "approval"), "asked");

    let letter = |event: Uuid| Filter { event: Some(event.to_string()), ..Filter::default() };
    // until then, the cancellation may be genuine, and the saga must not complete
    assert_eq!(shop.order.discard(&act(), &letter(cancelling), false).await.unwrap().done, 1);
    let redrive = Redrive { dry: false, per_second: 0, although_newer: true };
    assert_eq!(shop.order.redrive(&act(), &letter(approving), redrive).await.unwrap().done, 1);
    ended(&sagas, id, Status::Completed).await;
    assert_eq!(entry(&shop.order, id, EntryKind::Done).await.actor.as_deref(), Some("ana (unproven)"));
    running.stop().await;
}

/// The test publishes the outbox, as the relay of an earlier release does.
async fn an_unsigned_message_applies_if_the_outbox_has_it_and_a_proof_fits_no_other<S: TestStore>(shop: Shop<S>) {
    let sagas = shop.sagas([approval()]);
    let running = serve(shop.coordinator(&sagas).without_relay()).await;
    let (id, other) = (shop.buy(&sagas).await, shop.buy(&sagas).await);
    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    let internal = shop.order.internal().unwrap();
    let read = internal.read_events(&Window { high: 0, gaps: Default::default(), limit: 9 }).await.unwrap();
    let genuine = read.rows[0].envelope.clone().unwrap();
    let mut signed = genuine.clone();
    let key: Vec<SagaKey> = Operator::new(internal).fetch("reading the key", SagaKey::query()).await.unwrap();
    key[0].sign(&mut signed);

    let mut copy = Envelope { id: Uuid::now_v7(), key: other.to_string(), ..signed.clone() };
    copy.headers.iter_mut().filter(|(name, _)| name == "malotesagaid").for_each(|(_, saga)| *saga = other.to_string());
    deliver_envelopes(&shop.log, [copy, Envelope { source: "mail".into(), ..signed }]).await;
    shop.order.until_count(DEAD, 2).await;
    deliver_envelopes(&shop.log, [genuine]).await;
    ended(&sagas, id, Status::Completed).await;
    running.stop().await;
    assert_eq!(step_of(&until(&sagas, other, |_| true).await, "approval"), "asked");
}
