//! Who has the next turn, and how many have one: old failures starve nobody, all processes share a budget.

use crate::conformance::{
    parking::{
        CONSUMER, LONG, claim, claim_one, claim_up_to, due_head, failed, park, parked_message, settle_last, settle_next,
    },
    support::{race, until_some},
};
use malote_core::{AttemptOutcome, Budget, ClaimDue, ServiceStore, ToPark};
use std::time::Duration;

/// However many old rows fail for ever, a fresh one has its turn.
pub async fn the_longest_overdue_comes_first<S: ServiceStore>(store: S) {
    // one after the other, each with a longer wait: the order of their due times does not depend on speed
    for n in (0..10u64).rev() {
        let wait = Duration::from_millis(2 * (10 - n));
        park(&store, &[parked_message(&format!("key {n}"), &n.to_string(), Some(failed(1, wait)))]).await;
    }
    let mut order = Vec::new();
    for _ in 0..10 {
        let head = claim_one(&store).await;
        order.push(head.what.clone());
        settle_last(&store, &head, AttemptOutcome::Again(failed(1, LONG))).await;
    }
    assert_eq!(order, ["9", "8", "7", "6", "5", "4", "3", "2", "1", "0"]);

    let old: Vec<ToPark> = (0..30).map(|n| due_head(&format!("a old {n}"), &format!("old {n}"))).collect();
    park(&store, &old).await;
    park(&store, &[parked_message("z fresh", "fresh", Some(failed(1, Duration::from_millis(1))))]).await;
    for claims in 1.. {
        let heads = claim(&store, &claim_up_to(5, LONG)).await;
        let found = heads.iter().any(|head| head.what == "fresh");
        for head in heads {
            settle_last(&store, &head, AttemptOutcome::Again(failed(1, Duration::ZERO))).await;
        }
        if found {
            break;
        }
        assert!(claims < 200, "a fresh message waits behind those that always fail");
    }
}

/// All processes together make no more second and later attempts than the budget says; a message that
/// has not failed takes nothing of it.
pub async fn the_budget_is_shared<S: ServiceStore>(store: S) {
    let mut letters: Vec<ToPark> = (0..20).map(|n| due_head(&format!("a {n}"), &n.to_string())).collect();
    letters.push(parked_message("z deferred", "deferred", Some(failed(0, Duration::from_millis(1)))));
    park(&store, &letters).await;
    let budget = Budget { per_second: 1e-6, burst: 5.0 };
    let (mut retries, mut deferred) = (0, false);
    let claim_together = move |store: S| async move {
        let claimers = (0..4).map(move |_| {
            let (store, ask) = (store.clone(), ClaimDue { budget, ..claim_up_to(10, LONG) });
            async move { store.claim_due(CONSUMER, &ask).await.unwrap() }
        });
        let mut heads = Vec::new();
        for due in race(claimers).await {
            assert!(due.next.is_some(), "others are due");
            heads.extend(due.heads);
        }
        (!heads.is_empty()).then_some(heads)
    };
    while !deferred || retries < 5 {
        let heads = until_some("a message is due", &store, claim_together).await;
        retries += heads.iter().filter(|head| head.attempts > 1).count();
        deferred |= heads.iter().any(|head| head.what == "deferred");
    }
    assert_eq!(retries, 5);
    let due = store.claim_due(CONSUMER, &ClaimDue { budget, ..claim_up_to(10, LONG) }).await.unwrap();
    assert!(due.heads.is_empty() && due.next.is_some_and(|next| !next.is_zero()), "not asked for again at once");

    let faster = ClaimDue { budget: Budget { per_second: 1e4, burst: 1.0 }, ..claim_up_to(10, LONG) };
    while retries < 20 {
        retries += claim(&store, &faster).await.len();
    }
}

/// A message that waited behind is handled under the claim of the one before, and takes nothing of the
/// budget.
pub async fn what_only_waited_takes_nothing_of_the_budget<S: ServiceStore>(store: S) {
    let mut letters = vec![due_head("a", "head")];
    letters.extend((0..20).map(|n| parked_message("a", &n.to_string(), None)));
    park(&store, &letters).await;
    let budget = Budget { per_second: 1e-6, burst: 1.0 };
    let mut head = claim(&store, &ClaimDue { budget, ..claim_up_to(10, LONG) }).await.remove(0);
    for n in 0..20 {
        head = settle_next(&store, &head, AttemptOutcome::Done).await;
        assert_eq!((&head.what, head.attempts), (&n.to_string(), 1));
    }
}
