//! Stores a rule's findings and accepted differences in the database of its left service.
//!
//! The fingerprints of open differences are stored too, so that accepting the last one can end the finding.

use super::{Difference, Reconciler, Report, Rule};
use crate::{acts::control::internal, text::count};
use malote::{StoreError, chain, inspect::AuditInfo};
use malote_core::internal::{InternalStore, diagnosis::Kind, operator::Operator, reconcile::Changes, store_result};
use std::collections::{BTreeMap, HashSet};
use uuid::Uuid;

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
        let updated = self.verifier.query(count_open(store, rule)).await;
        updated.map_err(|why| format!("the acceptance is recorded, but the rule's finding is not updated: {why}"))
    }

    pub(super) async fn open_differences(&self, rule: &Rule) -> Result<Vec<Uuid>, String> {
        self.verifier.query(Operator::new(self.left_store(rule).await?).open_differences(&rule.name)).await
    }

    /// Stores the findings of a run. Only one over all keys can tell whether the rule is undecided.
    pub(super) async fn store(
        &self,
        rule: &Rule,
        report: &Report,
        changes: &Changes,
        is_whole: bool,
    ) -> Result<(), String> {
        let store = self.left_store(rule).await?;
        let update = async {
            Operator::new(store).update_differences(&rule.name, &changes.found, &changes.gone()).await?;
            count_open(store, rule).await?;
            if is_whole { set_finding(store, Kind::RuleUndecided, &rule.name, undecided(report)).await } else { Ok(()) }
        };
        self.verifier.query(update).await
    }

    async fn left_store(&self, rule: &Rule) -> Result<&dyn InternalStore, String> {
        let service = self.service(&rule.sides[0].service)?;
        internal(service.store().await?).map_err(|error| chain(&error))
    }
}

/// The findings of a whole run that the database lacks.
pub(super) fn unstored(rule: &Rule, report: &Report) -> Vec<(Kind, String)> {
    let all = [(Kind::DataDiffers, different(rule, report.counts.different)), (Kind::RuleUndecided, undecided(report))];
    all.into_iter().filter(|_| report.is_unstored).filter_map(|(kind, summary)| Some((kind, summary?))).collect()
}

/// Derives the finding from the open differences.
async fn count_open(store: &dyn InternalStore, rule: &Rule) -> Result<(), StoreError> {
    let open = Operator::new(store).open_differences(&rule.name).await?;
    set_finding(store, Kind::DataDiffers, &rule.name, different(rule, open.len() as u64)).await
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

fn different(Rule { name, sides: [left, right], .. }: &Rule, keys: u64) -> Option<String> {
    (keys > 0).then(|| {
        format!("rule {name} has {} between {} and {}", count(keys, "difference"), left.service, right.service)
    })
}

/// Omits the error, because a database's message can quote a value.
fn undecided(Report { rule, counts, error, .. }: &Report) -> Option<String> {
    match (error, counts.undecided) {
        (Some(_), _) => Some(format!("rule {rule} is undecided because a read failed")),
        (None, 0) => None,
        (None, keys) => Some(format!("rule {rule} is undecided for {}", count(keys, "key"))),
    }
}
