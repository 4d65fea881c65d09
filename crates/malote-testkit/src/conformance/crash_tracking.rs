//! What kills its process: whose partitions were never given back, and which runs never ended.

use super::{
    parking::{CONSUMER, LONG, SHORT, ask, claim, failed, letter, next, nothing_is_due, one, park, rest},
    store::sealer,
};
use malote_core::{
    AttemptOutcome, ClaimDue, ProcessId, ServiceStore, Transaction,
    inspect::{Act, Filter},
};
use std::time::Duration;
use uuid::Uuid;

/// Given back is given back; a holder that is gone without it is told, once; consumers are apart.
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
    let mut tx = store.begin(sealer()).await.unwrap();
    store.runs_ended(&mut tx, CONSUMER, &both).await.unwrap();
    tx.rollback().await.unwrap();
    assert_eq!(store.runs(CONSUMER, &both).await.unwrap(), [4, 1], "their end was rolled back");
    let mut tx = store.begin(sealer()).await.unwrap();
    store.runs_ended(&mut tx, CONSUMER, &named(&["1", "of nobody"])).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(store.runs(CONSUMER, &named(&["2", "of nobody", "1"])).await.unwrap(), [1, 0, 0]);
    assert_eq!(store.runs_begin(CONSUMER, &one).await.unwrap(), [1]);
    assert_eq!(store.runs_begin("notification", &one).await.unwrap(), [2]);
    assert_eq!(store.runs_begin(CONSUMER, &[]).await.unwrap(), [0; 0]);
}

/// So a message that kills the process was counted: the claim of the dead runs out, and the next one sees how
/// many runs have not ended. They are no attempts. One that ends, whichever way, has all forgotten.
pub async fn a_run_is_counted_before_it_begins<S: ServiceStore>(store: S) {
    park(&store, &[letter("a", "1", Some(failed(3, Duration::ZERO))), letter("a", "2", None)]).await;
    let mut last = 0;
    for begun in 1..5 {
        let heads = claim(&store, &ask(10, SHORT)).await;
        assert_eq!((heads.len(), heads[0].begun, heads[0].attempts, heads[0].holds), (1, begun, 4, SHORT));
        assert_ne!(heads[0].epoch, last, "each claim has a number of its own");
        assert_eq!(heads[0].history, failed(3, Duration::ZERO).history);
        last = heads[0].epoch;
    }
    rest(&store, &one(&store).await, AttemptOutcome::Again(failed(4, Duration::ZERO))).await;
    let head = one(&store).await;
    assert_eq!((head.begun, head.attempts), (1, 5));
    let second = next(&store, &head, AttemptOutcome::Done).await;
    assert_eq!((second.begun, second.attempts), (1, 1));
}

/// Of those that were claimed when a process died only one is claimed at a time, and none where one is under way:
/// each that is counted must be able to end. What nobody died over keeps its turn.
pub async fn one_suspect_is_claimed_at_a_time<S: ServiceStore>(store: S) {
    let now = || Some(failed(1, Duration::ZERO));
    park(&store, &["a", "b", "c"].map(|key| letter(key, key, now()))).await;
    // the claim of one that dies is over at once
    assert_eq!(claim(&store, &ask(10, Duration::ZERO)).await.len(), 3);
    park(&store, &["x", "y"].map(|key| letter(key, key, now()))).await;
    let none = ClaimDue { suspect: false, ..ask(10, LONG) };
    let mut fresh = claim(&store, &none).await;
    fresh.sort_by(|a, b| a.what.cmp(&b.what));
    assert_eq!(fresh.iter().map(|head| &*head.what).collect::<Vec<_>>(), ["x", "y"]);
    assert!(store.claim_due(CONSUMER, &none).await.unwrap().heads.is_empty());
    for _ in 0..3 {
        let heads = claim(&store, &ask(10, LONG)).await;
        assert_eq!((heads.len(), heads[0].begun), (1, 2), "{heads:?}");
    }
    nothing_is_due(&store).await;
}

/// A person who wants a lane tried now does not have it tried twice at once.
pub async fn what_is_under_way_is_not_made_due<S: ServiceStore>(store: S) {
    park(&store, &[letter("a", "1", Some(failed(1, Duration::ZERO)))]).await;
    let act = Act { actor: "conformance".into(), reason: "now".into() };
    let head = one(&store).await;
    assert_eq!(store.retry_now(&act, &Filter::default(), false).await.unwrap().done, 0);
    nothing_is_due(&store).await;
    rest(&store, &head, AttemptOutcome::Again(failed(2, LONG))).await;
    assert_eq!(store.retry_now(&act, &Filter::default(), false).await.unwrap().done, 1);
    assert_eq!(one(&store).await.attempts, 3);
}
