//! Runs one *turn* of a saga: an input, and the local steps that follow from it.
//!
//! Suppose that the stock service has replied, and that the order's next step only writes to the coordinator's own database. That step
//! is *local*: its handler runs at once, in the same transaction, and its reply is the next input. The turn ends when the saga waits for
//! another service, or has ended. The caller saves the changed instance, and publishes the turn's commands and timers.

use super::{coordinator::Coordinator, local::LocalMode};
use malote_core::{
    Outcome, ServiceStore, Transaction,
    internal::coordinator::{Turn, TurnOutput},
    saga::{ErasedSaga, Input, SagaChange, Stored, timer_id},
};
use std::collections::VecDeque;

impl<S: ServiceStore> Coordinator<S> {
    /// Advances the saga and runs its local steps, until it waits or ends.
    pub(super) async fn run_turn(
        &self,
        tx: &mut S::Tx,
        code: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        self.run_turn_from(None, tx, code, instance, input, locals).await
    }

    /// Like `run_turn`. If an operator has just upgraded the instance, `former` is its previous version. The turn then also publishes a
    /// message about the upgrade, which remains on the transport if a database restore undoes the upgrade.
    pub(super) async fn run_turn_from(
        &self,
        former: Option<u32>,
        tx: &mut S::Tx,
        code: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        let saga = instance.id;
        let status_before = instance.status;
        let change = SagaChange::of(instance, tx.sealer().cause.trace.clone());
        // The *provenance* says which instance with this ID this is, and what is known of one that a database restore has lost.
        let mut turn = Turn::new(code, &self.timers, change, self.provenance(tx, saga), &input);
        if let Some(former) = former {
            turn.record_upgrade(former, tx.sealer())?;
        }
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            for step in turn.apply(input, tx.sealer())? {
                inputs.push_back(self.run_local(tx, step, locals).await?);
            }
        }
        let mut turn = turn.finish(tx.sealer())?;
        let status = turn.change.instance.status;
        if status.is_final() && status != status_before {
            tracing::debug!(service = %self.service, %saga, "{}", status.as_str());
        }
        // The turn's *effects* are writes besides the instance and its messages, which the checks after a restore need.
        if !turn.effects.is_empty() {
            Box::pin(self.apply(tx, saga, None, std::mem::take(&mut turn.effects))).await?;
        }
        Ok(turn)
    }

    /// Like `run_turn`, for an input that the saga had already taken before a database restore made it forget. If that is a deadline, its
    /// timer is scheduled again in the restored database, and is cancelled so that it does not fire twice.
    pub(super) async fn run_lost_turn(
        &self,
        tx: &mut S::Tx,
        code: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        let mut turn = self.run_turn(tx, code, instance, input.clone(), locals).await?;
        if let Input::Deadline(name) = input {
            turn.change.cancel(timer_id(turn.change.instance.id, &name));
        }
        Ok(turn)
    }
}
