//! Only transactions of the outbox's own database keep its gaps open.

use crate::common::{Relay, execute, migrated, publish, publishing, scalar};
use malote_postgres::Postgres;
use malote_testkit::{servers, wait::wait_until};
use sqlx::{Connection, Executor, PgConnection};

const INSERT: &str = "INSERT INTO malote.outbox (type, key, payload) VALUES ('a.v1', 'late', '{}')";

/// A store whose role has no privileges on the server, so it cannot see what other roles' sessions do.
async fn open_unprivileged() -> Option<(servers::Postgres, Postgres)> {
    let server = servers::Postgres::builder().setting("max_prepared_transactions", "2");
    let server = server.start_or_skip()?;
    server.psql("postgres", "CREATE ROLE shop LOGIN").unwrap();
    server.psql("postgres", "CREATE DATABASE shop OWNER shop").unwrap();
    let store = migrated(Postgres::builder(format!("postgres://shop@127.0.0.1:{}/shop", server.port()))).await;
    Some((server, store))
}

/// A superuser's open transaction that has an id.
async fn begin(server: &servers::Postgres, database: &str) -> PgConnection {
    let mut connection = PgConnection::connect(&server.url(database)).await.unwrap();
    connection.execute("BEGIN; SELECT pg_current_xact_id()").await.unwrap();
    connection
}

/// Rolls a position back, and has the relay see and bound all gaps.
async fn leave_gap(relay: &mut Relay) {
    publishing(&relay.store, "rolled back", 1).await.rollback().await.unwrap();
    publish(&relay.store, "visible", 1).await;
    relay.step().await;
    relay.save().await;
}

#[tokio::test]
async fn only_transactions_of_this_database_keep_gaps_open() {
    let Some((server, store)) = open_unprivileged().await else { return };
    let mut report = begin(&server, "postgres").await;
    report.execute("SAVEPOINT s; CREATE TABLE report (n int)").await.unwrap();
    server.psql("postgres", "BEGIN; CREATE TABLE prepared (n int); PREPARE TRANSACTION 'other'").unwrap();
    let mut relay = Relay::start(&store).await;
    // more subtransactions than a snapshot has room for
    let overflow = "CREATE TABLE t (n int); DO $$ BEGIN FOR n IN 1..70 LOOP
        BEGIN INSERT INTO t VALUES (n); EXCEPTION WHEN division_by_zero THEN END; END LOOP; END $$; SAVEPOINT s";
    for (statements, commit) in [
        (vec![INSERT], "COMMIT"),
        (vec![overflow, INSERT], "COMMIT"),
        (vec![INSERT, "PREPARE TRANSACTION 'own'"], "COMMIT PREPARED 'own'"),
    ] {
        // it holds the first gap until the writer's has a bound, so the read that closes one judges both
        let mut holder = begin(&server, "shop").await;
        leave_gap(&mut relay).await;
        let first = relay.plan.gaps().first();
        let mut writer = begin(&server, "shop").await;
        for statement in statements {
            writer.execute(statement).await.unwrap();
        }
        leave_gap(&mut relay).await;
        holder.execute("ROLLBACK").await.unwrap();
        let lowest_gap = async || {
            relay.step().await;
            relay.plan.gaps().first()
        };
        wait_until("the first gap is closed", lowest_gap, |lowest| *lowest != first).await;
        writer.execute(commit).await.unwrap();
        relay.drain().await;
        assert_eq!(relay.keys(), ["visible", "visible", "late"]);
        relay.sent.clear();
    }
}

#[tokio::test]
async fn a_role_that_cannot_list_sessions_waits_for_all_databases() {
    let Some((server, store)) = open_unprivileged().await else { return };
    // a revoked view that counts its refusals
    execute(&store, "CREATE SEQUENCE public.refusals").await;
    let revoke = "CREATE FUNCTION public.refuse() RETURNS oid LANGUAGE plpgsql
            AS $$BEGIN PERFORM nextval('public.refusals'); RAISE insufficient_privilege; END$$;
        SET allow_system_table_mods = on; DROP VIEW pg_stat_activity;
        CREATE VIEW pg_catalog.pg_stat_activity AS SELECT public.refuse() AS datid, NULL::xid AS backend_xid;
        GRANT SELECT ON pg_stat_activity TO PUBLIC";
    server.psql("shop", revoke).unwrap();
    let mut report = begin(&server, "postgres").await;
    let mut relay = Relay::start(&store).await;
    leave_gap(&mut relay).await;
    let was_refused = async || {
        relay.step().await;
        scalar::<bool>(&store, "SELECT is_called FROM public.refusals").await
    };
    wait_until("the view is refused", was_refused, |refused| *refused).await;
    assert_eq!(relay.plan.gaps().first(), Some(1));
    report.execute("ROLLBACK").await.unwrap();
    relay.drain().await;
}
