//! The payloads of scheduled messages, parked messages and dead letters.

use crate::{sql, store::Sqlite};
use malote_core::{
    inspect::InspectFuture,
    internal::{ScheduledPayload, StoredMessages, StoredRecord},
};
use sqlx::query;
use uuid::Uuid;

impl StoredMessages for Sqlite {
    fn scheduled_payloads(&self, after: Option<Uuid>, most: u32) -> InspectFuture<'_, Vec<ScheduledPayload>> {
        let after = after.map(|id| id.to_string()).unwrap_or_default();
        let rows = query(sql::statement("list_scheduled_payloads")).bind(after).bind(most);
        Box::pin(self.find("reading scheduled messages", rows))
    }

    fn parked_records(&self, after: i64, most: u32) -> InspectFuture<'_, Vec<StoredRecord>> {
        let rows = query(sql::statement("list_parked_records")).bind(after).bind(most);
        Box::pin(self.find("reading parked messages", rows))
    }

    fn dead_records(&self, after: i64, most: u32) -> InspectFuture<'_, Vec<StoredRecord>> {
        let rows = query(sql::statement("list_dead_records")).bind(after).bind(most);
        Box::pin(self.find("reading dead letters", rows))
    }
}
