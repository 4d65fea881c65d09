//! The combined queries of a running service, and when `malote.publish()` notifies its relay. That depends on a server
//! setting, so those tests start their own.

use crate::common::{execute, migrated, open, open_alone, stop_clock};
use malote_core::{
    inspect::Inspect,
    internal::{Incidents, NotifyRange, Pauses, PendingWork, Polls},
};
use malote_postgres::Postgres;
use malote_testkit::{servers, wait::STALL_LIMIT};
use serde_json::json;
use sqlx::{AssertSqlSafe, Executor, postgres::PgListener};
use std::time::Duration;

const PUBLISH: &str = "SELECT malote.publish('a.v1', '{}')";

/// Counts the notifications to the relay during `work`. They arrive in commit order, so a marker ends the count.
async fn notifications(store: &Postgres, work: impl Future) -> usize {
    let channel = format!("{}.outbox", store.schema());
    let mut listener = PgListener::connect_with(store.pool()).await.unwrap();
    listener.listen(&channel).await.unwrap();
    work.await;
    execute(store, &format!("NOTIFY \"{channel}\", 'end'")).await;
    let mut count = 0;
    while tokio::time::timeout(STALL_LIMIT, listener.recv()).await.unwrap().unwrap().payload() != "end" {
        count += 1;
    }
    count
}

/// So a frozen relay cannot fill the server's queue.
#[tokio::test]
async fn a_request_causes_at_most_32_notifications() {
    let Some((_server, store)) = open_alone().await else { return };
    let commits = format!("BEGIN; {PUBLISH}; COMMIT;").repeat(50);
    assert_eq!(notifications(&store, execute(&store, &commits)).await, 0);
    for after in [50, 100] {
        assert_eq!(store.request_notifications().await.unwrap(), NotifyRange { after, until: after + 32 });
        assert_eq!(notifications(&store, execute(&store, &commits)).await, 32);
    }
}

#[tokio::test]
async fn a_transaction_with_an_older_snapshot_notifies_and_conflicts_with_no_request() {
    for level in ["REPEATABLE READ", "SERIALIZABLE"] {
        let Some((_server, store)) = open_alone().await else { return };
        let begin = format!("BEGIN ISOLATION LEVEL {level}; SELECT 1");
        let mut tx = store.pool().begin_with(AssertSqlSafe(begin)).await.unwrap();
        store.request_notifications().await.unwrap();
        tx.execute(PUBLISH).await.unwrap();
        let locks =
            "SELECT mode FROM pg_locks WHERE pid = pg_backend_pid() AND relation = 'malote.notify_until'::regclass";
        let locks: Vec<String> = sqlx::query_scalar(locks).fetch_all(&mut *tx).await.unwrap();
        assert_eq!(locks, ["RowExclusiveLock"], "only the lock that nextval takes");
        assert_eq!(store.request_notifications().await.unwrap().after, 1);
        assert_eq!(notifications(&store, async { tx.commit().await.unwrap() }).await, 1);
    }
}

#[tokio::test]
async fn a_role_that_may_only_insert_notifies() {
    let Some((_server, store)) = open_alone().await else { return };
    execute(&store, "CREATE ROLE app; GRANT USAGE ON SCHEMA malote TO app; GRANT INSERT ON malote.outbox TO app").await;
    store.request_notifications().await.unwrap();
    assert_eq!(notifications(&store, execute(&store, &format!("SET LOCAL ROLE app; {PUBLISH}"))).await, 1);
}

#[tokio::test]
async fn a_transaction_with_a_short_lock_timeout_does_not_notify() {
    let Some((_server, store)) = open_alone().await else { return };
    store.request_notifications().await.unwrap();
    for (timeout, expected) in [("999ms", 0), ("1s", 1), ("1500ms", 1), ("2min", 1), ("3h", 1), ("1d", 1), ("0", 1)] {
        let publish = format!("SET LOCAL lock_timeout = '{timeout}'; {PUBLISH}");
        assert_eq!(notifications(&store, execute(&store, &publish)).await, expected, "{timeout}");
    }
}

