//! What others do to the same database: long transactions, old snapshots, replication slots.

use crate::common::{
    Relay, changed, execute, migrated, open, open_alone, pass, publish, publishing, scalar, sealer, spawn, stop_clock,
};
use malote_core::{
    Envelope, LeaseOutcome, Message, ParkingStore, ProcessId, SaveOutcome, Store,
    inspect::{Filter, Inspect, Replay, Severity},
    relay::CursorTracker,
};
use malote_postgres::Postgres;
use malote_testkit::{conformance::messages::act, servers, wait::wait_until};
use sqlx::{Executor, Row};
use std::time::Duration;
use uuid::Uuid;

/// The writer holds its row for three leases. Two relays are there; each row is sent once all the same: there is one
/// way to send, and it takes the lease. Age counts once the row is to be seen.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_transaction_is_sent_once() {
    let Some((_server, store)) = open_alone().await else { return };
    stop_clock(&store).await;
    let lease = Duration::from_secs(30);
    let long = publishing(&store, "long", 1).await;
    let mut relay = Relay::take_up(&store, lease, Vec::new()).await;
    let standby = ProcessId(Uuid::now_v7());
    let mut second = Vec::new();
    let mut go_round = async |relay: &mut Relay, n: i64| {
        pass(&store, lease / 2).await;
        publish(&store, "short", n).await;
        if let LeaseOutcome::Mine { lease: taken, cursor, .. } =
            store.take_lease("relay", standby, lease).await.unwrap()
        {
            let (plan, sent) = (CursorTracker::resume(cursor), Vec::new());
            let mut other = Relay { store: store.clone(), plan, lease: taken, lasts: lease, sent };
            other.step().await;
            second.extend(other.sent);
        }
        relay.step().await;
        let (ticket, cursor) = (relay.plan.ask_bound(), relay.plan.cursor());
        if let SaveOutcome::Kept { bound } = store.save(&relay.lease, &cursor, lease).await.unwrap() {
            relay.plan.bound(ticket, bound);
        }
    };
    for n in 0..7 {
        go_round(&mut relay, n).await;
    }
    assert_eq!(store.status().await.unwrap().outbox.pending, 0, "what nobody can see is not late");
    long.commit().await.unwrap();
    let pending = store.status().await.unwrap().outbox;
    assert_eq!((pending.pending, pending.oldest.unwrap().1), (1, "long".into()));
    for n in 7..9 {
        go_round(&mut relay, n).await;
    }
    let sent = || relay.sent.iter().chain(&second);
    let count = |key: &str| sent().filter(|sent| sent.key == key).count();
    assert_eq!((count("long"), count("short")), (1, 9), "each is sent once");
}

/// Such as that of Debezium, or of a copy for the next version of PostgreSQL. It refuses changes of rows that nothing
/// names.
#[tokio::test]
async fn a_publication_of_all_tables_refuses_no_change() {
    let Some(store) = open().await else { return };
    let unnamed = "SELECT relname::text FROM pg_class AS c
                    WHERE relnamespace = 'malote'::regnamespace AND relkind IN ('r', 'p')
                      AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND (indisprimary OR indisreplident))";
    let unnamed: Vec<String> = sqlx::query_scalar(unnamed).fetch_all(store.pool()).await.unwrap();
    assert!(unnamed.is_empty(), "tables without a replica identity: {unnamed:?}");
}

/// Each may be missing, or somebody may lack a right to it.
#[tokio::test]
async fn the_doctor_looks_at_all_tables() {
    let Some(store) = open().await else { return };
    let all = "SELECT relname::text FROM pg_class
                WHERE relnamespace = 'malote'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition";
    let all: Vec<String> = sqlx::query_scalar(all).fetch_all(store.pool()).await.unwrap();
    execute(&store, "DROP SCHEMA malote CASCADE").await;
    let findings = store.doctor().await.unwrap();
    let missing = &findings.iter().find(|finding| finding.what == "tables").unwrap().says;
    let named: Vec<_> = missing.split([' ', ',', ';']).collect();
    let unseen: Vec<_> = all.iter().filter(|table| !named.contains(&table.as_str())).collect();
    assert!(all.len() > 20 && unseen.is_empty(), "{unseen:?} are not among them: {missing}");
}

