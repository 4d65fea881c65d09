//! Under load and frequent upkeep, dumps complete, no application statement fails, and disk use is bounded.

use crate::common::*;
use malote::{
    Outcome, Retention, Service, Timing,
    postgres::{Postgres, Tx},
    with,
};
use malote_testkit::{servers, soak};
use std::{
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicI64, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

const UPKEEP: Duration = Duration::from_millis(200);
const RETENTION: Duration = Duration::from_secs(2);
const PACE: Duration = Duration::from_millis(50);
/// The old time gives each event a row in both of the inbox's tables.
const PUBLISH: &str = r#"SET LOCAL lock_timeout = '2s';
    SELECT malote.publish('ping.v1', json_build_object('key', n::text, 'n', n), key => n::text,
                          headers => '{"time": "2020-01-01T00:00:00Z"}') FROM generate_series(1, 20) n"#;
const EVENTS_PER_STATEMENT: i64 = 20;
const BYTES: &str = "SELECT sum(pg_total_relation_size(oid))::int8 FROM pg_class
                      WHERE relnamespace::regnamespace::text IN ('malote', 'malote_log') AND relkind = 'r'";

/// Dumps repeatedly, and returns how often.
fn dump_until(end: Instant, url: String) -> thread::JoinHandle<u32> {
    thread::spawn(move || {
        let mut dumps = 0;
        while Instant::now() < end {
            let folder = tempfile::tempdir().unwrap();
            let mut dump = Command::new(servers::postgres_program("pg_dump").unwrap());
            let output = dump
                .args(["-Fd", "-Z0", "--no-sync", "--jobs=2", "-d", &url, "-f"])
                .arg(folder.path())
                .output()
                .unwrap();
            assert!(output.status.success(), "{url}: {}", String::from_utf8_lossy(&output.stderr));
            dumps += 1;
        }
        dumps
    })
}

/// A standby that soon cancels a conflicting reader.
async fn standby_of(primary: &servers::Postgres, store: &Postgres) -> servers::Postgres {
    let standby = servers::Postgres::builder()
        .setting("hot_standby_feedback", "on")
        .setting("wal_receiver_status_interval", "1s");
    let standby = standby.setting("max_standby_streaming_delay", "5s").standby_of(primary).unwrap();
    store.until_count("SELECT count(backend_xmin) FROM pg_stat_replication", 1).await;
    standby
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make soak"]
async fn soak_upkeep_disturbs_neither_dumps_nor_writers() {
    let Some(primary) = servers::Postgres::builder().setting("autovacuum_naptime", "1s").start_or_skip() else {
        return;
    };
    let url = primary.url("postgres");
    let store = Postgres::builder(&url).keep_outbox(RETENTION).connect().await.unwrap();
    store.migrate().await.unwrap();
    let log = postgres_log(&url, 4).await;
    log.set_retention(RETENTION).await.unwrap();
    // a short retention of the inbox is refused, so its rows are written old
    let age = (Retention::default().inbox - RETENTION).as_secs();
    let backdate = format!(
        "CREATE FUNCTION public.backdate() RETURNS trigger LANGUAGE plpgsql
             AS $$BEGIN NEW.at = now() - interval '{age} s'; RETURN NEW; END$$;
         CREATE TRIGGER backdate BEFORE INSERT ON malote.inbox FOR EACH ROW EXECUTE FUNCTION public.backdate()"
    );
    primary.psql("postgres", &backdate).unwrap();
    let standby = standby_of(&primary, &store).await;
    // holds a dump's locks throughout, but no snapshot
    let mut reader = <sqlx::PgConnection as sqlx::Connection>::connect(&standby.url("postgres")).await.unwrap();
    let tables = "SELECT string_agg(schemaname || '.' || tablename, ', ') FROM pg_tables WHERE schemaname ~ '^malote'";
    let lock = format!("BEGIN; LOCK {} IN ACCESS SHARE MODE", primary.psql("postgres", tables).unwrap());
    sqlx::raw_sql(sqlx::AssertSqlSafe(lock)).execute(&mut reader).await.unwrap();

    let handled = Arc::new(AtomicI64::new(0));
    let service = Service::new("shop", store.clone(), Arc::new(log)).emits::<Ping>().on(with(handled.clone(), count));
    let running = serve_with(Timing { janitor_interval: UPKEEP, ..Timing::QUICK }, service.upkeep_every(UPKEEP)).await;
    let end = Instant::now() + soak::duration(Duration::from_secs(60));
    let dumps = [url, standby.url("postgres")].map(|url| dump_until(end, url));
    let (mut published, mut sizes, mut pace) = (0, Vec::new(), tokio::time::interval(PACE));
    pace.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let progress = async || handled.load(Ordering::Relaxed);
    while Instant::now() < end {
        pace.tick().await;
        sqlx::raw_sql(PUBLISH).execute(store.pool()).await.unwrap();
        published += EVENTS_PER_STATEMENT;
        if published % 200 == 0 {
            wait_until("the consumer keeps up", progress, |handled| published - handled < 500).await;
            sizes.push(store.count(BYTES).await);
        }
    }
    assert_eq!(wait_until("every event is handled", progress, |handled| *handled >= published).await, published);
    for table in ["malote.outbox", "malote.inbox", "malote_log.batch"] {
        store.until_count(&format!("SELECT count(*) FROM {table}"), 0).await;
    }
    running.stop().await;

    let dumps = dumps.map(|dumps| dumps.join().unwrap());
    sqlx::raw_sql("COMMIT").execute(&mut reader).await.expect("the standby replayed no exclusive lock");
    let (early, last) = (sizes[sizes.len() / 3], sizes[sizes.len() - 1]);
    println!(
        "{published} events; {dumps:?} dumps of primary and standby; {early} bytes after a third, {last} at the end"
    );
    assert!(last < 2 * early, "without reuse, the size would triple: {sizes:?}");
}

async fn count(_: Ping, _: &mut Tx, handled: &Arc<AtomicI64>) -> Outcome {
    handled.fetch_add(1, Ordering::Relaxed);
    Ok(())
}
