//! A restored service reads the end events of sagas that it has lost, together with their business rows. Its handler would find
//! no row and use up the event's ID, or would change the row of another order.

use crate::saga::notes::fetch;
use malote_core::{
    Envelope, Failure, Outcome, ServiceStore, StoreError,
    internal::{
        coordinator::saga_of,
        operator::Query,
        restore::{EndedSaga, LostEnd, Origin, Wait},
    },
    saga::DEFINITION,
};
use std::collections::HashMap;
use uuid::Uuid;

/// The instance that an event ends, if `service` has coordinated it.
pub(crate) fn own_end(service: &str, event: &Envelope) -> Option<(Uuid, Origin)> {
    let is_end = event.source == service && event.headers.iter().all(|(name, _)| name != DEFINITION);
    is_end.then(|| saga_of(event).zip(Origin::of(event)))?
}

/// Returns the failure of the first end event whose saga is lost.
pub(crate) async fn check_ends<S: ServiceStore>(
    store: &S,
    service: &str,
    tx: &mut S::Tx,
    ends: &[(Uuid, Origin)],
) -> Result<Outcome, StoreError> {
    let query = Query::new("list_saga_ends").bind(Vec::from_iter(ends.iter().map(|(saga, _)| *saga)));
    let rows: Vec<EndedSaga> = fetch(store, tx, "checking the sagas of end events", query).await?;
    let rows = HashMap::<_, _>::from_iter(rows.iter().map(|row| (row.id, row)));
    Ok(ends.iter().try_for_each(|(saga, origin)| match rows.get(saga).and_then(|row| row.check(origin)) {
        None => Ok(()),
        Some(LostEnd::Absent) => Err(Wait::NotFound.failure(*saga, service, 0)),
        Some(LostEnd::Contested) => Err(Wait::Held.failure(*saga, service, 0)),
        Some(LostEnd::Replaced) => Err(Failure::reject(format!(
            "this event ends a lost saga, and another has the ID {saga} now; reconcile the lost one, then discard this"
        ))),
    }))
}
