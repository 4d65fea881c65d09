//! One clock: the store's. What a process believes the time to be decides nothing.

use super::{
    messages::{CONSUMER, envelope, waits},
    store::{WallClock, append, message},
};
use chrono::{DateTime, TimeDelta, Utc};
use malote_core::{
    Budget, ClaimDue, Clock, IdempotencyStore, LeaseOutcome, ProcessId, RequestClaim, RequestKey, Sealer, ServiceStore,
    Transaction, When,
};
use std::{
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};
use uuid::Uuid;

const TEN_MINUTES: Duration = Duration::from_secs(600);
/// Ten minutes but for the rest, in milliseconds.
const ALMOST: i64 = 599_900;
const REST: i64 = 100;
const HOUR: i64 = 3_600_000;

/// The clock of a process, which is off, each time by another amount: -10 minutes, +10 minutes, and back.
struct Jumping(AtomicI64);

impl Clock for Jumping {
    fn now(&self) -> DateTime<Utc> {
        let off = [-600, 600, 0][usize::try_from(self.0.fetch_add(1, Ordering::Relaxed)).unwrap() % 3];
        WallClock.now() + TimeDelta::seconds(off)
    }
    fn new_id(&self) -> Uuid {
        Uuid::now_v7()
    }
}

/// Whether it is the rest, to the millisecond that a store may add so that nothing is early.
fn is_rest(left: Option<Duration>) -> bool {
    left.is_some_and(|left| (REST..=REST + 1).contains(&(left.as_millis() as i64)))
}

/// No early timer, no early attempt, no stolen lease, no refused insert; and each in its time. The store's clock stands
/// still, but for `pass`, which moves it by so many milliseconds.
pub async fn every_comparison_is_by_the_stores_clock<S: ServiceStore + IdempotencyStore>(
    store: S,
    pass: impl AsyncFn(i64),
) {
    let at = store.due().await.unwrap().now + TEN_MINUTES;
    let mut tx = store.begin(Sealer::new("ledger", Arc::new(Jumping(AtomicI64::new(0))))).await.unwrap();
    for when in [When::After(TEN_MINUTES), When::At(at)] {
        let envelope = tx.sealer().seal(message("later")).unwrap();
        tx.schedule(when, envelope).await.unwrap();
    }
    append(&mut tx, vec![message("now")]).await.unwrap();
    tx.commit().await.unwrap();
    waits(&store, &envelope("k"), TEN_MINUTES).await;

    let request = RequestKey { caller: "c".into(), scope: "POST /".into(), key: "1".into() };
    let answer = || store.claim(&request, &[0; 32], Uuid::now_v7(), TEN_MINUTES);
    let lead = |name| store.take_lease(name, ProcessId(Uuid::now_v7()), TEN_MINUTES);
    let budget = Budget { per_second: 1.0, burst: 1.0 };
    let ask = ClaimDue { most: 10, suspect: true, holds: TEN_MINUTES, budget };
    let claim = || store.claim_due(CONSUMER, &ask);
    assert!(matches!(lead("relay").await.unwrap(), LeaseOutcome::Mine { .. }));
    assert_eq!(answer().await.unwrap(), RequestClaim::Won);

    pass(ALMOST).await;
    let fired = store.fire(10).await.unwrap();
    assert!(fired.moved == 0 && is_rest(fired.next), "a timer fired early: {fired:?}");
    let due = claim().await.unwrap();
    assert!(due.heads.is_empty() && is_rest(due.next), "an attempt was made early: {due:?}");
    assert!(matches!(lead("relay").await.unwrap(), LeaseOutcome::Theirs(_)), "a lease was stolen");
    assert!(matches!(answer().await.unwrap(), RequestClaim::Running(_)), "a request was stolen");

    pass(REST + 1).await;
    assert_eq!(store.fire(10).await.unwrap().moved, 2);
    let heads = claim().await.unwrap().heads;
    assert!(heads.len() == 1 && heads[0].age >= TEN_MINUTES, "{heads:?}");
    assert_eq!(answer().await.unwrap(), RequestClaim::Won);
    let taken = lead("relay").await.unwrap();
    let LeaseOutcome::Mine { lease, .. } = taken else { panic!("a lease that has ended is free: {taken:?}") };

    // the claim of the head, too, also when the clock is set back
    pass(ALMOST).await;
    assert!(claim().await.unwrap().heads.is_empty(), "a claim was stolen");
    store.release_lease(&lease).await.unwrap();
    pass(-HOUR).await;
    let renamed = lead("renamed").await.unwrap();
    assert!(matches!(renamed, LeaseOutcome::Mine { .. }), "one that was given back is free: {renamed:?}");
    assert!(claim().await.unwrap().heads.is_empty());
    pass(HOUR + REST + 1).await;
    assert_eq!(claim().await.unwrap().heads.len(), 1);
}
