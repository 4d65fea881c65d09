//! A service's database during one lookup. It remembers a failed read, so that no answer is taken for an empty one.

use super::{MAX_ROWS, Service};
use crate::operate::index::{Index, IndexError};
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::try_join_all;
use malote::{
    StoreError, chain,
    inspect::{Filter, Inspect},
};
use malote_core::internal::operator::{Operator, OutboxSearch};
use std::sync::OnceLock;
use uuid::Uuid;

/// How long an event may take from its outbox to the index.
pub(crate) const INDEX_DELAY: TimeDelta = TimeDelta::seconds(10);

pub(super) struct Source<'s> {
    pub name: &'s str,
    /// Whether the index has the service's latest events.
    pub is_indexed: bool,
    store: Option<&'s dyn Inspect>,
    outbox: Option<OutboxSearch<'s>>,
    error: OnceLock<String>,
}

impl<'s> Source<'s> {
    pub async fn all(
        services: &'s [Service],
        index: Option<&Index>,
        now: DateTime<Utc>,
    ) -> Result<Vec<Self>, IndexError> {
        try_join_all(services.iter().map(|service| Self::open(service, index, now))).await
    }

    async fn open(service: &'s Service, index: Option<&Index>, now: DateTime<Utc>) -> Result<Self, IndexError> {
        let error = OnceLock::new();
        let store = service.store().await.map_err(|why| error.set(why)).ok();
        let outbox = store.and_then(Operator::of).map(|operator| OutboxSearch::new(operator, MAX_ROWS as usize));
        let mut source = Self { name: &service.name, is_indexed: index.is_some(), store, outbox, error };
        if let Some((store, index)) = store.zip(index)
            && let Some(event) = source.or_default(last_published(store, now).await)
        {
            source.is_indexed = index.contains(event).await?;
        }
        Ok(source)
    }

    /// `None` after a failure: each further read might wait for its own timeout.
    pub fn store(&self) -> Option<&'s dyn Inspect> {
        self.store.filter(|_| self.error.get().is_none())
    }

    /// `None` after a failure, and for a store that is not part of malote.
    pub fn outbox(&self) -> Option<&OutboxSearch<'s>> {
        self.store().and(self.outbox.as_ref())
    }

    /// Remembers a failure.
    pub fn or_default<T: Default>(&self, read: Result<T, StoreError>) -> T {
        read.map_err(|error| self.error.set(chain(&error))).unwrap_or_default()
    }

    pub fn error(&self) -> Option<String> {
        self.error.get().cloned()
    }
}

/// The latest event of an outbox that an index should have by now.
pub(crate) async fn last_published(store: &dyn Inspect, now: DateTime<Utc>) -> Result<Option<Uuid>, StoreError> {
    let latest = store.newest(&Filter { until: Some(now - INDEX_DELAY), ..Filter::default() }, 1).await?.pop();
    Ok(latest.filter(|row| row.published).and_then(|row| row.id.parse().ok()))
}
