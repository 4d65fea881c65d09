//! A service: its database, its transport, and the handlers of its messages.

use crate::{
    Outbox, Retention,
    any_handler::{self, AnyHandler},
    saga::{
        self, CommandFn, CommandHandler, CoordinatorHandler, ExternalCommand, GIVEN_UP, HandleCommand, ReplyTo, Sagas,
        timer_type,
    },
};
use malote_core::{
    BatchHandler, Budget, Effect, Envelope, Event, EventType, Events, Expectation, FlowKey, Handler, Outcome, Record,
    ServiceStore, Store, Transport,
    inspect::RetryLimits,
    retry::{Backoff, Policy, Then},
    saga::{Answer, Command, CommandType},
    topology::{Contract, Contracts, Reaction, Route, ServiceFlow},
};
use std::{collections::HashMap, sync::Arc, time::Duration};

/// A service: its database, its transport, and the handlers of its messages.
///
/// Its name is also its consumer group and the `source` of its events, so it has to stay the same. Run it with a
/// [`Runtime`](crate::Runtime); any number of processes may run the same service.
pub struct Service<S: Store> {
    pub(crate) name: Arc<str>,
    pub(crate) store: S,
    pub(crate) transport: Arc<dyn Transport>,
    pub(crate) routes: HashMap<String, Entry<S>>,
    pub(crate) guard: Option<Guard>,
    pub(crate) settings: Settings,
    pub(crate) faults: Vec<String>,
    pub(crate) sagas: Option<Sagas<S>>,
    /// How the flows that it begins have to end.
    pub(crate) expectations: Vec<Expectation>,
    flow: ServiceFlow,
    pub(crate) contracts: Contracts,
}

/// Asked before anything is handled; see [`Service::guard`].
pub(crate) type Guard = Box<dyn Fn(&Envelope) -> Outcome + Send + Sync>;

/// What reacts to a type of event, and how it is tried again.
pub(crate) struct Entry<S: Store> {
    pub handler: AnyHandler<S>,
    pub policy: Option<Policy>,
    /// Where its saga is answered when one is given up.
    pub answers: Option<Box<ReplyTo>>,
}

/// How a service is run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Settings {
    /// How long a relay's lease lasts without being renewed.
    pub lease: Duration,
    /// Most records in one transaction of the consumer.
    pub batch: usize,
    /// Longest pause between two looks at an idle outbox.
    pub idle_poll: Duration,
    /// Waits while the store or the transport is away.
    pub backoff: Backoff,
    /// How a message that fails is tried again, unless its handler says otherwise.
    pub retry: Policy,
    /// How many second and later attempts all processes of the service may make together.
    pub budget: Budget,
    /// How long data is kept.
    pub retention: Retention,
    /// How many effects may be under way at once.
    pub effects: usize,
    /// Whether this process moves the outbox.
    pub relay: bool,
    /// Whether it does nothing else.
    pub only_relay: bool,
    /// How it does that.
    pub sending: crate::relay::RelaySettings,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            lease: Duration::from_secs(5),
            batch: 500,
            idle_poll: Duration::from_millis(2500),
            backoff: Backoff::default(),
            retry: Policy::default(),
            budget: Budget::default(),
            retention: Retention::default(),
            effects: 16,
            relay: true,
            only_relay: false,
            sending: crate::relay::RelaySettings::default(),
        }
    }
}

impl<S: Store> Service<S> {
    /// A service without handlers.
    pub fn new(name: &str, store: S, transport: Arc<dyn Transport>) -> Self {
        Self {
            name: name.into(),
            store,
            transport,
            routes: HashMap::new(),
            guard: None,
            settings: Settings::default(),
            faults: Vec::new(),
            sagas: None,
            expectations: Vec::new(),
            flow: ServiceFlow { name: name.into(), ..ServiceFlow::default() },
            contracts: Contracts::default(),
        }
    }

