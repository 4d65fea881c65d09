//! Keeps a saga from acting on the messages of another one that had its ID before a restore.
//!
//! Suppose that order 17 is paid, a restore loses it, and a new customer gets the number 17. The old reply "charged" is
//! still on the transport, and would ship the new order unpaid. So each instance has an *origin*, which its messages
//! carry and which shows how it began.
//!
//! If the origins match, the same order has started again, and the instance *continues* the lost saga. Otherwise the
//! two are *rivals*. The instance is then *held*: it is stuck, and the messages of both wait until an operator chooses.
//! An instance that has ended or is compensating cannot be held, so its rival's messages are reported and ignored.
//!
//! An instance without *legs* has not begun its first step. The *scan* reads the unread messages once after a restore,
//! and stores what they show of lost sagas. The checks here store what it has missed.
//!
//! `self.known` is what the store has of this instance's past. It shows a *conflict* if the lost saga is a rival, had
//! another version, or had another ID but the same starting event. A check returns `Ok` to pass its input on, `stop`
//! with a decision, or `settled` if nothing remains to be done.

use super::{
    Effect, Hold, Ignored, LostInput, Next, Origin, Relation, Wait,
    cancellation::applies,
    recover::{Case, Check, settled, stop},
};
use crate::{
    event::Envelope,
    finding::IncidentKind,
    saga::{
        Address, Direction, Input, Instance, Loaded, SagaAction, Stored,
        coordinator::{history::Note, incoming::Incoming, messages::GIVEN_UP},
    },
};

impl Case<'_> {
    /// Holds a new instance that conflicts with a lost saga, or lets it continue the one that it repeats.
    pub(super) fn start(&mut self, instance: &Stored) -> Check {
        if let Some(conflict) = self.known.conflict(instance) {
            return self.hold(instance, conflict);
        }
        self.continue_lost(Vec::from_iter(self.known.continued().cloned()));
        Ok(())
    }

    /// Passes on only the instance's own messages.
    pub(super) fn check_origin(&mut self, instance: &Stored, message: &Incoming<'_>) -> Check {
        let sent_by = Origin::of(message.envelope);
        match (self.known.relation(sent_by.as_ref()), sent_by) {
            (Relation::Expired, _) => ignore(message, "an earlier saga with this ID"),
            (Relation::Rival, Some(rival)) => self.check_rivals_message(instance, message, rival),
            (_, sent_by) => self.check_own_message(instance, message, sent_by),
        }
    }

    fn check_rivals_message(&mut self, instance: &Stored, message: &Incoming<'_>, rival: Origin) -> Check {
        // The rival started after the lost saga that this instance continues. So it was the intruder on that ID, and is
        // no reason to hold this instance.
        let is_interim = self.known.continued().is_some_and(|lost| rival.is_later_than(lost));
        if is_interim {
            return ignore(message, "a saga that took this ID between two restores");
        }
        if instance.goes_forward() {
            // Once the message is parked, `deferral` holds the instance.
            return stop(Next::Wait(Wait::Held));
        }
        self.report_late_rival(instance, rival);
        ignore(message, "a saga with this ID that a restore has lost")
    }

    fn check_own_message(&mut self, instance: &Stored, message: &Incoming<'_>, sent_by: Option<Origin>) -> Check {
        let conflict = self.known.conflict(instance);
        let is_contested = instance.goes_forward() && (conflict.is_some() || Hold::of(instance).is_some());
        // Cancelling this instance settles the conflict, so that need not wait. The exception is a lost saga of another
        // version, whose steps this version may fail to undo.
        let is_choice = matches!(message.input, Input::Act(..)) && !matches!(conflict, Some(Hold::Version(_)));
        if is_contested && !is_choice {
            return stop(Next::Wait(Wait::Held));
        }
        self.continue_lost(sent_by.iter().chain(self.known.continued()).cloned().collect());

        // Store how far the lost saga had come, because the scan misses a reply that is published after it.
        if instance.goes_forward()
            && let Some(origin) = sent_by
            && let Some(input) = lost_progress(instance, message)
        {
            self.effects.push(Effect::SaveLoss(origin, vec![input]));
        }
        Ok(())
    }

    /// Runs after a message has been parked (stored for a retry). Stores what it shows of a lost saga, and holds an
    /// instance that has that saga's ID. `GIVEN_UP` is the notice that a command is a dead letter, which is no reply.
    pub(super) fn deferral(&mut self, loaded: &Loaded, envelope: &Envelope, is_command: bool) -> Check {
        let is_lost =
            |origin: &Origin| *loaded == Loaded::Absent || self.known.relation(Some(origin)) == Relation::Rival;
        let lost = Origin::of(envelope).filter(is_lost);
        let shows_loss = lost.is_some();
        if let Some(lost) = lost {
            // The scan misses a reply that is published after it, and the parked message may be erased.
            let is_reply = !is_command && envelope.kind != GIVEN_UP;
            let inputs = answered(envelope, is_reply).into_iter().chain(LostInput::version_of(envelope));
            self.effects.push(Effect::SaveLoss(lost, inputs.collect()));
        }

        // Only a stored instance can be held.
        let Loaded::Present(instance) = loaded else { return settled() };
        match self.known.conflict(instance) {
            Some(conflict) => self.hold(instance, conflict),
            None if shows_loss => self.hold(instance, Hold::Rival),
            None => settled(),
        }
    }

    /// Reports the conflict and makes the instance stuck, unless it is held already or no longer goes forward.
    fn hold(&mut self, instance: &Stored, hold: Hold) -> Check {
        if Hold::of(instance).is_some() || !instance.goes_forward() {
            return settled();
        }
        let (kind, how) = match hold {
            Hold::Version(_) => (IncidentKind::SagaRewound, "again in another version than before a restore"),
            // A twin is a lost saga with another ID that the same event had started.
            Hold::Rival | Hold::Twin(_) => {
                (IncidentKind::SagaIdReused, "with the IDs or causes of other sagas, which a restore has lost")
            }
        };
        self.report(kind, format!("sagas of {} have started {how}. They are stuck", instance.definition));
        stop(Next::Hold(hold))
    }

    /// Makes the saga the continuation of those with these origins. It writes only if that changes its origin.
    pub(super) fn continue_lost(&mut self, lost: Vec<Origin>) {
        let Some(origin) = &mut self.known.origin else { return };
        let mut continued = origin.clone();
        for lost_origin in &lost {
            continued = continued.continuing(lost_origin);
        }
        if continued != *origin {
            *origin = continued.clone();
            self.effects.push(Effect::SetOrigin(continued));
        }
    }

    /// Reports a rival whose message finds the instance ended or compensating.
    fn report_late_rival(&mut self, instance: &Stored, rival: Origin) {
        // A known rival was reported when it held the instance, or when that gave up before its first step.
        let is_reported = instance.legs.is_empty() && self.known.rival().is_some();
        if !is_reported {
            self.effects.push(Effect::SaveLoss(rival, Vec::new()));
            self.report_rival(instance, &format!("was already {}", instance.status.as_str()));
        }
    }

    /// Reports a rival if this input ends the instance before any message has held it. The rival's messages will be
    /// ignored then.
    pub(super) fn report_unheld_rival(&mut self, instance: &Stored, input: &Input) -> Check {
        let ends_instance =
            matches!(input, Input::Act(_, SagaAction::TurnBack | SagaAction::Compensate | SagaAction::Abandon));
        // After the first step, the rival's next message reports it.
        let is_unreported = self.known.rival().is_some() && instance.legs.is_empty() && Hold::of(instance).is_none();
        if ends_instance
            && is_unreported
            && let Some(code) = self.facts.code
            && applies(code, instance, input)?
        {
            self.report_rival(instance, "was ended before it could be held");
        }
        Ok(())
    }

    fn report_rival(&mut self, instance: &Stored, how: &str) {
        let detail = format!("saga {} has the ID of another saga, which a restore has lost, and {how}", instance.id);
        self.report(IncidentKind::SagaIdReused, detail);
    }
}

