//! `malote scheduled`: lists the messages and deadlines that are not due yet.

use crate::{CommandError, Exit, listing::Listing, store::Store};

/// List messages and deadlines that are not due yet, the next one first
#[derive(clap::Args)]
pub struct Args {
    #[command(flatten)]
    listing: Listing,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        self.listing.run(async |store: &Store, limit| store.inspect().scheduled(limit).await).await
    }
}
