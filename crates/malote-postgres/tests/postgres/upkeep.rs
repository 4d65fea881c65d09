//! Old rows are deleted, and no other session notices.

use crate::common::{
    LEASE, Relay, changed, execute, migrated, open, open_alone_with, open_with, pass, scalar, sealer, stop_clock,
    until_blocked,
};
use malote_core::{
    Budget, ClaimDue, Expectation, ParkingStore, Prune, RetentionStore, SaveOutcome, Store, TimerStore, When,
    relay::Cursor,
};
use malote_postgres::Postgres;
use malote_testkit::{
    servers,
    wait::{STALL_LIMIT, wait_until},
};
use sqlx::{AssertSqlSafe, Executor};
use std::time::Duration;

pub const DAY: Duration = Duration::from_secs(24 * 3600);

/// An expired row in each table that applications also write.
const EXPIRED: &str = "
    INSERT INTO malote.outbox (type, payload, created_at) VALUES ('t', '', 'epoch');
    INSERT INTO malote.inbox (consumer, event_id, day, at) VALUES ('c', gen_random_uuid(), '2020-01-01', 'epoch');
    INSERT INTO malote.idempotency (request, caller, scope, key, fingerprint, owner, lease_until)
    VALUES ('', '', '', '', '', gen_random_uuid(), 'epoch');
    INSERT INTO malote.operation (consumer, id, at) VALUES ('c', '', 'epoch');
    INSERT INTO malote.dead (by, what, topic, reason, attempts, header_names, header_values, last_at)
    VALUES ('consumer c', '', 't', '', 1, '{}', '{}', 'epoch');
    INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
    VALUES (gen_random_uuid(), 'epoch', 't', 't', 'k', '{}', '')";
const TABLES: [&str; 6] = ["outbox", "inbox", "idempotency", "operation", "dead", "scheduled"];

async fn clean(store: &Postgres, table: &str) {
    let what = match table {
        "outbox" => return assert_eq!(store.upkeep(&through(1)).await.unwrap(), "removed 1 rows"),
        "scheduled" => return assert_eq!(store.fire(10).await.unwrap().moved, 1),
        "inbox" => Prune::Inbox(DAY),
        "idempotency" => Prune::Answers(DAY),
        "operation" => Prune::Operations(DAY),
        _ => Prune::Dead(DAY),
    };
    assert_eq!(store.prune(what, 10, false).await.unwrap().rows, 1, "{table}");
}

pub fn through(high: i64) -> Cursor {
    Cursor { high, ..Cursor::default() }
}

pub async fn fill(store: &Postgres, rows: i64) {
    let insert = "INSERT INTO malote.outbox (type, key, payload) SELECT 't.v1', 'k', '{}' FROM generate_series";
    execute(store, &format!("{insert}(1, {rows})")).await;
}

/// Expired rows of the day 2020-01-01, of the next day, and without a day.
pub async fn fill_inbox(store: &Postgres, rows_each: i64) {
    let insert = format!(
        r"INSERT INTO malote.inbox (consumer, event_id, day, at)
          SELECT 'it''s \ $1', gen_random_uuid(), day, timestamptz '2020-01-03' + n * interval '1 ms'
            FROM generate_series(1, {rows_each}) n, unnest('{{2020-01-01, 2020-01-02, 1970-01-01}}'::date[]) day"
    );
    execute(store, &insert).await;
}

pub async fn prune_inbox(store: &Postgres, batch: u32) {
    while store.prune(Prune::Inbox(DAY), batch, false).await.unwrap().more {}
}

pub async fn count(store: &Postgres, table: &str) -> i64 {
    scalar(store, &format!("SELECT count(*) FROM malote.{table}")).await
}

#[tokio::test]
async fn rows_are_deleted_up_to_the_first_gap_and_the_stored_cursor() {
    let Some(store) = open_with(|builder| builder.keep_outbox(Duration::ZERO)).await else { return };
    fill(&store, 3_000).await;
    store.upkeep(&Cursor { high: 3_000, gaps: [(2_501, 2_501)].into_iter().collect() }).await.unwrap();
    assert_eq!(count(&store, "outbox").await, 500);
    execute(&store, "INSERT INTO malote.relay (name, high) VALUES ('relay', 2900)").await;
    store.upkeep(&through(3_000)).await.unwrap();
    assert_eq!(count(&store, "outbox").await, 100);
}

