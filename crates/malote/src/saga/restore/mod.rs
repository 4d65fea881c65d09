//! Runs the checks that protect a saga after a restore. [`recover`] decides, and this module does its I/O.
//!
//! Suppose that an order is paid, and a restore takes the database back to before the payment. The coordinator reads
//! old messages again, and the payment's deadline must not cancel the order. So it asks `recover` about every input
//! before the saga sees it. `recover` may first ask for a fact, which `facts.rs` loads, and its decision may come with
//! writes, which `effects.rs` executes. The two scans read the unread messages ahead of time, and store what those show
//! of lost sagas and cancellations.
//!
//! A message that has to wait is *parked*: stored, and tried again later. An instance that may be confused with a lost
//! saga is *held*: it is stuck until an operator chooses.

mod cancellation_scan;
mod effects;
mod facts;
mod loss_scan;
pub(super) mod own_ends;
pub(super) mod scanner;

pub(super) use cancellation_scan::ScanState;

use super::{coordinator::Coordinator, notes::notes};
use crate::handler::unit_of_work::save_sagas;
use malote_core::{
    Envelope, Outcome, ServiceStore, StoreError,
    internal::{
        coordinator::saga_of,
        restore::{Facts, Hold, Next, Provenance, Recovery, Trigger, recover},
    },
    saga::{Loaded, SagaChange, Stored},
};
use uuid::Uuid;

impl<S: ServiceStore> Coordinator<S> {
    /// What the store knows of the past of a saga that `tx` has inserted or loaded.
    pub(super) fn provenance(&self, tx: &mut S::Tx, saga: Uuid) -> Provenance {
        notes(self.store(), tx).and_then(|notes| notes.sagas.get(&saga).cloned()).unwrap_or_default()
    }

    /// Decides what becomes of a *trigger*: a message, a start, an operator's action, or the parking of a message. Also
    /// executes the writes, or *effects*, of that decision.
    pub(super) async fn recover(
        &self,
        tx: &mut S::Tx,
        (saga, loaded): (Uuid, &Loaded),
        facts: &mut Facts<'_>,
        trigger: Trigger<'_>,
    ) -> Outcome<Next> {
        loop {
            let Recovery { effects, next } = recover(loaded, self.provenance(tx, saga), facts, trigger)?;
            if !effects.is_empty() {
                Box::pin(self.apply(tx, saga, loaded.instance(), effects)).await?;
            }
            match next {
                Ok(next) => return Ok(next),
                // Not a failure: the decision needs this fact, and is made again with it.
                Err(fact) => Box::pin(self.load_fact(tx, saga, fact, facts)).await?,
            }
        }
    }

    /// Runs when a message is parked, or *deferred*. Stores what it shows of a lost saga, and holds an instance that
    /// has taken that saga's ID.
    pub(crate) async fn after_deferral(
        &self,
        tx: &mut S::Tx,
        envelope: &Envelope,
        is_command: bool,
    ) -> Result<(), StoreError> {
        let Some(saga) = saga_of(envelope) else { return Ok(()) };
        let loaded = self.store().load_saga(tx, saga).await?;
        let trigger = Trigger::Deferral { envelope, is_command };
        let next = self.recover(tx, (saga, &loaded), &mut Facts::default(), trigger).await;
        let next = next.map_err(|failure| self.error(format!("recording the loss of saga {saga}"), failure))?;
        if let Next::Hold(hold) = next
            && let Loaded::Present(instance) = loaded
        {
            save_sagas(self.store(), tx, &[self.hold(hold, instance)]).await?;
        }
        Ok(())
    }

    /// Logs a hold, and returns the change that makes the instance stuck.
    pub(super) fn hold(&self, hold: Hold, instance: Box<Stored>) -> SagaChange {
        tracing::error!(service = %self.service, saga = %instance.id, "stuck: a restore has lost a saga with this ID or cause");
        hold.apply(instance)
    }
}
