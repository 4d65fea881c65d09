//! Starts partitions for which another program has committed the group's offsets.

use super::{Consumer, Decided};
use malote_core::{
    ServiceStore, chain,
    internal::{
        GroupOffset, Incident, IncidentKind, InternalStore,
        operator::Operator,
        pattern,
        positions::{PreviousConsumer, StartPosition},
    },
};
use std::ops::ControlFlow;

impl<S: ServiceStore> Consumer<S> {
    /// It must precede the claim of these partitions, after which their offsets are this service's.
    pub(super) async fn take_over(&self, store: &dyn InternalStore, starts: &[Decided<'_>]) -> ControlFlow<()> {
        let is_external = |(.., state): &&Decided<'_>| matches!(state.group, Some(GroupOffset::External(_)));
        let inherited = Vec::from_iter(starts.iter().filter(is_external));
        // malote's logs have no other programs
        if inherited.is_empty() || self.service.transport.system() != "kafka" {
            return ControlFlow::Continue(());
        }
        // after a return, the other program has gone on from this service's offset
        let new = inherited.iter().filter(|(start, row, _)| row.is_none_or(|row| row.offset <= start.offset));
        self.lift_starts(store, &Vec::from_iter(new.map(|(.., state)| state.assigned.topic.as_str()))).await?;
        let previous = self.previous_consumer().await;
        self.save_previous_offsets(&previous).await?;
        self.report_previous_consumer(store, &previous).await
    }

    /// Like Kafka's `auto.offset.reset=latest`, the start position "now" gives way to the group's offsets. It would otherwise skip the
    /// records that have arrived since the previous consumer has stopped.
    async fn lift_starts(&self, store: &dyn InternalStore, topics: &[&str]) -> ControlFlow<()> {
        let service = &*self.service.name;
        let positions = self.service.start_positions();
        let consumed = self.service.topology().routes.iter().map(|route| &route.consumes);
        let mut keys = Vec::from_iter(consumed.filter(|event| topics.contains(&&*event.topic)).map(pattern::key));
        keys.retain(|key| positions.contains(&(key.as_str(), StartPosition::Now)));
        if keys.is_empty() {
            return ControlFlow::Continue(());
        }
        self.retry_statement(|| Box::pin(Operator::new(store).lift_starts(service, &keys))).await?;
        tracing::info!(service, types = ?keys, "these types continue at the consumer group's offsets, and skip no events");
        self.load_starts().await
    }

    async fn previous_consumer(&self) -> PreviousConsumer {
        let service = &*self.service.name;
        let Some(admin) = self.service.transport.groups() else { return PreviousConsumer::default() };
        admin.previous_consumer(service, &self.service.topology().topics()).await.unwrap_or_else(|error| {
            tracing::warn!(
                service,
                "cannot tell what the group's previous consumer has left unfinished: {}",
                chain(&error)
            );
            PreviousConsumer::default()
        })
    }

    /// `malote status --drained` compares them with Kafka's before a return.
    async fn save_previous_offsets(&self, previous: &PreviousConsumer) -> ControlFlow<()> {
        let service = &*self.service.name;
        // one at a time, so that those of an earlier takeover stay if Kafka has expired them since
        for offset in previous.other_topics.iter().flat_map(|topic| &topic.offsets) {
            let setting = [offset.setting(service)];
            self.retry_statement(|| Box::pin(self.service.store.keep_settings(&setting[0].0, &setting))).await?;
        }
        ControlFlow::Continue(())
    }

    async fn report_previous_consumer(
        &self,
        store: &dyn InternalStore,
        previous: &PreviousConsumer,
    ) -> ControlFlow<()> {
        let service = &*self.service.name;
        let mut incidents = Vec::new();
        for topic in previous.other_topics.iter().filter(|topic| topic.is_abandoned) {
            let detail = "the previous consumer has left a backlog on a topic that this service does not consume";
            incidents.push(Incident::new(IncidentKind::BacklogAbandoned, service, detail.into()).on(&topic.name));
        }
        if !previous.merged_topics.is_empty() {
            let topics = previous.merged_topics.join(", ");
            let detail =
                format!("Kafka Streams has read {topics} in the order of their timestamps, and this service does not");
            incidents.push(Incident::new(IncidentKind::TopicsUnmerged, service, detail));
        }
        for incident in incidents {
            tracing::error!(service, kind = incident.kind, topic = incident.topic, "{}", incident.detail);
            self.retry_statement(|| store.record_incident(&incident)).await?;
        }
        ControlFlow::Continue(())
    }
}
