//! Sagas that turn back because their commands fail or get no reply. They leave nothing stuck, and the compensation closes
//! the participant's dead letter, so only the coordinator's history shows them.

use super::ServiceSnapshot;
use crate::{
    finding::{Finding, Kind},
    port::{Columns, FromRow, Unreadable},
    saga::{LegId, Status},
};
use std::{collections::BTreeSet, time::Duration};
use uuid::Uuid;

/// A healthy system has a few timeouts.
const MIN_FAILURES: usize = 5;

/// A saga that has recently completed or turned back.
#[derive(Clone, Debug)]
pub struct RecentSaga {
    /// Its ID.
    pub id: Uuid,
    /// The name of its definition.
    pub definition: String,
    /// The step whose command failed or got no reply, if that turned it back.
    pub failed_step: Option<String>,
}

impl RecentSaga {
    /// How long after its last change a saga is recent.
    pub const MAX_AGE: Duration = Duration::from_secs(3_600);
    /// How many are read of each definition.
    pub const MAX_ROWS: u32 = 50;

    /// Whether enough sagas have turned back, at any time and for any reason, for a finding to be possible.
    pub fn are_needed(service: &ServiceSnapshot) -> bool {
        let counts = service.status.sagas.iter();
        let turned_back = counts.filter(|of| matches!(of.status, Status::Compensating | Status::Compensated));
        turned_back.map(|of| of.count).sum::<u64>() >= MIN_FAILURES as u64
    }
}

impl FromRow for RecentSaga {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        // without the part, which comes from the saga's state
        let failed_step = row.get::<Option<LegId>>("failed_leg")?.map(|leg| leg.step);
        Ok(Self { id: row.get("id")?, definition: row.get("definition")?, failed_step })
    }
}

pub(super) fn findings(service: &ServiceSnapshot) -> impl Iterator<Item = Finding> {
    service.recent_sagas.chunk_by(|a, b| a.definition == b.definition).filter_map(of_definition)
}

fn of_definition(recent: &[RecentSaga]) -> Option<Finding> {
    let steps: Vec<&str> = recent.iter().filter_map(|saga| saga.failed_step.as_deref()).collect();
    let (failed, all) = (steps.len(), recent.len());
    if failed < MIN_FAILURES || failed * 2 <= all {
        return None;
    }
    let RecentSaga { id, definition, .. } = recent.iter().find(|saga| saga.failed_step.is_some())?;
    let steps = Vec::from_iter(BTreeSet::from_iter(steps)).join(", ");
    let summary = format!(
        "sagas of {definition} are failing: {failed} of the last {all} had to compensate because a command failed or \
         got no reply, at {steps}"
    );
    Some(Finding::new(Kind::FailingSagas, summary).global_command(&["show", &id.to_string()]))
}
