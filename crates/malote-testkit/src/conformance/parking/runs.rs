//! What only waited follows several at a time; of what was claimed so and not begun, nothing is counted.

use crate::conformance::parking::{
    CONSUMER, LONG, SHORT, claim, claim_one, claim_up_to, due_head, failed, given_up, nothing_is_due, park,
    parked_message, record, settle_all, settle_last, states,
};
use malote_core::{AttemptOutcome, Attempted, LaneState, Parked, RawRecord, ServiceStore, ToPark, inspect::Filter};
use std::{slice, time::Duration};

/// Parks messages of one key, of which the first has failed and is due.
async fn park_all<S: ServiceStore>(store: &S, what: &[&str]) {
    let setback = |n| (n == 0).then(|| failed(1, Duration::ZERO));
    let letters: Vec<ToPark> = what.iter().enumerate().map(|(n, what)| parked_message("a", what, setback(n))).collect();
    park(store, &letters).await;
}

/// Ends attempts at what was claimed together; what follows, each with the runs of it that have begun.
async fn follow<S: ServiceStore>(
    store: &S,
    claimed: &[Parked],
    endings: &[AttemptOutcome],
    most: u32,
) -> (Vec<Parked>, Vec<(String, u32)>) {
    let settled = settle_all(store, &[Attempted { claimed, endings, most }]).await;
    let next = settled.expect("the claim is not over").remove(0);
    assert!(next.iter().all(|next| (next.attempts, next.lane.key.as_str()) == (1, "a")), "{next:?}");
    let runs = next.iter().map(|next| (next.what.clone(), next.begun)).collect();
    (next, runs)
}

fn named(prefixed: &[(&str, u32)]) -> Vec<(String, u32)> {
    prefixed.iter().map(|(what, begun)| ((*what).to_owned(), *begun)).collect()
}

/// In their order, as many as are asked for; those to which nobody came have not been tried.
pub async fn what_only_waited_follows_together<S: ServiceStore>(store: S) {
    park_all(&store, &["1", "2", "3", "4", "5", "6"]).await;
    let head = claim_one(&store).await;
    let (next, runs) = follow(&store, &[head], &[AttemptOutcome::Done], 3).await;
    assert_eq!(runs, named(&[("2", 1), ("3", 1), ("4", 1)]));
    let (next, runs) = follow(&store, &next, &[AttemptOutcome::Done, AttemptOutcome::Done], 10).await;
    assert_eq!(runs, named(&[("4", 1), ("5", 1), ("6", 1)]));
    let admissions: Vec<_> = next.iter().filter_map(|next| next.admission).collect();
    assert_eq!(store.seen(CONSUMER, &admissions).await.unwrap(), [true; 3]);

    let (_, runs) =
        follow(&store, &next, &[AttemptOutcome::Done, AttemptOutcome::Again(failed(1, Duration::ZERO))], 10).await;
    assert!(runs.is_empty(), "the lane waits for the next attempt");
    let head = claim_one(&store).await;
    assert_eq!((head.what.as_str(), head.attempts, head.begun), ("5", 2, 1));
    let (next, runs) = follow(&store, &[head], &[AttemptOutcome::Done], 10).await;
    assert_eq!(runs, named(&[("6", 1)]));
    assert!(follow(&store, &next, &[AttemptOutcome::Done], 10).await.1.is_empty());
    assert_eq!(nothing_is_due(&store).await.next, None, "the lane has gone");
}

/// What was claimed and not begun is due at once, and as it was.
pub async fn a_lane_is_given_back<S: ServiceStore>(store: S) {
    park_all(&store, &["1", "2", "3"]).await;
    let head = claim_one(&store).await;
    assert!(follow(&store, &[head], &[], 0).await.1.is_empty());
    let head = claim_one(&store).await;
    assert_eq!((head.what.as_str(), head.attempts, head.begun, &head.history), ("1", 2, 1, &failed(1, SHORT).history));
    let (next, _) = follow(&store, &[head], &[AttemptOutcome::Done], 10).await;
    assert!(follow(&store, &next, &[], 0).await.1.is_empty());
    let head = claim_one(&store).await;
    assert_eq!((head.what.as_str(), head.attempts, head.begun), ("2", 1, 1));
    let old = settle_all(&store, &[Attempted { claimed: &next, endings: &[], most: 0 }]).await;
    assert!(old.is_none(), "not by whoever had it before: {old:?}");
}

