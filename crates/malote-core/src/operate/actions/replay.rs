//! Replays outbox rows by appending copies with the original ids and times, so that consumers deduplicate them.
//!
//! Transactions are short. A long one would hold a gap open between any two rows that others write meanwhile, until the
//! relay has as many gaps as it keeps and takes no new rows.

use super::{Extent, Operator, Span};
use crate::{
    port::{AuditInfo, StoreError},
    store::{
        Query, Replayed,
        inspect::{Acted, Filter, OutboxRow, Replay, Replaying},
    },
};
use chrono::{DateTime, Utc};

const DOING: &str = "replaying outbox rows";
/// The rows in one transaction of [`Operator::replay`].
const STEP: u32 = 200;

impl Operator<'_> {
    /// The query for outbox rows by position.
    pub async fn outbox_query(self, filter: &Filter, span: Span, limit: u32) -> Result<Query, StoreError> {
        Ok(self.filtered("list_outbox", filter, limit).await?.bind(filter.pending).bind(span.after).bind(span.upto))
    }

    /// Returns outbox rows by position.
    pub async fn page_outbox(self, filter: &Filter, span: Span, limit: u32) -> Result<Vec<OutboxRow>, StoreError> {
        self.fetch("listing the outbox", self.outbox_query(filter, span, limit).await?).await
    }

    /// Returns outbox rows, newest first.
    pub async fn newest(self, filter: &Filter, limit: u32) -> Result<Vec<OutboxRow>, StoreError> {
        self.fetch("listing the outbox", self.outbox_query(filter, Span::ALL, limit).await?.descending()).await
    }

    /// Returns which of these positions were rejected.
    pub async fn refused(self, positions: &[i64]) -> Result<Vec<i64>, StoreError> {
        self.column("listing rejected rows", "seq", Query::new("list_refused").bind(positions)).await
    }

    /// Counts the distinct events that are published or rejected or, with [`Filter::pending`], pending.
    pub async fn count_replayable(self, filter: &Filter, span: Span) -> Result<Extent, StoreError> {
        let columns = match filter.pending {
            true => "count(DISTINCT id) AS count, max(seq) AS last",
            false => {
                "count(DISTINCT id) FILTER (WHERE published OR refused) AS count, \
                      max(seq) FILTER (WHERE published OR refused) AS last"
            }
        };
        self.extent("counting outbox rows", self.outbox_query(filter, span, u32::MAX).await?.aggregate(columns)).await
    }

    /// Replays a page of rows, regardless of [`Replay::most`]. Each refused row has its own entry in the result.
    pub async fn replay_batch(
        self,
        audit: &AuditInfo,
        filter: &Filter,
        how: &Replay,
        rows: &[OutboxRow],
        seen: &mut Replayed,
    ) -> Result<Acted, StoreError> {
        let last = rows.last().map_or(0, |row| row.seq);
        let mut replaying = self.begin_replay(audit, filter, Replay { most: u32::MAX, ..how.clone() }, last).await?;
        replaying.swap_sent(seen);
        // a read ends early if the rows are large
        while let Some(above) = replaying.above() {
            let rest = &rows[rows.partition_point(|row| row.seq <= above)..];
            self.copy_rows(audit, filter, how, rest, &mut replaying).await?;
        }
        replaying.swap_sent(seen);
        replaying.itemize_forgotten();
        self.end_replay(audit, &how.target(filter), replaying).await
    }

    /// Replays matching rows, up to [`Replay::most`].
    pub async fn replay(self, audit: &AuditInfo, filter: &Filter, how: Replay) -> Result<Acted, StoreError> {
        let upto = self.column::<i64>(DOING, "last", Query::new("last_position")).await?.pop().unwrap_or(0);
        let mut replaying = self.begin_replay(audit, filter, how.clone(), upto).await?;
        while let Some(after) = replaying.above() {
            let sent = replaying.done();
            let failed = |error: StoreError| Replay::broke_off(error, sent);
            let rows = self.page_outbox(filter, Span { after, upto }, STEP).await.map_err(failed)?;
            self.copy_rows(audit, filter, &how, &rows, &mut replaying).await.map_err(failed)?;
        }
        self.end_replay(audit, &how.target(filter), replaying).await
    }

    async fn begin_replay(
        self,
        audit: &AuditInfo,
        filter: &Filter,
        how: Replay,
        last: i64,
    ) -> Result<Replaying, StoreError> {
        audit.check(DOING)?;
        how.check(DOING)?;
        let limit = Query::new("load_replay_limit").bind(Replay::YOUNG.as_secs().cast_signed());
        let since = match how.although_forgotten {
            true => None,
            false => self.column::<DateTime<Utc>>(DOING, "since", limit).await?.pop(),
        };
        Ok(Replaying::new(how, filter.pending, last, since))
    }

    async fn copy_rows(
        self,
        audit: &AuditInfo,
        filter: &Filter,
        how: &Replay,
        rows: &[OutboxRow],
        replaying: &mut Replaying,
    ) -> Result<(), StoreError> {
        let positions: Vec<i64> = rows.iter().map(|row| row.seq).collect();
        let window = replaying.look(rows, &self.refused(&positions).await?);
        let events = replaying.choose(self.0.read_events(&window).await?);
        if events.is_empty() {
            return Ok(());
        }
        let mut batch = self.batch(audit, DOING, how.dry).await?;
        batch.append(&events).await?;
        batch.note("replay", &how.target(filter), &Replaying::outcome(&events));
        batch.commit().await
    }

    async fn end_replay(self, audit: &AuditInfo, target: &str, replaying: Replaying) -> Result<Acted, StoreError> {
        let (acted, refusals) = replaying.end();
        if let Some(outcome) = refusals {
            self.note(audit, "replay", target, &outcome).await?;
        }
        Ok(acted)
    }
}
