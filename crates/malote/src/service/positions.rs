//! Start positions and projections.

use super::Service;
use crate::health::supervise::Ended;
use malote_core::{
    Event, ServiceStore, Store, StoreError,
    internal::{InternalStore, identity::overlap, operator::Operator, pattern, positions::StartPosition},
    topology::Reaction,
};
use std::{collections::BTreeMap, time::Duration};
use tokio::sync::OnceCell;

/// A start time may come from another clock.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(5);

/// The maps have the keys of subscriptions.
#[derive(Default)]
pub(crate) struct PositionSettings {
    default_start: StartPosition,
    pub(crate) starts: BTreeMap<String, StartPosition>,
    pub(crate) projections: BTreeMap<String, String>,
    stored: OnceCell<()>,
}

/// Start positions and projections.
impl<S: Store> Service<S> {
    /// Sets where new handlers and effects start. By default, they receive all retained events that the service has not read.
    ///
    /// The time is stored when a type is first consumed, and events with an earlier `time` are skipped. It does not apply to
    /// types that the service has consumed before, or to the messages of sagas. On a topic that the service already reads, a
    /// past time also needs `malote consumer seek`. The runtime rejects a time in the future.
    ///
    /// ```no_run
    /// # use malote::{Service, StartPosition, Store};
    /// # fn f<S: Store>(service: Service<S>) -> Service<S> {
    /// service.start_from(StartPosition::Now)
    /// # }
    /// ```
    pub fn start_from(mut self, position: StartPosition) -> Self {
        self.positions.default_start = position;
        self
    }

    /// Overrides [`start_from`](Self::start_from) for `E` and the versions that are [converted](Self::convert) to it.
    pub fn start_type_from<E: Event>(mut self, position: StartPosition) -> Self {
        self.positions.starts.insert(E::TYPE.to_owned(), position);
        self
    }

    /// Declares the handler of `E` as part of the projection `name`, so that `malote consumer rebuild` may run it again for
    /// past events. Give all handlers that write the same tables the same name.
    ///
    /// The handler must change only those tables, and publish nothing. The runtime rejects an effect, a command, and a handler
    /// that returns events.
    pub fn projection<E: Event>(mut self, name: &str) -> Self {
        self.positions.projections.insert(E::TYPE.to_owned(), name.to_owned());
        self
    }

    /// The projection of each subscription that has one, including converted versions.
    pub(crate) fn projections(&self) -> BTreeMap<String, String> {
        let name = |key: &String| self.positions.projections.get(self.handled_as(key)).cloned();
        self.routes.keys().filter_map(|key| Some((key.clone(), name(key)?))).collect()
    }

    pub(super) fn position_mistakes(&self) -> Vec<String> {
        let PositionSettings { starts, projections, .. } = &self.positions;
        let mut mistakes = Vec::new();
        for key in starts.keys().chain(projections.keys()) {
            let route = self.topology.routes.iter().find(|route| pattern::key(&route.consumes) == *key);
            let has_effects = route.is_some_and(|route| route.by != Reaction::Handler || !route.emits.is_empty());
            let why = match self.routes.get(key) {
                None => "it has no handler",
                Some(entry) if entry.reply_to.is_some() => "it belongs to a saga",
                _ if self.handled_as(key) != key.as_str() => "it is converted; name the latest version instead",
                _ if has_effects && projections.contains_key(key) => {
                    "a rebuild would repeat its calls or emitted events"
                }
                _ => continue,
            };
            let what = if projections.contains_key(key) { "a projection" } else { "a start position" };
            mistakes.push(format!("service {} declares {what} for {key}, but {why}", self.name));
        }
        for (key, position) in self.start_positions() {
            if let StartPosition::At(at) = position
                && at > self.outbox().clock().now() + MAX_CLOCK_SKEW
            {
                mistakes.push(format!(
                    "service {} starts {key} at {at}, which is in the future and would skip new events; start from now or earlier",
                    self.name
                ));
            }
        }
        mistakes
    }

    fn handled_as<'a>(&'a self, key: &'a str) -> &'a str {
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

impl<S: ServiceStore> Service<S> {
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
        let (service, now) = (&*self.name, self.outbox().clock().now());
        let mut releases = store.all_releases().await?;
        releases.retain(|release| release.consumer == service);
        let known: Vec<String> = releases.into_iter().flat_map(|release| release.types).collect();
        let offsets = store.offsets(service).await?;
        for (key, position) in self.start_positions() {
            let is_known =
                known.iter().any(|other| overlap(key, other) || self.handled_as(other) == self.handled_as(key));
            let Some(at) = position.time(now).filter(|_| !is_known) else { continue };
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