#[tokio::test]
async fn published_rows_are_kept_for_their_retention_without_holes() {
    let Some(store) = open().await else { return };
    stop_clock(&store).await;
    fill(&store, 45).await;
    pass(&store, DAY - Duration::from_secs(1)).await;
    assert_eq!(store.upkeep(&through(45)).await.unwrap(), "");
    fill(&store, 5).await;
    let misdate = "UPDATE malote.outbox SET created_at = '2999-01-01' WHERE seq = 10;
                   UPDATE malote.outbox SET created_at = 'epoch' WHERE seq = 48";
    execute(&store, misdate).await;
    pass(&store, Duration::from_secs(2)).await;
    store.upkeep(&through(50)).await.unwrap();
    assert_eq!(count(&store, "outbox").await, 5);
}

#[tokio::test]
async fn inbox_rows_stay_while_they_are_open_recent_or_locked() {
    let Some(store) = open().await else { return };
    fill_inbox(&store, 20).await;
    let needed = "INSERT INTO malote.inbox (consumer, event_id, day, state, at)
        SELECT 'c', gen_random_uuid(), * FROM (VALUES (date '2020-01-01', 'parked', timestamptz 'epoch'),
            ('2020-01-01', 'dead', 'epoch'), ('2020-01-01', 'done', now()), (current_date, 'done', 'epoch')) v";
    execute(&store, needed).await;
    let mut holder = store.pool().begin().await.unwrap();
    holder.execute("SELECT FROM malote.inbox ORDER BY day, at LIMIT 1 FOR UPDATE").await.unwrap();
    prune_inbox(&store, 7).await;
    assert_eq!(count(&store, "inbox").await, 5);
    holder.rollback().await.unwrap();
    prune_inbox(&store, 7).await;
    assert_eq!(count(&store, "inbox").await, 4);
}

/// A transaction keeps its list of partitions, so a new one could fail its inserts.
#[tokio::test]
async fn upkeep_works_beside_a_dump_and_a_backfill() {
    let Some(store) = open().await else { return };
    execute(&store, EXPIRED).await;
    let mut other = store.pool().begin().await.unwrap();
    let lock = format!("LOCK malote.{} IN ROW EXCLUSIVE MODE", TABLES.join(", malote."));
    other.execute(AssertSqlSafe(lock)).await.unwrap();
    let write = "SELECT setval('malote.outbox_seq_seq', nextval('malote.outbox_seq_seq') + 700000), malote.publish('t.v1', '{}')";
    for table in TABLES {
        other.execute(write).await.unwrap();
        clean(&store, table).await;
    }
    other.commit().await.unwrap();
}

#[tokio::test]
async fn vacuum_truncates_no_table() {
    let Some(store) = open().await else { return };
    let truncated = "SELECT string_agg(t.relname, ', ') FROM pg_class t JOIN pg_class c ON c.oid IN (t.oid, t.reltoastrelid)
        WHERE t.relnamespace = 'malote'::regnamespace AND t.relkind = 'r' AND ('vacuum_truncate=off' = ANY (c.reloptions)) IS NOT TRUE";
    assert_eq!(scalar::<Option<String>>(&store, truncated).await, None);
}

/// A future that is no longer polled stands in for the frozen process.
#[tokio::test]
async fn a_process_that_freezes_during_a_delete_keeps_no_lock() {
    for parameters in ["", "?pooler=transaction", "?options=-cdefault_transaction_isolation%3Dserializable"] {
        let Some(url) = servers::fresh_database("store") else { return };
        let store = migrated(Postgres::builder(&url)).await;
        let frozen = Postgres::connect(&format!("{url}{parameters}")).await.unwrap();
        let wait = "CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
                    AS 'BEGIN PERFORM pg_advisory_xact_lock(7); RETURN NULL; END'";
        execute(&store, &format!("{EXPIRED}; {wait}")).await;
        for table in TABLES {
            let trigger =
                format!("CREATE TRIGGER wait AFTER DELETE ON malote.{table} FOR EACH ROW EXECUTE FUNCTION wait()");
            execute(&store, &trigger).await;
            let mut gate = store.pool().begin().await.unwrap();
            gate.execute("SELECT pg_advisory_xact_lock(7)").await.unwrap();
            let mut cleaning = Box::pin(clean(&frozen, table));
            tokio::select! {
                () = &mut cleaning => panic!("{table}: the trigger did not wait"),
                () = until_blocked(&store, 1) => gate.commit().await.unwrap(),
            }
            wait_until(&format!("{table}{parameters} commits"), || count(&store, table), |rows| *rows == 0).await;
            cleaning.await;
        }
    }
}

