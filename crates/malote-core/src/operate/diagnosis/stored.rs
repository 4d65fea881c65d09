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
    let kind = Kind::ALL.iter().copied().find(|kind| kind.as_str() == stored.kind).unwrap_or(Kind::NewerTables);
    let finding = Finding::new(kind, format!("{} (found {} ago)", stored.summary, age(stored.age.as_secs_f64())));
    match kind {
        Kind::MissingEvents => finding
            .advice("Verify, run the printed replay, and verify again to clear this finding.")
            .global_command(&["verify"])
            // a lost event waits for ever
            .critical_if(limits_all_waits),
        Kind::DataDiffers => finding
            .advice("Repair the data and run the rule again, or accept each difference.")
            .global_command(&["reconcile", stored.subject.as_str()]),
        Kind::RuleOverdue => Finding::new(kind, format!("{} for {}", stored.summary, age(stored.age.as_secs_f64())))
            .advice("Differences may go unnoticed. Check the console or job that runs it.")
            .global_command(&["reconcile", stored.rule().map_or("", |(rule, _)| rule)]),
        Kind::RuleUndecided => finding
            .advice("Differences may go unnoticed. Run the rule to see what is in flight or unreadable.")
            .global_command(&["reconcile", stored.subject.as_str()]),
        Kind::DoctorFault => finding.advice("Fix it, and repeat the check to clear this finding.").command(&["doctor"]),
        Kind::ContractViolation => {
            finding.advice("Do not deploy the checked release until `malote check --store` passes.")
        }
        Kind::PendingReplies => finding.advice("Check for a lost webhook, and send each reply with `send_reply`."),
        Kind::TaskFailing => finding.advice("Fix the cause. The task recovers without a restart."),
        Kind::Overloaded => finding.advice(
            "Deliveries resume when it accepts requests. Add capacity, or throttle with `malote consumer limit`.",
        ),
        _ => finding,
    }
}
