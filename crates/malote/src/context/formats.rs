//! Stores the formats of a service's topics, and refuses unsafe changes.

use super::ServiceContext;
use crate::health::supervise::Ended;
use malote_core::{
    EventType, ServiceStore,
    inspect::ConsumerProcess,
    internal::{
        formats::{RELAY, processes_before_0_7, stored_formats},
        operator::Operator,
    },
};
use std::collections::BTreeSet;

impl<S: ServiceStore> ServiceContext<S> {
    /// Stores the formats of the consumed topics. It does so once, so that a restart of the consumer does not undo a later deploy.
    pub(crate) async fn store_formats(&self) -> Ended {
        self.formats_stored.get_or_try_init(|| self.store_changed_formats()).await?;
        Ok(())
    }

    pub(crate) fn format_warnings(&self) -> BTreeSet<String> {
        let topology = self.topology();
        let emitted = topology.emits.iter().chain(topology.routes.iter().flat_map(|route| &route.emits));
        let mut warnings = BTreeSet::new();
        for event in emitted.clone() {
            warnings.extend(self.formats.get(&event.topic).and_then(|it| it.type_warning(&event.topic, &event.name)));
        }
        for EventType { name, topic } in emitted.chain(topology.routes.iter().map(|route| &route.consumes)) {
            if self.formats.contains_key(name) && !self.formats.contains_key(topic) {
                warnings.insert(format!(
                    "{name} is on the topic {topic}, which has no format. Name the format after that topic"
                ));
            }
        }
        warnings
    }

    /// Stores the formats for the relay, which may run in another process.
    pub(crate) async fn store_relay_formats(&self) -> Ended {
        let Some(operator) = self.store.internal().map(|store| Operator::new(store)) else { return Ok(()) };
        let stored = stored_formats(&self.store, Some(RELAY)).await?;
        for (topic, format) in self.formats.iter().filter(|(topic, format)| stored.get(*topic) != Some(format)) {
            // it changes nothing if another process has just stored one
            operator.save_format(RELAY, topic, format, stored.get(topic)).await?;
        }
        Ok(())
    }

    async fn store_changed_formats(&self) -> Ended {
        let topics = self.topology().topics();
        let consumed = Vec::from_iter(self.formats.iter().filter(|(topic, _)| topics.contains(topic)));
        if consumed.is_empty() {
            return Ok(());
        }
        let store = self.store.internal().ok_or("a topic's format needs one of malote's own stores")?;
        let stored = stored_formats(&self.store, Some(&self.name)).await?;
        let mut has_changed = false;
        for (topic, format) in consumed {
            let before = stored.get(topic);
            let format = &format.with_types_of(before.unwrap_or(format));
            if before == Some(format) {
                continue;
            }
            if let Some(conflict) = before.and_then(|before| format.conflict_with(before)) {
                return Err(format!(
                    "the format of the topic {topic} cannot be changed: {conflict}, so a handled record could take effect \
                     again. Restore the setting, or see docs/foreign-records.md#change-a-format"
                )
                .into());
            }
            self.require_no_earlier_release(topic).await?;
            if !Operator::new(store).save_format(&self.name, topic, format, before).await? {
                return Err(format!("another process has just stored a format for the topic {topic}").into());
            }
            tracing::info!(service = %self.name, topic, "stored the topic's format");
            has_changed = true;
        }
        if has_changed {
            // until the caches of other processes expire; they could give the copies of one event different identities
            tokio::time::sleep(self.settings.timing.release_cache * 2).await;
        }
        Ok(())
    }

    /// Such a process would make dead letters of the topic's records, and handle its CloudEvents under their other identity.
    async fn require_no_earlier_release(&self, topic: &str) -> Ended {
        let settings = self.store.settings(ConsumerProcess::PREFIX).await?;
        match processes_before_0_7(&settings, self.outbox().clock().now()).first() {
            None => Ok(()),
            Some(ConsumerProcess { host, pid, .. }) => Err(format!(
                "the topic {topic} cannot get its format yet: a process of a release before 0.7.0 (pid {pid} on {host}) has \
                 run within the last two minutes. Stop it, or first deploy this release without the format"
            )
            .into()),
        }
    }
}
