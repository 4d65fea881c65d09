//! Runs the rules periodically, and keeps their latest results for the pages.

use super::{Difference, Outcome, Reconciler, Report, Rule};
use chrono::{DateTime, Utc};
use futures::future::join_all;
use malote::{Clock as _, SystemClock};
use malote_core::internal::{
    StoredFinding,
    diagnosis::{Kind, ServiceSnapshot},
};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};
use tokio_util::sync::CancellationToken;

/// A finished run of one rule.
#[derive(Clone)]
pub(crate) struct Reconciled {
    /// When it began.
    pub at: DateTime<Utc>,
    pub took: Duration,
    pub report: Report,
    unstored: Vec<(Kind, String)>,
}

/// The latest results of a background reconciliation.
pub struct Latest {
    pub(crate) reconciler: Arc<Reconciler>,
    /// In the order of the rules.
    results: watch::Receiver<Vec<Option<Reconciled>>>,
}

impl Reconciler {
    /// Spawns a task that runs the rules in turn, with `interval` between two rounds, until `stop`.
    pub fn spawn(mut self, interval: Duration, stop: CancellationToken) -> Latest {
        self.verifier.slowdown = 3;
        let (sender, results) = watch::channel(vec![None::<Reconciled>; self.rules.len()]);
        let reconciler = Arc::new(self);
        let latest = Latest { reconciler: reconciler.clone(), results };
        tokio::spawn(stop.run_until_cancelled_owned(async move {
            loop {
                let started = Instant::now();
                for (n, rule) in reconciler.rules.iter().enumerate() {
                    let result = run(&reconciler, rule).await;
                    sender.send_modify(|results| {
                        let (before, report) = (results[n].as_ref().map(|last| last.report.outcome), &result.report);
                        match Some(report.outcome).filter(|now| Some(*now) != before) {
                            Some(Outcome::Different) => {
                                tracing::warn!("rule {} has differences; `malote reconcile` lists them", report.rule)
                            }
                            Some(Outcome::Undecided) if report.error.is_some() => {
                                tracing::warn!("rule {} failed; `malote reconcile` shows why", report.rule)
                            }
                            _ => {}
                        }
                        results[n] = Some(result);
                    });
                }
                // slow queries run for at most half of the time
                sleep(interval.max(started.elapsed())).await;
            }
        }));
        latest
    }
}

async fn run(reconciler: &Reconciler, rule: &Rule) -> Reconciled {
    let (at, started) = (SystemClock.now(), Instant::now());
    let report = Box::pin(reconciler.reconcile(rule, &[], &|_| ())).await;
    let (took, unstored) = (started.elapsed(), super::stored::unstored(rule, &report));
    Reconciled { at, took, report, unstored }
}

impl Latest {
    /// Each rule with its result, if it has one yet. Waits up to `limit` to learn what has changed since.
    pub(crate) async fn get(&self, limit: Duration) -> Vec<(&Rule, Option<Reconciled>)> {
        let results = self.results.borrow().clone();
        let mut results = Vec::from_iter(self.reconciler.rules.iter().zip(results));
        let mut updates = Vec::new();
        for (rule, result) in &mut results {
            if let Some(result) = result {
                updates.push(self.update(rule, &mut result.report, limit));
            }
        }
        join_all(updates).await;
        results
    }

    /// Asks the database, because the command and other consoles find, clear and accept differences too.
    async fn update(&self, rule: &Rule, report: &mut Report, limit: Duration) {
        let Ok(Ok(stored)) = timeout(limit, self.reconciler.differences(rule)).await else {
            report.notes.push("Changes since this run could not be read.".into());
            return;
        };
        let Report { differences, counts, .. } = report;
        let accepted = differences.extract_if(.., |of| stored.accepted.contains(&of.fingerprint)).count() as u64;
        counts.different -= accepted;
        counts.accepted += accepted;
        let (open, is_open) = (stored.open.len() as u64, |of: &Difference| stored.open.contains(&of.fingerprint));
        if !report.is_unstored && (open != counts.different || !differences.iter().all(is_open)) {
            differences.retain(is_open);
            counts.different = open;
            report.notes.push("The number of differences includes the results of other runs.".into());
        }
        report.conclude();
    }

    /// Adds the findings that this process could not store.
    pub(crate) fn add_findings(&self, services: &mut [ServiceSnapshot]) {
        let results = self.results.borrow();
        for Reconciled { at, report, unstored, .. } in results.iter().flatten() {
            let Some(service) = services.iter_mut().find(|service| service.name == report.left) else { continue };
            let age = (SystemClock.now() - *at).to_std().unwrap_or_default();
            for (kind, summary) in unstored.iter().cloned() {
                let (kind, subject) = (kind.as_str().to_owned(), report.rule.clone());
                if !service.stored_findings.iter().any(|of| of.kind == kind && of.subject == subject) {
                    service.stored_findings.push(StoredFinding { kind, subject, summary, since: None, age });
                }
            }
        }
    }
}
