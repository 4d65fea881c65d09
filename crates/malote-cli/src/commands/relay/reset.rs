//! `malote relay reset`: lets a relay continue after the outbox's positions have gone back.

use crate::{
    connect::database::{DatabaseArgs, Service},
    input::when::{self, Moment},
    output::{CommandError, Exit, say},
    shared::confirm::{ActWords, ActionArgs},
};
use malote::{Class, StoreError, inspect::AuditInfo};
use malote_core::internal::ResetRefusal;

/// Restart a relay that has stopped because the outbox's positions went back
///
/// That happens when rows are copied without their sequence, as by logical replication. This advances the sequence past the
/// relay's cursor, and moves the events written since to new positions, in their order. Writers wait meanwhile. An outbox
/// that needs no reset is left unchanged. On PostgreSQL, run it as the owner of malote's tables.
#[derive(clap::Args)]
pub struct Args {
    /// Treat rows written after this time as unpublished [default: when the cursor was last saved]
    #[arg(long, value_name = "TIME", value_parser = when::since)]
    since: Option<Moment>,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let words = ActWords { verb: "reset", done: "reset", what: "relay" };
        let since = self.since.as_ref().map(|since| since.at);
        let reset = async |service: &Service, audit: &AuditInfo, dry| {
            let Some(store) = service.store.inspect().internal() else { return Ok(0) };
            match store.reset_outbox(audit, since, dry).await? {
                Ok(moved) => {
                    let are = if dry { "would be moved" } else { "moved" };
                    say(&format!("{}: {} {are}", service.name, crate::output::count(moved, "event")));
                    Ok(1)
                }
                Err(ResetRefusal::NotNeeded) => Ok(0),
                Err(refusal) => {
                    Err(StoreError { doing: "resetting the relay".into(), class: Class::Final, source: refusal.into() })
                }
            }
        };
        self.action.for_each_service(words, &self.database, reset).await
    }
}
