//! `malote audit`: lists what operators have done.

use crate::{
    connect::store::Store,
    output::{CommandError, Exit},
    shared::{filters::AuditFilters, listing::Listing},
};
use malote_console::keys::audit_entries;

/// List operator actions, newest first
#[derive(clap::Args)]
pub struct Args {
    #[command(flatten)]
    selection: AuditFilters,
    #[command(flatten)]
    listing: Listing,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let filter = self.selection.filter()?;
        self.listing.run(async |store: &Store, limit| audit_entries(store.inspect(), &filter, None, limit).await).await
    }
}
