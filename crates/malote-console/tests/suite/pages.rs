//! Whatever a page shows that comes from outside is text: it runs nothing, and nothing of a password or a masked field is in
//! it. The pages are read by the HTML standard's rules, which is what a browser does before it runs anything; so this holds
//! in all of them, and needs none.

use crate::browser::{Browser, Element, service};
use axum::{Router, http::header};
use futures::{StreamExt as _, stream};
use malote::{
    Clock as _, EventType, SystemClock,
    inspect::{Act, Filter, Inspect as _, hidden_key},
    saga::{Direction, Status, Stored},
    topology::{Flow, Reaction, Route, ServiceFlow},
};
use malote_console::{
    access::{Access, User},
    facts::Service,
    index::{Index, Published},
    pages::{Console, listen, router},
};
use malote_core::{
    Cause, Class, DeadLetter, Envelope, FailureRecord, GivenUpBy, History, LeaseOutcome, Message, ParkingStore as _,
    ProcessId, Sealer, Store as _, Transaction as _, saga::SagaStore as _, wire,
};
use malote_sqlite::Sqlite;
use std::{
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use uuid::Uuid;

/// What ends the place in which a text stands, and what would run then.
const ENDS: [&str; 20] = [
    "",
    "\">",
    "'>",
    "\" ",
    "' ",
    "-->",
    "]]>",
    "</title>",
    "</textarea>",
    "</script>",
    "</style>",
    "</code></pre>",
    "</svg>",
    "</p></main>",
    "\u{1}<",
    "\u{202e}\"",
    "&quot;>",
    "\n>",
    "%22%3E",
    "`>",
];
const RUNS: [&str; 10] = [
    "<script>alert(1)</script>",
    "<img src=x onerror=alert(1)>",
    "<svg/onload=alert(1)>",
    "onmouseover=alert(1) autofocus onfocus=alert(1) x=",
    "<iframe srcdoc='<script>alert(1)</script>'>",
    "javascript:alert(1)//",
    "<a href=javascript:alert(1)>here</a>",
    "<form action=//evil.example><button formaction=javascript:alert(1)>",
    "<base href=//evil.example><link rel=stylesheet href=//evil.example>",
    "<meta http-equiv=refresh content='0;url=javascript:alert(1)'>{{7*7}}${7*7}\u{1b}[2J\u{7}",
];

/// Elements and attributes that the pages are made of.
const ELEMENTS: &str = "a article body button circle code dd details div dl dt footer form h1 h2 h3 head header html input kbd \
                        label li line link main meta nav ol option p path pre rect script section select small span strong summary svg \
                        table tbody td text textarea th thead time title tr ul";
const ATTRIBUTES: &str = "action aria-current aria-hidden aria-label autocomplete autofocus charset class content cx cy d \
                          datetime defer for height href id lang maxlength method name placeholder preserveaspectratio r \
                          rel required role rows scope spellcheck src tabindex title type value viewbox width x x1 x2 y y1 \
                          y2 pathlength rx selected stroke-dasharray";

pub fn hostile() -> impl Iterator<Item = String> {
    ENDS.iter().flat_map(|ends| RUNS.iter().map(move |runs| format!("{ends}{runs}")))
}

fn sealer() -> Sealer {
    Sealer::new("shop", Arc::new(SystemClock))
}

fn envelope(text: &str) -> Envelope {
    let message = Message {
        kind: text.into(),
        topic: "things".into(),
        key: text.into(),
        content_type: "application/json".into(),
        payload: serde_json::json!({"card": "canary", "note": text}).to_string().into(),
    };
    Sealer { source: text.into(), cause: Cause::default(), ..sealer() }.seal(message).unwrap()
}

fn letter(envelope: &Envelope, text: &str) -> DeadLetter {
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

async fn open(folder: &Path) -> Sqlite {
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
fn sends(from: &str, kind: &str, to: &str) -> [ServiceFlow; 2] {
    let event = EventType { name: kind.into(), topic: "things".into() };
    let routes = vec![Route { consumes: event.clone(), by: Reaction::Handler, emits: Vec::new() }];
    [
        ServiceFlow { name: from.into(), emits: vec![event], ..ServiceFlow::default() },
        ServiceFlow { name: to.into(), routes, ..ServiceFlow::default() },
    ]
}

fn is_harmless((name, attributes): &Element) -> bool {
    let is_one_of = |names: &str, name: &str| names.split_whitespace().any(|known| known == name);
    let stays = |value: &str| value.starts_with('#') || (value.starts_with('/') && !value.starts_with("//"));
    let leads = ["href", "src", "action"].iter().filter_map(|name| attributes.get(*name));
    is_one_of(ELEMENTS, name)
        && attributes.keys().all(|name| is_one_of(ATTRIBUTES, name))
        && leads.into_iter().all(|value| stays(value))
        && (name != "script" || attributes["src"] == "/console.js")
}

async fn is_text(browser: &Browser, path: &str) {
    let page = browser.get(path).await;
    if ["/flow?", "/payload?", "/audit?", "/act?"].iter().any(|start| path.starts_with(start)) {
        assert_eq!(page.status, 200, "{path}");
    }
    let policy = page.headers[header::CONTENT_SECURITY_POLICY].to_str().unwrap();
    assert!(policy.contains("default-src 'none'") && !policy.contains("unsafe"), "{path}: {policy}");
    let elements = page.elements();
    assert!(elements.iter().any(|(name, _)| name == "main"), "{path}: {}", page.text);
    assert!(!page.text.contains("canary"), "{path} shows a password or a masked field: {}", page.text);
    assert!(!page.text.chars().any(|c| c == '\u{202e}' || (c.is_control() && c != '\n')), "{path}: {:?}", page.text);
    for element in &elements {
        assert!(is_harmless(element), "{path}: {element:?}");
    }
}

#[tokio::test]
async fn whatever_comes_from_outside_is_text() {
    let folder = tempfile::tempdir().unwrap();
    let (access, token) = Access::inviting("<b>ana</b>");
    let texts: Vec<String> = hostile().collect();
    assert_eq!(texts.len(), 200);
    let pages = shop(folder.path(), &texts, access).await;
    let browser = Browser::of(&pages, &token).await;
    let mut paths: Vec<String> =
        ["/", "/flows", "/failures", "/relays", "/sagas?most=500", "/map", "/audit", "/nowhere"]
            .map(str::to_owned)
            .into();
    for (n, text) in texts.iter().enumerate() {
        let path = |path: &str, name: &str| format!("{path}?{}", serde_urlencoded::to_string([(name, text)]).unwrap());
        paths.extend([path("/flow", "id"), path("/payload", "id"), path("/audit", "key"), path("/login", "back")]);
        paths.extend([path("/audit", "text"), path("/flows", "type")].into_iter().filter(|_| n % 10 == 0));
        paths.extend([path("/sagas", "state"), format!("/flow?id={}", Uuid::from_u128(n as u128 + 1))]);
        // the letters of the first round are gone
        let letter = texts.len() + n + 1;
        paths.extend([path("/flows", "q") + "x", format!("/act?act=redrive&service=shop&letter={letter}")]);
    }
    // most of their time is the store's
    stream::iter(&paths).for_each_concurrent(8, |path| is_text(&browser, path)).await;
    let failures = browser.get("/failures").await.text;
    assert!(failures.contains("&lt;script&gt;alert(1)&lt;/script&gt;"), "{failures}");
    let payload = paths.iter().find(|path| path.starts_with("/payload")).unwrap();
    let payload = browser.get(payload).await.text;
    assert!(payload.contains("alert(1)") && payload.contains("•••"), "{payload}");
}

fn saga(n: u128, status: Status) -> Stored {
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

async fn begin(store: &Sqlite, saga: &Stored) {
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(store.insert_saga(&mut tx, saga, &[]).await.unwrap());
    tx.commit().await.unwrap();
}

/// The event that began the flow knows of no saga yet.
#[tokio::test]
async fn a_flow_shows_that_its_saga_is_stuck() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(folder.path()).await;
    let stuck = saga(1, Status::Stuck);
    begin(&store, &stuck).await;
    let first = envelope("order-17");
    let mut then = envelope("order-17");
    then.headers.push((malote_core::saga::INSTANCE.into(), stuck.id.to_string()));
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    let published = [first, then].into_iter().zip(0..);
    index
        .add(published.map(|(envelope, offset)| Published { envelope, partition: 0, offset }).collect())
        .await
        .unwrap();
    let shop = vec![service("shop", Arc::new(store))];
    let pages = router(Console::new(shop, Some(index), Flow::default(), Access::open()));
    let page = Browser::new(&pages).get("/flows").await.text;
    assert!(page.contains("order-17") && page.contains("needs a person"), "{page}");
}

#[tokio::test]
async fn a_flow_shows_who_acted_on_it_and_no_other_act() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(folder.path()).await;
    let envelope = Envelope { correlation_id: Some("order-17".into()), ..envelope("1234") };
    for (reason, target) in [
        ("of its key", hidden_key("1234")),
        ("of its event", format!("parked messages, event {}", envelope.id)),
        ("of another", "dead letter 1 (consumer shop, 12340000-0000-7000-8000-000000000000)".to_owned()),
    ] {
        store.note(&Act { actor: "ana".into(), reason: reason.into() }, "retry", &target, "due now").await.unwrap();
    }
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    index.add(vec![Published { envelope, partition: 0, offset: 0 }]).await.unwrap();
    let shop = vec![service("shop", Arc::new(store))];
    let pages = router(Console::new(shop, Some(index), Flow::default(), Access::open()));
    let page = Browser::new(&pages).get("/flow?id=1234").await.text;
    let shows = ["of its key", "of its event", "of another"].map(|reason| page.contains(reason));
    assert_eq!(shows, [true, true, false], "{page}");
}

/// One that leaves its outbox to a relay elsewhere says itself that it runs.
#[tokio::test]
async fn a_flow_shows_that_it_waits_for_a_service_that_does_not_run() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(folder.path()).await;
    let taken = store.take_lease("shop", ProcessId(Uuid::now_v7()), Duration::from_secs(60)).await.unwrap();
    let LeaseOutcome::Mine { lease, .. } = taken else { panic!("{taken:?}") };
    let envelope = envelope("order-17");
    let consumes = EventType { name: envelope.kind.clone(), topic: envelope.topic.clone() };
    let routes = vec![Route { consumes, by: Reaction::Handler, emits: Vec::new() }];
    let flow = Flow { services: vec![ServiceFlow { name: "shop".into(), routes, ..ServiceFlow::default() }] };
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    index.add(vec![Published { envelope, partition: 0, offset: 0 }]).await.unwrap();
    let shop = vec![service("shop", Arc::new(store.clone()))];
    let browser = Browser::new(&router(Console::new(shop, Some(index), flow, Access::open())));
    let waits = async || browser.get("/flows").await.text.contains("waits for shop");
    assert!(!waits().await, "it runs");
    store.release_lease(&lease).await.unwrap();
    assert!(waits().await);
    store.note_release("shop", &["order-17".into()]).await.unwrap();
    assert!(!waits().await, "it runs without a relay");
}

/// Some services pass on what another has answered them.
#[tokio::test]
async fn a_flow_shows_why_something_was_refused_without_masked_fields() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(folder.path()).await;
    let reason = serde_json::json!({"why": "expired", "card": "canary"}).to_string();
    let payload = serde_json::json!({ "reason": reason }).to_string().into();
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.append(vec![Envelope { source: "shop".into(), payload, ..envelope("order-17") }]).await.unwrap();
    tx.commit().await.unwrap();
    let (access, token) = Access::inviting("ana");
    let pages = router(Console::new(vec![service("shop", Arc::new(store))], None, Flow::default(), access));
    let page = Browser::of(&pages, &token).await.get("/flow?id=order-17").await.text;
    assert!(page.contains("expired") && !page.contains("canary"), "{page}");
}

