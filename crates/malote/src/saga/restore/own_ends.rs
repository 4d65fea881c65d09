//! Keeps a service from handling the end event of one of its own sagas that a restore has lost.
//!
//! Suppose that order 17 completes, and its service handles that event by marking the order as paid. A restore loses
//! both the saga and the order's row, and the event is read again. The handler would find no row and use up the event's
//! ID, or would mark a new order that has got the number 17.
//!
//! So the event's *origin*, which tells apart the instances with one ID, is compared with the stored saga. The event
//! waits while that saga is missing, or is another one that still runs. If another one has ended, it becomes a dead
//! letter.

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
    if event.source != service {
        return None;
    }
    // Commands, replies and timers name their saga's definition. An end event does not.
    if event.headers.iter().any(|(name, _)| name == DEFINITION) {
        return None;
    }
    Some((saga_of(event)?, Origin::of(event)?))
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
    for (saga, origin) in ends {
        if let Some(lost) = rows.get(saga).and_then(|row| row.check(origin)) {
            return Ok(Err(failure(lost, *saga, service)));
        }
    }
    Ok(Ok(()))
}

fn failure(lost: LostEnd, saga: Uuid, service: &str) -> Failure {
    // `failure` takes a definition and a version for its text. An end event names neither, so pass the service's name,
    // and a version that these two texts do not show.
    match lost {
        LostEnd::Absent => Wait::NotFound.failure(saga, service, 0),
        // Another instance has the ID and still runs. An operator may yet make it continue the lost saga.
        LostEnd::Contested => Wait::Held.failure(saga, service, 0),
        LostEnd::Replaced => Failure::reject(format!(
            "this event ends a lost saga, and another has the ID {saga} now; reconcile the lost one, then discard this"
        )),
    }
}
