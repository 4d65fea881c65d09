//! The one function that decides about a saga after a restore, and the order of its checks.

use super::{
    Decided, Effect, Fact, Facts, Hold, Ignored, LostInput, Next, ORIGIN_STEP, Origin, Provenance, Recovery, Relation,
    Stage, Trigger, Wait,
    cancellation::{Overtaken, applies},
    divergence::Recheck,
};
use crate::{
    event::Envelope,
    failure::{Failure, Outcome},
    finding::IncidentKind,
    saga::{
        Address, Direction, Disposition, Input, Loaded, SagaAction, Stored, UnreadableState,
        coordinator::{history::Note, incoming::Incoming, messages::GIVEN_UP},
    },
};

/// Decides whether a trigger advances its saga, waits, holds the saga, gives way to another input, or is reported.
///
/// # Errors
/// If the definition cannot read the instance's state.
pub fn recover(loaded: &Loaded, known: Provenance, facts: &Facts<'_>, trigger: Trigger<'_>) -> Outcome<Recovery> {
    let mut case = Case { known, facts, effects: Vec::new() };
    let checked = match (trigger, loaded) {
        (Trigger::Message(message), _) => case.message(loaded, message),
        (Trigger::Deferral { envelope, is_command }, _) => case.deferral(loaded, envelope, is_command),
        (Trigger::Start, Loaded::Present(instance)) => case.start(instance),
        (Trigger::Action(input), Loaded::Present(instance)) => case.action(instance, input),
        (_, Loaded::Absent) => stop(Next::Reject("no saga with this ID in this store".into())),
        (_, Loaded::Tombstone(status)) => {
            stop(Next::Reject(format!("the saga has ended and was removed: it was {}", status.as_str())))
        }
    };
    let next = match checked {
        Ok(()) => Ok(Next::Advance),
        Err(Stop::Decided(next)) => Ok(*next),
        Err(Stop::Needs(fact)) => Err(fact),
        Err(Stop::Failed(failure)) => return Err(failure),
    };
    // the input comes again, and would repeat them
    if matches!(next, Ok(Next::Wait(_) | Next::Reject(_)))
        || next.as_ref().is_err_and(|it| !matches!(it, Fact::Provenance))
    {
        case.effects.clear();
    }
    Ok(Recovery { effects: case.effects, next })
}

/// One decision in progress.
pub(super) struct Case<'a> {
    pub known: Provenance,
    pub facts: &'a Facts<'a>,
    pub effects: Vec<Effect>,
}

/// `Ok` passes an input on to the next check.
pub(super) type Check<T = ()> = Result<T, Stop>;

pub(super) enum Stop {
    Decided(Box<Next>),
    Needs(Fact),
    Failed(Failure),
}

impl From<UnreadableState> for Stop {
    fn from(error: UnreadableState) -> Self {
        Self::Failed(error.into())
    }
}

pub(super) fn stop<T>(next: Next) -> Check<T> {
    Err(Stop::Decided(Box::new(next)))
}

pub(super) fn settled<T>() -> Check<T> {
    stop(Next::Ignore(Ignored::Settled))
}

