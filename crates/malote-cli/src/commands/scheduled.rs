//! `malote scheduled`: lists the messages and deadlines that are not due yet.

use crate::{
    connect::store::Store,
    output::{CommandError, Exit},
    shared::listing::Listing,
};

/// List scheduled messages and deadlines, earliest first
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
