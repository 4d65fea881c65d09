//! What the coordinator adds to a saga's history, besides the decisions of the state machine.

use crate::saga::{Direction, Entry, EntryKind, SagaChange, Stored, Verdict};
use uuid::Uuid;

/// Who has sent a signal or a cancellation.
pub struct Sender {
    /// The message.
    pub envelope: Uuid,
    /// The operator or service, if the message names one.
    pub actor: Option<String>,
    /// Why `cancel_saga` has returned false.
    pub denied: Option<String>,
}

/// The history entry of a message that does not reach the state machine.
#[derive(Debug)]
pub struct Note {
    pub(in crate::saga) reason: String,
    pub(in crate::saga) envelope: Uuid,
    pub(in crate::saga) actor: Option<String>,
}

impl Note {
    /// Appends it to an instance's history.
    pub fn apply(self, instance: Box<Stored>) -> SagaChange {
        let mut change = SagaChange::of(instance, None);
        append(&mut change, EntryKind::Ignored, self.reason);
        name_sender(&mut change, self.envelope, self.actor);
        change
    }
}

impl Sender {
    pub(in crate::saga) fn note(&self, reason: String) -> Note {
        Note { reason, envelope: self.envelope, actor: self.actor.clone() }
    }

    /// Names the sender in a turn's first entry. A denied cancellation gets an entry, since nobody waits for its outcome.
    pub(in crate::saga) fn sign(&self, change: &mut SagaChange, verdict: &Verdict) {
        if let Verdict::Denied(why) = verdict {
            let reason = match change.instance.heading {
                Direction::Do => format!("cancellation denied: {why}"),
                Direction::Undo => "cancellation: compensation has already begun".into(),
            };
            append(change, EntryKind::Ignored, reason);
        }
        name_sender(change, self.envelope, self.actor.clone());
    }
}

/// Appends an entry about the whole saga.
pub(in crate::saga) fn append(change: &mut SagaChange, what: EntryKind, reason: String) {
    change.instance.entries += 1;
    let (n, reason) = (change.instance.entries, Some(reason));
    change.log.push(Entry { n, what, leg: None, direction: None, attempt: None, envelope: None, reason, actor: None });
}

fn name_sender(change: &mut SagaChange, envelope: Uuid, actor: Option<String>) {
    if let Some(entry) = change.log.first_mut() {
        (entry.envelope, entry.actor) = (Some(envelope), actor);
    }
}

/// Begins the reason of an ignored input, such as a reply of this type. `find_earlier_success` searches stored entries for it.
pub(in crate::saga) fn ignored_prefix(what: &str) -> String {
    format!("{what}: ")
}
