//! Writes in a transaction that the caller has begun, for `Outbox::publish_in` and its siblings in crate `malote`.
//!
//! The relay finds such a commit by polling, and syncs the write-ahead log before it sends the rows.

use super::{Sqlite, outbox, saga, timer};
use malote_core::{Envelope, StoreError, When, internal::restore::Provenance, saga::Stored};
use sqlx::SqliteConnection;
use std::slice;
use uuid::Uuid;

#[doc(hidden)]
impl Sqlite {
    pub async fn append_in(&self, tx: &mut SqliteConnection, envelope: &Envelope) -> Result<(), StoreError> {
        outbox::publish(self, tx, slice::from_ref(envelope)).await.map(drop)
    }

    pub async fn schedule_in(
        &self,
        tx: &mut SqliteConnection,
        when: When,
        envelope: &Envelope,
    ) -> Result<(), StoreError> {
        timer::schedule(tx, when, envelope).await
    }

    pub async fn cancel_in(&self, tx: &mut SqliteConnection, id: Uuid) -> Result<bool, StoreError> {
        Ok(timer::cancel(tx, &[id]).await? > 0)
    }

    /// Returns `false` if the id is taken.
    pub async fn insert_saga_in(&self, tx: &mut SqliteConnection, instance: &Stored) -> Result<bool, StoreError> {
        Ok(self.insert_caused_saga_in(tx, instance, None).await?.is_some())
    }

    /// The same with the event that caused the start. Returns `None` if the id is taken.
    #[doc(hidden)]
    pub async fn insert_caused_saga_in(
        &self,
        tx: &mut SqliteConnection,
        instance: &Stored,
        cause: Option<Uuid>,
    ) -> Result<Option<Provenance>, StoreError> {
        saga::insert_row(tx, instance, cause).await
    }
}
