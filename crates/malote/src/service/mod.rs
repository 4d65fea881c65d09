//! The builder of a [`Service`]: its handlers, its declarations and its settings. It only describes; a runtime runs it.

mod convert;
mod formats;
mod limits;
mod positions;
pub(crate) mod relay;
mod sagas;
mod settings;

pub use limits::HandlerLimits;
pub(crate) use settings::Settings;

use crate::{
    Outbox,
    handler::{
        batch_effect,
        decoder::Decoder,
        erased::{self, AnyHandler},
    },
    saga::{self, ReplyTo, Sagas},
    sidecar::Application,
    tasks::{coordinator::LoadDocuments, routing::TrafficMeter},
    time::work_poll::WorkPoll,
};
use convert::PendingConversion;
use malote_core::{
    BatchHandler, BatchResultHandler, Effect, EffectResultHandler, Envelope, Event, EventType, Events, Expectation,
    FlowKey, ForEach, Handler, Outcome, Store, Transport,
    inspect::RetryLimits,
    internal::{
        pattern,
        routing::{Drift, Routing},
    },
    retry::{OnDeadLetter, Policy},
    topology::{Contract, Contracts, Reaction, Route, ServiceTopology},
};
use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
    time::Duration,
};

/// A service: its database, its transport, and the handlers of its messages.
///
/// Its name is also its consumer group and the `source` of its events, so a change needs `malote consumer rename`. Run it with a
/// [`Runtime`](crate::Runtime); any number of processes may run the same service.
pub struct Service<S: Store> {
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
    /// As they are set in this process. The consumer uses the stored ones.
    pub(crate) unreadable_topics: crate::consumer::UnreadableTopics,
    pub(crate) formats: malote_core::internal::formats::Formats,
    formats_stored: tokio::sync::OnceCell<()>,
    pub(crate) positions: positions::PositionSettings,
    pub(crate) guard: Option<GuardFn>,
    pub(crate) settings: Settings,
    pub(crate) faults: Vec<String>,
    pub(crate) sagas: Option<Sagas<S>>,
    /// Set if the service is a sidecar.
    pub(crate) application: Option<Arc<dyn Application<S>>>,
    /// Declared by [`Service::must_lead_to`].
    pub(crate) expectations: Vec<Expectation>,
    /// Declared by [`Service::convert`], until their later version has a handler.
    conversions: Vec<PendingConversion>,
    decoder: Decoder,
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
    /// The sidecar whose coordinator this is.
    pub(crate) parent: Option<Arc<Service<S>>>,
    /// The observer's latest poll.
    pub(crate) routing: tokio::sync::watch::Sender<Routing>,
}

/// Runs before every handler and effect; see [`Service::guard`].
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

