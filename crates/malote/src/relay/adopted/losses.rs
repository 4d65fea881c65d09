//! Reports published rows that the log has lost; see [`malote_core::internal::ReceiptIssuer`].
//!
//! They are not sent again: their mark does not say when they were published, or they are deleted.

use malote_core::{
    chain,
    internal::{Incident, LostAppend, Receipt, ReceiptIssuer, ReceiptStore},
};
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{Instant, timeout};

const CHECK_INTERVAL: Duration = Duration::from_secs(5);

pub(super) struct Losses<'r> {
    service: String,
    table: &'r str,
    log: Option<&'r dyn ReceiptIssuer>,
    store: Option<&'r dyn ReceiptStore>,
    /// The receipts, if there is no store.
    remembered: Vec<Receipt>,
    next_check: Instant,
    failure: Option<String>,
}

impl<'r> Losses<'r> {
    pub(super) fn new(
        service: &str,
        table: &'r str,
        log: Option<&'r dyn ReceiptIssuer>,
        store: Option<&'r dyn ReceiptStore>,
    ) -> Self {
        let next_check = Instant::now();
        Self { service: service.into(), table, log, store, remembered: Vec::new(), next_check, failure: None }
    }

    /// Takes the receipts of topics whose rows are about to be marked.
    pub(super) fn published(&mut self, topics: BTreeSet<&str>) {
        let Some(log) = self.log else { return };
        let receipts: Vec<Receipt> = topics.into_iter().filter_map(|topic| log.last_receipt(topic)).collect();
        if let Some(store) = self.store {
            return store.store_with_marks(receipts);
        }
        self.remembered.retain(|old| !receipts.iter().any(|new| new.replaces(old)));
        self.remembered.extend(receipts);
    }

    /// Why the last check failed, if it did.
    pub(super) fn failure(&self) -> Option<&str> {
        self.failure.as_deref()
    }

    pub(super) async fn check_if_due(&mut self) {
        let Some(log) = self.log.filter(|_| self.next_check <= Instant::now()) else { return };
        let checked = timeout(CHECK_INTERVAL, self.check(log)).await;
        let failure = checked.unwrap_or_else(|_| Err("the check for lost records timed out".into())).err();
        if let Some(failure) = failure.as_ref().filter(|_| self.failure.is_none()) {
            tracing::warn!(table = self.table, "{failure}");
        }
        self.failure = failure;
        self.next_check = Instant::now() + CHECK_INTERVAL;
    }

    async fn check(&mut self, log: &dyn ReceiptIssuer) -> Result<(), String> {
        let mut receipts = match self.store {
            Some(store) => store.receipts().await.map_err(|error| chain(&error))?,
            None => self.remembered.clone(),
        };
        receipts.sort_by_key(|receipt| std::cmp::Reverse(receipt.written_at));
        let checked = log.check(&receipts).await.map_err(|error| chain(&error))?;
        let (mut obsolete, mut incidents, mut intact) = (Vec::new(), Vec::new(), BTreeSet::new());
        for (receipt, lost) in receipts.into_iter().zip(checked) {
            match lost {
                Some(lost) => incidents.push(self.report(&receipt, &lost)),
                // the newest stays, for a later restore
                None if intact.insert(receipt.topic.clone()) => continue,
                None => {}
            }
            obsolete.push(receipt);
        }
        self.remembered.retain(|receipt| !obsolete.contains(receipt));
        match self.store.filter(|_| !obsolete.is_empty()) {
            Some(store) => store.remove(&obsolete, &incidents).await.map_err(|error| chain(&error)),
            None => Ok(()),
        }
    }

    fn report(&self, receipt: &Receipt, lost: &LostAppend) -> Incident {
        let time = |time: chrono::DateTime<chrono::Utc>| time.format("%Y-%m-%dT%H:%M:%SZ").to_string();
        let since = lost.intact_until.map_or("the log's last backup".into(), time);
        let detail = format!(
            "The log has lost acknowledged records, as after a restore or a failover. They are NOT sent again: mark the rows of \
             {} as pending that were published between {since} and {}.",
            self.table,
            time(receipt.written_at + chrono::TimeDelta::seconds(1)),
        );
        tracing::error!(service = self.service, topic = receipt.topic, kind = Incident::LOG_REWOUND, "{detail}");
        let (kind, service) = (Incident::LOG_REWOUND.into(), self.service.clone());
        Incident { kind, service, topic: Some(receipt.topic.clone()), detail }
    }
}
