//! The outbox and the relay's part of the store.

use crate::common::{LONG, append, by_hand, envelope, open, open_with, outbox, sealer, somebody, store, window};
use malote_core::{
    LeaseOutcome, Store, Transaction,
    relay::{Cursor, Ranges},
};
use malote_sqlite::Sqlite;
use std::time::Duration;
use tempfile::TempDir;

/// What lies behind a position.
async fn keys(store: &Sqlite, high: i64) -> Vec<(i64, String)> {
    let read = store.read(&window(high, 100)).await.unwrap();
    assert_eq!(read.ended_below, u64::MAX);
    read.rows.into_iter().map(|row| (row.seq, row.envelope.unwrap().key)).collect()
}

#[tokio::test]
async fn what_a_transaction_has_undone_or_changed_itself_is_read_as_it_stands() {
    let (folder, store) = store().await;
    let mut tx = store.begin(sealer()).await.unwrap();
    sqlx::raw_sql("SAVEPOINT mine").execute(&mut *tx).await.unwrap();
    tx.append(vec![envelope("undone", "1")]).await.unwrap();
    sqlx::raw_sql("ROLLBACK TO mine").execute(&mut *tx).await.unwrap();
    tx.append(vec![envelope("a", "1")]).await.unwrap();
    sqlx::raw_sql("UPDATE malote_outbox SET key = 'b'").execute(&mut *tx).await.unwrap();
    tx.append(vec![envelope("c", "1")]).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(keys(&store, 0).await, [(1, "b".into()), (2, "c".into())]);
    // what another process writes lies between what this one does
    let other = open(&folder).await;
    append(&store, &["d"]).await;
    append(&other, &["e"]).await;
    append(&store, &["f"]).await;
    assert_eq!(keys(&store, 2).await, [(3, "d".into()), (4, "e".into()), (5, "f".into())]);
}

/// Programs bring their own SQLite, and that of some knows no `subsec`.
#[tokio::test]
async fn the_defaults_of_a_row_are_known_to_older_versions_of_sqlite() {
    let (_folder, store) = store().await;
    let table = "SELECT sql FROM sqlite_schema WHERE name = 'malote_outbox'";
    let table: String = sqlx::query_scalar(table).fetch_one(store.pool()).await.unwrap();
    assert!(!table.contains("subsec"), "{table}");
    by_hand(&store, "INSERT INTO malote_outbox (type, key, payload) VALUES ('a.v1', 'k', '{}')").await;
    let off = "SELECT created_at - unixepoch('now', 'subsec') * 1000 FROM malote_outbox";
    let off: f64 = sqlx::query_scalar(off).fetch_one(store.pool()).await.unwrap();
    assert!((-600_000.0..=1_000.0).contains(&off), "{off} ms");
}

/// Any program may write to the table, and a row that is no envelope stands in nobody's way.
#[tokio::test]
async fn rows_that_were_written_by_hand_are_read() {
    let (_folder, store) = store().await;
    for statement in [
        "INSERT INTO malote_outbox (type, payload) VALUES ('x.v1', '{\"by\":\"hand\"}')",
        "INSERT INTO malote_outbox (type, key, id, payload) VALUES ('x.v1', 'k', 'no id', X'00')",
        "INSERT INTO malote_outbox (type, aggregate_id, headers, payload) VALUES ('x.v1', 'a7', '{\"source\":\"cobol\"}', '')",
        "INSERT INTO malote_outbox (type, key, aggregate_id, payload) VALUES ('x.v1', '', 'a8', '')",
        "INSERT INTO malote_outbox (type, key, headers, payload) \
         VALUES ('x.v1', ' ', '{\"time\":\"2026-05-04T10:11\",\"causationid\":\"order-7\",\"source\":\"\",\"x\":null}', '')",
    ] {
        by_hand(&store, statement).await;
    }
    let rows = outbox(&store).await;
    let first = rows[0].envelope.as_ref().unwrap();
    assert_eq!(
        (first.topic.as_str(), &first.key, &first.payload[..]),
        ("x.v1", &first.id.to_string(), &br#"{"by":"hand"}"#[..])
    );
    assert!(rows[1].envelope.as_ref().unwrap_err().contains("UUID"));
    let third = rows[2].envelope.as_ref().unwrap();
    assert_eq!((third.key.as_str(), third.source.as_str(), third.payload.len()), ("a7", "cobol", 0));
    assert_eq!(rows[3].envelope.as_ref().unwrap().key, "a8", "a blank key is none");
    let last = rows[4].envelope.as_ref().unwrap();
    assert_eq!((last.key.clone(), last.source.as_str()), (last.id.to_string(), "outbox"));
    assert_eq!(last.time.to_rfc3339(), "2026-05-04T10:11:00+00:00");
    assert_eq!(last.headers, [("causationid".to_owned(), "order-7".to_owned())]);
}

#[tokio::test]
async fn upkeep_removes_what_every_relay_has_published_and_positions_never_come_back() {
    let folder = TempDir::new().unwrap();
    let store = open_with(&folder, Sqlite::builder().keep_outbox(Duration::ZERO)).await;
    append(&store, &["x"; 10]).await;
    let LeaseOutcome::Mine { lease, .. } = store.take_lease("relay", somebody(), LONG).await.unwrap() else { panic!() };
    // the janitor's lease has come nowhere, and keeps nothing
    store.take_lease("janitor relay", somebody(), LONG).await.unwrap();
    let cursor = Cursor { high: 9, gaps: Ranges::from_iter([(4, 5)]) };
    store.upkeep(&Cursor { high: 10, gaps: Ranges::new() }).await.unwrap();
    assert_eq!(keys(&store, 0).await.len(), 10, "nothing is stored as published yet");
    store.save(&lease, &cursor, LONG).await.unwrap();
    store.upkeep(&cursor).await.unwrap();
    assert_eq!(keys(&store, 0).await[0].0, 4);
    let all = Cursor { high: 10, gaps: Ranges::new() };
    store.save(&lease, &all, LONG).await.unwrap();
    store.upkeep(&all).await.unwrap();
    assert_eq!(keys(&store, 0).await, []);
    append(&store, &["y"]).await;
    assert_eq!(keys(&store, 0).await, [(11, "y".into())]);
}

/// So that they can be sent again.
#[tokio::test]
async fn published_rows_are_kept_for_their_time() {
    let folder = TempDir::new().unwrap();
    let store = open_with(&folder, Sqlite::builder().keep_outbox(LONG)).await;
    append(&store, &["x"; 10]).await;
    let LeaseOutcome::Mine { lease, .. } = store.take_lease("relay", somebody(), LONG).await.unwrap() else { panic!() };
    let all = Cursor { high: 10, gaps: Ranges::new() };
    store.save(&lease, &all, LONG).await.unwrap();
    by_hand(&store, "UPDATE malote_outbox SET created_at = created_at - 3600000 WHERE seq IN (1, 2, 4)").await;
    // by a wrong clock
    by_hand(&store, "UPDATE malote_outbox SET created_at = created_at + 36000000 WHERE seq = 6").await;
    store.upkeep(&all).await.unwrap();
    let left: Vec<i64> = keys(&store, 0).await.into_iter().map(|(seq, _)| seq).collect();
    assert_eq!(left, [3, 5, 7, 8, 9, 10]);
}
