//! Findings about the identities of stores and transports.

use super::{ServiceSnapshot, Snapshot};
use crate::{
    finding::{Finding, Kind},
    identity::{Problem, Registration, TransportIdentity},
};

pub(super) fn findings(snapshot: &Snapshot) -> Vec<Finding> {
    let mut all = Vec::new();
    for service in &snapshot.services {
        // services that share a database report only their own problems
        let is_reported_elsewhere = |it: &Registration| {
            it.name != service.name
                && snapshot.services.iter().any(|of| of.name == it.name && of.registrations.contains(it))
        };
        let problems = service
            .registrations
            .iter()
            .filter(|it| !is_reported_elsewhere(it))
            .filter_map(|it| Some(it.problem.as_ref()?.finding(&it.name)));
        let found = problems.chain(different_transports(service, snapshot)).chain(unregistered(service, snapshot));
        let found = found.map(|finding| {
            let is_suspicion = matches!(finding.kind, Kind::IdentityContested | Kind::DifferentTransports);
            finding.critical_if(is_suspicion && snapshot.is_strict(service))
        });
        all.extend(found.map(|finding| Finding { service: Some(service.name.clone()), ..finding }));
    }
    all.dedup();
    all
}

/// Such a service runs, although it holds no lease.
pub(super) fn is_held_back(service: &ServiceSnapshot) -> bool {
    let mut problems = service.registrations.iter().filter_map(|it| it.problem.as_ref());
    problems.any(|problem| problem.is(Kind::IdentityConflict) || problem.is(Kind::IdentityPending))
}

pub(super) fn awaits_choice(service: &ServiceSnapshot) -> bool {
    service.registrations.iter().filter_map(|it| it.problem.as_ref()).any(|problem| problem.is(Kind::ConsumerChoice))
}

impl Problem {
    /// The summary and the remedy as one text, for the log and `/ready`.
    pub fn message(&self, service: &str) -> String {
        let Finding { summary, advice, commands, .. } = self.finding(service);
        let commands = Vec::from_iter(commands.iter().map(|command| format!("`malote {}`", command.words.join(" "))));
        let commands = (!commands.is_empty()).then(|| format!("Run {}.", commands.join(" or ")));
        Vec::from_iter([Some(format!("{summary}.")), advice, commands].into_iter().flatten()).join(" ")
    }

    fn finding(&self, service: &str) -> Finding {
        let kind = Kind::parse(&self.kind).unwrap_or(Kind::Unreadable);
        let finding = Finding::new(kind, &self.summary);
        match (kind, &self.earlier) {
            (Kind::ConsumerChoice, Some(earlier)) => finding
                .advice("Choose one: continue that consumer without repeating anything, or handle all events again as a new one.")
                .command(&["consumer", "rename", earlier, service, "--reason", "TEXT"])
                .command(&["identity", "new", service, "--reason", "TEXT"]),
            (Kind::ConsumerChoice, None) => finding.advice("Use the new name, or stop it and rename it back with `malote consumer rename`."),
            (Kind::IdentityPending, Some(_)) => {
                finding.advice("It starts if that consumer is running. Otherwise run `malote consumer rename` or `malote identity new`.")
            }
            (Kind::IdentityPending, None) => finding.advice(
                "It starts when the other database's claim ends, as after a restore. For a copy, see `malote identity --help`.",
            ),
            _ => finding,
        }
    }
}

fn transports(service: &ServiceSnapshot) -> impl Iterator<Item = (&str, &TransportIdentity)> {
    service.registrations.iter().filter_map(|it| Some((it.name.as_str(), it.transport.as_ref()?)))
}

/// Compares with the configured transport, or else with the one that most services use.
fn different_transports(service: &ServiceSnapshot, snapshot: &Snapshot) -> Option<Finding> {
    let all = || snapshot.services.iter().flat_map(transports);
    let users = |of: &TransportIdentity| all().filter(|(_, transport)| transport.id == of.id).count();
    let expected = snapshot.transport.as_ref().or_else(|| all().map(|(_, it)| it).max_by_key(|it| users(it)))?;
    let (name, own) = transports(service).find(|(_, transport)| transport.id != expected.id)?;
    let other = match all().find(|(_, transport)| transport.id == expected.id) {
        Some((other, transport)) => format!("{other:?} uses {}", transport.description),
        None => format!("the configured transport is {}", expected.description),
    };
    let finding = Finding::new(Kind::DifferentTransports, format!("{name:?} uses {}, but {other}", own.description));
    Some(finding.global_command(&["verify"]))
}

fn unregistered(service: &ServiceSnapshot, snapshot: &Snapshot) -> Option<Finding> {
    let is_left_out = service.registrations.is_empty()
        && service.processes.publish()
        && snapshot.services.iter().any(|other| !other.registrations.is_empty());
    let summary = "identity not checked: its processes are of an earlier release, or lack malote's identity tables";
    is_left_out.then(|| Finding::new(Kind::NotChecked, summary))
}
