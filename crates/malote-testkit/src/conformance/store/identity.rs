//! An event is its source and its id together, and nothing else.

use crate::conformance::{
    store::{message, sealer},
    support::{KEEP, may_be_old, race, until_old},
};
use chrono::{DateTime, TimeDelta, Utc};
use malote_core::{Admission, Envelope, Prune, ServiceStore, Store, StoreError, Transaction};
use std::{collections::HashSet, time::Instant};
use uuid::Uuid;

const CONSUMER: &str = "ledger";

/// An id as others choose it, with a time inside or without.
fn id(n: u64) -> Uuid {
    match n % 2 {
        0 => uuid::Builder::from_unix_timestamp_millis(n * 40_000_000, &[7; 10]).into_uuid(),
        _ => uuid::Builder::from_random_bytes([n as u8; 16]).into_uuid(),
    }
}

/// One that has no time in it.
fn plain() -> Uuid {
    uuid::Builder::from_random_bytes(fastrand::u128(..).to_be_bytes()).into_uuid()
}

fn event(id: Uuid, source: &str, time: DateTime<Utc>) -> Envelope {
    Envelope { id, source: source.into(), time, ..sealer().seal(message("k")).unwrap() }
}

/// Few ids, sources and days, so that the same ones meet in every way.
fn any(dice: &mut fastrand::Rng) -> Envelope {
    let source = dice.choice(["/shop", "/billing", "a\0b"]).unwrap();
    let day = dice.choice([0, 1, 40]).unwrap();
    event(id(dice.u64(0..16)), source, DateTime::UNIX_EPOCH + TimeDelta::days(day))
}

async fn admit<S: Store>(store: &S, tx: &mut S::Tx, events: &[Envelope]) -> Result<Vec<bool>, StoreError> {
    let events: Vec<&Envelope> = events.iter().collect();
    let admitted = store.admit_events(tx, CONSUMER, &events).await?;
    Ok(admitted.iter().map(|admitted| admitted.new).collect())
}

/// The same id from another source is another event; the same event may come with another time.
pub async fn an_event_is_its_source_and_its_id<S: Store>(store: S) {
    let (mut dice, mut handled) = (fastrand::Rng::with_seed(17), HashSet::new());
    for round in 0..100 {
        let events: Vec<Envelope> = (0..4).map(|_| any(&mut dice)).collect();
        let mut tx = store.begin(sealer()).await.unwrap();
        let asked = &events[0];
        let known = store.knows(&mut tx, CONSUMER, asked).await.unwrap();
        assert_eq!(known, handled.contains(&(asked.source.clone(), asked.id)), "round {round}: {asked:?}");
        let mut now = handled.clone();
        let new: Vec<bool> = events.iter().map(|event| now.insert((event.source.clone(), event.id))).collect();
        assert_eq!(admit(&store, &mut tx, &events).await.unwrap(), new, "round {round}: {events:?}");
        if dice.u8(0..4) == 0 {
            tx.rollback().await.unwrap();
        } else {
            tx.commit().await.unwrap();
            handled = now;
        }
    }
    assert!(handled.len() > 40, "they met");
}

/// A release that knows no sources runs beside this one: what one of them has handled, the other does not handle again.
pub async fn releases_know_what_the_other_has_handled<S: Store>(store: S) {
    let (mut dice, mut handled) = (fastrand::Rng::with_seed(18), HashSet::new());
    for round in 0..200 {
        let events: Vec<Envelope> = (0..2).map(|_| any(&mut dice)).collect();
        let mut tx = store.begin(sealer()).await.unwrap();
        let new = match dice.bool() {
            true => admit(&store, &mut tx, &events).await.unwrap(),
            false => {
                let rows: Vec<Admission> = events.iter().map(Admission::of).collect();
                store.admit(&mut tx, CONSUMER, &rows).await.unwrap()
            }
        };
        tx.commit().await.unwrap();
        for (event, _) in events.iter().zip(new).filter(|(_, new)| *new) {
            let first = handled.insert((event.source.clone(), event.id, event.time));
            assert!(first, "round {round}: handled again: {event:?}");
        }
    }
}

/// Whoever is given the same events at the same time, in whichever order: each is new to one of them.
pub async fn an_event_that_comes_to_many_at_once_is_new_to_one<S: Store>(store: S) {
    let mut dice = fastrand::Rng::with_seed(19);
    for round in 0..3 {
        let ids: Vec<Uuid> = (0..100).map(|n| if n % 2 == 0 { Uuid::now_v7() } else { plain() }).collect();
        let mut batches = Vec::new();
        for day in 0..4 {
            // as a producer sends them again that stamps them anew
            let time = DateTime::UNIX_EPOCH + TimeDelta::days(day);
            let all = ids.iter().flat_map(|id| ["/shop", "/billing"].map(|source| event(*id, source, time)));
            let (store, mut events): (S, Vec<Envelope>) = (store.clone(), all.collect());
            dice.shuffle(&mut events);
            batches.push(async move {
                let mut tx = store.begin(sealer()).await?;
                let new = admit(&store, &mut tx, &events).await?;
                tx.commit().await?;
                let new = events.into_iter().zip(new).filter(|(_, new)| *new);
                Ok::<_, StoreError>(new.map(|(event, _)| (event.id, event.source)).collect::<Vec<_>>())
            });
        }
        let results = race(batches).await;
        let new: Vec<_> = results.into_iter().flat_map(|result| result.unwrap()).collect();
        let each: HashSet<_> = new.iter().collect();
        assert_eq!((new.len(), each.len()), (2 * ids.len(), 2 * ids.len()), "round {round}");
    }
}

/// The first one's row is older, and without it the second one would be taken for the first when it comes again.
pub async fn an_id_that_two_sources_share_is_remembered_for_both<S: ServiceStore>(store: S) {
    let keep = Prune::Inbox(KEEP);
    let of = |id, source| [event(id, source, DateTime::UNIX_EPOCH)];
    let (shared, alone) = (plain(), plain());
    let admit = async |events: &[Envelope]| {
        let mut tx = store.begin(sealer()).await.unwrap();
        let new = admit(&store, &mut tx, events).await.unwrap();
        tx.commit().await.unwrap();
        new
    };
    assert_eq!(admit(&of(shared, "/shop")).await, [true]);
    assert_eq!(admit(&of(alone, "/shop")).await, [true]);
    until_old(&store, keep, 2).await;
    let second_came = Instant::now();
    assert_eq!(admit(&of(shared, "/billing")).await, [true]);
    while store.prune(keep, 10, false).await.unwrap().more {}
    assert!(admit(&of(shared, "/billing")).await == [false] || may_be_old(second_came), "it was forgotten early");
    assert_eq!(admit(&of(alone, "/shop")).await, [true], "it was forgotten");
}
