//! The index finds what was published, by any id, and forgets what is old.

use malote::{Clock as _, SystemClock, Transport as _};
use malote_console::index::{Index, Published, follow};
use malote_core::{Causation, Envelope, Message, Report, Sealer};
use malote_sqlite::Embedded;
use malote_testkit::{
    conformance::transport::{ensure, numbers, publish},
    wait::wait_until,
};
use std::{path::Path, sync::Arc, time::Duration};
use test_support::log_capture::LogCapture;
use tokio_util::sync::CancellationToken;

const HOUR: Duration = Duration::from_secs(3600);

fn envelope(key: &str, cause: Causation) -> Envelope {
    let message = Message {
        kind: "thing.happened.v1".into(),
        topic: "things".into(),
        key: key.into(),
        content_type: "application/json".into(),
        payload: r#"{"card":"canary"}"#.into(),
    };
    Sealer { cause, ..Sealer::new("shop", Arc::new(SystemClock)) }.seal(message).unwrap()
}

fn published(offset: i64, envelope: &Envelope) -> Published {
    Published { envelope: envelope.clone(), partition: 0, offset }
}

/// Two conversations: two events of the first, under two keys.
async fn filled(folder: &Path) -> (Index, [Envelope; 3]) {
    let index = Index::open(&folder.join("index.db")).unwrap();
    let first = envelope("order-17", Causation::default());
    let then = envelope("parcel-1", Causation::of(&first));
    let other = envelope("order-18", Causation::default());
    let events = [published(0, &first), published(1, &then), published(2, &other), published(3, &first)];
    index.add(events.into()).await.unwrap();
    (index, [first, then, other])
}

#[tokio::test]
async fn a_flow_is_found_by_any_of_its_names() {
    let folder = tempfile::tempdir().unwrap();
    let (index, [first, then, other]) = filled(folder.path()).await;
    for name in ["order-17".into(), "parcel-1".into(), first.id.to_string(), then.id.to_string()] {
        let flow = index.flow(&name).await.unwrap();
        assert_eq!(flow.iter().map(|event| event.id).collect::<Vec<_>>(), [first.id, then.id], "{name}");
        assert_eq!(flow[1].causation, Some(first.id));
    }
    assert_eq!(index.flow("order-18").await.unwrap()[0].id, other.id);
    assert_eq!(index.names("order-1", 9).await.unwrap(), ["order-17", "order-18"]);
    assert_eq!(index.names("order-17", 9).await.unwrap(), ["order-17"]);
    assert_eq!(index.names("order-19", 9).await.unwrap(), [""; 0]);
    assert_eq!(index.latest(1).await.unwrap()[0].id, other.id, "what is sent again is not new");
    let counted: u64 =
        index.rate(first.time - chrono::TimeDelta::minutes(2)).await.unwrap().iter().map(|(_, n)| n).sum();
    assert_eq!(counted, 3);
}

#[tokio::test]
async fn an_index_without_a_tally_gets_one_that_follows_its_events() {
    let folder = tempfile::tempdir().unwrap();
    let (_, [first, ..]) = filled(folder.path()).await;
    let earlier = rusqlite::Connection::open(folder.path().join("index.db")).unwrap();
    earlier.execute_batch("DROP TRIGGER tally_added; DROP TRIGGER tally_pruned; DROP TABLE tally").unwrap();
    let has_tally = || earlier.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'tally'").unwrap().exists([]).unwrap();
    let old = Index::existing(&folder.path().join("index.db")).unwrap();
    assert!(!has_tally(), "looking migrates nothing");
    assert_eq!(old.types(first.time).await.unwrap(), [("shop".into(), first.kind.clone(), 3)]);
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    assert!(has_tally());
    let since = first.time - chrono::TimeDelta::minutes(2);
    index.add(vec![published(4, &envelope("order-19", Causation::default()))]).await.unwrap();
    assert_eq!(index.types(since).await.unwrap(), [("shop".into(), first.kind, 4)]);
    index.prune(SystemClock.now() + chrono::TimeDelta::hours(1)).await.unwrap();
    assert_eq!(index.types(since).await.unwrap(), []);
}

#[tokio::test]
async fn counts_begin_in_the_middle_of_a_minute() {
    let folder = tempfile::tempdir().unwrap();
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    let at = |second| chrono::DateTime::from_timestamp(second, 0).unwrap();
    let events = [89, 90, 120].map(|n| published(n, &Envelope { time: at(n), ..envelope("a", Causation::default()) }));
    index.add(events.into()).await.unwrap();
    assert_eq!(index.rate(at(90)).await.unwrap(), [(1, 1), (2, 1)]);
    assert_eq!(index.types(at(90)).await.unwrap()[0].2, 2);
}

