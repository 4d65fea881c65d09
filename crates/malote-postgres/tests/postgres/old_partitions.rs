//! Databases in which an earlier release has rotated partitions.

use crate::{
    common::{execute, migrated, scalar},
    restore::run,
    upkeep::{count, fill, fill_inbox, prune_inbox, through},
};
use malote_core::{
    Store,
    inspect::{Inspect, Severity},
};
use malote_postgres::{Grants, Postgres};
use malote_testkit::{
    servers,
    wait::{STALL_LIMIT, wait_until},
};
use sqlx::{AssertSqlSafe, PgPool};
use std::time::Duration;

const OLD: &str = "list_partitions() WHERE NOT is_fixed";

/// Tables of version 17 with four partitions, of which two are empty.
async fn rotated(url: &str) -> Postgres {
    let store = Postgres::connect(url).await.unwrap();
    execute(&store, Postgres::migration_sql("malote", 0).unwrap().split_once("\n-- 18: ").unwrap().0).await;
    let create = "SELECT malote.create_outbox_partition(1, 101, 0), malote.create_outbox_partition(101, 201, 0),
                         malote.create_inbox_partition('2020-01-01'), malote.create_inbox_partition('2999-01-01')";
    execute(&store, create).await;
    fill(&store, 50).await;
    fill_inbox(&store, 20).await;
    store
}

/// Like psql's `\gexec`.
async fn finish_upgrade(store: &Postgres) {
    for statement in scalar::<Vec<String>>(store, "SELECT ARRAY(SELECT malote.finish_upgrade())").await {
        execute(store, &statement).await;
    }
}

async fn warnings(store: &Postgres, what: &str) -> usize {
    store.doctor().await.unwrap().iter().filter(|found| found.what == what && found.grade != Severity::Fine).count()
}

fn restore_with_clean(url: &str) {
    let dump = tempfile::NamedTempFile::new().unwrap();
    let dump = dump.path().to_str().unwrap();
    run("pg_dump", &["-Fc", "-f", dump, url]);
    run("pg_restore", &["--clean", "--if-exists", "--single-transaction", "-d", url, dump]);
}

#[tokio::test]
async fn they_drain_with_the_documented_grants_and_can_then_be_dropped() {
    let Some(server) = servers::Postgres::builder().setting("autovacuum", "off").start_or_skip() else { return };
    let url = server.url("postgres");
    let owner = rotated(&url).await;
    let grants = Grants::SERVICE.sql("malote_service", None).unwrap();
    execute(&owner, &format!("CREATE ROLE malote_service LOGIN; {grants}")).await;
    execute(&owner, "REVOKE ALL ON malote.outbox_1, malote.inbox_20200101 FROM malote_service").await;
    owner.migrate().await.unwrap();
    restore_with_clean(&url);
    assert_eq!((count(&owner, OLD).await, count(&owner, "outbox").await, count(&owner, "inbox").await), (2, 50, 60));

    let store =
        migrated(Postgres::builder(url.replace("postgres@", "malote_service@")).keep_outbox(Duration::ZERO)).await;
    fill(&store, 100).await;
    store.upkeep(&through(140)).await.unwrap();
    prune_inbox(&store, 7).await;
    finish_upgrade(&owner).await;
    assert_eq!((count(&owner, OLD).await, count(&owner, "outbox").await, count(&owner, "inbox").await), (0, 10, 0));
}

#[tokio::test]
async fn a_large_table_is_indexed_concurrently_and_pruned_meanwhile() {
    let Some(server) = servers::Postgres::builder().setting("autovacuum", "off").start_or_skip() else { return };
    let url = server.url("postgres");
    let store = rotated(&url).await;
    let one_row_per_page = "ALTER TABLE malote.inbox_undated SET (fillfactor = 10);
        INSERT INTO malote.inbox (consumer, event_id, day, source)
        SELECT 'c', gen_random_uuid(), 'epoch', repeat('x', 500) FROM generate_series(1, 4200)";
    execute(&store, one_row_per_page).await;
    store.migrate().await.unwrap();
    assert_eq!(warnings(&store, "partitions").await, 2);
    prune_inbox(&store, 7).await;
    finish_upgrade(&store).await;
    assert_eq!(warnings(&store, "partitions").await, 0);
    restore_with_clean(&url);
    assert_eq!(count(&store, "inbox").await, 4_200);
}

