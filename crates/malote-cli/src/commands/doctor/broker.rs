//! Checks the broker: whether it answers, each service's topics and rights, and topic retention against the inbox.

use crate::{
    connect::sources,
    input::clock,
    output::{CommandError, ServiceRow, say},
    shared::retention::{days, duplicate_window},
};
use futures::future::join_all;
use malote::{
    Retention, Transport, chain,
    inspect::{Finding, Severity},
    topology::ServiceTopology,
};
use malote_core::{TopicRetention, internal::StoredPlacements};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// Longer than the transport's own timeouts, whose errors name the cause.
pub const TIMEOUT: Duration = Duration::from_secs(15);

pub fn finding(grade: Severity, what: &str, says: impl Into<String>) -> Finding {
    Finding { grade, what: what.into(), says: says.into() }
}

pub fn unknown(what: &str, why: &str) -> Finding {
    finding(Severity::Warning, what, format!("unknown: {why}"))
}

/// The findings of each service. `topics` are checked in addition to those of its flow document.
pub async fn check(
    opened: Result<Option<Arc<dyn Transport>>, CommandError>,
    services: &[String],
    topics: &[String],
    placements: &BTreeMap<String, StoredPlacements>,
) -> Vec<ServiceRow<Finding>> {
    let for_all = |finding: Finding| {
        services.iter().map(|service| ServiceRow { service: service.clone(), row: finding.clone() }).collect()
    };
    let transport = match opened {
        Ok(Some(transport)) => transport,
        Ok(None) => {
            say("malote: the transport was not checked: set --transport or MALOTE_TRANSPORT");
            return Vec::new();
        }
        Err(error) => return for_all(finding(Severity::Fault, "broker", error.to_string())),
    };
    match tokio::time::timeout(clock::timeout(TIMEOUT), transport.ensure(&[])).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => return for_all(finding(Severity::Fault, "broker", chain(&error))),
        Err(_) => return for_all(finding(Severity::Fault, "broker", "the connection timed out")),
    }
    let topology = sources::topology().inspect_err(|error| say(&format!("malote: {error}"))).unwrap_or_default();
    let checks = services.iter().map(async |name| {
        let flow = topology.services.iter().find(|service| service.name == *name);
        ServiceRow::all(name.clone(), check_service(&*transport, name, flow, topics, placements.get(name)).await)
    });
    join_all(checks).await.into_iter().flatten().collect()
}

async fn check_previous_consumer(transport: &dyn Transport, service: &str, consumed: &[String]) -> Vec<Finding> {
    let Some(admin) = transport.groups() else { return Vec::new() };
    let previous = match admin.previous_consumer(service, consumed).await {
        Ok(previous) => previous,
        Err(error) => return vec![unknown("group", &chain(&error))],
    };
    let mut warnings = Vec::new();
    for topic in previous.other_topics {
        let groups = BTreeSet::from_iter(topic.offsets.iter().map(|offset| offset.group.as_str()));
        let readers = if groups.is_empty() { service.to_owned() } else { Vec::from_iter(groups).join(" and ") };
        warnings.push(format!(
            "{} is read by {readers}, but not by this service. If that is the program which it replaces, that must finish the \
             topic, and all its groups must be empty before this service starts",
            topic.name
        ));
    }
    if !previous.merged_topics.is_empty() {
        warnings.push(format!(
            "Kafka Streams reads {} in the order of their timestamps, but malote does not order the records of different topics. A \
             handler must fail, and so be retried, while a record that it needs is missing. A join with a table whose values change \
             would get other values in a backlog, so keep such a service",
            previous.merged_topics.join(", ")
        ));
    }
    if !previous.state_topics.is_empty() {
        warnings.push(format!(
            "Kafka Streams keeps state in {}. This service neither reads nor updates it, so copy it to the database first, and \
             rebuild it before a return",
            previous.state_topics.join(", ")
        ));
    }
    if previous.may_commit_last_handled {
        warnings.push(
            "the group's offsets stay one record behind. If its consumer is idle, it commits the last handled offset instead of the \
             next. Then shift the offsets by 1 for a takeover and by -1 for a return, or a record is repeated or lost in each partition"
                .into(),
        );
    }
    warnings.into_iter().map(|says| finding(Severity::Warning, "group", says)).collect()
}

async fn check_service(
    transport: &dyn Transport,
    name: &str,
    flow: Option<&ServiceTopology>,
    topics: &[String],
    placements: Option<&StoredPlacements>,
) -> Vec<Finding> {
    let mut findings = vec![finding(Severity::Fine, "broker", format!("{} is reachable", transport.system()))];
    if flow.is_none() && topics.is_empty() {
        // the findings of the PostgreSQL log do not depend on topics
        if transport.keeps_checkpoints() {
            findings.extend(
                transport
                    .doctor(name, &[], &[], None)
                    .await
                    .unwrap_or_else(|error| vec![unknown("log", &chain(&error))]),
            );
        }
        findings.push(unknown("topics", "no flow document names them (see `malote map --help`), or use --topic"));
        return findings;
    }
    let consumed = flow.map(ServiceTopology::topics).unwrap_or_default();
    let published = [&flow.map(ServiceTopology::emitted_topics).unwrap_or_default(), topics].concat();
    let checked = transport.doctor(name, &consumed, &published, placements).await;
    findings.extend(checked.unwrap_or_else(|error| vec![unknown("topics", &chain(&error))]));
    findings.extend(super::records::check(transport, name, flow, &consumed, &published).await);
    if !consumed.is_empty() {
        findings.extend(check_previous_consumer(transport, name, &consumed).await);
        findings.push(match transport.keeps(&consumed).await {
            Ok(keeps) => check_retention(keeps),
            Err(error) => unknown("retention", &format!("{}. Until then the inbox is not pruned", chain(&error))),
        });
    }
    findings
}

/// Compares with the defaults, because a service's own settings are in its code.
fn check_retention(keeps: TopicRetention) -> Finding {
    let records = match keeps {
        TopicRetention::For(records) => records,
        TopicRetention::Always => {
            return finding(Severity::Fine, "retention", "unlimited, which sets no bound for the inbox");
        }
        TopicRetention::Unknown => return unknown("retention", "the broker shows none for the consumed topics"),
    };
    let (needed, inbox) = (duplicate_window(records), Retention::default().inbox);
    let (grade, verdict) = match needed < inbox {
        true => (Severity::Fine, "is enough"),
        false => (
            Severity::Warning,
            "is not pruned. Lower the transport's retention, or, in Rust, raise `Retention::inbox` if the service has not",
        ),
    };
    let (records, needed, inbox) = (days(records), days(needed), days(inbox));
    let says = format!(
        "records stay for up to {records} days, so the inbox needs more than {needed}; the default inbox of {inbox} days \
         {verdict}"
    );
    finding(grade, "retention", says)
}
