//! Discards a batch of dead letters, and releases the keys that they held.

use super::{
    batch::Batch,
    letter_lanes::{changes, rows},
    letters::Repaired,
};
use crate::{
    delivery::inbox::DISCARDED,
    port::StoreError,
    store::{Query, inspect::Acted},
};

pub(super) async fn run(mut batch: Batch<'_>, ids: &[i64]) -> Result<Repaired, StoreError> {
    let letters = batch.load_letters(ids).await?;
    let in_lanes = batch.in_lanes(&letters);
    let (all, lanes) = (rows(&in_lanes), rows(&changes(&in_lanes)));
    batch.lock_lanes(&all).await?;
    batch.execute(Query::new("mark_letter_inbox").bind(all).bind(DISCARDED)).await?;
    batch.execute(Query::new("update_letter_lanes").bind(lanes.clone())).await?;
    batch.execute(Query::new("end_letter_lanes").bind(lanes)).await?;
    batch.execute(Query::new("save_letter_histories").bind(ids)).await?;
    batch.execute(Query::new("remove_dead_letters").bind(ids)).await?;
    for letter in &letters {
        batch.note("discard", &letter.target(), "discarded");
    }
    batch.commit().await?;
    Ok(Repaired { acted: Acted { done: letters.len() as u64, refused: Vec::new() }, lanes: 0 })
}
