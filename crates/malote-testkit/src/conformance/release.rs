//! What each release handles, and what waits for one that handles it.

use super::parking::*;
use malote_core::{AttemptOutcome, Class, History, Parked, ParkingStore, Release, RetryState, ServiceStore, ToPark};
use std::time::Duration;

fn types(types: &[&str]) -> Vec<String> {
    types.iter().map(|&kind| kind.to_owned()).collect()
}

fn unhandled(attempts: u32, wait: Duration) -> RetryState {
    RetryState { class: Class::Unhandled, error: "nobody here".into(), attempts, history: History::default(), wait }
}

fn of_type(kind: &str, letter: ToPark) -> ToPark {
    ToPark { kind: Some(kind.into()), ..letter }
}

async fn take<S: ParkingStore>(store: &S, kinds: &[&str]) -> Vec<Parked> {
    store.claim_unhandled(CONSUMER, &types(kinds), &claim_up_to(10, LONG)).await.unwrap().heads
}

/// A release is the set of types that it handles, in any order, and belongs to one consumer.
pub async fn releases_are_known<S: ServiceStore>(store: S) {
    assert_eq!(store.releases(CONSUMER).await.unwrap(), []);
    for kinds in [&["a", "b"][..], &["b", "a"], &["a 'quoted\"", "b"]] {
        store.note_release(CONSUMER, &types(kinds)).await.unwrap();
    }
    store.note_release("notification", &types(&["c"])).await.unwrap();
    let mut known = store.releases(CONSUMER).await.unwrap();
    known.sort_by(|a, b| a.types.cmp(&b.types));
    assert_eq!(
        known.iter().map(|release| &release.types).collect::<Vec<_>>(),
        [&types(&["a", "b"]), &types(&["a 'quoted\"", "b"])]
    );
    assert!(known.iter().all(|release| release.silent < LONG && release.age < LONG), "{known:?}");
    assert!(Release::handle(&known, "b") && !Release::handle(&known, "c"));
}

/// A message that waits for a handler is claimed at once by a process that has one.
pub async fn what_nobody_handled_is_claimed_by_who_does<S: ServiceStore>(store: S) {
    let waits = || Some(unhandled(0, LONG));
    park(&store, &[of_type("new", parked_message("a", "1", waits())), of_type("old", parked_message("a", "2", None))])
        .await;
    park(
        &store,
        &[
            of_type("newer", parked_message("b", "3", waits())),
            of_type("old", parked_message("c", "4", Some(failed(1, LONG)))),
        ],
    )
    .await;
    nothing_is_due(&store).await;
    assert!(take(&store, &["old", "other"]).await.is_empty());
    let waiting = store.unhandled().await.unwrap();
    assert_eq!(waiting.iter().map(|of| (&*of.kind, of.keys)).collect::<Vec<_>>(), [("new", 1), ("newer", 1)]);

    let heads = take(&store, &["old", "new"]).await;
    assert_eq!(heads.iter().map(|head| (&*head.what, head.attempts)).collect::<Vec<_>>(), [("1", 1)]);
    assert!(take(&store, &["new"]).await.is_empty(), "somebody is at it");
    let second = settle_next(&store, &heads[0], AttemptOutcome::Done).await;
    assert_eq!(second.what, "2");
    settle_last(&store, &second, AttemptOutcome::Done).await;
    assert_eq!(store.unhandled().await.unwrap().len(), 1);
    assert!(store.unhandled().await.unwrap().iter().all(|of| of.consumer == CONSUMER && of.oldest_seconds < 600.0));
}

/// A process without the handler puts a message back, which counts as no attempt.
pub async fn what_is_put_back_has_not_been_tried<S: ServiceStore>(store: S) {
    park(&store, &[of_type("new", due_head("a", "1"))]).await;
    // its process dies
    let lost = claim(&store, &claim_up_to(1, SHORT)).await.remove(0);
    assert_eq!((lost.attempts, lost.begun), (2, 1));
    let head = claim_one(&store).await;
    assert_eq!((head.attempts, head.begun), (2, 2));
    settle_last(&store, &head, AttemptOutcome::Again(unhandled(1, LONG))).await;
    let head = take(&store, &["new"]).await.remove(0);
    assert_eq!((head.attempts, head.begun, head.age), (2, 2, Duration::ZERO), "what it was suspected of, it still is");
    settle_last(&store, &head, AttemptOutcome::Done).await;
}

/// A message that waits for a handler does not overtake the head of its lane.
pub async fn what_waits_for_a_handler_keeps_its_place<S: ServiceStore>(store: S) {
    let behind = of_type("new", parked_message("a", "2", Some(unhandled(0, LONG))));
    park(&store, &[of_type("old", parked_message("a", "1", Some(failed(1, LONG)))), behind]).await;
    assert!(take(&store, &["new"]).await.is_empty());
    assert_eq!(take(&store, &["old"]).await.len(), 0);
}
