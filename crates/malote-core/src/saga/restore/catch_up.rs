//! Makes a restored saga turn back, which is to begin compensating, at the same point as before the restore.
//!
//! Suppose that an order had reserved stock and charged a card, and a restore takes it back to the reservation. The
//! order as it was is the *lost saga*. If an old deadline or a cancellation is read before the old replies, the order
//! would release its stock although it is paid. So such a message waits until the order has *caught up* with the lost
//! saga.
//!
//! The reverse holds too. If the lost saga had timed out or was abandoned, a late reply must not take the order further
//! now. So that deadline or abandonment is repeated before the reply.
//!
//! A saga without *legs* has not begun its first step. A *signal* is a message from the application that ends a wait.
//! `known` has what the unread messages show of the lost saga, and `code` is the saga's definition.

use super::{
    Effect, Next, Stage, Wait,
    progress::{had_been_abandoned, had_timed_out, is_behind},
    recover::{Case, Check, settled, stop},
};
use crate::{
    finding::IncidentKind,
    port::AuditInfo,
    saga::{Direction, ErasedSaga, Input, SagaAction, Status, Stored, coordinator::incoming::Incoming},
};
use std::time::Duration;

/// After this time, a timer that came too early fires again.
const REPEAT_DELAY: Duration = Duration::from_secs(60);

impl Case<'_> {
    /// Delays a cancellation or a deadline that would turn the saga back before it has caught up.
    pub(super) fn await_catch_up(&mut self, code: &dyn ErasedSaga, instance: &Stored, message: &Incoming<'_>) -> Check {
        // A dead letter is delivered one last time, so that its saga learns of the failure. That delivery cannot wait.
        let is_last_delivery = message.given_up.is_some();
        if is_last_delivery || !self.turns_back_early(code, instance, &message.input)? {
            return Ok(());
        }
        // The saga's start or a reply is still to come, and will take it further.
        if instance.legs.is_empty() || instance.awaits_reply() {
            return stop(Next::Wait(Wait::CatchingUp));
        }
        // The saga waits for a signal, which would queue behind this message if that were deferred. So the message is
        // dropped where it can be made to come again.
        self.report_missing_signal(instance);
        match &message.input {
            Input::Deadline(timer) => self.repeat_timer(timer),
            // The store has a copy of the cancellation, which is applied later, so `settled` drops the message.
            _ if self.known.cancellation.is_some() => settled(),
            // Without a copy, dropping the message would lose the cancellation.
            _ => stop(Next::Wait(Wait::CatchingUp)),
        }
    }

    fn turns_back_early(&self, code: &dyn ErasedSaga, instance: &Stored, input: &Input) -> Check<bool> {
        if instance.status != Status::Running {
            return Ok(false);
        }
        match input {
            Input::Act(..) => Ok(self.cancels_early(code, instance)),
            Input::Deadline(timer) => self.times_out_early(code, instance, input, timer),
            _ => Ok(false),
        }
    }

    /// Whether a cancellation would find the instance short of where the lost saga had come. Only an instance that
    /// *continues* a lost saga, as the same order does, has anything to catch up with.
    fn cancels_early(&self, code: &dyn ErasedSaga, instance: &Stored) -> bool {
        if self.known.continued().is_none() {
            return false;
        }
        // A cancellation without a valid signature blocks the saga's progress until an operator redrives it. If this is
        // that cancellation, it must not in turn wait for the progress.
        if self.known.has_unproven_cancellation {
            return false;
        }
        instance.legs.is_empty() || is_behind(code, instance, &self.known)
    }

    /// Whether a deadline would make the instance compensate at a step that the lost saga had got past. A deadline that
    /// had made the lost saga compensate too is not early.
    fn times_out_early(&self, code: &dyn ErasedSaga, instance: &Stored, deadline: &Input, timer: &str) -> Check<bool> {
        if had_timed_out(code, instance, &self.known, timer) || !is_behind(code, instance, &self.known) {
            return Ok(false);
        }
        // Waiting gains nothing if no reply is outstanding, and the lost saga had compensated in the end anyway.
        if !instance.awaits_reply() && self.known.was_compensated() {
            return Ok(false);
        }
        // A deadline may only resend the command, which does no harm. Trying it on a copy shows whether it compensates.
        let mut after = instance.clone();
        code.advance_stored(&mut after, deadline.clone())?;
        Ok(after.heading == Direction::Undo)
    }

    /// Drops a timer's message, and lets the timer fire again later.
    pub(super) fn repeat_timer(&mut self, name: &str) -> Check {
        self.effects.push(Effect::Schedule(name.to_owned(), REPEAT_DELAY));
        settled()
    }

    pub(super) fn report_missing_signal(&mut self, instance: &Stored) {
        let detail = format!(
            "saga {} waits for a signal and may not compensate, because it had come further before a restore. \
             Send the signal again, or skip that step; then repeat any cancellation",
            instance.id
        );
        self.report(IncidentKind::SagaRewound, detail);
    }

    /// Applies the abandonment or the deadline that had preceded this input before a restore.
    pub(super) fn repeat_lost_input(&mut self, code: &dyn ErasedSaga, instance: &Stored, input: &Input) -> Check {
        if had_been_abandoned(code, instance, &self.known) {
            return self.repeat_abandonment(instance);
        }
        // Before the restore, this step's deadline had come before its reply, so it does now too.
        if let Input::Reply(reply) = input
            && let Some(leg) = instance.leg(&reply.operation.leg)
            && let Some(timer) = &leg.doing.timer
            && had_timed_out(code, instance, &self.known, timer)
        {
            return stop(Next::Precede(Input::Deadline(timer.clone()), Stage::Accepted));
        }
        Ok(())
    }

    fn repeat_abandonment(&mut self, instance: &Stored) -> Check {
        let detail = format!(
            "saga {} is abandoned, as before a restore. Its last local steps and manual repairs may be lost",
            instance.id
        );
        self.report(IncidentKind::SagaRewound, detail);
        let by = AuditInfo { actor: self.facts.service.into(), reason: "it was abandoned before a restore".into() };
        stop(Next::Precede(Input::Act(by, SagaAction::Abandon), Stage::Accepted))
    }
}
