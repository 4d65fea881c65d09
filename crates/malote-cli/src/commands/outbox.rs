//! `malote outbox`: lists the events in the outbox.

use crate::{
    connect::store::Store,
    output::{CommandError, Exit, Rank, rows::RankedOutboxEntry, say},
    shared::{filters::Filters, listing::Listing, prefixes},
};
use malote::{
    inspect::{Filter, RowKind},
    snapshot::read_service,
};
use malote_console::documents::OutboxEntry;
use malote_core::internal::operator::Span;
use std::collections::HashSet;

/// List outbox events: pending ones first, then the newest
#[derive(clap::Args)]
pub struct Args {
    #[command(flatten)]
    selection: Filters,
    /// Only unpublished events, oldest first
    #[arg(long)]
    pending: bool,
    #[command(flatten)]
    listing: Listing,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let filter = self.selection.filter()?;
        let fetch = async |store: &Store, limit| {
            let filter = prefixes::expand(store, RowKind::Outbox, &filter, &[]).await?;
            let (inspect, lists) = (store.inspect(), prefixes::lists(store, &[])?);
            if read_service("", inspect).await.is_ok_and(|service| service.is_relay_stopped()) {
                say("malote: a relay is stopped, so events shown as published may not be; see `malote status`");
            }
            let pending = Filter { pending: true, ..filter.clone() };
            // JSON is ordered by position, which scripts rely on
            let rows = match (self.pending, self.listing.is_json()) {
                (true, _) => lists.page_outbox(&pending, Span::ALL, limit).await?,
                (_, true) => lists.page_outbox(&filter, Span::ALL, limit).await?,
                _ => {
                    let mut rows = lists.newest(&pending, limit).await?;
                    let waits: HashSet<_> = rows.iter().map(|row| row.seq).collect();
                    let latest = lists.newest(&filter, limit).await?;
                    rows.extend(latest.into_iter().filter(|row| !waits.contains(&row.seq)));
                    rows.truncate(limit as usize);
                    rows
                }
            };
            let written = OutboxEntry::read(inspect, rows).await?.into_iter().map(|entry| {
                let row = &entry.row;
                let rank = match self.pending {
                    true => Rank::oldest(0, row.created_at),
                    false => Rank::newest(u8::from(row.published || entry.refused), row.created_at),
                };
                RankedOutboxEntry { entry, rank }
            });
            Ok(written.collect())
        };
        self.listing.run(fetch).await
    }
}