#[tokio::test]
async fn during_a_long_snapshot_deleted_rows_are_not_read_again() {
    const ROWS: i64 = 20_000;
    let Some((server, store)) = open_alone_with(|builder| builder.keep_outbox(Duration::ZERO)).await else { return };
    fill(&store, ROWS).await;
    fill_inbox(&store, ROWS / 3).await;
    let other = Postgres::builder(server.url("postgres") + "?application_name=other").connect().await.unwrap();
    let mut dump = other.pool().begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ").await.unwrap();
    dump.execute("SELECT").await.unwrap();
    let relay = Relay::start(&store).await;
    for high in (1_000..=ROWS).step_by(1_000) {
        store.save(&relay.lease, &through(high), LEASE).await.unwrap();
        store.upkeep(&through(high)).await.unwrap();
    }
    prune_inbox(&store, 500).await;
    // a session reports its statistics when it ends
    let end = format!(
        "SELECT pg_terminate_backend(pid, {}) FROM pg_stat_activity WHERE backend_type = 'client backend' AND application_name <> 'other'",
        STALL_LIMIT.as_millis()
    );
    execute(&other, &end).await;
    for table in ["outbox", "inbox"] {
        let read =
            format!("SELECT sum(pg_stat_get_tuples_returned(oid))::int8 FROM pg_class WHERE relname ~ '^{table}_'");
        let read: i64 = scalar(&other, &read).await;
        assert!((ROWS / 2..4 * ROWS).contains(&read), "{table}: {read}");
        assert_eq!(count(&other, table).await, 0);
    }
}

#[tokio::test]
async fn a_restarted_sequence_is_noticed_among_deleted_positions() {
    let Some(store) = open_with(|builder| builder.keep_outbox(Duration::ZERO)).await else { return };
    fill(&store, 500).await;
    let mut relay = Relay::start(&store).await;
    relay.drain().await;
    store.upkeep(&relay.save().await).await.unwrap();
    for position in [1, 500] {
        let stray = format!(
            "DELETE FROM malote.outbox;
             INSERT INTO malote.outbox (seq, type, payload) OVERRIDING SYSTEM VALUE VALUES ({position}, 't', '')"
        );
        execute(&store, &stray).await;
        assert!(matches!(store.save(&relay.lease, &through(500), LEASE).await.unwrap(), SaveOutcome::Fenced));
    }
}

/// Each event ends its key's flow and begins the next. The application locks flow and timer in the opposite order.
#[tokio::test]
async fn firing_gives_way_to_an_application_and_tracks_flows_in_order() {
    let Some(store) = open().await else { return };
    let (kind, key) = ("aggregate.changed.v1", r"it's \ $1 malote.");
    store.expect(Expectation { consumer: "c".into(), begins: kind.into(), ends: vec![kind.into()], within: DAY });
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.publish(changed(key, 0)).await.unwrap();
    let ids = tx.schedule_all((1..=3).map(|n| changed(key, n)), When::After(Duration::ZERO)).await.unwrap();
    tx.commit().await.unwrap();

    let mut application = store.pool().begin().await.unwrap();
    application.execute("SELECT FROM malote.flow FOR UPDATE").await.unwrap();
    assert_eq!(store.fire(10).await.unwrap().moved, 0);
    application.rollback().await.unwrap();

    let mut cancelling = store.begin(sealer()).await.unwrap();
    assert!(cancelling.cancel(ids[2]).await.unwrap());
    assert_eq!(store.fire(10).await.unwrap().moved, 2);
    let flows: Vec<String> = scalar(&store, "SELECT array_agg(key || event_id) FROM malote.flow").await;
    assert_eq!(flows, [format!("{key}{}", ids[1])]);
}

/// The trigger runs while the budget's row is locked.
#[tokio::test]
async fn the_server_soon_ends_the_claim_of_a_frozen_process() {
    let Some(store) = open().await else { return };
    let record = "CREATE TABLE public.seen (timeout interval);
        CREATE FUNCTION public.record() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
            INSERT INTO public.seen VALUES (current_setting('idle_in_transaction_session_timeout')::interval);
            RETURN NULL;
        END$$;
        CREATE TRIGGER record AFTER INSERT ON malote.budget EXECUTE FUNCTION public.record();
        INSERT INTO malote.lane (consumer, topic, key, due_at) VALUES ('c', 't', 'k', 'epoch')";
    execute(&store, record).await;
    let claim = ClaimDue { most: 1, suspect: false, holds: LEASE, budget: Budget { per_second: 1.0, burst: 1.0 } };
    store.claim_due("c", &claim).await.unwrap();
    assert!(scalar::<bool>(&store, "SELECT timeout BETWEEN '1 ms' AND '5 s' FROM public.seen").await);
}
