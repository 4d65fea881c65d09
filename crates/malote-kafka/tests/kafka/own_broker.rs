//! What needs a broker of its own: one that is frozen, or checks ACLs.

use crate::{common::*, partition_counts::grow, partitioners::Database, relay::Relay};
use malote_core::{Report, TopicRetention, Transport, inspect::Severity, internal::Placements};
use malote_kafka::Kafka;
use malote_testkit::servers::{self, acls::*};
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

#[tokio::test(flavor = "multi_thread")]
async fn read_and_write_are_enough_and_what_is_missing_is_named() {
    let Some(_installed) = servers::kafka() else { return };
    let broker = servers::Kafka::start_with(AUTHORIZER).unwrap();
    let (bootstrap, names) =
        (broker.bootstrap(), |names: &[&str]| Vec::from_iter(names.iter().map(|&name| name.into())));
    let connect = |parameters: &str| Kafka::connect(&format!("{bootstrap}?{parameters}")).unwrap();
    let kafka = connect("");
    ensure(&kafka, &names(&["both", "out", "hidden"])).await.unwrap();
    for topic in ["both", "out"] {
        store(&mut kafka.publisher().await.unwrap(), envelopes(topic, 0..40, 40)).await;
    }
    grow(bootstrap, "out", 8).await;
    for (permission, operation, resource, name) in [
        (ALLOW, ALL, CLUSTER, "kafka-cluster"),
        (DENY, CREATE, CLUSTER, "kafka-cluster"),
        (DENY, ALL, TOPIC, "hidden"),
        (DENY, ALL, GROUP, "malote-probe"),
        (DENY, ALL, GROUP, "stranger"),
        (ALLOW, READ, GROUP, "ledger"),
        (ALLOW, WRITE, TOPIC, "new"),
        (ALLOW, WRITE, TOPIC, "out"),
        (ALLOW, WRITE, TOPIC, "both"),
        (ALLOW, READ, TOPIC, "both"),
    ] {
        add_acl(bootstrap, permission, operation, resource, name);
    }

    for topic in ["both", "hidden"] {
        let keeps = async || kafka.keeps(&names(&[topic])).await.map_err(|error| error.to_string());
        let why = wait_until("the settings are hidden", keeps, Result::is_err).await.unwrap_err();
        assert!(why.contains("DescribeConfigs") && why.contains(topic), "{why}");
    }
    let keeps = connect("assumed_retention_days=3").keeps(&names(&["both", "missing"])).await;
    assert_eq!(keeps.unwrap(), TopicRetention::For(HOUR * 24 * 10));

    let kafka = connect("");
    let why = ensure(&kafka, &names(&["both", "new"])).await.unwrap_err().to_string();
    assert!(why.contains("\"new\"") && why.contains("grant Create"), "{why}");
    store(&mut kafka.publisher().await.unwrap(), vec![envelope("both", "k", 40), envelope("out", "k", 40)]).await;
    assert_eq!(kafka.outgrown(), [("out".to_owned(), 8)], "its keys stay, although it cannot be read");
    let mut member = subscribe(&kafka, "ledger", "both").await;
    read(&mut member, 41).await;
    member.close().await;

    let faults = async |group, consumed: &[&str]| {
        let findings = kafka.doctor(group, &names(consumed), &names(&["out"]), None).await.unwrap();
        assert!(findings.iter().any(|finding| finding.says.starts_with("both: unknown retention")), "{findings:#?}");
        Vec::from_iter(findings.into_iter().filter(|finding| finding.grade == Severity::Fault).map(|fault| fault.says))
    };
    assert_eq!(faults("ledger", &["both"]).await, [""; 0]);
    let expected = [
        "hidden: access denied; grant Read",
        "out: cannot be consumed; grant Read",
        "stranger: access denied; grant Read on the group",
    ];
    assert_eq!(faults("stranger", &["both", "hidden", "out"]).await, expected);
}