/// The acknowledgement of a commit is lost: the lane can be given back although its claimed message is gone.
pub async fn a_lane_is_given_back_after_its_message_has_gone<S: ServiceStore>(store: S) {
    park_all(&store, &["1", "2"]).await;
    let head = claim_one(&store).await;
    let claimed = slice::from_ref(&head);
    assert_eq!(follow(&store, claimed, &[AttemptOutcome::Done], 1).await.1, named(&[("2", 1)]));
    let again = Attempted { claimed, endings: &[AttemptOutcome::Done], most: 1 };
    assert!(settle_all(&store, &[again]).await.is_none(), "it is done once");
    assert!(follow(&store, claimed, &[], 0).await.1.is_empty());
    assert_eq!(claim_one(&store).await.what, "2");
}

/// The acknowledgement of a commit that held the key is lost: giving the lane back leaves it held.
pub async fn a_held_lane_is_not_given_back<S: ServiceStore>(store: S) {
    park_all(&store, &["1", "2"]).await;
    let head = claim_one(&store).await;
    let ending = AttemptOutcome::Dead { dead: given_up(&head), hold: true };
    let claimed = slice::from_ref(&head);
    assert!(follow(&store, claimed, &[ending], 1).await.1.is_empty());
    settle_all(&store, &[Attempted { claimed, endings: &[], most: 0 }]).await;
    assert_eq!(nothing_is_due(&store).await.next, None, "a person decides");
}

/// The claim of a lane that has ended cannot give back a new lane of the same key.
pub async fn a_new_lane_is_not_given_back_by_who_had_the_old_one<S: ServiceStore>(store: S) {
    park_all(&store, &["1"]).await;
    let old = claim_one(&store).await;
    assert!(follow(&store, slice::from_ref(&old), &[AttemptOutcome::Done], 1).await.1.is_empty());
    park_all(&store, &["2"]).await;
    let new = claim_one(&store).await;
    let back = settle_all(&store, &[Attempted { claimed: slice::from_ref(&old), endings: &[], most: 0 }]).await;
    assert!(back.is_none(), "{} and {}", old.epoch, new.epoch);
    nothing_is_due(&store).await;
}

/// Large messages are claimed a few at a time.
pub async fn no_more_follow_than_memory_is_for<S: ServiceStore>(store: S) {
    park_all(&store, &["1"]).await;
    let large = RawRecord { payload: Some(vec![b' '; 600_000].into()), ..record("large") };
    let behind = ["2", "3", "4"].map(|what| ToPark { record: large.clone(), ..parked_message("a", what, None) });
    park(&store, &behind).await;
    let mut claimed = vec![claim_one(&store).await];
    for what in ["2", "3", "4"] {
        let (next, runs) = follow(&store, &claimed, &[AttemptOutcome::Done], 10).await;
        assert_eq!(runs, named(&[(what, 1)]));
        claimed = next;
    }
}

