//! `malote retry`: makes parked messages due now.

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit},
    shared::{
        bulk::{self, BatchArgs},
        confirm::ActionArgs,
        filters::{Cause, FailureFilters, Filters},
        outcome::Wait,
    },
};
use malote_console::actions::{Action, Id, Selection};
use uuid::Uuid;

/// Retry parked messages now, without waiting for their backoff
#[derive(clap::Args)]
pub struct Args {
    /// Event IDs of failed messages, from `malote parked --json` or the console
    #[arg(value_name = "ID", value_parser = event_id)]
    ids: Vec<Uuid>,
    /// All parked messages
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    selection: Filters,
    #[command(flatten)]
    failures: FailureFilters,
    #[command(flatten)]
    cause: Cause,
    #[command(flatten)]
    batch: BatchArgs,
    #[command(flatten)]
    wait: Wait,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

fn event_id(text: &str) -> Result<Uuid, &'static str> {
    text.parse().map_err(|_| "expected an event ID; to select a key, use --key")
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let filter = self.failures.of_parked(self.selection.filter()?)?;
        let ids = self.ids.iter().copied().map(Id::Uuid).collect();
        let select = Selection { all: self.all, ids, cause: self.cause.id(), ..Selection::from(filter) };
        bulk::execute(self.batch.request(Action::Retry, select), self.wait.patience(), &self.action, &self.database)
            .await
    }
}
