//! A restored service reads the end events of sagas that it has lost, together with their business rows. Its handler would find
//! no row and use up the event's ID, or would change the row of another order.

use super::{
    coordinator::Coordinator,
    incoming::{held, not_found, saga_of},
    notes::{execute, fetch},
};
use crate::Service;
use malote_core::{
    Envelope, Failure, Outcome, ServiceStore, StoreError,
    internal::{
        operator::Query,
        saga_losses::{EndedSaga, LostEnd},
        saga_origins::Origin,
    },
    saga::DEFINITION,
};
use std::collections::HashMap;
use uuid::Uuid;

impl<S: ServiceStore> Service<S> {
    /// The instance that an event ends, if this service has coordinated it.
    pub(crate) fn own_end(&self, event: &Envelope) -> Option<(Uuid, Origin)> {
        let is_end = event.source == self.source() && event.headers.iter().all(|(name, _)| name != DEFINITION);
        is_end.then(|| saga_of(event).zip(Origin::of(event)))?
    }

    /// Returns the failure of the first end event whose saga is lost.
    pub(crate) async fn check_ends(&self, tx: &mut S::Tx, ends: &[(Uuid, Origin)]) -> Result<Outcome, StoreError> {
        let query = Query::new("list_saga_ends").bind(Vec::from_iter(ends.iter().map(|(saga, _)| *saga)));
        let rows: Vec<EndedSaga> = fetch(&self.store, tx, "checking the sagas of end events", query).await?;
        let rows = HashMap::<_, _>::from_iter(rows.iter().map(|row| (row.id, row)));
        Ok(ends.iter().try_for_each(|(saga, origin)| match rows.get(saga).and_then(|row| row.check(origin)) {
            None => Ok(()),
            Some(LostEnd::Absent) => Err(not_found(*saga, self.source())),
            Some(LostEnd::Contested) => Err(held(*saga)),
            Some(LostEnd::Replaced) => Err(Failure::reject(format!(
                "this event ends a lost saga, and another has the ID {saga} now; reconcile the lost one, then discard this"
            ))),
        }))
    }
}

impl<S: ServiceStore> Coordinator<S> {
    /// Lets a continuation's end event pass the inbox, although an operator has removed the lost one, which had its ID.
    pub(super) async fn reopen_end(&self, tx: &mut S::Tx, event: Uuid) -> Result<(), StoreError> {
        let query = Query::new("reopen_discarded").bind(&*self.service).bind(event);
        execute(self.store(), tx, "reopening a discarded end event", query).await.map(drop)
    }
}
