//! The one function that decides whether an input may reach a saga's state machine, and the order of its checks.
//!
//! Suppose that an order is paid, and a restore then takes the coordinator's database back to before the payment. The
//! coordinator reads old messages again, in any order, and the payment's deadline must not cancel the order. So every
//! input passes a series of checks. Each one passes it on, stops with a decision, or asks the caller to load a fact and
//! to call again. The checks themselves are in the neighbouring files.
//!
//! A message must belong to this instance and not to another with its ID (`rivals.rs`), must not come too early
//! (`catch_up.rs`, `deadlines.rs`), and must not contradict the saga (`divergence.rs`). Last, it gives way to any input
//! that had preceded it, such as a cancellation (`cancellation.rs`).
//!
//! A *rival* is a different saga that had this one's ID until a restore lost it. The *code* is the definition of the
//! saga's version, which this process may lack. A message with `given_up` is a dead letter that is delivered one last
//! time, so that its saga learns of the failure. That delivery must not fail.

use super::{
    Decided, Effect, Fact, Facts, Ignored, Next, Provenance, Recovery, Stage, Trigger, Wait, divergence::Recheck,
};
use crate::{
    failure::{Failure, Outcome},
    finding::IncidentKind,
    saga::{Disposition, Input, Loaded, Stored, UnreadableState, coordinator::incoming::Incoming},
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
    let keeps_effects = match &next {
        // The provenance is loaded again in order to see these effects.
        Err(Fact::Provenance) => true,
        // The input comes again, and would repeat them.
        Err(_) | Ok(Next::Wait(_) | Next::Reject(_)) => false,
        Ok(_) => true,
    };
    if !keeps_effects {
        case.effects.clear();
    }
    Ok(Recovery { effects: case.effects, next })
}

/// One decision in progress.
pub(super) struct Case<'a> {
    /// What the store knows of this instance, and of lost ones with its ID.
    pub known: Provenance,
    pub facts: &'a Facts<'a>,
    /// The writes that the checks have asked for so far.
    pub effects: Vec<Effect>,
}

/// `Ok` passes an input on to the next check.
pub(super) type Check<T = ()> = Result<T, Stop>;

/// Why the remaining checks do not run.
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

/// Ends the checks with a decision.
pub(super) fn stop<T>(next: Next) -> Check<T> {
    Err(Stop::Decided(Box::new(next)))
}

/// Ends the checks, and drops the input. The effects so far are still written.
pub(super) fn settled<T>() -> Check<T> {
    stop(Next::Ignore(Ignored::Settled))
}

impl Case<'_> {
    /// The checks of a message, in their order.
    fn message(&mut self, loaded: &Loaded, message: &Incoming<'_>) -> Check {
        // A record is the coordinator's message to itself about a decision, such as an operator's skip. It only shows
        // whether a restore has lost that decision, and never advances the saga.
        if let Some(decided) = Decided::recorded_by(&message.input) {
            return self.check_record(loaded, message, decided);
        }
        let instance = self.locate(loaded, message)?;
        // The caller comes back with a later stage after it has applied a lost input or replaced this one.
        if self.facts.stage == Stage::New {
            self.accept(instance, message)?;
        }
        // The caller has just applied the cancellation, and no other lost input can follow that.
        if self.facts.stage == Stage::Cancelled {
            return Ok(());
        }
        // Without code, no input can be tried. The caller then defers the message.
        let Some(code) = self.facts.code else { return Ok(()) };
        self.repeat_lost_input(code, instance, &message.input)?;
        // Waiting would fail the last delivery of a dead letter.
        let may_wait = message.given_up.is_none();
        self.check_cancellation(code, instance, &message.input, may_wait)
    }

    /// Returns the message's instance, or decides about a message that has none here.
    fn locate<'i>(&self, loaded: &'i Loaded, message: &Incoming<'_>) -> Check<&'i Stored> {
        match (message.disposition(&self.facts.versions, loaded), loaded) {
            (Disposition::NotMine, _) => stop(Next::Ignore(Ignored::OtherCoordinator)),
            (Disposition::Ended, _) => stop(Next::Ignore(Ignored::Removed)),
            // `Lacking` means that this process has no code for the version. A stored instance is returned even then,
            // because the message may turn out to need none: it may be a rival's, or the saga may have ended.
            (Disposition::Lacking | Disposition::Advance, Loaded::Present(instance)) => Ok(instance),
            (Disposition::Lacking, _) => stop(Next::Wait(Wait::NoCode)),
            // The saga is not stored: its start has yet to commit, or a restore has lost it. The message waits for the
            // saga, unless it is a dead letter's last delivery.
            _ if message.given_up.is_some() => settled(),
            _ => stop(Next::Wait(Wait::NotFound)),
        }
    }

    /// Checks that a message belongs to this instance, is not too early, and does not contradict it. These checks run
    /// only at [`Stage::New`].
    fn accept(&mut self, instance: &Stored, message: &Incoming<'_>) -> Check {
        self.check_origin(instance, message)?;
        // The application was told that its cancellation came too late. That stands even if a restore has since taken
        // the saga back to where it could be cancelled.
        if let Some(sender) = &message.sender
            && let Some(why) = &sender.denied
        {
            return stop(Next::Ignore(Ignored::Noted(sender.note(format!("cancellation denied: {why}")))));
        }
        let Some(code) = self.facts.code else { return without_code(instance, message) };
        self.await_catch_up(code, instance, message)?;
        // A known rival normally holds the instance for an operator. If this input ends the instance before that has
        // happened, nobody would learn of the rival, so it is reported here.
        self.report_unheld_rival(instance, &message.input)?;
        match &message.input {
            // A `Recheck` is no step's timer. It was set for a reply to a command that the saga had not sent, and
            // checks whether the saga has sent it by now.
            Input::Deadline(timer) => match Recheck::parse(timer) {
                Some(recheck) => self.recheck(code, instance, message, recheck),
                None => self.check_timer(code, instance, message, timer),
            },
            // Only a participant's answer can contradict the saga. A signal, which has a sender, and the last delivery
            // of a dead letter also arrive as `Input::Reply`.
            Input::Reply(reply) if message.sender.is_none() && message.given_up.is_none() => {
                self.check_reply(code, instance, reply, message.envelope)
            }
            _ => Ok(()),
        }
    }

    pub(super) fn report(&mut self, kind: IncidentKind, detail: String) {
        self.effects.push(Effect::Report(kind, detail));
    }
}

/// Decides about a message whose saga has a version that this process cannot run. A finished saga needs no code.
fn without_code(instance: &Stored, message: &Incoming<'_>) -> Check {
    if !instance.status.is_final() {
        return stop(Next::Wait(Wait::NoCode));
    }
    let Some(sender) = &message.sender else { return settled() };
    let note = sender.note("a signal or cancellation: the saga has ended".into());
    stop(Next::Ignore(Ignored::Noted(note)))
}
