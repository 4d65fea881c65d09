//! `malote contracts`. The check itself is in `check/contracts`.

mod args;
mod diff;

use crate::{
    check::contracts::{Project, stored},
    connect::database::DatabaseArgs,
    input::files::Current,
    output::{CommandError, Exit},
    settings,
    topology::Documents,
};
pub use args::Args;
use args::{Check, Command};

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        match &self.command {
            Command::Check(check) => check.run().await,
            Command::Diff(diff) => diff.run(),
        }
    }
}

impl Check {
    async fn run(&self) -> Result<Exit, CommandError> {
        let documents = Documents::select(&self.files)?;
        let project = Project::load(&documents, &self.against, self.since)?;
        let (mut checker, waivers) = (project.check()?, &settings::get()?.waivers);
        let declared = documents.sagas(&Current)?;
        for store in &self.store {
            let database = DatabaseArgs::at(Some(store.clone()).filter(|url| !url.is_empty()), self.schema.clone());
            for (name, url) in database.services().await? {
                let store = url.open_any().await.map_err(|why| CommandError::new(&name, why))?;
                let scanned = stored::scan(&mut checker, &declared, &name, &url, &store).await;
                store.close().await;
                let scanned = scanned?;
                scanned.remember(&name, &url, waivers).await;
                checker.report.findings.extend(scanned.findings);
                // only a note, since a role that sufficed for 0.4.0 may not read saga documents
                checker.report.notes.extend(scanned.notes.into_iter().chain(scanned.unreadable));
            }
        }
        let mut report = checker.report;
        let unused = report.waive(waivers);
        report.notes.extend(unused);
        report.print(self.json)
    }
}
