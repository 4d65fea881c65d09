//! The records that run in the order of their partition: those without a key, and those whose timestamps a handler may pass on.

use super::*;
use malote::IdempotencyKey;

/// Logs `n` when it begins and `-n` when it ends, and lets other calls run in between.
async fn call<const TEST: usize>(placed: Placed<TEST>, _: IdempotencyKey, calls: &Log<i64>) -> Outcome<()> {
    let n = placed.n.unwrap();
    if n == DEFERRED {
        return Err(Failure::defer(HOUR, "not yet"));
    }
    calls.add(n);
    for _ in 0..100 {
        tokio::task::yield_now().await;
    }
    calls.add(-n);
    Ok(())
}

async fn record_result<T: Send>((): (), _: &mut T) -> Outcome {
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn records_without_a_key_run_in_the_order_of_their_partition_and_pass_a_parked_one() {
    // every other one is a CloudEvent, as from malote's relay
    keep_their_order::<28>(RecordFormat::plain().fixed_type("order.placed.v1"), 2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_format_for_cloud_events_also_keeps_the_order_of_records_without_a_key() {
    keep_their_order::<29>(RecordFormat::cloud_events(), 1).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn cloud_events_keep_the_order_of_their_records_key_whatever_their_attribute_says() {
    const TEST: usize = 45;
    let Some(mail) = Mail::<Sqlite, TEST>::open().await else { return };
    for n in 1..=5 {
        let id = n.to_string();
        let attributes =
            [("ce_specversion", "1.0"), ("ce_id", &id), ("ce_source", "shop"), ("ce_type", "order.placed.v1")];
        mail.send(&[&attributes[..], &[("ce_partitionkey", &id)]].concat(), Some(&format!(r#"{{"n":{n}}}"#))).await;
    }
    let service = Service::new(&mail.name, mail.store.clone(), mail.kafka.clone())
        .effect(with(mail.calls.clone(), call::<TEST>), record_result)
        .topic_format(TOPICS[TEST], RecordFormat::cloud_events());
    let running = Running::spawn(Runtime::new().with(service));
    let expected = Vec::from_iter((1..=5).flat_map(|n| [n, -n]));
    assert_eq!(mail.calls.until(|all| all.len() == expected.len()).await, expected);
    running.stop().await;
}

async fn keep_their_order<const TEST: usize>(format: RecordFormat, cloud_event_interval: i64) {
    let Some(mail) = Mail::<Sqlite, TEST>::open().await else { return };
    for n in 1..=20 {
        let value = format!(r#"{{"n":{n}}}"#);
        let mut record = FutureRecord::<(), _>::to(TOPICS[TEST]).payload(&value);
        if n % cloud_event_interval == 0 {
            let id = n.to_string();
            let attributes =
                [("ce_specversion", "1.0"), ("ce_id", &id), ("ce_source", "shop"), ("ce_type", "order.placed.v1")];
            let add = |all: OwnedHeaders, (key, value)| all.insert(Header { key, value: Some(value) });
            record = record.headers(attributes.into_iter().fold(OwnedHeaders::new(), add));
        }
        mail.producer.send(record, STALL_LIMIT).await.unwrap();
    }
    let service = Service::new(&mail.name, mail.store.clone(), mail.kafka.clone())
        .effect(with(mail.calls.clone(), call::<TEST>), record_result)
        .topic_format(TOPICS[TEST], format);
    let running = Running::spawn(Runtime::new().with(service));
    let expected = Vec::from_iter((1..=20).filter(|n| *n != DEFERRED).flat_map(|n| [n, -n]));
    assert_eq!(mail.calls.until(|all| all.len() == expected.len()).await, expected);
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_service_that_writes_event_times_keeps_the_order_of_each_partition() {
    const TEST: usize = 35;
    let Some(mail) = Mail::<Sqlite, TEST>::open().await else { return };
    for n in 1..=20 {
        let key = if n < 10 { "busy".to_owned() } else { n.to_string() };
        let value = format!(r#"{{"n":{n}}}"#);
        mail.producer.send(FutureRecord::to(TOPICS[TEST]).key(&key).payload(&value), STALL_LIMIT).await.unwrap();
    }
    let kafka = Kafka::builder(servers::kafka().unwrap()).partitions(1).with_event_time("output").connect().unwrap();
    let service = Service::new(&mail.name, mail.store.clone(), Arc::new(kafka))
        .effect(with(mail.calls.clone(), call::<TEST>), record_result)
        .topic_format(TOPICS[TEST], RecordFormat::plain().fixed_type("order.placed.v1"));
    let running = Running::spawn(Runtime::new().with(service));
    let expected = Vec::from_iter((1..=20).filter(|n| *n != DEFERRED).flat_map(|n| [n, -n]));
    assert_eq!(mail.calls.until(|all| all.len() == expected.len()).await, expected);
    running.stop().await;
}
