//! `malote contracts`: whether consumers can read what producers write, wrote earlier, or left in a database.
//!
//! ```text
//!   flow documents ─▶ routes.rs ─┐
//!   history.rs (Git) ─▶ pairs.rs ┼─▶ finding.rs ─▶ report.rs: waivers, text or JSON
//!   databases ─▶ stored.rs ──────┘
//! ```
//!
//! `crate::schema` compares two schemas, and knows nothing of services.

mod args;
mod diff;
mod finding;
mod history;
mod pairs;
mod report;
mod routes;
mod stored;

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit},
    settings,
    topology::Documents,
};
pub use args::Args;
use args::{Check, Command};
use history::Tracked;
use pairs::Checker;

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
        let (documents, files) = (Documents::select(&self.files)?, Tracked::default());
        let (map, waivers) = (documents.load(&files)?, &settings::get()?.waivers);
        let (mut versions, mut notes) = (Vec::new(), Vec::new());
        for reference in &self.against {
            let since = self.since.map(|since| since.at);
            versions.extend(history::versions(&documents, &files, reference, since, &mut notes)?);
        }
        let mut checker = Checker::new(&map, &versions)?;
        checker.report.notes = notes;
        checker.run();
        for store in &self.store {
            let database = DatabaseArgs::at(Some(store.clone()).filter(|url| !url.is_empty()), self.schema.clone());
            stored::check(&mut checker, &database, waivers).await?;
        }
        let mut report = checker.report;
        report.waive(waivers);
        report.print(self.json)
    }
}
