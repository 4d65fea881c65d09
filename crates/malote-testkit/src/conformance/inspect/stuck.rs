//! Flows that must end within a time.

use crate::conformance::{
    messages::{LONG, act},
    retention::prune,
    store::{append, message, sealer},
    support::committed,
    timer::fire_when_due,
};
use malote_core::{Expectation, FlowKey, Message, Prune, ServiceStore, Transaction, inspect::FlowStatus};
use std::time::Duration;

/// The service that expects their end.
const SHOP: &str = "shop";

/// Flows that begin with `asked.v1` and end with `paid.v1` or `refused.v1`.
fn expect<S: ServiceStore>(store: &S, within: Duration) {
    let ends = ["paid.v1", "refused.v1"].map(str::to_owned).to_vec();
    store.expect(Expectation { consumer: SHOP.into(), begins: "asked.v1".into(), ends, within });
}

fn event(kind: &str, key: &str) -> Message {
    Message { kind: kind.into(), ..message(key) }
}

async fn publish<S: ServiceStore>(store: &S, events: &[(&str, &str)]) {
    let mut tx = store.begin(sealer()).await.unwrap();
    append(&mut tx, events.iter().map(|(kind, key)| event(kind, key)).collect()).await.unwrap();
    tx.commit().await.unwrap();
}

fn flow(consumer: &str, key: &str) -> FlowKey {
    FlowKey { consumer: consumer.into(), begins: "asked.v1".into(), key: key.into() }
}

/// As a consumer does that has handled the last event of each.
async fn end<S: ServiceStore>(store: &S, consumer: &str, keys: &[&str]) {
    committed(store, async |tx| store.end_flows(tx, &keys.iter().map(|key| flow(consumer, key)).collect()).await).await;
}

async fn stuck<S: ServiceStore>(store: &S) -> Vec<String> {
    store.stuck_flows(100).await.unwrap().into_iter().map(|flow| flow.key).collect()
}

/// How many stand still, and how many ended late.
async fn counted<S: ServiceStore>(store: &S) -> (u64, u64) {
    let flows = store.flows().await.unwrap();
    assert!(flows.iter().all(|flow| (&*flow.consumer, &*flow.kind) == (SHOP, "asked.v1")), "{flows:?}");
    assert!(flows.iter().all(|flow| flow.oldest_seconds.is_some() == (flow.stuck > 0)), "{flows:?}");
    flows.first().map_or((0, 0), |FlowStatus { stuck, late, .. }| (*stuck, *late))
}

/// A flow begins in the transaction of its first event, and ends when the service handles or publishes its last.
pub async fn a_flow_that_does_not_end_in_time_is_told<S: ServiceStore>(store: S) {
    publish(&store, &[("asked.v1", "before anybody expects anything")]).await;
    expect(&store, LONG);
    publish(&store, &[("asked.v1", "has time")]).await;
    expect(&store, Duration::ZERO);
    publish(&store, &[("asked.v1", "a"), ("other.v1", "x")]).await;
    publish(&store, &[("asked.v1", "b")]).await;
    let mut undone = store.begin(sealer()).await.unwrap();
    append(&mut undone, vec![event("asked.v1", "undone")]).await.unwrap();
    undone.rollback().await.unwrap();
    assert_eq!((stuck(&store).await, counted(&store).await), (vec!["a".into(), "b".into()], (2, 0)));
    let rows = store.stuck_flows(1).await.unwrap();
    assert!(rows.len() == 1 && rows[0].consumer == SHOP && rows[0].begun_at <= rows[0].due_at, "{rows:?}");

    end(&store, "another service", &["a"]).await;
    assert_eq!(stuck(&store).await.len(), 2, "it has not heard of it");
    end(&store, SHOP, &["a", "unknown", "has time", "\0"]).await;
    assert_eq!((stuck(&store).await, counted(&store).await), (vec!["b".into()], (1, 1)));
    end(&store, SHOP, &["a"]).await;
    publish(&store, &[("refused.v1", "b")]).await;
    assert_eq!(counted(&store).await, (0, 2), "one that ended stays so");
}