impl Case<'_> {
    fn message(&mut self, loaded: &Loaded, message: &Incoming<'_>) -> Check {
        if let Some(decided) = Decided::recorded_by(&message.input) {
            return self.check_record(loaded, message, decided);
        }
        let instance = self.locate(loaded, message)?;
        if self.facts.stage == Stage::New {
            self.accept(instance, message)?;
        }
        let Some(code) = self.facts.code.filter(|_| self.facts.stage != Stage::Cancelled) else { return Ok(()) };
        self.repeat_lost_input(code, instance, &message.input)?;
        // a last delivery must not fail
        self.check_cancellation(code, instance, &message.input, message.given_up.is_none())
    }

    fn locate<'i>(&self, loaded: &'i Loaded, message: &Incoming<'_>) -> Check<&'i Stored> {
        match (message.disposition(&self.facts.versions, loaded), loaded) {
            (Disposition::NotMine, _) => stop(Next::Ignore(Ignored::OtherCoordinator)),
            (Disposition::Ended, _) => stop(Next::Ignore(Ignored::Removed)),
            (Disposition::Lacking | Disposition::Advance, Loaded::Present(instance)) => Ok(instance),
            (Disposition::Lacking, _) => stop(Next::Wait(Wait::NoCode)),
            _ if message.given_up.is_some() => settled(),
            _ => stop(Next::Wait(Wait::NotFound)),
        }
    }

    /// The checks that a message passes once.
    fn accept(&mut self, instance: &Stored, message: &Incoming<'_>) -> Check {
        self.check_origin(instance, message)?;
        let sender = message.sender.as_ref();
        if let Some((sender, why)) = sender.and_then(|sender| Some((sender, sender.denied.as_ref()?))) {
            return stop(Next::Ignore(Ignored::Noted(sender.note(format!("cancellation denied: {why}")))));
        }
        let Some(code) = self.facts.code else {
            // a finished saga needs no code
            return match sender.map(|sender| sender.note("a signal or cancellation: the saga has ended".into())) {
                _ if !instance.status.is_final() => stop(Next::Wait(Wait::NoCode)),
                Some(note) => stop(Next::Ignore(Ignored::Noted(note))),
                None => settled(),
            };
        };
        self.await_catch_up(code, instance, message)?;
        self.report_unheld_rival(instance, &message.input)?;
        match &message.input {
            Input::Deadline(timer) => match Recheck::parse(timer) {
                Some(recheck) => self.recheck(code, instance, message, recheck),
                None => self.check_timer(code, instance, message, timer),
            },
            Input::Reply(reply) if sender.is_none() && message.given_up.is_none() => {
                self.check_reply(code, instance, reply, message.envelope)
            }
            _ => Ok(()),
        }
    }

    /// Keeps the messages of one instance from another with the same ID. While an operator has to choose, they all wait.
    fn check_origin(&mut self, instance: &Stored, message: &Incoming<'_>) -> Check {
        let sent_by = Origin::of(message.envelope);
        let whose = match (self.known.relation(sent_by.as_ref()), sent_by) {
            (Relation::Expired, _) => "an earlier saga with this ID",
            (Relation::Rival, Some(rival)) if self.known.continued().is_some_and(|lost| rival.is_later_than(lost)) => {
                "a saga that took this ID between two restores"
            }
            (Relation::Rival, _) if instance.goes_forward() => return stop(Next::Wait(Wait::Held)),
            (Relation::Rival, Some(rival)) => {
                self.report_late_rival(instance, rival);
                "a saga with this ID that a restore has lost"
            }
            (_, sent_by) => return self.check_own_message(instance, message, sent_by),
        };
        let reason = format!("{}: it belongs to {whose}", message.envelope.kind);
        stop(Next::Ignore(Ignored::Noted(Note { reason, envelope: message.envelope.id, actor: None })))
    }

    fn report_late_rival(&mut self, instance: &Stored, rival: Origin) {
        // a known rival was reported when it held the instance, or when that gave up before its first step
        if !instance.legs.is_empty() || self.known.rival().is_none() {
            self.effects.push(Effect::SaveLoss(rival, Vec::new()));
            self.report_rival(instance, &format!("was already {}", instance.status.as_str()));
        }
    }

    /// A cancellation or an action can end an instance before any message has held it. The lost saga's messages are then ignored.
    fn report_unheld_rival(&mut self, instance: &Stored, input: &Input) -> Check {
        let ends_it =
            matches!(input, Input::Act(_, SagaAction::TurnBack | SagaAction::Compensate | SagaAction::Abandon));
        // after its first step, the lost saga's next message reports it
        let is_unreported = self.known.rival().is_some() && instance.legs.is_empty() && Hold::of(instance).is_none();
        if let Some(code) = self.facts.code.filter(|_| ends_it && is_unreported)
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

    fn check_own_message(&mut self, instance: &Stored, message: &Incoming<'_>, sent_by: Option<Origin>) -> Check {
        let conflict = self.known.conflict(instance);
        let is_contested = instance.goes_forward() && (conflict.is_some() || Hold::of(instance).is_some());
        // its own cancellation is a choice too
        let is_choice = matches!(message.input, Input::Act(..)) && !matches!(conflict, Some(Hold::Version(_)));
        if is_contested && !is_choice {
            return stop(Next::Wait(Wait::Held));
        }
        self.continue_lost(sent_by.iter().chain(self.known.continued()).cloned().collect());
        // the scan misses a reply that is published after it
        let unrequested = match &message.input {
            Input::Reply(reply) if message.sender.is_none() && instance.is_unrequested(&reply.operation) => {
                Some(LostInput::Reply(reply.operation.clone()))
            }
            _ => answered(message.envelope, false),
        };
        if let Some((origin, input)) = sent_by.zip(unrequested).filter(|_| instance.goes_forward()) {
            self.effects.push(Effect::SaveLoss(origin, vec![input]));
        }
        Ok(())
    }

    fn start(&mut self, instance: &Stored) -> Check {
        if let Some(conflict) = self.known.conflict(instance) {
            return self.hold(instance, conflict);
        }
        self.continue_lost(Vec::from_iter(self.known.continued().cloned()));
        Ok(())
    }

    fn deferral(&mut self, loaded: &Loaded, envelope: &Envelope, is_command: bool) -> Check {
        let is_lost = |it: &Origin| *loaded == Loaded::Absent || self.known.relation(Some(it)) == Relation::Rival;
        let lost = Origin::of(envelope).filter(is_lost);
        if let Some(lost) = &lost {
            // the scan misses a reply that is published after it, and the parked message may be erased
            let is_reply = !is_command && envelope.kind != GIVEN_UP;
            let inputs = answered(envelope, is_reply).into_iter().chain(LostInput::version_of(envelope));
            self.effects.push(Effect::SaveLoss(lost.clone(), inputs.collect()));
        }
        match loaded {
            Loaded::Present(instance) => match self.known.conflict(instance).or(lost.map(|_| Hold::Rival)) {
                Some(conflict) => self.hold(instance, conflict),
                None => settled(),
            },
            _ => settled(),
        }
    }

    fn hold(&mut self, instance: &Stored, hold: Hold) -> Check {
        if Hold::of(instance).is_some() || !instance.goes_forward() {
            return settled();
        }
        let (kind, how) = match hold {
            Hold::Version(_) => (IncidentKind::SagaRewound, "again in another version than before a restore"),
            _ => (IncidentKind::SagaIdReused, "with the IDs or causes of other sagas, which a restore has lost"),
        };
        self.report(kind, format!("sagas of {} have started {how}. They are stuck", instance.definition));
        stop(Next::Hold(hold))
    }

    fn action(&mut self, instance: &Stored, input: &Input) -> Check {
        let (Some(code), Input::Act(_, action)) = (self.facts.code, input) else {
            return stop(Next::Wait(Wait::NoCode));
        };
        let is_held = Hold::of(instance).is_some();
        if self.facts.stage == Stage::New {
            self.check_against_lost(code, instance, action)?;
            self.report_unheld_rival(instance, input)?;
            if is_held && action.step() == Some(ORIGIN_STEP) {
                self.continue_lost(Vec::from_iter(self.known.lost.clone()));
                // the lost saga's cancellation is now this one's
                return Err(Stop::Needs(Fact::Provenance));
            }
        }
        let deny = |why: &str| stop(Next::Reject(why.into()));
        match (self.overtaken(code, instance, input)?, action) {
            (None, _) | (Some(Overtaken::Unknown | Overtaken::Unproven), SagaAction::Abandon) => Ok(()),
            (_, SagaAction::Abandon) if is_held => Ok(()),
            (Some(Overtaken::Unknown), _) => stop(Next::Wait(Wait::ScanPending)),
            (Some(Overtaken::Unproven), _) => {
                deny("the saga has an unproven cancellation; redrive or discard that dead letter first")
            }
            (Some(Overtaken::Stored(_)), _) => {
                deny("the saga has a pending cancellation; wait for it, or compensate the saga")
            }
        }
    }

    /// Makes the saga the continuation of those with these origins. It writes only if that changes its own.
    fn continue_lost(&mut self, lost: Vec<Origin>) {
        let Some(own) = &mut self.known.origin else { return };
        let continued = lost.iter().fold(own.clone(), |own, lost| own.continuing(lost));
        if continued != *own {
            *own = continued.clone();
            self.effects.push(Effect::SetOrigin(continued));
        }
    }

    pub(super) fn report(&mut self, kind: IncidentKind, detail: String) {
        self.effects.push(Effect::Report(kind, detail));
    }
}

/// The operation of a reply. Any message of a compensation counts too, because it shows that the saga had turned back.
fn answered(envelope: &Envelope, is_reply: bool) -> Option<LostInput> {
    let operation = Address::of(envelope).ok()??.operation;
    (is_reply || operation.direction == Direction::Undo).then_some(LostInput::Reply(operation))
}

impl<S> crate::saga::Instance<S> {
    pub(super) fn goes_forward(&self) -> bool {
        !self.status.is_final() && self.heading == Direction::Do
    }
}