/// Its copies are there step by step, each with a row in `audit`: one transaction with all of them would keep a gap open
/// beside each row that others write meanwhile.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_long_replay_is_no_long_transaction() {
    const ROWS: i64 = 1_000;
    let Some(store) = open().await else { return };
    // the copy of the row before last waits until it is let go
    let fill =
        "INSERT INTO malote.outbox (type, key, payload) SELECT 't.v1', n::text, '{}' FROM generate_series(1, 1000) n;
                CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS
                    $$BEGIN IF new.key = '999' THEN PERFORM pg_advisory_xact_lock(999); END IF; RETURN new; END$$;
                CREATE TRIGGER wait BEFORE INSERT ON malote.outbox FOR EACH ROW EXECUTE FUNCTION wait()";
    execute(&store, fill).await;
    Relay::start(&store).await.drain().await;
    let mut holder = store.pool().begin().await.unwrap();
    holder.execute("SELECT pg_advisory_xact_lock(999)").await.unwrap();
    let how = Replay { dry: false, topic: None, consumer: None, most: 10_000, although_forgotten: false };
    let replaying = spawn(&store, async |store| store.replay(&act(), &Filter::default(), how).await);
    let copies = async || scalar::<i64>(&store, "SELECT count(*) FROM malote.outbox WHERE seq > 1000").await;
    wait_until("all steps but the last are there", &copies, |copies| *copies == 800).await;
    holder.rollback().await.unwrap();
    assert_eq!(replaying.await.unwrap().unwrap().done.cast_signed(), ROWS);
    assert_eq!((copies().await, store.audit(10).await.unwrap().len()), (ROWS, 5));
}

/// malote makes no slot and needs none; one of somebody else's that keeps the log is told.
#[tokio::test]
async fn a_foreign_slot_is_told() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let url = server.create_database("store").unwrap();
    let store = migrated(Postgres::builder(url)).await;
    let mut relay = Relay::start(&store).await;
    publish(&store, "a", 1).await;
    relay.drain().await;
    store.upkeep(&relay.save().await).await.unwrap();
    assert_eq!(server.psql("store", "SELECT count(*) FROM pg_replication_slots").unwrap(), "0");
    let slots = async || {
        let findings = store.doctor().await.unwrap();
        findings.into_iter().filter(|f| f.what == "slots").map(|f| (f.grade, f.says)).collect::<Vec<_>>()
    };
    assert_eq!(slots().await[0].0, Severity::Fine);

    server.psql("store", "SELECT pg_create_physical_replication_slot('warehouse', true)").unwrap();
    server.psql("store", "CREATE TABLE busy AS SELECT repeat('x', 1000) AS x FROM generate_series(1, 20000)").unwrap();
    let found = slots().await;
    assert_eq!((found.len(), found[0].0), (1, Severity::Warning), "{found:?}");
    assert!(found[0].1.contains("warehouse") && found[0].1.contains("read by nobody"), "{found:?}");
    let kept: i64 = found[0].1.split("keeps ").nth(1).unwrap().split(' ').next().unwrap().parse().unwrap();
    assert!(kept >= 10, "{found:?}");
    // malote's own rows come and go all the same
    publish(&store, "a", 2).await;
    relay.drain().await;
    assert_eq!(relay.sent.len(), 2);
}

