//! Plants bugs under load, and compares what `malote reconcile` has reported with what the checker finds.

use crate::{
    gate::{Gate, POLL, STALL_LIMIT},
    reconcile::Reconciliation,
};
use std::{
    collections::BTreeSet,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};
use system_tests::{orders, payments};
use tokio::time::sleep;

const TRIGGERS: [(&str, &str); 2] =
    [("ledger", include_str!("ledger.sql")), ("inventory", include_str!("inventory.sql"))];
const BUGS: usize = 5;
const PLANTED: &str =
    "SELECT name, key, (extract(epoch FROM planted_at) * 1000)::bigint FROM public.bugs WHERE key IS NOT NULL";
/// The load pauses at this many open payments and orders, so a slow machine gets a lower rate.
const MAX_OPEN: usize = 15;

#[derive(Debug)]
struct Bug {
    name: String,
    key: String,
    planted_at: SystemTime,
}

impl Gate {
    /// Follows the final check, because the bugs remain in the databases.
    pub async fn finish_reconciliation(&mut self, mut reconciliation: Reconciliation) {
        let unconfirmed = reconciliation.log().unconfirmed(&self.report.violations);
        self.report.violations.extend(unconfirmed);
        self.report.reconciliation.push(format!("reconcile during the faults: {}", reconciliation.log().summary()));
        if self.report.violations.is_empty() {
            let bugs = self.plant_under_load(&reconciliation).await;
            reconciliation.stop().await;
            self.until_served().await;
            payments::until_idle(&self.system).await;
            orders::until_idle(&self.system).await;
            let checked = Box::pin(self.check()).await;
            self.report.violations.extend(reconciliation.log().unconfirmed(&checked));
            let keys = BTreeSet::from_iter(bugs.into_iter().map(|bug| bug.key));
            match reconciliation.expect_only(&keys).await {
                Ok(()) => self.report.reconciliation.push("after the load: only the bugs, nothing undecided".into()),
                Err(report) => self.report.violations.push(format!("{keys:?} should differ after the load: {report}")),
            }
            self.report.reconciliation.push(format!("reconcile in all: {}", reconciliation.log().summary()));
        }
        self.report.violations.extend(reconciliation.log().failures.clone());
    }

    /// Keeps up the load until the runs in the background have reported every bug.
    async fn plant_under_load(&mut self, reconciliation: &Reconciliation) -> Vec<Bug> {
        self.has_waits = false;
        self.burst().await;
        for (service, trigger) in TRIGGERS {
            self.postgres.sql(&self.system.backend.database(service), trigger);
        }
        let delay = |bug: &Bug| -> Option<Duration> {
            let reported_at = reconciliation.log().reported_at(&bug.key)?;
            reported_at.duration_since(bug.planted_at).ok()
        };
        let (mut bugs, since) = (Vec::<Bug>::new(), Instant::now());
        while bugs.iter().filter_map(delay).count() < BUGS {
            if since.elapsed() > STALL_LIMIT {
                self.report.violations.push(format!("reconcile has not reported all {BUGS} bugs; planted: {bugs:?}"));
                break;
            }
            self.until_served().await;
            let sagas: usize = orders::open_sagas(&self.system).await.values().sum();
            if MAX_OPEN > sagas + payments::unfinished(&self.system).await as usize {
                self.burst().await;
            }
            sleep(POLL).await;
            bugs = self.planted_bugs();
        }
        for bug in &bugs {
            let result = delay(bug).map_or("not reported".into(), |delay| format!("reported after {delay:.1?}"));
            self.report.reconciliation.push(format!("{:<22}{} {result}", bug.name, bug.key));
        }
        bugs
    }

    fn planted_bugs(&self) -> Vec<Bug> {
        let tables = TRIGGERS.map(|(service, _)| self.postgres.sql(&self.system.backend.database(service), PLANTED));
        let parse = |row: &str| {
            let columns = Vec::from_iter(row.split('|'));
            let planted_at = UNIX_EPOCH + Duration::from_millis(columns[2].parse().expect("a time"));
            Bug { name: columns[0].to_owned(), key: columns[1].to_owned(), planted_at }
        };
        tables.iter().flat_map(|table| table.lines()).map(parse).collect()
    }
}
