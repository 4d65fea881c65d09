//! Findings that other commands and running processes have stored.

use super::{ServiceSnapshot, Snapshot};
use crate::{
    finding::{Finding, Kind, StoredFinding},
    text::age,
};

pub(super) fn findings(service: &ServiceSnapshot, snapshot: &Snapshot) -> Vec<Finding> {
    let limits_all_waits = snapshot.limits_all_waits(service);
    let full = service.is_disk_full.then(|| {
        Finding::new(Kind::DoctorFault, "the database's disk is full")
            .advice("Nothing can be published or handled until there is room.")
            .critical_if(limits_all_waits)
    });
    // a throttle already has a finding
    let stored = service.stored_findings.iter().filter(|stored| stored.kind != Kind::TypeThrottled.as_str());
    let stored = stored.filter(|stored| stored.rule().is_none_or(|(_, from)| stored.age >= from));
    full.into_iter().chain(stored.map(|stored| finding(stored, limits_all_waits))).collect()
}

fn finding(stored: &StoredFinding, limits_all_waits: bool) -> Finding {
    let age = age(stored.age.as_secs_f64());
    let summary = format!("{} (found {age} ago)", stored.summary);
    let Some(kind) = Kind::parse(&stored.kind) else {
        return Finding { advice: None, ..Finding::new(Kind::NewerTables, summary) };
    };
    let finding = Finding::new(kind, summary);
    match kind {
        // a lost event waits for ever
        Kind::MissingEvents => finding.global_command(&["verify"]).critical_if(limits_all_waits),
        Kind::DataDiffers | Kind::RuleUndecided => finding.global_command(&["reconcile", &stored.subject]),
        Kind::RuleOverdue => Finding::new(kind, format!("{} for {age}", stored.summary))
            .global_command(&["reconcile", stored.rule().map_or("", |(rule, _)| rule)]),
        Kind::DoctorFault => finding.command(&["doctor"]),
        _ => finding,
    }
}
