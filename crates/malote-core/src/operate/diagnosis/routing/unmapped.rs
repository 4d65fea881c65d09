//! Findings about records that a consumer skips because their topic's format does not map their type.
//!
//! Another program's type names are declared nowhere, so nothing else notices a wrong entry of `types`, or a renamed class.

use super::{NAMED_TYPES, volume};
use crate::{
    event::{EventType, format::Formats},
    finding::{Finding, Kind},
    routing::{Activity, Cause, Subscriber, System, Traffic},
};

/// One finding for each topic.
pub(super) fn findings<'a>(system: &System<'a>, consumer: &Subscriber<'a>, formats: &Formats) -> Vec<Finding> {
    let is_explained = |event: &EventType| {
        let is_published = system.traffic(Activity::Published).any(|row| row.event == *event);
        let has_finding = system.mismatch(consumer, event).is_some_and(|mismatch| mismatch.cause != Cause::Unknown);
        is_published || has_finding || consumer.handles(event)
    };
    let mut findings = Vec::new();
    for (topic, format) in formats.iter().filter(|(_, format)| format.reads_plain_records()) {
        let skips_all = consumer.traffic(Activity::Received).all(|row| row.event.topic != *topic);
        if !format.maps_types() && !skips_all {
            continue;
        }
        let skipped = consumer.traffic(Activity::Skipped).filter(|row| row.event.topic == *topic && row.is_recent());
        let rows =
            Vec::from_iter(skipped.filter(|row| !format.names_type(&row.event.name) && !is_explained(&row.event)));
        if !rows.is_empty() {
            findings.push(finding(consumer.name(), topic, &rows));
        }
    }
    findings
}

fn finding(consumer: &str, topic: &str, rows: &[&Traffic]) -> Finding {
    let types = rows.iter().take(NAMED_TYPES).map(|row| format!("{} ({})", row.event.name, volume(row)));
    let summary =
        format!("{consumer} skips types that the format of {topic} does not map: {}", Vec::from_iter(types).join(", "));
    let advice = "In `types` of the topic's format, map each name to the type that handles it, and then move the consumer's position \
                  back. To skip a type on purpose, map it to itself.";
    Finding::new(Kind::UnmatchedSubscription, summary).advice(advice)
}
