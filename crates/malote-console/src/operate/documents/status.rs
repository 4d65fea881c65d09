//! The status document: an object for each service whose database answered.

use crate::operate::secrets::redacted;
use malote_core::internal::{
    diagnosis::{Broker, Finding, Part, ServiceSnapshot, Snapshot},
    routing::{Declaration, Traffic},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// `commands` writes the commands that a finding suggests.
pub fn of(snapshot: &Snapshot, findings: &[Finding], commands: impl Fn(&Finding) -> Vec<String>) -> Vec<Value> {
    let broker = match &snapshot.broker {
        Broker::Unreachable(why) => Broker::Unreachable(redacted(why)),
        other => other.clone(),
    };
    let documents = snapshot.services.iter().map(|service| {
        // the broker's findings concern every service
        let own = findings.iter().filter(|finding| finding.service.as_ref().is_none_or(|name| *name == service.name));
        let mut document = state(service);
        document["broker"] = json!(broker);
        document["findings"] = own.map(|own| finding(own, &commands(own))).collect();
        document
    });
    documents.collect()
}

fn state(service: &ServiceSnapshot) -> Value {
    let status = &service.status;
    let mut document = json!(status);
    document["outbox"]["oldest"] =
        json!(status.outbox.oldest.as_ref().map(|(kind, key)| json!({"type": kind, "key": key})));
    for (name, value) in [
        ("service", json!(service.name)),
        ("tables", json!({"version": status.tables.0, "known": status.tables.1})),
        ("processes", json!(service.processes)),
        ("backlogs", json!(service.backlogs)),
        ("unhandled", json!(service.unhandled)),
        ("suspended", json!(service.knows(Part::Suspended).then_some(&service.suspended))),
        ("declarations", service.routing.declared().map(declaration).collect()),
        ("traffic", service.routing.traffic.iter().map(traffic).collect()),
        ("flows", json!(service.flows)),
        ("stuck_flows", json!(service.stuck_flows)),
        ("incidents", json!(service.knows(Part::Incidents).then_some(&service.incidents))),
        ("pauses", json!(service.knows(Part::Pauses).then_some(&service.pauses))),
        ("lower_bounds", json!(service.lower_bounds())),
        ("type_limits", json!(service.knows(Part::Pauses).then_some(&service.type_limits))),
        ("partitions", json!(service.partitions)),
    ] {
        document[name] = value;
    }
    document
}

fn declaration(declaration: &Declaration) -> Value {
    json!({
        "service": declaration.service(),
        "strict_mode": declaration.strict_mode,
        "consumes": BTreeSet::from_iter(declaration.subscriptions()),
        "emits": BTreeSet::from_iter(declaration.emitted()),
    })
}

fn traffic(row: &Traffic) -> Value {
    json!({
        "service": row.service,
        "activity": row.activity.as_str(),
        "topic": row.event.topic,
        "type": row.event.name,
        "events": row.events,
        "last_seconds": row.last.as_secs_f64(),
    })
}

pub(crate) fn finding(finding: &Finding, commands: &[String]) -> Value {
    json!({
        "kind": finding.kind.as_str(),
        "severity": finding.severity.as_str(),
        "summary": redacted(&finding.summary),
        "advice": finding.advice,
        "commands": commands,
    })
}
