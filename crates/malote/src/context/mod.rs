//! What the parts of a running service share: its store, transport, handlers and settings, and the little state that passes between
//! its tasks. The public `Service` builds it, and the runtime hands it to each part.

mod flow_rules;
mod formats;
pub(crate) mod limits;
pub(crate) mod positions;
pub(crate) mod retention;
mod sagas;
pub(crate) mod settings;
mod topics;
pub(crate) mod traffic;
mod work_poll;

use crate::{
    handler::{application::Application, erased::AnyHandler},
    outbox::Outbox,
    saga::{self, ReplyTo, Sagas},
    time::work_poll::WorkPoll,
};
use limits::HandlerLimits;
use malote_core::{
    BoxFuture, Envelope, EventType, Expectation, FlowKey, Outcome, Store, StoreError, Transport,
    inspect::RetryLimits,
    internal::{
        document::{Document, Waiver},
        routing::{Drift, Routing},
    },
    retry::{OnDeadLetter, Policy},
    topology::{Contracts, ServiceTopology},
};
use settings::Settings;
use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
    time::Duration,
};
use topics::UnreadableTopics;
use traffic::TrafficMeter;

/// The parts of a sidecar that fail or rest while its application is down.
const DELIVERY_PARTS: [&str; 5] = ["application", "endpoint", "consumer", "retries", "backlog"];

pub(crate) struct ServiceContext<S: Store> {
    pub(crate) name: Arc<str>,
    /// The first name of a renamed consumer.
    pub(crate) original_name: Arc<std::sync::OnceLock<String>>,
    pub(crate) store: S,
    pub(crate) transport: Arc<dyn Transport>,
    pub(crate) routes: HashMap<String, Registration<S>>,
    pub(crate) limits: BTreeMap<String, HandlerLimits>,
    /// The most events in a sidecar's request, by subscription.
    pub(crate) batch_sizes: BTreeMap<String, usize>,
    /// A sidecar's commands whose handlers have no effect outside their transaction.
    pub(crate) transactional: Vec<String>,
    /// Tell other releases which saga versions a sidecar's application has the functions of.
    pub(crate) saga_marks: Vec<String>,
    /// When each throttled type was last seen waiting for its limits.
    pub(crate) reached_limits: std::sync::Mutex<BTreeMap<String, std::time::Instant>>,
    /// The partitions that an open transaction has blocked for too long.
    pub(crate) blocked_partitions: std::sync::Mutex<Vec<malote_core::PartitionLag>>,
    pub(crate) unreadable_topics: UnreadableTopics,
    /// As they are set in this process. The consumer uses the stored ones.
    pub(crate) formats: malote_core::internal::formats::Formats,
    formats_stored: tokio::sync::OnceCell<()>,
    pub(crate) positions: positions::PositionSettings,
    pub(crate) guard: Option<GuardFn>,
    pub(crate) settings: Settings,
    pub(crate) faults: Vec<String>,
    pub(crate) sagas: Option<Sagas<S>>,
    /// Set if the service is a sidecar.
    pub(crate) application: Option<Arc<dyn Application<S>>>,
    /// Declared by `Service::must_lead_to`.
    pub(crate) expectations: Vec<Expectation>,
    pub(crate) topology: ServiceTopology,
    pub(crate) contracts: Contracts,
    pub(crate) work: WorkPoll,
    pub(crate) traffic: Arc<TrafficMeter>,
    /// Warnings about a sidecar's settings, each with its fix.
    pub(crate) warnings: Vec<String>,
    /// Types that a sidecar's settings declare as consumed, but leave out of those to deliver.
    pub(crate) undelivered: Vec<EventType>,
    /// The saga versions that a sidecar's settings declare.
    pub(crate) declared_sagas: Vec<(String, u32)>,
    /// Whether a sidecar's settings list saga documents.
    pub(crate) has_saga_files: bool,
    /// The commands that other services answer, according to a sidecar's settings.
    pub(crate) foreign_commands: Vec<EventType>,
    /// Whether it is a sidecar with a declaration. That describes the whole service, even if this process only publishes.
    pub(crate) is_declared: bool,
    pub(crate) drift: Option<tokio::sync::watch::Receiver<Drift>>,
    /// Set if the service is a sidecar, which coordinates its stored saga documents.
    pub(crate) load_documents: Option<LoadDocuments<S>>,
    /// The defaults that the settings declare right for the sagas of those documents.
    pub(crate) waivers: Vec<Waiver>,
    /// The sidecar whose coordinator this is.
    pub(crate) parent: Option<Arc<ServiceContext<S>>>,
    /// The observer's latest poll.
    pub(crate) routing: tokio::sync::watch::Sender<Routing>,
}

/// Runs before every handler and effect; see `Service::guard`.
pub(crate) type GuardFn = Box<dyn Fn(&Envelope) -> Outcome + Send + Sync>;

/// The handler of one event type, and its retry policy.
pub(crate) struct Registration<S: Store> {
    pub handler: AnyHandler<S>,
    pub policy: Option<Policy>,
    /// Where to notify the saga when a message of this type is dead-lettered.
    pub reply_to: Option<Box<ReplyTo>>,
}

impl<S: Store> Registration<S> {
    /// Whether its messages are the commands of sagas.
    pub(crate) fn is_command(&self) -> bool {
        matches!(self.reply_to.as_deref(), Some(ReplyTo::Requester(_) | ReplyTo::Source))
    }
}

