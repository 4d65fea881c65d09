//! The embedded log among processes, and what it does when things go wrong.

use crate::common::LONG;
use malote_core::{Delivery, Envelope, Report, Subscription, Transport, wire};
use malote_sqlite::{Embedded, embedded::Builder};
use malote_testkit::child::{ChildProcess, say, told};
use malote_testkit::conformance::transport::{
    Features, acknowledge, ensure, envelope, join, numbers, numbers_as_text, opened, publish, reports, sorted, take,
    texts,
};
use malote_testkit::wait::{STALL_LIMIT, wait_until};
use rusqlite::Connection;
use std::{
    collections::{HashMap, HashSet},
    path::Path,
    time::Duration,
};
use tempfile::TempDir;
use test_support::log_capture::LogCapture;
use tokio::time::timeout;

const TOPIC: &str = "thing.happened.v1";
const BATCH: usize = 5;

/// For frequent heartbeats. It is used with a stopped clock, so it expires only when the test moves that.
const SHORT_LEASE: Duration = Duration::from_millis(90);

fn builder() -> Builder {
    Embedded::builder().lease(LONG).handover(LONG)
}

async fn log(folder: &Path) -> Embedded {
    builder().open(folder.join("log.db")).await.unwrap()
}

/// A new log that has the topic.
async fn new_log(builder: Builder) -> (TempDir, Embedded) {
    let folder = TempDir::new().unwrap();
    let log = builder.open(folder.path().join("log.db")).await.unwrap();
    ensure(&log, &[TOPIC]).await;
    (folder, log)
}

/// A connection to the file, beside the log's own.
fn connect(folder: &Path) -> Connection {
    let connection = Connection::open(folder.join("log.db")).unwrap();
    connection.busy_timeout(STALL_LIMIT).unwrap();
    connection
}

/// Queries the file directly.
fn query<T: rusqlite::types::FromSql>(folder: &Path, sql: &str) -> T {
    connect(folder).query_row(sql, [], |row| row.get(0)).unwrap()
}

async fn until_value(what: &str, folder: &Path, sql: &str, expected: i64) {
    wait_until(what, async || query::<i64>(folder, sql), |value| *value == expected).await;
}

/// From here on the log's clock stands still, until it is moved.
fn stop_clock(folder: &Path) {
    let stop = "BEGIN IMMEDIATE; CREATE TABLE stopped AS SELECT now FROM log_clock;
                DROP VIEW log_clock; CREATE VIEW log_clock AS SELECT now FROM stopped; COMMIT";
    connect(folder).execute_batch(stop).unwrap();
}

fn pass(folder: &Path, time: Duration) {
    connect(folder).execute("UPDATE stopped SET now = now + ?1", [time.as_millis() as i64]).unwrap();
}

async fn receive(member: &mut dyn Subscription, count: usize) -> Vec<Delivery> {
    take(member, count, &Features::default()).await
}

fn numbered(batch: usize) -> Vec<Envelope> {
    numbers(TOPIC, batch * BATCH..(batch + 1) * BATCH)
}

/// What was reported is there, whole batches only, and offsets have no holes.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_producer_that_is_killed_loses_nothing_that_was_reported() {
    let folder = TempDir::new().unwrap();
    let mut begun = 0;
    for round in 1..=4 {
        let mut producer = ChildProcess::start("produce", folder.path());
        let mut reported = begun;
        while reported < begun + 5 * round {
            reported = producer.hear().expect("it goes on until it is killed").parse().unwrap();
        }
        producer.kill();
        // what it said before it died and nobody has heard yet
        while let Some(last) = producer.hear() {
            reported = last.parse().unwrap();
        }
        let stored: i64 = query(folder.path(), "SELECT count(*) FROM record");
        let stored = usize::try_from(stored).unwrap();
        assert!(stored >= reported * BATCH, "{stored} records, {reported} batches of {BATCH} were reported");
        assert_eq!(stored % BATCH, 0, "half a batch");
        begun = stored / BATCH;
    }
    let mut member = join(&log(folder.path()).await, "check", &[TOPIC]).await;
    let came = receive(member.as_mut(), begun * BATCH).await;
    assert_eq!(sorted(&came), numbers_as_text(0..begun * BATCH));
    let mut offsets: HashMap<i32, i64> = HashMap::new();
    for place in came.iter().map(|d| &d.place) {
        let next = offsets.entry(place.partition).or_default();
        assert_eq!(place.offset, *next, "offsets ascend without holes");
        *next += 1;
    }
    assert!(offsets.len() > 1);
    member.close().await;
}

