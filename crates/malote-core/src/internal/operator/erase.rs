//! Erases a key from dead letters and parked messages.

use super::{Action, Operator, Query, batch::Conflicts};
use crate::{
    StoreError,
    inspect::{Acted, AuditInfo, hidden_key},
};

const DOING: &str = "erasing a key";
/// A minute of lock timeouts, with PostgreSQL's default `deadlock_timeout`.
const CONFLICTS: u32 = 240;

impl Operator<'_> {
    /// Empties a key's dead letters and removes its parked messages, in one transaction.
    pub async fn erase(self, audit: &AuditInfo, key: &str, dry: bool) -> Result<Acted, StoreError> {
        audit.check(DOING)?;
        let (lane, mut conflicts) = (self.0.stored_key(key), Conflicts(CONFLICTS));
        if dry {
            let done = self.column::<u64>(DOING, "count", of_letters("count_erasable", &lane, key)).await?.pop();
            return Ok(Acted { done: done.unwrap_or(0), refused: Vec::new() });
        }
        loop {
            let action = self.begin(audit, DOING).await?;
            if let Some(done) = conflicts.tolerate(run(action, &lane, key).await)? {
                return Ok(Acted { done, refused: Vec::new() });
            }
        }
    }
}

/// A dead letter that is not an event has only its record's key.
fn of_letters(name: &'static str, lane: &str, key: &str) -> Query {
    Query::new(name).bind(lane).bind(key.as_bytes())
}

async fn run(mut action: Action, lane: &str, key: &str) -> Result<u64, StoreError> {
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
    action.note("erase", &hidden_key(key), &Acted::erased(dead, parked));
    action.commit().await?;
    Ok(dead + parked)
}
