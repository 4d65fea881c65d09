//! The start positions and projections of a service's types.

use super::ServiceContext;
use crate::health::supervise::Ended;
use malote_core::{
    ServiceStore, Store, StoreError,
    internal::{InternalStore, identity::overlap, operator::Operator, pattern, positions::StartPosition},
};
use std::collections::BTreeMap;
use tokio::sync::OnceCell;

/// The maps have the keys of subscriptions.
#[derive(Default)]
pub(crate) struct PositionSettings {
    pub(crate) default_start: StartPosition,
    pub(crate) starts: BTreeMap<String, StartPosition>,
    pub(crate) projections: BTreeMap<String, String>,
    stored: OnceCell<()>,
}

impl<S: Store> ServiceContext<S> {
    /// The projection of each subscription that has one, including converted versions.
    pub(crate) fn projections(&self) -> BTreeMap<String, String> {
        let name = |key: &String| self.positions.projections.get(self.handled_as(key)).cloned();
        self.routes.keys().filter_map(|key| Some((key.clone(), name(key)?))).collect()
    }

    pub(crate) fn handled_as<'a>(&'a self, key: &'a str) -> &'a str {
        self.contracts.versions_from(key).last().unwrap_or(key)
    }

    /// The subscriptions whose start position is not the default.
    pub(crate) fn start_positions(&self) -> Vec<(&str, StartPosition)> {
        let PositionSettings { default_start, starts, .. } = &self.positions;
        let keys = self.routes.iter().filter(|(_, entry)| entry.reply_to.is_none()).map(|(key, _)| key.as_str());
        let all = keys.map(|key| (key, *starts.get(self.handled_as(key)).unwrap_or(default_start)));
        all.filter(|(_, position)| *position != StartPosition::Earliest).collect()
    }
}

impl<S: ServiceStore> ServiceContext<S> {
    /// Stores the start times of new types, once. It must precede the announcement of this release, after which no type is new.
    pub(crate) async fn store_starts(&self) -> Ended {
        if self.start_positions().is_empty() {
            return Ok(());
        }
        let store = self.store.internal().ok_or("a start position needs one of malote's own stores")?;
        self.positions.stored.get_or_try_init(|| self.insert_starts(store)).await?;
        Ok(())
    }

    async fn insert_starts(&self, store: &dyn InternalStore) -> Result<(), StoreError> {
        let service = &*self.name;
        let now = self.outbox().clock().now();
        let mut releases = store.all_releases().await?;
        releases.retain(|release| release.consumer == service);
        let known: Vec<String> = releases.into_iter().flat_map(|release| release.types).collect();
        let offsets = store.offsets(service).await?;
        for (key, position) in self.start_positions() {
            let is_known =
                known.iter().any(|other| overlap(key, other) || self.handled_as(other) == self.handled_as(key));
            if is_known {
                continue;
            }
            let Some(at) = position.time(now) else { continue };
            Operator::new(store).insert_start(service, key, at).await?;
            tracing::info!(service, r#type = key, "a new type starts at {at}; earlier events are skipped");
            let route = self.topology.routes.iter().find(|route| pattern::key(&route.consumes) == key);
            if at < now && route.is_some_and(|route| offsets.iter().any(|row| row.topic == route.consumes.topic)) {
                tracing::warn!(
                    service,
                    r#type = key,
                    "the topic is already consumed: to receive past events of this type, run `malote consumer seek` with --type"
                );
            }
        }
        Ok(())
    }
}
