//! Redrives a batch of dead letters.
//!
//! A consumer's dead letter returns to its lane, ahead of newer messages; a relay's returns to the outbox. It keeps its
//! history, so a second failure shows both.

use super::{
    KeyOrder,
    batch::Batch,
    key_order::Link,
    letter_lanes::{LaneChange, changes, rows},
    letters::Repaired,
};
use crate::{
    delivery::inbox::PARKED,
    port::{AuditInfo, Columns, FromRow, StoreError, Unreadable},
    store::{
        Query,
        inspect::{Acted, LaneProgress, Letter, Redrive, Redriven, Refused},
    },
};
use serde_json::Value;
use std::collections::HashMap;

/// The outcome for each dead letter, by id.
type Outcomes = HashMap<i64, Redriven>;

/// The state of a dead letter's lane.
struct Check {
    id: i64,
    lane: LaneProgress,
    is_parked: bool,
    is_rebuilding: bool,
    previous: Option<i64>,
    /// An older dead letter that has failed again since the redrive started.
    failed_again: Option<i64>,
}

impl FromRow for Check {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            id: row.get("id")?,
            lane: LaneProgress::from_row(row)?,
            is_parked: row.get("is_parked")?,
            is_rebuilding: row.get("is_rebuilding")?,
            previous: row.get("previous")?,
            failed_again: row.get("failed_again")?,
        })
    }
}

impl Check {
    fn blocked(&self, how: Redrive) -> Option<Redriven> {
        let older = self.failed_again.filter(|_| !how.although_newer)?;
        let why = format!(
            "the older dead letter {older} with this key has failed again; start a new redrive that includes it"
        );
        Some(Redriven::Refused(Refused { id: self.id, why, stale: true }))
    }

    fn decide(&self, letter: &Letter, how: Redrive) -> Redriven {
        match letter.erased().or_else(|| letter.overtaken(&self.lane, how)).or_else(|| self.blocked(how)) {
            _ if self.is_rebuilding => {
                letter.refuse("it would overtake the history in a rebuild; wait until that has finished")
            }
            Some(refusal) => refusal,
            None if self.is_parked => letter.parked_already(),
            None => Redriven::Parked { next: self.lane.next },
        }
    }
}

pub(super) async fn run(
    mut batch: Batch<'_>,
    audit: &AuditInfo,
    ids: &[i64],
    how: Redrive,
    earlier_lanes: usize,
    order: &mut KeyOrder,
) -> Result<Repaired, StoreError> {
    let letters = batch.load_letters(ids).await?;
    let (mut outcomes, links, lanes) = park(&mut batch, audit, &letters, how, earlier_lanes, order.upto).await?;
    outcomes.extend(republish(&mut batch, &letters).await?);
    let (mut acted, mut redriven) = (Acted::default(), Vec::<i64>::new());
    for letter in &letters {
        let Some(outcome) = outcomes.remove(&letter.id) else { continue };
        batch.note("redrive", &letter.target(), outcome.outcome());
        if !matches!(outcome, Redriven::Refused(_)) {
            redriven.push(letter.id);
        }
        acted.add(outcome);
    }
    batch.execute(Query::new("remove_dead_letters").bind(redriven)).await?;
    batch.commit().await?;
    order.record(&links, how.dry);
    Ok(Repaired { acted, lanes })
}

/// Parks the dead letters of consumers. Also returns the parked ones, and the number of lanes with a new head.
async fn park(
    batch: &mut Batch<'_>,
    audit: &AuditInfo,
    letters: &[Letter],
    how: Redrive,
    earlier_lanes: usize,
    upto: Option<i64>,
) -> Result<(Outcomes, Vec<Link>, usize), StoreError> {
    let (in_lanes, mut outcomes) = (batch.in_lanes(letters), Outcomes::new());
    if in_lanes.is_empty() {
        return Ok((outcomes, Vec::new(), 0));
    }
    let all = rows(&in_lanes);
    batch.lock_lanes(&all).await?;
    // a statement of its own, so that it sees the commits that the locks have waited for
    let checks: Vec<Check> = batch.fetch(Query::new("check_letter_lanes").bind(all).bind(upto)).await?;
    let checks: HashMap<i64, Check> = checks.into_iter().map(|check| (check.id, check)).collect();
    let (mut accepted, mut refused, mut links) = (Vec::new(), Vec::new(), Vec::new());
    for mut row in in_lanes {
        let Some(check) = checks.get(&row.letter.id) else { continue };
        let outcome = check.decide(row.letter, how);
        row.is_head = check.lane.next && !check.lane.under_way;
        if matches!(outcome, Redriven::Refused(_)) {
            refused.push(row);
        } else {
            links.push(Link { id: check.id, previous: check.previous });
            accepted.push(row);
        }
        outcomes.insert(check.id, outcome);
    }
    let mut lanes = changes(&accepted);
    let new_heads = stagger(&mut lanes, how, earlier_lanes);
    let parked: Value = accepted.iter().map(|row| row.to_park(row.letter.history(audit).to_json())).collect();
    batch.execute(Query::new("park_dead_letters").bind(parked)).await?;
    batch.execute(Query::new("mark_letter_inbox").bind(rows(&accepted)).bind(PARKED)).await?;
    batch.execute(Query::new("update_letter_lanes").bind(rows(&lanes))).await?;
    if !refused.is_empty() {
        batch.execute(Query::new("end_letter_lanes").bind(rows(&refused))).await?;
    }
    Ok((outcomes, links, new_heads))
}

/// Spreads the due times of lanes, and returns the number of those with a new head.
fn stagger(lanes: &mut [LaneChange<'_>], how: Redrive, earlier_lanes: usize) -> usize {
    let mut new_heads = 0;
    for lane in lanes {
        lane.wait = how.wait(earlier_lanes + new_heads).as_secs_f64();
        new_heads += usize::from(lane.has_new_head);
    }
    new_heads
}

/// Returns the dead letters of relays to the outbox, or makes their rows in an adopted table claimable again.
async fn republish(batch: &mut Batch<'_>, letters: &[Letter]) -> Result<Outcomes, StoreError> {
    let letters: Vec<&Letter> = letters.iter().filter(|letter| letter.dead.by.consumer().is_none()).collect();
    let (mut outcomes, mut events) = (Outcomes::new(), Vec::new());
    if letters.is_empty() {
        return Ok(outcomes);
    }
    let ids: Vec<i64> = letters.iter().map(|letter| letter.id).collect();
    let adopted: Vec<i64> = batch.column("id", Query::new("list_skipped_letters").bind(ids)).await?;
    for letter in letters {
        let refusal = match adopted.contains(&letter.id) {
            true => None,
            false => letter.to_send().map(|event| events.push(event)).err(),
        };
        outcomes.insert(letter.id, refusal.unwrap_or(Redriven::Sent));
    }
    batch.execute(Query::new("remove_skipped_rows").bind(adopted)).await?;
    batch.append(&events).await?;
    Ok(outcomes)
}
