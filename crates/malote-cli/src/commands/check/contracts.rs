//! The findings of `malote contracts check`, in the sections of the report.

use super::{Args, report::Report, sagas, stores};
use crate::{
    check::contracts::{
        Project,
        finding::{Finding, Severity},
        report::{details, heading},
    },
    output::{CommandError, count},
    settings,
    topology::Documents,
};
use malote::topology::Map;
use malote_core::internal::document::Document;

/// The routing has each of these as an error of its own.
const ROUTING_PROBLEMS: [&str; 3] = ["invalid", "no-producer", "topic"];

pub async fn check(
    args: &Args,
    documents: &Documents,
    declared: &[Document],
    report: &mut Report,
) -> Result<(), CommandError> {
    let project = Project::load(documents, &args.against, args.since)?;
    let mut checker = project.check()?;
    stores::check(args, &mut checker, declared, &mut report.stores).await?;
    let (map, mut found) = (checker.map, checker.report);
    compare_sagas(args, &project, map, declared, report);

    report.contracts.warnings = found.waive(&settings::get()?.waivers);
    found.finish();
    found.findings.retain(|finding| !is_covered(finding));
    for finding in &found.findings {
        let is_stored = ["stored", "unfinished"].contains(&finding.problem);
        let section = if is_stored { &mut report.stores } else { &mut report.contracts };
        let list = match finding.severity {
            Severity::Error => &mut section.errors,
            Severity::Waived => &mut section.waived,
            Severity::Note => &mut section.warnings,
        };
        list.push(format!("[{}] {}\n{}", finding.problem, heading(&finding.subject), details(finding).join("\n")));
    }
    report.hints = [found.waiver_example(), found.waiver_warning()].into_iter().flatten().collect();

    let (section, checked) = (&mut report.contracts, &found.checked);
    section.checked.push(count(checked.pairs, "producer-consumer pair"));
    match args.against.is_empty() {
        true => section.not_checked.push("what earlier releases wrote: pass --against with the deployed branch".into()),
        false => section.checked.push(count(checked.earlier_versions, "earlier version")),
    }
    section.not_checked.append(&mut found.notes);
    Ok(())
}

/// Whether another section reports it. The sagas compare the fields of a command that has no schema.
fn is_covered(finding: &Finding) -> bool {
    ROUTING_PROBLEMS.contains(&finding.problem) || (finding.problem, finding.severity) == ("no-schema", Severity::Note)
}

/// Finds versions that have changed since a Git reference.
fn compare_sagas(args: &Args, project: &Project, map: &Map, declared: &[Document], report: &mut Report) {
    let section = &mut report.sagas;
    if map.flow.sagas().next().is_none() {
        return;
    }
    for old in project.versions.iter().filter(|version| args.against.contains(&version.name)) {
        section.errors.extend(sagas::changed(declared, old.sagas.iter(), &format!("at {}", old.name)));
        for new in sagas::in_rust(map, declared) {
            for change in old.map.flow.sagas().flat_map(|(_, outline)| outline.differences(new)) {
                let saga = format!("{} version {}", new.saga, new.version);
                section.errors.push(format!("{saga}: {change} since {}; give it a new version", old.name));
            }
        }
        section.checked.push(format!("changes to the versions at {}", old.name));
    }
    if args.against.is_empty() && report.stores.checked.is_empty() {
        section.not_checked.push("changes to deployed versions: pass --against or --store".into());
    }
}
