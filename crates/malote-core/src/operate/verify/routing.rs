//! Outbox rows that no subscription includes, although one was probably meant to.

use super::report::{Outcome, Report, Unknown};
use crate::{
    event::EventType,
    routing::{Cause, Routing, System, Traffic, Unanswered, similarity::is_misspelling},
    text::count,
};
use std::collections::BTreeMap;

/// Checks each type and topic of each outbox once.
#[derive(Default)]
pub struct RoutingCheck<'a> {
    system: System<'a>,
    stores: BTreeMap<&'a str, &'a Routing>,
    checked: BTreeMap<&'a str, BTreeMap<EventType, Checked<'a>>>,
    /// The description of each command whose participant is unknown.
    unanswered: BTreeMap<&'a str, String>,
}

#[derive(Default)]
struct Checked<'a> {
    events: u64,
    /// The consumers that should have received it, each with the topic that it reads.
    misrouted: Vec<(&'a str, &'a str)>,
    /// Suspected mistakes.
    doubts: Vec<String>,
    /// Whether they make the outcome unknown: one is evident, or its service is strict.
    is_serious: bool,
    /// Whether it is neither declared nor consumed.
    is_undeclared: bool,
}

impl<'a> RoutingCheck<'a> {
    /// Takes the name and the routing of each store.
    pub fn new(stores: BTreeMap<&'a str, &'a Routing>) -> Self {
        Self { system: System::new(stores.values().copied()), stores, ..Self::default() }
    }

    /// Makes the outcome unknown if this command was sent.
    pub fn add_unanswered(&mut self, unanswered: &Unanswered<'a>) {
        self.unanswered.insert(unanswered.command, unanswered.describe());
    }

    /// Counts an event of a service's outbox. Returns the consumers that expect it on another topic, with that topic.
    pub(super) fn add(&mut self, service: &str, event: EventType, has_consumer: bool) -> &[(&'a str, &'a str)] {
        let Some((service, store)) = self.stores.get_key_value(service) else { return &[] };
        let all = self.checked.entry(service).or_default();
        if all.len() >= Traffic::MAX_ROWS && !all.contains_key(&event) {
            return &[];
        }
        let checked = all.entry(event).or_insert_with_key(|event| match self.unanswered.get(&*event.name) {
            Some(doubt) => Checked { doubts: vec![doubt.clone()], is_serious: true, ..Checked::default() },
            None => check(&self.system, store, event, has_consumer),
        });
        checked.events += 1;
        &checked.misrouted
    }

    pub(super) fn complete(self, report: &mut Report) {
        for (service, all) in self.checked {
            if all.len() >= Traffic::MAX_ROWS {
                report.notes.push(format!("{service}: routing is checked only for the first {} types.", all.len()));
            }
            for (EventType { name, topic }, checked) in all {
                let events = count(checked.events, "event");
                if !checked.doubts.is_empty() {
                    report.unmatched += checked.events;
                } else if checked.is_undeclared {
                    report.undeclared += checked.events;
                    report.notes.push(format!("{service}: {name} is not declared on topic {topic} ({events})."));
                }
                for reason in checked.doubts.iter().map(|doubt| format!("{doubt} ({events})")) {
                    match checked.is_serious {
                        true => report.unknown.push(Unknown { name: service.to_owned(), reason }),
                        false => report.notes.push(format!("{service}: {reason}.")),
                    }
                }
            }
        }
        if !report.unknown.is_empty() && report.outcome != Outcome::Missing {
            report.outcome = Outcome::Unknown;
        }
    }
}

fn check<'a>(system: &System<'a>, store: &Routing, event: &EventType, has_consumer: bool) -> Checked<'a> {
    let mut checked = Checked::default();
    for consumer in &system.subscribers {
        let Some(mismatch) = system.mismatch(consumer, event) else { continue };
        match mismatch.cause {
            Cause::Topic { is_certain: true } => {
                checked.misrouted.push((consumer.name(), &mismatch.subscription.topic))
            }
            Cause::Unknown => {}
            cause => {
                checked.is_serious |=
                    consumer.latest.strict_mode || matches!(cause, Cause::Undelivered | Cause::TopicAsType);
                checked.doubts.push(mismatch.describe(consumer.name(), event));
            }
        }
    }
    checked.is_undeclared = !has_consumer && checked.misrouted.is_empty() && store.lacks(event);
    // an earlier version may have been declared at the time
    let is_typo = |of: &&EventType| is_misspelling(&of.name, &event.name);
    if let Some(EventType { name, topic }) = store.intended(event).filter(is_typo).filter(|_| checked.is_undeclared) {
        checked.is_serious |= store.latest().all(|declaration| declaration.strict_mode);
        let published = format!("{} on topic {}", event.name, event.topic);
        checked.doubts.push(format!("{published} has no known consumer, and resembles {name} on topic {topic}"));
    }
    checked.doubts.sort_unstable();
    checked.doubts.dedup();
    checked
}
