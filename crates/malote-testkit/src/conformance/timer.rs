//! Scheduled messages fire once, in order, and never early.

use crate::{
    conformance::{
        store::{WallClock, message, sealer},
        support::{outbox_after, race, rolled_back, until_some},
    },
    wait::STALL_LIMIT,
};
use chrono::{DateTime, TimeDelta, Utc};
use malote_core::{Clock, Fired, ServiceStore, Store, Transaction, When};
use std::time::{Duration, Instant};
use tokio::time::timeout;
use uuid::Uuid;

const LONG: Duration = Duration::from_secs(3600);

fn now() -> DateTime<Utc> {
    WallClock.now()
}

async fn schedule<S: Store>(store: &S, key: &str, when: impl Into<When>) -> Uuid {
    let mut tx = store.begin(sealer()).await.unwrap();
    let envelope = tx.sealer().seal(message(key)).unwrap();
    let id = envelope.id;
    tx.schedule(when.into(), envelope).await.unwrap();
    tx.commit().await.unwrap();
    id
}

/// Fires as soon as a timer is due.
pub(super) async fn fire_when_due<S: ServiceStore>(store: &S) -> Fired {
    until_some("a timer is due", store, |store| async move {
        Some(store.fire(10).await.unwrap()).filter(|fired| fired.moved > 0)
    })
    .await
}

/// A due envelope moves to the outbox unchanged, except that its time is that of the move.
pub async fn what_is_due_moves_to_the_outbox<S: ServiceStore>(store: S) {
    let before = now();
    let mut tx = store.begin(sealer()).await.unwrap();
    let mut envelope = tx.sealer().seal(message("due")).unwrap();
    envelope.headers.push(("extra".into(), "\"x\" \u{1f511}".into()));
    envelope.time = before - TimeDelta::days(3);
    tx.schedule(When::After(Duration::ZERO), envelope.clone()).await.unwrap();
    tx.commit().await.unwrap();
    let later = schedule(&store, "later", LONG).await;
    assert_eq!(outbox_after(&store, 0).await.len(), 0);

    let fired = fire_when_due(&store).await;
    assert_eq!(fired.moved, 1);
    assert!(fired.next.is_some_and(|next| next > LONG / 2 && next <= LONG + Duration::from_secs(1)), "{fired:?}");
    timeout(STALL_LIMIT, store.woken()).await.expect("the relay is woken");
    let out = outbox_after(&store, 0).await;
    assert_eq!(out.len(), 1);
    assert!(out[0].time >= before - TimeDelta::milliseconds(2) && out[0].time <= now() + TimeDelta::milliseconds(2));
    (envelope.time, envelope.sequence) = (out[0].time, out[0].sequence);
    assert_eq!(out[0], envelope);
    let waiting = store.scheduled(10).await.unwrap();
    assert_eq!(waiting.iter().map(|row| row.id.clone()).collect::<Vec<_>>(), [later.to_string()]);
}

/// By the database's clock, measured from the transaction that schedules.
pub async fn nothing_fires_early<S: ServiceStore>(store: S) {
    for (wait, at) in [(120, false), (120, true), (7, false), (3, true)] {
        let (wait, from) = (Duration::from_millis(wait), Instant::now());
        let until = now() + TimeDelta::from_std(wait).unwrap();
        schedule(&store, "k", if at { When::At(until) } else { When::After(wait) }).await;
        fire_when_due(&store).await;
        assert!(from.elapsed() >= wait, "fired after {:?} of {wait:?}", from.elapsed());
    }
}

