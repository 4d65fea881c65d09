//! Receipts of appends; see [`ReceiptIssuer`].

use super::LogInner;
use malote_core::{
    BoxFuture, TransportError,
    internal::{LostAppend, Receipt, ReceiptIssuer},
};
use sqlx::{Row, postgres::PgRow};
use std::{
    collections::HashMap,
    sync::{Mutex, MutexGuard, PoisonError},
};

/// The last receipt of each topic.
#[derive(Default)]
pub(super) struct LastReceipts(Mutex<HashMap<String, Receipt>>);

impl LastReceipts {
    pub(super) fn insert(&self, receipt: Receipt) {
        let mut all = self.lock();
        // two publishers may report in another order than they have committed
        if !all.get(&receipt.topic).is_some_and(|known| known.replaces(&receipt)) {
            all.insert(receipt.topic.clone(), receipt);
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Receipt>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ReceiptIssuer for LogInner {
    fn last_receipt(&self, topic: &str) -> Option<Receipt> {
        self.receipts.lock().get(topic).cloned()
    }

    fn check<'a>(&'a self, receipts: &'a [Receipt]) -> BoxFuture<'a, Result<Vec<Option<LostAppend>>, TransportError>> {
        let query = (self.database.sql.check_receipts.query())
            .bind(Vec::from_iter(receipts.iter().map(|receipt| receipt.partition)))
            .bind(Vec::from_iter(receipts.iter().map(|receipt| receipt.end)))
            .bind(Vec::from_iter(receipts.iter().map(|receipt| receipt.written_at)));
        let read = |row: &PgRow| {
            let (is_kept, end, written_at): (bool, Option<_>, Option<_>) =
                (row.try_get(0)?, row.try_get(1)?, row.try_get(2)?);
            Ok((!is_kept).then_some(LostAppend { intact: end.zip(written_at) }))
        };
        Box::pin(self.database.query("checking the log for lost records", query, read))
    }
}
