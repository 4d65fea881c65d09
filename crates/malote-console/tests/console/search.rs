//! Flows are found by searchable fields, until they are erased.

use crate::{
    browser::{Browser, console},
    shop::{Shop, envelope, saga},
};
use axum::Router;
use chrono::TimeDelta;
use malote::{
    Clock as _, SystemClock, Transport as _,
    inspect::{AuditInfo, Inspect as _, hidden_key},
    saga::{Status, Stored},
    topology::Topology,
};
use malote_console::{
    access::{Access, User},
    index::{Index, follow, follow_after_erasures},
    pages::{router, serve},
};
use malote_core::{Envelope, saga::INSTANCE};
use malote_sqlite::Embedded;
use malote_testkit::{
    conformance::transport::{ensure, publish},
    wait::wait_until,
};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

pub const SUPPORT: &str = "the-token-with-payloads";
pub const VIEWER: &str = "the-token-without-payloads";
const HOUR: Duration = Duration::from_secs(3600);
const FIELDS: [(&str, &str); 2] = [("shop", "customer_id"), ("shop", "customer.email")];

/// Opens an index file with the searchable fields, and returns a console's pages.
pub fn start(shop: &mut Shop, file: &str, secret: Option<&str>) -> Router {
    let users = User::read(&format!("ana payload,act,administer {SUPPORT}\nben view {VIEWER}")).unwrap();
    let mut access = Access::listed(users, None);
    if let Some(secret) = secret {
        access = access.with_secret(secret.repeat(32).parse().unwrap());
    }
    shop.index = Index::open(&shop.folder.path().join(file)).unwrap();
    shop.index.set_searchable(&FIELDS, &access, &shop.folder.path().join("key")).unwrap();
    router(console(vec![shop.service()], Some(shop.index.clone()), Topology::default(), access))
}

/// An event of the shop, a minute ago.
pub fn order(key: &str, payload: Value) -> Envelope {
    let (time, payload) = (SystemClock.now() - TimeDelta::minutes(1), payload.to_string().into());
    Envelope { key: key.into(), correlation_id: Some(key.into()), time, payload, ..envelope("shop") }
}

async fn search(pages: &Router, value: &str) -> Value {
    let mut client = Browser::new(pages);
    client.headers.push(("authorization", format!("Bearer {SUPPORT}")));
    let page = client.get(&format!("/api/v1/flows/search?value={value}")).await;
    assert_eq!(page.status, 200, "{}", page.text);
    serde_json::from_str(&page.text).unwrap()
}

async fn found(pages: &Router, value: &str) -> Vec<String> {
    let page = search(pages, value).await;
    let mut ids =
        Vec::from_iter(page["items"].as_array().unwrap().iter().map(|of| of["id"].as_str().unwrap().to_owned()));
    ids.sort();
    ids
}

async fn erase(shop: &Shop, key: &str) {
    shop.store.erase(&AuditInfo { actor: "ana".into(), reason: "request".into() }, key, false).await.unwrap();
}

fn assert_not_stored(shop: &Shop, file: &str, text: &str) {
    for suffix in ["", "-wal"] {
        let bytes = std::fs::read(shop.folder.path().join(format!("{file}{suffix}"))).unwrap();
        assert!(!String::from_utf8_lossy(&bytes).contains(text), "{file}{suffix} contains {text}");
    }
}

#[tokio::test]
async fn declared_fields_are_found_and_stored_only_as_hashes() {
    let mut shop = Shop::new().await;
    let pages = start(&mut shop, "index.db", None);
    shop.publish([
        order("a", json!({"customer_id": 4711, "customer": {"email": "maria@example.org"}})),
        order("b", json!({"lines": [{"customerId": "4711"}], "email": "maria@example.org"})),
        order("c", json!({"customer_id": [47110, 4711.0]})),
        Envelope { source: "till".into(), ..order("d", json!({"customer_id": 4711})) },
        Envelope { payload: "customer_id=4711".into(), ..order("e", Value::Null) },
    ])
    .await;
    assert_eq!(found(&pages, "4711").await, ["a", "b", "c"]);
    assert_eq!(found(&pages, "maria@example.org").await, ["a"]);
    assert_eq!(found(&pages, "471").await, [""; 0]);
    for (token, may_search) in [(SUPPORT, true), (VIEWER, false)] {
        let page = Browser::of(&pages, token).await.get("/audit").await.text;
        assert_eq!(page.contains("placeholder=\"ID, key or field value"), may_search);
    }
    assert_not_stored(&shop, "index.db", "maria");
    assert_not_stored(&shop, "index.db", &std::fs::read_to_string(shop.folder.path().join("key")).unwrap());

    // the next event gets the row number of the first
    shop.index.prune(SystemClock.now()).await.unwrap();
    shop.publish([order("f", json!({}))]).await;
    assert_eq!(found(&pages, "4711").await, [""; 0]);
}