/// It held partitions and records that nobody had acknowledged; the other member gets them.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_member_that_is_killed_is_taken_over_from() {
    let (folder, log) = new_log(builder().lease(SHORT_LEASE)).await;
    stop_clock(folder.path());
    let mut dying = ChildProcess::start("consume", folder.path());
    publish(&log, numbers(TOPIC, 0..64)).await;
    let mut handled = HashSet::new();
    while handled.len() < 20 {
        handled.insert(dying.hear().expect("it goes on until it is killed"));
    }
    let mut member = join(&log, "group", &[TOPIC]).await;
    publish(&log, numbers(TOPIC, 64..96)).await;
    dying.kill();
    while let Some(last) = dying.hear() {
        handled.insert(last);
    }
    // the dead member has partitions with records, whenever it was killed
    publish(&log, numbers(TOPIC, 96..128)).await;
    pass(folder.path(), LONG);
    while handled.len() < 128 {
        let some = receive(member.as_mut(), 1).await;
        acknowledge(member.as_mut(), &some).await;
        handled.extend(texts(&some));
    }
    // what the dead member handled and did not acknowledge comes again
    let unacknowledged = "SELECT sum(p.next - a.next) FROM assignment a JOIN partition p ON p.id = a.partition";
    while query::<i64>(folder.path(), unacknowledged) > 0 {
        let again = receive(member.as_mut(), 1).await;
        acknowledge(member.as_mut(), &again).await;
    }
    member.close().await;
}

/// A member that closes is not waited for: the other has its partitions at once, a first one too.
#[tokio::test]
async fn nobody_waits_for_a_lease_without_need() {
    let (_folder, log) = new_log(builder()).await;
    publish(&log, numbers(TOPIC, 0..8)).await;
    let mut first = join(&log, "group", &[TOPIC]).await;
    assert_eq!(receive(first.as_mut(), 8).await.len(), 8);
    let mut second = join(&log, "group", &[TOPIC]).await;
    first.close().await;
    assert_eq!(receive(second.as_mut(), 8).await.len(), 8);
    drop(second);
    let mut third = join(&log, "group", &[TOPIC]).await;
    assert_eq!(receive(third.as_mut(), 8).await.len(), 8);
    third.close().await;
}

/// Records are with a handler that takes longer than several leases: its partitions stay its own, and
/// those that another member should have change hands only after the acknowledgement.
#[tokio::test]
async fn a_slow_handler_keeps_its_partitions_until_it_is_done() {
    let (folder, log) = new_log(builder().lease(SHORT_LEASE)).await;
    stop_clock(folder.path());
    let other = builder().lease(SHORT_LEASE).open(folder.path().join("log.db")).await.unwrap();
    publish(&log, numbers(TOPIC, 0..64)).await;
    let mut slow = join(&log, "group", &[TOPIC]).await;
    let with_handler = receive(slow.as_mut(), 64).await;
    let mut quick = join(&other, "group", &[TOPIC]).await;
    assert!(query::<i64>(folder.path(), "SELECT count(*) FROM assignment WHERE target IS NOT owner") > 0);
    let members = "SELECT group_concat(id ORDER BY id) FROM member";
    let both: String = query(folder.path(), members);
    let renewed =
        format!("SELECT count(*) FROM member, log_clock WHERE expires_at = now + {}", SHORT_LEASE.as_millis());
    for _ in 0..5 {
        pass(folder.path(), SHORT_LEASE / 2);
        until_value("both leases are renewed", folder.path(), &renewed, 2).await;
    }
    assert_eq!(query::<String>(folder.path(), members), both, "a member that is at work was taken for dead");
    acknowledge(slow.as_mut(), &with_handler).await;
    publish(&log, numbers(TOPIC, 64..128)).await;
    let mut came = receive(quick.as_mut(), 1).await;
    while came.len() < 64 {
        came.extend(tokio::select! {
            one = receive(slow.as_mut(), 1) => one,
            one = receive(quick.as_mut(), 1) => one,
        });
    }
    assert_eq!(sorted(&came), numbers_as_text(64..128), "nothing that was with the handler came again");
    slow.close().await;
    quick.close().await;
}

