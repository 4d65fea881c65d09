//! Topics that disappear under a running relay.

use crate::common::*;
use malote::{Event, Message, Service, kafka::Kafka, sqlite::Sqlite};
use malote_testkit::servers;
use rdkafka::{
    ClientConfig,
    admin::{AdminClient, AdminOptions},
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
