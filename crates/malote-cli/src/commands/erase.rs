//! `malote erase`: removes the data of one key from dead letters and parked messages.

use crate::{
    connect::database::DatabaseArgs,
    output::{CommandError, Exit},
    shared::confirm::{ActWords, ActionArgs, ActionScope, Target},
};
use malote::inspect::{AuditInfo, Filter, RowKind};

/// Erase personal data from dead letters and parked messages, by ordering key
///
/// Removes payloads, headers, the key and error texts. An erased message cannot be handled or redriven. A saga waiting for it is
/// notified that the command failed; the saga's own data remains until its retention period ends.
#[derive(clap::Args)]
pub struct Args {
    /// Ordering key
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
