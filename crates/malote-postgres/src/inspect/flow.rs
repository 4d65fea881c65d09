//! Queries that trace the events of one flow.

use crate::{record::text, store::Inner};
use malote_core::inspect::{FailedAttemptsRow, HandledRow, PayloadRow, RequestRow, ScheduledRow};
use uuid::Uuid;

impl Inner {
    pub(super) async fn scheduled(&self, most: u32) -> Result<Vec<ScheduledRow>, sqlx::Error> {
        self.find(self.sql.list_scheduled.query().bind(i64::from(most))).await
    }

    pub(super) async fn scheduled_of(&self, ids: &[Uuid]) -> Result<Vec<ScheduledRow>, sqlx::Error> {
        self.find(self.sql.list_scheduled_by_id.query().bind(ids)).await
    }

    pub(super) async fn scheduled_for(&self, keys: &[String], most: u32) -> Result<Vec<ScheduledRow>, sqlx::Error> {
        let keys: Vec<_> = keys.iter().map(|key| text(key)).collect();
        self.find(self.sql.list_scheduled_by_key.query().bind(keys).bind(i64::from(most))).await
    }

    pub(super) async fn handled(&self, events: &[Uuid]) -> Result<Vec<HandledRow>, sqlx::Error> {
        self.find(self.sql.list_handled.query().bind(events)).await
    }

    pub(super) async fn requests(&self, key: &str) -> Result<Vec<RequestRow>, sqlx::Error> {
        self.find(self.sql.list_requests.query().bind(text(key))).await
    }

    pub(super) async fn failed_attempts(&self, parked: &[String]) -> Result<Vec<FailedAttemptsRow>, sqlx::Error> {
        let parked: Vec<_> = parked.iter().map(|what| text(what)).collect();
        self.find(self.sql.list_failed_attempts.query().bind(parked)).await
    }

    pub(super) async fn recovered(&self, what: &[String]) -> Result<Vec<FailedAttemptsRow>, sqlx::Error> {
        let what: Vec<_> = what.iter().map(|what| text(what)).collect();
        self.find(self.sql.list_recovered.query().bind(what)).await
    }

    pub(super) async fn payloads(&self, positions: &[i64]) -> Result<Vec<PayloadRow>, sqlx::Error> {
        self.find(self.sql.list_payloads.query().bind(positions)).await
    }
}
