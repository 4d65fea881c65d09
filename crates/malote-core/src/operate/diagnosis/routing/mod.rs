//! Findings about events that miss their consumers, or contradict a declaration.

mod commands;
mod order;
#[cfg(test)]
mod tests;
mod unmapped;

use super::Snapshot;
use crate::{
    event::{EventType, format::Formats, pattern::is_pattern},
    finding::{Finding, Kind},
    routing::{Activity, Cause, Mismatch, Routing, Subscriber, System, Traffic, similarity::distance},
    text::{age, count},
};
use std::collections::BTreeMap;

/// How many skipped or undeclared types are named.
const NAMED_TYPES: usize = 10;
const DELIVER_ALL: &str = "Remove `types` and `commands` from the sidecar's settings, and --type and --command from its \
                           options, so that it delivers all that the service declares.";
const UPDATE_DECLARATION: &str = "The application has a handler that the sidecar's declaration lacks. Run `malote declaration`, and \
                                  restart the sidecar with the new file.";

pub(super) fn findings(snapshot: &Snapshot) -> Vec<Finding> {
    let system = System::new(snapshot.services.iter().map(|service| &service.routing));
    let mut findings = Vec::new();
    let mut add = |service: &str, is_strict: bool, finding: Finding| {
        let is_critical = is_strict && finding.kind != Kind::NotChecked;
        findings.push(Finding { service: Some(service.to_owned()), ..finding.critical_if(is_critical) });
    };
    for consumer in &system.subscribers {
        let (name, service) = (consumer.name(), &snapshot.services[consumer.store].name);
        // a database that is listed under several names reports each service under its own
        let is_own = |of: &Subscriber<'_>| of.name() == name && snapshot.services[of.store].name == name;
        if service == name || !system.subscribers.iter().any(is_own) {
            let is_strict = snapshot.strict_mode || consumer.latest.strict_mode;
            of_consumer(&system, consumer, &snapshot.services[consumer.store].formats)
                .into_iter()
                .for_each(|finding| add(service, is_strict, finding));
        }
    }
    for service in &snapshot.services {
        let all = undeclared(&service.routing).into_iter().chain(overflow(&service.routing));
        all.for_each(|finding| add(&service.name, snapshot.is_strict(service), finding));
    }
    findings.extend(commands::findings(snapshot));
    findings.extend(order::findings(snapshot));
    findings
}

fn of_consumer<'a>(system: &System<'a>, consumer: &Subscriber<'a>, formats: &Formats) -> Vec<Finding> {
    let mut missed = BTreeMap::<Mismatch<'_>, Vec<&Traffic>>::new();
    let traffic = consumer.traffic(Activity::Skipped).chain(system.traffic(Activity::Published));
    for row in traffic.filter(|row| row.is_recent()) {
        let is_past = |of: &Mismatch<'_>| {
            matches!(of.cause, Cause::Topic { .. }) && system.is_rerouted(consumer, of.subscription, row)
        };
        if let Some(mismatch) = system.mismatch(consumer, &row.event).filter(|of| !is_past(of)) {
            let rows = missed.entry(mismatch).or_default();
            rows.extend(rows.iter().all(|known| known.event != row.event).then_some(row));
        }
    }
    // the most specific cause of each subscription
    let mut missed = Vec::from_iter(missed);
    missed.dedup_by_key(|(mismatch, _)| mismatch.subscription);

    let is_reported = |event: &EventType| missed.iter().any(|(mismatch, _)| mismatch.subscription == event);
    let undelivered = consumer.latest.all_undelivered().filter(|of| !is_reported(of) && !consumer.handles(of));
    let undelivered = undelivered.map(|subscription| {
        let summary = Mismatch { subscription, cause: Cause::Undelivered }.describe(consumer.name(), subscription);
        Finding::new(Kind::UndeliveredType, summary).advice(delivery_advice(consumer, subscription)).warning_if(true)
    });
    let warnings = consumer.latest.warnings.iter().chain(&consumer.latest.drift.warning);
    let warnings = warnings.map(|warning| Finding::new(Kind::SettingsWarning, warning));
    let missed = missed.iter().filter_map(|(mismatch, rows)| missed_events(consumer, *mismatch, rows));
    missed.chain(unmapped::findings(system, consumer, formats)).chain(undelivered).chain(warnings).collect()
}