/// Starts an autovacuum of a large table that would take minutes.
pub async fn start_slow_vacuum(pool: &PgPool, table: &str) {
    let slow = format!(
        "ALTER TABLE {table} SET (autovacuum_vacuum_cost_delay = 100, autovacuum_vacuum_cost_limit = 1, autovacuum_enabled = on,
             autovacuum_vacuum_insert_threshold = 0, autovacuum_vacuum_insert_scale_factor = 0);
         SELECT pg_stat_force_next_flush()"
    );
    sqlx::raw_sql(AssertSqlSafe(slow)).execute(pool).await.unwrap();
    let running = "SELECT count(*) FROM pg_stat_progress_vacuum WHERE relid = $1::regclass";
    let running = async || sqlx::query_scalar::<_, i64>(running).bind(table).fetch_one(pool).await.unwrap();
    wait_until("autovacuum runs", running, |count| *count == 1).await;
}

/// PostgreSQL cancels an autovacuum only for a lock that has been awaited for `deadlock_timeout`.
#[tokio::test]
async fn an_upgrade_interrupts_autovacuum() {
    let Some(server) = servers::Postgres::builder().setting("autovacuum_naptime", "1s").start_or_skip() else { return };
    let store = rotated(&server.url("postgres")).await;
    let fill = "ALTER TABLE malote.inbox_undated SET (fillfactor = 10, autovacuum_enabled = off);
        INSERT INTO malote.inbox (consumer, event_id, day, source)
        SELECT 'c', gen_random_uuid(), 'epoch', repeat('x', 500) FROM generate_series(1, 2000);
        SELECT pg_stat_force_next_flush()";
    execute(&store, fill).await;
    start_slow_vacuum(store.pool(), "malote.inbox_undated").await;
    tokio::time::timeout(STALL_LIMIT, store.migrate()).await.expect("the migration ends").unwrap();
    start_slow_vacuum(store.pool(), "malote.inbox_undated").await;
    finish_upgrade(&store).await;
}

#[tokio::test]
async fn doctor_reports_a_publication_that_forbids_deletes() {
    let Some(url) = servers::fresh_database("store") else { return };
    let store = migrated(Postgres::builder(url).keep_outbox(Duration::ZERO)).await;
    fill(&store, 10).await;
    for (table, publish, is_refused) in [
        ("malote.outbox WHERE (type = 'x')", "insert, delete", true),
        ("malote.outbox (type, payload)", "insert, delete", true),
        ("malote.outbox WHERE (type = 'x')", "insert", false),
        ("malote.outbox", "insert, delete", false),
    ] {
        let options = format!("publish_via_partition_root, publish = '{publish}'");
        execute(&store, &format!("CREATE PUBLICATION capture FOR TABLE {table} WITH ({options})")).await;
        let delete = sqlx::raw_sql("DELETE FROM malote.outbox").execute(store.pool()).await;
        assert_eq!(
            (delete.is_err(), warnings(&store, "publications").await),
            (is_refused, is_refused.into()),
            "{table}"
        );
        execute(&store, "DROP PUBLICATION capture").await;
    }
}

#[tokio::test]
async fn the_migration_keeps_those_on_which_something_depends() {
    for (dependency, publications) in [
        ("CREATE PUBLICATION copy FOR ALL TABLES", 1),
        ("INSERT INTO malote.setting VALUES ('partitions-frozen', 1)", 0),
        ("CREATE VIEW report AS TABLE malote.outbox_101", 0),
    ] {
        let Some(url) = servers::fresh_database("store") else { return };
        let store = rotated(&url).await;
        execute(&store, dependency).await;
        store.migrate().await.unwrap();
        let found =
            (count(&store, OLD).await, warnings(&store, "partitions").await, warnings(&store, "publications").await);
        assert_eq!(found, (4, 1, publications), "{dependency}");
    }
}
