//! Polls the store every few seconds, and reports its state as metrics and readiness.
//!
//! Readiness means progress, measured by the age of the oldest unpublished row, whichever process runs the relay.

use super::routing::RoutingWriter;
use crate::{
    context::ServiceContext,
    health::{Health, State, supervise::sleep_in_steps},
    snapshot,
    telemetry::{self, findings::record_finding},
};
use malote_core::{
    ServiceStore, Store, StoreError,
    inspect::{FlowStatus, Status, UnhandledType},
    internal::{
        SuspendedType,
        diagnosis::{self, Broker, Kind, LogState, Part, ServiceSnapshot, Snapshot},
        routing::Routing,
    },
    saga::Status as SagaStatus,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    convert::Infallible,
    pin::pin,
    sync::Arc,
    time::Duration,
};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// The time limit of a request to the broker.
const BROKER_TIMEOUT: Duration = Duration::from_secs(10);
/// The log's state changes slowly, and is read at every so many polls of the broker.
const POLLS_PER_LOG_READ: u32 = 8;
/// How long a shutdown waits for the last event counts to be stored.
const FINAL_WRITE_TIMEOUT: Duration = Duration::from_secs(1);

/// The last known state of the broker, and of the service's consumer group and the log if they were read.
type BrokerState = (Broker, Option<snapshot::Group>, Option<Result<LogState, String>>);

/// Watches one service's store in one process.
pub(crate) struct Observer<S: Store> {
    service: Arc<ServiceContext<S>>,
    stop: CancellationToken,
}

impl<S: ServiceStore> Observer<S> {
    pub(crate) fn new(service: Arc<ServiceContext<S>>, stop: CancellationToken) -> Self {
        Self { service, stop }
    }

    /// Runs until stopped, or until the store fails. Calls `heartbeat` after each successful poll, and while it pauses.
    pub(crate) async fn run(&self, health: &Health, heartbeat: impl Fn()) -> Result<(), StoreError> {
        // concurrently, so that an unavailable broker does not delay the store's metrics
        let broker = watch::Sender::new((Broker::NotChecked, None, None));
        tokio::select! {
            ended = Box::pin(self.poll_and_write(health, heartbeat, &broker)) => {
                // the other kinds keep their last values, so that their alarms do not clear
                ended.inspect_err(|_| record_finding(&self.service.name, Kind::DatabaseUnreadable, 1))
            }
            never = self.poll_broker(&broker) => match never {},
            never = Box::pin(super::process_findings::run(&self.service, health)) => match never {},
        }
    }

    async fn poll_broker(&self, state: &watch::Sender<BrokerState>) -> Infallible {
        let ServiceContext { name, transport, settings, .. } = &*self.service;
        let topics = if settings.only_relay { Vec::new() } else { self.service.topology().topics() };
        let (mut log, mut polls) = (None, 0);
        loop {
            // first, so that the consumer has time to join its group
            tokio::time::sleep(settings.timing.backlog_poll).await;
            let broker = snapshot::read_reachability(&**transport, BROKER_TIMEOUT).await;
            let group = match broker == Broker::Reachable && !topics.is_empty() {
                true => Some(snapshot::read_owners(&**transport, name, &topics, BROKER_TIMEOUT).await),
                false => None,
            };
            if polls == 0 && broker == Broker::Reachable {
                log = snapshot::read_log(&**transport, BROKER_TIMEOUT).await;
                // the backlogs of other groups are not this service's findings
                log.iter_mut().flatten().for_each(|log| log.stopped.clear());
            }
            polls = (polls + 1) % POLLS_PER_LOG_READ;
            state.send_replace((broker, group, log.clone()));
        }
    }

    /// Writes beside the polls, which must not wait for SQLite's write lock.
    async fn poll_and_write(
        &self,
        health: &Health,
        heartbeat: impl Fn(),
        broker: &watch::Sender<BrokerState>,
    ) -> Result<(), StoreError> {
        telemetry::metrics::begin(&self.service.name);
        self.service.store_flow_rules().await?;
        let (routing, polls) = watch::channel(Routing::default());
        let polling = self.poll_store(health, heartbeat, broker, routing);
        let Some(writer) = RoutingWriter::start(&self.service).await else { return polling.await };
        let mut writing = pin!(writer.run(polls));
        tokio::select! {
            ended = polling => ended?,
            () = &mut writing => return Ok(()),
        }
        let _ = tokio::time::timeout(FINAL_WRITE_TIMEOUT, writing).await;
        Ok(())
    }