/// However many flows there are that may wait for it.
#[tokio::test]
async fn a_silent_service_is_not_waited_for_once_more_for_each_flow() {
    let folder = tempfile::tempdir().unwrap();
    let index = Index::open(&folder.path().join("index.db")).unwrap();
    let published = (0..20).map(|n| Published { envelope: envelope(&format!("order-{n}")), partition: 0, offset: n });
    index.add(published.collect()).await.unwrap();
    let asked = Arc::new(AtomicUsize::new(0));
    let counts = asked.clone();
    let never = move || {
        counts.fetch_add(1, Ordering::Relaxed);
        Box::pin(std::future::pending()) as malote_core::BoxFuture<'static, _>
    };
    let shop = vec![Service::new("shop", Box::new(never))];
    let pages = router(Console::new(shop, Some(index), Flow::default(), Access::open()));
    let page = Browser::new(&pages).get("/flows").await.text;
    assert!(page.contains("order-19") && page.contains("no answer within"), "{page}");
    assert!(asked.load(Ordering::Relaxed) <= 2, "once for what stands still, once for what waits: {asked:?}");
}

/// Nothing need have failed of them.
#[tokio::test]
async fn flows_that_have_not_ended_in_time_are_on_the_first_page() {
    let folder = tempfile::tempdir().unwrap();
    let browser = Browser::new(&shop(folder.path(), &["order-17".into()], Access::open()).await);
    let page = browser.get("/").await;
    let late = page.text.split("No outcome within the deadline").nth(1).expect("a part of the page");
    assert!(late.contains("<strong>1 flow</strong>") && late.contains("/flow?id=order-17"), "{late}");
    assert_eq!(browser.get("/flows?state=overdue").await.links("/flow?"), ["/flow?id=order-17"]);
}

