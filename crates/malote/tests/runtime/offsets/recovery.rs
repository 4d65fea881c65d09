//! A consumer's database or its log changes behind its back. The system tests run this on Kafka.

use crate::common::*;
use malote::{Service, Transport, with};
use malote_core::internal::Incident;
use std::{ops::Range, sync::Arc};

/// What an operator, or time, does to the topic of pings, which has one partition, and to the group `worker`.
#[allow(async_fn_in_trait)]
pub trait Broker {
    fn transport(&self) -> Arc<dyn Transport>;
    /// The group's committed offset.
    async fn committed(&self) -> Option<i64>;
    async fn delete_group(&self);
    async fn reset_group(&self, offset: i64);
    async fn remove_records(&self, before: i64);
    async fn recreate_topic(&mut self);
}

/// The service `worker`, with its database and its broker.
pub struct Worker<S, B> {
    pub store: S,
    pub broker: B,
    handled: Log<Ping>,
}

impl<S: TestStore, B: Broker> Worker<S, B> {
    pub fn new(store: S, broker: B) -> Self {
        Self { store, broker, handled: Log::default() }
    }

    pub fn service(&self) -> Service<S> {
        let service = Service::new("worker", self.store.clone(), self.broker.transport());
        service.without_relay().on(with(self.handled.clone(), note::<S::Tx>))
    }

    pub async fn send(&self, numbers: Range<i64>) {
        deliver(&self.broker.transport(), numbers.map(|n| ping("k", n))).await;
    }

    /// Waits until as many pings are handled as these ranges have, and compares them.
    pub async fn expect(&self, ranges: impl IntoIterator<Item = Range<i64>>) {
        let expected: Vec<i64> = ranges.into_iter().flatten().collect();
        let handled = self.handled.until(|all| all.len() >= expected.len()).await;
        assert_eq!(handled.iter().map(|ping| ping.n).collect::<Vec<_>>(), expected);
    }

    pub async fn until_committed(&self, offset: i64) {
        wait_until("the offset is committed", async || self.broker.committed().await, |at| *at == Some(offset)).await;
    }

    /// Runs the service until its group is at `offset`.
    pub async fn run_to(&self, offset: i64) {
        let running = serve(self.service()).await;
        self.until_committed(offset).await;
        running.stop().await;
    }

    /// Compares the incidents by their kind and the end of their detail.
    pub async fn expect_incidents(&self, expected: &[(&str, &str)]) {
        let incidents = async || self.store.internal().unwrap().incidents(10).await.unwrap();
        let found = wait_until("the incidents are stored", incidents, |all| all.len() >= expected.len()).await;
        let mut pairs = found.iter().map(|row| &row.incident).zip(expected);
        let is_same = pairs.all(|(found, (kind, end))| found.kind == *kind && found.detail.ends_with(end));
        assert!(is_same && found.len() == expected.len(), "{found:?}");
    }

    /// Handles the pings 0 to 4, backs up the inbox, and handles 5 to 9.
    async fn run_past_a_backup(&self) -> Running {
        let running = serve(self.service()).await;
        self.send(0..5).await;
        self.until_committed(5).await;
        self.store.execute("CREATE TABLE backup AS SELECT event_id FROM malote.inbox").await;
        self.send(5..10).await;
        self.until_committed(10).await;
        running
    }

    async fn restore_inbox(&self) {
        self.store.execute("DELETE FROM malote.inbox WHERE event_id NOT IN (SELECT event_id FROM backup)").await;
    }
}

pub async fn a_restored_database_rewinds<S: TestStore>(store: S, broker: impl Broker) {
    let worker = Worker::new(store, broker);
    worker.run_past_a_backup().await.stop().await;
    worker.restore_inbox().await;
    worker.store.execute("UPDATE malote.consumer_offset SET next_offset = 5").await;
    worker.send(10..12).await;
    worker.run_to(12).await;
    worker.expect([0..10, 5..12]).await;

    // a backup from before the first stored offset
    worker.restore_inbox().await;
    worker.store.execute("DELETE FROM malote.consumer_offset").await;
    worker.send(12..13).await;
    worker.run_to(13).await;
    worker.expect([0..10, 5..12, 5..13]).await;
    let rewound = |end| (Incident::CONSUMER_REWOUND, end);
    worker.expect_incidents(&["offset 10, starts at 5.", "offset 12, starts at 0."].map(rewound)).await;
}

pub async fn a_database_that_goes_back_under_its_consumer_rewinds<S: TestStore>(store: S, broker: impl Broker) {
    let worker = Worker::new(store, broker);
    let running = worker.run_past_a_backup().await;
    worker.restore_inbox().await;
    worker.store.execute("UPDATE malote.consumer_offset SET next_offset = 5").await;
    worker.send(10..11).await;
    worker.expect_incidents(&[(Incident::CONSUMER_REWOUND, "offset 10, starts at 5.")]).await;
    worker.until_committed(11).await;
    running.stop().await;
    let again = worker.handled.all().into_iter().skip(10).map(|ping| ping.n).filter(|n| *n != 10);
    assert_eq!(again.collect::<Vec<_>>(), [5, 6, 7, 8, 9]);
}

pub async fn expired_offsets_repeat_nothing_and_resets_are_followed<S: TestStore>(store: S, broker: impl Broker) {
    let worker = Worker::new(store, broker);
    worker.send(0..5).await;
    worker.run_to(5).await;
    // as after its retention
    worker.store.execute("DELETE FROM malote.inbox").await;
    worker.broker.delete_group().await;
    worker.send(5..7).await;
    worker.run_to(7).await;

    worker.send(7..12).await;
    worker.broker.reset_group(10).await;
    worker.run_to(12).await;
    worker.broker.reset_group(3).await;
    worker.run_to(12).await;
    worker.expect([0..7, 10..12, 3..5, 7..10]).await;
    worker.expect_incidents(&[]).await;
}

/// No record follows the removed ones.
pub async fn removed_records_are_an_incident_at_once<S: TestStore>(store: S, broker: impl Broker) {
    let worker = Worker::new(store, broker);
    worker.send(0..2).await;
    worker.run_to(2).await;
    worker.send(2..6).await;
    worker.broker.remove_records(6).await;
    worker.run_to(6).await;

    worker.send(6..9).await;
    worker.broker.remove_records(9).await;
    worker.broker.delete_group().await;
    worker.run_to(9).await;
    let lost = |end| (Incident::RECORDS_LOST, end);
    worker.expect_incidents(&["offsets 2 to 5 (4 records).", "offsets 6 to 8 (3 records)."].map(lost)).await;
}

pub async fn a_recreated_topic_is_read_from_its_start<S: TestStore>(store: S, broker: impl Broker) {
    let mut worker = Worker::new(store, broker);
    worker.send(0..3).await;
    worker.run_to(3).await;
    worker.broker.recreate_topic().await;
    worker.send(3..10).await;
    worker.run_to(7).await;
    worker.expect([0..3, 3..10]).await;
    worker.expect_incidents(&[(Incident::TOPIC_RECREATED, "starts at offset 0.")]).await;
}
