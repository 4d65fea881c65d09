//! Reads how the latest sagas have turned out.

use super::service::known;
use malote_core::{
    inspect::Inspect,
    internal::{
        diagnosis::{Part, RecentSaga, ServiceSnapshot},
        operator::{Operator, Query},
    },
};

/// Once a minute by default, because the query visits the sagas' histories.
const POLLS_PER_READ: u32 = 12;

pub(super) async fn add(store: &dyn Inspect, service: &mut ServiceSnapshot) {
    let Some(operator) = Operator::of(store).filter(|_| RecentSaga::are_needed(service)) else { return };
    let query = Query::new("list_recent_sagas").bind(RecentSaga::MAX_AGE).bind(RecentSaga::MAX_ROWS);
    let read = Box::pin(operator.fetch::<RecentSaga>("listing recent sagas", query)).await;
    service.recent_sagas = known(&mut service.unknown, Part::RecentSagas, read).unwrap_or_default();
}

/// Keeps them between the observer's polls.
#[derive(Default)]
pub(crate) struct RecentSagas {
    last_read: Vec<RecentSaga>,
    polls_to_skip: u32,
}

impl RecentSagas {
    /// Adds them. A read that fails is repeated at the next poll.
    pub(crate) async fn refine(&mut self, store: &dyn Inspect, service: &mut ServiceSnapshot) {
        if self.polls_to_skip > 0 {
            self.polls_to_skip -= 1;
            service.recent_sagas.clone_from(&self.last_read);
            return;
        }
        add(store, service).await;
        if RecentSaga::are_needed(service) && service.knows(Part::RecentSagas) {
            self.last_read.clone_from(&service.recent_sagas);
            self.polls_to_skip = POLLS_PER_READ - 1;
        }
    }
}