async fn indexed(folder: &Path, envelopes: impl IntoIterator<Item = Envelope>) -> Option<Index> {
    let index = Index::open(&folder.join("index.db")).unwrap();
    let published =
        envelopes.into_iter().zip(0..).map(|(envelope, offset)| Published { envelope, partition: 0, offset });
    index.add(published.collect()).await.unwrap();
    Some(index)
}

/// Two payments from the till, of which the shop gave up the first, and a hundred later flows.
async fn busy_shop(folder: &Path) -> Browser {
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

#[tokio::test]
async fn filters_find_flows_that_are_not_among_the_latest() {
    let folder = tempfile::tempdir().unwrap();
    let browser = busy_shop(folder.path()).await;
    assert!(browser.get("/flows").await.links("/flow?id=lost").is_empty());
    for (filters, expected) in [
        ("state=needs_person&service=&type=", "lost"),
        ("type=paid", "fine lost"),
        ("service=till", "fine lost"),
        ("state=needs_person&type=paid", "lost"),
        ("state=needs_person&type=later-1", ""),
        ("service=till&type=later-1", ""),
        ("state=retrying", ""),
    ] {
        let mut found = browser.get(&format!("/flows?{filters}")).await.links("/flow?id=");
        found.sort();
        assert_eq!(found.join(" ").replace("/flow?id=", ""), expected, "{filters}");
    }
    let more = browser.get("/flows?type=paid&most=1").await.links("/flows?");
    assert_eq!(more, ["/flows?state=&service=&type=paid&most=5"]);
}

#[tokio::test]
async fn a_state_lists_the_conversations_in_it_by_their_latest_events() {
    let folder = tempfile::tempdir().unwrap();
    let event = |key: &str, conversation: &str, kind: &str, second| Envelope {
        kind: kind.into(),
        correlation_id: Some(conversation.into()),
        time: chrono::DateTime::from_timestamp(second, 0).unwrap(),
        ..envelope(key)
    };
    let dead = [event("short", "a", "paid", 1), event("long", "b", "paid", 2), event("unindexed", "c", "paid", 3)];
    let store = open(folder.path()).await;
    let mut tx = store.begin(sealer()).await.unwrap();
    for envelope in &dead {
        store.set_aside(&mut tx, &letter(envelope, &envelope.key)).await.unwrap();
    }
    tx.commit().await.unwrap();
    let steps = (10..=1_100).map(|n| event("long", "b", &format!("step-{n}"), n));
    let healthy = [0, 2_000].map(|n| event("short", "d", "healthy", n));
    let index = indexed(folder.path(), dead.into_iter().take(2).chain(steps).chain(healthy)).await;
    let shop = vec![service("shop", Arc::new(store))];
    let browser = Browser::new(&router(Console::new(shop, index, Flow::default(), Access::open())));
    assert_eq!(browser.get("/flows?state=needs-person").await.status, 400, "a typo must not look like no trouble");
    let first = browser.get("/flows?state=needs_person&most=1").await;
    assert_eq!(first.links("/flow?"), ["/flow?id=unindexed", "/flow?id=long"]);
    let page = browser.get("/flows?state=needs_person").await.text;
    assert!(page.contains("step-1100") && !page.contains("healthy"), "{page}");
    assert_eq!(page.matches("badge bad").count(), 2, "{page}");
    assert!(browser.get("/flows?type=paid").await.text.contains("step-1100"));
}

#[tokio::test]
async fn the_map_has_rates_on_its_arrows_and_trouble_only_where_it_is() {
    let folder = tempfile::tempdir().unwrap();
    let page = busy_shop(folder.path()).await.get("/map").await.text;
    assert_eq!([">2/h, 1 dead<", ">2/h<"].map(|label| page.matches(label).count()), [1, 1], "{page}");
}

#[tokio::test]
async fn a_flow_links_to_its_trace_and_to_no_other_place() {
    let (folder, id) = (tempfile::tempdir().unwrap(), "0123456789abcdef".repeat(2));
    let traced = |id: &str| {
        let trace = malote_core::TraceContext { parent: format!("00-{id}-0123456789abcdef-01"), state: None };
        Envelope { trace: Some(trace), ..envelope("order-17") }
    };
    let index = indexed(folder.path(), [traced(&"/../".repeat(8)), traced(&id), traced(&id)]).await;
    let console = Console::new(Vec::new(), index, Flow::default(), Access::open());
    let pages = router(console.with_trace_url("http://localhost/trace/{trace}".parse().ok()));
    let links = Browser::new(&pages).get("/flow?id=order-17").await.links("http");
    assert_eq!(links, [format!("http://localhost/trace/{id}")]);
}

/// It publishes nothing, so no lease of a relay tells of it.
#[tokio::test]
async fn a_consumer_that_has_stopped_reporting_is_on_the_first_page() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(folder.path()).await;
    store.note_release("shop", &["paid".into()]).await.unwrap();
    let shop = vec![service("shop", Arc::new(store))];
    let browser = Browser::new(&router(Console::new(shop, None, Flow::default(), Access::open())));
    assert!(browser.get("/").await.text.contains("All clear"));
    let file = rusqlite::Connection::open(folder.path().join("shop.db")).unwrap();
    file.execute("UPDATE malote_release SET seen_at = seen_at - 600000", []).unwrap();
    let page = browser.get("/").await.text;
    assert!(page.contains("shop is not running") && page.contains("or more: a service is down"), "{page}");
}

