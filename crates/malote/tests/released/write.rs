//! Leaves something of every kind in a store and in its log.

use crate::{common::*, service::*};
use malote::{
    Event, IdempotencyStore, Message, Outbox, Runtime, Service, Transaction, Transport,
    inspect::{AuditInfo, Filter, Inspect},
    postgres::Postgres,
    saga::{ReplyOutcome, SagaAction, Status},
    sqlite::{Embedded, Sqlite},
};
use malote_core::{
    RequestKey, StoredResponse,
    internal::{Limits, TypeChange, operator::Operator},
};
use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::Arc,
    time::Duration,
};
use uuid::Uuid;

/// In bytes; the logs refuse what is larger.
const LARGEST_RECORD: usize = 2_000;

pub const LIMITS: Limits = Limits { paused: false, rate: None, concurrency: Some(2) };

/// A request at the edge, by its key.
pub fn request(key: &str) -> RequestKey {
    RequestKey { caller: "ana".into(), scope: "POST /parcels".into(), key: key.into() }
}

pub fn answer() -> StoredResponse {
    StoredResponse { status: 202, headers: vec![("location".into(), "/parcels/1".into())], body: "sent".into() }
}

fn parcels(key: &str, numbers: std::ops::Range<i64>) -> Vec<Parcel> {
    numbers.map(|n| Parcel { key: key.into(), n }).collect()
}

async fn fill<S: ReplyingStore + IdempotencyStore>(store: &S, log: &Arc<dyn Transport>) {
    let desk = Desk { trouble: true, ..Desk::default() };
    let running = start(Runtime::new().with(service(store, log, &desk))).await;
    send(store, parcels("plain", 0..10)).await;
    send(store, parcels("waits", 10..13)).await;
    send(store, parcels("given up", 20..22)).await;
    send(store, (30..32).map(|n| Letter { key: "held".into(), n })).await;
    let trips = sagas(store);
    for key in ["completed", "waits", "refused", "unpaid"] {
        let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
        assert!(trips.start(&mut tx, "trip", trip_of(key), &(key, 1)).await.unwrap());
        tx.commit().await.unwrap();
    }
    for (status, count) in [(Status::Completed, 1), (Status::Running, 1), (Status::Compensated, 1), (Status::Stuck, 1)]
    {
        let query = format!("SELECT count(*) FROM malote.saga WHERE status = '{}'", status.as_str());
        store.until_count(&query, count).await;
    }
    store.until_count("SELECT count(*) FROM malote.parked", 5).await;
    store.until_count("SELECT count(*) FROM malote.dead", 3).await;
    fill_waits(store).await;
    fill_later_tables(store, log).await;
    running.stop().await;

    // it dies over a message, twice
    send(store, parcels("hangs", 40..41)).await;
    for deaths in 1..=2 {
        let runtime = Runtime::new().with(service(store, log, &desk));
        let dies = tokio::spawn(async move { runtime.run_until(std::future::pending::<()>()).await });
        desk.done.until(|done| done.iter().filter(|what| *what == "hangs").count() == deaths).await;
        dies.abort();
        let _ = dies.await;
    }

    // in the log, and not read
    let sender = Service::new("desk", store.clone(), log.clone()).emits::<Parcel>();
    let sending = start(Runtime::new().with(sender)).await;
    send(store, parcels("unread", 60..66)).await;
    wait_until("all is sent", async || store.status().await.unwrap().outbox.pending, |pending| *pending == 0).await;
    sending.stop().await;

    send(store, parcels("unsent", 70..76)).await;
    let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
    let due = tx.sealer().seal(Message::of(&parcels("scheduled", 50..51)[0]).unwrap()).unwrap();
    tx.schedule(Duration::from_secs(1).into(), due).await.unwrap();
    tx.commit().await.unwrap();
    let act = AuditInfo { actor: "ana".into(), reason: "she has paid".into() };
    Inspect::ask_deed(store, &act, trip_of("unpaid"), &SagaAction::Retry { step: None }).await.unwrap();
    store.internal().unwrap().change_type(&act, "desk", Letter::TYPE, TypeChange::Set(LIMITS), false).await.unwrap();
    Operator::of(store).unwrap().insert_start("desk", Letter::TYPE, chrono::DateTime::UNIX_EPOCH).await.unwrap();

    let (owner, lease) = (Uuid::now_v7(), Duration::from_secs(1));
    for key in ["answered", "left"] {
        store.claim(&request(key), &[7; 32], owner, lease).await.unwrap();
    }
    let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
    assert!(store.finish(&mut tx, &request("answered"), owner, &answer()).await.unwrap());
    tx.commit().await.unwrap();
}