#[tokio::test]
async fn a_search_reports_events_that_were_indexed_with_other_settings() {
    let mut shop = Shop::new().await;
    let without_fields = shop.index.clone();
    let pages = start(&mut shop, "index.db", None);
    assert!(search(&pages, "7").await["notes"].to_string().contains("has the field customer_id"));
    shop.publish([order("a", json!({"customer_id": 7}))]).await;
    for (secret, is_complete) in [(None, true), (Some("s"), false), (None, true)] {
        let page = search(&start(&mut shop, "index.db", secret), "7").await;
        assert_eq!(page["complete"], is_complete, "{page}");
        assert_eq!(page["notes"].to_string().contains("another secret"), !is_complete, "{page}");
    }
    shop.index = without_fields;
    shop.publish([order("b", json!({"customer_id": 7}))]).await;
    assert_eq!(found(&pages, "7").await, ["a"]);
    assert!(search(&pages, "7").await["notes"].to_string().contains("indexed without customer_id"));
}

#[tokio::test]
async fn an_erasure_applies_to_a_stopped_and_to_a_rebuilt_index() {
    let mut shop = Shop::new().await;
    let events = ["maria-1", "other"].map(|key| order(key, json!({"customer_id": 7})));
    let pages = start(&mut shop, "index.db", Some("s"));
    shop.publish(events.clone()).await;
    let preview = Browser::of(&pages, SUPPORT).await.get("/act?act=erase&service=shop&key=maria-1").await;
    assert!(preview.action().contains("erase"), "a key without failed messages can be erased");
    erase(&shop, "maria-1").await;
    for file in ["index.db", "rebuilt.db"] {
        let pages = start(&mut shop, file, Some("s"));
        search(&pages, "7").await;
        shop.publish(events.clone()).await;
        assert_not_stored(&shop, file, "maria");
        assert_eq!(found(&pages, "7").await, ["other"], "{file}");

        let time = SystemClock.now() + TimeDelta::minutes(1);
        shop.publish([Envelope { time, ..order("maria-1", json!({"customer_id": 7})) }]).await;
        assert_eq!(found(&pages, "7").await, ["maria-1", "other"], "{file}");
        assert_eq!(shop.index.flow("maria-1").await.unwrap().len(), 1);
    }
    erase(&shop, "7").await;
    assert_eq!(found(&pages, "7").await, ["maria-1"]);
    assert!(search(&pages, "7").await["notes"].to_string().contains("was erased"));
    assert_not_stored(&shop, "index.db", &hidden_key("7"));
    let with_new_key = start(&mut shop, "index.db", Some("t"));
    assert!(search(&with_new_key, "7").await["notes"].to_string().contains("was erased"));
}

#[tokio::test]
async fn a_saga_is_found_by_its_state_until_any_of_its_names_is_erased() {
    let id = Uuid::from_u128(1).to_string();
    for name in ["room-1", id.as_str(), format!("room-1 (saga {id})").as_str()] {
        let mut shop = Shop::new().await;
        shop.add_saga(&Stored { state: json!({"customer_id": 7}).to_string(), ..saga(1, Status::Running) }).await;
        let events =
            [order("seat-1", json!({})), order("room-1", json!({})), order("card-1", json!({"customer_id": 8}))]
                .map(|event| Envelope { headers: vec![(INSTANCE.into(), id.clone())], ..event });
        let pages = start(&mut shop, "index.db", None);
        shop.publish(events.clone()).await;
        assert_eq!(found(&pages, "7").await.len(), 1);
        erase(&shop, name).await;
        for file in ["index.db", "rebuilt.db"] {
            let pages = start(&mut shop, file, None);
            shop.publish(events.clone()).await;
            for value in ["7", "8"] {
                assert_eq!(found(&pages, value).await, [""; 0], "{name} in {file}");
            }
        }
    }
}

