//! What needs a broker of its own: one that is frozen, or checks ACLs.

use crate::{common::*, relay::Relay};
use malote_core::Transport;
use malote_testkit::servers;
use std::{
    io::{Read, Write},
    net::TcpStream,
    time::Duration,
};

/// The broker is frozen for longer than the delivery limit and thawed, in a loop, under load. Whatever
/// has no report is sent again by a new publisher: the set on the topic is the set sent, and the order
/// of each key holds.
#[tokio::test(flavor = "multi_thread")]
async fn frozen_brokers_leave_no_gap() {
    const FREEZES: usize = 3;
    const ROWS_PER_FREEZE: usize = 1_500;
    const BATCH: usize = 50;
    let Some(broker) = servers::Kafka::start_or_skip() else { return };
    let hasty = builder(broker.bootstrap()).delivery_limit(Duration::from_secs(1)).connect().unwrap();
    let patient = builder(broker.bootstrap()).connect().unwrap();
    let topic = new_topic(&hasty).await;
    let rows = envelopes(&topic, 0..FREEZES * ROWS_PER_FREEZE, 7);
    // a new broker is slow at its first record
    store(&mut patient.publisher().await.unwrap(), rows[..1].to_vec()).await;

    let (mut relay, mut doubts) = (Relay::new(&rows, BATCH), 0);
    for end in (1..=FREEZES).map(|freeze| freeze * ROWS_PER_FREEZE) {
        let open: Vec<usize> = relay.open.range(..end).copied().collect();
        let mut publisher = hasty.publisher().await.unwrap();
        // once the first records are stored, several requests are in flight at a time
        relay.hand_over(&mut publisher, &open[..BATCH]).await;
        relay.settle().await;
        let (before, after) = open[BATCH..].split_at(open.len() / 2);
        relay.hand_over(&mut publisher, before).await;
        broker.sigstop().unwrap();
        relay.hand_over(&mut publisher, after).await;
        relay.settle().await;
        broker.sigcont().unwrap();
        doubts += relay.open.range(..end).count();
    }
    assert!(doubts > 0, "no publisher was ever in doubt");
    assert_eq!(relay.finish(&patient).await, [] as [usize; 0]);

    let on_topic = first_occurrences(numbers(&patient, &topic).await);
    assert_eq!(on_topic.len(), rows.len(), "the set is complete");
    for key in 0..7 {
        let of_key: Vec<_> = on_topic.iter().filter(|n| **n % 7 == key).collect();
        assert!(of_key.is_sorted(), "key {key}");
    }
}

/// Allows everybody to read a topic, which denies everything else on it. The client has no call for ACLs.
fn allow_only_reading(bootstrap: &str, topic: &str) {
    let text = |text: &str| [&i16::try_from(text.len()).unwrap().to_be_bytes(), text.as_bytes()].concat();
    // CreateAcls (30) version 1, without a client id; one ACL: topic (2), literal (3), read (3), allow (3)
    let header = [0, 30, 0, 1, 0, 0, 0, 1, 255, 255, 0, 0, 0, 1];
    let request = [&header[..], &[2], &text(topic), &[3], &text("User:*"), &text("*"), &[3, 3]].concat();
    let mut broker = TcpStream::connect(bootstrap).unwrap();
    broker.write_all(&[&u32::try_from(request.len()).unwrap().to_be_bytes(), &request[..]].concat()).unwrap();
    let mut answer = [0; 18];
    broker.read_exact(&mut answer).unwrap();
    assert_eq!(answer[16..], [0, 0], "the error code");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_retention_that_may_not_be_read_is_an_error_that_names_the_right() {
    let Some(_installed) = servers::kafka() else { return };
    let acls = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n\
                allow.everyone.if.no.acl.found=true\n";
    let broker = servers::Kafka::start_with(acls).unwrap();
    let kafka = builder(broker.bootstrap()).connect().unwrap();
    let topics = [new_topic(&kafka).await];
    assert!(kafka.keeps(&[topics[0].clone(), "missing".into()]).await.is_ok(), "a missing topic lacks no right");
    allow_only_reading(broker.bootstrap(), &topics[0]);
    let keeps = async || kafka.keeps(&topics).await.map_err(|error| error.to_string());
    let why = wait_until("the settings are hidden", keeps, Result::is_err).await.unwrap_err();
    assert!(why.contains("DescribeConfigs") && why.contains(&topics[0]), "{why}");
}
