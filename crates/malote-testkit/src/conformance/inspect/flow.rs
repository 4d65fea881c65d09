//! What every store says about the events of one flow.

use crate::conformance::{
    messages::{AT_ONCE, LONG, act, all, deliver, dies, envelope, handled, waits},
    retention::prune,
    store::{commit, message, sealer},
    support::committed,
};
use malote_core::{
    IdempotencyStore, Prune, RequestClaim, RequestKey, ServiceStore, StoredResponse, Transaction, inspect::Filter,
};
use std::time::Duration;
use uuid::Uuid;

/// The inbox state of events is found by their ids, oldest first, and so are the failed attempts of parked ones.
pub async fn what_became_of_events_is_told<S: ServiceStore>(store: S) {
    let (done, waiting, given_up, unknown) = (envelope("a"), envelope("b"), envelope("c"), envelope("d"));
    deliver(&store, &done).await;
    waits(&store, &waiting, LONG).await;
    dies(&store, &given_up, "never").await;
    let rows = store.handled(&[given_up.id, unknown.id, waiting.id, done.id]).await.unwrap();
    let listed: Vec<_> = rows.iter().map(|row| (row.consumer.as_str(), row.event, row.state.as_str())).collect();
    for expected in [("ledger", done.id, "done"), ("ledger", waiting.id, "parked"), ("ledger", given_up.id, "dead")] {
        assert!(listed.contains(&expected), "{expected:?}: {listed:?}");
    }
    assert!(listed.len() == 3 && rows.is_sorted_by_key(|row| row.at), "{listed:?}");
    assert!(store.handled(&[]).await.unwrap().is_empty());

    let failed_attempts = store.failed_attempts(&[waiting.id.to_string(), done.id.to_string()]).await.unwrap();
    assert_eq!(failed_attempts.len(), 1);
    assert_eq!((failed_attempts[0].consumer.as_str(), &failed_attempts[0].what), ("ledger", &waiting.id.to_string()));
}

/// The failure history of a recovered message stays until it is pruned or erased. A message that only waited has none.
pub async fn how_it_failed_is_told_after_a_message_was_handled<S: ServiceStore>(store: S) {
    let (retried, redriven, erased) = (envelope("a"), envelope("b"), envelope("c"));
    let behind = envelope("a");
    waits(&store, &retried, Duration::ZERO).await;
    deliver(&store, &behind).await;
    dies(&store, &redriven, "no such account").await;
    store.redrive(&act(), &all(), AT_ONCE).await.unwrap();
    waits(&store, &erased, Duration::ZERO).await;
    assert_eq!(handled(&store).await.len(), 4);
    assert!(store.failed_attempts(&[retried.id.to_string()]).await.unwrap().is_empty(), "it is parked no more");
    assert_eq!(store.parked(&all(), 10).await.unwrap().len(), 0);
    store.erase(&act(), "c", false).await.unwrap();
    let what = [&retried, &behind, &redriven, &erased].map(|envelope| envelope.id.to_string());
    let listed = async || {
        let mut rows = store.recovered(&what).await.unwrap();
        rows.sort_by_key(|row| row.what.clone());
        let whys = rows.iter().map(|row| row.history.entries().iter().map(|entry| entry.why.clone()).collect());
        whys.collect::<Vec<Vec<String>>>()
    };
    assert_eq!(listed().await, [vec!["away"], vec!["no such account", "ana: the bank is back"]]);
    assert_eq!(prune(&store, Prune::Recovered(LONG), 1).await, 0);
    assert_eq!(prune(&store, Prune::Recovered(Duration::ZERO), 1).await, 2);
    assert!(listed().await.is_empty());
}

/// Payloads are read by outbox position, and text is unchanged.
pub async fn payloads_are_read<S: ServiceStore>(store: S) {
    commit(&store, &["a", "b"]).await;
    let rows = store.outbox(&Filter::default(), 10).await.unwrap();
    let said = store.payloads(&[rows[1].seq, 99]).await.unwrap();
    assert_eq!((said.len(), &said[0].id), (1, &rows[1].id));
    assert_eq!(said[0].payload.as_bytes(), &message("b").payload[..]);
}

/// The answered requests of all callers are found by their idempotency key, with the ids that their responses name.
pub async fn a_request_is_found_by_its_key<S: ServiceStore + IdempotencyStore>(store: S) {
    for (caller, key) in [("a", "cart 7"), ("b", "cart 7"), ("a", "other")] {
        let request = RequestKey { caller: caller.into(), scope: "POST /orders".into(), key: key.into() };
        let owner = Uuid::now_v7();
        assert_eq!(store.claim(&request, &[0; 32], owner, LONG).await.unwrap(), RequestClaim::Won);
        let own = format!("order-{caller}");
        assert!(store.requests(key).await.unwrap().iter().all(|row| !row.names.contains(&own)), "it has no answer yet");
        let headers = vec![("location".into(), format!("/orders/{own}"))];
        let answer = StoredResponse { status: 201, headers, body: r#"{"payment": "payment-7"}"#.into() };
        assert!(committed(&store, async |tx| store.finish(tx, &request, owner, &answer).await).await);
    }
    let found = store.requests("cart 7").await.unwrap();
    let mut names: Vec<_> = found.iter().map(|row| (row.status, &*row.scope, row.names.join(" "))).collect();
    names.sort();
    let of = |caller: &str| (201, "POST /orders", format!("order-{caller} payment-7"));
    assert_eq!(names, [of("a"), of("b")]);
    assert!(store.requests("cart").await.unwrap().is_empty());
}

/// Scheduled messages are found by key, the earliest first.
pub async fn deadlines_are_found_by_key<S: ServiceStore>(store: S) {
    let mut tx = store.begin(sealer()).await.unwrap();
    let mut ids: Vec<Uuid> = Vec::new();
    for (key, wait) in [("a", 3), ("b", 2), ("a", 1), ("c", 1)] {
        let envelope = envelope(key);
        ids.push(envelope.id);
        tx.schedule(Duration::from_secs(wait * 3600).into(), envelope).await.unwrap();
    }
    tx.commit().await.unwrap();
    let found = async |keys: &[&str], most| {
        let keys: Vec<String> = keys.iter().map(|key| (*key).to_owned()).collect();
        let rows = store.scheduled_for(&keys, most).await.unwrap();
        rows.iter().map(|row| row.id.parse().unwrap()).collect::<Vec<Uuid>>()
    };
    assert_eq!(found(&["a", "b"], 10).await, [ids[2], ids[1], ids[0]]);
    assert_eq!(found(&["a", "b"], 1).await, [ids[2]]);
    assert!(found(&["'", "\0"], 10).await.is_empty());
}
