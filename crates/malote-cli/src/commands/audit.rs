//! `malote audit`: lists what operators have done.

use crate::{
    connect::store::Store,
    output::{CommandError, Exit},
    shared::{filters::AuditFilters, listing::Listing},
};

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
        self.listing.run(async |store: &Store, limit| store.inspect().audit_of(&filter, limit).await).await
    }
}
