//! What the publisher promises when a real broker is frozen.

use crate::{common::*, relay::Relay};
use malote_core::Transport;
use malote_testkit::servers;
use std::time::Duration;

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