/// Whoever hands records over and closes without waiting for the reports loses none.
#[tokio::test]
async fn a_clean_close_flushes() {
    let (folder, log) = new_log(builder()).await;
    let mut publisher = log.publisher().await.unwrap();
    for batch in 0..50 {
        drop(publisher.send(numbered(batch)).await.unwrap());
    }
    log.clone().close().await;
    assert!(!folder.path().join("log.db-wal").exists(), "everything is in the file itself");
    assert_eq!(query::<i64>(folder.path(), "SELECT count(*) FROM record"), 50 * BATCH as i64);
    assert!(publisher.send(numbered(50)).await.is_err(), "closed for everybody");
    log.close().await;
}

/// Old enough, and acknowledged by all: only then a record goes.
#[tokio::test]
async fn records_stay_as_long_as_a_group_needs_them() {
    let (folder, log) = new_log(builder().keep(Duration::ZERO)).await;
    publish(&log, numbers(TOPIC, 0..40)).await;
    let (mut ahead, mut behind) = (join(&log, "ahead", &[TOPIC]).await, join(&log, "behind", &[TOPIC]).await);
    let (first, second) = (receive(ahead.as_mut(), 40).await, receive(behind.as_mut(), 40).await);
    acknowledge(ahead.as_mut(), &first).await;
    assert_eq!(log.retain().await.unwrap(), 0, "one group has not acknowledged anything");
    acknowledge(behind.as_mut(), &second[..10]).await;
    let removed = log.retain().await.unwrap();
    assert!((1..=10).contains(&removed), "{removed}");
    let mut late = join(&log, "late", &[TOPIC]).await;
    assert_eq!(receive(late.as_mut(), 40 - removed as usize).await.len(), 40 - removed as usize);
    acknowledge(behind.as_mut(), &second).await;
    late.close().await;
    assert!(log.forget_group("late").await.unwrap());
    assert_eq!(log.retain().await.unwrap(), 40 - removed);
    publish(&log, numbers(TOPIC, 40..48)).await;
    assert_eq!(sorted(&receive(ahead.as_mut(), 8).await), numbers_as_text(40..48), "offsets go on");
    ahead.close().await;
    behind.close().await;
    let patient = Embedded::open(folder.path().join("log.db")).await.unwrap();
    assert_eq!(patient.retain().await.unwrap(), 0, "not old enough");
}

#[tokio::test]
async fn consoles_block_no_retention_and_their_groups_expire() {
    let (folder, log) = new_log(builder().partitions(1).keep(Duration::ZERO)).await;
    let (service, console) = ("malote-console-service", |n: u8| format!("malote-console-{n:012x}"));
    let groups = || query::<i64>(folder.path(), "SELECT count(*) FROM consumer_group");
    join(&log, service, &[TOPIC]).await.close().await;
    publish(&log, numbers(TOPIC, 0..5)).await;
    // 1 runs and acknowledges nothing, 2 has stopped, and 3 was killed
    let mut running = join(&log, &console(1), &[TOPIC]).await;
    receive(running.as_mut(), 5).await;
    for n in [2, 3] {
        let mut member = join(&log, &console(n), &[TOPIC]).await;
        let records = receive(member.as_mut(), 5).await;
        acknowledge(member.as_mut(), &records[..3]).await;
        member.close().await;
    }
    let killed = "INSERT INTO member (consumer_group, expires_at) SELECT id, 0 FROM consumer_group WHERE name = ?1";
    connect(folder.path()).execute(killed, [console(3)]).unwrap();
    assert_eq!((log.retain().await.unwrap(), groups()), (0, 4), "they can still resume");

    log.forget_group(service).await.unwrap();
    log.retain().await.unwrap();
    assert_eq!((query::<i64>(folder.path(), "SELECT count(*) FROM record"), groups()), (0, 1));
    assert_eq!(query::<String>(folder.path(), "SELECT name FROM consumer_group"), console(1));
}

