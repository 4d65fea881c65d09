//! `malote scheduled`: lists the messages and deadlines that are not due yet.

use crate::{
    connect::store::Store,
    output::{CommandError, Exit},
    shared::listing::Listing,
};
use malote::{StoreError, inspect::ScheduledRow};
use malote_console::keys::{sagas_of_key, unescaped};

/// List scheduled messages and deadlines, earliest first
#[derive(clap::Args)]
pub struct Args {
    /// Whole ordering key, or a saga's business key
    #[arg(long)]
    key: Option<String>,
    #[command(flatten)]
    listing: Listing,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let fetch = async |store: &Store, limit| {
            let Some(key) = &self.key else { return store.inspect().scheduled(limit).await };
            let rows = of_key(store, key, limit).await?;
            match unescaped(key) {
                Some(key) if rows.is_empty() => of_key(store, &key, limit).await,
                _ => Ok(rows),
            }
        };
        self.listing.run(fetch).await
    }
}

async fn of_key(store: &Store, key: &str, limit: u32) -> Result<Vec<ScheduledRow>, StoreError> {
    let mut keys = vec![key.to_owned()];
    keys.extend(sagas_of_key(store.inspect(), key).await?.iter().map(ToString::to_string).filter(|id| id != key));
    store.inspect().scheduled_for(&keys, limit).await
}
