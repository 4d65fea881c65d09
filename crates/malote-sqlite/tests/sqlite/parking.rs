//! Messages that wait, on SQLite's own clock, constraints and files.

use crate::common::{LONG, by_hand, envelope, open_with, outbox, sealer, somebody, stop_clock, store};
use chrono::{TimeDelta, Utc};
use malote_core::{
    Admission, Class, LeaseOutcome, Store, Transaction, When,
    inspect::{Filter, Inspect},
};
use malote_sqlite::Sqlite;
use malote_testkit::conformance::{
    messages::{act, admit, deliver, gives_up, head, waits},
    store::every_comparison_is_by_the_stores_clock,
};
use std::time::Duration;
use tempfile::TempDir;

#[tokio::test]
async fn only_the_clock_of_the_database_is_compared_with() {
    let (_folder, store) = store().await;
    stop_clock(&store).await;
    let pass = async |millis: i64| {
        let mut tx = store.begin(sealer()).await.unwrap();
        sqlx::query("UPDATE stopped SET now = now + $1").bind(millis).execute(&mut *tx).await.unwrap();
        tx.commit().await.unwrap();
    };
    every_comparison_is_by_the_stores_clock(store.clone(), pass).await;
}

/// Neither a handler's violation nor one of the inbox's table that is not its own key.
#[tokio::test]
async fn only_the_inbox_key_means_handled_already() {
    let (_folder, store) = store().await;
    by_hand(
        &store,
        "CREATE TABLE parent (n INTEGER PRIMARY KEY); INSERT INTO parent VALUES (1);
         CREATE TABLE child (n INTEGER UNIQUE CHECK (n < 10), parent INTEGER REFERENCES parent);
         INSERT INTO child VALUES (1, 1)",
    )
    .await;
    for (sql, class) in [
        ("INSERT INTO child VALUES (1, 1)", Class::Transient),
        ("INSERT INTO child VALUES (2, 7)", Class::Transient),
        ("INSERT INTO child VALUES (99, 1)", Class::Final),
        ("INSERT INTO nowhere VALUES (1)", Class::Transient),
    ] {
        let message = envelope("k", "1");
        let mut tx = store.begin(sealer()).await.unwrap();
        assert!(admit(&store, &mut tx, &message).await);
        let error = sqlx::query(sql).execute(&mut *tx).await.unwrap_err();
        assert_eq!(store.classify(&error), class, "{sql}: {error}");
        tx.rollback().await.unwrap();
        let mut tx = store.begin(sealer()).await.unwrap();
        assert!(admit(&store, &mut tx, &message).await, "it is new as before: {sql}");
    }
    let readers_only_read = sqlx::query("DELETE FROM child").execute(store.pool()).await.unwrap_err();
    assert_eq!(store.classify(&readers_only_read), Class::Final);

    // a constraint of somebody else's on the very table
    by_hand(&store, "CREATE UNIQUE INDEX foreign_index ON malote_inbox (event_id)").await;
    let message = envelope("k", "1");
    deliver(&store, &message).await;
    let mut tx = store.begin(sealer()).await.unwrap();
    let admitted = store.admit(&mut tx, "notification", &[Admission::of(&message)]).await;
    assert!(admitted.is_err(), "{admitted:?}");
}

/// Two stores in one process have nothing of each other's, whichever was used first.
#[tokio::test]
async fn two_files_in_one_process_share_nothing() {
    let folders = [TempDir::new().unwrap(), TempDir::new().unwrap()];
    let stores = [
        open_with(&folders[0], Sqlite::builder()).await,
        open_with(&folders[1], Sqlite::builder().keep_outbox(Duration::ZERO)).await,
    ];
    for round in 0..20 {
        for (own, store) in stores.iter().enumerate() {
            let message = envelope(&format!("{own}"), format!("{round}"));
            let mut tx = store.begin(sealer()).await.unwrap();
            tx.append(vec![message.clone()]).await.unwrap();
            Transaction::schedule(&mut tx, When::After(LONG), envelope(&own.to_string(), "1")).await.unwrap();
            tx.commit().await.unwrap();
            deliver(store, &message).await;
            waits(store, &envelope(&format!("{own} {round}"), "1"), LONG).await;
        }
    }
    for (own, store) in stores.iter().enumerate() {
        let is_own = |key: &str| key.starts_with(&own.to_string());
        let rows = outbox(store).await;
        assert_eq!(rows.len(), 20);
        assert!(rows.iter().all(|row| is_own(&row.envelope.as_ref().unwrap().key)), "a row has crossed");
        assert!(store.scheduled(100).await.unwrap().iter().all(|row| is_own(&row.key)));
        assert!(store.parked(&Filter::default(), 100).await.unwrap().iter().all(|row| is_own(&row.lane.key)));
        assert!(matches!(
            store.take_lease("relay", somebody(), LONG).await.unwrap(),
            LeaseOutcome::Mine { last: 20, .. }
        ));
    }
}

/// Wherever malote writes down when.
#[tokio::test]
async fn times_keep_their_milliseconds() {
    let (_folder, store) = store().await;
    let mut whole_seconds = 0;
    for n in 0..8 {
        let mut tx = store.begin(sealer()).await.unwrap();
        tx.append(vec![envelope("k", "1")]).await.unwrap();
        let later = When::At(Utc::now() + TimeDelta::hours(1));
        Transaction::schedule(&mut tx, later, envelope("k", "1")).await.unwrap();
        tx.commit().await.unwrap();
        waits(&store, &envelope(&format!("{n}"), "1"), Duration::ZERO).await;
        gives_up(&store, &head(&store).await, "away", false).await;
        store.erase(&act(), "nobody", false).await.unwrap();
        let all = Filter::default();
        let times = [
            store.outbox(&all, 100).await.unwrap().last().unwrap().created_at,
            store.dead(&all, 100).await.unwrap().last().unwrap().last_at,
            store.scheduled(100).await.unwrap().last().unwrap().due_at,
            store.audit(1).await.unwrap()[0].at,
        ];
        assert!(times.iter().all(|at| (Utc::now() - at).abs() < TimeDelta::hours(2)), "{times:?}");
        whole_seconds += times.iter().filter(|at| at.timestamp_subsec_millis() == 0).count();
    }
    assert!(whole_seconds < 16, "{whole_seconds} of 32 times are whole seconds");
}
