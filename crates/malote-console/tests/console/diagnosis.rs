//! Findings on the overview and their actions; and that no page takes what it could not read for nothing.

use crate::{
    browser::{Browser, console, service},
    shop::*,
};
use malote::{
    Clock as _, EventType, SystemClock, Transport, TransportError, inspect::Inspect as _, saga::Status,
    topology::Topology,
};
use malote_console::{access::Access, facts::Service, pages::router};
use malote_core::{
    BoxFuture, Envelope, Publisher, Store as _, Subscription, Transaction as _,
    internal::{Incident, IncidentKind, Incidents as _, PartitionOwner, Pauses as _},
};
use std::sync::Arc;

/// A broker whose two partitions have these owners, or one that is down.
struct Broker(Option<[Option<&'static str>; 2]>);

type Answer<'a, T> = BoxFuture<'a, Result<T, TransportError>>;

fn refused<'a, T>() -> Answer<'a, T> {
    Box::pin(async { Err(TransportError::transient("connecting", "refused")) })
}

impl Transport for Broker {
    fn system(&self) -> &'static str {
        "kafka"
    }
    fn ensure<'a>(&'a self, _: &'a [String]) -> Answer<'a, ()> {
        if self.0.is_some() { Box::pin(async { Ok(()) }) } else { refused() }
    }
    fn owners<'a>(&'a self, _: &'a str, topics: &'a [String]) -> Answer<'a, Option<Vec<PartitionOwner>>> {
        let owner = |(member, partition): (Option<&str>, i32)| PartitionOwner {
            topic: topics[0].clone(),
            partition,
            member: member.map(Into::into),
        };
        let owners = self.0.map(|members| members.into_iter().zip(0..).map(owner).collect());
        Box::pin(async { Ok(owners) })
    }
    fn publisher(&self) -> Answer<'_, Box<dyn Publisher>> {
        refused()
    }
    fn subscribe<'a>(&'a self, _: &'a str, _: &'a [String]) -> Answer<'a, Box<dyn Subscription>> {
        refused()
    }
}

fn topology() -> Topology {
    Topology { services: sends("till", "paid", "shop").into() }
}

fn paid(key: &str) -> Envelope {
    Envelope { kind: "paid".into(), source: "till".into(), ..envelope(key) }
}

#[tokio::test]
async fn the_overview_knows_the_broker_and_the_owners_of_partitions() {
    let shop = Shop::new().await;
    let browser = |broker: Option<Broker>| {
        let transport = broker.map(|broker| Arc::new(broker) as Arc<dyn Transport>);
        Browser::new(&router(console(vec![shop.service()], None, topology(), Access::open()).with_transport(transport)))
    };
    for (broker, says, is_clear) in [
        (None, "the transport was not checked", true),
        (Some(Broker(None)), "the transport is unreachable", false),
        (Some(Broker(Some([Some("web-1"), None]))), "no consumer owns 1 of 2 partitions", false),
        (Some(Broker(Some([Some("web-1"); 2]))), "consumer lag not checked", true),
    ] {
        let page = browser(broker).get("/").await.text;
        assert!(page.contains(says) && page.contains("All clear") == is_clear, "{says}: {page}");
    }
    let page = browser(Some(Broker(Some([Some("web-1"); 2])))).get("/relays").await.text;
    let (shown, detail) = page.split_once("Relay positions and partitions").unwrap();
    assert!(!shown.contains("web-1") && detail.contains("web-1") && detail.contains("things[0-1]"), "{page}");
    let page = browser(Some(Broker(Some([Some("web-1"), None])))).get("/relays").await.text;
    assert!(page.contains("no consumer owns 1 of 2 partitions"), "{page}");
}

#[tokio::test]
async fn incidents_are_resolved_and_consumers_paused_with_a_dry_run_and_a_reason() {
    let shop = Shop::new().await;
    for kind in [IncidentKind::RecordsLost, IncidentKind::OutboxStopped] {
        let incident = Incident::new(kind, "shop", "<b>40</b>".into());
        shop.store.record_incident(&incident).await.unwrap();
    }
    let (access, token) = Access::inviting("ana");
    let pages = router(console(vec![shop.service()], None, topology(), access));
    let (viewer, ana) = (Browser::new(&pages), Browser::of(&pages, &token).await);
    let page = viewer.get("/").await;
    assert!(
        page.text.contains("malote relay reset") && !page.text.contains("<b>") && page.links("/control").is_empty()
    );
    let stopped = ana.send("/control?act=resolve&service=shop&target=2", &[("reason", "why")]).await;
    assert!(stopped.text.contains("Refused"), "{}", stopped.text);

    for (path, act) in [("/", "resolve"), ("/relays", "pause"), ("/", "resume")] {
        let [link] = &ana.get(path).await.links("/control")[..] else { panic!("one button to {act}") };
        assert!(ana.get(link).await.text.contains("This is a dry run"));
        assert!(ana.send(link, &[("reason", " ")]).await.text.contains("Give a reason"));
        assert_eq!(ana.send(link, &[("reason", "repaired")]).await.status, 303);
        assert_eq!(shop.store.pauses().await.unwrap().len(), usize::from(act == "pause"));
    }
    let audit = shop.store.audit(9).await.unwrap();
    let acts: Vec<_> = audit.iter().filter(|row| row.actor == "ana").map(|row| &row.act).collect();
    assert_eq!(acts, ["resume", "pause", "resolve"]);
    assert_eq!(shop.store.incidents(9).await.unwrap().len(), 1);
}

