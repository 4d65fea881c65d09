//! The list of flows with its filters, and the page of one flow.

use crate::{
    browser::{Browser, console},
    shop::*,
};
use malote::{
    EventType,
    inspect::{AuditInfo, Inspect as _, hidden_key},
    saga::Status,
    topology::{Reaction, Route, ServiceTopology, Topology},
};
use malote_console::{access::Access, facts::Service, pages::router};
use malote_core::{DeadLetter, Envelope, LeaseOutcome, ParkingStore as _, ProcessId, Store as _, Transaction as _};
use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use uuid::Uuid;

/// The event that began the flow knows of no saga yet.
#[tokio::test]
async fn a_flow_shows_that_its_saga_is_stuck() {
    let shop = Shop::new().await;
    let stuck = saga(1, Status::Stuck);
    shop.add_saga(&stuck).await;
    let first = envelope("order-17");
    let mut then = envelope("order-17");
    then.headers.push((malote_core::saga::INSTANCE.into(), stuck.id.to_string()));
    shop.publish([first, then]).await;
    let page = shop.browser(Topology::default()).get("/flows").await.text;
    assert!(page.contains("order-17") && page.contains("needs an operator"), "{page}");
}

#[tokio::test]
async fn a_flow_shows_who_acted_on_it_and_no_other_act() {
    let shop = Shop::new().await;
    let envelope = Envelope { correlation_id: Some("order-17".into()), ..envelope("1234") };
    for (reason, target) in [
        ("of its key", hidden_key("1234")),
        ("of its event", format!("parked messages, event {}", envelope.id)),
        ("of another", "dead letter 1 (consumer shop, 12340000-0000-7000-8000-000000000000)".to_owned()),
    ] {
        let act = AuditInfo { actor: "ana".into(), reason: reason.into() };
        shop.store.note(&act, "retry", &target, "due now").await.unwrap();
    }
    shop.publish([envelope]).await;
    let page = shop.browser(Topology::default()).get("/flow?id=1234").await.text;
    let shows = ["of its key", "of its event", "of another"].map(|reason| page.contains(reason));
    assert_eq!(shows, [true, true, false], "{page}");
}

/// One that leaves its outbox to a relay elsewhere says itself that it runs.
#[tokio::test]
async fn a_flow_shows_that_it_waits_for_a_service_that_does_not_run() {
    let shop = Shop::new().await;
    let taken = shop.store.take_lease("shop", ProcessId(Uuid::now_v7()), Duration::from_secs(3600)).await.unwrap();
    let LeaseOutcome::Mine { lease, .. } = taken else { panic!("{taken:?}") };
    let envelope = envelope("order-17");
    let consumes = EventType { name: envelope.kind.clone(), topic: envelope.topic.clone() };
    let routes = vec![Route { consumes, by: Reaction::Handler, emits: Vec::new() }];
    let flow =
        Topology { services: vec![ServiceTopology { name: "shop".into(), routes, ..ServiceTopology::default() }] };
    shop.publish([envelope]).await;
    let browser = shop.browser(flow);
    let waits = async || browser.get("/flows").await.text.contains("waits for shop");
    assert!(!waits().await, "it runs");
    shop.store.release_lease(&lease).await.unwrap();
    assert!(waits().await);
    shop.store.note_release("shop", &["order-17".into()]).await.unwrap();
    assert!(!waits().await, "it runs without a relay");
}

/// Some services pass on what another has answered them.
#[tokio::test]
async fn a_flow_shows_why_something_was_refused_without_masked_fields() {
    let shop = Shop::new().await;
    let reason = serde_json::json!({"why": "expired", "card": "canary"}).to_string();
    let payload = serde_json::json!({ "reason": reason }).to_string().into();
    let mut tx = shop.store.begin(sealer()).await.unwrap();
    tx.append(vec![Envelope { source: "shop".into(), payload, ..envelope("order-17") }]).await.unwrap();
    tx.commit().await.unwrap();
    let (access, token) = Access::inviting("ana");
    let pages = router(console(vec![shop.service()], None, Topology::default(), access));
    let page = Browser::of(&pages, &token).await.get("/flow?id=order-17").await.text;
    assert!(page.contains("expired") && !page.contains("canary"), "{page}");
}