/// When a process dies over several, each of them runs alone until one has ended: the others are innocent. Behind one
/// that nobody died over they do not follow, but are claimed by whoever may.
pub async fn those_of_a_dead_process_follow_one_by_one<S: ServiceStore>(store: S) {
    park_all(&store, &["1", "2", "3", "4"]).await;
    let head = claim(&store, &claim_up_to(1, SHORT)).await.remove(0);
    let (_, runs) = follow(&store, &[head], &[AttemptOutcome::Done], 3).await;
    assert_eq!(runs.len(), 3);
    park(&store, &[parked_message("a", "5", None), parked_message("a", "6", None)]).await;

    let suspect = claim_one(&store).await;
    assert_eq!((suspect.what.as_str(), suspect.begun), ("2", 2));
    let (next, runs) = follow(&store, &[suspect], &[AttemptOutcome::Done], 10).await;
    assert_eq!(runs, named(&[("3", 2)]));
    let (_, runs) = follow(&store, &next, &[AttemptOutcome::Again(failed(1, Duration::ZERO))], 10).await;
    assert!(runs.is_empty());

    let innocent = claim_one(&store).await;
    assert_eq!((innocent.what.as_str(), innocent.begun), ("3", 1));
    let (_, runs) = follow(&store, &[innocent], &[AttemptOutcome::Done], 10).await;
    assert!(runs.is_empty(), "{runs:?}");
    let suspect = claim_one(&store).await;
    assert_eq!((suspect.what.as_str(), suspect.begun), ("4", 2));
    let (_, runs) = follow(&store, &[suspect], &[AttemptOutcome::Done], 10).await;
    assert_eq!(runs, named(&[("5", 1), ("6", 1)]));
    nothing_is_due(&store).await;
}

/// One call settles several lanes, each with its own outcome.
pub async fn lanes_are_settled_together<S: ServiceStore>(store: S) {
    let keys = ["again", "back", "dead", "done", "held", "last"];
    for key in keys {
        park(&store, &[prefixed(key, due_head(key, "1"))]).await;
        if key != "last" {
            park(&store, &["2", "3"].map(|what| prefixed(key, parked_message(key, what, None)))).await;
        }
    }
    let mut heads = claim(&store, &claim_up_to(10, LONG)).await;
    heads.sort_by(|a, b| a.lane.cmp(&b.lane));
    let dead = |head: usize, hold| vec![AttemptOutcome::Dead { dead: given_up(&heads[head]), hold }];
    let again = vec![AttemptOutcome::Again(failed(2, LONG))];
    let endings =
        [again, Vec::new(), dead(2, false), vec![AttemptOutcome::Done], dead(4, true), vec![AttemptOutcome::Done]];
    let next = settle_all(&store, &attempted(&heads, &endings)).await.expect("no claim is over");
    let next: Vec<Vec<&str>> =
        next.iter().map(|lane| lane.iter().map(|message| message.what.as_str()).collect()).collect();
    let none = Vec::new;
    assert_eq!(next, [none(), none(), vec!["dead 2", "dead 3"], vec!["done 2", "done 3"], none(), none()]);
    let back = claim_one(&store).await;
    assert_eq!((back.what.as_str(), back.attempts, back.begun), ("back 1", 2, 1));
    nothing_is_due(&store).await;
    let (free, busy) = (LaneState::Free, LaneState::Busy);
    assert_eq!(states(&store, CONSUMER, &keys).await, [busy, busy, busy, busy, busy, free]);
    assert_eq!(store.dead(&Filter::default(), 10).await.unwrap().len(), 2);
}

/// One expired claim fails the settling of all lanes in the call.
pub async fn a_claim_that_is_over_takes_the_others_along<S: ServiceStore>(store: S) {
    for key in ["a", "b"] {
        park(&store, &[prefixed(key, due_head(key, "1"))]).await;
    }
    let old = claim(&store, &claim_up_to(2, SHORT)).await;
    let new = claim_one(&store).await;
    let endings = [AttemptOutcome::Done, AttemptOutcome::Done].map(|done| vec![done]);
    assert!(settle_all(&store, &attempted(&old, &endings)).await.is_none());
    let other = claim_one(&store).await;
    assert_ne!(other.lane, new.lane, "the other one is still there");
    for head in [new, other] {
        settle_last(&store, &head, AttemptOutcome::Done).await;
    }
}

/// A message that is told apart from those of other keys.
fn prefixed(key: &str, letter: ToPark) -> ToPark {
    ToPark { what: format!("{key} {}", letter.what), ..letter }
}

fn attempted<'a>(heads: &'a [Parked], endings: &'a [Vec<AttemptOutcome>]) -> Vec<Attempted<'a>> {
    let each = heads.iter().zip(endings);
    each.map(|(head, endings)| Attempted {
        claimed: slice::from_ref(head),
        endings,
        most: if endings.is_empty() { 0 } else { 9 },
    })
    .collect()
}