    /// Adds a [`Handler`]: `async fn(event, &mut Tx) -> Outcome<impl Events>`. Its signature says what the service
    /// consumes and emits.
    pub fn on<M: 'static, H: Handler<S, M>>(self, handler: H) -> Self {
        let policy = handler.policy();
        self.route::<H::Consumes, H::Emits>(Reaction::Handler, any_handler::handler(handler), policy)
    }

    /// Adds a handler that takes all events of a batch at once: `async fn(&[E], &mut Tx) -> Outcome<Vec<impl Events>>`.
    /// It is for work that the database does best in one statement; see [`BatchHandler`].
    pub fn on_batch<M: 'static, H: BatchHandler<S, M>>(self, handler: H) -> Self {
        let policy = handler.policy();
        self.route::<H::Consumes, H::Emits>(Reaction::Handler, any_handler::batch_handler(handler), policy)
    }

    /// Adds an [`Effect`], which calls an external service: `async fn(event, IdempotencyKey) -> Outcome<R>`; and the
    /// function that records its result: `async fn(R, &mut Tx) -> Outcome<impl Events>`.
    pub fn effect<M, E, R, O>(self, effect: E, record: R) -> Self
    where
        M: 'static,
        E: Effect<M>,
        R: Record<S, E::Yields, O>,
        O: Events,
    {
        let policy = effect.policy();
        self.route::<E::Consumes, O>(Reaction::Effect, any_handler::effect::<_, M, _, _, O>(effect, record), policy)
    }

    fn route<E: Event, O: Events>(mut self, by: Reaction, handler: AnyHandler<S>, policy: Option<Policy>) -> Self {
        let mut emits = Vec::new();
        O::types(&mut emits);
        O::contracts(&mut self.contracts);
        let mut contract = Contract::of::<E>();
        contract.always_followed = O::is_certain();
        self.contracts.declare(E::TYPE, contract);
        let route = Route { consumes: EventType::of::<E>(), by, emits };
        self.routed(route, Entry { handler, policy, answers: None })
    }

    fn routed(mut self, route: Route, entry: Entry<S>) -> Self {
        self.react_to(&route.consumes.name, entry);
        self.flow.routes.push(route);
        self
    }

    fn react_to(&mut self, kind: &str, entry: Entry<S>) {
        if self.routes.insert(kind.to_owned(), entry).is_some() {
            self.faults.push(format!("service {} has two handlers for {kind}: one must do", self.name));
        }
    }

    /// Declares an event that the service publishes through its [`outbox`](Self::outbox), and not from a handler.
    pub fn emits<E: Event>(mut self) -> Self {
        self.flow.emits.push(EventType::of::<E>());
        self.contracts.add::<E>();
        self
    }

    /// Declares an event that nobody is expected to consume.
    pub fn terminal<E: Event>(mut self) -> Self {
        self.flow.terminal.push(EventType::of::<E>());
        self
    }

    /// Declares that the service never has to refuse this event. `malote map` then does not advise to publish an
    /// event that says so.
    pub fn cannot_fail<E: Event>(mut self) -> Self {
        let mut contract = Contract::of::<E>();
        contract.cannot_fail = true;
        self.contracts.declare(E::TYPE, contract);
        self
    }

    /// Declares that event `B`, which this service publishes, has to lead to one of `E` with the same key within this time.
    /// Where it does not, `malote status`, the metrics and an alarm say so until it does. Nothing else happens: if
    /// the business has to react, schedule an event.
    ///
    /// The service has to handle or publish each of `E`. The first of them ends the flow, so name all of them in one
    /// call.
    ///
    /// ```no_run
    /// # use malote::{Event, Service, Store};
    /// # fn f<S: Store, OrderPlaced: Event, OrderShipped: Event, OrderCancelled: Event>(service: Service<S>) -> Service<S> {
    /// service.must_lead_to::<OrderPlaced, (OrderShipped, OrderCancelled)>(std::time::Duration::from_secs(3600))
    /// # }
    /// ```
    pub fn must_lead_to<B: Event, E: Events>(mut self, within: Duration) -> Self {
        let mut ends = Vec::new();
        E::types(&mut ends);
        let ends = ends.into_iter().map(|event| event.name).collect();
        if self.expectations.iter().any(|known| known.begins == B::TYPE) {
            let (name, begins) = (&self.name, B::TYPE);
            self.faults
                .push(format!("service {name} says twice what {begins} must lead to: name all of its ends in one"));
        }
        let expectation = Expectation { consumer: self.name.to_string(), begins: B::TYPE.into(), ends, within };
        self.store.expect(expectation.clone());
        self.expectations.push(expectation);
        self
    }

    /// What is wrong with its definition.
    pub(crate) fn mistakes(&self) -> Vec<String> {
        let notices =
            |kind: &String| self.routes.contains_key(kind) || self.flow.all_emitted().any(|event| event.name == *kind);
        let unnoticed = self.expectations.iter().flat_map(|of| of.ends.iter().map(move |end| (&of.begins, end)));
        let unnoticed = unnoticed.filter(|(_, end)| !notices(end)).map(|(begins, end)| {
            format!("service {} would not notice that {begins} has led to {end}: add a handler for {end}", self.name)
        });
        self.faults.iter().cloned().chain(unnoticed).collect()
    }

    /// The flows that end when it has handled this event.
    pub(crate) fn ended_by<'s>(&'s self, event: &'s Envelope) -> impl Iterator<Item = FlowKey> + 's {
        self.expectations.iter().filter_map(|each| each.ended_by(&event.kind, &event.key))
    }

    /// How long the relay's lease lasts without renewal, and so how long a killed relay is waited
    /// for (5 s by default; not under 500 ms).
    pub fn lease(mut self, lasts: Duration) -> Self {
        self.settings.lease = lasts.max(Duration::from_millis(500));
        self
    }

    /// Most records in one transaction (500 by default).
    pub fn batch(mut self, most: usize) -> Self {
        self.settings.batch = most.max(1);
        self
    }

    /// How many effects a process calls at once; 16 by default. Further ones wait, in order. As many retries of
    /// effects may run beside them, but 16 at most.
    pub fn effects_at_once(mut self, most: usize) -> Self {
        self.settings.effects = most.max(1);
        self
    }

    /// How a message that fails is tried again, and when it is given up; for handlers and effects without a policy of
    /// their own ([`retrying`](crate::retrying)).
    pub fn retry(mut self, policy: Policy) -> Self {
        self.settings.retry = policy;
        self
    }

    /// How many second and later attempts all processes of the service may make together (100 a second
    /// by default), so that an outage does not end in a storm.
    pub fn retry_budget(mut self, budget: Budget) -> Self {
        self.settings.budget = budget;
        self
    }

    /// How long data is kept.
    pub fn retention(mut self, retention: Retention) -> Self {
        self.settings.retention = retention;
        self
    }

    /// Calls `guard` before each handler and effect; when it fails, they have failed. For a switch that pauses a
    /// service, for example.
    pub fn guard(mut self, guard: impl Fn(&Envelope) -> Outcome + Send + Sync + 'static) -> Self {
        self.guard = Some(Box::new(guard));
        self
    }

    /// Waits while the store or the transport is away (50 ms to 10 s by default).
    pub fn backoff(mut self, backoff: Backoff) -> Self {
        self.settings.backoff = backoff;
        self
    }

    /// Does not publish the outbox: relays in other processes do.
    pub fn without_relay(mut self) -> Self {
        self.settings.relay = false;
        self
    }

    /// Only publishes the outbox, and leaves everything else to the service's own processes. Topics that are missing
    /// are created when something is to be sent to them.
    pub fn only_relay(mut self) -> Self {
        (self.settings.relay, self.settings.only_relay) = (true, true);
        // whoever writes rows in another language does not say so
        self.settings.idle_poll = Duration::from_millis(500);
        self
    }

    /// The service's part of the flow, from its handlers' types. [`Runtime::map`](crate::Runtime::map) leaves it for
    /// `malote map`.
    pub fn flow(&self) -> &ServiceFlow {
        &self.flow
    }

    /// What tells its release from others: the types that it reacts to, and the flows of which it notices the end.
    pub(crate) fn types(&self) -> Vec<String> {
        self.routes.keys().cloned().chain(self.expectations.iter().map(Expectation::mark)).collect()
    }

    /// How messages of this type are tried again.
    pub(crate) fn policy(&self, kind: Option<&str>) -> Policy {
        kind.and_then(|kind| self.routes.get(kind)).and_then(|entry| entry.policy).unwrap_or(self.settings.retry)
    }

    /// What people may know of how messages are tried again.
    pub(crate) fn retry_limits(&self) -> Vec<(String, i64)> {
        let of = |kind: &String| RetryLimits::settings(&self.name, kind, &self.policy(Some(kind)));
        self.routes.keys().flat_map(of).collect()
    }

    /// The key of the lane in which a message waits when it fails. One that holds its key holds all of it.
    pub(crate) fn lane_key(&self, envelope: &Envelope) -> String {
        let goes_on = self.policy(Some(&envelope.kind)).then == Then::GoOn;
        saga::lane_key(envelope).filter(|_| goes_on).unwrap_or_else(|| envelope.key.clone())
    }

    /// Whether it calls the outside.
    pub(crate) fn calls(&self) -> bool {
        self.routes.values().any(|entry| matches!(entry.handler, AnyHandler::Effect(_)))
    }

    /// The longest time that an attempt at anything may take. One without a limit is taken for dead after a day.
    pub(crate) fn longest(&self) -> Duration {
        let each = self.routes.values().map(|entry| entry.policy.unwrap_or(self.settings.retry).deadline);
        each.max().unwrap_or(self.settings.retry.deadline).min(Duration::from_secs(24 * 3600))
    }

    /// Begins transactions that publish events outside of a handler, such as in an HTTP request.
    pub fn outbox(&self) -> Outbox<S> {
        Outbox::new(&self.name, self.store.clone())
    }
}

