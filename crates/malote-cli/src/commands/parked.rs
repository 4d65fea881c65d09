//! `malote parked`: lists the messages that wait for a retry.

use crate::{
    connect::store::{Store, details},
    output::{CommandError, Exit},
    shared::{
        filters::{FailureFilters, Filters},
        listing::{Listing, OUTPUT},
        prefixes,
    },
};
use malote::{
    StoreError,
    inspect::{ParkedRow, RowKind, Status},
};
use malote_console::{documents::ParkedEntry, failures::FailureKind};
use malote_core::inspect::RetryLimits;

/// List failed messages awaiting a retry, oldest first, with the number queued behind each
#[derive(clap::Args)]
pub struct Args {
    #[command(flatten)]
    selection: Filters,
    #[command(flatten)]
    failures: FailureFilters,
    /// Group by cause, with a command for each group
    #[arg(long, help_heading = OUTPUT)]
    group: bool,
    #[command(flatten)]
    listing: Listing,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let filter = self.failures.of_parked(self.selection.filter()?)?;
        let sagas = prefixes::saga_names(&self.listing.database, &filter).await?;
        // the store orders them by key, so finding the oldest takes all of them
        let all = Status::COUNTED as u32;
        let fetch = async |store: &Store, limit| {
            let filter = prefixes::expand(store, RowKind::Parked, &filter, &sagas).await?;
            prefixes::lists(store, &sagas)?.parked(&filter, limit).await
        };
        if self.group {
            let full_filter = async |store: &Store| prefixes::expand(store, RowKind::Parked, &filter, &sagas).await;
            return self.listing.by_cause(FailureKind::Retried, &sagas, full_filter).await;
        }
        let fetch = async |store: &Store, limit| match self.listing.is_json() {
            true => with_attempts(store, fetch(store, limit).await?.into_iter().map(|row| (row, 0)).collect()).await,
            false => {
                let mut rows = heads(fetch(store, all).await?);
                rows.sort_by_key(|(row, _)| (!row.held, row.parked_at));
                rows.truncate(limit as usize);
                with_attempts(store, rows).await
            }
        };
        self.listing.run(fetch).await
    }
}

/// Parked messages in the order of their keys, without those that only wait, which are counted.
fn heads(rows: Vec<ParkedRow>) -> Vec<(ParkedRow, u64)> {
    let mut heads: Vec<(ParkedRow, u64)> = Vec::new();
    for row in rows {
        let lane = |row: &ParkedRow| (row.consumer.clone(), row.lane.topic.clone(), row.lane.key.clone());
        match heads.last_mut() {
            Some((head, behind)) if row.attempts == 0 && lane(head) == lane(&row) => *behind += 1,
            _ => heads.push((row, 0)),
        }
    }
    heads
}

/// Adds each message's first failure and its retry limits.
async fn with_attempts(store: &Store, rows: Vec<(ParkedRow, u64)>) -> Result<Vec<ParkedEntry>, StoreError> {
    let limits = RetryLimits::of(details("retry limits", store.inspect().settings(RetryLimits::PREFIX).await));
    ParkedEntry::read(store.inspect(), rows, &limits).await
}
