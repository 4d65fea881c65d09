//! Three brokers, and what an administrator can do to them.

use malote_testkit::{
    servers::Kafka,
    wait::{STALL_LIMIT, wait_until},
};
use rdkafka::{
    ClientConfig, Offset, TopicPartitionList,
    admin::{AdminClient, AdminOptions, NewTopic, TopicReplication},
    client::DefaultClientContext,
    types::RDKafkaErrorCode,
};
use std::ops::Range;

pub struct Brokers {
    /// The first is also the controller.
    pub nodes: Vec<Kafka>,
}

fn options() -> AdminOptions {
    AdminOptions::new().request_timeout(Some(STALL_LIMIT)).operation_timeout(Some(STALL_LIMIT))
}

impl Brokers {
    pub fn start() -> Option<Self> {
        Some(Self { nodes: Kafka::cluster_or_skip(3)? })
    }

    pub fn bootstrap(&self) -> String {
        Vec::from_iter(self.nodes.iter().map(Kafka::bootstrap)).join(",")
    }

    fn admin(&self) -> AdminClient<DefaultClientContext> {
        ClientConfig::new().set("bootstrap.servers", self.bootstrap()).create().expect("a client")
    }

    fn partitions(&self, topic: &str) -> i32 {
        let metadata = self.admin().inner().fetch_metadata(Some(topic), STALL_LIMIT).expect("Kafka is up");
        metadata.topics()[0].partitions().len().try_into().expect("few")
    }

    /// How many records the topic has ever had.
    pub async fn written(&self, topic: &str) -> i64 {
        let admin = self.admin();
        let end = |partition| admin.inner().fetch_watermarks(topic, partition, STALL_LIMIT).map(|(_, end)| end);
        let sum = async || (0..self.partitions(topic)).map(end).sum::<Result<i64, _>>();
        wait_until("each partition has a leader", sum, Result::is_ok).await.expect("a sum")
    }

    /// Kills or freezes these nodes.
    pub fn interrupt(&mut self, victims: Range<usize>, freezes: bool) {
        for node in &mut self.nodes[victims] {
            if freezes { node.sigstop() } else { node.kill9() }.expect("it stops");
        }
    }

    pub async fn resume(&mut self, victims: Range<usize>) {
        for node in &mut self.nodes[victims] {
            node.sigcont().and_then(|()| node.start_again()).expect("it is back");
        }
        self.until_in_sync().await;
    }

    /// Waits until every partition has three replicas in sync, so that the next fault meets a healthy cluster.
    pub async fn until_in_sync(&self) {
        let admin = self.admin();
        let lacking = async || {
            let metadata = admin.inner().fetch_metadata(None, STALL_LIMIT).ok()?;
            let partitions = metadata.topics().iter().flat_map(|topic| topic.partitions());
            Some(partitions.filter(|partition| partition.isr().len() < self.nodes.len()).count())
        };
        wait_until("all replicas are in sync", lacking, |lacking| *lacking == Some(0)).await;
    }

    pub async fn recreate(&self, topic: &str) {
        let (admin, new) = (self.admin(), [NewTopic::new(topic, self.partitions(topic), TopicReplication::Fixed(3))]);
        admin.delete_topics(&[topic], &options()).await.expect("Kafka is up").remove(0).expect("deleted");
        let created = admin.create_topics(&new, &options()).await.expect("Kafka is up").remove(0);
        // a service may have been quicker
        assert!(matches!(created, Ok(_) | Err((_, RDKafkaErrorCode::TopicAlreadyExists))), "{created:?}");
    }

    /// Removes all records, as retention does.
    pub async fn delete_records(&self, topic: &str) {
        let mut ends = TopicPartitionList::new();
        for partition in 0..self.partitions(topic) {
            ends.add_partition_offset(topic, partition, Offset::End).expect("an offset");
        }
        self.admin().delete_records(&ends, &options()).await.expect("deleted");
    }

    /// Removes a group's offsets once its members have gone, as their expiry does.
    pub async fn delete_group(&self, group: &str) {
        // a new client each time: one keeps asking the same coordinator after the group has moved
        let delete = async || self.admin().delete_groups(&[group], &options()).await.ok().map(|mut all| all.remove(0));
        wait_until("the group is deleted", delete, |result| matches!(result, Some(Ok(_)))).await;
    }
}