#[tokio::test]
async fn a_console_whose_whole_backlog_expires_reports_it() {
    let (_folder, log) = new_log(builder().partitions(1).keep(Duration::ZERO)).await;
    let (console, capture) = ("malote-console-00000000000a", LogCapture::listen());
    join(&log, "service", &[TOPIC]).await.close().await;
    let mut member = join(&log, console, &[TOPIC]).await;
    publish(&log, numbers(TOPIC, 0..3)).await;
    receive(member.as_mut(), 3).await;
    member.hold(&[(TOPIC.to_owned(), 0)]);
    publish(&log, numbers(TOPIC, 3..5)).await;
    log.forget_group("service").await.unwrap();
    log.retain().await.unwrap();
    member.hold(&[]);
    let loss = format!("{console} {TOPIC} 0 3 4");
    wait_until("the loss is logged", async || capture.lines().contains(&loss), |is_logged| *is_logged).await;
}

#[tokio::test]
async fn a_recreated_group_reuses_no_assignment() {
    let (_folder, log) = new_log(builder().partitions(1)).await;
    let mut assignments = Vec::new();
    for _ in 0..2 {
        let mut member = join(&log, "g", &[TOPIC]).await;
        if assignments.is_empty() {
            publish(&log, numbers(TOPIC, 0..1)).await;
        }
        assignments.push(receive(member.as_mut(), 1).await[0].place.assignment);
        member.close().await;
        log.forget_group("g").await.unwrap();
    }
    assert_ne!(assignments[0], assignments[1]);
}

/// As fast as they came, not a load a minute.
#[tokio::test]
async fn old_records_go_by_themselves_however_many_there_are() {
    let (folder, log) = new_log(builder()).await;
    publish(&log, numbers(TOPIC, 0..3_500)).await;
    log.close().await;
    let log = Embedded::builder().keep(Duration::ZERO).open(folder.path().join("log.db")).await.unwrap();
    let left = async || {
        ensure(&log, &[TOPIC]).await; // whatever is done in the log takes some of them along
        query::<i64>(folder.path(), "SELECT count(*) FROM record")
    };
    wait_until("the records are gone", left, |left| *left == 0).await;
}

/// Also when its position was forgotten: what it has handled comes again, and the inbox knows it.
#[tokio::test]
async fn a_group_without_a_position_starts_at_the_oldest_record() {
    let (_folder, log) = new_log(builder()).await;
    publish(&log, numbers(TOPIC, 0..100)).await;
    for again in 0..2 {
        let mut member = join(&log, "new", &[TOPIC]).await;
        let records = receive(member.as_mut(), 100).await;
        assert_eq!(sorted(&records), numbers_as_text(0..100), "time {again}");
        acknowledge(member.as_mut(), &records).await;
        member.close().await;
        assert!(log.forget_group("new").await.unwrap());
    }
}

/// The range that is missing is told exactly, and what is left is delivered.
#[tokio::test]
async fn a_group_whose_records_are_gone_goes_on_at_the_oldest_and_says_so() {
    let (folder, log) = new_log(builder().partitions(1)).await;
    publish(&log, numbers(TOPIC, 0..50)).await;
    let mut member = join(&log, "away", &[TOPIC]).await;
    let records = receive(member.as_mut(), 50).await;
    acknowledge(member.as_mut(), &records[..20]).await;
    member.close().await;
    // retention would not do this
    let connection = connect(folder.path());
    connection.execute("DELETE FROM record WHERE at & 0xffffffffff < 33", []).unwrap();

    let logged = LogCapture::listen();
    let mut member = join(&log, "away", &[TOPIC]).await;
    let left = receive(member.as_mut(), 17).await;
    assert_eq!(sorted(&left), numbers_as_text(33..50));
    acknowledge(member.as_mut(), &left).await;
    member.close().await;
    let mut later = join(&log, "later", &[TOPIC]).await;
    assert_eq!(receive(later.as_mut(), 17).await.len(), 17);
    later.close().await;
    let mut lines = logged.lines();
    lines.retain(|line| line.starts_with("away ") || line.starts_with("later "));
    assert_eq!(lines, [format!("away {TOPIC} 0 20 32")], "the new group has missed nothing");
}