/// However many flows there are that may wait for it.
#[tokio::test]
async fn a_silent_service_is_not_waited_for_once_more_for_each_flow() {
    let shop = Shop::new().await;
    shop.publish((0..20).map(|n| envelope(&format!("order-{n}")))).await;
    let asked = Arc::new(AtomicUsize::new(0));
    let counts = asked.clone();
    let never = move || {
        counts.fetch_add(1, Ordering::Relaxed);
        Box::pin(std::future::pending()) as malote_core::BoxFuture<'static, _>
    };
    let silent = vec![Service::new("shop", Box::new(never))];
    let console = console(silent, Some(shop.index), Topology::default(), Access::open());
    let pages = router(console.with_timeout(Duration::from_millis(10)));
    let page = Browser::new(&pages).get("/flows").await.text;
    assert!(page.contains("order-19") && page.contains("no response within"), "{page}");
    assert!(asked.load(Ordering::Relaxed) <= 2, "once for what stands still, once for what waits: {asked:?}");
}

#[tokio::test]
async fn filters_find_flows_that_are_not_among_the_latest() {
    let (_shop, browser) = busy_shop().await;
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
    let shop = Shop::new().await;
    let event = |key: &str, conversation: &str, kind: &str, second| Envelope {
        kind: kind.into(),
        correlation_id: Some(conversation.into()),
        time: chrono::DateTime::from_timestamp(second, 0).unwrap(),
        ..envelope(key)
    };
    let dead = [event("short", "a", "paid", 1), event("long", "b", "paid", 2), event("unindexed", "c", "paid", 3)];
    shop.give_up(dead.iter().map(letter)).await;
    let steps = (10..=1_100).map(|n| event("long", "b", &format!("step-{n}"), n));
    let healthy = [0, 2_000].map(|n| event("short", "d", "healthy", n));
    shop.publish(dead.into_iter().take(2).chain(steps).chain(healthy)).await;
    let browser = shop.browser(Topology::default());
    let first = browser.get("/flows?state=needs_person&most=1").await;
    assert_eq!(first.links("/flow?"), ["/flow?id=unindexed", "/flow?id=long"]);
    let page = browser.get("/flows?state=needs_person").await.text;
    assert!(page.contains("step-1100") && !page.contains("healthy"), "{page}");
    assert_eq!(page.matches("badge bad").count(), 2, "{page}");
    assert!(browser.get("/flows?type=paid").await.text.contains("step-1100"));
}

#[tokio::test]
async fn a_flow_links_to_its_trace_and_to_no_other_place() {
    let (shop, id) = (Shop::new().await, "0123456789abcdef".repeat(2));
    let traced = |id: &str| {
        let trace = malote_core::TraceContext { parent: format!("00-{id}-0123456789abcdef-01"), state: None };
        Envelope { trace: Some(trace), ..envelope("order-17") }
    };
    shop.publish([traced(&"/../".repeat(8)), traced(&id), traced(&id)]).await;
    let console = console(Vec::new(), Some(shop.index), Topology::default(), Access::open());
    let pages = router(console.with_trace_url("http://localhost/trace/{trace}".parse().ok()));
    let links = Browser::new(&pages).get("/flow?id=order-17").await.links("http");
    assert_eq!(links, [format!("http://localhost/trace/{id}")]);
}

#[tokio::test]
async fn a_key_may_begin_with_a_space_and_a_pasted_one_does_no_harm() {
    let (_shop, pages) = troubled_shop(&[" spaced".into(), "plain".into()], Access::open()).await;
    let browser = Browser::new(&pages);
    for path in ["/flow?id=+spaced", "/flow?id=+plain+"] {
        assert!(browser.get(path).await.text.contains("<h2>Pending</h2>"), "{path}");
    }
}

/// The saga's command matches the filter; what fails is a later event of the same conversation.
#[tokio::test]
async fn every_filter_shows_trouble_outside_the_saga_of_a_flow() {
    let shop = Shop::new().await;
    let event = |key| Envelope { source: format!("{key} service"), correlation_id: Some("c".into()), ..envelope(key) };
    let (mut command, failed) = (event("command"), event("notice"));
    command.headers.push((malote_core::saga::INSTANCE.into(), Uuid::from_u128(1).to_string()));
    shop.give_up([letter(&failed)]).await;
    shop.publish([command, failed]).await;
    let browser = shop.browser(Topology::default());
    for filter in ["", "type=command", "service=command+service", "state=needs_person&type=command"] {
        assert_eq!(browser.get(&format!("/flows?{filter}")).await.text.matches("badge bad").count(), 1, "{filter}");
    }
}

/// The list is full before it comes to the events that failed.
#[tokio::test]
async fn a_flow_shows_its_trouble_however_long_ago_that_began() {
    let shop = Shop::new().await;
    let events = || (0..60).map(|n| envelope(&format!("order-{n}")));
    let failed = Vec::from_iter(events());
    let letters = failed.iter().enumerate().map(|(n, envelope)| DeadLetter {
        correlation_id: (n % 2 == 0).then(|| envelope.key.clone()),
        ..letter(envelope)
    });
    shop.give_up(letters).await;
    shop.publish(failed.into_iter().chain(events())).await;
    let browser = shop.browser(Topology::default());
    assert_eq!(browser.get("/flows").await.text.matches("badge bad").count(), 50);
    assert_eq!(browser.get("/flows?most=0").await.links("/flows?"), ["/flows?state=&service=&type=&most=5"]);
}

