//! Tables of librdkafka's settings: aliases, fixed values, and which client each applies to.

use super::ConfigError;

/// Settings with two names.
const ALIASES: &[[&str; 2]] = &[
    ["acks", "request.required.acks"],
    ["bootstrap.servers", "metadata.broker.list"],
    ["compression.type", "compression.codec"],
    ["delivery.timeout.ms", "message.timeout.ms"],
    ["enable.auto.commit", "auto.commit.enable"],
    ["linger.ms", "queue.buffering.max.ms"],
    ["max.in.flight", "max.in.flight.requests.per.connection"],
    ["max.partition.fetch.bytes", "fetch.message.max.bytes"],
    ["retries", "message.send.max.retries"],
    ["sasl.mechanism", "sasl.mechanisms"],
    ["sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.id"],
    ["sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.client.secret"],
];

/// Settings that are fixed: the name, the values that say the same, why.
const FIXED: &[(&str, &[&str], &str)] = &[
    ("acks", &["all", "-1"], "a record counts as stored only when every replica in sync has it"),
    ("enable.idempotence", &["true"], "without it a retry inside the client may reorder or double records"),
    ("enable.gapless.guarantee", &["true"], "without it records behind a failed one overtake it"),
    ("message.timeout.ms", &[], "it expires single records and lets later ones overtake them; use delivery_limit"),
    ("queuing.strategy", &["fifo"], "records leave in the order in which they were sent"),
    ("delivery.report.only.error", &["false"], "every record needs its own report"),
    ("transactional.id", &[], "malote uses no Kafka transactions"),
    ("partitioner", &[], "malote computes the partition; use Builder::partitioner"),
    ("enable.auto.commit", &["false"], "offsets are committed only after the handlers' transactions"),
    ("enable.auto.offset.store", &["false"], "offsets are committed only after the handlers' transactions"),
    ("auto.offset.reset", &["earliest", "smallest", "beginning"], "a group without a position would miss records"),
    ("allow.auto.create.topics", &["false"], "topics are created on purpose, with a stated number of partitions"),
    ("isolation.level", &["read_committed"], "records of aborted transactions never happened"),
    ("partition.assignment.strategy", &["cooperative-sticky"], "a rebalance must not stop the partitions that stay"),
    ("group.protocol", &["classic"], "assignments are counted by the classic protocol's callbacks"),
    ("group.id", &[], "it is given with each subscription"),
    ("bootstrap.servers", &[], "it is given with the builder"),
];

/// Settings that only a consumer knows, by the beginning of their name.
pub(super) const CONSUMER: &[&str] = &[
    "auto.",
    "check.crcs",
    "consume.",
    "coordinator.query.interval.ms",
    "enable.auto.",
    "enable.partition.eof",
    "fetch.",
    "group.",
    "heartbeat.interval.ms",
    "isolation.level",
    "max.partition.fetch.bytes",
    "max.poll.",
    "offset.store.",
    "partition.assignment.strategy",
    "queued.",
    "session.timeout.ms",
    "share.",
];

/// Settings that only a producer knows, by the beginning of their name.
pub(super) const PRODUCER: &[&str] = &[
    "acks",
    "batch.",
    "compression.",
    "delivery.",
    "enable.gapless.guarantee",
    "enable.idempotence",
    "linger.ms",
    "message.send.max.retries",
    "produce.",
    "queue.buffering.",
    "queuing.",
    "request.",
    "retries",
    "sticky.partitioning.",
    "transaction.",
];

/// Both names of a setting that has two, else none.
pub(super) fn names(key: &str) -> &'static [&'static str] {
    ALIASES.iter().find(|names| names.contains(&key)).map_or(&[], |names| names)
}

/// Whether a setting may have this value.
pub(super) fn check(key: &str, value: &str) -> Result<(), ConfigError> {
    let is = |name: &str| name == key || names(key).contains(&name);
    let fixed = FIXED.iter().find(|(name, same, _)| is(name) && !same.contains(&value));
    if let Some((_, _, why)) = fixed {
        return Err(ConfigError::Fixed { key: key.to_owned(), why });
    }
    Ok(())
}
