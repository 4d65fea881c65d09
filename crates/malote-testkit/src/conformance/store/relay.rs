//! Lease and cursor: one holder at a time, and whoever lost the lease changes nothing.

use crate::{
    conformance::{
        messages::LONG,
        store::{append, commit, message, sealer},
        support::{cursor, outbox_after, until_some},
    },
    wait::STALL_LIMIT,
};
use malote_core::{
    Lease, LeaseOutcome, ProcessId, SaveOutcome, ServiceStore, Store, Transaction,
    relay::{Cursor, Ranges, Window},
};
use std::time::Duration;
use uuid::Uuid;

const SHORT: Duration = Duration::from_millis(50);

fn somebody() -> ProcessId {
    ProcessId(Uuid::now_v7())
}

async fn take<S: Store>(store: &S, who: ProcessId, lasts: Duration) -> Option<(Lease, Cursor)> {
    match store.take_lease("relay", who, lasts).await.unwrap() {
        LeaseOutcome::Mine { lease, cursor, .. } => Some((lease, cursor)),
        LeaseOutcome::Theirs(left) => {
            // zero if a short lease has ended since it was refused
            assert!(left <= LONG, "{left:?}");
            None
        }
    }
}

/// Takes it as soon as it is free.
async fn await_lease<S: Store>(store: &S, who: ProcessId) -> (Lease, Cursor) {
    until_some("the lease ends", store, move |store| async move { take(&store, who, LONG).await }).await
}

/// An owner is a row with an end and a rising number, and each change of the
/// cursor checks the number.
pub async fn a_lease_has_one_holder_and_fences_the_last<S: Store>(store: S) {
    let (first, second) = (somebody(), somebody());
    let (old, empty) = take(&store, first, LONG).await.expect("a lease that nobody ever had");
    assert_eq!(empty, Cursor::default());
    let refused = store.take_lease("relay", second, LONG).await.unwrap();
    assert!(matches!(refused, LeaseOutcome::Theirs(left) if !left.is_zero() && left <= LONG), "{refused:?}");
    assert_eq!(take(&store, first, SHORT).await.expect("renewed").0, old);

    let kept = store.save(&old, &cursor(3, &[(2, 2)]), SHORT).await.unwrap();
    assert!(matches!(kept, SaveOutcome::Kept { .. }));
    let (new, taken_up) = await_lease(&store, second).await;
    assert!(new.epoch > old.epoch);
    assert_eq!(taken_up, cursor(3, &[(2, 2)]));

    // the first wakes up and knows of nothing
    assert_eq!(store.save(&old, &cursor(9, &[]), LONG).await.unwrap(), SaveOutcome::Fenced);
    store.release_lease(&old).await.unwrap();
    assert!(take(&store, first, LONG).await.is_none(), "releasing an old lease releases nothing");
    let (again, untouched) = take(&store, second, SHORT).await.expect("still the second's");
    assert_eq!((again, untouched), (new.clone(), taken_up));

    // the first comes back, and its own old number is as good as a stranger's
    let (newest, _) = await_lease(&store, first).await;
    assert!(newest.epoch > new.epoch);
    assert_eq!(store.save(&old, &cursor(9, &[]), LONG).await.unwrap(), SaveOutcome::Fenced);
    assert_eq!(store.save(&new, &cursor(9, &[]), LONG).await.unwrap(), SaveOutcome::Fenced);
}

/// A process that comes back under the same name is another, and waits like any other.
pub async fn the_same_name_is_another_incarnation<S: Store>(store: S) {
    commit(&store, &["a"]).await;
    let (before, _) = take(&store, somebody(), LONG).await.unwrap();
    assert!(take(&store, somebody(), LONG).await.is_none(), "the lease is the incarnation's, not the name's");
    store.save(&before, &cursor(1, &[]), SHORT).await.unwrap();
    let (after, stored) = await_lease(&store, somebody()).await;
    assert_ne!(after.who, before.who);
    assert_eq!(stored, cursor(1, &[]));
    assert_eq!(store.save(&before, &cursor(7, &[]), LONG).await.unwrap(), SaveOutcome::Fenced);
}

