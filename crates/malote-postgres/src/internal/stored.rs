//! The payloads of scheduled messages, parked messages and dead letters.

use crate::Postgres;
use malote_core::{
    inspect::InspectFuture,
    internal::{ScheduledPayload, StoredMessages, StoredRecord},
};
use uuid::Uuid;

impl StoredMessages for Postgres {
    fn scheduled_payloads(&self, after: Option<Uuid>, most: u32) -> InspectFuture<'_, Vec<ScheduledPayload>> {
        self.list(
            "reading scheduled messages",
            self.inner.sql.list_scheduled_payloads.query().bind(after).bind(i64::from(most)),
        )
    }

    fn parked_records(&self, after: i64, most: u32) -> InspectFuture<'_, Vec<StoredRecord>> {
        self.list(
            "reading parked messages",
            self.inner.sql.list_parked_records.query().bind(after).bind(i64::from(most)),
        )
    }

    fn dead_records(&self, after: i64, most: u32) -> InspectFuture<'_, Vec<StoredRecord>> {
        self.list("reading dead letters", self.inner.sql.list_dead_records.query().bind(after).bind(i64::from(most)))
    }
}
