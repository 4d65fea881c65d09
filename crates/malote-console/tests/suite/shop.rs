//! A shop's database and index, filled with what a test needs to see.

use crate::browser::{Browser, service};
use axum::Router;
use malote::{
    Clock as _, EventType, SystemClock,
    inspect::{Act, Filter, Inspect as _},
    saga::{Direction, Status, Stored},
    topology::{Flow, Reaction, Route, ServiceFlow},
};
use malote_console::{
    access::Access,
    facts::Service,
    index::{Index, Published},
    pages::{Console, router},
};
use malote_core::{
    Cause, Class, DeadLetter, Envelope, FailureRecord, GivenUpBy, History, Message, Sealer, Store as _,
    saga::SagaStore as _, wire,
};
use malote_sqlite::Sqlite;
use std::{path::Path, sync::Arc, time::Duration};
use uuid::Uuid;

pub fn sealer() -> Sealer {
    Sealer::new("shop", Arc::new(SystemClock))
}

pub fn envelope(text: &str) -> Envelope {
    let message = Message {
        kind: text.into(),
        topic: "things".into(),
        key: text.into(),
        content_type: "application/json".into(),
        payload: serde_json::json!({"card": "canary", "note": text}).to_string().into(),
    };
    Sealer { source: text.into(), cause: Cause::default(), ..sealer() }.seal(message).unwrap()
}

pub fn letter(envelope: &Envelope, text: &str) -> DeadLetter {
    let reason = format!("{text} postgres://app:canary@db/ledger");
    let mut history = History::default();
    history.push(FailureRecord::failed(SystemClock.now(), 1, Class::Final, &reason));
    DeadLetter {
        by: GivenUpBy::Consumer("shop".into()),
        what: envelope.id.to_string(),
        admission: None,
        kind: Some(text.into()),
        topic: envelope.topic.clone(),
        key: Some(text.into()),
        partition: None,
        offset: None,
        class: Class::Final,
        reason,
        attempts: 1,
        history,
        correlation_id: Some(text.into()),
        trace: None,
        record: wire::encode(envelope),
    }
}

pub async fn open(folder: &Path) -> Sqlite {
    let store = Sqlite::open(folder.join("shop.db").to_str().unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    store
}

/// A shop in which everything has a hostile name: events twice given up and once discarded, stuck sagas, and the map.
pub async fn shop(folder: &Path, texts: &[String], access: Access) -> Router {
    let store = open(folder).await;
    let index = Index::open(&folder.join("index.db")).unwrap();
    for last in [false, true] {
        let mut tx = store.begin(sealer()).await.unwrap();
        let mut published = Vec::new();
        for (offset, text) in texts.iter().enumerate() {
            let envelope = envelope(text);
            store.set_aside(&mut tx, &letter(&envelope, text)).await.unwrap();
            published.push(Published { envelope, partition: i32::from(last), offset: offset as i64 });
        }
        tx.commit().await.unwrap();
        index.add(published).await.unwrap();
        for text in texts.iter().filter(|_| !last) {
            let act = Act { actor: text.clone(), reason: text.clone() };
            let filter = Filter { key: Some(text.clone()), ..Filter::default() };
            store.discard(&act, &filter, false).await.unwrap();
        }
    }
    let file = rusqlite::Connection::open(folder.join("shop.db")).unwrap();
    file.busy_timeout(Duration::from_secs(60)).unwrap();
    let late =
        "INSERT INTO malote_flow (consumer, type, key, event_id, begun_at, due_at) VALUES ('shop', ?1, ?1, ?2, 1, 2)";
    for text in texts {
        file.execute(late, [text, &Uuid::nil().to_string()]).unwrap();
    }
    for (text, n) in texts.iter().zip(1..) {
        begin(&store, &Stored { definition: text.clone(), reason: Some(text.clone()), ..saga(n, Status::Stuck) }).await;
    }
    let flow = Flow { services: texts.iter().flat_map(|text| sends(text, text, &format!("{text} too"))).collect() };
    let away =
        || Box::pin(async { Err("postgres://app:canary@db/x <b>".to_owned()) }) as malote_core::BoxFuture<'static, _>;
    let services = vec![service("shop", Arc::new(store)), Service::new("<i>away</i>", Box::new(away))];
    router(Console::new(services, Some(index), flow, access))
}

/// A service that emits a type, and one that handles it.
pub fn sends(from: &str, kind: &str, to: &str) -> [ServiceFlow; 2] {
    let event = EventType { name: kind.into(), topic: "things".into() };
    let routes = vec![Route { consumes: event.clone(), by: Reaction::Handler, emits: Vec::new() }];
    [
        ServiceFlow { name: from.into(), emits: vec![event], ..ServiceFlow::default() },
        ServiceFlow { name: to.into(), routes, ..ServiceFlow::default() },
    ]
}

pub fn saga(n: u128, status: Status) -> Stored {
    Stored {
        id: Uuid::from_u128(n),
        definition: "purchase".into(),
        version: 1,
        state: "{}".into(),
        status,
        heading: Direction::Do,
        on_request: false,
        reason: None,
        legs: Vec::new(),
        entries: 0,
        revision: 0,
    }
}

pub async fn begin(store: &Sqlite, saga: &Stored) {
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(store.insert_saga(&mut tx, saga, &[]).await.unwrap());
    tx.commit().await.unwrap();
}

pub async fn indexed(folder: &Path, envelopes: impl IntoIterator<Item = Envelope>) -> Option<Index> {
    let index = Index::open(&folder.join("index.db")).unwrap();
    let published =
        envelopes.into_iter().zip(0..).map(|(envelope, offset)| Published { envelope, partition: 0, offset });
    index.add(published.collect()).await.unwrap();
    Some(index)
}

/// Two payments from the till, of which the shop gave up the first, and a hundred later flows.
pub async fn busy_shop(folder: &Path) -> Browser {
    let paid = |key| Envelope { kind: "paid".into(), source: "till".into(), ..envelope(key) };
    let (store, lost) = (open(folder).await, paid("lost"));
    let mut tx = store.begin(sealer()).await.unwrap();
    store.set_aside(&mut tx, &DeadLetter { kind: Some("paid".into()), ..letter(&lost, "lost") }).await.unwrap();
    tx.commit().await.unwrap();
    let later = (0..100).map(|n| envelope(&format!("later-{n}")));
    let index = indexed(folder, [lost, paid("fine")].into_iter().chain(later)).await;
    let [_, mail] = sends("till", "paid", "mail");
    let flow = Flow { services: sends("till", "paid", "shop").into_iter().chain([mail]).collect() };
    Browser::new(&router(Console::new(vec![service("shop", Arc::new(store))], index, flow, Access::open())))
}
