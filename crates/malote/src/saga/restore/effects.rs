//! Executes the writes that the checks after a restore have decided on.
//!
//! Suppose that a restore has lost order 17, and the same order starts again. The core's `recover` decides that the new
//! instance *continues* the lost one, but has no I/O, so it returns that as an [`Effect`]. This file writes each effect
//! in the transaction of the message that caused it, and decides nothing itself.
//!
//! An *origin* tells apart the instances that have had one saga ID. A *seed* is the part of an instance's idempotency
//! keys that makes them unique. A continuation takes both from the lost saga, so that the card is not charged again.

use super::loss_scan::save_lost;
use crate::saga::{
    coordinator::Coordinator,
    notes::{execute, notes},
};
use malote_core::{
    Outcome, ServiceStore, StoreError, Transaction, When,
    internal::{
        IncidentKind,
        coordinator::{seal, timer},
        operator::Query,
        restore::{Effect, Losses, Origin},
    },
    saga::Stored,
};
use uuid::Uuid;

impl<S: ServiceStore> Coordinator<S> {
    /// Writes the effects in their order. `instance` is `None` if the database lacks the saga.
    pub(in crate::saga) async fn apply(
        &self,
        tx: &mut S::Tx,
        saga: Uuid,
        instance: Option<&Stored>,
        effects: Vec<Effect>,
    ) -> Outcome {
        for effect in effects {
            match effect {
                Effect::Report(kind, detail) => {
                    if kind == IncidentKind::LateSuccess {
                        tracing::warn!(service = %self.service, %saga, "{detail}");
                    }
                    self.report(tx, kind, detail).await?;
                }
                // Stores that a lost saga had this ID, and which inputs it is known to have taken.
                Effect::SaveLoss(origin, inputs) => {
                    let mut losses = Losses::default();
                    losses.add(saga, origin, inputs);
                    save_lost(self.store(), tx, losses.into_rows().collect()).await?;
                }
                Effect::SetOrigin(origin) => self.set_origin(tx, saga, instance, origin).await?,
                Effect::Schedule(name, delay) => {
                    let Some(instance) = instance else { continue };
                    let origin = self.provenance(tx, saga).origin;
                    let (message, attributes) = timer(&self.timers, instance, origin.as_ref(), Some(&name));
                    let sealed = seal(tx.sealer(), message, attributes)?;
                    tx.schedule(When::After(delay), sealed).await?;
                }
                // A continuation's end event has the same ID as the lost saga's. If an operator has discarded that one,
                // the inbox would skip this one as a duplicate.
                Effect::ReopenEnd(event) => {
                    let query = Query::new("reopen_discarded").bind(&*self.service).bind(event);
                    execute(self.store(), tx, "reopening a discarded end event", query).await?;
                }
            }
        }
        Ok(())
    }

    /// Stores the origin of an instance that continues a lost saga, and the seed that follows from it.
    async fn set_origin(
        &self,
        tx: &mut S::Tx,
        saga: Uuid,
        instance: Option<&Stored>,
        origin: Origin,
    ) -> Result<(), StoreError> {
        tracing::info!(service = %self.service, %saga, "continues a saga that a restore has lost");
        let query = Query::new("save_saga_origin").bind(saga).bind(origin.to_string());
        execute(self.store(), tx, "continuing a lost saga", query).await?;

        // `None` if the instance keeps its seed: it has none, or has begun a step and may have used it.
        let seed = instance.and_then(|instance| self.provenance(tx, saga).continued_seed(instance, &origin));
        if let Some(seed) = &seed {
            let query = Query::new("save_saga_seed").bind(saga).bind(seed);
            execute(self.store(), tx, "continuing a lost saga", query).await?;
        }

        // The transaction has cached the origin and the seed, and the commands that it sends take them from there.
        if let Some(known) = notes(self.store(), tx).and_then(|notes| notes.sagas.get_mut(&saga)) {
            known.origin = Some(origin);
            if seed.is_some() {
                known.seed = seed;
            }
        }
        Ok(())
    }

    /// Records an incident for operators.
    pub(super) async fn report(&self, tx: &mut S::Tx, kind: IncidentKind, detail: String) -> Result<(), StoreError> {
        let query = Query::new("insert_incident").bind(kind.as_str()).bind(&*self.service);
        execute(self.store(), tx, "recording an incident", query.bind(None::<&str>).bind(detail)).await.map(drop)
    }
}
