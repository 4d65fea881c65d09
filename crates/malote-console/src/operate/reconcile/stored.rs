//! Stores a rule's findings and accepted differences in the database of its left service.
//!
//! The fingerprints of open differences are stored too, so that accepting the last one can end the finding.

use super::{Difference, Reconciler, Report, Rule, run::BATCH};
use crate::operate::{acts::control::internal, facts::Service, text::count};
use malote::{StoreError, chain, inspect::AuditInfo};
use malote_core::internal::{
    InternalStore, StoredFinding,
    diagnosis::Kind,
    operator::Operator,
    reconcile::{Changes, Stored},
    store_result,
};
use std::collections::BTreeMap;

impl Reconciler {
    /// Returns the stored differences.
    pub async fn differences(&self, rule: &Rule) -> Result<Stored, String> {
        self.verifier.query(Operator::new(self.left_store(rule).await?).differences(&rule.name)).await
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

    /// Deletes a rule's findings in a service, and returns whether it had any. The rule need not exist.
    pub async fn forget(&self, service: &Service, rule: &str, audit: &AuditInfo) -> Result<bool, String> {
        let store = internal(service.store().await?).map_err(|error| chain(&error))?;
        let forget = async {
            let findings = findings_of(store, rule).await?;
            if !findings.is_empty() {
                Operator::new(store).forget_differences(audit, rule).await?;
            }
            for (kind, subject) in &findings {
                store.remove_finding(*kind, subject).await?;
            }
            Ok::<_, StoreError>(!findings.is_empty())
        };
        self.verifier.query(forget).await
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
            Operator::new(store).update_differences(&rule.name, &changes.found(), &changes.gone()).await?;
            count_open(store, rule).await?;
            if is_whole {
                set_finding(store, Kind::RuleUndecided, &rule.name, undecided(report)).await?;
            }
            renew(store, rule, is_whole && report.error.is_none()).await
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
    let open = Operator::new(store).differences(&rule.name).await?.open;
    set_finding(store, Kind::DataDiffers, &rule.name, different(rule, open.len() as u64)).await
}

/// The kinds and subjects of a rule's findings.
async fn findings_of(store: &dyn InternalStore, rule: &str) -> Result<Vec<(Kind, String)>, StoreError> {
    let own = store.stored_findings().await?.into_iter().filter(|of| of.rule().is_some_and(|(name, _)| name == rule));
    Ok(own.filter_map(|of| Some((Kind::parse(&of.kind)?, of.subject))).collect())
}

/// Restarts the time until the rule is overdue. A failed or partial run starts it only if it is not running.
async fn renew(store: &dyn InternalStore, rule: &Rule, is_complete: bool) -> Result<(), StoreError> {
    let mut earlier = findings_of(store, &rule.name).await?;
    earlier.retain(|(kind, _)| *kind == Kind::RuleOverdue);
    if !is_complete && !earlier.is_empty() {
        return Ok(());
    }
    let subject = rule.max_age.map(|max_age| StoredFinding::overdue_subject(&rule.name, max_age));
    let found = BTreeMap::from_iter(subject.zip(Some(format!("rule {} has had no complete run", rule.name))));
    store_result(store, Kind::RuleOverdue, &found, &|subject: &str| earlier.iter().any(|of| of.1 == subject)).await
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
    let place = match (&left.service, &right.service) {
        (left, right) if left == right => format!("in {left}"),
        (left, right) => format!("between {left} and {right}"),
    };
    let bound = if keys >= BATCH as u64 { "at least " } else { "" };
    (keys > 0).then(|| format!("rule {name} has {bound}{} {place}", count(keys, "difference")))
}

/// Omits the error, because a database's message can quote a value.
fn undecided(Report { rule, counts, error, lacks_pairs, .. }: &Report) -> Option<String> {
    match (error, counts.undecided) {
        (Some(_), _) if *lacks_pairs => Some(format!("rule {rule} is undecided because no key is on both sides")),
        (Some(_), _) => Some(format!("rule {rule} is undecided because a read failed")),
        (None, 0) => None,
        (None, keys) => Some(format!("rule {rule} is undecided for {}", count(keys, "key"))),
    }
}