/// The console has its connections already when the database fails.
#[tokio::test]
async fn no_page_takes_a_failed_database_for_an_empty_one() {
    let shop = Shop::new().await;
    shop.publish([paid("order-1")]).await;
    let browser = shop.browser(topology());
    assert!(browser.get("/flow?id=order-2").await.text.contains("Nothing found"));
    shop.store.close().await;
    for (path, says) in [
        ("/", "its database cannot be read"),
        ("/flow?id=order-2", "Search incomplete"),
        ("/flows?q=order-2", "Search incomplete"),
        ("/flow?id=order-1", "</span>unknown<"),
        ("/flows", "</span>unknown<"),
        ("/failures", "No failures in the services that could be read"),
        ("/sagas", "in the services that could be read"),
        ("/audit", "in the services that could be read"),
        ("/relays", "shop cannot be read"),
        ("/map", "shop cannot be read"),
    ] {
        let page = browser.get(path).await.text;
        let denies = ["All clear", "Nothing found", "up to date", ">ended<"].iter().any(|claim| page.contains(claim));
        assert!(page.contains(says) && !denies, "{path}: {page}");
    }
}

/// Its relay's cursor is past the event, which the index never got.
async fn publish_unindexed(shop: &Shop, envelope: Envelope) {
    let mut tx = shop.store.begin(sealer()).await.unwrap();
    tx.append(vec![envelope]).await.unwrap();
    tx.commit().await.unwrap();
    let published = "UPDATE malote_outbox SET created_at = created_at - 60000;
                     REPLACE INTO malote_relay (name, epoch, expires_at, high) SELECT 'shop', 1, 0, max(seq) FROM malote_outbox";
    shop.file().execute_batch(published).unwrap();
}

#[tokio::test]
async fn pages_that_rely_on_a_stale_index_say_so() {
    let shop = Shop::new().await;
    let (browser, event) = (shop.browser(topology()), paid("order-1"));
    publish_unindexed(&shop, event.clone()).await;
    for is_stale in [true, false] {
        for path in ["/", "/flows", "/map"] {
            assert_eq!(browser.get(path).await.text.contains("lacks the latest events of shop"), is_stale, "{path}");
        }
        shop.publish([event.clone()]).await;
    }
}

fn handle(shop: &Shop, event: &Envelope) {
    let insert = "INSERT INTO malote_inbox (consumer, event_id, day, state, at, source) VALUES ('shop', ?1, date(), 'done', ?2, 'till')";
    shop.file().execute(insert, (event.id.to_string(), SystemClock.now().timestamp_millis())).unwrap();
}

/// The index is current, and only the topology hints at the missing event.
#[tokio::test]
async fn a_flow_shows_an_event_that_was_lost_before_it_reached_the_index() {
    let shop = Shop::new().await;
    let mut flow = topology();
    flow.services[1].routes[0].emits.push(EventType { name: "sent".into(), topic: "things".into() });
    let first = paid("order-1");
    handle(&shop, &first);
    let lost = Envelope { kind: "sent".into(), correlation_id: Some("c".into()), ..envelope("parcel-1") };
    publish_unindexed(&shop, lost).await;
    let later = envelope("order-2");
    publish_unindexed(&shop, later.clone()).await;
    shop.publish([Envelope { correlation_id: Some("c".into()), ..first }, later]).await;
    let page = shop.browser(flow).get("/flow?id=order-1").await.text;
    assert!(page.contains("lacks 1 published event of this flow"), "{page}");
}

#[tokio::test]
async fn the_list_of_flows_shows_outcomes_only_of_those_that_have_ended() {
    let (shop, till) = (Shop::new().await, Shop::new().await);
    let [ended, waiting, mut led] = ["ended-1", "waiting-1", "led-1"].map(paid);
    let saga = saga(1, Status::Compensated);
    led.headers.push((malote_core::saga::INSTANCE.into(), saga.id.to_string()));
    shop.add_saga(&saga).await;
    handle(&shop, &ended);
    handle(&shop, &led);
    shop.publish([ended, waiting, led]).await;
    let services: Vec<Service> = vec![shop.service(), service("till", Arc::new(till.store.clone()))];
    let pages = router(console(services, Some(shop.index.clone()), topology(), Access::open()));
    let page = Browser::new(&pages).get("/flows").await.text;
    for (name, state) in [
        (">ended-1<", "ended</span></td><td><strong>paid"),
        (">waiting-1<", "in progress"),
        (&saga.id.to_string(), "compensated"),
    ] {
        let row = page.split("<tr>").find(|row| row.contains(name)).expect(name);
        assert!(row.contains(state), "{row}");
    }
}
