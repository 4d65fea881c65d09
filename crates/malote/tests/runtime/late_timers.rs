//! `schedule_at_commit` and `cancel_at_commit` leave the same rows as `schedule` and `cancel`.

use crate::common::*;
use malote::{Outbox, Store, Transaction, postgres::Postgres};
use malote_core::FlowKey;
use std::collections::BTreeSet;
use uuid::Uuid;

#[tokio::test]
async fn late_changes_of_timers_follow_savepoints_and_keep_their_order() {
    let Some(store) = Postgres::fresh("clock").await else { return };
    let (outbox, mut random) = (Outbox::new("clock", store.clone()), fastrand::Rng::with_seed(68));
    let flows = BTreeSet::from([FlowKey { consumer: "clock".into(), begins: "ping".into(), key: "k".into() }]);
    let (mut expected, mut ids) = (BTreeSet::new(), vec![Uuid::nil()]);
    for round in 0..80 {
        let (mut tx, mut attempts, mut at_savepoint) = (outbox.begin().await.unwrap(), Vec::new(), None);
        for _ in 0..random.usize(1..16) {
            let recent = ids[random.usize(ids.len().saturating_sub(3)..ids.len())];
            match random.u8(0..12) {
                0..3 => {
                    ids.push(tx.schedule_at_commit(ping("k", round), HOUR).await.unwrap());
                    expected.extend(ids.last().copied());
                }
                3..5 => {
                    tx.cancel_at_commit(recent).await.unwrap();
                    expected.remove(&recent);
                }
                5 => assert_eq!(tx.cancel(recent).await.unwrap(), expected.remove(&recent)),
                6 => drop(tx.publish(ping("k", round)).await.unwrap()),
                7 => store.end_flows(&mut tx, &flows).await.unwrap(),
                8 => {
                    tx.begin_attempt().await.unwrap();
                    attempts.push(expected.clone());
                }
                _ => match (attempts.pop(), at_savepoint.take(), random.bool()) {
                    (Some(_), _, true) => tx.end_attempt(true).await.unwrap(),
                    (Some(before), _, false) => expected = tx.end_attempt(false).await.map(|()| before).unwrap(),
                    (None, Some(before), _) => expected = tx.undo_to_savepoint().await.map(|()| before).unwrap(),
                    (None, None, _) => {
                        at_savepoint = tx.set_savepoint().await.map(|()| Some(expected.clone())).unwrap()
                    }
                },
            }
        }
        for _ in attempts {
            tx.end_attempt(true).await.unwrap();
        }
        tx.commit().await.unwrap();
        let stored: Vec<Uuid> =
            sqlx::query_scalar("SELECT id FROM malote.scheduled").fetch_all(store.pool()).await.unwrap();
        assert_eq!(BTreeSet::from_iter(stored), expected, "round {round}");
    }
}
