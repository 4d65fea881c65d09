//! Services on topics that disappear, cannot be created, or keep records for long.

use crate::common::*;
use malote::{Event, Message, Outcome, Runtime, Service, kafka::Kafka, sqlite::Sqlite};
use malote_testkit::servers;
use rdkafka::{
    ClientConfig,
    admin::{AdminClient, AdminOptions, NewTopic, TopicReplication},
    client::DefaultClientContext,
};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

#[derive(Serialize, Deserialize)]
struct Counted(i64);
malote::event!(Counted = "deleted-topic.v1"; key = |_| "k");

/// Nobody has to start the service again for it.
#[tokio::test(flavor = "multi_thread")]
async fn a_declared_topic_that_is_deleted_is_made_again() {
    let Some(bootstrap) = servers::kafka() else { return };
    let store = Sqlite::fresh("asker").await.unwrap();
    let kafka = Kafka::builder(&bootstrap).partitions(1).delivery_limit(Duration::from_secs(2)).connect().unwrap();
    let service = Service::new("asker", store.clone(), Arc::new(kafka)).emits::<Counted>();
    let running = serve(service).await;
    let admin: AdminClient<DefaultClientContext> =
        ClientConfig::new().set("bootstrap.servers", &bootstrap).create().unwrap();
    for n in 1..=2 {
        publish(&store, [Message::of(&Counted(n)).unwrap()]).await;
        store.until_count(&format!("select count(*) from malote.relay where high = {n} and gaps = '[]'"), 1).await;
        let deleted = admin.delete_topics(&[Counted::TYPE], &AdminOptions::new()).await.unwrap();
        assert_eq!(deleted, [Ok(Counted::TYPE.to_owned())], "it was there");
    }
    running.stop().await;
}

#[derive(Serialize, Deserialize)]
struct Withdrawn(i64);
malote::event!(Withdrawn = "withdrawn-topic.v1"; key = |_| "k");

#[derive(Serialize, Deserialize)]
struct Remaining(i64);
malote::event!(Remaining = "remaining-topic.v1"; key = |_| "k");

#[tokio::test(flavor = "multi_thread")]
async fn a_consumed_topic_that_is_deleted_is_reported_until_its_owner_creates_it() {
    let Some(bootstrap) = servers::kafka() else { return };
    let store = Sqlite::fresh("bereft").await.unwrap();
    let kafka = Kafka::builder(&bootstrap).set("topic.metadata.refresh.interval.ms", "500").connect().unwrap();
    let service = Service::new("bereft", store.clone(), Arc::new(kafka)).emits::<Remaining>();
    let running = serve(service.on(ignore::<Withdrawn, _>).on(ignore::<Remaining, _>)).await;
    let admin: AdminClient<DefaultClientContext> =
        ClientConfig::new().set("bootstrap.servers", &bootstrap).create().unwrap();
    let findings = "select count(*) from malote.finding where kind = 'topic_unreadable'";

    admin.delete_topics(&[Withdrawn::TYPE], &AdminOptions::new()).await.unwrap();
    running.until_failing("bereft consumer", "withdrawn-topic.v1 is not consumed: it was deleted").await;
    store.until_count(findings, 1).await;
    publish(&store, [Message::of(&Remaining(1)).unwrap()]).await;
    store.until_count("select count(*) from malote.inbox", 1).await;

    let topic = NewTopic::new(Withdrawn::TYPE, 2, TopicReplication::Fixed(1));
    let created = admin.create_topics([&topic], &AdminOptions::new()).await.unwrap();
    assert_eq!(created, [Ok(Withdrawn::TYPE.to_owned())], "the consumer has left that to the owner");
    store.until_count(findings, 0).await;
    running.until_ready().await;
    running.stop().await;
}

#[derive(Serialize, Deserialize)]
struct Uncreatable(i64);
// Kafka rejects a name that differs from another only in `.` and `_`
malote::event!(Uncreatable = "colliding_topic.v1"; key = |_| "k");

#[derive(Serialize, Deserialize)]
struct Kept(i64);
malote::event!(Kept = "redpanda-defaults.v1"; key = |_| "k");

#[derive(Serialize, Deserialize)]
struct Archived(i64);
malote::event!(Archived = "long-retention.v1"; key = |_| "k");

async fn ignore<E: Event, T: Send>(_: E, _: &mut T) -> Outcome {
    Ok(())
}

