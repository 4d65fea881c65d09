//! Start positions and projections.

use super::Service;
use crate::context::positions::PositionSettings;
use malote_core::{
    Event, Store,
    internal::{pattern, positions::StartPosition},
    topology::Reaction,
};
use std::time::Duration;

/// A start time may come from another clock.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(5);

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
        self.context.positions.default_start = position;
        self
    }

    /// Overrides [`start_from`](Self::start_from) for `E` and the versions that are [converted](Self::convert) to it.
    pub fn start_type_from<E: Event>(mut self, position: StartPosition) -> Self {
        self.context.positions.starts.insert(E::TYPE.to_owned(), position);
        self
    }

    /// Declares the handler of `E` as part of the projection `name`, so that `malote consumer rebuild` may run it again for
    /// past events. Give all handlers that write the same tables the same name.
    ///
    /// The handler must change only those tables, and publish nothing. The runtime rejects an effect, a command, and a handler
    /// that returns events.
    pub fn projection<E: Event>(mut self, name: &str) -> Self {
        self.context.positions.projections.insert(E::TYPE.to_owned(), name.to_owned());
        self
    }

    pub(super) fn position_mistakes(&self) -> Vec<String> {
        let PositionSettings { starts, projections, .. } = &self.context.positions;
        let mut mistakes = Vec::new();
        for key in starts.keys().chain(projections.keys()) {
            let route = self.context.topology.routes.iter().find(|route| pattern::key(&route.consumes) == *key);
            let has_effects = route.is_some_and(|route| route.by != Reaction::Handler || !route.emits.is_empty());
            let why = match self.context.routes.get(key) {
                None => "it has no handler",
                Some(entry) if entry.reply_to.is_some() => "it belongs to a saga",
                _ if self.context.handled_as(key) != key.as_str() => "it is converted; name the latest version instead",
                _ if has_effects && projections.contains_key(key) => {
                    "a rebuild would repeat its calls or emitted events"
                }
                _ => continue,
            };
            let what = if projections.contains_key(key) { "a projection" } else { "a start position" };
            mistakes.push(format!("service {} declares {what} for {key}, but {why}", self.context.name));
        }
        for (key, position) in self.context.start_positions() {
            if let StartPosition::At(at) = position
                && at > self.outbox().clock().now() + MAX_CLOCK_SKEW
            {
                mistakes.push(format!(
                    "service {} starts {key} at {at}, which is in the future and would skip new events; start from now or earlier",
                    self.context.name
                ));
            }
        }
        mistakes
    }
}
