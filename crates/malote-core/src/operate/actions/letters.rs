//! Selects dead letters, and divides them into the transactions of a redrive or discard.

use super::{BATCH, Extent, KeyOrder, Operator, Span, batch::Conflicts, discard, redrive};
use crate::{
    delivery::DeadLetter,
    port::{AuditInfo, Columns, FromRow, StoreError, Unreadable},
    store::{
        Query,
        inspect::{Acted, DeadRow, Filter, Letter, Redrive},
    },
};
use std::collections::HashSet;

/// The maximum size of the records in one transaction, unless it has only one.
const BATCH_BYTES: u64 = 8 << 20;
/// Bounds the memory of [`Operator::followers`].
const MAX_FOLLOWERS: u32 = 10 * BATCH;

/// A dead letter in a page.
#[derive(Clone, Debug)]
pub struct PagedLetter {
    /// Its first id, which it keeps if it fails again after a redrive. Positions are in the order of each key.
    pub position: i64,
    /// The dead letter.
    pub row: DeadRow,
}

impl FromRow for PagedLetter {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { position: row.get("position")?, row: DeadRow::from_row(row)? })
    }
}

struct Size {
    id: i64,
    bytes: u64,
    /// Equal for the dead letters of one lane.
    lane: i64,
}

impl FromRow for Size {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self { id: row.get("id")?, bytes: row.get("bytes")?, lane: row.get("lane")? })
    }
}

#[derive(Clone, Copy)]
enum Repair {
    Redrive(Redrive),
    Discard { dry: bool },
}

impl Repair {
    fn doing(self) -> &'static str {
        match self {
            Self::Redrive(_) => "redriving dead letters",
            Self::Discard { .. } => "discarding dead letters",
        }
    }
}

/// The result of one or more transactions.
#[derive(Default)]
pub(super) struct Repaired {
    pub(super) acted: Acted,
    /// The number of lanes that got a new head, by which [`Redrive::wait`] staggers the next ones.
    pub(super) lanes: usize,
}

