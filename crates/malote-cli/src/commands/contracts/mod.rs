//! `malote contracts`: whether consumers can read what producers write, wrote earlier, or left in a database.
//!
//! ```text
//!   flow documents ─▶ routes.rs ─┐
//!   history.rs (Git) ─▶ pairs.rs ┼─▶ finding.rs ─▶ report.rs: waivers, text or JSON
//!   databases ─▶ stored.rs ──────┘
//! ```
//!
//! `crate::schema` compares two schemas, and knows nothing of services.

mod diff;
mod finding;
mod history;
mod pairs;
mod report;
mod routes;
mod stored;

use crate::{
    connect::database::DatabaseArgs,
    input::when::{self, Moment},
    output::{CommandError, Exit},
    settings,
    topology::Documents,
};
use history::Tracked;
use pairs::Checker;
use std::path::PathBuf;

/// Check that consumers can read the payloads that producers write
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    Check(Check),
    Diff(diff::Args),
}

/// Compare each producer's schemas with those of its consumers
///
/// Fails with exit code 1 if a consumer would reject a payload or silently lose a field, or if that cannot be decided. A
/// section [[waivers]] in malote.toml accepts one problem of one field, with a reason. Needs no server unless --store is given.
#[derive(clap::Args)]
struct Check {
    /// Flow documents (JSON) [default: the services in malote.toml, or the demo's]
    files: Vec<PathBuf>,
    /// Also check what producers wrote at this Git reference and in its history; may be repeated
    #[arg(long, value_name = "REF")]
    against: Vec<String>,
    /// Ignore versions that were replaced before this time or age, such as 30d
    #[arg(long, value_name = "TIME", value_parser = when::since, requires = "against")]
    since: Option<Moment>,
    /// Also check the scheduled, parked and dead messages in this database; may be repeated
    ///
    /// Without a URL: the database in MALOTE_STORE, or those of the services in malote.toml.
    #[arg(long, value_name = "URL", num_args = 0..=1, default_missing_value = "")]
    store: Vec<String>,
    /// PostgreSQL schema of malote's tables [default: malote]
    #[arg(long, value_name = "NAME", requires = "store")]
    schema: Option<String>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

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
        let (map, waivers) = (documents.load(&files)?, settings::waivers()?);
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
            stored::check(&mut checker, &database).await?;
        }
        let mut report = checker.report;
        report.waive(&waivers);
        report.print(self.json)
    }
}