/// A released lease is free at once, and its former holder is fenced.
pub async fn a_lease_that_is_given_back_is_free_at_once<S: Store>(store: S) {
    let (first, second) = (somebody(), somebody());
    let (lease, _) = take(&store, first, LONG).await.unwrap();
    store.release_lease(&lease).await.unwrap();
    assert_eq!(store.save(&lease, &cursor(9, &[]), LONG).await.unwrap(), SaveOutcome::Fenced);
    let (next, stored) = take(&store, second, LONG).await.expect("free at once");
    assert!(next.epoch > lease.epoch);
    assert_eq!(stored, Cursor::default());
}

/// The cursor is stored with its gaps, and taking the lease reports the outbox's last position.
pub async fn a_cursor_survives<S: Store>(store: S) {
    let who = somebody();
    let (lease, _) = take(&store, who, LONG).await.unwrap();
    let many: Ranges = (0..500).map(|n| (n * 10 + 1, n * 10 + 5)).collect();
    for stored in [cursor(5_000, &[(1, 1), (4, 9), (11, 11)]), Cursor { high: 6_000, gaps: many }, cursor(7_000, &[])] {
        store.save(&lease, &stored, LONG).await.unwrap();
        assert_eq!(take(&store, who, LONG).await.unwrap().1, stored);
    }
    let last = |taken| if let LeaseOutcome::Mine { last, .. } = taken { last } else { unreachable!("it is ours") };
    assert_eq!(last(store.take_lease("relay", who, LONG).await.unwrap()), 0);
    commit(&store, &["a", "b", "c"]).await;
    assert_eq!(last(store.take_lease("relay", who, LONG).await.unwrap()), 3);
}

/// The id of the transaction that stored the cursor is not reached while a transaction that wrote
/// before it is open, and is reached afterwards.
pub async fn a_bound_is_reached_when_everyone_before_has_ended<S: Store>(store: S) {
    let (lease, _) = take(&store, somebody(), LONG).await.unwrap();
    let window = Window { high: 0, gaps: Ranges::new(), limit: 10 };
    let mut bounds = Vec::new();
    for key in ["a", "b"] {
        let mut tx = store.begin(sealer()).await.unwrap();
        append(&mut tx, vec![message(key)]).await.unwrap();
        // A store with one writer cannot save beside an open transaction.
        let limit = if store.parallel() > 1 { STALL_LIMIT } else { Duration::from_millis(100) };
        let saving = tokio::time::timeout(limit, store.save(&lease, &Cursor::default(), LONG)).await;
        assert!(saving.is_ok() || store.parallel() <= 1, "saving waits for a writer");
        if let Ok(saved) = saving {
            let SaveOutcome::Kept { bound } = saved.unwrap() else { panic!("fenced") };
            bounds.push(bound);
            assert!(store.read(&window).await.unwrap().ended_below < bound, "the writer has not ended");
        }
        tx.commit().await.unwrap();
        let SaveOutcome::Kept { bound } = store.save(&lease, &Cursor::default(), LONG).await.unwrap() else {
            panic!("fenced")
        };
        bounds.push(bound);
        // other databases of the server may have transactions open, too
        until_some("the bound is reached", &(store.clone(), window.clone()), move |(store, window)| async move {
            (store.read(&window).await.unwrap().ended_below >= bound).then_some(())
        })
        .await;
    }
    assert!(bounds.is_sorted(), "{bounds:?}");
}

