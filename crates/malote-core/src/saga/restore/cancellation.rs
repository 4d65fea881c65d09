//! A cancellation and a reply have different topics, so a later reply can arrive first. The store therefore has a copy
//! of each accepted cancellation, which is applied before any input that would make it too late. So is a compensation
//! that a restore has lost: its participants have undone their steps, but would repeat their stored replies.

use super::{
    Fact, Next, Stage, Wait,
    progress::has_yet_to_send,
    recover::{Case, Check, Stop, stop},
};
use crate::{
    finding::IncidentKind,
    saga::{Direction, ErasedSaga, Input, Status, Stored, Verdict, coordinator::incoming::cancellation},
};

/// A cancellation that an input would overtake.
pub(super) enum Overtaken {
    Stored(Input),
    /// The database may have lost one, and the timer topic is not scanned yet.
    Unknown,
    /// A scan has found one without a proof, and no operator has redriven or discarded it.
    Unproven,
}

impl Case<'_> {
    /// The saga's cancellation, or the repetition of its lost compensation.
    pub(super) fn cancellation(&self, reason: Option<String>) -> Input {
        cancellation(self.facts.service, reason.or_else(|| Some("it was compensated before a restore".into())))
    }

    /// Lets a cancellation precede a message.
    pub(super) fn check_cancellation(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        input: &Input,
        may_wait: bool,
    ) -> Check {
        match self.overtaken(code, instance, input)? {
            Some(Overtaken::Stored(cancellation)) => stop(Next::Precede(cancellation, Stage::Cancelled)),
            Some(Overtaken::Unproven) => stop(Next::Wait(Wait::UnprovenCancellation)),
            Some(Overtaken::Unknown) if may_wait => stop(Next::Wait(Wait::ScanPending)),
            _ => Ok(()),
        }
    }

    /// Returns the saga's cancellation, if it is possible now but may not be after `next`.
    pub(super) fn overtaken(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        next: &Input,
    ) -> Check<Option<Overtaken>> {
        let (is_stored, was_compensated) = (self.known.cancellation.is_some(), self.known.was_compensated());
        if !is_stored && !was_compensated && !self.known.has_unproven_cancellation && self.facts.is_scanned {
            return Ok(None);
        }
        let cancellation = self.cancellation(self.known.cancellation.clone());
        if !applies(code, instance, &cancellation)? {
            return Ok(None);
        }
        let mut later = instance.clone();
        // a local step continues within the same turn
        let continues = code.advance_stored(&mut later, next.clone())?.sends.iter().any(|send| send.local);
        let is_last_chance = later.heading == Direction::Do && (continues || !applies(code, &later, &cancellation)?);
        if !is_last_chance {
            return Ok(None);
        }
        if (is_stored || was_compensated) && !has_yet_to_send(code, instance, &later, &self.known) {
            return Ok(Some(Overtaken::Stored(cancellation)));
        }
        if is_stored && !was_compensated && later.status != Status::Abandoned {
            let detail = format!(
                "saga {} may go on although its cancellation was accepted, because it had come further before a restore",
                instance.id
            );
            self.report(IncidentKind::SagaRewound, detail);
        }
        if self.known.has_unproven_cancellation
            && self.facts.has_open_cancellation.ok_or(Stop::Needs(Fact::OpenCancellation))?
        {
            return Ok(Some(Overtaken::Unproven));
        }
        Ok((!self.facts.is_scanned).then_some(Overtaken::Unknown))
    }
}

/// Whether the state machine would accept an action.
pub(super) fn applies(code: &dyn ErasedSaga, instance: &Stored, action: &Input) -> Check<bool> {
    Ok(matches!(code.advance_stored(&mut instance.clone(), action.clone())?.verdict, Verdict::Acted))
}
