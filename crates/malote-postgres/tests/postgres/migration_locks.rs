//! How migrations take their locks. `malote`'s tests of released data upgrade each release under traffic.

use crate::common::{execute, scalar, spawn};
use malote_postgres::{Log, Postgres};
use malote_testkit::{servers, wait::wait_until};
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection};
use std::collections::BTreeSet;

/// The strongest lock of this session on each of the relations `$1`, unless it is one that ordinary statements take, and its advisory
/// locks on them. The modes for an index and a trigger count as one.
const HELD: &str = "
    SELECT r.name || ': ' || coalesce('advisory ' || l.objid, min(CASE l.mode WHEN 'ShareLock' THEN 'ShareRowExclusiveLock' ELSE l.mode END))
      FROM unnest($1::int8[], $2::text[]) r (id, name) JOIN pg_locks l ON r.id = coalesce(l.relation, l.classid)::int8
     WHERE l.pid = pg_backend_pid() AND l.mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock')
     GROUP BY r.name, l.objid";

/// The locks that `sql` takes on the tables, views and sequences that exist before it. It is rolled back.
async fn locks_of(connection: &mut PgConnection, sql: &str) -> BTreeSet<String> {
    let mut tx = connection.begin().await.unwrap();
    let relations = "SELECT array_agg(oid::int8), array_agg(relname::text) FROM pg_class
                      WHERE relkind IN ('r', 'p', 'v', 'S') AND relnamespace::regnamespace::text LIKE 'malote%'";
    let (ids, names): (Vec<i64>, Vec<String>) = sqlx::query_as(relations).fetch_one(&mut *tx).await.unwrap();
    tx.execute(AssertSqlSafe(sql.to_owned())).await.unwrap();
    let held: Vec<String> = sqlx::query_scalar(HELD).bind(ids).bind(names).fetch_all(&mut *tx).await.unwrap();
    tx.rollback().await.unwrap();
    held.into_iter().collect()
}

/// Applies the script up to `oldest_release` and `rows`, and compares the locks of each further migration with its list.
async fn assert_locks_are_listed(script: &str, oldest_release: i32, rows: &str) {
    let Some(url) = servers::fresh_database("locks") else { return };
    let mut connection = PgConnection::connect(&url).await.unwrap();
    let (released, mut rest) = script.split_once(&format!("\n-- {}: ", oldest_release + 1)).unwrap();
    connection.execute(AssertSqlSafe(format!("{released}; {rows}"))).await.unwrap();
    let mut differences = Vec::new();
    for version in oldest_release + 1.. {
        let (step, later) = rest.split_once(&format!("\n-- {}: ", version + 1)).unwrap_or((rest, ""));
        let step = format!("-- {step}");
        let block = step.find("DO $locks$").zip(step.rfind("$locks$;"));
        let block = block.map_or("", |(start, end)| &step[start..end + "$locks$;".len()]);
        let listed = locks_of(&mut connection, block).await;
        let taken = locks_of(&mut connection, &step.replacen(block, "", 1)).await;
        differences.extend(taken.difference(&listed).map(|lock| format!("{version} also takes {lock}")));
        differences.extend(listed.difference(&taken).map(|lock| format!("{version} does not need {lock}")));
        connection.execute(AssertSqlSafe(step)).await.unwrap();
        if later.is_empty() {
            break;
        }
        rest = later;
    }
    assert!(differences.is_empty(), "correct LOCKS beside MIGRATIONS: {differences:#?}");
}

#[tokio::test]
async fn each_migration_of_the_store_first_takes_exactly_the_locks_that_it_needs() {
    let partition = "CREATE TABLE malote.outbox_1 PARTITION OF malote.outbox FOR VALUES FROM (1) TO (101)";
    assert_locks_are_listed(&Postgres::migration_sql("malote", 0).unwrap(), 5, partition).await;
}

#[tokio::test]
async fn each_migration_of_the_log_first_takes_exactly_the_locks_that_it_needs() {
    let topics = "INSERT INTO malote_log.topic (name) VALUES ('a'), ('b')";
    assert_locks_are_listed(&Log::builder("").migration_sql().unwrap(), 1, topics).await;
}

/// A database with the tables of 0.4.0.
async fn released() -> Option<(String, Postgres)> {
    let url = servers::fresh_database("locks")?;
    let store = Postgres::connect(&url).await.unwrap();
    execute(&store, Postgres::migration_sql("malote", 0).unwrap().split_once("\n-- 39: ").unwrap().0).await;
    Some((url, store))
}

/// A session in a transaction that has run `sql`.
async fn begin(url: &str, sql: &str) -> PgConnection {
    let mut session = PgConnection::connect(url).await.unwrap();
    session.execute(AssertSqlSafe(format!("BEGIN; {sql}"))).await.unwrap();
    session
}

async fn until(store: &Postgres, what: &str, query: &str) {
    wait_until(what, || scalar::<bool>(store, query), |is_true| *is_true).await;
}

/// Whether a session waits for the table, or pauses between two attempts.
const MIGRATION_WAITS: &str = "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database()
                                                 AND wait_event IN ('relation', 'PgSleep'))";

const MIGRATION_PAUSES: &str =
    "SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep')";

#[tokio::test(flavor = "multi_thread")]
async fn the_script_aborts_no_transaction_whatever_its_lock_order() {
    let Some((url, store)) = released().await else { return };
    let script = format!("BEGIN; {}; ROLLBACK", Postgres::migration_sql("malote", 38).unwrap());
    for (first, second) in [("idempotency", "saga"), ("saga", "idempotency"), ("dead", "parked"), ("parked", "dead")] {
        let mut application = begin(&url, &format!("DELETE FROM malote.{first}")).await;
        let script = script.clone();
        let migration = spawn(&store, async move |store| execute(&store, &script).await);
        until(&store, "the migration waits", MIGRATION_WAITS).await;
        application.execute(AssertSqlSafe(format!("DELETE FROM malote.{second}; COMMIT"))).await.unwrap();
        migration.await.unwrap();
    }
}