/// Upkeep removes no row from the cursor's first gap on.
pub async fn upkeep_removes_nothing_that_is_needed<S: Store>(store: S) {
    let keys: Vec<String> = (0..300).map(|n| n.to_string()).collect();
    commit(&store, &keys.iter().map(String::as_str).collect::<Vec<_>>()).await;
    let read = store.read(&Window { high: 0, gaps: Ranges::new(), limit: 1_000 }).await.unwrap();
    let (middle, last) = (read.rows[150].seq, read.rows[299].seq);
    for _ in 0..3 {
        store.upkeep(&cursor(last, &[(middle, middle)])).await.unwrap();
    }
    assert_eq!(outbox_after(&store, middle - 1).await.len(), 150);
    commit(&store, &["still takes rows"]).await;
    assert_eq!(outbox_after(&store, last).await.len(), 1);
}

/// A service that is renamed publishes nothing again, and what it left behind keeps nothing waiting.
pub async fn a_relay_of_a_new_name_goes_on_where_the_last_has_come<S: ServiceStore>(store: S) {
    commit(&store, &["a", "b", "c", "d"]).await;
    let (old, _) = take(&store, somebody(), LONG).await.unwrap();
    store.save(&old, &cursor(3, &[(2, 2)]), LONG).await.unwrap();
    store.release_lease(&old).await.unwrap();
    store.take_lease("janitor renamed", somebody(), LONG).await.unwrap();
    let taken = store.take_lease("renamed", somebody(), LONG).await.unwrap();
    let LeaseOutcome::Mine { lease, cursor: taken_up, .. } = taken else { panic!("{taken:?}") };
    assert_eq!(taken_up, cursor(3, &[(2, 2)]));
    store.save(&lease, &cursor(4, &[]), LONG).await.unwrap();
    let outbox = store.status().await.unwrap().outbox;
    assert_eq!((outbox.pending, outbox.gaps, outbox.oldest_seconds), (0, 0, None));
}

/// A service and a relay as a process of its own may start together.
pub async fn relays_that_begin_together_never_lead_together<S: Store>(store: S) {
    let (one, other) = (somebody(), somebody());
    for round in 0..50 {
        let asked = futures::join!(store.take_lease("one", one, LONG), store.take_lease("other", other, LONG));
        let leases = [asked.0.unwrap(), asked.1.unwrap()].into_iter().filter_map(|taken| match taken {
            LeaseOutcome::Mine { lease, .. } => Some(lease),
            LeaseOutcome::Theirs(_) => None,
        });
        let leases: Vec<Lease> = leases.collect();
        assert!(leases.len() < 2, "round {round}: {leases:?}");
        for lease in leases {
            store.release_lease(&lease).await.unwrap();
        }
    }
}

/// Two leaders would each publish everything. The next leader takes over the cursor, whatever its name.
pub async fn an_outbox_has_one_lease_whatever_its_relays_are_called<S: ServiceStore>(store: S) {
    let (one, other) = (somebody(), somebody());
    let (mut lease, _) = take(&store, one, LONG).await.unwrap();
    // they may be in one process, too
    for who in [one, other] {
        let asked = store.take_lease("other", who, LONG).await.unwrap();
        assert!(matches!(asked, LeaseOutcome::Theirs(left) if !left.is_zero() && left <= LONG), "{asked:?}");
    }
    assert!(matches!(store.take_lease("janitor relay", other, LONG).await.unwrap(), LeaseOutcome::Mine { .. }));
    // the second time there is a gap less, and nothing else that would tell who has come further
    for (name, next) in [("other", cursor(3, &[(1, 2)])), ("relay", cursor(3, &[(2, 2)])), ("other", cursor(3, &[]))] {
        assert!(matches!(store.save(&lease, &next, LONG).await.unwrap(), SaveOutcome::Kept { .. }));
        store.release_lease(&lease).await.unwrap();
        let taken = store.take_lease(name, other, LONG).await.unwrap();
        let LeaseOutcome::Mine { lease: new, cursor: taken_up, .. } = taken else { panic!("{taken:?}") };
        assert_eq!(taken_up, next);
        lease = new;
    }
    let relays = store.status().await.unwrap().relays;
    let listed: Vec<_> = relays.iter().map(|relay| (&*relay.name, relay.high, relay.gaps)).collect();
    assert_eq!(listed, [("other", 3, 0)]);
}
