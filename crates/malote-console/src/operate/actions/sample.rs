//! Names the rows of an action.

use super::{Id, Item};
use crate::operate::{
    keys::{SagaNames, saga_of_lane},
    story::saga_reason,
};
use malote::{
    StoreError,
    inspect::{DeadRow, Filter, Inspect, OutboxRow, ParkedRow},
    saga::{EntryKind, Stored},
};
use malote_core::internal::{
    IncidentRow,
    operator::{LaneId, Operator, coordinator_of},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

/// The outbox has no index by event ID, so no further search starts after this time.
const KEY_SEARCH_TIME: Duration = Duration::from_secs(2);

/// The first rows of a run, and the commands of all its sagas.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// The first rows that were not refused.
    pub items: Vec<Item>,
    /// The number of commands of each type.
    pub commands: BTreeMap<String, u64>,
    /// The type of the reply that skipping the step requires.
    pub reply_type: Option<String>,
    /// The lanes of `items`, if every lane is to be listed.
    lanes: Option<BTreeSet<LaneId>>,
}

impl Sample {
    pub(super) const SIZE: usize = 10;

    pub(super) fn new(lists_every_lane: bool) -> Self {
        Self { lanes: lists_every_lane.then(BTreeSet::new), ..Self::default() }
    }

    pub(super) fn add(&mut self, item: Item) {
        for command in &item.commands {
            *self.commands.entry(command.clone()).or_default() += 1;
        }
        let is_new_lane =
            self.lanes.as_mut().zip(item.lane.as_ref()).is_some_and(|(lanes, lane)| lanes.insert(lane.clone()));
        if is_new_lane || self.items.len() < Self::SIZE {
            self.items.push(item);
        }
    }

    /// Names starts, signals and timers by the business keys of their sagas.
    pub(super) async fn find_business_keys(&mut self, store: &dyn Inspect) -> Result<(), StoreError> {
        let mut timers: Vec<&mut Item> = self.items.iter_mut().collect();
        timers.retain(|item| coordinator_of(&item.kind).is_some());
        let ids = timers.iter().filter_map(|item| saga_of_lane(item.key.as_deref()?)).collect();
        let names = SagaNames::read(store, ids).await?;
        for item in timers {
            item.business_key = item.key.as_deref().map(|lane| names.key(lane).to_owned());
        }
        Ok(())
    }

    /// A saga keeps only unanswered commands. The outbox may still have the key of its last one.
    pub(super) async fn find_saga_keys(&mut self, store: &dyn Inspect) -> Result<(), StoreError> {
        let started = Instant::now();
        for item in &mut self.items {
            if let Some((operator, saga)) = Operator::of(store).zip(item.id.and_then(Id::uuid)) {
                item.key = operator.saga_key(saga).await?.or(item.key.take());
            }
            let is_wanted = item.key.is_none() && started.elapsed() < KEY_SEARCH_TIME;
            let Some(saga) = item.id.and_then(Id::uuid).filter(|_| is_wanted) else { continue };
            let log = store.saga_log(saga).await?;
            let last =
                log.iter().rev().filter(|row| row.entry.what == EntryKind::Asked).find_map(|row| row.entry.envelope);
            if let Some(event) = last {
                let filter = Filter { event: Some(event.to_string()), ..Filter::default() };
                item.key = store.newest(&filter, 1).await?.pop().map(|row| row.key);
            }
        }
        Ok(())
    }
}

impl From<&DeadRow> for Item {
    fn from(row: &DeadRow) -> Self {
        Self {
            id: Some(Id::Number(row.id)),
            event: Some(row.what.clone()),
            kind: row.kind.as_ref().unwrap_or(&row.topic).clone(),
            key: row.key.clone(),
            reason: Some(row.reason.clone()),
            lane: row.key.clone().map(|key| LaneId { consumer: row.by.clone(), topic: row.topic.clone(), key }),
            ..Self::default()
        }
    }
}

impl From<&ParkedRow> for Item {
    fn from(row: &ParkedRow) -> Self {
        Self {
            // the event's source may follow its ID
            id: row.what.split(' ').next().and_then(|id| id.parse().ok()).map(Id::Uuid),
            event: Some(row.what.clone()),
            kind: row.kind.as_ref().unwrap_or(&row.lane.topic).clone(),
            key: Some(row.lane.key.clone()),
            reason: row.error.clone(),
            lane: Some(LaneId::of(row)),
            ..Self::default()
        }
    }
}

impl From<&OutboxRow> for Item {
    fn from(row: &OutboxRow) -> Self {
        let (id, event, key) = (Some(Id::Number(row.seq)), Some(row.id.clone()), Some(row.key.clone()));
        Self { id, event, kind: row.kind.clone(), key, ..Self::default() }
    }
}

impl From<&IncidentRow> for Item {
    fn from(row: &IncidentRow) -> Self {
        let (kind, reason) = (row.incident.kind.clone(), Some(row.incident.detail.clone()));
        Self { id: Some(Id::Number(row.id)), kind, reason, ..Self::default() }
    }
}

impl From<&Stored> for Item {
    fn from(saga: &Stored) -> Self {
        let mut requests =
            saga.legs.iter().filter(|leg| leg.is_step()).flat_map(|leg| leg.undoing.iter().chain([&leg.doing]));
        let key = requests.find_map(|request| request.sent.as_ref()).map(|sent| sent.key.clone());
        Self {
            id: Some(Id::Uuid(saga.id)),
            kind: saga.definition.clone(),
            key,
            reason: saga_reason(saga),
            ..Self::default()
        }
    }
}
