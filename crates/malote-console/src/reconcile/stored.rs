//! Stores a rule's findings and accepted differences in the database of its left service.
//!
//! The fingerprints of open differences are stored too, so that accepting the last one can end the finding.

use super::{Difference, Reconciler, Report, Rule};
use crate::{acts::control::internal, text::count};
use malote::{StoreError, chain, inspect::AuditInfo};
use malote_core::internal::{InternalStore, diagnosis::Kind, operator::Operator, store_result};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

/// The fingerprint of all differences that a report counts but does not list.
const UNLISTED: Uuid = Uuid::nil();

impl Reconciler {
    /// Returns those of these differences that are accepted.
    pub(super) async fn accepted(&self, rule: &Rule, fingerprints: &[Uuid]) -> Result<HashSet<Uuid>, String> {
        if fingerprints.is_empty() {
            return Ok(HashSet::new());
        }
        let operator = Operator::new(self.left_store(rule).await?);
        Ok(self.verifier.query(operator.accepted_differences(&rule.name, fingerprints)).await?.into_iter().collect())
    }

    /// Accepts differences until their rows change, and updates the rule's finding.
    pub async fn accept(&self, rule: &Rule, differences: &[Difference], audit: &AuditInfo) -> Result<(), String> {
        if differences.is_empty() {
            return Ok(());
        }
        let store = self.left_store(rule).await?;
        self.verifier.query(Operator::new(store).accept_differences(audit, &rule.name, differences)).await?;
        let updated = self.verifier.query(update_after_acceptance(store, &rule.name)).await;
        updated.map_err(|why| format!("the acceptance is recorded, but the rule's finding is not updated: {why}"))
    }

    /// Stores the findings of a run. Only a run over all keys that leaves none undecided clears them.
    pub(super) async fn store(&self, rule: &Rule, report: &Report, is_whole: bool) -> Result<(), String> {
        let store = self.left_store(rule).await?;
        self.verifier.query(update(store, report, is_whole)).await
    }

    /// The findings of a whole run that the database lacks, as it does if the role is read-only.
    pub(super) async fn unstored(&self, rule: &Rule, report: &Report) -> Vec<(Kind, String)> {
        let different = different(report, true).map(|summary| (Kind::DataDiffers, summary));
        let undecided = undecided(report).map(|summary| (Kind::RuleUndecided, summary));
        let mut findings = Vec::from_iter(different.into_iter().chain(undecided));
        if !findings.is_empty()
            && let Ok(store) = self.left_store(rule).await
            && let Ok(stored) = self.verifier.query(store.stored_findings()).await
        {
            findings.retain(|(kind, _)| !stored.iter().any(|of| of.kind == kind.as_str() && of.subject == rule.name));
        }
        findings
    }

    async fn left_store(&self, rule: &Rule) -> Result<&dyn InternalStore, String> {
        let service = self.service(&rule.sides[0].service)?;
        internal(service.store().await?).map_err(|error| chain(&error))
    }
}

async fn update(store: &dyn InternalStore, report: &Report, is_whole: bool) -> Result<(), StoreError> {
    let (operator, rule) = (Operator::new(store), report.rule.as_str());
    let mut found = Vec::from_iter(report.differences.iter().map(|difference| difference.fingerprint));
    if report.counts.different > found.len() as u64 {
        found.push(UNLISTED);
    }
    let is_decided = is_whole && undecided(report).is_none();
    let gone = if is_decided { operator.open_differences(rule).await? } else { Vec::new() };
    operator.update_differences(rule, &found, &gone).await?;
    if is_decided || !found.is_empty() {
        // an operator may have accepted them during the run
        let is_open = !operator.open_differences(rule).await?.is_empty();
        let summary = different(report, is_whole).filter(|_| is_open);
        set_finding(store, Kind::DataDiffers, rule, summary).await?;
    }
    if is_whole {
        set_finding(store, Kind::RuleUndecided, rule, undecided(report)).await?;
    }
    Ok(())
}

async fn update_after_acceptance(store: &dyn InternalStore, rule: &str) -> Result<(), StoreError> {
    let open = Operator::new(store).open_differences(rule).await?;
    let summary = match open.len() as u64 {
        0 => None,
        _ if open.contains(&UNLISTED) => Some(format!("rule {rule} may have differences besides the accepted ones")),
        open => Some(format!("rule {rule} has {} left", count(open, "difference"))),
    };
    set_finding(store, Kind::DataDiffers, rule, summary).await
}

/// Saves a rule's finding, or deletes it.
async fn set_finding(
    store: &dyn InternalStore,
    kind: Kind,
    rule: &str,
    summary: Option<String>,
) -> Result<(), StoreError> {
    let found = BTreeMap::from_iter(summary.map(|summary| (rule.to_owned(), summary)));
    store_result(store, kind, &found, &|subject: &str| subject == rule).await
}

fn different(report: &Report, is_whole: bool) -> Option<String> {
    let Report { rule, left, right, counts, .. } = report;
    let bound = if is_whole && undecided(report).is_none() { "" } else { "at least " };
    let differences = count(counts.different, "difference");
    (counts.different > 0).then(|| format!("rule {rule} has {bound}{differences} between {left} and {right}"))
}

/// Omits the error, because a database's message can quote a value.
fn undecided(Report { rule, counts, error, .. }: &Report) -> Option<String> {
    match (error, counts.undecided) {
        (Some(_), _) => Some(format!("rule {rule} is undecided because a read failed")),
        (None, 0) => None,
        (None, keys) => Some(format!("rule {rule} is undecided for {}", count(keys, "key"))),
    }
}
