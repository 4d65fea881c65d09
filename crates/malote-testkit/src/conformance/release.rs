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

fn of(kind: &str, letter: ToPark) -> ToPark {
    ToPark { kind: Some(kind.into()), ..letter }
}

async fn take<S: ParkingStore>(store: &S, kinds: &[&str]) -> Vec<Parked> {
    store.claim_unhandled(CONSUMER, &types(kinds), &ask(10, LONG)).await.unwrap().heads
}

/// Each set of types once, in whatever order they are told, and to its own consumer only.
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

/// At once, and before it is due for all: then it is like any other.
pub async fn what_nobody_handled_is_claimed_by_who_does<S: ServiceStore>(store: S) {
    let waits = || Some(unhandled(0, LONG));
    park(&store, &[of("new", letter("a", "1", waits())), of("old", letter("a", "2", None))]).await;
    park(&store, &[of("newer", letter("b", "3", waits())), of("old", letter("c", "4", Some(failed(1, LONG))))]).await;
    nothing_is_due(&store).await;
    assert!(take(&store, &["old", "other"]).await.is_empty());
    let waiting = store.unhandled().await.unwrap();
    assert_eq!(waiting.iter().map(|of| (&*of.kind, of.keys)).collect::<Vec<_>>(), [("new", 1), ("newer", 1)]);

    let heads = take(&store, &["old", "new"]).await;
    assert_eq!(heads.iter().map(|head| (&*head.what, head.attempts)).collect::<Vec<_>>(), [("1", 1)]);
    assert!(take(&store, &["new"]).await.is_empty(), "somebody is at it");
    let second = next(&store, &heads[0], AttemptOutcome::Done).await;
    assert_eq!(second.what, "2");
    rest(&store, &second, AttemptOutcome::Done).await;
    assert_eq!(store.unhandled().await.unwrap().len(), 1);
    assert!(store.unhandled().await.unwrap().iter().all(|of| of.consumer == CONSUMER && of.oldest_seconds < 600.0));
}

/// It fails in a process that has the handler; one that has none puts it back.
pub async fn what_is_put_back_has_not_been_tried<S: ServiceStore>(store: S) {
    park(&store, &[of("new", letter("a", "1", Some(failed(1, Duration::ZERO))))]).await;
    // its process dies
    let lost = claim(&store, &ask(1, SHORT)).await.remove(0);
    assert_eq!((lost.attempts, lost.begun), (2, 1));
    let head = one(&store).await;
    assert_eq!((head.attempts, head.begun), (2, 2));
    rest(&store, &head, AttemptOutcome::Again(unhandled(1, LONG))).await;
    let head = take(&store, &["new"]).await.remove(0);
    assert_eq!((head.attempts, head.begun, head.age), (2, 2, Duration::ZERO), "what it was suspected of, it still is");
    rest(&store, &head, AttemptOutcome::Done).await;
}

/// What a person puts in front of it has its own time.
pub async fn what_waits_for_a_handler_keeps_its_place<S: ServiceStore>(store: S) {
    park(
        &store,
        &[of("old", letter("a", "1", Some(failed(1, LONG)))), of("new", letter("a", "2", Some(unhandled(0, LONG))))],
    )
    .await;
    assert!(take(&store, &["new"]).await.is_empty());
    assert_eq!(take(&store, &["old"]).await.len(), 0);
}