    async fn poll_store(
        &self,
        health: &Health,
        heartbeat: impl Fn(),
        broker: &watch::Sender<BrokerState>,
        routing: watch::Sender<Routing>,
    ) -> Result<(), StoreError> {
        let mut known = BTreeSet::from([self.service.name.to_string()]);
        let (mut sagas, mut types, mut suspended) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
        let mut parked_age = snapshot::ParkedAge::default();
        let mut recent_sagas = snapshot::RecentSagas::default();
        while !self.stop.is_cancelled() {
            let mut service = snapshot::observe(&self.service.name, &self.service.store, &heartbeat).await?;
            heartbeat();
            parked_age.refine(&self.service.store, &mut service).await;
            recent_sagas.refine(&self.service.store, &mut service).await;
            if service.knows(Part::Routing) {
                routing.send_replace(service.routing.clone());
                self.service.routing.send_replace(service.routing.clone());
            }
            let status = &service.status;
            if let Some(sagas) = self.service.sagas.as_ref().filter(|_| !self.service.settings.only_relay) {
                let state = sagas.coordinator().check_versions(&status.sagas);
                health.set(&format!("{} saga versions", self.service.name), state);
            }
            known.extend(status.consumers.iter().map(|consumer| consumer.name.clone()));
            sagas.extend(status.saga_versions.iter().map(|row| row.definition.clone()));
            sagas.extend(status.sagas.iter().map(|row| row.definition.clone()));
            self.record_status(status, &known);
            record_unhandled(&service.unhandled, &mut types);
            if service.knows(Part::Suspended) {
                record_suspended(&service.suspended, &mut suspended);
            }
            self.record_sagas(status, &sagas);
            if service.knows(Part::Flows) {
                self.record_flows(&service.flows);
            }
            health.set(&format!("{} outbox", self.service.name), self.outbox_state(status));
            record_findings(service, broker.borrow().clone());
            // the stall limit may be as short as a second
            let pause =
                sleep_in_steps(self.service.settings.timing.observer_poll, Duration::from_millis(500), &heartbeat);
            self.stop.run_until_cancelled(pause).await;
        }
        Ok(())
    }

    /// Failing if the oldest unpublished row is older than the limit.
    fn outbox_state(&self, status: &Status) -> State {
        let lag = self.service.settings.retention.lag;
        match status.outbox.oldest_seconds {
            Some(age) if age > lag.as_secs_f64() => {
                let oldest = status.outbox.oldest.as_ref();
                let which = oldest.map(|(kind, key)| format!(", {kind} of key {key:?}")).unwrap_or_default();
                State::Failing(format!(
                    "{} rows are not published, the oldest for {age:.0} s{which}; the limit is {lag:?}",
                    status.outbox.pending
                ))
            }
            _ => State::Working,
        }
    }

