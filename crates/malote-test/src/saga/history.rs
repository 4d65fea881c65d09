//! Checks a saga's history: intents come before outcomes, each operation has one answer, nothing is missing.

use malote_core::saga::{Answered, Direction, Entry, EntryKind, LegId, OperationId, Outline, Send};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// What the entries so far say.
#[derive(Default)]
pub(super) struct History {
    entries: u64,
    asked: BTreeSet<OperationId>,
    answered: BTreeMap<OperationId, Answered>,
    /// Legs whose last definite answer, before anything was asked to undo them, was a refusal.
    refused: BTreeSet<LegId>,
}

impl History {
    /// Checks an instance's new entries against the commands that were sent with them.
    pub fn read(&mut self, saga: Uuid, outline: &Outline, entries: &[Entry], sends: &[Send]) -> Result<(), String> {
        let mut sends = sends.iter();
        for entry in entries {
            self.entries += 1;
            if entry.n != self.entries {
                return broken("entries are numbered without gaps", entry);
            }
            let Some(operation) = entry.operation(saga) else { continue };
            let step = outline.steps.iter().find(|step| step.name == operation.leg.step);
            let has_command = !step.is_some_and(|step| step.is_wait() || step.is_sleep());
            match entry.what {
                EntryKind::Asked
                    if has_command && sends.next().map(|send| &send.address.operation) != Some(&operation) =>
                {
                    return broken("every intent in the history is sent", entry);
                }
                EntryKind::Asked => drop(self.asked.insert(operation)),
                EntryKind::Done | EntryKind::Refused | EntryKind::Silent | EntryKind::Unreadable => {
                    // a late signal replaces a missed deadline
                    if !has_command && self.answered.get(&operation) == Some(&Answered::Refused) {
                        self.answered.remove(&operation);
                    }
                    self.outcome(entry, operation)?
                }
                EntryKind::Skipped => drop(self.refused.remove(&operation.leg)),
                _ => {}
            }
        }
        match sends.next() {
            None => Ok(()),
            Some(send) => Err(format!("law broken: what is sent is in the history: {}", send.address.operation)),
        }
    }

    fn outcome(&mut self, entry: &Entry, operation: OperationId) -> Result<(), String> {
        if !self.asked.contains(&operation) {
            return broken("an outcome follows its intent", entry);
        }
        let answer = match entry.what {
            EntryKind::Done => Answered::Done,
            EntryKind::Refused => Answered::Refused,
            _ => return Ok(()),
        };
        if operation.direction == Direction::Do && !self.undo_asked(&operation.leg) {
            match answer {
                Answered::Refused => drop(self.refused.insert(operation.leg.clone())),
                Answered::Done => drop(self.refused.remove(&operation.leg)),
            }
        }
        match self.answered.insert(operation, answer) {
            None => Ok(()),
            Some(_) => broken("an operation is answered once", entry),
        }
    }

    fn undo_asked(&self, leg: &LegId) -> bool {
        self.asked.iter().any(|operation| operation.direction == Direction::Undo && operation.leg == *leg)
    }

    /// The definite answer to an operation.
    pub fn definite(&self, operation: &OperationId) -> Option<Answered> {
        self.answered.get(operation).copied()
    }

    /// Whether the operation was refused before its compensation was sent. A later refusal is harmless.
    pub fn was_refused(&self, operation: &OperationId) -> bool {
        self.definite(operation) == Some(Answered::Refused) && self.refused.contains(&operation.leg)
    }
}

fn broken(law: &str, entry: &Entry) -> Result<(), String> {
    Err(format!("law broken: {law}: entry {}", entry.n))
}