/// Redpanda's `segment.ms` is two weeks. The topics have one partition, and the transport's default is six.
#[tokio::test(flavor = "multi_thread")]
async fn a_service_works_on_topics_that_others_created() {
    const DAY: Duration = Duration::from_secs(86_400);
    let Some(bootstrap) = servers::kafka() else { return };
    let admin: AdminClient<DefaultClientContext> =
        ClientConfig::new().set("bootstrap.servers", &bootstrap).create().unwrap();
    let topic = |name| NewTopic::new(name, 1, TopicReplication::Fixed(1));
    let topics = [
        topic(Kept::TYPE).set("segment.ms", "1209600000"),
        topic(Archived::TYPE).set("retention.ms", "7776000000"),
        topic("colliding.topic.v1"),
    ];
    assert!(admin.create_topics(&topics, &AdminOptions::new()).await.unwrap().iter().all(Result::is_ok));
    let (store, kafka) = (Sqlite::fresh("keeper").await.unwrap(), Arc::new(Kafka::connect(&bootstrap).unwrap()));
    let service = || Service::new("keeper", store.clone(), kafka.clone()).emits::<Kept>().on(ignore::<Kept, _>);
    let inbox = "select count(*) from malote.inbox";

    let running = Running::spawn(Runtime::new().with(service().emits::<Uncreatable>().on(ignore::<Archived, _>)));
    publish(&store, [Message::of(&Kept(1)).unwrap()]).await;
    store.until_count(inbox, 1).await;
    running.until_failing("keeper janitor", "topic retention of 97 days").await;
    running.until_ready().await;
    running.stop().await;

    store.advance_clock(30 * DAY).await;
    let running = serve(service()).await;
    store.until_count(inbox, 0).await;
    running.stop().await;
}

mod own_broker {
    use super::*;
    use malote::{Outbox, Transport, with};
    use malote_testkit::servers::acls::*;

    const TOPICS: [&str; 4] = ["readable", "only-writable", "hidden", "missing"];

    #[derive(Serialize, Deserialize)]
    struct On<const TOPIC: usize> {}

    impl<const TOPIC: usize> Event for On<TOPIC> {
        const TYPE: &'static str = TOPICS[TOPIC];

        fn key(&self) -> String {
            "k".into()
        }
    }

    async fn note<E: Event, T: Send>(_: E, _: &mut T, handled: &Log<&'static str>) -> Outcome {
        handled.add(E::TYPE);
        Ok(())
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_forbidden_or_missing_topic_stops_no_other_and_is_consumed_once_it_is_repaired() {
        let Some(_installed) = servers::kafka() else { return };
        let broker = servers::Kafka::start_with(AUTHORIZER).unwrap();
        let bootstrap = broker.bootstrap();
        let kafka: Arc<dyn Transport> = Arc::new(Kafka::builder(bootstrap).partitions(1).connect().unwrap());
        let existing = Vec::from_iter(TOPICS[..3].iter().map(|&topic| topic.to_owned()));
        wait_until("the topics exist", async || kafka.ensure(&existing).await, Result::is_ok).await.unwrap();
        let store = Sqlite::fresh("reader").await.unwrap();
        let mut tx = Outbox::new("writer", store.clone()).begin().await.unwrap();
        let messages = [Message::of(&On::<0> {}), Message::of(&On::<1> {}), Message::of(&On::<2> {})];
        let events = messages.map(|message| tx.sealer().seal(message.unwrap()).unwrap());
        drop(tx);
        deliver_envelopes(&kafka, events).await;
        for (permission, operation, resource, name) in [
            (ALLOW, ALL, CLUSTER, "kafka-cluster"),
            (DENY, CREATE, CLUSTER, "kafka-cluster"),
            (ALLOW, WRITE, TOPIC, "only-writable"),
            (DENY, WRITE, TOPIC, "hidden"),
            (ALLOW, READ, TOPIC, "missing"),
            (ALLOW, WRITE, TOPIC, "missing"),
        ] {
            add_acl(bootstrap, permission, operation, resource, name);
        }
        let all = TOPICS.map(str::to_owned);
        let count_unreadable = async || kafka.unreadable(&all).await.unwrap().len();
        wait_until("the ACLs are in force", count_unreadable, |count| *count == 3).await;

        let handled = Log::default();
        let service = Service::new("reader", store.clone(), kafka.clone())
            .on(with(handled.clone(), note::<On<0>, _>))
            .on(with(handled.clone(), note::<On<1>, _>))
            .on(with(handled.clone(), note::<On<2>, _>))
            .on(with(handled.clone(), note::<On<3>, _>));
        let running = Running::spawn(Runtime::new().with(service));
        assert_eq!(handled.until(|all| !all.is_empty()).await, ["readable"]);
        for topic in &TOPICS[1..] {
            running.until_failing("reader consumer", &format!("the topic {topic} is not consumed")).await;
        }

        store.until_count("select count(*) from malote.finding where kind = 'topic_unreadable'", 1).await;

        for (operation, topic) in [(READ, "only-writable"), (READ, "hidden"), (CREATE, "missing")] {
            add_acl(bootstrap, ALLOW, operation, TOPIC, topic);
        }
        handled.until(|all| all.contains(&"only-writable") && all.contains(&"hidden")).await;
        running.until_ready().await;

        // a right that is revoked while the topic is consumed
        add_acl(bootstrap, DENY, READ, TOPIC, "hidden");
        running.until_failing("reader consumer", "the topic hidden is not consumed").await;
        publish(&store, [Message::of(&On::<3> {}).unwrap()]).await;
        assert_eq!(handled.until(|all| all.contains(&"missing")).await.len(), 4);
        running.stop().await;
    }
}
