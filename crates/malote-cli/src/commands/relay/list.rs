//! `malote relay` without a subcommand: lists the relays and their leaders.

use crate::{
    connect::store::{Store, details},
    output::{CommandError, Exit, rows::RelayWithLeader},
    shared::listing::Listing,
};
use malote_core::inspect::LeaderProcess;

/// List each service's relay, its leader and its position
#[derive(clap::Args)]
pub struct ListArgs {
    #[command(flatten)]
    listing: Listing,
}

impl ListArgs {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let fetch = async |store: &Store, _| {
            let relays = store.inspect().relays().await?;
            let leaders = details("the relays' processes", store.inspect().settings(LeaderProcess::PREFIX).await);
            let with_leaders = relays.into_iter().map(|row| {
                let process = LeaderProcess::of(&leaders, row.epoch);
                RelayWithLeader::new(row, process)
            });
            let tables = details("relays of adopted tables", store.inspect().table_relays().await);
            Ok(with_leaders.chain(tables.into_iter().map(RelayWithLeader::of_table)).collect())
        };
        self.listing.run(fetch).await
    }
}