/// Sagas: handling their commands, and coordinating them.
impl<S: ServiceStore> Service<S> {
    /// Adds the handler of a command: `async fn(command, &mut Tx) -> Outcome<Answer<Command>>`. A command that comes
    /// again gets the same answer, and the handler does not run again. One that comes after its compensation is not
    /// carried out. So a handler that undoes something has to accept that it was never done. To know the saga's
    /// operation, take [`Received`](malote_core::Received)`<Command>`.
    pub fn command<M, H>(self, handler: H) -> Self
    where
        M: 'static,
        H: Handler<S, M, Emits = Answer<<H as Handler<S, M>>::Consumes>>,
        H::Consumes: Command,
    {
        let policy = handler.policy();
        let handler: Box<dyn HandleCommand<S>> = Box::new(CommandFn(handler, std::marker::PhantomData::<fn(M)>));
        let handler = CommandHandler::new(&self.name, &self.store, handler);
        self.on_command::<H::Consumes>(Reaction::Handler, AnyHandler::Handler(Box::new(handler)), policy)
    }

    /// Adds a command that is carried out by calling an external service, and the function that records the result
    /// and answers: `async fn(result, &mut Tx) -> Outcome<Answer<Command>>`. The call's idempotency key is that of
    /// the saga's operation, however often the command comes.
    pub fn command_effect<M, E, R>(self, effect: E, record: R) -> Self
    where
        M: 'static,
        E: Effect<M>,
        E::Consumes: Command,
        R: Record<S, E::Yields, Answer<<E as Effect<M>>::Consumes>>,
    {
        let policy = effect.policy();
        let external = ExternalCommand::<S, M, E, R>::new(&self.name, &self.store, effect, record);
        self.on_command::<E::Consumes>(Reaction::Effect, AnyHandler::Effect(Box::new(external)), policy)
    }

