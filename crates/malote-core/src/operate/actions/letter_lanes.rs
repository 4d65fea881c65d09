//! The steps that a redrive and a discard share: locking dead letters, and taking them out of their lanes.

use super::batch::Batch;
use crate::{
    port::StoreError,
    store::{Param, Query, inspect::Letter},
};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::HashMap;

/// A consumer's dead letter, as the statements take it.
#[derive(Serialize)]
pub(super) struct LaneLetter<'l> {
    #[serde(skip)]
    pub(super) letter: &'l Letter,
    id: i64,
    consumer: &'l str,
    topic: &'l str,
    key: String,
    event_id: Option<String>,
    day: Option<String>,
    /// Whether it becomes its lane's head, and so sets the due time.
    #[serde(skip)]
    pub(super) is_head: bool,
}

impl LaneLetter<'_> {
    /// The row that parks it, with this history.
    pub(super) fn to_park(&self, history: String) -> Value {
        json!({ "id": self.id, "consumer": self.consumer, "key": self.key, "day": self.day, "history": history })
    }
}

/// The change of a lane when dead letters leave it.
#[derive(Serialize)]
pub(super) struct LaneChange<'l> {
    consumer: &'l str,
    topic: &'l str,
    key: &'l str,
    letters: u32,
    releases: bool,
    pub(super) has_new_head: bool,
    /// The seconds until it is due, if it has a new head or was not due at all.
    pub(super) wait: f64,
}

/// Returns a change for each lane, in the order of their first dead letters.
pub(super) fn changes<'l>(letters: &'l [LaneLetter<'_>]) -> Vec<LaneChange<'l>> {
    let (mut changes, mut indexes) = (Vec::new(), HashMap::new());
    for row in letters {
        let (consumer, topic, key) = (row.consumer, row.topic, row.key.as_str());
        let index = *indexes.entry((consumer, topic, key)).or_insert(changes.len());
        if index == changes.len() {
            changes.push(LaneChange {
                consumer,
                topic,
                key,
                letters: 0,
                releases: false,
                has_new_head: false,
                wait: 0.0,
            });
        }
        let change = &mut changes[index];
        // a lane does not count the dead letters that were stored without a key
        change.letters += u32::from(row.letter.dead.key.is_some());
        change.releases |= row.letter.holds_key;
        change.has_new_head |= row.is_head;
    }
    changes
}

/// Binds rows as a JSON array.
pub(super) fn rows<T: Serialize>(rows: &[T]) -> Param {
    // only a map whose keys are not strings can fail
    Param::from(serde_json::to_string(rows).unwrap_or_default())
}

impl Batch<'_> {
    /// Locks and reads dead letters, by position.
    pub(super) async fn load_letters(&mut self, ids: &[i64]) -> Result<Vec<Letter>, StoreError> {
        self.execute(Query::new("lock_dead_letters").bind(ids)).await?;
        self.fetch(Query::new("load_dead_letters").bind(ids)).await
    }

    /// Returns the dead letters of consumers.
    pub(super) fn in_lanes<'l>(&self, letters: &'l [Letter]) -> Vec<LaneLetter<'l>> {
        let in_lane = |letter: &'l Letter| {
            let (consumer, admission) = (letter.dead.by.consumer()?, letter.admission());
            Some(LaneLetter {
                letter,
                id: letter.id,
                consumer,
                topic: &letter.dead.topic,
                key: self.operator.0.stored_key(&letter.key()),
                event_id: admission.map(|row| row.event_id.to_string()),
                day: admission.map(|row| self.operator.0.stored_day(row.day)),
                is_head: false,
            })
        };
        letters.iter().filter_map(in_lane).collect()
    }

    /// Locks the inbox rows of dead letters and then their lanes, as `admit` does. Creates missing lanes.
    pub(super) async fn lock_lanes(&mut self, letters: &Param) -> Result<(), StoreError> {
        self.execute(Query::new("lock_letter_inbox").bind(letters.clone())).await?;
        self.execute(Query::new("create_letter_lanes").bind(letters.clone())).await
    }
}