impl<S: Store> Service<S> {
    /// Creates a service without handlers.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{postgres::{Postgres, Tx}, prelude::*};
    /// # fn build(store: Postgres, kafka: impl malote::Transport + 'static) {
    /// let ledger = Service::new("ledger", store, std::sync::Arc::new(kafka));
    /// let runtime = Runtime::new().with(ledger);
    /// # }
    /// # }
    /// ```
    pub fn new(name: &str, store: S, transport: Arc<dyn Transport>) -> Self {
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
            conversions: Vec::new(),
            decoder: Decoder::default(),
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
            parent: None,
            routing: Default::default(),
        }
    }

    /// Adds a [`Handler`]: `async fn(event, &mut Tx) -> Outcome<impl Events>`. Its signature says what the service
    /// consumes and emits.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{event, postgres::{Postgres, Tx}, prelude::*};
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct Deposited { account: i64, cents: i64 }
    /// # event!(Deposited = "deposited.v1"; key = |event| event.account);
    /// async fn credit(event: Deposited, tx: &mut Tx) -> Outcome {
    ///     sqlx::query("UPDATE accounts SET balance = balance + $1 WHERE id = $2")
    ///         .bind(event.cents).bind(event.account).execute(&mut *tx).await?;
    ///     Ok(())
    /// }
    ///
    /// # fn add(service: Service<Postgres>) {
    /// let service = service.on(credit);
    /// # }
    /// # }
    /// ```
    pub fn on<M: 'static, H: Handler<S, M>>(self, handler: H) -> Self {
        let policy = handler.policy();
        let handler = erased::handler(handler, self.decoder.clone());
        self.route::<H::Consumes, H::Emits>(Reaction::Handler, handler, policy)
    }

    /// Adds a handler that takes all events of a batch at once: `async fn(&[E], &mut Tx) -> Outcome<Vec<impl Events>>`.
    /// Use it for work that one statement can do for many events; see [`BatchHandler`].
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{event, postgres::{Postgres, Tx}, prelude::*};
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct Deposited { account: i64, cents: i64 }
    /// # event!(Deposited = "deposited.v1"; key = |event| event.account);
    /// async fn record(events: &[Deposited], tx: &mut Tx) -> Outcome {
    ///     let (accounts, cents): (Vec<_>, Vec<_>) = events.iter().map(|event| (event.account, event.cents)).unzip();
    ///     sqlx::query("INSERT INTO entries (account, cents) SELECT * FROM unnest($1, $2)")
    ///         .bind(accounts).bind(cents).execute(&mut *tx).await?;
    ///     Ok(())
    /// }
    ///
    /// # fn add(service: Service<Postgres>) {
    /// let service = service.on_batch(record);
    /// # }
    /// # }
    /// ```
    pub fn on_batch<M: 'static, H: BatchHandler<S, M>>(self, handler: H) -> Self {
        let policy = handler.policy();
        let handler = erased::batch_handler(handler, self.decoder.clone());
        self.route::<H::Consumes, H::Emits>(Reaction::Handler, handler, policy)
    }

    /// Adds an [`Effect`], which calls an external service: `async fn(event, IdempotencyKey) -> Outcome<R>`; and the
    /// function that records its result: `async fn(R, &mut Tx) -> Outcome<impl Events>`.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{event, postgres::{Postgres, Tx}, prelude::*};
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct SignedUp { email: String }
    /// # event!(SignedUp = "signed-up.v1"; key = |event| event.email);
    /// # async fn send_mail(_: &str, _: IdempotencyKey) -> Outcome { Ok(()) }
    /// async fn welcome(event: SignedUp, key: IdempotencyKey) -> Outcome<String> {
    ///     send_mail(&event.email, key).await?; // no transaction is open; every attempt has the same key
    ///     Ok(event.email)
    /// }
    ///
    /// async fn record(email: String, tx: &mut Tx) -> Outcome {
    ///     sqlx::query("INSERT INTO welcomed (email) VALUES ($1)").bind(email).execute(&mut *tx).await?;
    ///     Ok(())
    /// }
    ///
    /// # fn add(service: Service<Postgres>) {
    /// let service = service.effect(welcome, record);
    /// # }
    /// # }
    /// ```
    pub fn effect<M, E, R, O>(self, effect: E, record: R) -> Self
    where
        M: 'static,
        E: Effect<M>,
        R: EffectResultHandler<S, E::Yields, O>,
        O: Events,
    {
        let policy = effect.policy();
        let handler = erased::effect::<_, M, _, _, O>(effect, record, self.decoder.clone());
        self.route::<E::Consumes, O>(Reaction::Effect, handler, policy)
    }

    /// Adds an [`Effect`] whose results are recorded in batches: `async fn(&[R], &mut Tx) -> Outcome<Vec<impl Events>>`.
    ///
    /// A batch holds the results of calls that ended at about the same time, at most half of
    /// [`effects_at_once`](Self::effects_at_once). If it fails, each result is recorded alone, and only the call of one that fails again is repeated.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{IdempotencyKey, Outcome, Service, postgres::{Postgres, Tx}};
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct SignedUp { email: String }
    /// # malote::event!(SignedUp = "signed-up.v1"; key = |event| event.email);
    /// async fn welcome(event: SignedUp, key: IdempotencyKey) -> Outcome<String> {
    ///     // send the mail, with `key`
    ///     Ok(event.email)
    /// }
    ///
    /// async fn record(emails: &[String], tx: &mut Tx) -> Outcome {
    ///     sqlx::query("INSERT INTO welcomed SELECT unnest($1)").bind(emails).execute(&mut *tx).await?;
    ///     Ok(())
    /// }
    ///
    /// fn add(service: Service<Postgres>) -> Service<Postgres> {
    ///     service.effect_batch(welcome, record).effects_at_once(128)
    /// }
    /// # }
    /// ```
    pub fn effect_batch<M, E, R, O>(self, effect: E, record: R) -> Self
    where
        M: 'static,
        E: Effect<M>,
        R: BatchResultHandler<S, E::Yields, O>,
        O: ForEach,
    {
        let policy = effect.policy();
        let handler = batch_effect::new::<_, M, _, _, O>(effect, record, self.decoder.clone());
        self.route::<E::Consumes, O::One>(Reaction::Effect, handler, policy)
    }

    /// Routes these events and commands to a sidecar's application.
    #[cfg_attr(not(feature = "postgres"), allow(dead_code))]
    pub(crate) fn push_to(
        mut self,
        application: Arc<dyn Application<S>>,
        events: Vec<EventType>,
        commands: Vec<EventType>,
    ) -> Self {
        let commands = commands.into_iter().map(|command| (command, Some(Box::new(ReplyTo::Source))));
        for (consumes, reply_to) in events.into_iter().map(|event| (event, None)).chain(commands) {
            let entry = Registration { handler: AnyHandler::Push(application.clone()), policy: None, reply_to };
            self.register(&pattern::key(&consumes), entry);
            self.topology.routes.push(Route { consumes, by: Reaction::Handler, emits: Vec::new() });
        }
        Self { application: Some(application), ..self }
    }

    fn route<E: Event, O: Events>(mut self, by: Reaction, handler: AnyHandler<S>, policy: Option<Policy>) -> Self {
        let mut emits = Vec::new();
        O::types(&mut emits);
        O::contracts(&mut self.contracts);
        self.contracts.add_consumed::<E>();
        let mut contract = Contract::default();
        contract.always_followed = O::is_certain();
        self.contracts.declare(E::TYPE, contract);
        let route = Route { consumes: EventType::of::<E>(), by, emits };
        self.add_route(route, Registration { handler, policy, reply_to: None })
    }

    fn add_route(mut self, route: Route, entry: Registration<S>) -> Self {
        self.register(&route.consumes.name, entry);
        self.topology.routes.push(route);
        self.add_conversions()
    }

    fn register(&mut self, kind: &str, entry: Registration<S>) {
        if self.routes.insert(kind.to_owned(), entry).is_some() {
            self.faults.push(format!("service {} has two handlers for {kind}; remove one", self.name));
        }
    }

    /// Declares an event that the service publishes through its [`outbox`](Self::outbox), and not from a handler.
    pub fn emits<E: Event>(mut self) -> Self {
        self.topology.emits.push(EventType::of::<E>());
        self.contracts.add::<E>();
        self
    }

    /// Declares an event that no service is expected to consume.
    pub fn terminal<E: Event>(mut self) -> Self {
        self.topology.terminal.push(EventType::of::<E>());
        self
    }

    /// Declares that the service never refuses this event, so that `malote map` does not suggest a failure event for
    /// it.
    pub fn cannot_fail<E: Event>(mut self) -> Self {
        let mut contract = Contract::of::<E>();
        contract.cannot_fail = true;
        self.contracts.declare(E::TYPE, contract);
        self
    }

    /// Declares that event `B`, which this service publishes, must be followed within this time by one of `E` with the
    /// same key.
    ///
    /// `malote status`, the metrics and an alarm report an overdue flow until it ends. Nothing else happens: if the
    /// business has to react, schedule an event.
    ///
    /// The service has to handle or publish each of `E`. The first of them ends the flow, so name all of them in one
    /// call.
    ///
    /// ```no_run
    /// # use malote::{Event, Service, Store};
    /// # use std::time::Duration;
    /// # fn f<S: Store, OrderPlaced: Event, OrderShipped: Event, OrderCancelled: Event>(service: Service<S>) -> Service<S> {
    /// service.must_lead_to::<OrderPlaced, (OrderShipped, OrderCancelled)>(Duration::from_secs(3600))
    /// # }
    /// ```
    pub fn must_lead_to<B: Event, E: Events>(mut self, within: Duration) -> Self {
        let mut ends = Vec::new();
        E::types(&mut ends);
        let ends = ends.into_iter().map(|event| event.name).collect();
        if self.expectations.iter().any(|known| known.begins == B::TYPE) {
            let (name, begins) = (&self.name, B::TYPE);
            self.faults
                .push(format!("service {name} calls must_lead_to twice for {begins}; list all outcomes in one call"));
        }
        let expectation = Expectation { consumer: self.name.to_string(), begins: B::TYPE.into(), ends, within };
        self.store.expect(expectation.clone());
        self.expectations.push(expectation);
        self
    }

    /// Returns the errors in the service's definition.
    pub(crate) fn mistakes(&self) -> Vec<String> {
        let detects = |kind: &String| {
            self.routes.contains_key(kind) || self.topology.all_emitted().any(|event| event.name == *kind)
        };
        let unnoticed = self.expectations.iter().flat_map(|flow| flow.ends.iter().map(move |end| (&flow.begins, end)));
        let unnoticed = unnoticed.filter(|(_, end)| !self.is_declared && !detects(end)).map(|(begins, end)| {
            format!("service {} cannot detect that {begins} has led to {end}; add a handler for {end}", self.name)
        });
        self.faults
            .iter()
            .cloned()
            .chain(unnoticed)
            .chain(self.unused_conversions())
            .chain(self.unused_limits())
            .chain(self.position_mistakes())
            .collect()
    }

    /// Returns the flows that handling this event ends.
    pub(crate) fn ended_by<'s>(&'s self, event: &'s Envelope) -> impl Iterator<Item = FlowKey> + 's {
        let versions = || self.contracts.versions_from(&event.kind);
        self.expectations.iter().filter_map(move |each| versions().find_map(|kind| each.ended_by(kind, &event.key)))
    }

    /// Returns what the service consumes and emits, derived from its handlers' types.
    /// [`Runtime::map`](crate::Runtime::map) exports it for `malote map`.
    pub fn topology(&self) -> &ServiceTopology {
        &self.topology
    }

    /// The former name of [`topology`](Self::topology).
    #[deprecated(note = "is called `topology`")]
    #[doc(hidden)]
    pub fn flow(&self) -> &ServiceTopology {
        self.topology()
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
        saga::lane_key(envelope)
            .filter(|_| goes_on || saga::is_cancellation(envelope))
            .unwrap_or_else(|| envelope.key.clone())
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

    /// Returns an [`Outbox`] for publishing outside of a handler, such as in an HTTP request.
    ///
    /// ```no_run
    /// # #[cfg(feature = "postgres")] mod example {
    /// # use malote::{event, postgres::{Postgres, Tx}, prelude::*};
    /// # #[derive(serde::Serialize, serde::Deserialize)] struct Deposited { account: i64, cents: i64 }
    /// # event!(Deposited = "deposited.v1"; key = |event| event.account);
    /// # async fn deposit(service: Service<Postgres>) -> Outcome {
    /// let outbox = service.outbox(); // take it before the runtime takes the service
    ///
    /// let mut tx = outbox.begin().await?;
    /// tx.publish(Deposited { account: 7, cents: 500 }).await?;
    /// tx.commit().await?;
    /// # Ok(()) }
    /// # }
    /// ```
    pub fn outbox(&self) -> Outbox<S> {
        Outbox::new(self.source(), self.store.clone())
    }
}
