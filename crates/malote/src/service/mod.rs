//! The builder of a [`Service`]: its handlers, its declarations and its settings. It only describes; a runtime runs it.

mod convert;
mod formats;
mod limits;
mod positions;
pub(crate) mod relay;
mod sagas;
mod settings;

use crate::{
    context::{Registration, ServiceContext},
    handler::{
        application::Application,
        batch_effect,
        decoder::Decoder,
        erased::{self, AnyHandler},
    },
    outbox::Outbox,
    saga::ReplyTo,
};
use convert::PendingConversion;
use malote_core::{
    BatchHandler, BatchResultHandler, Effect, EffectResultHandler, Event, EventType, Events, Expectation, ForEach,
    Handler, Store, Transport,
    internal::pattern,
    retry::Policy,
    topology::{Contract, Reaction, Route, ServiceTopology},
};
use std::{sync::Arc, time::Duration};

/// A service: its database, its transport, and the handlers of its messages.
///
/// Its name is also its consumer group and the `source` of its events, so a change needs `malote consumer rename`. Run it with a
/// [`Runtime`](crate::Runtime); any number of processes may run the same service.
pub struct Service<S: Store> {
    pub(crate) context: ServiceContext<S>,
    /// Declared by [`Service::convert`], until their later version has a handler.
    conversions: Vec<PendingConversion>,
    decoder: Decoder,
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
            context: ServiceContext::new(name, store, transport),
            conversions: Vec::new(),
            decoder: Decoder::default(),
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
            self.context.register(&pattern::key(&consumes), entry);
            self.context.topology.routes.push(Route { consumes, by: Reaction::Handler, emits: Vec::new() });
        }
        self.context.application = Some(application);
        self
    }

    fn route<E: Event, O: Events>(mut self, by: Reaction, handler: AnyHandler<S>, policy: Option<Policy>) -> Self {
        let mut emits = Vec::new();
        O::types(&mut emits);
        O::contracts(&mut self.context.contracts);
        self.context.contracts.add_consumed::<E>();
        let mut contract = Contract::default();
        contract.always_followed = O::is_certain();
        self.context.contracts.declare(E::TYPE, contract);
        let route = Route { consumes: EventType::of::<E>(), by, emits };
        self.add_route(route, Registration { handler, policy, reply_to: None })
    }

    fn add_route(mut self, route: Route, entry: Registration<S>) -> Self {
        self.context.register(&route.consumes.name, entry);
        self.context.topology.routes.push(route);
        self.add_conversions()
    }

    /// Declares an event that the service publishes through its [`outbox`](Self::outbox), and not from a handler.
    pub fn emits<E: Event>(mut self) -> Self {
        self.context.topology.emits.push(EventType::of::<E>());
        self.context.contracts.add::<E>();
        self
    }

    /// Declares an event that no service is expected to consume.
    pub fn terminal<E: Event>(mut self) -> Self {
        self.context.topology.terminal.push(EventType::of::<E>());
        self
    }

    /// Declares that the service never refuses this event, so that `malote map` does not suggest a failure event for
    /// it.
    pub fn cannot_fail<E: Event>(mut self) -> Self {
        let mut contract = Contract::of::<E>();
        contract.cannot_fail = true;
        self.context.contracts.declare(E::TYPE, contract);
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
        if self.context.expectations.iter().any(|known| known.begins == B::TYPE) {
            let (name, begins) = (&self.context.name, B::TYPE);
            self.context
                .faults
                .push(format!("service {name} calls must_lead_to twice for {begins}; list all outcomes in one call"));
        }
        let expectation = Expectation { consumer: self.context.name.to_string(), begins: B::TYPE.into(), ends, within };
        self.context.store.expect(expectation.clone());
        self.context.expectations.push(expectation);
        self
    }

    /// Returns the errors in the service's definition.
    pub(crate) fn mistakes(&self) -> Vec<String> {
        let detects = |kind: &String| {
            self.context.routes.contains_key(kind)
                || self.context.topology.all_emitted().any(|event| event.name == *kind)
        };
        let unnoticed =
            self.context.expectations.iter().flat_map(|flow| flow.ends.iter().map(move |end| (&flow.begins, end)));
        let unnoticed = unnoticed.filter(|(_, end)| !self.context.is_declared && !detects(end)).map(|(begins, end)| {
            format!(
                "service {} cannot detect that {begins} has led to {end}; add a handler for {end}",
                self.context.name
            )
        });
        self.context
            .faults
            .iter()
            .cloned()
            .chain(unnoticed)
            .chain(self.unused_conversions())
            .chain(self.unused_limits())
            .chain(self.position_mistakes())
            .collect()
    }

    /// Returns what the service consumes and emits, derived from its handlers' types.
    /// [`Runtime::map`](crate::Runtime::map) exports it for `malote map`.
    pub fn topology(&self) -> &ServiceTopology {
        &self.context.topology
    }

    /// The former name of [`topology`](Self::topology).
    #[deprecated(note = "is called `topology`")]
    #[doc(hidden)]
    pub fn flow(&self) -> &ServiceTopology {
        self.topology()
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
        self.context.outbox()
    }
}
