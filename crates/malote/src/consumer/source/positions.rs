//! Applies start times, seeks and rebuilds; see [`malote_core::internal::positions`].

use super::offsets::Decided;
use crate::{
    consumer::{Consumer, message::RoutedMessage},
    lock::lock,
};
use malote_core::{
    Identity, RecordOffset, ServiceStore, StoreError, chain,
    internal::{
        Incident, IncidentKind, InternalStore,
        operator::Operator,
        pattern,
        positions::{Decision, Positions, Record, skip_marker},
        routing::Activity,
    },
    saga::Address,
};
use std::{
    collections::HashMap,
    ops::ControlFlow,
    time::{Duration, SystemTime},
};

/// A new partition starts this long before its start time, because the clocks of publishers and broker differ.
const CLOCK_MARGIN: Duration = Duration::from_secs(300);

impl<S: ServiceStore> Consumer<S> {
    /// Reads the positions again. Breaks on shutdown.
    pub(super) async fn load_positions(&self) -> ControlFlow<()> {
        if let Some(store) = self.service.store.internal() {
            let positions =
                self.retry_statement(|| Box::pin(Operator::new(store).positions(&self.service.name))).await?;
            *lock(&self.positions) = positions;
        }
        ControlFlow::Continue(())
    }

    /// Reads only the start times, which another release may have stored. Seeks change only at the start of a partition.
    pub(super) async fn load_starts(&self) -> ControlFlow<()> {
        if let Some(store) = self.service.store.internal() {
            let mut starts = self.retry_statement(|| Box::pin(Operator::new(store).type_starts())).await?;
            starts.retain(|start| *start.consumer == *self.service.name);
            lock(&self.positions).starts = starts;
        }
        ControlFlow::Continue(())
    }

