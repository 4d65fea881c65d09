//! Partitions without an owner, and offsets that the broker rejects.

use crate::common::*;
use malote_core::{RecordOffset, Transport};
use malote_testkit::servers;
use rdkafka::{
    ClientConfig, Offset, TopicPartitionList,
    admin::{AdminOptions, NewPartitions},
    consumer::{BaseConsumer, Consumer as _},
    producer::{BaseProducer, Producer as _},
};
use std::time::Duration;
use tokio::task::block_in_place;

/// The group's leader has assigned by metadata that lacks a partition, as when its broker learns of a new topic late.
#[tokio::test(flavor = "multi_thread")]
async fn a_member_without_a_name_notices_a_partition_that_nobody_owns() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = builder(&bootstrap).set("topic.metadata.refresh.interval.ms", "3600000").connect().unwrap();
    let topic = filled(&kafka, 1).await;
    let mut member = subscribe(&kafka, &unique("late"), &topic).await;
    let first = read(&mut member, 1).await;
    admin(&bootstrap).create_partitions(&[NewPartitions::new(&topic, 4)], &AdminOptions::new()).await.unwrap();
    member.acknowledge(&places(&first)).await.unwrap();
    let grown = builder(&bootstrap).partitions(4).connect().unwrap();
    until_partitions(&bootstrap, &topic, 4).await;
    store(&mut grown.publisher().await.unwrap(), vec![envelope(&topic, &key_of(3, 4), 1)]).await;
    // if the check after the assignment came too early, the next one is half a minute away
    let late = async { while !member.next(9).await.unwrap().iter().any(|record| record.place.partition == 3) {} };
    tokio::time::timeout(3 * STALL_LIMIT, late).await.expect("the new partition is read");
    member.close().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn owners_are_an_error_while_the_broker_is_away() {
    let away = Away::new();
    let kafka = builder(&away.address).connect().unwrap();
    assert!(soon("an answer", kafka.owners("group", &["topic".into()])).await.is_err());
}

/// The group's previous program has left with exactly-once processing under way.
#[tokio::test(flavor = "multi_thread")]
async fn a_member_does_not_start_before_a_commit_that_is_pending_in_a_transaction() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = builder(&bootstrap).partitions(1).connect().unwrap();
    let topics = [filled(&kafka, 3).await];
    let group = unique("exact");
    let config = ClientConfig::new().set("bootstrap.servers", &bootstrap).clone();
    let previous: BaseConsumer = config.clone().set("group.id", &group).create().unwrap();
    let producer: BaseProducer = config.clone().set("transactional.id", &group).create().unwrap();
    let mut offsets = TopicPartitionList::new();
    offsets.add_partition_offset(&topics[0], 0, Offset::Offset(2)).unwrap();
    block_in_place(|| {
        producer.init_transactions(STALL_LIMIT)?;
        producer.begin_transaction()?;
        producer.send_offsets_to_transaction(&offsets, &previous.group_metadata().unwrap(), STALL_LIMIT)
    })
    .unwrap();

    let (member, control) = kafka.subscribe_tracked(&group, &topics).await.unwrap();
    let control = control.unwrap();
    let assigned = wait_until("it is assigned", async || control.status().waiting, |all| !all.is_empty()).await;
    assert!(control.inspect(&assigned, Duration::MAX).await.is_err());
    block_in_place(|| producer.commit_transaction(STALL_LIMIT)).unwrap();
    let states = control.inspect(&assigned, Duration::MAX).await.unwrap();
    assert_eq!(states[0].group.map(|group| group.offset()), Some(2));
    member.close().await;
}

/// Records are removed under a member that has the partition.
#[tokio::test(flavor = "multi_thread")]
async fn a_tracked_member_skips_nothing_by_itself() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = builder(&bootstrap).connect().unwrap();
    let topics = [filled(&kafka, 300).await];
    let (mut member, control) = kafka.subscribe_tracked(&unique("held"), &topics).await.unwrap();
    let control = control.unwrap();
    let first = async || {
        let states = control.inspect(&control.status().waiting, Duration::MAX).await.unwrap_or_default();
        states.into_iter().find(|state| state.assigned.partition == 0)
    };
    let before = wait_until("it is assigned", &first, Option::is_some).await.unwrap();
    let mut until = TopicPartitionList::new();
    until.add_partition_offset(&topics[0], 0, Offset::Offset(7)).unwrap();
    admin(&bootstrap).delete_records(&until, &AdminOptions::new()).await.unwrap();
    control.start(&[(before, 0)]).await.unwrap();

    let after = wait_until("it waits again", &first, Option::is_some).await.unwrap();
    assert_eq!((after.assigned.rejected, after.first), (true, 7));
    control.start(&[(after, 7)]).await.unwrap();
    assert_eq!(read(&mut member, 1).await[0].place.offset, 7);
    member.close().await;
}

/// Acknowledgements come faster than the broker answers their commits. A mock, because a real broker cannot be slowed.
#[tokio::test(flavor = "multi_thread")]
async fn slow_commits_cost_no_membership_in_a_rebalance() {
    let (mock, topics) = (mock_cluster(1), ["t".to_owned()]);
    mock.create_topic("t", 3, 1).unwrap();
    let kafka = builder(&mock.bootstrap_servers()).set("session.timeout.ms", "6000").connect().unwrap();
    let (mut first, control) = kafka.subscribe_tracked("slow", &topics).await.unwrap();
    let control = control.unwrap();
    let assigned = wait_until("it has all partitions", async || control.status().waiting, |all| all.len() == 3).await;
    // the assignor moves the first partition
    let assignment = assigned.iter().find(|at| at.partition == 2).unwrap().assignment;
    mock.broker_round_trip_time(1, Duration::from_millis(200)).unwrap();

    let (_second, other) = kafka.subscribe_tracked("slow", &topics).await.unwrap();
    let other = other.unwrap();
    let acknowledge = async {
        let (mut pace, mut offset) = (tokio::time::interval(Duration::from_millis(10)), 0);
        while other.status().waiting.is_empty() {
            offset += 1;
            first.acknowledge(&[RecordOffset { topic: "t".into(), partition: 2, offset, assignment }]).await.unwrap();
            pace.tick().await;
        }
    };
    soon("the second member's share", acknowledge).await;
    assert_eq!(other.status().waiting.len(), 1, "the first member was expelled");
}
