//! Where an operator's signal is sent, and what became of it.

use super::{Operator, saga_details::HISTORY_BATCH};
use crate::{
    port::{Columns, FromRow, StoreError, Unreadable},
    routing::topology::Topology,
    saga::{Entry, EntryKind, IgnoredReason, coordinator::messages::coordinator_of, restore::Origin},
    store::Query,
};
use serde::Serialize;
use std::collections::HashMap;
use uuid::Uuid;

/// A topology for display, without the messages that coordinators send to themselves.
pub fn without_timers(topology: &Topology) -> Topology {
    let mut topology = topology.clone();
    for service in &mut topology.services {
        service.emits.retain(|event| coordinator_of(&event.name).is_none());
        service.routes.retain(|route| coordinator_of(&route.consumes.name).is_none());
    }
    topology
}

/// The outcome of a signal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SignalOutcome {
    /// No coordinator has handled it yet.
    Pending,
    /// It has decided its step.
    Applied,
    /// It is kept until its step is reached.
    Kept,
    /// Its step already has a signal.
    Duplicate,
    /// The saga no longer waits for it.
    TooLate,
    /// Its type or its payload is wrong.
    Invalid,
}

impl SignalOutcome {
    /// Whether the signal has no effect.
    pub fn is_denied(self) -> bool {
        matches!(self, Self::Duplicate | Self::TooLate | Self::Invalid)
    }

    /// Reads the first history entry of a signal. The text begins with the outcome.
    fn of(entry: &Entry) -> (Self, String) {
        let reason = entry.reason.as_deref().unwrap_or_default();
        let is = |why: IgnoredReason| reason.ends_with(&format!(": {why}"));
        let step = entry.leg.as_ref().map(ToString::to_string).unwrap_or_default();
        match entry.what {
            EntryKind::Done => (Self::Applied, format!("applied: step \"{step}\" is done")),
            EntryKind::Refused => (Self::Applied, format!("applied: step \"{step}\" is refused")),
            EntryKind::Kept => (Self::Kept, "kept: it applies when the saga reaches its step".into()),
            _ if is(IgnoredReason::AnsweredAlready) => {
                (Self::Duplicate, "duplicate: an earlier signal decides the step, so this one is ignored".into())
            }
            _ if is(IgnoredReason::Ended) => (Self::TooLate, "too late: the saga has ended".into()),
            _ if is(IgnoredReason::NotAwaited) => (Self::TooLate, "too late: the saga no longer waits for it".into()),
            _ => (Self::Invalid, format!("invalid: {reason}")),
        }
    }
}

struct OriginRow(Uuid, Option<Origin>);

impl FromRow for OriginRow {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self(row.get("id")?, row.get("origin")?))
    }
}

impl Operator<'_> {
    /// Returns the origins of those of these sagas that have one.
    pub async fn saga_origins(self, sagas: &[Uuid]) -> Result<HashMap<Uuid, Origin>, StoreError> {
        let rows = self.fetch("reading the origins of sagas", Query::new("list_saga_origins").bind(sagas)).await?;
        Ok(rows.into_iter().filter_map(|OriginRow(saga, origin)| Some((saga, origin?))).collect())
    }

    /// Returns the services that coordinate sagas in this store. An operator's name for the store may be none of them.
    pub async fn coordinators(self) -> Result<Vec<String>, StoreError> {
        let types = self.column::<String>("listing coordinators", "type", Query::new("list_saga_timer_types")).await?;
        Ok(types.iter().filter_map(|kind| coordinator_of(kind)).map(str::to_owned).collect())
    }

    /// Takes pairs of a saga and a signal's envelope. Returns the outcomes of those that are handled, by envelope.
    pub async fn signal_outcomes(
        self,
        signals: &[(Uuid, Uuid)],
    ) -> Result<HashMap<Uuid, (SignalOutcome, String)>, StoreError> {
        let mut outcomes = HashMap::new();
        for batch in signals.chunks(HISTORY_BATCH) {
            let sagas: Vec<Uuid> = batch.iter().map(|(saga, _)| *saga).collect();
            let logs = self.saga_logs(&sagas).await?;
            for (saga, envelope) in batch {
                let first = logs.get(saga).into_iter().flatten().find(|row| row.entry.envelope == Some(*envelope));
                outcomes.extend(first.map(|row| (*envelope, SignalOutcome::of(&row.entry))));
            }
        }
        Ok(outcomes)
    }
}