    /// Moves the start of new partitions past the records that all subscriptions would skip.
    pub(super) async fn skip_history(&self, starts: &mut [Decided<'_>]) {
        let (service, topology) = (&*self.service.name, self.service.topology());
        let Some(admin) = self.service.transport.groups() else { return };
        for topic in topology.topics() {
            let is_new =
                |(_, row, state): &Decided<'_>| row.is_none() && state.group.is_none() && state.assigned.topic == topic;
            let keys = Vec::from_iter(
                topology
                    .routes
                    .iter()
                    .filter(|route| route.consumes.topic == topic)
                    .map(|route| pattern::key(&route.consumes)),
            );
            let time = lock(&self.positions).common_start(keys.into_iter());
            let Some(time) = time.filter(|time| time.timestamp() > 0 && starts.iter().any(is_new)) else { continue };
            let since = SystemTime::UNIX_EPOCH + Duration::from_secs(time.timestamp().unsigned_abs()) - CLOCK_MARGIN;
            let bounds = admin.bounds(service, std::slice::from_ref(&topic), since).await;
            let bounds = bounds.unwrap_or_else(|error| {
                tracing::warn!(service, topic, "reading the whole topic to find its start position: {}", chain(&error));
                Vec::new()
            });
            for (start, _, state) in starts.iter_mut().filter(|decided| is_new(decided)) {
                if let Some(bounds) = bounds.iter().find(|bounds| bounds.partition == state.assigned.partition) {
                    (start.offset, start.precedes_inbox) = (bounds.at_time.min(state.end).max(start.offset), false);
                }
            }
        }
    }

    /// Deletes the seeks that no longer apply to starting partitions. An unfinished one becomes an incident.
    pub(super) async fn remove_obsolete_seeks(
        &self,
        store: &dyn InternalStore,
        starts: &[Decided<'_>],
    ) -> Result<(), StoreError> {
        let service = &*self.service.name;
        for (start, row, state) in starts {
            let (at, stored) = (&state.assigned, row.map_or(0, |row| row.offset));
            let seek = lock(&self.positions).seeks.iter().find(|seek| seek.is_in(&at.topic, at.partition)).cloned();
            let Some(seek) = seek.filter(|seek| seek.is_obsolete(stored, state, start)) else { continue };
            if stored < seek.until {
                let detail =
                    format!("The log or the group has changed, so the {} is cancelled. Run it again.", seek.describe());
                let incident = Incident::new(IncidentKind::TopicRecreated, service, detail).on(&at.topic);
                store.record_incident(&incident).await?;
            }
            Operator::new(store).remove_seek(service, &seek).await?;
            lock(&self.positions).seeks.retain(|other| *other != seek);
        }
        Ok(())
    }

    /// Moves the messages that are not delivered to `ignored`, and prepares the inbox for a rebuild.
    pub(super) async fn apply_positions(
        &self,
        messages: &mut Vec<RoutedMessage<'_, S>>,
        ignored: &mut Vec<RecordOffset>,
    ) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        if messages.iter().any(|message| message.unhandled().is_some()) {
            self.load_starts().await?;
        }
        let mut decisions = {
            let positions = lock(&self.positions);
            if positions.starts.is_empty() && positions.seeks.is_empty() && positions.skips.is_empty() {
                return ControlFlow::Continue(());
            }
            Vec::from_iter(messages.iter().map(|message| self.decide_position(&positions, message)))
        };
        Box::pin(self.check_skip_markers(store, messages, &mut decisions)).await?;
        let (mut skipped, mut rebuilt, mut excluded) = (Vec::new(), Vec::new(), Vec::new());
        let mut rebuilt_messages = Vec::new();
        for (message, decision) in messages.iter().zip(&decisions) {
            let Some((place, event)) = message.offset().zip(message.envelope()) else { continue };
            if *decision == Decision::Rebuild {
                rebuilt_messages.push(message);
                rebuilt.extend(message.identities().map(|identity| (place, identity)));
            }
            skipped.extend((*decision == Decision::Skip).then_some(event));
            if matches!(decision, Decision::Skip | Decision::BeforeStart) {
                excluded.push((Activity::Excluded, &*place.topic, &*event.kind));
            }
        }
        let (operator, name) = (Operator::new(store), &*self.service.name);
        if !skipped.is_empty() {
            self.retry_statement(|| Box::pin(operator.insert_skip_markers(name, &skipped))).await?;
        }
        if !rebuilt.is_empty() {
            // first, because it needs the rows of the handled events
            Box::pin(self.reopen_discarded_copies(operator, &rebuilt_messages)).await?;
            self.retry_statement(|| Box::pin(operator.reopen_events(name, &rebuilt))).await?;
        }
        self.service.traffic.count(excluded.into_iter());
        for (message, decision) in std::mem::take(messages).into_iter().zip(decisions) {
            match decision {
                Decision::Deliver | Decision::DeliverUnlessSkipped | Decision::Rebuild => messages.push(message),
                _ => ignored.extend(message.offset().cloned()),
            }
        }
        ControlFlow::Continue(())
    }

    /// Ignores the events that an earlier seek has skipped.
    async fn check_skip_markers(
        &self,
        store: &dyn InternalStore,
        messages: &[RoutedMessage<'_, S>],
        decisions: &mut [Decision],
    ) -> ControlFlow<()> {
        let (mut markers, mut candidates) = (Vec::new(), Vec::new());
        for (message, decision) in messages.iter().zip(decisions) {
            if *decision == Decision::DeliverUnlessSkipped
                && let Some(event) = message.envelope()
            {
                markers.push(skip_marker(event));
                candidates.push((Identity::of(event).source, decision));
            }
        }
        if !markers.is_empty() {
            let rows = self.retry_statement(|| store.inbox_entries(&self.service.name, &markers)).await?;
            let rows: HashMap<_, _> = rows.into_iter().map(|entry| (entry.row, entry)).collect();
            for (marker, (source, decision)) in markers.iter().zip(candidates) {
                if rows.get(marker).is_some_and(|entry| entry.is_from(&source)) {
                    *decision = Decision::Consumed;
                }
            }
        }
        ControlFlow::Continue(())
    }

    fn decide_position(&self, positions: &Positions, message: &RoutedMessage<'_, S>) -> Decision {
        let Some(place) = message.offset() else { return Decision::Deliver };
        let (event, subscription) = (message.envelope(), message.route.map(|route| &*route.subscription));
        let is_of_saga = match subscription.and_then(|key| self.service.routes.get(key)) {
            Some(registration) => registration.reply_to.is_some(),
            None => event.is_some_and(|event| matches!(Address::of(event), Ok(Some(_)))),
        };
        let is_command = message.route.is_some_and(|route| route.is_command);
        positions.decide(&Record { place, event, subscription, is_of_saga, is_command })
    }
}
