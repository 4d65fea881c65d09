//! Whether events reach their consumers at all: in a version that they handle, and on their topic.

use super::finding::{Finding, Subject};
use malote::topology::{Map, ServiceTopology};
use std::collections::BTreeSet;

/// Whether malote itself writes and reads this type.
pub fn is_internal(event: &str) -> bool {
    event.starts_with("malote.") || event.ends_with(".saga-timer.v1")
}

/// A type's name without its version.
pub fn stem(event: &str) -> &str {
    let unnumbered = event.trim_end_matches(|c: char| c.is_ascii_digit());
    unnumbered
        .strip_suffix(['v', 'V'])
        .filter(|_| unnumbered != event)
        .unwrap_or(event)
        .trim_end_matches(['.', '_', '-', '/'])
}

pub fn check(map: &Map, consumer: &ServiceTopology, findings: &mut Vec<Finding>) {
    let name = &consumer.name;
    for mistake in &consumer.mistakes {
        let subject = Subject { event: name.clone(), ..Subject::default() };
        findings.push(Finding::error("invalid", subject, format!("it would not start: {mistake}"), String::new()));
    }
    let consumed: Vec<_> =
        consumer.routes.iter().map(|route| &route.consumes).filter(|event| !is_internal(&event.name)).collect();
    for wanted in consumed.iter().map(|event| stem(&event.name)).collect::<BTreeSet<_>>() {
        let handled: Vec<_> = consumed.iter().filter(|event| stem(&event.name) == wanted).collect();
        let mut has_producer = false;
        for producer in &map.flow.services {
            let published: BTreeSet<_> = producer.all_emitted().filter(|event| stem(&event.name) == wanted).collect();
            let Some(latest) = published.last() else { continue };
            has_producer = true;
            let shared =
                published.iter().filter_map(|sent| Some((sent, handled.iter().find(|read| read.name == sent.name)?)));
            let shared: Vec<_> = shared.collect();
            let mut error = |problem, event: &str, message, advice| {
                findings.push(Finding::error(problem, Subject::new(event, name, &producer.name), message, advice));
            };
            if shared.is_empty() {
                let message = format!("{name} handles only {}, so it would miss these events", handled[0].name);
                let advice =
                    format!("Let {name} handle the later version and convert the earlier one, and deploy that first.");
                error("not-handled", &latest.name, message, advice);
            }
            for (sent, read) in shared.into_iter().filter(|(sent, read)| sent.topic != read.topic) {
                let message =
                    format!("it is published to the topic {}, but {name} reads it from {}", sent.topic, read.topic);
                error("topic", &sent.name, message, "Declare the same topic on both sides.".to_owned());
            }
        }
        if !has_producer && !handled.iter().any(|event| map.has_publisher(name, &event.name)) {
            let advice = "Add its producer's flow document to malote.toml, or declare the producer there.".to_owned();
            let subject = Subject::new(&handled[0].name, name, "");
            findings.push(Finding::error("no-producer", subject, "no service publishes it".to_owned(), advice));
        }
    }
}
