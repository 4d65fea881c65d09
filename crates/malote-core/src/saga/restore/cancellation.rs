//! Applies an accepted cancellation before any input that would make it too late.
//!
//! Suppose that an order reserves stock and then charges a card. The charge is its *pivot*, the step after which it
//! cannot be cancelled. The customer cancels in time, but the stock's reply travels on another topic, arrives first,
//! and would send the charge. So the store has a copy of each accepted cancellation, and that copy is applied first.
//!
//! A restore can lose the copy, so the reply also waits until a *scan* of the unread messages has stored it again. If
//! the scan finds a cancellation that is *unproven* (not validly signed), the reply waits for an operator.
//!
//! A saga that had compensated before a restore is cancelled at the same point. Its stock is released, but the
//! participant would repeat its stored reply, "reserved".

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
    /// The store has one, or the saga had compensated before a restore. This input cancels it.
    Stored(Input),
    /// The database may have lost one. Cancellations travel on the timers' topic, which is not scanned yet.
    Unknown,
    /// A scan has found one without a proof, and no operator has redriven or discarded it.
    Unproven,
}

impl Case<'_> {
    /// The saga's cancellation, or the repetition of its lost compensation.
    pub(super) fn cancellation(&self, reason: Option<String>) -> Input {
        let reason = reason.unwrap_or_else(|| "it was compensated before a restore".into());
        cancellation(self.facts.service, Some(reason))
    }

    /// Lets a cancellation precede a message. `may_wait` is false if the message cannot wait for the scan.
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
            Some(Overtaken::Unknown) | None => Ok(()),
        }
    }

    /// Returns a stored or suspected cancellation, if the saga can be cancelled now but perhaps not after `next`.
    pub(super) fn overtaken(
        &mut self,
        code: &dyn ErasedSaga,
        instance: &Stored,
        next: &Input,
    ) -> Check<Option<Overtaken>> {
        let is_stored = self.known.cancellation.is_some();
        let was_compensated = self.known.was_compensated();
        let must_cancel = is_stored || was_compensated;
        let may_have_to_cancel = self.known.has_unproven_cancellation || !self.facts.is_scanned;
        if !must_cancel && !may_have_to_cancel {
            return Ok(None);
        }

        let cancellation = self.cancellation(self.known.cancellation.clone());
        let Chance::Last { after } = chance_to_cancel(code, instance, &cancellation, next)? else {
            return Ok(None);
        };

        if must_cancel {
            // Cancelling now would not undo a later step that had taken effect before the restore.
            let had_come_further = has_yet_to_send(code, instance, &after, &self.known);
            if !had_come_further {
                return Ok(Some(Overtaken::Stored(cancellation)));
            }
            if !was_compensated && after.status != Status::Abandoned {
                self.report_passed_cancellation(instance);
            }
        }
        self.possible_cancellation()
    }

    /// Returns the reason, if any, to suspect a cancellation that the store lacks.
    fn possible_cancellation(&self) -> Check<Option<Overtaken>> {
        if self.known.has_unproven_cancellation {
            let awaits_operator = self.facts.has_open_cancellation.ok_or(Stop::Needs(Fact::OpenCancellation))?;
            if awaits_operator {
                return Ok(Some(Overtaken::Unproven));
            }
        }
        if self.facts.is_scanned { Ok(None) } else { Ok(Some(Overtaken::Unknown)) }
    }

    fn report_passed_cancellation(&mut self, instance: &Stored) {
        let detail = format!(
            "saga {} may go on although its cancellation was accepted, because it had come further before a restore",
            instance.id
        );
        self.report(IncidentKind::SagaRewound, detail);
    }
}

/// What the next input does to the chance of cancelling a saga.
enum Chance {
    /// The saga cannot be cancelled even now.
    Gone,
    /// The input makes the saga compensate anyway.
    Needless,
    /// The saga can still be cancelled after the input.
    Remains,
    /// The saga can be cancelled now, but perhaps not in the state `after` the input.
    Last { after: Stored },
}

/// Tries the input `next` on a copy of the instance.
fn chance_to_cancel(code: &dyn ErasedSaga, instance: &Stored, cancellation: &Input, next: &Input) -> Check<Chance> {
    if !applies(code, instance, cancellation)? {
        return Ok(Chance::Gone);
    }
    let mut after = instance.clone();
    let turn = code.advance_stored(&mut after, next.clone())?;
    if after.heading == Direction::Undo {
        return Ok(Chance::Needless);
    }
    // A local step is executed by the coordinator in this same transaction, so the saga may reach its pivot without
    // another message.
    let runs_local_step = turn.sends.iter().any(|send| send.local);
    if runs_local_step || !applies(code, &after, cancellation)? {
        return Ok(Chance::Last { after });
    }
    Ok(Chance::Remains)
}

/// Whether the state machine would accept an action.
pub(super) fn applies(code: &dyn ErasedSaga, instance: &Stored, action: &Input) -> Check<bool> {
    let turn = code.advance_stored(&mut instance.clone(), action.clone())?;
    Ok(matches!(turn.verdict, Verdict::Acted))
}
