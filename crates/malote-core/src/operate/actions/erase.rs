//! Erases a key from dead letters and parked messages.

use super::{Action, Operator, batch::Conflicts};
use crate::{
    port::{AuditInfo, StoreError},
    saga::protocol::lane::LaneKey,
    store::{
        Query,
        inspect::{Acted, hidden_key},
    },
};
use std::collections::BTreeSet;

const DOING: &str = "erasing a key";
/// A minute of lock timeouts, with PostgreSQL's default `deadlock_timeout`.
const CONFLICTS: u32 = 240;

impl Operator<'_> {
    /// Returns the IDs of the dead letters that [`erase`](Self::erase) would empty.
    pub async fn erasable_letters(self, key: &str) -> Result<Vec<i64>, StoreError> {
        self.column(DOING, "id", of_letters("list_erasable_letters", &self.0.stored_key(key), key)).await
    }

    /// Whether [`erase`](Self::erase) removes the parked messages of this lane.
    pub fn erases_lane(self, key: &str, lane: &str) -> bool {
        LaneKey::belongs_to(lane, &self.0.stored_key(key))
    }

    /// Empties a key's dead letters and removes its parked messages, in one transaction.
    pub async fn erase(self, audit: &AuditInfo, key: &str, dry: bool) -> Result<Acted, StoreError> {
        audit.check(DOING)?;
        let (lane, mut conflicts) = (self.0.stored_key(key), Conflicts(CONFLICTS));
        if dry {
            let done = self.column::<u64>(DOING, "count", of_letters("count_erasable", &lane, key)).await?.pop();
            return Ok(Acted { done: done.unwrap_or(0), refused: Vec::new() });
        }
        let sagas = self.derived_ids(key).await?;
        loop {
            let action = self.begin(audit, DOING).await?;
            if let Some(done) = conflicts.tolerate(run(action, &lane, key, &sagas).await)? {
                return Ok(Acted { done, refused: Vec::new() });
            }
        }
    }
}

/// A dead letter that is not an event has only its record's key.
fn of_letters(name: &'static str, lane: &str, key: &str) -> Query {
    Query::new(name).bind(lane).bind(key.as_bytes())
}

async fn run(mut action: Action, lane: &str, key: &str, sagas: &BTreeSet<String>) -> Result<u64, StoreError> {
    action.execute(Query::new("lock_briefly")).await?;
    action.execute(of_letters("lock_key_letters", lane, key)).await?;
    for name in ["lock_key_inbox", "lock_key_lanes", "erase_inbox"] {
        action.execute(Query::new(name).bind(lane)).await?;
    }
    let parked = action.execute(Query::new("erase_parked").bind(lane)).await?;
    let dead = action.execute(of_letters("erase_dead", lane, key)).await?;
    for name in ["erase_recovered", "erase_flows", "erase_lanes"] {
        action.execute(Query::new(name).bind(lane)).await?;
    }
    // an index cannot derive these IDs from the key's hash
    for id in sagas {
        action.note("erase", &hidden_key(id), "searchable values of the key's saga, if any");
    }
    action.note("erase", &hidden_key(key), &Acted::erased(dead, parked));
    action.commit().await?;
    Ok(dead + parked)
}
