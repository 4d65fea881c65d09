//! Requests at the edge: one of many wins, and a late one changes nothing.

use crate::conformance::{
    messages::LONG,
    store::sealer,
    support::{race, rolled_back, until_old, until_some},
};
use bytes::Bytes;
use futures::future::join_all;
use malote_core::{IdempotencyStore, Prune, RequestClaim, RequestKey, RetentionStore, StoredResponse, Transaction};
use std::time::Duration;
use uuid::Uuid;

const SHORT: Duration = Duration::from_millis(50);
const BODY: [u8; 32] = [7; 32];

fn request(caller: &str, scope: &str, key: &str) -> RequestKey {
    RequestKey { caller: caller.into(), scope: scope.into(), key: key.into() }
}

fn answer(status: u16) -> StoredResponse {
    StoredResponse {
        status,
        headers: vec![
            ("location".into(), "/payment/\"1\"".into()),
            ("x".into(), String::new()),
            ("x".into(), "2".into()),
        ],
        body: Bytes::from_static(b"{\"n\":9007199254740993}\0\xff"),
    }
}

async fn claim<S: IdempotencyStore>(store: &S, request: &RequestKey, owner: Uuid, lease: Duration) -> RequestClaim {
    store.claim(request, &BODY, owner, lease).await.unwrap()
}

async fn finish<S: IdempotencyStore>(store: &S, request: &RequestKey, owner: Uuid, status: u16) -> bool {
    let mut tx = store.begin(sealer()).await.unwrap();
    let ours = store.finish(&mut tx, request, owner, &answer(status)).await.unwrap();
    if ours {
        tx.commit().await.unwrap()
    } else {
        tx.rollback().await.unwrap()
    }
    ours
}

/// Claims until the lease that is in the way has ended.
async fn await_claim<S: IdempotencyStore>(store: &S, request: &RequestKey, owner: Uuid, lease: Duration) {
    let won = move |(store, request): (S, RequestKey)| async move {
        match claim(&store, &request, owner, lease).await {
            RequestClaim::Won => Some(()),
            RequestClaim::Running(left) if left <= LONG => None,
            other => panic!("{other:?}"),
        }
    };
    until_some("the lease ends", &(store.clone(), request.clone()), won).await;
}

/// Of a hundred concurrent claims of one key, one wins.
pub async fn one_of_many_claims_wins<S: IdempotencyStore>(store: S) {
    let claimer =
        |store: S| async move { claim(&store, &request("alice", "POST /payment", "1"), Uuid::now_v7(), LONG).await };
    let claims = race((0..100).map(|_| claimer(store.clone()))).await;
    assert_eq!(claims.iter().filter(|claim| **claim == RequestClaim::Won).count(), 1);
    assert!(claims.iter().all(|claim| match claim {
        RequestClaim::Won => true,
        RequestClaim::Running(left) => *left <= LONG,
        _ => false,
    }));
}

/// A outlives its lease and B takes over: then A can neither answer nor free it, and C waits.
pub async fn a_late_owner_changes_nothing<S: IdempotencyStore>(store: S) {
    let (a, b, c) = (Uuid::now_v7(), Uuid::now_v7(), Uuid::now_v7());
    let request = request("alice", "POST /payment", "1");
    assert_eq!(claim(&store, &request, a, SHORT).await, RequestClaim::Won);
    await_claim(&store, &request, b, LONG).await;
    assert!(!store.release(&request, a).await.unwrap());
    assert!(!finish(&store, &request, a, 201).await);
    assert!(matches!(claim(&store, &request, c, LONG).await, RequestClaim::Running(_)));
    assert!(finish(&store, &request, b, 202).await);
    assert!(!finish(&store, &request, b, 203).await, "an answer is given once");
    assert!(!store.release(&request, b).await.unwrap(), "an answer cannot be freed");
    assert_eq!(claim(&store, &request, c, LONG).await, RequestClaim::Done(answer(202)));
}

/// Callers, scopes and keys of any shape stay apart; long ones too.
pub async fn names_do_not_cross<S: IdempotencyStore>(store: S) {
    let long = "x".repeat(20_000);
    let parts = ["", "a", "b", "a\u{1f}b", "a:b", "a/b", "a b", "'; DROP TABLE outbox", "\u{1f511}", &long];
    for caller in parts {
        for scope in parts {
            let requests = parts.map(|key| request(caller, scope, key));
            let claims = join_all(requests.iter().map(|request| claim(&store, request, Uuid::now_v7(), LONG))).await;
            for (key, claimed) in parts.iter().zip(claims) {
                assert_eq!(claimed, RequestClaim::Won, "{caller:.30} {scope:.30} {key:.30}");
            }
        }
    }
}

/// A claim checks for another fingerprint first, then for a stored response, then for a live claim.
pub async fn a_claim_checks_in_order<S: IdempotencyStore>(store: S) {
    let (a, b) = (Uuid::now_v7(), Uuid::now_v7());
    let request = request("alice", "POST /payment", "1");
    let other = [8; 32];
    assert_eq!(claim(&store, &request, a, SHORT).await, RequestClaim::Won);
    assert_eq!(store.claim(&request, &other, b, LONG).await.unwrap(), RequestClaim::Mismatch);
    assert!(store.release(&request, a).await.unwrap());
    assert!(!store.release(&request, a).await.unwrap());

    // freed, it is free for another request
    assert_eq!(store.claim(&request, &other, b, LONG).await.unwrap(), RequestClaim::Won);
    assert_eq!(claim(&store, &request, a, LONG).await, RequestClaim::Mismatch);
    assert!(finish(&store, &request, b, 202).await);
    assert_eq!(claim(&store, &request, a, LONG).await, RequestClaim::Mismatch);
    assert_eq!(store.claim(&request, &other, a, LONG).await.unwrap(), RequestClaim::Done(answer(202)));

    // an answer that was rolled back is none
    let request = RequestKey { key: "2".into(), ..request };
    assert_eq!(claim(&store, &request, a, LONG).await, RequestClaim::Won);
    assert!(rolled_back(&store, async |tx| store.finish(tx, &request, a, &answer(202)).await).await);
    assert!(matches!(claim(&store, &request, b, LONG).await, RequestClaim::Running(_)));
}

/// Old responses and expired claims are pruned in steps; live claims stay.
pub async fn answers_are_kept_as_long_as_asked<S: IdempotencyStore + RetentionStore>(store: S) {
    let forget = async |keep, most| store.prune(Prune::Answers(keep), most, false).await.unwrap().rows;
    let (owner, next) = (Uuid::now_v7(), Uuid::now_v7());
    for n in 0..5 {
        let request = request("alice", "POST /payment", &n.to_string());
        assert_eq!(claim(&store, &request, owner, if n == 4 { Duration::ZERO } else { LONG }).await, RequestClaim::Won);
        if n < 3 {
            assert!(finish(&store, &request, owner, 202).await);
        }
    }
    assert_eq!(forget(LONG, 100).await, 0);
    until_old(&store, Prune::Answers(Duration::ZERO), 4).await;
    assert_eq!([forget(Duration::ZERO, 2).await, forget(Duration::ZERO, 2).await], [2, 2]);
    assert_eq!(forget(Duration::ZERO, 100).await, 0);
    let running = request("alice", "POST /payment", "3");
    assert!(
        matches!(claim(&store, &running, next, LONG).await, RequestClaim::Running(_)),
        "what runs is not forgotten"
    );
    assert_eq!(claim(&store, &request("alice", "POST /payment", "0"), next, LONG).await, RequestClaim::Won);
}
