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
        let timers = self.timer_keys(key).await?;
        let mut keys = vec![(lane.as_str(), key)];
        keys.extend(timers.iter().map(|id| (id.as_str(), id.as_str())));
        if dry {
            let mut done = 0;
            for (lane, key) in keys {
                let query = of_letters("count_erasable", lane, key);
                done += self.column::<u64>(DOING, "count", query).await?.pop().unwrap_or(0);
            }
            return Ok(Acted { done, refused: Vec::new() });
        }
        loop {
            let action = self.begin(audit, DOING).await?;
            if let Some(done) = conflicts.tolerate(run(action, key, &keys).await)? {
                return Ok(Acted { done, refused: Vec::new() });
            }
        }
    }
}

/// A dead letter that is not an event has only its record's key.
fn of_letters(name: &'static str, lane: &str, key: &str) -> Query {
    Query::new(name).bind(lane).bind(key.as_bytes())
}

/// `keys` has the key and those of its sagas' timers, each as lanes store it and as records have it.
async fn run(mut action: Action, key: &str, keys: &[(&str, &str)]) -> Result<u64, StoreError> {
    action.execute(Query::new("lock_briefly")).await?;
    let (mut dead, mut parked) = (0, 0);
    for &(lane, key) in keys {
        action.execute(of_letters("lock_key_letters", lane, key)).await?;
        for name in ["lock_key_inbox", "lock_key_lanes", "erase_inbox"] {
            action.execute(Query::new(name).bind(lane)).await?;
        }
        parked += action.execute(Query::new("erase_parked").bind(lane)).await?;
        dead += action.execute(of_letters("erase_dead", lane, key)).await?;
        for name in ["erase_recovered", "erase_flows", "erase_lanes"] {
            action.execute(Query::new(name).bind(lane)).await?;
        }
    }
    action.note("erase", &hidden_key(key), &Acted::erased(dead, parked));
    action.commit().await?;
    Ok(dead + parked)
}
