//! The relay's lease and cursor: one row for each outbox, and each change of it carries incarnation and epoch.

use super::bounds;
use crate::{
    internal::bind_anchor,
    store::{Inner, micros},
};
use malote_core::{Lease, LeaseOutcome, ProcessId, SaveOutcome, StoreError, internal::Anchor, relay::Cursor};
use sqlx::{Row, postgres::PgRow};
use std::{sync::atomic::Ordering, time::Duration};

impl Inner {
    pub(crate) async fn take_lease(
        &self,
        name: &str,
        who: ProcessId,
        lasts: Duration,
    ) -> Result<LeaseOutcome, StoreError> {
        let taken = self.acquire_lease(name, who, lasts).await;
        let taken = taken.map_err(|error| self.failed(format!("acquiring the lease of relay {name}"), error))?;
        self.leads(name, matches!(taken, LeaseOutcome::Mine { .. }).then_some(lasts));
        if !name.starts_with("janitor ") {
            // a restore may have brought deleted rows back
            self.pruned.outbox.store(0, Ordering::Relaxed);
            self.wake.handover.stop();
            if matches!(taken, LeaseOutcome::Mine { .. }) {
                self.check_handover().await;
            }
        }
        Ok(taken)
    }

    async fn acquire_lease(&self, name: &str, who: ProcessId, lasts: Duration) -> Result<LeaseOutcome, sqlx::Error> {
        loop {
            let ask = self.sql.take_lease.query().bind(name).bind(who.0).bind(micros(lasts));
            if let Some(row) = self.control_query(ask).await?.pop() {
                return lease_outcome(&row, name, who, lasts);
            }
            self.control_query(self.sql.create_relay.query().bind(name)).await?;
        }
    }

    pub(crate) async fn release_lease(&self, lease: &Lease) -> Result<(), StoreError> {
        self.leads(&lease.name, None);
        let query = self.sql.release_lease.query().bind(&lease.name).bind(lease.who.0).bind(lease.epoch);
        let release = async { self.control_query(query).await.map(drop) };
        release.await.map_err(|error| self.failed(format!("releasing the lease of relay {}", lease.name), error))
    }

    pub(crate) async fn save(
        &self,
        lease: &Lease,
        cursor: &Cursor,
        lasts: Duration,
        anchor: Anchor,
    ) -> Result<SaveOutcome, StoreError> {
        let saved = self.store_cursor(lease, cursor, lasts, anchor).await;
        let saved = saved.map_err(|error| self.failed(format!("storing the cursor of relay {}", lease.name), error))?;
        self.leads(&lease.name, matches!(saved, SaveOutcome::Kept { .. }).then_some(lasts));
        if let SaveOutcome::Kept { bound } = saved {
            self.horizon_schedule().saved(bound);
        }
        if self.wake.handover.is_check_due() {
            self.check_handover().await;
        }
        Ok(saved)
    }

    /// While this process leads the relay, commits need not notify other processes. The janitor's lease does not count.
    fn leads(&self, name: &str, lasts: Option<Duration>) {
        if !name.starts_with("janitor ") {
            self.wake.leads(lasts);
        }
    }

    async fn store_cursor(
        &self,
        lease: &Lease,
        cursor: &Cursor,
        lasts: Duration,
        anchor: Anchor,
    ) -> Result<SaveOutcome, sqlx::Error> {
        let (first, last) = bounds(&cursor.gaps);
        let query = self.anchored.save.query().bind(&lease.name).bind(lease.who.0).bind(lease.epoch);
        let query = query.bind(cursor.high).bind(first).bind(last).bind(micros(lasts));
        let query = bind_anchor(query, anchor).bind(self.pruned.outbox.load(Ordering::Relaxed));
        let kept = self.control_query(query).await?.pop();
        Ok(match kept {
            Some(row) => {
                let bound = row.try_get::<i64, _>("bound")?.cast_unsigned();
                SaveOutcome::Kept { bound }
            }
            None => SaveOutcome::Fenced,
        })
    }

    pub(crate) async fn gap_holders(&self) -> Result<Vec<String>, StoreError> {
        let ask = async {
            let rows = self.control_query(self.sql.list_gap_holders.query()).await?;
            rows.iter().map(|row| row.try_get("holder")).collect::<Result<Vec<String>, sqlx::Error>>()
        };
        ask.await.map_err(|error| self.failed("listing transactions that hold gaps open", error))
    }
}

fn lease_outcome(row: &PgRow, name: &str, who: ProcessId, lasts: Duration) -> Result<LeaseOutcome, sqlx::Error> {
    let Some(epoch) = row.try_get::<Option<i64>, _>("epoch")? else {
        let held: i64 = row.try_get("held_for")?;
        // No time left means that another process has just won the race.
        let held = Duration::from_micros(held.max(0).cast_unsigned());
        return Ok(LeaseOutcome::Theirs(held.max(lasts / 10)));
    };
    let first: Vec<i64> = row.try_get("gap_first")?;
    let last: Vec<i64> = row.try_get("gap_last")?;
    Ok(LeaseOutcome::Mine {
        lease: Lease { name: name.to_owned(), who, epoch },
        cursor: Cursor { high: row.try_get("high")?, gaps: first.into_iter().zip(last).collect() },
        last: row.try_get("last")?,
    })
}