fn delivery_advice(consumer: &Subscriber<'_>, subscription: &EventType) -> &'static str {
    if consumer.latest.undelivered.contains(subscription) { DELIVER_ALL } else { UPDATE_DECLARATION }
}

fn missed_events(subscriber: &Subscriber<'_>, mismatch: Mismatch<'_>, rows: &[&Traffic]) -> Option<Finding> {
    let consumer = subscriber.name();
    let EventType { name: subscribed, topic: read } = mismatch.subscription;
    let nearest = rows.iter().min_by_key(|row| distance(subscribed, &row.event.name))?;
    let EventType { name, topic } = &nearest.event;
    let summary = format!("{} ({})", mismatch.describe(consumer, &nearest.event), volume(nearest));
    let (kind, advice) = match mismatch.cause {
        Cause::Undelivered => (Kind::UndeliveredType, delivery_advice(subscriber, mismatch.subscription).to_owned()),
        // a replay might deliver events that are meant for others
        Cause::Topic { is_certain: false } => {
            let advice =
                format!("Subscribe on {topic}, or publish on {read}. If both are intended, declare both in `emits`.");
            return Some(Finding::new(Kind::MisroutedEvent, summary).advice(advice).warning_if(true));
        }
        Cause::Topic { .. } => {
            (Kind::MisroutedEvent, format!("Subscribe on {topic}; or publish on {read}, and replay the events there."))
        }
        Cause::TopicAsType => (
            Kind::UnmatchedSubscription,
            format!("{topic} is a topic, not a type. Subscribe to {name}={topic}, or to *={topic} for all its types."),
        ),
        Cause::Type | Cause::NoPublisher if is_pattern(subscribed) => {
            let types = Vec::from_iter(rows.iter().take(NAMED_TYPES).map(|row| &*row.event.name)).join(", ");
            (Kind::UnmatchedSubscription, format!("Correct the pattern; the types that it misses include {types}."))
        }
        Cause::Type => {
            (Kind::UnmatchedSubscription, format!("Subscribe to {name} on topic {topic}, or correct its publisher."))
        }
        Cause::NoPublisher => (
            Kind::UnmatchedSubscription,
            format!("No known service emits {subscribed}. Subscribe to the intended type; the nearest is {name}."),
        ),
        Cause::Unknown => {
            let summary =
                format!("{subscribed} has not occurred on topic {topic}, where {consumer} skips other events");
            let advice =
                format!("No known service declares it. It may be rare, new or mistyped; the nearest type is {name}.");
            return Some(Finding::new(Kind::NotChecked, summary).advice(advice));
        }
    };
    // all types of the topic, which keeps their order
    let mut replay = vec!["replay", "--consumer", consumer, "--topic", topic];
    let finding = match mismatch.cause {
        Cause::Topic { .. } => {
            replay.extend(["--type", name, "--to-topic", read]);
            Finding::new(kind, summary).advice(advice)
        }
        _ => Finding::new(kind, summary).advice(advice + " Then replay what was skipped."),
    };
    replay.extend(["--reason", "TEXT"]);
    Some(finding.global_command(&replay))
}

fn volume(row: &Traffic) -> String {
    format!("{} {}, the last {} ago", count(row.events, "event"), row.activity.as_str(), age(row.last.as_secs_f64()))
}

fn undeclared(routing: &Routing) -> Vec<Finding> {
    let mut rows =
        routing.traffic.iter().filter(|row| row.is_undeclared && row.is_recent() && routing.lacks(&row.event));
    let finding = |row: &Traffic| {
        let EventType { name, topic } = &row.event;
        let fix = match routing.intended(&row.event) {
            Some(of) if of.name == *name => {
                format!("Publish it on its declared topic {}, or correct `emits`.", of.topic)
            }
            Some(of) => format!("Publish it as {}, or add it to `emits`.", of.name),
            None => "Add it to `emits`, or correct the publisher.".to_owned(),
        };
        Finding::new(Kind::UndeclaredEvent, format!("{name} is not declared on topic {topic} ({})", volume(row)))
            .advice(fix + " Then restart the service or its sidecar.")
            .command(&["outbox", "--type", name, "--topic", topic])
    };
    let mut findings: Vec<_> = rows.by_ref().take(NAMED_TYPES).map(finding).collect();
    let more = rows.count() as u64;
    let summary = format!("{}; see `traffic` in `malote status --json`", count(more, "more undeclared type"));
    findings.extend((more > 0).then(|| Finding::new(Kind::UndeclaredEvent, summary)));
    findings
}

fn overflow(routing: &Routing) -> impl Iterator<Item = Finding> {
    let groups =
        routing.traffic.chunk_by(|one, other| (&one.service, one.activity) == (&other.service, other.activity));
    groups.filter(|rows| rows.len() >= Traffic::MAX_ROWS).map(|rows| {
        let (max, activity) = (Traffic::MAX_ROWS, rows[0].activity.as_str());
        Finding::new(Kind::NotChecked, format!("routing is checked only for the first {max} {activity} types"))
    })
}