/// After a break, the index reads one topic after the other.
#[tokio::test]
async fn a_flow_began_with_its_first_event_in_whatever_order_they_are_read() {
    let folder = tempfile::tempdir().unwrap();
    let (index, first) =
        (Index::open(&folder.path().join("index.db")).unwrap(), envelope("order-17", Causation::default()));
    let mut then = envelope("order-17", Causation::of(&first));
    then.kind = "thing.ended.v1".into();
    index.add(vec![published(0, &then), published(1, &first)]).await.unwrap();
    let (flows, has_more) = index.flows(9).await.unwrap();
    let flows: Vec<_> = flows.iter().map(|of| (&*of.name, &*of.began_with, &*of.latest.kind)).collect();
    assert_eq!((flows, has_more), (vec![("order-17", "thing.happened.v1", "thing.ended.v1")], false));
}

#[tokio::test]
async fn no_payload_is_kept_and_what_is_old_goes() {
    let folder = tempfile::tempdir().unwrap();
    let (index, [first, ..]) = filled(folder.path()).await;
    assert_eq!(index.prune(first.time - chrono::TimeDelta::hours(1)).await.unwrap(), 0);
    assert_eq!(index.prune(SystemClock.now() + chrono::TimeDelta::hours(1)).await.unwrap(), 3);
    assert!(index.flow("order-17").await.unwrap().is_empty());
    drop(index);
    for file in folder.path().read_dir().unwrap() {
        let bytes = std::fs::read(file.unwrap().path()).unwrap();
        assert!(!bytes.windows(6).any(|six| six == b"canary"));
    }
}

#[test]
fn a_file_of_something_else_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let (text, database) = (folder.path().join("text"), folder.path().join("other.db"));
    std::fs::write(&text, "a text, and no database").unwrap();
    rusqlite::Connection::open(&database).unwrap().execute_batch("CREATE TABLE mine (x)").unwrap();
    assert!(Index::open(&text).is_err());
    assert!(Index::open(&database).err().unwrap().to_string().contains("unsupported index format"));
    assert!(Index::existing(&folder.path().join("nowhere")).is_err());
    assert!(!folder.path().join("nowhere").exists());
}

/// Also what came while nobody read, and each event once.
#[tokio::test]
async fn the_topics_are_followed() {
    let folder = tempfile::tempdir().unwrap();
    let log = Arc::new(Embedded::builder().lease(HOUR).open(folder.path().join("log.db")).await.unwrap());
    log.ensure(&["things".into()]).await.unwrap();
    let mut publisher = log.publisher().await.unwrap();
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    for round in 1..=2 {
        let events: Vec<_> = (0..50).map(|n| envelope(&format!("key-{round}-{n}"), Causation::default())).collect();
        let reports = publisher.send(events).await.unwrap().await;
        assert!(reports.iter().all(|report| *report == Report::Stored));
        let stop = CancellationToken::new();
        let reads = follow(index.clone(), log.clone(), vec!["things".into()], HOUR, stop.clone());
        let reads = tokio::spawn(reads);
        let indexed = async || index.latest(1_000).await.unwrap().len();
        wait_until("all events are in the index", indexed, |count| *count == round * 50).await;
        stop.cancel();
        reads.await.unwrap();
    }
    assert_eq!(index.latest(1_000).await.unwrap().len(), 100);
}

#[tokio::test]
async fn an_index_reports_what_expired_unread_and_continues() {
    let (folder, capture) = (tempfile::tempdir().unwrap(), LogCapture::listen());
    let (log_file, index_file) = (folder.path().join("log.db"), folder.path().join("index.db"));
    let execute = |file: &Path, sql: &str| rusqlite::Connection::open(file).unwrap().execute_batch(sql).unwrap();
    let log = Embedded::builder().lease(HOUR).partitions(1).open(log_file.clone()).await.unwrap();
    ensure(&log, &["things"]).await;
    for round in 1..=3 {
        publish(&log, numbers("things", 0..7)).await;
        execute(&log_file, "UPDATE record SET written_at = 0");
        log.retain().await.unwrap();
        publish(&log, (0..3).map(|_| envelope("a", Causation::default())).collect()).await;
        if round == 3 {
            // as release 0.4.0 left it
            execute(&index_file, "DROP TABLE position");
        }
        let (index, stop) = (Index::open(&index_file).unwrap(), CancellationToken::new());
        let reads = follow(index.clone(), Arc::new(log.clone()), vec!["things".into()], HOUR, stop.clone());
        let reads = tokio::spawn(reads);
        let indexed = async || index.latest(1_000).await.unwrap().len();
        wait_until("the remaining events are in the index", indexed, |count| *count >= round * 3).await;
        stop.cancel();
        reads.await.unwrap();
        let lines = capture.lines();
        let missed = Vec::from_iter(lines.iter().filter_map(|line| line.strip_prefix(index.group())));
        assert_eq!(missed, [" things 0 10 16", " things 0 20 26"][..round - 1]);
    }
}
