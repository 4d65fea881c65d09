//! Stores the log's receipts as settings: `log-receipt:TABLE:INCARNATION:TOPIC:PARTITION:END`, with the time as value.

use super::Adopted;
use crate::sql::{Query, record::text};
use chrono::DateTime;
use malote_core::{
    BoxFuture, StoreError,
    internal::{Incident, Receipt, ReceiptStore},
};
use sqlx::{FromRow, PgConnection};
use std::sync::{MutexGuard, PoisonError};

impl Adopted {
    fn receipt_prefix(&self) -> String {
        format!("log-receipt:{}:", self.name)
    }

    /// The name up to the topic, which the receipts share that replace each other.
    fn receipt_series(&self, receipt: &Receipt) -> String {
        format!("{}{}:{}:", self.receipt_prefix(), receipt.incarnation, receipt.topic)
    }

    fn receipt_name(&self, receipt: &Receipt) -> String {
        format!("{}{}:{}", self.receipt_series(receipt), receipt.partition, receipt.end)
    }

    pub(super) fn unsaved_receipts(&self) -> MutexGuard<'_, Vec<Receipt>> {
        self.seen.receipts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) async fn save_receipts(&self, tx: &mut PgConnection, receipts: &[Receipt]) -> Result<(), sqlx::Error> {
        if receipts.is_empty() {
            return Ok(());
        }
        self.save_query(receipts).execute(tx).await.map(drop)
    }

    fn save_query(&self, receipts: &[Receipt]) -> Query {
        (self.inner.sql.save_receipts.query())
            .bind(Vec::from_iter(receipts.iter().map(|receipt| self.receipt_series(receipt))))
            .bind(Vec::from_iter(receipts.iter().map(|receipt| self.receipt_name(receipt))))
            .bind(Vec::from_iter(receipts.iter().map(|receipt| receipt.written_at.timestamp_micros())))
    }
}

impl ReceiptStore for Adopted {
    fn store_with_marks(&self, receipts: Vec<Receipt>) {
        let mut unsaved = self.unsaved_receipts();
        unsaved.retain(|old| !receipts.iter().any(|new| new.replaces(old)));
        unsaved.extend(receipts);
    }

    fn receipts(&self) -> BoxFuture<'_, Result<Vec<Receipt>, StoreError>> {
        Box::pin(async move {
            let prefix = self.receipt_prefix();
            let rows = self.inner.fetch_all(self.inner.sql.list_receipts.query().bind(text(&prefix))).await;
            let settings = rows.and_then(|rows| rows.iter().map(FromRow::from_row).collect::<Result<Vec<_>, _>>());
            let settings = settings.map_err(|error| self.inner.failed("reading the log's receipts", error))?;
            let read = |(name, micros): (String, i64)| {
                let [incarnation, topic, partition, end] = *name.strip_prefix(&prefix)?.split(':').collect::<Vec<_>>()
                else {
                    return None;
                };
                Some(Receipt {
                    topic: topic.into(),
                    incarnation: incarnation.into(),
                    partition: partition.parse().ok()?,
                    end: end.parse().ok()?,
                    written_at: DateTime::from_timestamp_micros(micros)?,
                })
            };
            Ok(settings.into_iter().filter_map(read).collect())
        })
    }

    fn replace<'a>(
        &'a self,
        receipts: &'a [Receipt],
        by: &'a [Receipt],
        incidents: &'a [Incident],
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        let removed = async move {
            for Incident { kind, service, topic, detail } in incidents {
                let insert = self.inner.sql.insert_incident.query().bind(kind).bind(service).bind(topic);
                self.inner.execute(insert.bind(text(detail))).await?;
            }
            self.inner.execute(self.save_query(by)).await?;
            let names = Vec::from_iter(receipts.iter().map(|receipt| self.receipt_name(receipt)));
            self.inner.execute(self.inner.sql.remove_receipts.query().bind(names)).await.map(drop)
        };
        Box::pin(async move { removed.await.map_err(|error| self.inner.failed("recording a loss of the log", error)) })
    }
}
