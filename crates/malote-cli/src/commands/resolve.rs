//! `malote resolve`: closes incidents after their repair.

use crate::{
    connect::database::DatabaseArgs,
    input::when::{self, Moment},
    output::{CommandError, Exit},
    shared::{
        bulk::{self, BatchArgs},
        confirm::ActionArgs,
        filters::{FILTERS, span},
    },
};
use malote_console::actions::{Action, Id, Selection};

/// Resolve incidents, once `malote verify` reports nothing missing
///
/// An incident records that events may have been lost. `malote status` lists open incidents, and `status --check` fails until
/// they are resolved. Resolving repairs nothing; the incident's text is kept in the audit log.
#[derive(clap::Args)]
pub struct Args {
    /// Incident IDs, from `malote status`
    #[arg(value_name = "ID")]
    ids: Vec<i64>,
    /// All open incidents
    #[arg(long)]
    all: bool,
    /// Kind of incident, such as records-lost
    #[arg(long = "type", value_name = "KIND", help_heading = FILTERS)]
    kind: Option<String>,
    /// Topic
    #[arg(long, help_heading = FILTERS)]
    topic: Option<String>,
    /// Raised since this time or age
    #[arg(long, value_name = "TIME", value_parser = when::since, help_heading = FILTERS)]
    since: Option<Moment>,
    /// Before this time; a date includes the whole day
    #[arg(long, value_name = "TIME", value_parser = when::until, help_heading = FILTERS)]
    until: Option<Moment>,
    #[command(flatten)]
    batch: BatchArgs,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let (since, until) = span(self.since, self.until)?;
        let (ids, kind, topic) =
            (self.ids.iter().copied().map(Id::Number).collect(), self.kind.clone(), self.topic.clone());
        let select = Selection { all: self.all, ids, kind, topic, since, until, ..Selection::default() };
        bulk::execute(self.batch.request(Action::Resolve, select), None, &self.action, &self.database).await
    }
}