/// Ignores another instance's message, with a note in the saga's history.
fn ignore(message: &Incoming<'_>, whose: &str) -> Check {
    let reason = format!("{}: it belongs to {whose}", message.envelope.kind);
    stop(Next::Ignore(Ignored::Noted(Note { reason, envelope: message.envelope.id, actor: None })))
}

/// The operation by which a message shows that an instance, which is going forward, had come further before a restore:
/// a participant's reply to a command that it has not sent, or any message of a compensation.
fn lost_progress(instance: &Stored, message: &Incoming<'_>) -> Option<LostInput> {
    // A signal has the form of a reply too, but has a `sender`.
    let is_from_participant = message.sender.is_none();
    match &message.input {
        Input::Reply(reply) if is_from_participant && instance.is_unrequested(&reply.operation) => {
            Some(LostInput::Reply(reply.operation.clone()))
        }
        // Of the other messages, only those of a compensation count.
        _ => answered(message.envelope, false),
    }
}

/// The operation, or attempt at a step, that a reply answers. Any message of a compensation counts too, because it
/// shows that the saga had turned back.
fn answered(envelope: &Envelope, is_reply: bool) -> Option<LostInput> {
    let Ok(Some(Address { operation, .. })) = Address::of(envelope) else { return None };
    if is_reply || operation.direction == Direction::Undo { Some(LostInput::Reply(operation)) } else { None }
}

impl<S> Instance<S> {
    /// Whether it has neither ended nor begun to compensate.
    pub(super) fn goes_forward(&self) -> bool {
        !self.status.is_final() && self.heading == Direction::Do
    }
}