/// Leaves one saga waiting for a deferred reply, and one for a signal.
async fn fill_waits<S: ReplyingStore>(store: &S) {
    for key in ["deferred", "unapproved"] {
        let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
        assert!(sagas(store).start(&mut tx, "customs", trip_of(key), &(key, 1)).await.unwrap());
        tx.commit().await.unwrap();
    }
    store.until_count("SELECT count(reference) FROM malote.operation", 2).await;
    assert_eq!(store.report_weight("unapproved").await, ReplyOutcome::Sent);
    store.until_count("SELECT count(*) FROM malote.saga WHERE steps LIKE '%approval%'", 1).await;
}

/// What tables 6 to 11 added, while the service runs.
async fn fill_later_tables<S: TestStore>(store: &S, log: &Arc<dyn Transport>) {
    deliver_from(log, "till", 80).await;
    deliver_from(log, "kiosk", 81).await;

    let large = Message::of(&Parcel { key: "too large".into(), n: 82 }).unwrap();
    let payload = [&large.payload[..], &[b' '; LARGEST_RECORD]].concat().into();
    send_messages(store, [Message { payload, ..large }]).await;
    store.until_count("SELECT count(*) FROM malote.outbox WHERE refused", 1).await;

    send(store, ["overdue", "late"].map(|key| Ordered { key: key.into(), n: 83 })).await;
    store.until_count("SELECT count(*) FROM malote.stuck_flow", 2).await;
    send(store, [Delivered { key: "late".into(), n: 83 }]).await;

    send(store, parcels("recovers", 84..85)).await;
    store.until_count("SELECT count(*) FROM malote.parked WHERE key = 'recovers'", 1).await;
    let act = AuditInfo { actor: "ana".into(), reason: "the scales are free".into() };
    store.retry_now(&act, &Filter { key: Some("recovers".into()), ..Filter::default() }, false).await.unwrap();
    store.until_count("SELECT count(*) FROM malote.recovered", 1).await;

    // only the next release handles it, and that was rolled back
    let next = with_postcards(service(store, log, &Desk::default()), &Desk::default());
    start(Runtime::new().with(next)).await.stop().await;
    store.until_count("SELECT count(*) FROM malote.release", 2).await;
    send(store, [Postcard { key: "unhandled".into(), n: 85 }]).await;
    store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 1).await;
    until_all_is_read(store, log).await;
}

/// An outbox table that malote did not make, with a published row and one that the log refuses.
async fn fill_adopted(store: &Postgres, log: &Arc<dyn Transport>) {
    let table = "CREATE TABLE public.outbox (id uuid PRIMARY KEY, aggregate_type text, aggregate_id text, \
                 event_type text, payload jsonb, created_at timestamptz DEFAULT now(), published_at timestamptz)";
    store.execute(table).await;
    for (key, size) in [("small", 1), ("large", LARGEST_RECORD)] {
        let row = format!("md5('{key}')::uuid, 'file', '{key}', 'file.archived.v1', to_jsonb(repeat('x', {size}))");
        store.execute(&format!("INSERT INTO public.outbox VALUES ({row})")).await;
    }
    let relay = adopted_relay(store, log).await;
    store.until_count("SELECT count(*) FROM malote.skipped", 1).await;
    store.until_count("SELECT count(published_at) FROM public.outbox", 1).await;
    relay.stop().await;
}

