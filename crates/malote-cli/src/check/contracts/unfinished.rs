//! Checks each saga version that has unfinished instances, or may soon have, against the services that are about to run.

use super::{
    finding::{Finding, Severity, Subject},
    pairs::consumes,
    stored::Scanned,
    versions,
};
use crate::{check::sagas::Report, connect::store::Store, output::count, settings};
use malote::{StoreError, chain, saga::Outline, topology::Map};
use malote_core::internal::{
    document::{Deployed, Document},
    routing::Releases,
};
use std::collections::{BTreeMap, BTreeSet};

const KEEP_PARTICIPANT: &str = "Let the participant serve this version too, or deploy after these sagas have ended.";
const KEEP_FUNCTIONS: &str = "Keep this version with its own functions, give a renamed step its former name as `renamed_from`, or \
    move these sagas with `malote saga upgrade`.";
const KEEP_DEFINITION: &str = "Keep this version as it is until these sagas have ended, and make changes in a new one.";
const KEEP_COORDINATOR: &str = "Keep the coordinator and its name until these sagas have ended.";
const REPLACE_LATEST: &str = "Let the participant serve it too, or give the declared document a higher version.";

/// The saga definitions in a database.
#[derive(Default)]
pub struct Sagas {
    pub outlines: Vec<Outline>,
    /// Each with its coordinator.
    pub documents: Vec<(String, Document)>,
    /// The name, the version and the number of instances.
    pub unfinished: Vec<(String, u32, u64)>,
    /// The services that run on the database.
    services: Vec<String>,
    /// The name and the version of each saga that a running release starts.
    started: BTreeSet<(String, u32)>,
}

/// Why a version is still needed.
#[derive(Clone, Copy)]
enum Need {
    /// It has this many unfinished sagas.
    Unfinished(u64),
    /// The running release starts its sagas until the deployment is over.
    Running,
    /// `start_saga` without a version starts it.
    Latest,
}

/// One version that is still needed.
struct Version<'v> {
    map: &'v Map,
    database: &'v str,
    services: &'v [String],
    saga: &'v str,
    number: u32,
    need: Need,
    scanned: &'v mut Scanned,
}

impl Sagas {
    pub(super) async fn read(store: &Store) -> Result<Self, String> {
        let read = async {
            let outlines = store.inspect().saga_definitions().await?;
            if outlines.is_empty() {
                return Ok(Self::default());
            }
            let (unfinished, documents) = (store.unfinished_sagas().await?, store.saga_documents().await?);
            let mut services = Vec::new();
            let mut started = BTreeSet::new();
            if let Some(internal) = store.inspect().internal() {
                // a read-only role may lack the privilege; the database's name then stands for its service
                services.extend(internal.registrations().await.unwrap_or_default().into_iter().map(|it| it.name));
                let releases = internal.stored_releases(None).await.unwrap_or_default();
                for (coordinator, document) in &documents {
                    if Releases::of(&releases, coordinator).starts(document.name(), document.version()) {
                        started.insert((document.name().to_owned(), document.version()));
                    }
                }
            }
            Ok::<_, StoreError>(Self { outlines, documents, unfinished, services, started })
        };
        read.await.map_err(|error| match chain(&error) {
            why if why.contains("permission denied") => why + "; grant SELECT on that table",
            why => why,
        })
    }

