//! Starts a saga from a transaction that is not malote's, where no local step can run.
//!
//! A *local* step is one whose handler runs in the transaction that advances the saga, and needs malote's transaction
//! type. So the caller's transaction only writes the instance, and a message that makes the coordinator run the first
//! steps.

#[cfg(feature = "postgres")]
mod postgres;
#[cfg(feature = "sqlite")]
mod sqlite;

use super::Sagas;
use crate::{handler::erased::rejected, outbox::Outbox};
use malote_core::{
    Envelope, Outcome, Sealer, ServiceStore, StoreError,
    internal::{coordinator::timer, restore::Provenance},
    saga::Stored,
};
use serde::Serialize;
use uuid::Uuid;

impl<S: ServiceStore> Sagas<S> {
    pub(crate) fn outbox(&self) -> &Outbox<S> {
        &self.0.outbox
    }

    pub(crate) fn new_instance(&self, saga: &str, id: Uuid, state: &impl Serialize) -> Result<Stored, StoreError> {
        let build = || -> Outcome<_> {
            let state = serde_json::to_string(state).map_err(rejected)?;
            Ok(self.0.machine_to_start(saga)?.begin_stored(id, state)?)
        };
        build().map_err(|failure| self.0.error(format!("starting saga {saga} {id}"), failure))
    }

    /// Returns the message that starts an inserted instance. It is a timer message without a name, and is published at
    /// once. It carries the instance's *origin*, which tells apart sagas that have had the same ID.
    pub(crate) fn seal_start(
        &self,
        sealer: &Sealer,
        instance: &Stored,
        inserted: &Provenance,
    ) -> Result<Envelope, StoreError> {
        let (message, headers) = timer(&self.0.timers, instance, inserted.origin.as_ref(), None);
        let failed =
            |invalid| self.0.error(format!("starting saga {} {}", instance.definition, instance.id), rejected(invalid));
        Ok(Envelope { headers, ..sealer.seal(message).map_err(failed)? })
    }
}