/// The migration waits for `waiter`, which waits for `holder`, which then waits for the migration.
#[tokio::test(flavor = "multi_thread")]
async fn an_attempt_ends_before_the_deadlock_check_of_a_session_that_was_waiting_already() {
    let Some((url, store)) = released().await else { return };
    let mut holder = begin(&url, "SELECT pg_advisory_xact_lock(7)").await;
    let mut waiter = begin(&url, "DELETE FROM malote.saga").await;
    let has_waited = |share: f64| {
        format!(
            "EXISTS (SELECT FROM pg_locks l JOIN pg_database d ON d.oid = l.database WHERE datname = current_database() AND objid = 7
                        AND waitstart < clock_timestamp() - {share} * current_setting('deadlock_timeout')::interval)"
        )
    };
    let close_the_cycle = async {
        let is_queued = "EXISTS (SELECT FROM pg_locks WHERE relation = 'malote.saga'::regclass AND NOT granted)";
        let is_due = format!("SELECT {is_queued} OR {}", has_waited(1.0));
        until(&store, "the migration waits, or the check has passed", &is_due).await;
        holder.execute("DELETE FROM malote.idempotency; COMMIT").await
    };
    let migrate = async {
        let is_due =
            format!("SELECT {} OR NOT EXISTS (SELECT FROM malote.setting WHERE name = 'open')", has_waited(0.8));
        until(&store, "the deadlock check is near", &is_due).await;
        store.migrate().await
    };
    execute(&store, "INSERT INTO malote.setting VALUES ('open', 1)").await;
    let (waited, held, migrated) = tokio::join!(
        waiter.execute("SELECT pg_advisory_xact_lock(7); DELETE FROM malote.setting WHERE name = 'open'; COMMIT"),
        close_the_cycle,
        migrate
    );
    waited.and(held).unwrap();
    assert!(migrated.unwrap() > 0);
}

/// Waiting would block the application for a minute, and could not succeed.
#[tokio::test(flavor = "multi_thread")]
async fn the_script_fails_at_once_if_the_holder_waits_for_an_earlier_statement_of_its_transaction() {
    let Some((url, store)) = released().await else { return };
    execute(&store, "CREATE TABLE orders (id int)").await;
    let mut tool = begin(&url, "ALTER TABLE orders ADD note text").await;
    let mut application = begin(&url, "SET application_name = shop; DELETE FROM malote.idempotency").await;
    let migrate = async {
        until(&store, "the application waits", MIGRATION_WAITS).await;
        let refused = tool.execute(AssertSqlSafe(Postgres::migration_sql("malote", 0).unwrap())).await.unwrap_err();
        tool.execute("ROLLBACK").await.unwrap();
        refused.into_database_error().unwrap().downcast::<sqlx::postgres::PgDatabaseError>()
    };
    let (ordered, refused) = tokio::join!(application.execute("INSERT INTO orders VALUES (1); COMMIT"), migrate);
    ordered.unwrap();
    assert!(refused.message().contains("on malote.idempotency") && refused.message().contains("application shop"));
    assert!(refused.hint().unwrap().contains("a transaction of its own"), "{refused:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_migration_pauses_without_locks_while_a_dump_runs() {
    let Some((url, store)) = released().await else { return };
    let mut dump = begin(&url, "LOCK malote.saga IN ACCESS SHARE MODE").await;
    let migration = spawn(&store, async |store| store.migrate().await);
    let locks_in_pause = "SELECT count(l.pid) FROM pg_stat_activity a
                            LEFT JOIN pg_locks l ON l.pid = a.pid AND l.locktype = 'relation' AND l.mode <> 'AccessShareLock'
                           WHERE datname = current_database() AND wait_event = 'PgSleep' GROUP BY a.pid";
    until(&store, "the migration pauses without locks", &format!("SELECT 0 IN ({locks_in_pause})")).await;
    dump.execute("COMMIT").await.unwrap();
    assert!(migration.await.unwrap().unwrap() > 0);
}

/// Managed servers may hide these. The holder has another role, so its state is hidden too.
#[tokio::test(flavor = "multi_thread")]
async fn an_owner_migrates_without_reading_the_catalogues_of_sessions_and_databases() {
    for hidden in ["pg_database", "pg_stat_activity", "pg_locks"] {
        let (Some(url), role) = (servers::fresh_database("locks"), servers::unique("owner")) else { return };
        let admin = Postgres::connect(&url).await.unwrap();
        let prepare = format!(
            "CREATE ROLE {role} LOGIN; CREATE SCHEMA malote AUTHORIZATION {role}; REVOKE SELECT ON {hidden} FROM PUBLIC"
        );
        execute(&admin, &prepare).await;
        let owner = Postgres::connect(&format!("{url}?user={role}")).await.unwrap();
        execute(&owner, Postgres::migration_sql("malote", 0).unwrap().split_once("\n-- 7: ").unwrap().0).await;
        let mut holder = begin(&url, "DELETE FROM malote.parked").await;
        let script = Postgres::migration_sql("malote", 6).unwrap().split_once("\n-- 8: ").unwrap().0.to_owned();
        let migration = spawn(&owner, async move |owner| execute(&owner, &script).await);
        until(&admin, "the migration pauses", MIGRATION_PAUSES).await;
        holder.execute("COMMIT").await.unwrap();
        migration.await.unwrap();
    }
}
