//! `malote replay`: publishes events again that the outbox still keeps.

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit},
    shared::{
        confirm::{ActWords, ActionArgs, ActionScope, Target},
        filters::{Filters, all_or_some},
    },
};
use malote::inspect::{AuditInfo, RowKind};

/// Republish events that are still in the outbox; consumers skip those already handled
///
/// Use it for a new consumer, or one that was down for longer than the topic's retention. Events older than the consumers'
/// deduplication window are refused and counted.
#[derive(clap::Args)]
pub struct Args {
    /// All retained events
    #[arg(long)]
    all: bool,
    /// Publish to this topic instead of the original one
    #[arg(long, alias = "topic-to", value_name = "TOPIC")]
    to_topic: Option<String>,
    /// Only for this consumer; others skip the events
    #[arg(long, value_name = "NAME")]
    consumer: Option<String>,
    /// Replay at most N rows per service
    #[arg(long, alias = "most", value_name = "N", default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
    /// Include events older than the deduplication window, which consumers may handle twice
    #[arg(long, alias = "although-forgotten")]
    force_expired: bool,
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
            topic: self.to_topic.clone(),
            consumer: self.consumer.clone(),
            most: self.limit,
            although_forgotten: self.force_expired,
        };
        how(true).check("replay").map_err(|error| CommandError(error.to_string()))?;
        let filter = self.selection.filter()?;
        let scope =
            ActionScope::all_services(&self.database, &self.action, &[RowKind::Outbox], filter, !self.all).await?;
        let words = ActWords { verb: "replay", done: "replayed", what: "row", list: "outbox", wait: None };
        let act =
            async |target: &Target, act: &AuditInfo, dry| target.inspect().replay(act, &target.filter, how(dry)).await;
        self.action.execute(words, &scope, act).await
    }
}
