//! What the coordinator adds to a saga's history, besides the decisions of the state machine.

use super::coordinator::TurnOutput;
use malote_core::{
    Envelope,
    saga::{Direction, Entry, EntryKind, SagaChange, Verdict},
};
use uuid::Uuid;

/// Who has sent a signal or a cancellation.
pub(super) struct Sender {
    pub envelope: Uuid,
    pub actor: Option<String>,
    /// Why `cancel_saga` has returned false.
    pub denied: Option<String>,
}

/// Appends an entry about the whole saga.
fn append(change: &mut SagaChange, what: EntryKind, reason: String) {
    change.instance.entries += 1;
    let (n, reason) = (change.instance.entries, Some(reason));
    change.log.push(Entry { n, what, leg: None, direction: None, attempt: None, envelope: None, reason, actor: None });
}

/// Names the sender in the turn's first entry. A denied cancellation gets an entry, since nobody waits for its outcome.
pub(super) fn attribute(turn: &mut TurnOutput, sender: &Sender) {
    if let Verdict::Denied(why) = &turn.verdict {
        let reason = match turn.change.instance.heading {
            Direction::Do => format!("cancellation denied: {why}"),
            Direction::Undo => "cancellation: compensation has already begun".into(),
        };
        append(&mut turn.change, EntryKind::Ignored, reason);
    }
    name_sender(&mut turn.change, sender);
}

/// Records a message for a saga that has ended, and whose definition this process lacks.
pub(super) fn too_late(mut change: SagaChange, sender: &Sender) -> SagaChange {
    append(&mut change, EntryKind::Ignored, "a signal or cancellation: the saga has ended".into());
    name_sender(&mut change, sender);
    change
}

/// Records a cancellation that was denied when it was requested.
pub(super) fn denied(mut change: SagaChange, sender: &Sender, why: &str) -> SagaChange {
    append(&mut change, EntryKind::Ignored, format!("cancellation denied: {why}"));
    name_sender(&mut change, sender);
    change
}

/// Records a message that belongs to another instance with this ID.
pub(super) fn foreign(mut change: SagaChange, envelope: &Envelope, whose: &str) -> SagaChange {
    append(&mut change, EntryKind::Ignored, format!("{}: it belongs to {whose}", envelope.kind));
    name_sender(&mut change, &Sender { envelope: envelope.id, actor: None, denied: None });
    change
}

fn name_sender(change: &mut SagaChange, sender: &Sender) {
    if let Some(entry) = change.log.first_mut() {
        (entry.envelope, entry.actor) = (Some(sender.envelope), sender.actor.clone());
    }
}
