//! Runs the rules of [`malote_core::internal::reconcile`], for `malote reconcile` and the console. No part of the public API.

mod background;
mod queries;
mod run;
mod stored;

pub use background::*;
pub use malote_core::internal::reconcile::{
    Counts, Difference, DifferenceKind, Keys, Outcome, Report, Rule, Side, Source, Undecided,
};

use crate::operate::{
    facts::Service,
    secrets::redacted,
    verify::{Period, Verifier},
};
use malote_core::internal::reconcile::Changes;

/// Rules, and access to their services.
pub struct Reconciler {
    /// Finds the keys in flight. Its period and limits apply to the rules too.
    pub verifier: Verifier,
    /// The rules.
    pub rules: Vec<Rule>,
}

/// The progress of a rule.
#[derive(Clone, Copy, Debug)]
pub enum Step {
    /// So many rows are read.
    Reading(u64),
    /// Of the second number of partitions, the first is compared.
    Comparing(u64, u64),
    /// Of the second number of candidates, the first is decided.
    Confirming(u64, u64),
}

impl Reconciler {
    /// Creates a reconciler.
    pub fn new(verifier: Verifier, rules: Vec<Rule>) -> Self {
        Self { verifier, rules }
    }

    /// Runs a rule for these keys, or for all if there are none, and stores its finding.
    pub async fn reconcile(&self, rule: &Rule, keys: &[String], on_step: &(dyn Fn(Step) + Sync)) -> Report {
        let [left, right] = rule.sides.each_ref().map(|side| side.service.clone());
        let mut report = Report { rule: rule.name.clone(), left, right, ..Report::default() };
        let mut changes = Changes::default();
        if let Err(error) = Box::pin(run::run(self, rule, keys, on_step, &mut report, &mut changes)).await {
            changes.mark_all(false);
            report.error = Some(error);
        }
        report.error = report.error.as_deref().map(redacted);
        report.conclude();
        let is_whole = keys.is_empty() && self.verifier.period == Period::default();
        if let Err(why) = Box::pin(self.store(rule, &report, &changes, is_whole)).await {
            report.is_unstored = true;
            report.notes.push(format!("`malote status` will not reflect this result: {}", redacted(&why)));
        }
        report
    }

    pub(crate) fn service(&self, name: &str) -> Result<&Service, String> {
        let found = self.verifier.services.iter().find(|service| service.name == name);
        found.ok_or_else(|| format!("the service {name} has no database"))
    }
}
