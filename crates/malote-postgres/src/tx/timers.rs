//! The scheduled events of a transaction.

use super::Tx;
use malote_core::{Envelope, Event, FlowKey, StoreError, Transaction, When};
use std::collections::BTreeSet;
use uuid::Uuid;

/// Changes that wait to share a statement: insertions that of the outbox, and cancellations that which ends flows.
///
/// They are written before each savepoint, so a rollback to one discards them all. They are cleared only after their
/// statement, so a dropped future loses none.
#[derive(Default)]
pub(super) struct LateTimers {
    pub(super) scheduled: Vec<(When, Envelope)>,
    cancelled: Vec<Uuid>,
}

impl LateTimers {
    pub(super) fn to_schedule(&self) -> Vec<(When, &Envelope)> {
        self.scheduled.iter().map(|(when, envelope)| (*when, envelope)).collect()
    }
}

impl Tx {
    /// Schedules the event in this transaction, for after a delay or at a time by the database's clock. It is never
    /// sent early. Returns the envelope's id, for [`Tx::cancel`].
    ///
    /// # Errors
    /// See [`Tx::publish`].
    pub async fn schedule<E: Event>(&mut self, event: E, when: impl Into<When>) -> Result<Uuid, StoreError> {
        let envelope = self.seal(&event, "scheduling")?;
        let id = envelope.id;
        Transaction::schedule(self, when.into(), envelope).await?;
        Ok(id)
    }

    /// Cancels a scheduled event in this transaction. Returns `false` if it was already sent or cancelled.
    ///
    /// # Errors
    /// When the statement fails.
    pub async fn cancel(&mut self, id: Uuid) -> Result<bool, StoreError> {
        Transaction::cancel(self, id).await
    }

    /// [Schedules](Tx::schedule) the event by the time of the commit, so that PostgreSQL needs no separate statement. Until then
    /// your own SQL may not see its row. To undo it, use [`Tx::attempt`], and not a `SAVEPOINT` statement.
    ///
    /// # Errors
    /// See [`Tx::publish`]. A later write or the commit may report the database's error.
    pub async fn schedule_at_commit<E: Event>(&mut self, event: E, when: impl Into<When>) -> Result<Uuid, StoreError> {
        self.check()?;
        let envelope = self.seal(&event, "scheduling")?;
        let id = envelope.id;
        self.late.scheduled.push((when.into(), envelope));
        Ok(id)
    }

    /// [Cancels](Tx::cancel) a scheduled event in the manner of [`Tx::schedule_at_commit`]. It does not tell whether the event
    /// was already sent.
    ///
    /// # Errors
    /// When the transaction has failed.
    pub async fn cancel_at_commit(&mut self, id: Uuid) -> Result<(), StoreError> {
        self.check().map(|()| self.late.cancelled.push(id))
    }

    /// [Schedules](Tx::schedule) the events for the same time, in one statement; returns the envelopes' ids, in their order.
    ///
    /// # Errors
    /// See [`Tx::publish_all`].
    pub async fn schedule_all<E: Event>(
        &mut self,
        events: impl IntoIterator<Item = E>,
        when: impl Into<When>,
    ) -> Result<Vec<Uuid>, StoreError> {
        let (envelopes, when) = (self.seal_all(events, "scheduling")?, when.into());
        self.write_late_timers().await?;
        let all: Vec<_> = envelopes.iter().map(|envelope| (when, envelope)).collect();
        self.inner.clone().schedule(self.own_connection(), &all).await?;
        Ok(envelopes.iter().map(|envelope| envelope.id).collect())
    }

    /// [Cancels](Tx::cancel) scheduled events in one statement. Returns how many were still scheduled.
    ///
    /// # Errors
    /// When the statement fails.
    pub async fn cancel_all(&mut self, ids: &[Uuid]) -> Result<u64, StoreError> {
        self.write_late_timers().await?;
        self.inner.clone().cancel(self.own_connection(), ids).await
    }

    /// Writes the changes that no other statement has carried.
    pub(super) async fn write_late_timers(&mut self) -> Result<(), StoreError> {
        self.check()?;
        if !self.late.scheduled.is_empty() {
            self.before_statement();
            Box::pin(self.inner.schedule(&mut self.session, &self.late.to_schedule())).await?;
            self.late.scheduled.clear();
        }
        if !self.late.cancelled.is_empty() {
            self.before_statement();
            Box::pin(self.inner.cancel(&mut self.session, &self.late.cancelled)).await?;
            self.late.cancelled.clear();
        }
        Ok(())
    }

    /// Ends flows, and writes the late cancellations unless one could precede its insertion.
    pub(crate) async fn end_flows(&mut self, flows: &BTreeSet<FlowKey>) -> Result<(), sqlx::Error> {
        self.before_statement();
        let count = if self.late.scheduled.is_empty() { self.late.cancelled.len() } else { 0 };
        self.inner.end_flows(&mut self.session, flows, &self.begun, &self.late.cancelled[..count]).await?;
        self.late.cancelled.drain(..count);
        Ok(())
    }
}
