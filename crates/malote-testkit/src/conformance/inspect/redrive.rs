//! Redrive: old before new, and nothing old over something new unless a person says so.

use crate::conformance::{
    messages::{AT_ONCE, LONG, act, all, dead, deliver, dies, envelope, failed, gives_up, head, of_key, waits},
    parking::settle,
};
use malote_core::{
    AttemptOutcome, Envelope, LaneState, RetryState, ServiceStore,
    inspect::{Filter, Redrive},
};
use std::time::Duration;

fn ids<'e>(envelopes: impl IntoIterator<Item = &'e Envelope>) -> Vec<String> {
    envelopes.into_iter().map(|envelope| envelope.id.to_string()).collect()
}

/// What is parked, in its order.
async fn parked<S: ServiceStore>(store: &S, filter: &Filter) -> Vec<String> {
    store.parked(filter, 100).await.unwrap().into_iter().map(|row| row.what).collect()
}

async fn redrive<S: ServiceStore>(store: &S, id: i64, how: Redrive) -> (u64, bool) {
    let only = Filter { ids: Some(vec![id]), ..all() };
    let acted = store.redrive(&act(), &only, how).await.unwrap();
    (acted.done, acted.refused.iter().any(|refused| refused.stale))
}

/// An outage: the first message dies, the second waits for its next attempt, a third behind it. The first comes back,
/// and is due at once.
pub async fn a_letter_comes_back_in_front_of_what_waits<S: ServiceStore>(store: S) {
    let sent = ["k"; 3].map(envelope);
    dies(&store, &sent[0], "the bank is away").await;
    waits(&store, &sent[1], LONG).await;
    assert_eq!(deliver(&store, &sent[2]).await, LaneState::Busy);
    assert_eq!(store.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, 1);
    assert_eq!(parked(&store, &all()).await, ids(&sent));
    assert_eq!(head(&store).await.what, sent[0].id.to_string());
}

/// A redrive needs confirmation while a newer message is being handled, but not after that attempt has failed.
pub async fn a_message_that_is_being_handled_counts_as_newer<S: ServiceStore>(store: S) {
    let sent = ["k"; 2].map(envelope);
    dies(&store, &sent[0], "the bank is away").await;
    waits(&store, &sent[1], Duration::ZERO).await;
    let number = dead(&store, &all()).await[0].id;
    let although = Redrive { although_newer: true, ..AT_ONCE };
    let newer = head(&store).await;
    assert_eq!(redrive(&store, number, AT_ONCE).await, (0, true));
    assert_eq!(redrive(&store, number, Redrive { dry: true, ..although }).await, (1, false));
    let again = RetryState { wait: LONG, ..failed(&newer.history, newer.attempts, "still away") };
    settle(&store, &newer, AttemptOutcome::Again(again)).await;
    assert_eq!(redrive(&store, number, AT_ONCE).await, (1, false));
    assert_eq!(parked(&store, &all()).await, ids(&sent));
    assert_eq!(head(&store).await.what, sent[0].id.to_string());
}

/// Dead letters return to their original order, in whatever order they are redriven.
pub async fn letters_that_are_redriven_one_by_one_keep_their_order<S: ServiceStore>(store: S) {
    let sent = ["k"; 4].map(envelope);
    for letter in &sent[..3] {
        dies(&store, letter, "never").await;
    }
    waits(&store, &sent[3], LONG).await;
    let numbers: Vec<i64> = dead(&store, &all()).await.iter().map(|row| row.id).collect();
    for n in [1, 0, 2] {
        assert_eq!(redrive(&store, numbers[n], AT_ONCE).await, (1, false));
    }
    assert_eq!(parked(&store, &all()).await, ids(&sent));
}

/// One that fails for good again is still older than the next.
pub async fn a_letter_that_dies_again_keeps_its_place<S: ServiceStore>(store: S) {
    let sent = ["k"; 2].map(envelope);
    for letter in &sent {
        dies(&store, letter, "never").await;
    }
    let first = dead(&store, &all()).await[0].id;
    assert_eq!(redrive(&store, first, AT_ONCE).await, (1, false));
    gives_up(&store, &head(&store).await, "still not", false).await;
    assert_eq!(store.redrive(&act(), &all(), AT_ONCE).await.unwrap().done, 2);
    assert_eq!(parked(&store, &all()).await, ids(&sent));
}

/// Two keys are held, and what waits of them came by turns.
pub async fn a_held_key_is_let_go_beside_another<S: ServiceStore>(store: S) {
    let (first, behind) = (["a", "b"].map(envelope), ["a", "b"].map(envelope));
    let mut heads = Vec::new();
    for envelope in &first {
        waits(&store, envelope, Duration::ZERO).await;
        heads.push(head(&store).await);
    }
    for envelope in &behind {
        assert_eq!(deliver(&store, envelope).await, LaneState::Busy);
    }
    for head in &heads {
        gives_up(&store, head, "for good", true).await;
    }
    assert_eq!(store.redrive(&act(), &of_key("b"), AT_ONCE).await.unwrap().done, 1);
    assert_eq!(parked(&store, &of_key("b")).await, ids([&first[1], &behind[1]]));
    assert_eq!(store.redrive(&act(), &of_key("a"), AT_ONCE).await.unwrap().done, 1);
    assert_eq!(parked(&store, &of_key("a")).await, ids([&first[0], &behind[0]]));
}
