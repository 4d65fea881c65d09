//! Another producer leaves a Kafka transaction open, and the service's records queue behind it.

use crate::common::*;
use malote::{
    Event, Message, Outbox, Outcome, Service, Transport, inspect::Inspect as _, kafka::Kafka, sqlite::Sqlite, with,
};
use malote_core::internal::{Evidence as _, diagnosis::Kind};
use malote_testkit::{servers, wait::STALL_LIMIT};
use rdkafka::{
    ClientConfig,
    producer::{BaseProducer, BaseRecord, Producer as _},
};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use tokio::task::block_in_place;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum Input {
    Reply,
    Deadline,
}
malote::event!(Input = "behind-open-transaction.v1"; key = |_| "k");

async fn record<T: Send>(input: Input, _: &mut T, log: &Log<Input>) -> Outcome {
    log.add(input);
    Ok(())
}

fn open_transaction(bootstrap: &str, topic: &str) -> BaseProducer {
    let mut config = ClientConfig::new();
    config.set("bootstrap.servers", bootstrap).set("transactional.id", topic).set("transaction.timeout.ms", "900000");
    let producer: BaseProducer = config.create().unwrap();
    producer.init_transactions(STALL_LIMIT).unwrap();
    producer.begin_transaction().unwrap();
    producer.send(BaseRecord::to(topic).key("other").payload("{}")).unwrap();
    producer.flush(STALL_LIMIT).unwrap();
    producer
}

#[tokio::test(flavor = "multi_thread")]
async fn records_behind_an_open_transaction_are_backlog_hold_deadlines_back_and_get_a_finding() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka: Arc<dyn Transport> = Arc::new(Kafka::builder(&bootstrap).partitions(1).connect().unwrap());
    let topics = [Input::TYPE.to_owned()];
    wait_until("the topic exists", async || kafka.ensure(&topics).await, Result::is_ok).await.unwrap();
    let other = block_in_place(|| open_transaction(&bootstrap, Input::TYPE));

    let (name, store) = (servers::unique("blocked"), Sqlite::fresh("blocked").await.unwrap());
    let mut tx = Outbox::new(&name, store.clone()).begin().await.unwrap();
    let [reply, deadline] =
        [Input::Reply, Input::Deadline].map(|input| tx.sealer().seal(Message::of(&input).unwrap()).unwrap());
    deliver_envelopes(&kafka, [reply]).await;
    malote::Transaction::schedule(&mut tx, Duration::ZERO.into(), deadline).await.unwrap();
    tx.commit().await.unwrap();

    let handled = Log::default();
    let service = Service::new(&name, store.clone(), kafka.clone()).emits::<Input>().on(with(handled.clone(), record));
    let running = serve(service).await;
    let findings = async || store.stored_findings().await.unwrap();
    let found = wait_until("a finding", findings, |all| !all.is_empty()).await.remove(0);
    assert_eq!(found.kind, Kind::PartitionBlocked.as_str());
    assert!(found.summary.contains(&format!("partition 0 of {}", Input::TYPE)), "{}", found.summary);
    let backlogs = async || Vec::from_iter(store.backlogs().await.unwrap().iter().map(|backlog| backlog.messages));
    wait_until("the backlog has the open record and the reply", backlogs, |messages| *messages == [2]).await;
    // the timers have polled many times while the finding was confirmed
    assert_eq!(store.count("select count(*) from malote.scheduled").await, 1);
    running.until_ready().await;

    block_in_place(|| other.abort_transaction(STALL_LIMIT)).unwrap();
    assert_eq!(handled.until(|all| all.len() == 2).await, [Input::Reply, Input::Deadline]);
    wait_until("the finding ends", findings, Vec::is_empty).await;
    running.stop().await;
}