/// Reads all stored versions of a sidecar's sagas.
pub(crate) type LoadDocuments<S> = for<'a> fn(&'a S, &'a str) -> BoxFuture<'a, Result<Vec<Document>, StoreError>>;

impl<S: Store> ServiceContext<S> {
    pub(crate) fn new(name: &str, store: S, transport: Arc<dyn Transport>) -> Self {
        Self {
            name: name.into(),
            original_name: Arc::default(),
            store,
            transport,
            routes: HashMap::new(),
            limits: BTreeMap::new(),
            batch_sizes: BTreeMap::new(),
            transactional: Vec::new(),
            saga_marks: Vec::new(),
            reached_limits: Default::default(),
            blocked_partitions: Default::default(),
            unreadable_topics: Default::default(),
            formats: Default::default(),
            formats_stored: Default::default(),
            positions: Default::default(),
            guard: None,
            settings: Settings::default(),
            faults: Vec::new(),
            sagas: None,
            application: None,
            expectations: Vec::new(),
            topology: ServiceTopology { name: name.into(), ..ServiceTopology::default() },
            contracts: Contracts::default(),
            work: WorkPoll::default(),
            traffic: TrafficMeter::new(name),
            warnings: Vec::new(),
            undelivered: Vec::new(),
            declared_sagas: Vec::new(),
            has_saga_files: false,
            foreign_commands: Vec::new(),
            is_declared: false,
            drift: None,
            load_documents: None,
            waivers: Vec::new(),
            parent: None,
            routing: Default::default(),
        }
    }

    pub(crate) fn topology(&self) -> &ServiceTopology {
        &self.topology
    }

    pub(crate) fn outbox(&self) -> Outbox<S> {
        Outbox::new(self.source(), self.store.clone())
    }

    pub(crate) fn register(&mut self, kind: &str, entry: Registration<S>) {
        if self.routes.insert(kind.to_owned(), entry).is_some() {
            self.faults.push(format!("service {} has two handlers for {kind}; remove one", self.name));
        }
    }

    /// Returns the flows that handling this event ends.
    pub(crate) fn ended_by<'s>(&'s self, event: &'s Envelope) -> impl Iterator<Item = FlowKey> + 's {
        let versions = || self.contracts.versions_from(&event.kind);
        self.expectations.iter().filter_map(move |each| versions().find_map(|kind| each.ended_by(kind, &event.key)))
    }

    /// Identifies this release: the types it handles, the flows whose end it detects, and the versions of its functions.
    pub(crate) fn types(&self) -> Vec<String> {
        let marks = self.expectations.iter().map(Expectation::mark).chain(self.saga_marks.iter().cloned());
        self.routes.keys().cloned().chain(marks).collect()
    }

    /// The name from which idempotency keys are derived, which a rename does not change.
    pub(crate) fn key_name(&self) -> &str {
        self.original_name.get().map_or(&self.name, String::as_str)
    }

    /// Returns the retry policy for messages of this type.
    pub(crate) fn policy(&self, kind: Option<&str>) -> Policy {
        kind.and_then(|kind| self.routes.get(kind)).and_then(|entry| entry.policy).unwrap_or(self.settings.retry)
    }

    /// The retry limits, as settings for operators to inspect.
    pub(crate) fn retry_limits(&self) -> Vec<(String, i64)> {
        let limits = |kind: &String| RetryLimits::settings(&self.name, kind, &self.policy(Some(kind)));
        self.routes.keys().flat_map(limits).collect()
    }

    /// The key of the lane in which a failed message waits. With [`OnDeadLetter::Hold`] it is the message's whole key, except for a cancellation.
    pub(crate) fn lane_key(&self, envelope: &Envelope) -> String {
        let goes_on = self.policy(Some(&envelope.kind)).then == OnDeadLetter::GoOn;
        match saga::lane_key(envelope) {
            Some(key) if goes_on || saga::is_cancellation(envelope) => key,
            _ => envelope.key.clone(),
        }
    }

    /// Whether the service has effects.
    pub(crate) fn has_effects(&self) -> bool {
        self.routes.values().any(|entry| matches!(entry.handler, AnyHandler::Effect(_) | AnyHandler::Push(_)))
    }

    /// The longest deadline of any handler, capped at one day.
    pub(crate) fn longest(&self) -> Duration {
        let each = self.routes.values().map(|entry| entry.policy.unwrap_or(self.settings.retry).deadline);
        each.max().unwrap_or(self.settings.retry.deadline).min(Duration::from_secs(24 * 3600))
    }

    /// The same without the requests of a sidecar, which run in no transaction of its own.
    pub(crate) fn longest_transaction(&self) -> Duration {
        if self.application.is_some() { self.settings.retry.deadline } else { self.longest() }
    }

    /// The parts of the process whose failure is no outage of this service.
    pub(crate) fn unrelated_parts(&self) -> Vec<String> {
        self.parent.iter().flat_map(|sidecar| DELIVERY_PARTS.map(|part| format!("{} {part}", sidecar.name))).collect()
    }

    /// The `source` of its events.
    pub(crate) fn source(&self) -> &str {
        self.parent.as_ref().map_or(&self.name, |sidecar| &sidecar.name)
    }
}