/// Pages that the relay's own statement touches, with these arguments.
async fn pages(store: &Postgres, statement: &str, high: i64, limit: i64) -> i64 {
    let mut connection = store.pool().acquire().await.unwrap();
    let prepare = format!(
        "SET enable_seqscan = off; SET enable_bitmapscan = off; SET plan_cache_mode = force_generic_plan; \
         SET jit = off; DEALLOCATE ALL; PREPARE reading (int8, int8[], int8[], int8, int8) AS {statement}"
    );
    connection.execute(sqlx::AssertSqlSafe(prepare)).await.unwrap();
    let arguments = format!("{high}, '{{}}', '{{}}', {limit}, 4000000, NULL, {high}, NULL");
    let explain = format!("EXPLAIN (ANALYZE, BUFFERS, TIMING OFF) EXECUTE reading ({arguments})");
    let rows = connection.fetch_all(sqlx::AssertSqlSafe(explain)).await.unwrap();
    connection.close_on_drop();
    let plan: Vec<String> = rows.iter().map(|row| row.get(0)).collect();
    let line = plan.iter().find(|line| line.contains("Buffers:")).unwrap();
    let number = |name: &str| line.split(name).nth(1).and_then(|rest| rest.split(' ').next()?.parse::<i64>().ok());
    number("hit=").unwrap_or(0) + number("read=").unwrap_or(0)
}

/// A report holds an old snapshot while rows pass: the relay touches as many pages for a batch afterwards as before,
/// and who holds the snapshot is told.
#[tokio::test]
async fn an_old_snapshot_slows_nothing() {
    let whole = ("track_activity_query_size", "16384");
    let Some(server) = servers::Postgres::builder().setting(whole.0, whole.1).start_or_skip() else { return };
    let url = server.create_database("store").unwrap();
    let store = migrated(Postgres::builder(&url)).await;
    let fill =
        "INSERT INTO malote.outbox (type, key, payload) SELECT 't.v1', n::text, '{}' FROM generate_series(1, 6000) n";
    execute(&store, fill).await;
    let mut report = store.pool().begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ").await.unwrap();
    let holder: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut *report).await.unwrap();

    let mut relay = Relay::start(&store).await;
    relay.read(1).await;
    let ran = "SELECT query FROM pg_stat_activity WHERE query LIKE '%ended_below%outbox%' AND pid <> pg_backend_pid()";
    let statement = server.psql("store", ran).unwrap();
    let before = pages(&store, &statement, 0, 500).await;
    let mut read = 0;
    while read < 5_000 {
        let positions = relay.read(500).await;
        relay.plan.settle(&positions);
        relay.save().await;
        read += positions.len();
    }
    let after = pages(&store, &statement, relay.plan.cursor().high - 500, 500).await;
    println!("pages for 500 rows: {before} at the start, {after} after {read} rows, the snapshot held");
    assert!(after as f64 <= before as f64 * 1.2 + 4.0, "{before} pages at the start, {after} in the end");
    let found = store.status().await.unwrap().oldest_transaction.unwrap();
    assert!(found.who.contains(&format!("process {holder} ")), "{found:?}");
    report.rollback().await.unwrap();
    let oldest = async || store.status().await.unwrap().oldest_transaction.map(|oldest| oldest.who);
    let is_other = |who: &String| !who.contains(&format!("process {holder} "));
    wait_until("nobody holds it any more", oldest, |who| who.as_ref().is_none_or(is_other)).await;
}

/// What another transaction has admitted is told without a wait for its end, and by asking nothing is admitted.
#[tokio::test]
async fn what_another_transaction_has_is_told() {
    let Some(store) = open().await else { return };
    let event = |n| sealer().seal(Message::of(&changed("a", n)).unwrap()).unwrap();
    let events: Vec<Envelope> = (0..9).map(event).collect();
    let events: Vec<&Envelope> = events.iter().collect();
    let locked = async || store.locked("ledger", &events).await.unwrap();
    assert_eq!(locked().await, [false; 9]);
    let mut tx = store.begin(sealer()).await.unwrap();
    store.admit_events(&mut tx, "ledger", &[events[1], events[2], events[7]]).await.unwrap();
    assert_eq!(locked().await, [false, true, true, false, false, false, false, true, false]);
    tx.commit().await.unwrap();
    assert_eq!(locked().await, [false; 9]);
    let mut tx = store.begin(sealer()).await.unwrap();
    let admitted = store.admit_events(&mut tx, "ledger", &events).await.unwrap();
    assert_eq!(admitted.iter().filter(|event| !event.new).count(), 3);
}
