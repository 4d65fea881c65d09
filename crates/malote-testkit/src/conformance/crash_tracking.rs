//! Crash detection: partitions that were never given back, and runs that never ended.

use super::{
    messages::act,
    parking::{
        CONSUMER, LONG, SHORT, claim, claim_one, claim_up_to, due_head, failed, nothing_is_due, park, parked_message,
        settle_last, settle_next,
    },
    support::{committed, rolled_back},
};
use malote_core::{AttemptOutcome, ClaimDue, ProcessId, ServiceStore, inspect::Filter};
use std::time::Duration;
use uuid::Uuid;

/// Taking a partition that its holder never gave back reports a crash, once. Consumers are independent.
pub async fn custody_tells_of_a_death<S: ServiceStore>(store: S) {
    let (a, b) = (ProcessId(Uuid::now_v7()), ProcessId(Uuid::now_v7()));
    let all = [("things".to_owned(), 0), ("things".to_owned(), 1), ("other".to_owned(), 0)];
    assert_eq!(store.take_custody(CONSUMER, a, &all).await.unwrap(), [false; 3]);
    assert_eq!(store.take_custody(CONSUMER, a, &all).await.unwrap(), [false; 3], "its own");
    assert_eq!(store.take_custody("notification", b, &all).await.unwrap(), [false; 3], "another consumer's");
    store.give_back(CONSUMER, a).await.unwrap();
    assert_eq!(store.take_custody(CONSUMER, b, &all[..2]).await.unwrap(), [false; 2], "given back");
    // b dies
    assert_eq!(store.take_custody(CONSUMER, a, &all).await.unwrap(), [true, true, false]);
    assert_eq!(store.take_custody(CONSUMER, a, &all[1..]).await.unwrap(), [false; 2], "told once");
    store.give_back(CONSUMER, b).await.unwrap();
    let c = ProcessId(Uuid::now_v7());
    assert_eq!(store.take_custody(CONSUMER, c, &all).await.unwrap(), [true; 3], "only its own is given back");
    assert_eq!(store.take_custody(CONSUMER, c, &[]).await.unwrap(), [false; 0]);
}

/// Each run that begins is counted until one ends; consumers and messages are apart.
pub async fn runs_are_counted_until_they_end<S: ServiceStore>(store: S) {
    let named = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect::<Vec<_>>();
    let (one, both) = (named(&["1"]), named(&["1", "2"]));
    assert_eq!(store.runs(CONSUMER, &both).await.unwrap(), [0, 0]);
    for n in 1..=3 {
        assert_eq!(store.runs_begin(CONSUMER, &one).await.unwrap(), [n]);
    }
    assert_eq!(store.runs_begin(CONSUMER, &named(&["2", "1", "2"])).await.unwrap(), [1, 4, 1], "2 runs once");
    assert_eq!(store.runs_begin("notification", &one).await.unwrap(), [1]);
    rolled_back(&store, async |tx| store.runs_ended(tx, CONSUMER, &both).await).await;
    assert_eq!(store.runs(CONSUMER, &both).await.unwrap(), [4, 1], "their end was rolled back");
    committed(&store, async |tx| store.runs_ended(tx, CONSUMER, &named(&["1", "of nobody"])).await).await;
    assert_eq!(store.runs(CONSUMER, &named(&["2", "of nobody", "1"])).await.unwrap(), [1, 0, 0]);
    assert_eq!(store.runs_begin(CONSUMER, &one).await.unwrap(), [1]);
    assert_eq!(store.runs_begin("notification", &one).await.unwrap(), [2]);
    assert_eq!(store.runs_begin(CONSUMER, &[]).await.unwrap(), [0; 0]);
}

/// So a message that kills its process is counted: the claim expires, and the next holder sees how many runs never
/// ended. Those are not attempts. A run that ends, with any outcome, resets the count.
pub async fn a_run_is_counted_before_it_begins<S: ServiceStore>(store: S) {
    park(&store, &[parked_message("a", "1", Some(failed(3, Duration::ZERO))), parked_message("a", "2", None)]).await;
    let mut last = 0;
    for begun in 1..5 {
        let heads = claim(&store, &claim_up_to(10, SHORT)).await;
        assert_eq!((heads.len(), heads[0].begun, heads[0].attempts, heads[0].holds), (1, begun, 4, SHORT));
        assert_ne!(heads[0].epoch, last, "each claim has a number of its own");
        assert_eq!(heads[0].history, failed(3, Duration::ZERO).history);
        last = heads[0].epoch;
    }
    settle_last(&store, &claim_one(&store).await, AttemptOutcome::Again(failed(4, Duration::ZERO))).await;
    let head = claim_one(&store).await;
    assert_eq!((head.begun, head.attempts), (1, 5));
    let second = settle_next(&store, &head, AttemptOutcome::Done).await;
    assert_eq!((second.begun, second.attempts), (1, 1));
}

/// Messages that were claimed at a crash are claimed again one at a time, so that each counted run can end. Other
/// messages keep their turn.
pub async fn one_suspect_is_claimed_at_a_time<S: ServiceStore>(store: S) {
    park(&store, &["a", "b", "c"].map(|key| due_head(key, key))).await;
    // the claim of one that dies is over at once
    assert_eq!(claim(&store, &claim_up_to(10, Duration::ZERO)).await.len(), 3);
    park(&store, &["x", "y"].map(|key| due_head(key, key))).await;
    let none = ClaimDue { suspect: false, ..claim_up_to(10, LONG) };
    let mut fresh = claim(&store, &none).await;
    fresh.sort_by(|a, b| a.what.cmp(&b.what));
    assert_eq!(fresh.iter().map(|head| &*head.what).collect::<Vec<_>>(), ["x", "y"]);
    assert!(store.claim_due(CONSUMER, &none).await.unwrap().heads.is_empty());
    for _ in 0..3 {
        let heads = claim(&store, &claim_up_to(10, LONG)).await;
        assert_eq!((heads.len(), heads[0].begun), (1, 2), "{heads:?}");
    }
    nothing_is_due(&store).await;
}

/// An operator's retry does not start a second attempt while one is running.
pub async fn what_is_under_way_is_not_made_due<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1")]).await;
    let head = claim_one(&store).await;
    assert_eq!(store.retry_now(&act(), &Filter::default(), false).await.unwrap().done, 0);
    nothing_is_due(&store).await;
    settle_last(&store, &head, AttemptOutcome::Again(failed(2, LONG))).await;
    assert_eq!(store.retry_now(&act(), &Filter::default(), false).await.unwrap().done, 1);
    assert_eq!(claim_one(&store).await.attempts, 3);
}
