//! `malote erase`: removes the data of one key from dead letters and parked messages.

use crate::{
    CommandError, Exit,
    confirm::{ActWords, ActionArgs, ActionScope, Target},
    database::DatabaseArgs,
};
use malote::inspect::{AuditInfo, Filter, RowKind};

/// Erase a person's data, by ordering key, from dead letters and parked messages
///
/// Removes payloads, headers, the key and errors. What is erased can be neither handled nor redriven. A saga that waits for
/// it is told that the command was given up; the saga's own data stays until its retention is over.
#[derive(clap::Args)]
pub struct Args {
    /// The ordering key
    key: String,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let filter = Filter { key: Some(self.key.clone()), ..Filter::default() };
        let scope =
            ActionScope::all_services(&self.database, &self.action, &[RowKind::Dead, RowKind::Parked], filter, true)
                .await?;
        let words = ActWords { verb: "erase", done: "erased", what: "message", list: "dead list", wait: None };
        let act = async |target: &Target, act: &AuditInfo, dry| {
            let key = target.filter.key.as_deref().unwrap_or(&self.key);
            target.inspect().erase(act, key, dry).await
        };
        self.action.execute(words, &scope, act).await
    }
}