/// An event of the saga 1, so many minutes from now.
fn step(minutes: i64) -> Envelope {
    let headers = vec![(INSTANCE.into(), Uuid::from_u128(1).to_string())];
    Envelope { headers, time: SystemClock.now() + TimeDelta::minutes(minutes), ..order("room-1", json!({})) }
}

#[tokio::test]
async fn a_saga_is_found_by_its_later_states_while_it_has_any_event() {
    let mut shop = Shop::new().await;
    shop.add_saga(&saga(1, Status::Running)).await;
    let pages = start(&mut shop, "index.db", None);
    let reply = Envelope { source: "hotel".into(), ..step(60) };
    // the last change is the handling of the reply, which publishes nothing
    for (value, event) in [("6", Some(step(-30))), ("7", Some(step(-20))), ("8", Some(reply)), ("9", None)] {
        shop.file().execute("UPDATE malote_saga SET state = json_object('customer_id', ?1)", [value]).unwrap();
        shop.publish(event).await;
        assert_eq!(found(&pages, value).await.len(), 1, "{value}");
    }
    assert_eq!(shop.index.prune(SystemClock.now()).await.unwrap(), 2);
    assert_eq!(found(&pages, "7").await.len(), 1);
}

#[tokio::test]
async fn a_later_event_does_not_restore_an_erased_state() {
    for name in ["7", "room-1", Uuid::from_u128(1).to_string().as_str()] {
        let mut shop = Shop::new().await;
        shop.add_saga(&Stored { state: json!({"customer_id": 7}).to_string(), ..saga(1, Status::Running) }).await;
        let pages = start(&mut shop, "index.db", None);
        shop.publish([step(-30)]).await;
        assert_eq!(found(&pages, "7").await.len(), 1);
        erase(&shop, name).await;
        shop.index.prune(SystemClock.now()).await.unwrap();
        shop.publish([step(60)]).await;
        assert_eq!(found(&pages, "7").await, [""; 0], "{name}");
    }
}

#[tokio::test]
async fn long_numbers_are_found_exactly() {
    let mut shop = Shop::new().await;
    let pages = start(&mut shop, "index.db", None);
    let payload = r#"{"customer_id": [89550000000000000001, 0.12345678901234567890, 7.0]}"#;
    let plain = Envelope { payload: payload.into(), ..order("a", Value::Null) };
    shop.publish([plain, order("b", json!({"body": payload}))]).await;
    for value in ["89550000000000000001", "0.1234567890123456789", "7"] {
        assert_eq!(found(&pages, value).await, ["a", "b"], "{value}");
    }
    assert_eq!(found(&pages, "89550000000000000002").await, [""; 0]);
}

#[tokio::test]
async fn a_served_console_without_searchable_fields_applies_erasures() {
    let (mut shop, hour, stop) = (Shop::new().await, Duration::from_secs(3600), CancellationToken::new());
    let log = Embedded::builder().lease(hour).open(shop.folder.path().join("log.db")).await.unwrap();
    ensure(&log, &["things"]).await;
    publish(&log, vec![order("maria-1", json!({}))]).await;
    shop.publish([order("maria-1", json!({}))]).await;
    erase(&shop, "maria-1").await;

    let reads = follow_after_erasures(shop.index.clone(), Arc::new(log), vec!["things".into()], hour, stop.clone());
    let reads = tokio::spawn(reads);
    let served = console(vec![shop.service()], Some(shop.index.clone()), Topology::default(), Access::open());
    let serves = tokio::spawn(serve(TcpListener::bind("127.0.0.1:0").await.unwrap(), served, stop.clone()));
    let keys = async || Vec::from_iter(shop.index.latest(9).await.unwrap().into_iter().map(|event| event.key));
    wait_until("both events have lost their key", keys, |keys| *keys == ["(erased 1)"; 2]).await;
    stop.cancel();
    reads.await.unwrap();
    serves.await.unwrap().unwrap();

    search(&start(&mut shop, "index.db", None), "7").await;
    let file = rusqlite::Connection::open(shop.folder.path().join("index.db")).unwrap();
    let mut unkeyed = file.prepare("SELECT 1 FROM erasure WHERE key_hash = ?1").unwrap();
    assert!(!unkeyed.exists([hidden_key("maria-1").as_bytes()]).unwrap());
}

async fn open_log(shop: &Shop) -> Embedded {
    let log = Embedded::builder().lease(HOUR).partitions(1).open(shop.folder.path().join("log.db")).await.unwrap();
    ensure(&log, &["things"]).await;
    log
}