fn dump(program: &str, args: &[&str], to: &Path) {
    let output = Command::new(program).args(args).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    // processes store their names as PID@HOST, and claims name the database and its client
    let host = whoami::hostname().unwrap();
    let text = String::from_utf8(output.stdout).unwrap().replace(&format!("@{host}"), "@host");
    let text = text.replace(&format!("(client {host})"), "(client host)");
    let text = text.replace(std::env::temp_dir().to_str().unwrap().trim_end_matches('/'), "/tmp");
    // what is only for the program that reads it, and what is the server's own
    let is_kept = |line: &&str| {
        line.starts_with("SET check_function_bodies")
            || !["--", "\\", "SET ", "SELECT pg_catalog.set_config"].iter().any(|own| line.starts_with(own))
    };
    let lines = text.lines().filter(is_kept).filter(|line| !line.is_empty()).map(|line| format!("{line}\n"));
    fs::write(to, lines.collect::<String>()).unwrap();
}

fn dump_database(url: &str, to: &Path) {
    dump("pg_dump", &["--inserts", "--rows-per-insert=100", "--no-owner", "--no-privileges", url], to);
}

/// A SQLite file, with the numbers by which it is known.
fn dump_file(path: &str, to: &Path) {
    let number = |name: &str| format!("SELECT 'PRAGMA {name} = ' || {name} || ';' FROM pragma_{name}");
    dump("sqlite3", &[path, ".dump", &number("application_id"), &number("user_version")], to);
}

/// The statements in a folder of `crates` by name, each on one line.
fn statements(folder: &str) -> BTreeMap<String, String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(folder);
    let files = folder.read_dir().unwrap().map(|file| file.unwrap().path()).filter(|path| path.is_file());
    let statement = |path: PathBuf| {
        let text = fs::read_to_string(&path).unwrap();
        let words = text.lines().flat_map(|line| line.split("--").next().unwrap().split_whitespace());
        (path.file_stem().unwrap().to_str().unwrap().to_owned(), words.collect::<Vec<_>>().join(" "))
    };
    files.map(statement).collect()
}

/// With `$1`, `$2`, … for each `?`, numbered or not.
fn sqlite_statements() -> BTreeMap<String, String> {
    let mut all = statements("malote-sqlite/sql");
    for sql in all.values_mut() {
        *sql = (1..=9).fold(sql.clone(), |sql, n| sql.replace(&format!("?{n}"), &format!("${n}")));
        for n in 1..=sql.matches('?').count() {
            *sql = sql.replacen('?', &format!("${n}"), 1);
        }
    }
    all
}

/// With fragments and names filled in, and without the statements on adopted tables.
fn postgres_statements() -> BTreeMap<String, String> {
    let mut all = statements("malote-postgres/sql");
    let migrations = ["create_migration_table", "keep_readers", "script_migration"];
    all.retain(|name, sql| !sql.contains("{TABLE}") && !migrations.contains(&name.as_str()));
    all.insert("read_bounded".into(), all["read_outbox"].replace("{rows}", &all["read_bounded"]));
    let returning =
        all["return_positions"].replace("{anchor}", "$7, $8, $9").replace("{append}", &all["append_outbox"]);
    all.insert("return_positions".into(), returning);
    let fragments = [
        ("{rows}", "read_gaps"),
        ("{tail}", "read_tail"),
        ("{anchor}", "check_anchor"),
        ("{kept}", "check_anchor_row"),
        ("{strays}", "check_strays"),
        ("{ends}", "read_published_ends"),
    ];
    // the save checks the stored cursor's rows, and dates the new cursor's
    let ends = all["read_published_ends"].replace("{high}", "$4");
    all.insert("save_cursor".into(), all["save_cursor"].replace("{ends}", &ends));
    let instance = all["load_instance"].clone();
    for (word, name) in fragments {
        let fragment = all.remove(name).unwrap();
        all.values_mut().for_each(|sql| *sql = sql.replace(word, &fragment));
    }
    for (name, sql) in &mut all {
        let (server, seq, id) = match name.as_str() {
            "save_cursor" => ("$8", "$9", "$10"),
            "load_outbox_state" => ("NULL", "$1", "$2"),
            _ => ("$6", "$7", "$8"),
        };
        let words = [
            ("{server}", server),
            ("{seq}", seq),
            ("{id}", id),
            ("{high}", "r.high"),
            ("{pruned}", if name == "save_cursor" { "$11" } else { "0" }),
            ("{instance}", &instance),
            ("{table}", "inbox_rest"),
            ("{range}", "true"),
            ("{order}", "at"),
        ];
        *sql = words.iter().fold(sql.clone(), |sql, (word, by)| sql.replace(word, by));
    }
    all
}

