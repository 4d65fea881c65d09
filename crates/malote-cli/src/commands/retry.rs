//! `malote retry`: makes parked messages due now.

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit},
    shared::{
        confirm::{ActWords, ActionArgs, ActionScope, Target},
        filters::{FailureFilters, Filters, all_or_some},
        outcome::Wait,
    },
};
use malote::inspect::{AuditInfo, RowKind};

/// Retry parked messages now, without waiting for their backoff
#[derive(clap::Args)]
pub struct Args {
    /// All parked messages
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    selection: Filters,
    #[command(flatten)]
    failures: FailureFilters,
    #[command(flatten)]
    wait: Wait,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        all_or_some(self.all, !(self.selection.is_empty() && self.failures.is_empty()))?;
        let filter = self.failures.of_parked(self.selection.filter()?)?;
        let scope =
            ActionScope::all_services(&self.database, &self.action, &[RowKind::Parked], filter, !self.all).await?;
        let words = ActWords {
            verb: "retry",
            done: "scheduled for immediate retry",
            what: "parked key",
            list: "parked",
            wait: Some((self.wait, RowKind::Parked)),
        };
        let act =
            async |target: &Target, act: &AuditInfo, dry| target.inspect().retry_now(act, &target.filter, dry).await;
        self.action.execute(words, &scope, act).await
    }
}