fn connect(shop: &Shop, file: &str) -> rusqlite::Connection {
    rusqlite::Connection::open(shop.folder.path().join(file)).unwrap()
}

/// Publishes orders of the customer 7, follows the log until the index has `total` events, and returns its group.
async fn index_orders(shop: &Shop, log: &Embedded, file: &str, keys: &[&str], total: usize) -> String {
    for key in keys {
        publish(log, vec![order(key, json!({"customer_id": 7}))]).await;
    }
    let (topics, stop) = (vec!["things".to_owned()], CancellationToken::new());
    let reads = tokio::spawn(follow(shop.index.clone(), Arc::new(log.clone()), topics.clone(), HOUR, stop.clone()));
    let indexed = async || shop.index.latest(9).await.unwrap().len();
    wait_until("the events are indexed", indexed, |count| *count == total).await;
    let group = Index::existing(&shop.folder.path().join(file)).unwrap().group().to_owned();
    let lagging = async || log.unread(&group, &topics).await.unwrap().unwrap().len();
    wait_until("they are acknowledged", lagging, |count| *count == 0).await;
    stop.cancel();
    reads.await.unwrap();
    group
}

#[tokio::test]
async fn a_search_reports_expired_records_until_their_events_would_be_pruned() {
    let mut shop = Shop::new().await;
    let log = open_log(&shop).await;
    let pages = start(&mut shop, "index.db", None);
    index_orders(&shop, &log, "index.db", &["a"], 1).await;
    assert_eq!(search(&pages, "7").await["notes"], json!([]));
    publish(&log, vec![order("lost", json!({"customer_id": 7}))]).await;
    connect(&shop, "log.db").execute_batch("UPDATE record SET written_at = 0").unwrap();
    log.retain().await.unwrap();
    for (file, total) in [("index.db", 2), ("rebuilt.db", 3)] {
        let pages = start(&mut shop, file, None);
        index_orders(&shop, &log, file, &["b"], total).await;
        assert!(
            search(&pages, "7").await["notes"].to_string().contains("Records of things may have expired"),
            "{file}"
        );
        connect(&shop, file).execute_batch("UPDATE gap SET found_at = 0").unwrap();
        index_orders(&shop, &log, file, &["c"], total + 1).await;
        assert_eq!(search(&pages, "7").await["notes"], json!([]), "{file}");
    }
}

#[tokio::test]
async fn only_an_index_that_lacks_acknowledged_events_reads_the_topics_again() {
    let mut shop = Shop::new().await;
    let log = open_log(&shop).await;
    let _pages = start(&mut shop, "index.db", None);
    let group = index_orders(&shop, &log, "index.db", &["a"], 1).await;
    let copy = shop.folder.path().join("copy.db");
    connect(&shop, "index.db").execute("VACUUM INTO ?1", [copy.to_str().unwrap()]).unwrap();
    // as after a run of 0.4.0, which saves no positions
    connect(&shop, "index.db").execute_batch("UPDATE position SET next = 0").unwrap();
    assert_eq!(index_orders(&shop, &log, "index.db", &["b"], 2).await, group);

    let pages = start(&mut shop, "copy.db", None);
    assert_ne!(index_orders(&shop, &log, "copy.db", &[], 2).await, group);
    assert_eq!(found(&pages, "7").await, ["a", "b"]);
}

#[tokio::test]
async fn a_search_reports_unpublished_events_once_they_are_overdue() {
    let mut shop = Shop::new().await;
    let pages = start(&mut shop, "index.db", None);
    let write = "INSERT INTO malote_outbox (type, key, payload, created_at) VALUES ('x.v1', 'a', '', ?1)";
    for (hours, is_overdue) in [(1, false), (-1, true)] {
        shop.file().execute(write, [(SystemClock.now() + TimeDelta::hours(hours)).timestamp_millis()]).unwrap();
        assert_eq!(search(&pages, "7").await["notes"].to_string().contains("shop has unpublished"), is_overdue);
    }
}

#[tokio::test]
async fn a_search_reports_an_unreadable_audit_log() {
    let mut shop = Shop::new().await;
    let pages = start(&mut shop, "index.db", None);
    shop.file().execute_batch("DROP TABLE malote_audit").unwrap();
    assert!(search(&pages, "7").await["notes"].to_string().contains("erasures and sagas of shop failed"));
    let flows = Browser::of(&pages, SUPPORT).await.get("/flows").await;
    assert!(flows.text.contains("until the audit log of shop is read"));
}