    fn on_command<C: Command>(mut self, by: Reaction, handler: AnyHandler<S>, policy: Option<Policy>) -> Self {
        let types = CommandType::of::<C>();
        let emits = types.answers().cloned().collect();
        self.contracts.add_command::<C>();
        if types.refused.is_none() {
            self = self.cannot_fail::<C>();
        }
        let answers = Some(Box::new(ReplyTo::Asker(C::Done::topic().to_owned())));
        self.routed(Route { consumes: EventType::of::<C>(), by, emits }, Entry { handler, policy, answers })
    }

    /// Makes this service the coordinator of these sagas: it gets their answers and timers.
    pub fn sagas(mut self, sagas: Sagas<S>) -> Self {
        let coordinator = sagas.coordinator().clone();
        let mistakes = coordinator.check(&self.name);
        self.faults.extend(mistakes.iter().cloned());
        self.flow.mistakes.extend(mistakes);
        self.flow.sagas.extend(coordinator.outlines());
        if self.sagas.is_some() {
            self.faults.push(format!("service {} has sagas twice: define all of them in one", self.name));
        }
        let timers = timer_type(&self.name).topic;
        let entry = || {
            let handler = AnyHandler::Handler(Box::new(CoordinatorHandler(coordinator.clone())));
            Entry { handler, policy: None, answers: Some(Box::new(ReplyTo::Coordinator(timers.clone()))) }
        };
        self.react_to(GIVEN_UP, entry());
        self.flow.emits.extend(coordinator.emits());
        self.contracts.extend(coordinator.contracts());
        for route in coordinator.routes() {
            self = self.routed(route, entry());
        }
        self.sagas = Some(sagas);
        self
    }
}