#[tokio::test]
async fn a_transaction_that_publishes_can_be_prepared() {
    let server = servers::Postgres::builder().setting("max_prepared_transactions", "1");
    let Some(server) = server.start_or_skip() else { return };
    let store = migrated(Postgres::builder(server.url("postgres"))).await;
    store.request_notifications().await.unwrap();
    execute(&store, &format!("BEGIN; {PUBLISH}; PREPARE TRANSACTION 'one'")).await;
    execute(&store, "COMMIT PREPARED 'one'").await;
}

#[tokio::test]
async fn the_channel_follows_the_schema() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    for schema in ["Shop".to_owned(), "s".repeat(63)] {
        let store = migrated(Postgres::builder(server.url("postgres")).schema(&schema)).await;
        store.request_notifications().await.unwrap();
        let publish = PUBLISH.replace("malote", &format!("\"{schema}\""));
        assert_eq!(notifications(&store, execute(&store, &publish)).await, 1, "{schema}");
    }
}

/// Consumer `soon` has a retry in an hour, `new` a message without a handler, and `paused` a pause.
const WORK: &str = r#"
    INSERT INTO malote.lane (consumer, topic, key, due_at)
    VALUES ('soon', 't', 'k', malote.clock() + '1 hour'), ('new', 't', 'k', malote.clock() + '1 day');
    INSERT INTO malote.parked (n, consumer, topic, key, what, type, class, header_names, header_values)
    VALUES (1, 'new', 't', 'k', 'w', 'a.v2', 'unhandled', '{}', '{}');
    INSERT INTO malote.pause (consumer, actor, reason) VALUES ('paused', 'Zoë', 'a "repair" \')"#;

#[tokio::test]
async fn the_poll_reports_only_the_work_of_its_service() {
    let Some(store) = open().await else { return };
    execute(&store, WORK).await;
    let none = PendingWork::default();
    for (service, kind, minutes, expected) in [
        ("soon", "a.v2", 1, none),
        ("soon", "a.v2", 61, PendingWork { retries: true, ..none }),
        ("new", "a.v1", 61, none),
        ("new", "a.v2", 1, PendingWork { retries: true, ..none }),
        ("paused", "a.v2", 61, PendingWork { pause: true, ..none }),
    ] {
        let (_, work) = store.pending_work(service, &[kind.into()], Duration::from_secs(60 * minutes)).await.unwrap();
        assert_eq!(work, expected, "{service}, {kind}, {minutes}");
    }
}

#[tokio::test]
async fn the_overview_equals_the_separate_queries() {
    let Some(store) = open().await else { return };
    stop_clock(&store).await;
    execute(&store, WORK).await;
    let more = "INSERT INTO malote.incident (kind, service, detail) VALUES ('k', 's', 'first'), ('k', 's', 'second');
        INSERT INTO malote.flow (consumer, type, key, event_id, due_at) VALUES ('c', 't', 'k', gen_random_uuid(), 'epoch');
        INSERT INTO malote.relay (name) VALUES ('shop');
        INSERT INTO malote.setting VALUES ('backlog:c', 7), ('publishes:public.t:1@host', 1),
            ('backlog-since:c', extract(epoch FROM malote.clock()) * 1000 - 5000)";
    execute(&store, more).await;
    let overview = store.overview(1).await.unwrap();
    assert_eq!(json!(overview.status.relays), json!(store.relays().await.unwrap()));
    assert_eq!(overview.unhandled, store.unhandled().await.unwrap());
    assert_eq!(overview.table_relays, store.table_relays().await.unwrap());
    assert_eq!(json!(overview.backlogs), json!(store.backlogs().await.unwrap()));
    assert_eq!(overview.flows, store.flows().await.unwrap());
    assert_eq!(overview.incidents, store.incidents(1).await.unwrap());
    assert_eq!(overview.pauses, store.pauses().await.unwrap());
}