#[tokio::test]
async fn a_key_may_begin_with_a_space_and_a_pasted_one_does_no_harm() {
    let folder = tempfile::tempdir().unwrap();
    let browser = Browser::new(&shop(folder.path(), &[" spaced".into(), "plain".into()], Access::open()).await);
    for path in ["/flow?id=+spaced", "/flow?id=+plain+"] {
        assert!(browser.get(path).await.text.contains("Pending now"), "{path}");
    }
}

#[tokio::test]
async fn what_is_cut_is_said_to_be() {
    let folder = tempfile::tempdir().unwrap();
    let texts: Vec<_> = (0..201).map(|n| format!("order {n}")).collect();
    for (some, is_cut) in [(&texts[..9], false), (&texts[..], true)] {
        let folder = folder.path().join(is_cut.to_string());
        std::fs::create_dir(&folder).unwrap();
        let browser = Browser::new(&shop(&folder, some, Access::open()).await);
        for path in ["/", "/failures", "/map"] {
            let page = browser.get(path).await.text;
            assert_eq!(page.contains("There are more"), is_cut, "{path}");
        }
    }
}

#[tokio::test]
async fn of_sagas_that_have_ended_the_latest_are_shown() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(folder.path()).await;
    let ended = |n| saga(n, Status::Completed);
    let (oldest, newest) = (ended(1), ended(51));
    for saga in (1..=51).map(ended) {
        begin(&store, &saga).await;
    }
    let shop = vec![service("shop", Arc::new(store))];
    let pages = router(Console::new(shop, None, Flow::default(), Access::open()));
    let page = Browser::new(&pages).get("/sagas?state=completed").await;
    assert!(page.text.contains(&newest.id.to_string()) && !page.text.contains(&oldest.id.to_string()), "{}", page.text);
    // it says so, and goes on
    let [more] = &page.links("/sagas?state=completed&most=")[..] else { panic!("{}", page.text) };
    let all = Browser::new(&pages).get(more).await;
    assert!(all.text.contains(&oldest.id.to_string()) && all.links("/sagas?state=completed&most=").is_empty());
}

