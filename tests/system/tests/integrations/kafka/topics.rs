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
