//! `malote replay`: publishes events again that the outbox still keeps.

use crate::{
    CommandError, Exit,
    confirm::{ActWords, ActionArgs, ActionScope, Target},
    database::DatabaseArgs,
    filters::{Filters, all_or_some},
};
use malote::inspect::{AuditInfo, RowKind};

/// Publish events again that are still in the outbox; consumers that have handled them ignore them
///
/// For a consumer that is new, or was away for longer than its topics keep messages. Events so old that consumers may have
/// forgotten them are refused, and counted.
#[derive(clap::Args)]
pub struct Args {
    /// All events that are kept
    #[arg(long)]
    all: bool,
    /// Publish to this topic instead of their own
    #[arg(long, value_name = "TOPIC")]
    topic_to: Option<String>,
    /// For this consumer only; the others ignore them
    #[arg(long, value_name = "NAME")]
    consumer: Option<String>,
    /// At most N rows per service
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..))]
    most: u32,
    /// Also events so old that a consumer may have forgotten them, and would handle them again
    #[arg(long)]
    although_forgotten: bool,
    #[command(flatten)]
    selection: Filters,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        all_or_some(self.all, !self.selection.is_empty())?;
        let how = |dry| malote::inspect::Replay {
            dry,
            topic: self.topic_to.clone(),
            consumer: self.consumer.clone(),
            most: self.most,
            although_forgotten: self.although_forgotten,
        };
        how(true).check("replay").map_err(|error| CommandError(error.to_string()))?;
        let filter = self.selection.filter()?;
        let scope =
            ActionScope::all_services(&self.database, &self.action, &[RowKind::Outbox], filter, !self.all).await?;
        let words = ActWords { verb: "replay", done: "sent again", what: "row", list: "outbox", wait: None };
        let act =
            async |target: &Target, act: &AuditInfo, dry| target.inspect().replay(act, &target.filter, how(dry)).await;
        self.action.execute(words, &scope, act).await
    }
}