impl Operator<'_> {
    /// Counts dead letters.
    pub async fn count_dead(self, filter: &Filter, span: Span) -> Result<Extent, StoreError> {
        let query = self.filtered("page_dead", filter, u32::MAX).await?.bind(span.after).bind(span.upto);
        self.extent("counting dead letters", query.aggregate(Extent::BY_ID)).await
    }

    /// Returns dead letters by position.
    pub async fn page_dead(self, filter: &Filter, span: Span, limit: u32) -> Result<Vec<PagedLetter>, StoreError> {
        let query = self.filtered("page_dead", filter, limit).await?;
        self.fetch("listing dead letters", query.bind(span.after).bind(span.upto)).await
    }

    /// Returns dead letters, newest first.
    pub async fn latest_dead(self, filter: &Filter, limit: u32) -> Result<Vec<DeadRow>, StoreError> {
        let query = self.filtered("list_dead", filter, limit).await?;
        self.fetch("listing dead letters", query.bind(0_i64).descending()).await
    }

    /// Returns dead letters by id.
    pub async fn dead_above(self, filter: &Filter, above: i64, limit: u32) -> Result<Vec<DeadRow>, StoreError> {
        self.fetch("listing dead letters", self.filtered("list_dead", filter, limit).await?.bind(above)).await
    }

    /// Returns the matching dead letters in `rest` that share a key with the page `ids`, to be redriven with it before a
    /// newer message makes them stale. A short page keeps a rate, so it takes only keys with a newer parked message.
    pub async fn followers(self, filter: &Filter, rest: Span, ids: &[i64]) -> Result<Vec<DeadRow>, StoreError> {
        let query = Query::new("list_letter_followers").bind(ids).bind(BATCH).bind(MAX_FOLLOWERS);
        let query = query.bind(ids.len() >= BATCH as usize).bind(rest.upto);
        let mut found: Vec<i64> = self.column("listing dead letters", "id", query).await?;
        if found.is_empty() {
            return Ok(Vec::new());
        }
        if let Some(selected) = &filter.ids {
            let selected: HashSet<&i64> = selected.iter().collect();
            found.retain(|id| selected.contains(id));
        }
        let page = self.page_dead(&Filter { ids: Some(found), ..filter.clone() }, rest, MAX_FOLLOWERS).await?;
        // a key that is stale already would be refused and audited with each page
        let mut rows: Vec<DeadRow> = page.into_iter().map(|letter| letter.row).collect();
        let lane = |row: &DeadRow| (row.by.clone(), row.topic.clone(), row.key.clone());
        let stale: HashSet<_> = rows.iter().filter(|row| row.newer > 0).map(lane).collect();
        rows.retain(|row| !stale.contains(&lane(row)));
        Ok(rows)
    }

    /// Returns a dead letter with its record.
    pub async fn dead_letter(self, id: i64) -> Result<Option<(DeadRow, DeadLetter)>, StoreError> {
        let filter = Filter { ids: Some(vec![id]), ..Filter::default() };
        let Some(found) = self.page_dead(&filter, Span::ALL, 1).await?.pop() else { return Ok(None) };
        let letter =
            self.fetch::<Letter>("reading a dead letter", Query::new("load_dead_letters").bind(vec![id])).await?.pop();
        Ok(letter.map(|letter| (found.row, letter.dead)))
    }

    /// Redrives those of these dead letters that still exist.
    pub async fn redrive_batch(
        self,
        audit: &AuditInfo,
        ids: &[i64],
        how: Redrive,
        order: &mut KeyOrder,
    ) -> Result<Acted, StoreError> {
        Ok(self.repair(audit, ids, Repair::Redrive(how), Repaired::default(), order).await?.acted)
    }

    /// Discards those of these dead letters that still exist.
    pub async fn discard_batch(self, audit: &AuditInfo, ids: &[i64], dry: bool) -> Result<Acted, StoreError> {
        Ok(self.repair(audit, ids, Repair::Discard { dry }, Repaired::default(), &mut KeyOrder::default()).await?.acted)
    }

    /// Redrives all matching dead letters.
    pub async fn redrive(self, audit: &AuditInfo, filter: &Filter, how: Redrive) -> Result<Acted, StoreError> {
        self.repair_all(audit, filter, Repair::Redrive(how)).await
    }

    /// Discards all matching dead letters.
    pub async fn discard(self, audit: &AuditInfo, filter: &Filter, dry: bool) -> Result<Acted, StoreError> {
        self.repair_all(audit, filter, Repair::Discard { dry }).await
    }

    async fn repair_all(self, audit: &AuditInfo, filter: &Filter, repair: Repair) -> Result<Acted, StoreError> {
        audit.check(repair.doing())?;
        let mut span = Span { after: 0, upto: self.count_dead(filter, Span::ALL).await?.last };
        // sending a long list of ids with each page would take quadratic time
        let limit = if filter.ids.is_some() { u32::MAX } else { BATCH };
        let (mut total, mut order) = (Repaired::default(), KeyOrder::new(span.upto));
        loop {
            let page = self.page_dead(filter, span, limit).await?;
            let Some(last) = page.last() else { return Ok(total.acted) };
            span.after = last.position;
            let mut ids: Vec<i64> = page.into_iter().map(|letter| letter.row.id).collect();
            let mut followers = HashSet::<i64>::new();
            if matches!(repair, Repair::Redrive(Redrive { dry: false, .. })) {
                followers.extend(self.followers(filter, span, &ids).await?.into_iter().map(|row| row.id));
            }
            ids.extend(&followers);
            total = self.repair(audit, &ids, repair, total, &mut order).await?;
            // a later page has them again
            total.acted.refused.retain(|refused| !followers.contains(&refused.id));
        }
    }

    async fn repair(
        self,
        audit: &AuditInfo,
        ids: &[i64],
        repair: Repair,
        mut total: Repaired,
        order: &mut KeyOrder,
    ) -> Result<Repaired, StoreError> {
        let (Repair::Redrive(Redrive { dry, .. }) | Repair::Discard { dry }) = repair;
        let doing = repair.doing();
        audit.check(doing)?;
        let sizes: Vec<Size> = self.fetch(doing, Query::new("measure_dead_letters").bind(ids)).await?;
        for ids in split(&sizes) {
            let mut conflicts = Conflicts(3);
            let repaired = loop {
                let batch = self.batch(audit, doing, dry).await?;
                let result = match repair {
                    Repair::Redrive(how) => Box::pin(redrive::run(batch, audit, &ids, how, total.lanes, order)).await,
                    Repair::Discard { .. } => Box::pin(discard::run(batch, &ids)).await,
                };
                if let Some(repaired) = conflicts.tolerate(result)? {
                    break repaired;
                }
            };
            total.acted.done += repaired.acted.done;
            total.acted.refused.extend(repaired.acted.refused);
            total.lanes += repaired.lanes;
        }
        Ok(total)
    }
}

/// Divides dead letters into transactions, in their order. Those of a lane stay together if they fit.
fn split(sizes: &[Size]) -> Vec<Vec<i64>> {
    let (mut batches, mut bytes) = (Vec::<Vec<i64>>::new(), 0);
    for lane in sizes.chunk_by(|a, b| a.lane == b.lane) {
        for (index, size) in lane.iter().enumerate() {
            let needed = if index == 0 { lane } else { std::slice::from_ref(size) };
            let fits = bytes + needed.iter().map(|size| size.bytes).sum::<u64>() <= BATCH_BYTES;
            match batches.last_mut() {
                Some(batch) if fits && batch.len() + needed.len() <= BATCH as usize => batch.push(size.id),
                _ => {
                    batches.push(vec![size.id]);
                    bytes = 0;
                }
            }
            bytes += size.bytes;
        }
    }
    batches
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_are_bounded_by_rows_and_bytes() {
        let lengths = |sizes: &[u64]| {
            let sizes: Vec<Size> = (0..).zip(sizes).map(|(id, &bytes)| Size { id, bytes, lane: id }).collect();
            let batches = split(&sizes);
            assert!(batches.concat().into_iter().eq(sizes.iter().map(|size| size.id)));
            batches.iter().map(Vec::len).collect::<Vec<_>>()
        };
        assert_eq!(lengths(&[1; 2_001]), [1_000, 1_000, 1]);
        assert_eq!(lengths(&[BATCH_BYTES - 1, 1, 1, 2 * BATCH_BYTES, 0, 1]), [2, 1, 1, 2]);
    }

    #[test]
    fn only_a_lane_that_exceeds_a_batch_is_split() {
        let sizes: Vec<Size> = (0..2_500).map(|id| Size { id, bytes: 1, lane: (id / 400).min(3) }).collect();
        assert_eq!(split(&sizes).iter().map(Vec::len).collect::<Vec<_>>(), [800, 400, 1_000, 300]);
    }
}
