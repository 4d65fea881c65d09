//! Decides whether an operator's action on a saga may run, has to wait, or is denied.
//!
//! Suppose that an order had charged a card, and a restore takes it back to before the charge. An operator who
//! compensates it now would release the stock and refund nothing, so that is denied until the order has caught up with
//! the *lost saga*, the order as it was. Likewise, a retry or a skip must not take a cancelled order past its *pivot*,
//! the step after which it cannot be undone.
//!
//! A saga is *held* if it is stuck because it may be confused with a lost one. The operator lets it go on by skipping
//! [`ORIGIN_STEP`]. A cancellation is *unproven* if it was found on the transport without a valid signature.

use super::{
    Fact, Hold, Next, ORIGIN_STEP, Stage, Wait,
    cancellation::Overtaken,
    progress::{had_been_abandoned, is_behind},
    recover::{Case, Check, Stop, stop},
};
use crate::saga::{Direction, ErasedSaga, Input, SagaAction, Stored};

impl Case<'_> {
    /// The checks of an operator's action, in their order. `Ok` lets it run. `code` is the saga's definition, which
    /// this process may lack, and `self.known` is what the store knows of the saga's past.
    pub(super) fn action(&mut self, instance: &Stored, input: &Input) -> Check {
        let (Some(code), Input::Act(_, action)) = (self.facts.code, input) else {
            return stop(Next::Wait(Wait::NoCode));
        };
        let is_held = Hold::of(instance).is_some();
        // The checks start again after the instance has changed, and this part must run only once.
        let is_first_pass = self.facts.stage == Stage::New;
        if is_first_pass {
            self.check_against_lost(code, instance, action)?;
            // A rival is a different, lost saga with this ID. An action that ends this one must not hide that.
            self.report_unheld_rival(instance, input)?;
            // The operator lets a held saga go on, so it takes over the past of a lost saga with its ID.
            if is_held && action.step() == Some(ORIGIN_STEP) {
                self.continue_lost(Vec::from_iter(self.known.lost.clone()));
                // Reloads what is known of the saga, because the lost saga's cancellation is now this one's.
                return Err(Stop::Needs(Fact::Provenance));
            }
        }

        // Only an action after which the saga might no longer be cancellable has to give way to a cancellation.
        let Some(cancellation) = self.overtaken(code, instance, input)? else { return Ok(()) };
        let abandons = matches!(action, SagaAction::Abandon);
        match cancellation {
            // Abandoning is one of the choices that release a held saga.
            Overtaken::Stored(_) if abandons && is_held => Ok(()),
            Overtaken::Stored(_) => deny("the saga has a pending cancellation; wait for it, or compensate the saga"),
            // A cancellation that is only suspected does not keep an operator from abandoning the saga.
            Overtaken::Unknown | Overtaken::Unproven if abandons => Ok(()),
            // A restore may have lost a cancellation, and the unread messages have not been searched for one yet.
            Overtaken::Unknown => stop(Next::Wait(Wait::ScanPending)),
            Overtaken::Unproven => {
                deny("the saga has an unproven cancellation; redrive or discard that dead letter first")
            }
        }
    }

    /// Denies an action that contradicts what the saga had done before a restore.
    fn check_against_lost(&self, code: &dyn ErasedSaga, instance: &Stored, action: &SagaAction) -> Check {
        if matches!(action, SagaAction::Abandon) {
            return Ok(());
        }
        if had_been_abandoned(code, instance, &self.known) {
            return deny("the saga was abandoned before a restore; abandon it again");
        }
        let compensates = matches!(action, SagaAction::Compensate | SagaAction::TurnBack);
        if compensates && self.would_miss_effects(code, instance) {
            return deny(
                "the saga had come further before a restore; let it catch up, repeat a lost retry or skip, \
                 or abandon it",
            );
        }
        Ok(())
    }

    /// Whether compensating now could leave a step of the lost saga in effect.
    fn would_miss_effects(&self, code: &dyn ErasedSaga, instance: &Stored) -> bool {
        if instance.status.is_final() {
            return false;
        }
        // The steps of another version cannot be compared with this one's, so any of them may be in effect.
        let had_other_version = matches!(self.known.conflict(instance), Some(Hold::Version(_)));
        let goes_forward = instance.heading == Direction::Do;
        had_other_version || (goes_forward && is_behind(code, instance, &self.known))
    }
}

fn deny(why: &str) -> Check {
    stop(Next::Reject(why.into()))
}
