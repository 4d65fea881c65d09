//! Where a group begins, and that it never goes back or forward past anything, on a real broker.

use crate::common::*;
use malote_core::{TopicRetention, Transport};
use malote_testkit::servers;
use rdkafka::{
    ClientConfig, Offset, TopicPartitionList,
    admin::AdminOptions,
    consumer::{BaseConsumer, Consumer},
};
use std::{collections::BTreeSet, time::Duration};
use test_support::log_capture::LogCapture;

/// What a group has committed of each partition; none counts as 0.
async fn committed(bootstrap: &str, group: &str, topic: &str) -> Vec<i64> {
    let (bootstrap, group, topic) = (bootstrap.to_owned(), group.to_owned(), topic.to_owned());
    let asked = tokio::task::spawn_blocking(move || {
        let consumer: BaseConsumer =
            ClientConfig::new().set("bootstrap.servers", bootstrap).set("group.id", group).create().unwrap();
        let mut list = TopicPartitionList::new();
        list.add_partition_range(&topic, 0, 2);
        consumer.committed_offsets(list, STALL_LIMIT).unwrap()
    });
    let list = asked.await.unwrap();
    let offset = |partition| list.elements().iter().find(|e| e.partition() == partition).map(|e| e.offset());
    (0..3).map(|partition| if let Some(Offset::Offset(at)) = offset(partition) { at } else { 0 }).collect()
}

/// A group that is new, and one whose offsets were forgotten, begins at the oldest record.
#[tokio::test(flavor = "multi_thread")]
async fn a_group_without_a_position_starts_at_the_oldest_record() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = builder(&bootstrap).connect().unwrap();
    let (topic, group) = (filled(&kafka, 100).await, unique("new"));
    for again in 0..2 {
        let mut member = subscribe(&kafka, &group, &topic).await;
        let all = read(&mut member, 100).await;
        assert_eq!(all.iter().map(number).collect::<BTreeSet<_>>().len(), 100, "time {again}");
        member.acknowledge(&places(&all)).await.unwrap();
        member.close().await;
        assert_eq!(committed(&bootstrap, &group, &topic).await.iter().sum::<i64>(), 100);
        let gone = admin(&bootstrap).delete_groups(&[&group], &AdminOptions::new()).await.unwrap();
        assert!(gone[0].is_ok(), "{gone:?}");
    }
}

/// A partition goes to another member, which handles it to its end, and comes back. What its former owner
/// has to say about it then, from before, moves nothing.
#[tokio::test(flavor = "multi_thread")]
async fn a_former_owner_takes_no_offset_back() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = lazy(&bootstrap).connect().unwrap();
    let (topic, group) = (filled(&kafka, 900).await, unique("former"));
    let mut first = subscribe(&kafka, &group, &topic).await;
    let before = read(&mut first, 900).await;
    let mut second = subscribe(&kafka, &group, &topic).await;
    let mut theirs = soon("the second member's share", second.next(1000)).await.unwrap();
    let moved: BTreeSet<i32> = theirs.iter().map(|delivery| delivery.place.partition).collect();
    let unread = before.iter().filter(|delivery| moved.contains(&delivery.place.partition)).count() - theirs.len();
    theirs.extend(read(&mut second, unread).await);
    second.acknowledge(&places(&theirs)).await.unwrap();
    second.close().await;
    let handled = committed(&bootstrap, &group, &topic).await;
    assert!(moved.iter().all(|partition| handled[*partition as usize] > 10), "{handled:?} of {moved:?}");

    // shows that they have come back
    read_to_end(&kafka, &mut first, &topic, moved.iter().copied()).await;
    let late = before.iter().filter(|d| moved.contains(&d.place.partition) && d.place.offset < 10);
    first.acknowledge(&places(late)).await.unwrap();
    first.close().await;
    let after = committed(&bootstrap, &group, &topic).await;
    assert!(after.iter().zip(&handled).all(|(after, handled)| after >= handled), "{handled:?}, then {after:?}");
}

/// A group was away for longer than its topic keeps records.
#[tokio::test(flavor = "multi_thread")]
async fn a_group_whose_records_are_gone_goes_on_at_the_oldest_and_says_so() {
    let Some(bootstrap) = servers::kafka() else { return };
    let kafka = builder(&bootstrap).connect().unwrap();
    let (topic, group) = (filled(&kafka, 600).await, unique("away"));
    let mut member = subscribe(&kafka, &group, &topic).await;
    let all = read(&mut member, 600).await;
    member.acknowledge(&places(all.iter().filter(|delivery| delivery.place.offset < 20))).await.unwrap();
    member.close().await;
    assert_eq!(committed(&bootstrap, &group, &topic).await, [20; 3]);
    // as retention does, at a moment of our choice
    let mut until = TopicPartitionList::new();
    for partition in 0..3 {
        until.add_partition_offset(&topic, partition, Offset::Offset(33)).unwrap();
    }
    admin(&bootstrap).delete_records(&until, &AdminOptions::new()).await.unwrap();

    let log_capture = LogCapture::listen();
    let left: BTreeSet<usize> = all.iter().filter(|delivery| delivery.place.offset >= 33).map(number).collect();
    for group in [&group, &unique("later")] {
        let mut member = subscribe(&kafka, group, &topic).await;
        let rest = read(&mut member, left.len()).await;
        assert_eq!(rest.iter().map(number).collect::<BTreeSet<_>>(), left);
        member.acknowledge(&places(&rest)).await.unwrap();
        member.close().await;
    }
    let mut lines = log_capture.lines();
    lines.sort();
    let expected: Vec<String> = (0..3).map(|partition| format!("{group} {topic} {partition} 20 32")).collect();
    assert_eq!(lines, expected, "the new group has missed nothing");
}

/// A record goes with its segment, when the newest one in that is old enough.
#[tokio::test(flavor = "multi_thread")]
async fn a_topic_keeps_records_for_its_time_and_that_of_a_segment() {
    let Some(bootstrap) = servers::kafka() else { return };
    let name = unique("kept");
    create(&bootstrap, &name, &[("retention.ms", "3600000"), ("segment.ms", "600000")]).await;
    let kafka = builder(&bootstrap).connect().unwrap();
    let topics = [unique("always"), name];
    create(&bootstrap, &topics[0], &[("retention.ms", "-1")]).await;
    assert_eq!(kafka.keeps(&topics[..1]).await.unwrap(), TopicRetention::Always);
    let expected = TopicRetention::For(Duration::from_secs(70 * 60));
    assert_eq!(kafka.keeps(&topics).await.unwrap(), expected);
    assert_eq!(kafka.keeps(&[topics[1].clone(), unique("missing")]).await.unwrap(), expected);
    // the broker's week, and a day for a segment
    assert_eq!(kafka.keeps(&[new_topic(&kafka).await]).await.unwrap(), TopicRetention::For(HOUR * 24 * 8));
}
