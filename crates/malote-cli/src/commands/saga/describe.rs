//! `malote saga describe`: a definition, as the service's processes told it.

use crate::{
    connect::{database::DatabaseArgs, store::Store},
    output::{self, CommandError, Exit, ServiceRow, plain_lines},
};
use malote::saga::Outline;
use std::collections::BTreeSet;

/// Show the steps of a saga definition
#[derive(clap::Args)]
pub struct Args {
    /// Definition name
    definition: String,
    /// Definition version [default: the newest]
    #[arg(long, value_name = "N")]
    version: Option<u32>,
    /// Print JSON
    #[arg(long, conflicts_with = "mermaid")]
    json: bool,
    /// Print a Mermaid flowchart
    #[arg(long)]
    mermaid: bool,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let mut results = self.database.query(async |store: &Store| store.inspect().saga_definitions().await).await?;
        let all = results.take_rows();
        // a service that did not answer may have it
        if all.is_empty() && !results.failed.is_empty() {
            return Ok(Exit::Error);
        }
        let selected = self.selected(&all)?;
        if self.json {
            output::json(&selected)?;
        } else {
            let drawn =
                |outline: &Outline| if self.mermaid { outline.mermaid() } else { output::outline::text(outline) };
            let texts = selected.iter().map(|of| plain_lines(&drawn(&of.row)));
            output::print(&texts.collect::<Vec<_>>().join("\n"))?;
        }
        Ok(results.end())
    }

    /// The newest version of each service, or the one that is asked for.
    fn selected<'o>(&self, all: &'o [ServiceRow<Outline>]) -> Result<Vec<&'o ServiceRow<Outline>>, CommandError> {
        let named: Vec<_> = all.iter().filter(|of| of.row.saga == self.definition).collect();
        if named.is_empty() {
            let names: BTreeSet<_> = all.iter().map(|of| of.row.saga.as_str()).collect();
            let there = match names.is_empty() {
                true => "no saga definitions found (services register them at startup)".to_owned(),
                false => format!("available: {}", names.into_iter().collect::<Vec<_>>().join(", ")),
            };
            return Err(CommandError::new(&self.definition, format!("unknown saga definition; {there}")));
        }
        let newest = |of: &ServiceRow<Outline>| {
            !named.iter().any(|other| other.service == of.service && other.row.version > of.row.version)
        };
        let wanted =
            |of: &ServiceRow<Outline>| self.version.map_or_else(|| newest(of), |version| of.row.version == version);
        let selected: Vec<_> = named.iter().copied().filter(|of| wanted(of)).collect();
        if selected.is_empty() {
            let versions: BTreeSet<_> = named.iter().map(|of| of.row.version.to_string()).collect();
            let why = format!("unknown version; available: {}", versions.into_iter().collect::<Vec<_>>().join(", "));
            return Err(CommandError::new(format!("{} --version", self.definition), why));
        }
        Ok(selected)
    }
}
