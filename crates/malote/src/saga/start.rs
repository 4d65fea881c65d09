//! Starts a saga in one of malote's transactions, and runs its first steps there.
//!
//! An order is started once for its ID; a second start returns `false`. After the database was restored from a backup, that ID may belong
//! to a saga that it has lost, and whose commands other services have executed. `recover` looks for such traces. If they are of the same
//! order, the new saga continues the lost one. If they are of another, it is *held*: it is stored as stuck, and sends nothing until an
//! operator has decided.

use super::{coordinator::Coordinator, local::LocalMode};
use crate::handler::unit_of_work::save_sagas;
use malote_core::{
    Failure, Outcome, ServiceStore, StoreError,
    internal::restore::{Facts, Next, Trigger},
    saga::{ErasedSaga, Input, Loaded},
};
use uuid::Uuid;

impl<S: ServiceStore> Coordinator<S> {
    pub(super) async fn start(&self, tx: &mut S::Tx, saga: &str, id: Uuid, state: String) -> Result<bool, StoreError> {
        let started = self.try_start(tx, saga, id, state).await;
        started.map_err(|failure| self.error(format!("starting saga {saga} {id}"), failure))
    }

    /// The newest version of a definition.
    pub(super) fn machine_to_start(&self, saga: &str) -> Outcome<&dyn ErasedSaga> {
        if let Some(fault) = self.faults.first() {
            return Err(Failure::reject(fault.clone()));
        }
        let Some(machine) = self.newest(saga).and_then(|version| self.machine(saga, version)) else {
            return Err(Failure::reject(format!("{} has no saga definition {saga:?}", self.service)));
        };
        Ok(machine)
    }

    async fn try_start(&self, tx: &mut S::Tx, saga: &str, id: Uuid, state: String) -> Outcome<bool> {
        let machine = self.machine_to_start(saga)?;
        let instance = Box::new(machine.begin_stored(id, state)?);
        // insert first, so that of two concurrent starts one waits here
        if !self.store().insert_saga(tx, &instance, &[]).await? {
            return Ok(false);
        }
        let loaded = Loaded::Present(instance);
        let next = self.recover(tx, (id, &loaded), &mut Facts::default(), Trigger::Start).await?;
        let Loaded::Present(instance) = loaded else { return Ok(true) };
        if let Next::Hold(hold) = next {
            Box::pin(save_sagas(self.store(), tx, &[self.hold(hold, instance)])).await?;
        } else {
            // The first *turn* advances the saga until it waits or ends. With `Direct`, a failing local step fails the start.
            let turn = self.run_turn(tx, machine, instance, Input::Started, LocalMode::Direct).await?;
            self.write(tx, turn).await?;
        }
        Ok(true)
    }
}
