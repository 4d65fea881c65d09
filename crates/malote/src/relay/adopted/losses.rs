//! Reports published rows that the log has lost; see [`malote_core::internal::ReceiptIssuer`].
//!
//! They are not sent again: their mark does not say when they were published, or they are deleted.

use malote_core::{
    chain,
    internal::{Incident, IncidentKind, LostAppend, Receipt, ReceiptIssuer, ReceiptStore},
};
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{Instant, timeout};

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// A mark's time is from another server's clock, and may be that of its transaction's start.
const CLOCK_MARGIN: chrono::TimeDelta = chrono::TimeDelta::minutes(5);

pub(super) struct Losses<'r> {
    service: String,
    table: &'r str,
    log: Option<&'r dyn ReceiptIssuer>,
    store: Option<&'r dyn ReceiptStore>,
    /// The receipts, if there is no store.
    remembered: Vec<Receipt>,
    next_check: Instant,
    failure: Option<String>,
    /// A loss that no store has recorded. It fails readiness until the relay is restarted.
    unrecorded: Option<String>,
}

impl<'r> Losses<'r> {
    pub(super) fn new(
        service: &str,
        table: &'r str,
        log: Option<&'r dyn ReceiptIssuer>,
        store: Option<&'r dyn ReceiptStore>,
    ) -> Self {
        if log.is_some() && store.is_none() {
            tracing::warn!(
                table,
                "if the log loses records, this relay cannot record an incident, and notices only while it keeps running. \
                 Run `malote migrate`, grant it the tables `setting` and `incident`, and restart it"
            );
        }
        let (service, next_check) = (service.into(), Instant::now());
        Self { service, table, log, store, remembered: Vec::new(), next_check, failure: None, unrecorded: None }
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

    /// Why the last check failed, or a loss that is not recorded.
    pub(super) fn failure(&self) -> Option<&str> {
        self.failure.as_deref().or(self.unrecorded.as_deref())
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
        let mut earlier = Vec::new();
        for (receipt, lost) in receipts.into_iter().zip(checked) {
            match lost {
                Some(lost) => {
                    incidents.push(self.report(&receipt, &lost));
                    // for a later restore of an older backup
                    earlier.extend(lost.intact.map(|(end, written_at)| Receipt { end, written_at, ..receipt.clone() }));
                }
                // the newest stays, for a later restore
                None if intact.insert(receipt.topic.clone()) => continue,
                None => {}
            }
            obsolete.push(receipt);
        }
        obsolete.retain(|receipt| !earlier.contains(receipt));
        match self.store {
            _ if obsolete.is_empty() => Ok(()),
            Some(store) => store.replace(&obsolete, &earlier, &incidents).await.map_err(|error| chain(&error)),
            None => {
                self.remembered.retain(|receipt| !obsolete.contains(receipt));
                self.remembered.extend(earlier);
                let losses = incidents.into_iter().map(|incident| incident.detail + " Then restart the relay.");
                self.unrecorded =
                    self.unrecorded.take().into_iter().chain(losses).reduce(|all, next| all + " " + &next);
                Ok(())
            }
        }
    }

    fn report(&self, receipt: &Receipt, lost: &LostAppend) -> Incident {
        let since = lost.intact.map(|(_, at)| (at - CLOCK_MARGIN).format("%Y-%m-%dT%H:%M:%SZ").to_string());
        let detail = format!(
            "The log has lost acknowledged records, as after a restore or a failover. They are NOT sent again, and `malote verify` \
             does not check them: mark the rows of {} as pending that were published since {}.",
            self.table,
            since.as_deref().unwrap_or("the log's last backup"),
        );
        let kind = IncidentKind::LogRewound;
        tracing::error!(service = self.service, topic = receipt.topic, kind = kind.as_str(), "{detail}");
        Incident::new(kind, &self.service, detail).on(&receipt.topic)
    }
}