/// A key's next flow begins after the end of the last; what was asked twice is answered once.
pub async fn flows_of_one_key_follow_each_other<S: ServiceStore>(store: S) {
    expect(&store, Duration::ZERO);
    let long = "é".repeat(5_000);
    publish(&store, &[("asked.v1", "at once"), ("paid.v1", "at once")]).await;
    publish(&store, &[("asked.v1", "twice")]).await;
    publish(&store, &[("asked.v1", "twice"), ("asked.v1", &long)]).await;
    assert_eq!(counted(&store).await, (3, 0));
    publish(&store, &[("paid.v1", "twice"), ("asked.v1", "twice")]).await;
    assert_eq!(counted(&store).await, (2, 2));
    end(&store, SHOP, &["twice", &long]).await;
    assert_eq!(counted(&store).await, (0, 4));
}

/// A handler that ends a flow may begin the key's next one in the same transaction.
pub async fn the_end_of_a_flow_leaves_alone_what_begins_with_it<S: ServiceStore>(store: S) {
    expect(&store, Duration::ZERO);
    publish(&store, &[("asked.v1", "a")]).await;
    let mut tx = store.begin(sealer()).await.unwrap();
    append(&mut tx, vec![event("asked.v1", "a")]).await.unwrap();
    store.end_flows(&mut tx, &[flow(SHOP, "a")].into()).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(counted(&store).await, (1, 1));
    end(&store, SHOP, &["a"]).await;
    assert_eq!(counted(&store).await, (0, 2));
}

/// A flow of a scheduled event begins when the event is published.
pub async fn a_flow_may_begin_with_what_was_scheduled<S: ServiceStore>(store: S) {
    expect(&store, Duration::ZERO);
    let mut tx = store.begin(sealer()).await.unwrap();
    let envelope = tx.sealer().seal(event("asked.v1", "later")).unwrap();
    tx.schedule(Duration::ZERO.into(), envelope.clone()).await.unwrap();
    tx.commit().await.unwrap();
    assert!(stuck(&store).await.is_empty());
    fire_when_due(&store).await;
    assert_eq!(store.stuck_flows(10).await.unwrap().iter().map(|flow| flow.event).collect::<Vec<_>>(), [envelope.id]);
}

/// No flow counts as stuck while a release runs that handles its end and does not track flows.
pub async fn what_a_release_may_have_ended_that_does_not_notice_is_not_told<S: ServiceStore>(store: S) {
    expect(&store, Duration::ZERO);
    publish(&store, &[("asked.v1", "a")]).await;
    let types = ["paid.v1", "flow asked.v1"].map(str::to_owned);
    store.note_release(SHOP, &types).await.unwrap();
    store.note_release("another service", &types[..1]).await.unwrap();
    assert_eq!(counted(&store).await, (1, 0));
    store.note_release(SHOP, &types[..1]).await.unwrap();
    assert_eq!((stuck(&store).await.len(), counted(&store).await), (0, (0, 0)));
}

/// Old flows are pruned whether they have ended or not. Erasing a key removes its flows at once.
pub async fn old_flows_go<S: ServiceStore>(store: S) {
    expect(&store, Duration::ZERO);
    publish(&store, &[("asked.v1", "a"), ("asked.v1", "b"), ("asked.v1", "c")]).await;
    end(&store, SHOP, &["a"]).await;
    store.erase(&act(), "b", false).await.unwrap();
    assert_eq!((stuck(&store).await, counted(&store).await), (vec!["c".into()], (1, 1)));
    expect(&store, LONG);
    publish(&store, &[("asked.v1", "has time")]).await;
    assert_eq!(prune(&store, Prune::Flows(LONG), 1).await, 0);
    assert_eq!(prune(&store, Prune::Flows(Duration::ZERO), 1).await, 2);
    assert_eq!(counted(&store).await, (0, 0));
}