#[tokio::test]
async fn a_list_by_state_goes_on_to_the_last_flow_in_it() {
    let shop = Shop::new().await;
    let dead: Vec<_> = (0..260).map(|n| envelope(&format!("order-{n}"))).collect();
    shop.give_up(dead.iter().map(letter)).await;
    shop.publish(dead).await;
    let browser = shop.browser(Topology::default());
    let (mut next, mut listed) = (Some("/flows?state=needs_person".to_owned()), Vec::new());
    while let Some(path) = next {
        let page = browser.get(&path).await;
        listed.push(page.links("/flow?").len());
        next = page.links("/flows?").pop();
    }
    assert_eq!(listed, [50, 250, 260]);
}

#[tokio::test]
async fn a_mistyped_filter_is_refused_with_what_is_wrong() {
    let (_shop, browser) = busy_shop().await;
    for (filter, says) in [("state=needs-person", "Use needs_person"), ("most=many", "missing or invalid")] {
        let page = browser.get(&format!("/flows?{filter}")).await;
        assert!(page.status == 400 && page.text.contains(says), "{filter}: {}", page.text);
    }
}

#[tokio::test]
async fn flows_are_filtered_by_time_and_outcome() {
    let shop = Shop::new().await;
    let event = |key: &str, kind: &str, minute: i64| Envelope {
        kind: kind.into(),
        source: "shop".into(),
        time: chrono::DateTime::from_timestamp(minute * 60, 0).unwrap(),
        ..envelope(key)
    };
    let early = [event("a", "payment.failed", 1), event("b", "payment.settled", 2), event("c", "payment.failed", 3)];
    // `d` has events on both sides of every page boundary
    let long = [event("d", "payment.failed", 4), event("d", "payment.failed", 70)];
    let later = (0..1_000).map(|n| event(&format!("later-{n}"), "payment.settled", 60));
    shop.publish(early.into_iter().chain(long).chain(later)).await;
    let emits =
        ["payment.failed", "payment.settled"].map(|name| EventType { name: name.into(), topic: "things".into() });
    let service = ServiceTopology { name: "shop".into(), emits: emits.into(), ..ServiceTopology::default() };
    let browser = shop.browser(Topology { services: vec![service] });
    for (filters, expected) in [
        ("until=1970-01-01+00:03", "b a"),
        ("since=1970-01-01+00:02&until=1970-01-01+00:04", "c b"),
        ("since=1970-01-01+00:03&type=payment.failed", "d c"),
        ("since=1h", ""),
        ("outcome=completed&until=1970-01-01+00:30", "b"),
        ("outcome=failed", "d c a"),
    ] {
        let (mut next, mut found) = (Some(format!("/flows?{filters}")), Vec::new());
        while let Some(path) = next {
            let page = browser.get(&path).await;
            found.extend(page.links("/flow?id="));
            next = page.links("/flows?").pop();
        }
        assert_eq!(found.join(" ").replace("/flow?id=", ""), expected, "{filters}");
    }
    for (path, ticks) in [("/flows?until=1970-01-01+00:04", 1), ("/flow?id=a", 0), ("/flow?id=b", 1)] {
        assert_eq!(browser.get(path).await.text.matches("badge good").count(), ticks, "{path}");
    }
}

#[tokio::test]
async fn a_busy_key_hides_no_other_flow() {
    let shop = Shop::new().await;
    shop.publish(["quiet"].into_iter().chain(std::iter::repeat_n("busy", 1_100)).map(envelope)).await;
    let listed = shop.browser(Topology::default()).get("/flows").await.links("/flow?");
    assert_eq!(listed, ["/flow?id=busy", "/flow?id=quiet"]);
}

#[tokio::test]
async fn a_dead_letter_follows_its_failure_although_the_clocks_differ() {
    let (shop, event) = (Shop::new().await, envelope("order-17"));
    shop.give_up([letter(&event)]).await;
    shop.publish([event]).await;
    shop.file().execute("UPDATE malote_dead SET last_at = last_at - 3600000", []).unwrap();
    let page = shop.browser(Topology::default()).get("/flow?id=order-17").await.text;
    let timeline = page.split_once("<h2>Timeline").unwrap().1;
    assert!(timeline.find("attempt 1").unwrap() < timeline.find("gave up").unwrap(), "{timeline}");
}
