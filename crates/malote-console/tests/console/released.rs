//! The index that a released version left is read whole by this one, and goes on.
//!
//! The dumps are in `crates/malote/tests/released`, whose README says how they are made.

#[path = "../../../malote/tests/released/dump.rs"]
mod dump;
mod reconciliation;
#[path = "../../../malote/tests/released/schema.rs"]
#[expect(dead_code, reason = "only the runtime's tests share a schema")]
mod schema;
mod search;

use chrono::{DateTime, TimeDelta, Utc};
use malote_console::index::{Index, Published};
use malote_core::{Envelope, TraceContext, saga};
use rusqlite::Connection;
use std::{
    fs,
    path::{Path, PathBuf},
};
use uuid::Uuid;

const SAGA: Uuid = Uuid::from_u128(0x5a6a);
const TRACE: &str = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

fn releases() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../malote/tests/released")
}

/// A dump of a release.
fn read(release: &str, file: &str) -> String {
    schema::read(&releases().join(release), file)
}

fn restore_index(dump: &str, path: &Path) -> Connection {
    let file = Connection::open(path).unwrap();
    file.pragma_update(None, "journal_mode", "WAL").unwrap();
    file.execute_batch(dump).unwrap();
    file
}

fn at(seconds: i64) -> DateTime<Utc> {
    DateTime::from_timestamp(1_798_000_020 + seconds, 0).unwrap()
}

fn envelope(n: i64, source: &str, kind: &str, key: &str) -> Envelope {
    Envelope {
        id: Uuid::from_u128(n as u128),
        kind: kind.into(),
        topic: "orders".into(),
        key: key.into(),
        source: source.into(),
        time: at(n * 25),
        content_type: "application/json".into(),
        correlation_id: None,
        causation_id: None,
        trace: None,
        hop: None,
        sequence: None,
        headers: Vec::new(),
        payload: "{}".into(),
    }
}

/// A flow of three events with every attribute that is indexed, then an event with the first one's id from another source.
fn events() -> Vec<Published> {
    let of_flow = |envelope: Envelope, cause: Option<u128>| Envelope {
        correlation_id: Some("conversation-1".into()),
        causation_id: cause.map(Uuid::from_u128),
        trace: Some(TraceContext { parent: TRACE.into(), state: None }),
        sequence: Some(envelope.id.as_u128() as i64 + 10),
        ..envelope
    };
    let headers = vec![(saga::INSTANCE.into(), SAGA.to_string()), (saga::OPERATION.into(), format!("{SAGA}:do:1:pay"))];
    let all = [
        of_flow(envelope(1, "shop", "order.placed.v1", "order-17"), None),
        of_flow(Envelope { headers: headers.clone(), ..envelope(2, "shop", "order.pay.v1", "order-17") }, Some(1)),
        of_flow(Envelope { headers, ..envelope(3, "till", "order.paid.v1", "receipt-4") }, Some(2)),
        Envelope { time: at(100), ..envelope(1, "kiosk", "order.placed.v1", "order-18") },
    ];
    all.into_iter().zip(0..).map(|(envelope, offset)| Published { envelope, partition: 2, offset }).collect()
}

/// The numbers by which every release knows the file.
fn identity(file: &Connection) -> [i32; 2] {
    ["application_id", "user_version"].map(|name| file.pragma_query_value(None, name, |row| row.get(0)).unwrap())
}

async fn assert_whole(index: &Index) {
    for name in ["order-17", "receipt-4", "conversation-1", &SAGA.to_string(), &Uuid::from_u128(3).to_string()] {
        let flow = index.flow(name).await.unwrap();
        assert_eq!(flow.len(), 3, "{name}");
        for (found, Published { envelope, partition, offset }) in flow.into_iter().zip(events()) {
            assert_eq!(found.saga, (offset > 0).then_some(SAGA));
            assert_eq!(
                (found.id, found.source, found.kind, found.topic, found.key, found.at),
                (envelope.id, envelope.source, envelope.kind, envelope.topic, envelope.key, envelope.time)
            );
            assert_eq!(
                (found.place, found.sequence, found.correlation, found.causation),
                (Some((partition, offset)), envelope.sequence, envelope.correlation_id, envelope.causation_id)
            );
            assert_eq!(found.trace.as_deref(), Some(TRACE));
        }
    }
    let (flows, _) = index.flows(9).await.unwrap();
    assert_eq!(flows.iter().map(|flow| &*flow.name).collect::<Vec<_>>(), ["order-18", "order-17"]);
    assert_eq!(events_by_minute(index).await, [2, 2]);
}

async fn events_by_minute(index: &Index) -> Vec<u64> {
    index.rate(at(0) - TimeDelta::hours(1)).await.unwrap().into_iter().map(|(_, events)| events).collect()
}

#[tokio::test]
async fn the_index_of_each_release_is_read_and_goes_on() {
    let releases = releases().read_dir().unwrap();
    // 0.1.0 had no console
    let dumps: Vec<_> = releases.map(|of| of.unwrap().path().join("index.sql")).filter(|dump| dump.exists()).collect();
    assert!(!dumps.is_empty());
    for dump in dumps {
        println!("{}", dump.display());
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("index.db");
        let file = restore_index(&fs::read_to_string(dump).unwrap(), &path);
        let group: String = file.query_row("SELECT consumer_group FROM reader", [], |row| row.get(0)).unwrap();
        let released = identity(&file);

        assert_whole(&Index::existing(&path).unwrap()).await;
        let index = Index::open(&path).unwrap();
        assert_eq!(index.group(), group, "it reads on where the release stopped");
        assert_eq!(identity(&file), released, "the release can still open it");
        index.add(events()).await.unwrap();
        assert_whole(&index).await;

        let envelope = envelope(5, "shop", "order.placed.v1", "order-19");
        index.add(vec![Published { envelope, partition: 0, offset: 0 }]).await.unwrap();
        assert_eq!(index.prune(at(60)).await.unwrap(), 2);
        assert_eq!(events_by_minute(&index).await, [2, 1]);
    }
}
