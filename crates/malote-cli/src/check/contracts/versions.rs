//! Compares a saga version that has unfinished instances with the functions that are about to run for them.

use super::finding::{Finding, Severity, Subject};
use crate::settings::DEFAULT_WAIVER;
use malote_core::internal::document::{Deployed, Document, Fit};
use std::collections::BTreeSet;

/// The warnings for the fields that the highest declared version has renamed in a signal. A waiver excuses them.
pub(super) fn renamed_in_signals(document: &Document, declared: &[Document]) -> Vec<Finding> {
    let today = declared.iter().filter(|it| it.name() == document.name()).max_by_key(|it| it.version());
    let warning = |(field, message)| Finding {
        severity: Severity::Note,
        field,
        ..Finding::error(DEFAULT_WAIVER, Subject::new(document.name(), "", ""), message, String::new())
    };
    today.into_iter().flat_map(|today| document.renamed_in_signals(today)).map(warning).collect()
}

/// Warns if a saga that a restore has lost would get other idempotency keys in `today` than it had. It may have had one of the
/// `needed` versions, or the one that a deployment of `today` replaces.
pub(super) fn changed_keys(
    today: &Document,
    needed: &BTreeSet<u32>,
    declared: &[Document],
    stored: &[Document],
    database: &str,
) -> Vec<Finding> {
    let saga = today.name();
    let versions = || stored.iter().filter(|it| it.name() == saga);
    let latest = versions().map(Document::version).max();
    // the keys of a child depend on its parent's initial state, and a document does not name its children
    let hashes_state = declared.iter().chain(stored).any(Document::has_unique_keys);
    let warning = |other: &Document| {
        let changes = other.changes_of_keys(today, hashes_state);
        let message = format!(
            "{saga} version {} may give effects and child sagas other idempotency keys than version {} in {database}: {}. Running \
             sagas keep theirs. But after a restore from an earlier backup, a lost saga could be charged twice, so take a \
             backup after this deployment, and after `malote saga upgrade`",
            today.version(),
            other.version(),
            changes.join(", ")
        );
        let finding = Finding::error("unfinished", Subject::new(saga, "", ""), message, String::new());
        (!changes.is_empty()).then_some(Finding {
            severity: Severity::Note,
            saga_version: Some(other.version()),
            ..finding
        })
    };
    let replaced = versions().filter(|it| needed.contains(&it.version()) || Some(it.version()) == latest);
    replaced.filter(|it| it.version() != today.version()).filter_map(warning).collect()
}

/// The messages continue a sentence that names the version. `stored` has all versions in its database.
pub(super) fn check(document: &Document, deployed: &Deployed, stored: &[Document]) -> Vec<Finding> {
    let (saga, version) = (document.name(), document.version());
    let finding = |problem, message, advice| Finding::error(problem, Subject::new(saga, "", ""), message, advice);
    let (mut findings, mut fields) = (Vec::new(), BTreeSet::new());
    for hazard in deployed.hazards(document, stored).into_iter().filter(|it| fields.insert(it.field.clone())) {
        let advice = hazard.remedies(document, false) + ".";
        let severity = if hazard.is_tolerated { Severity::Note } else { Severity::Error };
        let message = hazard.to_string();
        findings.push(Finding { severity, field: hazard.field, ..finding(DEFAULT_WAIVER, message, advice) });
    }
    let mut warnings = deployed.warnings(document, &fields);
    warnings.extend(deployed.outdated_waivers(document, stored));
    warnings.extend(deployed.unversioned_defaults(document, stored));
    warnings.extend(deployed.withheld_undos(document, stored));
    let today = deployed.highest_versions().filter(|today| today.name() == saga);
    warnings.extend(today.flat_map(|today| document.added_in_replies(today)));
    for message in warnings {
        findings.push(Finding { severity: Severity::Note, ..finding("unfinished", message, String::new()) });
    }
    if document.end_function().is_some_and(|kind| deployed.highest(saga).is_some() && deployed.ended_by(kind).is_none())
    {
        let advice = "Keep the end function until these sagas have ended.".to_owned();
        findings.push(finding("unfinished", "its end function is no longer declared".into(), advice));
    }
    let is_missing = |kind: &&str| matches!(deployed.fit(document, kind, stored), Fit::Ahead { is_compatible: false });
    let missing = Vec::from_iter(document.function_types().filter(is_missing));
    if let Some(highest) = deployed.highest(saga).filter(|_| !missing.is_empty()) {
        let message = format!("version {highest} has no function that can stand in for {}", missing.join(", "));
        let advice = format!(
            "Keep version {version} deployed, or run `malote saga upgrade --definition {saga:?} --version {version} --to {highest}`."
        );
        findings.push(finding("unfinished", message, advice));
    }
    findings
}
