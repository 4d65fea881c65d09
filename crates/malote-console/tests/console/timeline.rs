//! A key's timeline explains why a message had no effect.

use crate::shop::{Shop, envelope, letter, saga, sealer};
use malote::{
    inspect::{AuditInfo, Filter, Inspect as _},
    saga::{Direction, Entry, EntryKind, LegId, Status},
    topology::Topology,
};
use malote_core::{Envelope, Store as _, inspect::hidden_key, saga::SagaStore as _};

#[tokio::test]
async fn an_action_is_shown_although_its_key_has_no_events() {
    let shop = Shop::new().await;
    let audit = |reason: &str| AuditInfo { actor: "ana".into(), reason: reason.into() };
    shop.give_up([letter(&envelope("p-1"))]).await;
    let filter = Filter { key: Some("p-1".into()), ..Filter::default() };
    shop.store.discard(&audit("a test payment"), &filter, false).await.unwrap();
    shop.store.note(&audit("booked manually"), "accept", &hidden_key("p-2"), "accepted").await.unwrap();
    // a longer key must not take its place
    shop.publish([envelope("p-20")]).await;
    for (key, action, reason) in [("p-1", "ana: discard", "a test payment"), ("p-2", "ana: accept", "booked manually")]
    {
        let page = shop.browser(Topology::default()).get(&format!("/flow?id={key}")).await.text;
        assert!(page.contains(action) && page.contains(reason), "{page}");
    }
}

#[tokio::test]
async fn a_command_without_a_reply_is_handled_only_if_its_operation_was_executed() {
    let (shop, saga) = (Shop::new().await, saga(1, Status::Running));
    let command = Envelope { kind: "hold.v1".into(), ..envelope(&saga.id.to_string()) };
    let entry = Entry {
        n: 1,
        what: EntryKind::Asked,
        leg: Some(LegId::of("hold")),
        direction: Some(Direction::Do),
        attempt: Some(1),
        envelope: Some(command.id),
        reason: None,
        actor: None,
    };
    let mut tx = shop.store.begin(sealer()).await.unwrap();
    shop.store.call_off(&mut tx, "shop", &entry.operation(saga.id).unwrap()).await.unwrap();
    shop.store.insert_saga(&mut tx, &saga, &[entry]).await.unwrap();
    tx.commit().await.unwrap();
    let done = "INSERT INTO malote_inbox (consumer, event_id, day, state, at) VALUES ('shop', ?1, date(), 'done', 1)";
    shop.file().execute(done, [command.id.to_string()]).unwrap();
    shop.publish([command]).await;
    for (change, verb) in [
        ("", "skipped"),
        ("UPDATE malote_operation SET reference = 'r', route = '{}'", "handled"),
        ("DROP TABLE malote_operation", "acknowledged"),
    ] {
        shop.file().execute_batch(change).unwrap();
        let page = shop.browser(Topology::default()).get(&format!("/flow?id={}", saga.id)).await.text;
        assert!(page.contains(&format!(">{verb}</span> hold.v1")), "{verb}: {page}");
    }
}