    fn record_status(&self, status: &Status, known: &BTreeSet<String>) {
        let name = self.service.name.to_string();
        metrics::counter!("malote_observations_total", "service" => name.clone()).increment(1);
        let gauge = |metric: &'static str, value: f64| metrics::gauge!(metric, "service" => name.clone()).set(value);
        gauge("malote_outbox_pending", status.outbox.pending as f64);
        gauge("malote_outbox_oldest_age_seconds", status.outbox.oldest_seconds.unwrap_or(0.0));
        gauge("malote_outbox_gaps", status.outbox.gaps as f64);
        let oldest = status.oldest_transaction.as_ref().map_or(0.0, |holder| holder.seconds);
        gauge("malote_oldest_transaction_age_seconds", oldest);
        gauge("malote_scheduled", status.scheduled as f64);
        gauge("malote_scheduled_late_seconds", status.scheduled_late_seconds.unwrap_or(0.0));
        if let Some(bytes) = status.wal_bytes {
            gauge("malote_sqlite_wal_bytes", bytes as f64);
        }
        metrics::gauge!("malote_dead_letters", "by" => format!("relay {name}")).set(status.relay_dead as f64);
        // the store omits a consumer with nothing parked, but its gauges must return to zero
        let none = malote_core::inspect::ConsumerStatus::default();
        for consumer in known {
            let found = status.consumers.iter().find(|c| c.name == *consumer).unwrap_or(&none);
            let gauge = |metric: &'static str, value: f64| {
                metrics::gauge!(metric, "consumer" => consumer.clone()).set(value);
            };
            gauge("malote_parked_keys", found.parked_keys as f64);
            gauge("malote_parked_messages", found.parked_messages as f64);
            gauge("malote_held_keys", found.held_keys as f64);
            gauge("malote_parked_oldest_age_seconds", found.oldest_parked_seconds.unwrap_or(0.0));
            metrics::gauge!("malote_dead_letters", "by" => format!("consumer {consumer}")).set(found.dead as f64);
        }
    }

    /// Records every status of every known definition, so that an empty status reports zero.
    fn record_sagas(&self, status: &Status, known: &BTreeSet<String>) {
        let name = self.service.name.to_string();
        metrics::gauge!("malote_saga_open_acts", "service" => name.clone()).set(status.open_acts as f64);
        for definition in known {
            let mut counts: BTreeMap<SagaStatus, u64> =
                SagaStatus::ALL.into_iter().map(|saga_status| (saga_status, 0)).collect();
            let mut oldest = 0.0_f64;
            for row in status.sagas.iter().filter(|row| row.definition == *definition) {
                *counts.entry(row.status).or_default() += row.count;
                if !row.status.is_final() {
                    oldest = oldest.max(row.oldest_seconds);
                }
            }
            for (saga_status, count) in counts {
                let labels = [
                    ("service", name.clone()),
                    ("definition", definition.clone()),
                    ("status", saga_status.as_str().into()),
                ];
                metrics::gauge!("malote_sagas", &labels).set(count as f64);
            }
            let labels = [("service", name.clone()), ("definition", definition.clone())];
            metrics::gauge!("malote_saga_oldest_age_seconds", &labels).set(oldest);
        }
    }

    /// Records every expected flow, with zero if none is overdue.
    fn record_flows(&self, all: &[FlowStatus]) {
        for expected in &self.service.expectations {
            let found = all.iter().find(|flow| (&flow.consumer, &flow.kind) == (&expected.consumer, &expected.begins));
            let found = found.cloned().unwrap_or_default();
            let labels = [("service", expected.consumer.clone()), ("type", expected.begins.clone())];
            let gauge = |metric: &'static str, value: f64| metrics::gauge!(metric, &labels).set(value);
            gauge("malote_stuck_flows", found.stuck as f64);
            gauge("malote_stuck_flow_oldest_age_seconds", found.oldest_seconds.unwrap_or(0.0));
            gauge("malote_late_flows", found.late as f64);
        }
    }
}

/// Records every kind of finding, with zero if there is none.
fn record_findings(mut service: ServiceSnapshot, (broker, group, log): BrokerState) {
    service.partitions = group.and_then(|group| group.map_err(|why| service.unknown.insert(Part::Owners, why)).ok());
    let name = service.name.clone();
    let findings = diagnosis::diagnose(&Snapshot { services: vec![service], broker, log, ..Snapshot::default() });
    for kind in Kind::ALL {
        record_finding(&name, *kind, findings.iter().filter(|finding| finding.kind == *kind).count());
    }
}

/// Records every type that was ever unhandled, with zero once it no longer is.
fn record_unhandled(unhandled: &[UnhandledType], known: &mut BTreeSet<(String, String)>) {
    known.extend(unhandled.iter().map(|row| (row.consumer.clone(), row.kind.clone())));
    for (consumer, kind) in known.iter() {
        let found = unhandled.iter().find(|row| row.consumer == *consumer && row.kind == *kind);
        let age = found.map_or(0.0, |row| row.oldest_seconds);
        let labels = [("consumer", consumer.clone()), ("type", kind.clone())];
        metrics::gauge!("malote_unhandled_oldest_age_seconds", &labels).set(age);
    }
}

/// Records every type that was ever suspended, with zero once it no longer is.
fn record_suspended(suspended: &[SuspendedType], known: &mut BTreeSet<(String, String)>) {
    known.extend(suspended.iter().map(|row| (row.consumer.clone(), row.kind.clone())));
    for (consumer, kind) in known.iter() {
        let keys =
            suspended.iter().find(|row| row.consumer == *consumer && row.kind == *kind).map_or(0, |row| row.keys);
        metrics::gauge!("malote_suspended_keys", "consumer" => consumer.clone(), "type" => kind.clone())
            .set(keys as f64);
    }
}
