//! Lists parked messages, and makes their next attempts due.

use super::{BATCH, Extent, Operator, letter_lanes::rows};
use crate::{
    port::{AuditInfo, Columns, FromRow, StoreError, Unreadable},
    store::{
        Query,
        inspect::{Acted, Filter, ParkedRow},
    },
};
use serde::{Deserialize, Serialize};

const RETRYING: &str = "retrying parked messages";

/// Identifies a lane. The default precedes all lanes.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct LaneId {
    /// The consumer.
    pub consumer: String,
    /// The topic.
    pub topic: String,
    /// The key, as it is stored.
    pub key: String,
}

impl LaneId {
    /// Returns the lane of a parked message.
    pub fn of(row: &ParkedRow) -> Self {
        Self { consumer: row.consumer.clone(), topic: row.lane.topic.clone(), key: row.lane.key.clone() }
    }
}

/// The position of a parked message in a list.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ParkedCursor {
    lane: LaneId,
    n: i64,
}

/// A parked message in a page.
#[derive(Clone, Debug)]
pub struct PagedMessage {
    /// Its position.
    pub cursor: ParkedCursor,
    /// The message.
    pub row: ParkedRow,
}

impl FromRow for PagedMessage {
    fn from_row(columns: &dyn Columns) -> Result<Self, Unreadable> {
        let row = ParkedRow::from_row(columns)?;
        Ok(Self { cursor: ParkedCursor { lane: LaneId::of(&row), n: columns.get("n")? }, row })
    }
}

impl Operator<'_> {
    async fn after_lane(
        self,
        name: &'static str,
        filter: &Filter,
        after: Option<&LaneId>,
        limit: u32,
    ) -> Result<Query, StoreError> {
        let LaneId { consumer, topic, key } = after.cloned().unwrap_or_default();
        Ok(self.filtered(name, filter, limit).await?.bind(consumer).bind(topic).bind(key))
    }

    /// Returns parked messages, lane by lane.
    pub async fn page_parked(
        self,
        filter: &Filter,
        after: Option<&ParkedCursor>,
        limit: u32,
    ) -> Result<Vec<PagedMessage>, StoreError> {
        let query = self.after_lane("list_parked", filter, after.map(|after| &after.lane), limit).await?;
        let query = query.bind(after.map_or(i64::MIN, |after| after.n));
        self.fetch("listing parked messages", query).await
    }

    /// Returns the first parked messages.
    pub async fn parked(self, filter: &Filter, limit: u32) -> Result<Vec<ParkedRow>, StoreError> {
        Ok(self.page_parked(filter, None, limit).await?.into_iter().map(|message| message.row).collect())
    }

    /// Counts the rows of [`page_retryable`](Self::page_retryable).
    pub async fn count_retryable(self, filter: &Filter, after: Option<&LaneId>) -> Result<u64, StoreError> {
        let query = self.after_lane("list_retryable", filter, after, u32::MAX).await?.aggregate(Extent::COUNT);
        Ok(self.extent("counting parked keys", query).await?.count)
    }

    /// Returns the matching heads of lanes that are neither held nor claimed.
    pub async fn page_retryable(
        self,
        filter: &Filter,
        after: Option<&LaneId>,
        limit: u32,
    ) -> Result<Vec<ParkedRow>, StoreError> {
        self.fetch("listing parked keys", self.after_lane("list_retryable", filter, after, limit).await?).await
    }

    /// Makes these lanes due, unless they are held or claimed. `filter` is the audit entry's target.
    pub async fn retry_batch(self, audit: &AuditInfo, filter: &Filter, lanes: &[LaneId]) -> Result<Acted, StoreError> {
        let mut action = self.begin(audit, RETRYING).await?;
        let done = action.execute(Query::new("retry_now").bind(rows(lanes))).await?;
        action.note("retry", &filter.target("parked messages"), &Acted::due_now(done));
        action.commit().await?;
        Ok(Acted { done, refused: Vec::new() })
    }

    /// Makes all lanes due whose heads match.
    pub async fn retry_now(self, audit: &AuditInfo, filter: &Filter, dry: bool) -> Result<Acted, StoreError> {
        audit.check(RETRYING)?;
        if dry {
            return Ok(Acted { done: self.count_retryable(filter, None).await?, refused: Vec::new() });
        }
        let (mut acted, mut lanes) = (Acted::default(), Vec::<LaneId>::new());
        loop {
            let heads = self.page_retryable(filter, lanes.last(), BATCH).await?;
            lanes = heads.iter().map(LaneId::of).collect();
            acted.done += self.retry_batch(audit, filter, &lanes).await?.done;
            if lanes.len() < BATCH as usize {
                return Ok(acted);
            }
        }
    }
}