    pub(super) fn check(&self, map: &Map, declared: &[Document], database: &str, scanned: &mut Scanned) {
        let deployed = Deployed::new(declared, settings::default_waivers());
        let stored = Vec::from_iter(self.documents.iter().map(|(_, document)| document.clone()));
        let mut needs = BTreeMap::new();
        for (saga, number) in &self.started {
            if deployed.highest(saga).is_some_and(|highest| highest != *number) {
                needs.insert((saga, number), Need::Running);
            }
        }
        for (saga, number, instances) in &self.unfinished {
            needs.insert((saga, number), Need::Unfinished(*instances));
        }
        for today in deployed.highest_versions() {
            let needed = needs.keys().filter(|(saga, _)| *saga == today.name()).map(|(_, number)| **number).collect();
            scanned.findings.extend(versions::changed_keys(today, &needed, declared, &stored, database));
        }
        for ((saga, number), need) in needs {
            let mut version = Version { map, database, services: &self.services, saga, number: *number, need, scanned };
            match self.documents.iter().find(|(_, it)| (it.name(), it.version()) == (saga, *number)) {
                Some((coordinator, document)) => {
                    version.check_coordinator(coordinator);
                    version.check_document(coordinator, document, declared);
                    versions::check(document, &deployed, &stored).into_iter().for_each(|found| version.add(found));
                    versions::renamed_in_signals(document, declared).into_iter().for_each(|found| version.add(found));
                }
                None => {
                    version.check_outline(self.outlines.iter().find(|it| (&it.saga, &it.version) == (saga, number)))
                }
            }
        }
    }

    /// Checks the versions that `start_saga` without a version would start in place of the declared ones, as after a rollback.
    pub fn check_latest(&self, map: &Map, declared: &[Document], database: &str) -> Scanned {
        let mut scanned = Scanned::default();
        for (coordinator, document) in &self.documents {
            let (saga, number) = (document.name(), document.version());
            // a library starts its own version
            let service = settings::get().ok().and_then(|settings| settings.services.get(coordinator));
            let has_files = service.is_some_and(|service| !service.sagas.is_empty());
            let highest = declared.iter().filter(|it| it.name() == saga).map(|it| it.version()).max();
            let is_latest = highest.is_some_and(|highest| highest < number)
                && self.documents.iter().all(|(_, it)| it.name() != saga || it.version() <= number);
            let is_checked = self.unfinished.iter().any(|(name, version, _)| name == saga && *version == number);
            if has_files && is_latest && !is_checked {
                let mut version = Version {
                    map,
                    database,
                    services: &self.services,
                    saga,
                    number,
                    need: Need::Latest,
                    scanned: &mut scanned,
                };
                version.check_document(coordinator, document, declared);
            }
        }
        scanned
    }
}