/// Those of the PostgreSQL log, without its migrations.
fn log_statements() -> BTreeMap<String, String> {
    let mut all = statements("malote-postgres/sql/log");
    all.retain(|name, _| !name.starts_with('0'));
    let identity = all["load_identity"].clone();
    for sql in all.values_mut() {
        *sql = sql.replace("{identity}", &identity).replace("malote.", "malote_log.");
        for literal in ["{arguments}", "{closed}", "{microseconds}"] {
            *sql = sql.replace(literal, "$1");
        }
    }
    all
}

fn write_statements(all: &BTreeMap<String, String>, to: &Path) {
    fs::write(to, all.iter().map(|(name, sql)| format!("-- {name}\n{sql}\n")).collect::<String>()).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "run at a release: see README.md"]
async fn writes_what_this_version_stores() {
    let to = PathBuf::from(std::env::var_os("MALOTE_RELEASED").expect("MALOTE_RELEASED names a folder"));
    fs::create_dir_all(&to).unwrap();
    write_statements(&sqlite_statements(), &to.join("sqlite-statements.sql"));
    write_statements(&postgres_statements(), &to.join("postgres-statements.sql"));
    write_statements(&log_statements(), &to.join("postgres-log-statements.sql"));
    let places = folder();
    let path = |name: &str| places.join(name).to_str().unwrap().to_owned();
    let logs = async |name: &str| {
        let log = Embedded::builder().partitions(2).largest_record(LARGEST_RECORD).open(&path(name)).await.unwrap();
        Arc::new(log) as Arc<dyn Transport>
    };

    let (store, log) = (Sqlite::open(&path("desk.db")).await.unwrap(), logs("log.db").await);
    store.migrate().await.unwrap();
    fill(&store, &log).await;
    store.close().await;
    dump_file(&path("desk.db"), &to.join("sqlite.sql"));
    dump_file(&path("log.db"), &to.join("log.sql"));

    let url = malote_testkit::servers::fresh_database("desk").expect("a server");
    let (store, log) = (Postgres::connect(&url).await.unwrap(), logs("log-of-postgres.db").await);
    store.migrate().await.unwrap();
    // a position is taken by a transaction that never ends well: a gap in the relay's cursor
    let mut gap = Outbox::new("desk", store.clone()).begin().await.unwrap();
    gap.publish(parcels("never", 99..100).remove(0)).await.unwrap();
    fill(&store, &log).await;
    fill_adopted(&store, &log).await;
    dump_database(&url, &to.join("postgres.sql"));
    dump_file(&path("log-of-postgres.db"), &to.join("log-of-postgres.sql"));

    let url = malote_testkit::servers::fresh_database("depot").expect("a server");
    Box::pin(crate::sidecar::fill(&url)).await;
    dump_database(&url, &to.join("sidecar.sql"));
}