/// Somebody else holds the lock for a while: everything waits, and nothing is lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_locked_file_is_waited_for() {
    let (folder, log) = new_log(builder()).await;
    let connection = connect(folder.path());
    connection.execute_batch("BEGIN IMMEDIATE").unwrap();
    let mut publisher = log.publisher().await.unwrap();
    let mut waiting = publisher.send(numbers(TOPIC, 0..3)).await.unwrap();
    let held = timeout(Duration::from_millis(100), &mut waiting).await;
    assert!(held.is_err(), "nothing is reported before it is committed");
    connection.execute_batch("ROLLBACK").unwrap();
    assert_eq!(waiting.await, vec![Report::Stored; 3]);
    let mut member = join(&log, "group", &[TOPIC]).await;
    assert_eq!(receive(member.as_mut(), 3).await.len(), 3);
    member.close().await;
}

/// What cannot be written is told with its reason, and nobody panics.
#[tokio::test]
async fn a_damaged_file_is_told() {
    let (folder, log) = new_log(builder()).await;
    let mut member = join(&log, "group", &[TOPIC]).await;
    publish(&log, numbers(TOPIC, 0..3)).await;
    assert_eq!(receive(member.as_mut(), 3).await.len(), 3);
    let partitions: Vec<_> = (0..4).map(|partition| (TOPIC.to_owned(), partition)).collect();
    member.hold(&partitions);
    publish(&log, numbers(TOPIC, 3..4)).await;
    connect(folder.path()).execute_batch("ALTER TABLE record RENAME TO lost").unwrap();
    let mut publisher = log.publisher().await.unwrap();
    let failed = reports(publisher.as_mut(), numbers(TOPIC, 4..5)).await;
    assert!(matches!(&failed[0], Report::Unknown(why) if why.contains("no such table")), "{failed:?}");
    member.hold(&[]);
    let error = timeout(STALL_LIMIT, member.next(1)).await.unwrap().unwrap_err();
    assert!(error.to_string().contains("group \"group\""), "{error}");
    connect(folder.path()).execute_batch("ALTER TABLE lost RENAME TO record").unwrap();
    assert_eq!(reports(publisher.as_mut(), numbers(TOPIC, 5..6)).await, [Report::Stored]);
    let next = async || timeout(STALL_LIMIT, member.next(1)).await.expect("a record or an error");
    let came = wait_until("the log is read again", next, Result::is_ok).await.unwrap();
    assert_eq!(texts(&came), ["000003"]);
    assert_eq!(texts(&receive(member.as_mut(), 1).await), ["000005"]);
    member.close().await;
}

/// A record that was damaged in the file comes as one that nobody can take for an event, so that it
/// can be set aside; what lies behind it comes too.
#[tokio::test]
async fn a_damaged_record_does_not_hold_up_its_partition() {
    let (folder, log) = new_log(builder().partitions(1)).await;
    publish(&log, numbers(TOPIC, 0..5)).await;
    let outside = connect(folder.path());
    let offset = "(at & 1099511627775)"; // the lower 40 bits
    let damage = [(1, "headers = x'ff00ff'"), (2, "headers = 'text'"), (3, "key = 7")];
    for (at, change) in damage {
        outside.execute(&format!("UPDATE record SET {change} WHERE {offset} = {at}"), []).unwrap();
    }
    let mut member = join(&log, "group", &[TOPIC]).await;
    let came = receive(member.as_mut(), 5).await;
    let read: Vec<_> = came.iter().map(|d| (d.place.offset, wire::decode(TOPIC, &d.record).err())).collect();
    let damaged = |at| (at, Some(wire::Malformed::Damaged));
    assert_eq!(read, [(0, None), damaged(1), damaged(2), damaged(3), (4, None)]);
    assert_eq!(came[1].record.headers, [(wire::DAMAGED.to_owned(), b"\xff\0\xff"[..].into())], "what is left of it");
    member.close().await;
}