/// Scheduling and cancelling take effect only if their transaction commits.
pub async fn schedule_and_cancel_belong_to_the_transaction<S: ServiceStore>(store: S) {
    let mut tx = store.begin(sealer()).await.unwrap();
    let envelope = tx.sealer().seal(message("never")).unwrap();
    let never = envelope.id;
    tx.schedule(When::After(Duration::ZERO), envelope).await.unwrap();
    tx.rollback().await.unwrap();
    assert_eq!(store.fire(10).await.unwrap(), Default::default());

    let (kept, gone) = (schedule(&store, "kept", LONG).await, schedule(&store, "gone", LONG).await);
    assert!(rolled_back(&store, async |tx| tx.cancel(kept).await).await);
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(tx.cancel(gone).await.unwrap(), "singly: the other stays");
    assert!(!tx.cancel(gone).await.unwrap(), "once");
    assert!(!tx.cancel(never).await.unwrap());
    let envelope = tx.sealer().seal(message("both")).unwrap();
    let both = envelope.id;
    tx.schedule(When::After(LONG), envelope).await.unwrap();
    assert!(tx.cancel(both).await.unwrap(), "in the transaction that scheduled it");
    tx.commit().await.unwrap();
    let of = store.scheduled_of(&[gone, kept, never]).await.unwrap();
    assert_eq!(of.iter().map(|row| row.id.clone()).collect::<Vec<_>>(), [kept.to_string()]);
    assert_eq!(store.scheduled_of(&[]).await.unwrap().len(), 0);
    let waiting: Vec<String> = store.scheduled(10).await.unwrap().into_iter().map(|row| row.id).collect();
    assert_eq!(waiting, [kept.to_string()]);
    assert_eq!(store.status().await.unwrap().scheduled, 1);

    let past = schedule(&store, "past", now() - TimeDelta::hours(1)).await;
    assert_eq!(store.fire(10).await.unwrap().moved, 1);
    assert!(!rolled_back(&store, async |tx| tx.cancel(past).await).await, "it has been sent");
}

/// In the order in which they were due, however many fire at once and wherever they stop.
pub async fn late_ones_fire_once_and_in_order<S: ServiceStore>(store: S) {
    const MANY: i64 = 200;
    let mut numbers: Vec<i64> = (0..MANY).collect();
    fastrand::Rng::with_seed(20).shuffle(&mut numbers);
    let first = now() - TimeDelta::hours(1);
    let mut tx = store.begin(sealer()).await.unwrap();
    for n in &numbers {
        let envelope = tx.sealer().seal(message(&n.to_string())).unwrap();
        tx.schedule(When::At(first + TimeDelta::seconds(*n)), envelope).await.unwrap();
    }
    tx.commit().await.unwrap();
    assert!(store.status().await.unwrap().scheduled_late_seconds.is_some_and(|late| late > 3000.0));
    let some = store.fire(3).await.unwrap();
    assert_eq!((some.moved, some.next), (3, Some(Duration::ZERO)), "more is due");

    let fire_all = |store: S| async move {
        let mut moved = 0;
        loop {
            let fired = store.fire(7).await.unwrap();
            assert!(fired.moved <= 7);
            moved += i64::from(fired.moved);
            if fired.next.is_none() {
                return moved;
            }
            tokio::task::yield_now().await;
        }
    };
    let moved = race((0..4).map(|_| fire_all(store.clone()))).await;
    assert_eq!(moved.iter().sum::<i64>(), MANY - 3);
    let keys: Vec<String> = outbox_after(&store, 0).await.into_iter().map(|envelope| envelope.key).collect();
    assert_eq!(keys, (0..MANY).map(|n| n.to_string()).collect::<Vec<_>>());
}

/// So that a deadline can be held back while answers are read that had come before it.
pub async fn what_was_not_due_by_then_stays<S: ServiceStore>(store: S) {
    let due = async |wanted: u64| {
        until_some("the timers are due", &store, move |store| async move {
            Some(store.due().await.unwrap()).filter(|schedule| schedule.due == wanted)
        })
        .await
    };
    assert_eq!(due(0).await.next, None);
    schedule(&store, "later", LONG).await;
    assert!(due(0).await.next.is_some_and(|next| next > LONG / 2));
    schedule(&store, "first", Duration::ZERO).await;
    let by_then = due(1).await;
    assert_eq!(by_then.next, Some(Duration::ZERO));
    assert!((by_then.now - now()).abs() < TimeDelta::minutes(1), "the time is the time: {by_then:?}");
    schedule(&store, "second", Duration::ZERO).await;
    due(2).await;
    let fired = store.fire_until(by_then.now, 10).await.unwrap();
    assert_eq!((fired.moved, fired.next), (1, Some(Duration::ZERO)), "the second is due, too");
    assert_eq!(store.fire_until(by_then.now, 10).await.unwrap().moved, 0);
    assert_eq!(store.fire_until(now() + TimeDelta::days(1), 10).await.unwrap().moved, 1, "never early");
    let keys: Vec<String> = outbox_after(&store, 0).await.into_iter().map(|envelope| envelope.key).collect();
    assert_eq!(keys, ["first", "second"]);
}