/// The right `Create` does not include `Describe`, so the topic is not listed, but cannot be created either.
#[tokio::test(flavor = "multi_thread")]
async fn a_hidden_topic_stops_no_other_although_topics_may_be_created() {
    let Some(_installed) = servers::kafka() else { return };
    let broker = servers::Kafka::start_with(AUTHORIZER).unwrap();
    let bootstrap = broker.bootstrap();
    let topics = ["hidden", "only-creatable", "open"].map(str::to_owned);
    ensure(&Kafka::connect(bootstrap).unwrap(), &topics[..1]).await.unwrap();
    add_acl(bootstrap, ALLOW, ALL, CLUSTER, "kafka-cluster");
    add_acl(bootstrap, ALLOW, CREATE, TOPIC, "only-creatable");
    add_acl(bootstrap, DENY, ALL, TOPIC, "hidden");
    let admin = admin(bootstrap);
    let listed = async || admin.inner().fetch_metadata(None, STALL_LIMIT).unwrap().topics().len();
    wait_until("the ACLs are in force", listed, |count| *count == 0).await;

    let kafka = Kafka::connect(bootstrap).unwrap();
    let error = kafka.ensure(&topics).await.unwrap_err();
    assert!(!error.transient && error.to_string().contains("access denied"), "{error}");
    let unreadable = kafka.unreadable(&topics).await.unwrap();
    assert_eq!(Vec::from_iter(unreadable.keys()), ["hidden", "only-creatable"]);
    let batch = Vec::from_iter(topics.iter().map(|topic| envelope(topic, "k", 0)));
    let reports = send(&mut kafka.publisher().await.unwrap(), batch).await;
    assert!(matches!(reports[..], [Report::Unknown(_), Report::Unknown(_), Report::Stored]), "{reports:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn keys_that_cannot_be_read_are_reported_unless_the_partitioner_is_set_for_the_topic() {
    let Some(_installed) = servers::kafka() else { return };
    let broker = servers::Kafka::start_with(AUTHORIZER).unwrap();
    let (bootstrap, topics) = (broker.bootstrap(), ["empty", "used"].map(str::to_owned));
    let kafka = Kafka::connect(bootstrap).unwrap();
    ensure(&kafka, &topics).await.unwrap();
    store(&mut kafka.publisher().await.unwrap(), envelopes("used", 0..40, 40)).await;
    topics.iter().for_each(|topic| add_acl(bootstrap, ALLOW, WRITE, TOPIC, topic));
    wait_until("the ACLs are in force", async || kafka.unreadable(&topics).await.unwrap().len(), |n| *n == 2).await;

    // starts a relay, and checks that it and `doctor` warn only about the `unchecked` partitioner
    let start = async |database: &Database, topic: &str, parameters: &str, unchecked: Option<&str>| {
        let kafka = Kafka::connect(&format!("{bootstrap}?{parameters}")).unwrap();
        let stored = database.stored_placements().await.unwrap();
        let predicted = kafka.doctor("shop", &[], &[topic.to_owned()], stored.as_ref()).await.unwrap();
        let mut warnings = predicted.into_iter().filter(|finding| finding.grade != Severity::Fine);
        let predicted = warnings.find(|finding| finding.says.contains("partitioner")).map(|finding| finding.says);
        let mut publisher = kafka.placing_publisher(Some(database.placements())).await.unwrap();
        store(&mut publisher, envelopes(topic, 0..40, 40)).await;
        let reported = database.finding.lock().unwrap().clone().map(|(_, says)| says);
        let expected = unchecked.map(|name| format!("partitioner {name} for the topic {topic}, but cannot check"));
        for says in [predicted, reported] {
            assert_eq!(says.is_some(), expected.is_some(), "{topic}, {parameters}: {says:?}");
            assert!(says.iter().zip(&expected).all(|(says, expected)| says.contains(expected)), "{says:?}");
        }
    };
    for (parameters, name) in
        [("partitioner=sarama", "sarama"), ("partitioner=java&partitions=6", "java"), ("", "java")]
    {
        let database = Database::default();
        start(&database, "used", parameters, Some(name)).await;
        start(&database, "used", "partitioner.used=java", None).await;

        let earlier_release = Database::default();
        earlier_release.stored.lock().unwrap().is_inherited = true;
        start(&earlier_release, "used", parameters, None).await;
    }
    let database = Database::default();
    for parameters in ["partitioner=sarama", "partitioner=sarama", ""] {
        start(&database, "empty", parameters, None).await;
    }
    start(&database, "empty", "partitioner=java", Some("java")).await;
}