/// It is refused before anything listens.
#[tokio::test]
async fn pages_without_a_login_are_for_this_machine_only() {
    for address in ["0.0.0.0:0", "[::]:0"] {
        let refused = listen(Some(address), &Access::open()).await.unwrap_err().to_string();
        assert!(refused.contains("others could reach it") && refused.contains("--users"), "{address}: {refused}");
    }
    assert!(listen(Some("127.0.0.1:0"), &Access::open()).await.unwrap().local_addr().unwrap().ip().is_loopback());
}

#[tokio::test]
async fn other_sites_get_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let listed = || Access::listed(User::read("ana view the-token-of-ana").unwrap(), None);
    let named = || vec!["Console.example.org:443".to_owned()];
    for (n, (access, others)) in [
        (Access::open(), ["forbidden", "forbidden"]),
        (Access::open().at_hosts(named()), ["answered", "forbidden"]),
        (listed().at_hosts(named()), ["answered", "forbidden"]),
        (listed(), ["answered", "answered"]),
    ]
    .into_iter()
    .enumerate()
    {
        let folder = folder.path().join(n.to_string());
        std::fs::create_dir(&folder).unwrap();
        let mut browser = Browser::new(&shop(&folder, &[], access).await);
        let hosts = ["127.0.0.1:8070", "console.example.org:8070", "evil.example"].into_iter();
        for (host, expected) in hosts.zip([&["answered"][..], &others].concat()) {
            browser.headers = vec![("host", host.into())];
            for path in ["/", "/flows", "/console.css", "/audit"] {
                let is = if browser.get(path).await.status == 403 { "forbidden" } else { "answered" };
                assert_eq!(is, expected, "{host} {path}");
            }
        }
    }
}