/// The last statement before the commit fails: the records are not there, and were not reported.
#[tokio::test]
async fn a_report_is_given_for_what_is_committed_only() {
    let (folder, log) = new_log(builder()).await;
    let outside = connect(folder.path());
    let late = "CREATE TABLE late (id INTEGER PRIMARY KEY, other REFERENCES late DEFERRABLE INITIALLY DEFERRED)";
    outside.execute_batch(late).unwrap();
    let mut publisher = log.publisher().await.unwrap();
    // a statement fails; then the commit
    for (fault, says) in
        [("SELECT RAISE(ABORT, 'no space')", "no space"), ("INSERT INTO late (other) VALUES (-1)", "FOREIGN KEY")]
    {
        outside.execute_batch(&format!("CREATE TRIGGER fault BEFORE UPDATE ON partition BEGIN {fault}; END")).unwrap();
        let failed = reports(publisher.as_mut(), numbers(TOPIC, 0..2)).await;
        assert!(failed.iter().all(|r| matches!(r, Report::Unknown(why) if why.contains(says))), "{failed:?}");
        assert_eq!(query::<i64>(folder.path(), "SELECT count(*) FROM record"), 0);
        outside.execute_batch("DROP TRIGGER fault").unwrap();
    }
    assert_eq!(reports(publisher.as_mut(), numbers(TOPIC, 0..2)).await, [Report::Stored, Report::Stored]);
    assert_eq!(query::<i64>(folder.path(), "SELECT count(*) FROM record"), 2);
}

#[tokio::test]
async fn a_file_that_is_no_log_is_refused() {
    let folder = TempDir::new().unwrap();
    let refused = async |name: &str| Embedded::open(folder.path().join(name)).await.err().unwrap();
    std::fs::write(folder.path().join("text"), "no database at all, but long enough to be one".repeat(100)).unwrap();
    Connection::open(folder.path().join("service.db")).unwrap().execute_batch("CREATE TABLE t (a)").unwrap();
    assert!(!refused("text").await.transient);
    let error = refused("service.db").await;
    assert!(!error.transient && format!("{error}").contains("its own file"), "{error}");
    assert!(refused("no/such/folder").await.to_string().contains("no/such/folder"));
    let log = log(folder.path()).await;
    log.close().await;
    connect(folder.path()).pragma_update(None, "user_version", 77).unwrap();
    assert!(refused("log.db").await.to_string().contains("77"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(told) = told() else { return };
    let log = log(Path::new(&told[1])).await;
    ensure(&log, &[TOPIC]).await;
    match told[0].as_str() {
        "produce" => {
            let stored: i64 = query(Path::new(&told[1]), "SELECT count(*) FROM record");
            let mut publisher = log.publisher().await.unwrap();
            for batch in stored as usize / BATCH.. {
                assert_eq!(reports(publisher.as_mut(), numbered(batch)).await, vec![Report::Stored; BATCH]);
                say(batch + 1);
            }
        }
        "consume" => {
            let mut member = join(&log, "group", &[TOPIC]).await;
            loop {
                for one in member.next(64).await.unwrap() {
                    // the effect comes first: killed in between, it happens twice and never not at all
                    say(&texts(std::slice::from_ref(&one))[0]);
                    acknowledge(member.as_mut(), &[one]).await;
                }
            }
        }
        other => panic!("nobody is {other}"),
    }
}

/// Keys and payloads are what they were, by the file itself.
#[tokio::test]
async fn what_lies_in_the_file_is_the_wire_format() {
    let (folder, log) = new_log(builder()).await;
    let sent = envelope(TOPIC, "k", "{\"n\":9007199254740993}");
    publish(&log, vec![sent.clone()]).await;
    assert_eq!(query::<Vec<u8>>(folder.path(), "SELECT payload FROM record"), sent.payload.to_vec());
    assert_eq!(query::<Vec<u8>>(folder.path(), "SELECT key FROM record"), b"k");
    let mut member = join(&log, "group", &[TOPIC]).await;
    assert_eq!(opened(&receive(member.as_mut(), 1).await), [sent]);
    member.close().await;
}
