//! Turns successive diagnoses into a queue of messages, without I/O.

use super::Delivery;
use crate::operate::text::{count, plain};
use chrono::{DateTime, Utc};
use malote_core::internal::diagnosis::{Finding, Kind, Severity, Subject};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use uuid::Uuid;

pub(super) const MAX_ATTEMPTS: u32 = 10;
pub(super) const MAX_PENDING: usize = 1000;

#[derive(Clone)]
pub(super) struct Message {
    /// The same in each attempt.
    pub id: String,
    pub body: Value,
}

impl Message {
    fn new(kind: &str, text: &str, data: &Value, now: DateTime<Utc>) -> Self {
        // chat servers display `text`, and would read a mention or a link between angle brackets
        let text = plain(text).replace('<', "‹").replace('>', "›");
        Self {
            id: Uuid::now_v7().to_string(),
            body: json!({"type": kind, "timestamp": now, "text": text, "data": data}),
        }
    }
}

/// How much of the system a list of open findings covers.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Coverage {
    #[default]
    Nothing,
    Partial,
    Complete,
}

#[derive(Default)]
pub(super) struct Tracker {
    open: BTreeMap<String, (Finding, Value)>,
    /// The IDs found by the last check.
    found: BTreeSet<String>,
    checked: Coverage,
    /// Of the last summary delivered since the start, or since a message was dropped.
    summarized: Coverage,
    queue: VecDeque<Message>,
    /// Of the first message in the queue.
    attempts: u32,
    dropped: u64,
    error: Option<String>,
}

impl Tracker {
    pub fn observe(&mut self, findings: &[(Finding, Value)], now: DateTime<Utc>) {
        let found_before = std::mem::take(&mut self.found);
        for (finding, document) in findings.iter().filter(|(finding, _)| finding.severity >= Severity::Unknown) {
            let id = id(finding);
            // one slow query should not wake anyone
            let is_confirmed = finding.severity == Severity::Critical || found_before.contains(&id);
            if !self.found.insert(id.clone()) || !is_confirmed {
                continue;
            }
            let mut data = document.clone();
            (data["id"], data["service"]) = (json!(id), json!(finding.service));
            if !self.open.contains_key(&id) {
                let text = format!("{} {}", finding.severity.as_str().to_uppercase(), headline(&data));
                self.push(Message::new("finding.opened", &text, &data, now));
            }
            self.open.insert(id, (finding.clone(), data));
        }
        // an unknown participant hides no other finding
        let is_unread = |one: &Finding| one.severity == Severity::Unknown && one.kind != Kind::UnansweredCommand;
        let is_outage = |one: &&Finding| is_unread(one) || one.kind == Kind::BrokerUnreachable;
        let outages: Vec<_> = findings.iter().map(|(finding, _)| finding).filter(is_outage).collect();
        self.checked = if outages.is_empty() { Coverage::Complete } else { Coverage::Partial };
        for (id, (finding, data)) in std::mem::take(&mut self.open) {
            if self.found.contains(&id) || outages.iter().any(|outage| may_hide(outage, &finding)) {
                self.open.insert(id, (finding, data));
            } else {
                self.push(Message::new("finding.closed", &format!("CLOSED {}", headline(&data)), &data, now));
            }
        }
    }

    /// The message to send. A summary is never queued, so it is always current and delays nothing.
    pub fn next(&self, now: DateTime<Utc>) -> Option<Message> {
        self.queue.front().cloned().or_else(|| (self.summarized < self.checked).then(|| self.summary(now)))
    }

    /// Records the result of sending [`next`](Self::next).
    pub fn settle(&mut self, result: Result<(), String>) {
        match (result.is_ok(), self.queue.is_empty()) {
            (true, true) => self.summarized = self.checked,
            (true, false) => self.pop(),
            (false, true) => {}
            (false, false) if self.attempts + 1 < MAX_ATTEMPTS => self.attempts += 1,
            (false, false) => self.drop_oldest(),
        }
        self.error = result.err();
    }

    pub fn delivery(&self) -> Delivery {
        Delivery { pending: self.queue.len(), dropped: self.dropped, error: self.error.clone() }
    }

    fn summary(&self, now: DateTime<Utc>) -> Message {
        let open: Vec<_> = self.open.values().map(|(_, data)| data).collect();
        let complete = self.checked == Coverage::Complete;
        let text = count(open.len() as u64, "open finding") + if complete { "" } else { " in what could be read" };
        let text = open.iter().fold(text, |text, data| format!("{text}; {}", headline(data)));
        Message::new("findings.summary", &text, &json!({"open": open, "complete": complete}), now)
    }

    fn push(&mut self, message: Message) {
        if self.queue.len() == MAX_PENDING {
            self.drop_oldest();
        }
        self.queue.push_back(message);
    }

    fn pop(&mut self) {
        self.queue.pop_front();
        self.attempts = 0;
    }

    fn drop_oldest(&mut self) {
        self.pop();
        self.dropped += 1;
        self.summarized = Coverage::Nothing;
    }
}

/// The same at every check, replica and restart, unlike the summary with its figures.
fn id(finding: &Finding) -> String {
    let service = finding.service.as_ref().map(|service| format!("{service}/")).unwrap_or_default();
    match &finding.subject {
        Some(Subject::Incident(incident)) => format!("{service}{}/{incident}", finding.kind.as_str()),
        _ => format!("{service}{}", finding.kind.as_str()),
    }
}

fn headline(data: &Value) -> String {
    Vec::from_iter(["service", "summary"].into_iter().filter_map(|field| data[field].as_str())).join(": ")
}

/// Whether a finding may be absent only because of an outage.
fn may_hide(outage: &Finding, finding: &Finding) -> bool {
    match finding.kind {
        Kind::BrokerUnreachable | Kind::DatabaseUnreadable => false,
        Kind::CircuitBreaker
        | Kind::DataDiffers
        | Kind::DeadLetters
        | Kind::Incident
        | Kind::OutboxLag
        | Kind::OutboxStopped
        | Kind::RuleOverdue
        | Kind::ScheduledLate
        | Kind::StuckFlows
        | Kind::StuckSagas => outage.service == finding.service,
        // the evidence may come from the broker, or from another service
        _ => true,
    }
}