impl Version<'_> {
    /// Deadlines and signals travel on a topic with the coordinator's name.
    fn check_coordinator(&mut self, stored: &str) {
        let (map, saga) = (self.map, self.saga);
        let declaring = Vec::from_iter(map.flow.sagas().filter(|(_, it)| it.saga == saga).map(|(service, _)| service));
        if let Some(service) = declaring.first().filter(|_| !declaring.contains(&stored)) {
            let why = format!("their coordinator is {stored}, but {service} declares the saga");
            self.report(Severity::Error, Subject::new(saga, "", ""), &why, KEEP_COORDINATOR);
        }
    }

    /// The sidecar runs the stored document, whatever the files have.
    fn check_document(&mut self, coordinator: &str, document: &Document, declared: &[Document]) {
        let own = declared.iter().find(|it| (it.name(), it.version()) == (self.saga, self.number));
        let document = &own.into_iter().fold(document.clone(), Document::declared_as);
        let has_functions = Deployed::new(declared, []).highest(self.saga).is_some();
        let advice = |kind: &str| {
            let is_function = has_functions && document.function_types().any(|own| kind.starts_with(own));
            if is_function { KEEP_FUNCTIONS } else { KEEP_PARTICIPANT }
        };
        // a deploy updates an omitted topic only if a declared version omits it too
        let declared = Vec::from_iter(declared.iter().filter(|it| it.name() == self.saga).map(Document::stated_topics));
        let mut topics = document.stated_topics();
        for (kind, topic) in &mut topics {
            if topic.is_none() && !declared.iter().any(|stated| stated.get(kind) == Some(&None)) {
                *topic = Some(document.default_topics().get(kind).unwrap_or(kind).clone());
            }
        }
        let (report, unhandled) = Report::of_participants(document, &topics, self.map, has_functions);
        for mistake in &report.errors {
            let (event, service) = &mistake.subject;
            self.report(Severity::Error, Subject::new(event, service, ""), &mistake.text, advice(event));
        }
        for warning in &report.warnings {
            self.report(Severity::Note, Subject::new(self.saga, "", ""), warning, "");
        }
        report.not_checked.iter().for_each(|what| self.skip(what));
        for command in unhandled {
            match self.describes(coordinator) {
                true => self.unhandled(&command, advice(&command)),
                // a participant's repository need not describe the saga's other participants
                false => self.skip(&format!("{command}: neither {coordinator} nor its participant is described")),
            }
        }
    }

    /// A version in Rust runs only while its code is deployed. The flow documents have its schemas, which the pairs cover.
    fn check_outline(&mut self, stored: Option<&Outline>) {
        let (map, saga, number) = (self.map, self.saga, self.number);
        let subject = || Subject::new(saga, "", "");
        let versions = Vec::from_iter(map.flow.sagas().map(|(_, it)| it).filter(|it| it.saga == saga));
        let Some(outline) = versions.iter().find(|it| it.version == number) else {
            return match versions.is_empty() && !self.describes_database() {
                true => self.skip("no flow document describes its coordinator"),
                false => self.report(Severity::Error, subject(), "no service defines it any more", KEEP_DEFINITION),
            };
        };
        for change in stored.map(|stored| stored.differences(outline)).unwrap_or_default() {
            self.report(Severity::Error, subject(), &change, KEEP_DEFINITION);
        }
        let steps = outline.steps.iter().filter(|step| step.is_remote()).map(|step| &step.asks);
        let undos = outline.steps.iter().flat_map(|step| &step.undone_by).filter(|undo| !undo.local);
        let commands = BTreeSet::from_iter(steps.chain(undos.map(|undo| &undo.asks)).map(|asks| &asks.command.name));
        for command in commands {
            if !map.flow.services.iter().any(|service| consumes(service, command)) {
                self.unhandled(command, KEEP_PARTICIPANT);
            }
        }
    }

    fn describes(&self, service: &str) -> bool {
        self.map.flow.services.iter().any(|described| described.name == service)
    }

    /// A database that is given by its URL need not have its service's name.
    fn describes_database(&self) -> bool {
        self.describes(self.database)
            || (!self.services.is_empty() && self.services.iter().all(|name| self.describes(name)))
    }

    fn unhandled(&mut self, command: &str, advice: &str) {
        let why = format!("no service handles {command}");
        self.report(Severity::Error, Subject::new(command, "", ""), &why, advice);
    }

    fn report(&mut self, severity: Severity, subject: Subject, why: &str, advice: &str) {
        self.add(Finding { severity, ..Finding::error("unfinished", subject, why.to_owned(), advice.to_owned()) });
    }

    /// Prefixes a finding's message with the version.
    fn add(&mut self, mut finding: Finding) {
        let Self { saga, number, database, .. } = self;
        let need = match self.need {
            Need::Unfinished(instances) => format!("has {}", count(instances, "unfinished saga")),
            Need::Running => {
                // its sagas may all end before the running release does
                finding.severity = Severity::Note;
                "is still started by the release that runs".to_owned()
            }
            Need::Latest => {
                REPLACE_LATEST.clone_into(&mut finding.advice);
                "is what `start_saga` without a version starts".to_owned()
            }
        };
        let message = format!("{saga} version {number} {need} in {database}: {}", finding.message);
        self.scanned.findings.push(Finding { message, saga_version: Some(*number), ..finding });
    }

    fn skip(&mut self, what: &str) {
        let Self { saga, number, database, .. } = self;
        self.scanned.notes.push(format!("not checked in {database}, for {saga} version {number}: {what}"));
    }
}
