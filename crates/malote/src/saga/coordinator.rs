//! One turn of a coordinator: what happens to an instance, in one transaction.
//!
//! ```text
//!   load ─▶ advance ─┬─ a local step: its handler, now; its answer is the next input ─┐
//!             ▲      ├─ commands, sealed for the outbox                               │
//!             │      ├─ timers set and taken back                                     │
//!             │      └─ entries of the history                                        │
//!             └───────────────────────────────────────────────────────────────────────┘
//!   … then save, if the revision is still the one that was loaded
//! ```

use super::{
    HandleCommand, Prefetch, UnitOfWork,
    incoming::{Recipient, read, saga_of},
    local::Locals,
    notice, seal,
    unit_of_work::save_sagas,
    versions::UnknownVersions,
};
use crate::{Outbox, any_handler::Handle};
use malote_core::{
    BoxFuture, Class, Envelope, EventType, Failure, Outcome, ServiceStore, Store, StoreError, Transaction,
    saga::{
        Decision, Entry, EntryKind, Input, Loaded, Machine, Outline, Reception, SagaChange, Send, Stored, Timer,
        Verdict, timer_id,
    },
    topology::{Contracts, Reaction, Route},
};
use std::{
    collections::{BTreeMap, HashMap, VecDeque},
    sync::Arc,
};
use uuid::Uuid;

/// The sagas of one service.
pub(crate) struct Coordinator<S: Store> {
    pub(super) service: Arc<str>,
    pub(super) outbox: Outbox<S>,
    pub(super) machines: BTreeMap<(String, u32), Box<dyn Machine>>,
    pub(super) locals: HashMap<String, Box<dyn HandleCommand<S>>>,
    pub(crate) faults: Vec<String>,
    /// The type of its timers, which is also their topic.
    timers: EventType,
    pub(super) unknown_versions: UnknownVersions,
}

/// What an input has led to. Only what local steps did is written so far.
pub(super) struct TurnOutput {
    pub verdict: Verdict,
    pub change: SagaChange,
    pub commands: Vec<Envelope>,
}

impl<S: ServiceStore> Coordinator<S> {
    pub(super) fn new(service: &str, store: S) -> Self {
        let (outbox, timers) = (Outbox::new(service, store), notice::timer_type(service));
        let (machines, locals, unknown_versions) = (BTreeMap::new(), HashMap::new(), UnknownVersions::default());
        Self { service: service.into(), outbox, machines, locals, faults: Vec::new(), timers, unknown_versions }
    }

    pub(super) fn define(&mut self, machine: Box<dyn Machine>) {
        if let Err(bad) = machine.check() {
            self.faults.push(bad.to_string());
        }
        let outline = machine.outline();
        let (name, version) = (outline.saga, outline.version);
        if self.machines.insert((name.clone(), version), machine).is_some() {
            self.faults.push(format!("version {version} of saga {name:?} is defined twice"));
        }
    }

    pub(super) fn local(&mut self, kind: &str, handler: Box<dyn HandleCommand<S>>) {
        if self.locals.insert(kind.to_owned(), handler).is_some() {
            self.faults.push(format!("two handlers for the local command {kind}: one must do"));
        }
    }

    pub(crate) fn outlines(&self) -> Vec<Outline> {
        self.machines.values().map(|machine| machine.outline()).collect()
    }

    /// What is known of the commands and answers that travel.
    pub(crate) fn contracts(&self) -> Contracts {
        let mut contracts = Contracts::default();
        self.machines.values().for_each(|machine| contracts.extend(machine.contracts()));
        contracts
    }

    /// What is wrong with the definitions, together.
    pub(crate) fn check(&self, service: &str) -> Vec<String> {
        let mut faults = self.faults.clone();
        if *self.service != *service {
            faults.push(format!("the sagas are those of {:?}, and the service is {service:?}", self.service));
        }
        for Outline { saga, steps, .. } in self.outlines() {
            let locals = steps.iter().flat_map(|step| {
                let own = step.deadline_ms.is_none().then_some(&step.asks.command.name);
                own.into_iter().chain(step.undone_by.iter().filter(|u| u.local).map(|u| &u.asks.command.name))
            });
            faults.extend(locals.filter(|kind| !self.locals.contains_key(*kind)).map(|kind| {
                format!("saga {saga:?} has a local step {kind}, and nothing does it: add .local(…) with its handler")
            }));
        }
        faults.sort_unstable();
        faults.dedup();
        faults
    }

    /// What the service reacts to because of its sagas; timers included.
    pub(crate) fn routes(&self) -> Vec<Route> {
        let mut routes: Vec<Route> = Vec::new();
        for route in self.machines.values().flat_map(|machine| machine.outline().routes()) {
            match routes.iter_mut().find(|known| known.consumes == route.consumes) {
                Some(known) => {
                    let new: Vec<_> = route.emits.into_iter().filter(|event| !known.emits.contains(event)).collect();
                    known.emits.extend(new);
                }
                None => routes.push(route),
            }
        }
        routes.push(Route { consumes: self.timers.clone(), by: Reaction::Saga, emits: Vec::new() });
        routes
    }

    /// What it says unasked by an event: the first commands, compensations after a silence, timers.
    pub(crate) fn emits(&self) -> Vec<EventType> {
        let mut emits = vec![self.timers.clone()];
        for step in self.machines.values().flat_map(|machine| machine.outline().steps) {
            let asks = step.deadline_ms.is_some().then_some(step.asks.command);
            emits.extend(
                asks.into_iter()
                    .chain(step.undone_by.into_iter().filter(|undo| !undo.local).map(|undo| undo.asks.command)),
            );
        }
        emits.sort_unstable();
        emits.dedup();
        emits
    }

    fn store(&self) -> &S {
        self.outbox.store()
    }

    /// What a failure means.
    pub(super) fn class(&self, failure: &Failure) -> Class {
        match failure {
            Failure::Error(error) => self.store().classify(&**error),
            Failure::Reject(_) => Class::Final,
            _ => Class::Transient,
        }
    }

    /// A failure as an error of the store that was used, with what was being attempted.
    pub(super) fn error(&self, doing: String, failure: Failure) -> StoreError {
        let class = self.class(&failure);
        let source = match failure {
            Failure::Error(error) => error,
            other => other.to_string().into(),
        };
        StoreError { doing, class, source }
    }

    pub(super) async fn start(&self, tx: &mut S::Tx, saga: &str, id: Uuid, state: String) -> Result<bool, StoreError> {
        let started = self.try_to_start(tx, saga, id, state).await;
        started.map_err(|failure| self.error(format!("starting saga {saga} {id}"), failure))
    }

    async fn try_to_start(&self, tx: &mut S::Tx, saga: &str, id: Uuid, state: String) -> Outcome<bool> {
        if let Some(fault) = self.faults.first() {
            return Err(Failure::reject(fault.clone()));
        }
        let machine = self.newest(saga).and_then(|version| self.machine(saga, version));
        let Some(machine) = machine else {
            return Err(Failure::reject(format!("{} has no definition of a saga {saga:?}", self.service)));
        };
        let instance = Box::new(machine.begin_stored(id, state)?);
        // first the row: of two who begin it at once, one waits here for the other
        if !self.store().insert_saga(tx, &instance, &[]).await? {
            return Ok(false);
        }
        let turn = self.carry_out(tx, machine, instance, Input::Started, Locals::Plain).await?;
        self.write(tx, turn).await?;
        Ok(true)
    }

    /// An answer, a timer or a notice has come for an instance.
    async fn receive(
        &self,
        tx: &mut S::Tx,
        unit: &mut UnitOfWork<'_, S>,
        to: Recipient,
        input: Input,
    ) -> Outcome<Vec<Envelope>> {
        let versions = self.versions(&to.definition);
        let loaded = unit.load(tx, to.saga).await.map_err(|error| to.unread(error))?;
        let instance = match (to.reception(&versions, &loaded), loaded) {
            (Reception::NotMine, _) => return Ok(Vec::new()),
            (Reception::Ended, _) => {
                tracing::debug!(service = %self.service, saga = %to.saga, "too late: the saga has ended and was removed");
                return Ok(Vec::new());
            }
            (Reception::Lacking | Reception::Advance, Loaded::Present(instance)) => instance,
            (Reception::Lacking, _) => return Err(to.lacking()),
            // it has been waited for as long as it may
            (Reception::Early | Reception::Advance, _) if to.given_up.is_some() => return Ok(Vec::new()),
            (Reception::Early | Reception::Advance, _) => return Err(to.early()),
        };
        let Some(machine) = self.code_for(&instance) else {
            // nothing happens any more to one that has ended: nobody needs the code for that
            if instance.status.is_final() {
                return Ok(Vec::new());
            }
            let (name, version) = (&to.definition, to.version);
            tracing::warn!(service = %self.service, saga = %to.saga, "left alone: no code for version {version} of {name}");
            return Err(to.lacking());
        };
        if let Input::Deadline(timer) = &input {
            self.answers_first(tx, machine, &instance, (&to, &**timer)).await?;
        }
        let locals = to.given_up.as_deref().map_or(Locals::Apart, Locals::GivenUp);
        let turn = self.carry_out(tx, machine, instance, input, locals).await?;
        unit.save_at_flush(turn.change);
        Ok(turn.commands)
    }

    /// Advances the saga and runs its local steps, until it waits or ends. A denied input changes nothing.
    pub(super) async fn carry_out(
        &self,
        tx: &mut S::Tx,
        machine: &dyn Machine,
        instance: Box<Stored>,
        input: Input,
        locals: Locals<'_>,
    ) -> Outcome<TurnOutput> {
        let mut change = SagaChange::of(instance, tx.sealer().cause.trace.clone());
        let (mut commands, mut inputs, mut verdict) = (Vec::new(), VecDeque::from([input]), None);
        while let Some(input) = inputs.pop_front() {
            let decision = machine.advance_stored(&mut change.instance, input)?;
            let Decision { sends, timers, mut log, verdict: this, ended } = decision;
            for timer in timers {
                self.set(tx, &mut change, timer)?;
            }
            for send in sends {
                match send.local {
                    true => inputs.push_back(self.run_local(tx, send, locals).await?),
                    false => commands.push(asked(tx, send, &mut log)?),
                }
            }
            change.log.extend(log);
            if let Some(status) = ended {
                tracing::debug!(service = %self.service, saga = %change.instance.id, "{}", status.as_str());
            }
            verdict.get_or_insert(this);
        }
        Ok(TurnOutput { verdict: verdict.unwrap_or(Verdict::Acted), change, commands })
    }

    fn set(&self, tx: &mut S::Tx, change: &mut SagaChange, timer: Timer) -> Outcome {
        let instance = &change.instance;
        match timer {
            Timer::Cancel { name } => change.cancel(timer_id(instance.id, &name)),
            Timer::Set { name, after } => {
                let version = (&*instance.definition, instance.version);
                let (message, attributes) = notice::timer(&self.timers, version, instance.id, &name);
                let sealed = seal(tx, message, attributes)?;
                change.scheduled.push((after, Envelope { id: timer_id(instance.id, &name), ..sealed }));
            }
        }
        Ok(())
    }

    /// Writes a turn that no message has caused, and that therefore has no unit of work.
    pub(super) async fn write(&self, tx: &mut S::Tx, turn: TurnOutput) -> Result<(), StoreError> {
        save_sagas(self.store(), tx, &[turn.change]).await?;
        tx.append(turn.commands).await
    }
}

/// Seals a command, and writes its envelope into the history.
fn asked<T: Transaction>(tx: &mut T, send: Send, log: &mut [Entry]) -> Outcome<Envelope> {
    let operation = send.address.operation.clone();
    let envelope = seal(tx, send.message, send.address.headers())?;
    let intent = |entry: &&mut Entry| {
        entry.what == EntryKind::Asked
            && entry.envelope.is_none()
            && entry.operation(operation.saga).is_some_and(|of| of == operation)
    };
    if let Some(entry) = log.iter_mut().find(intent) {
        entry.envelope = Some(envelope.id);
    }
    Ok(envelope)
}

/// Hands answers, timers and notices to the coordinator.
pub(crate) struct CoordinatorHandler<S: Store>(pub(crate) Arc<Coordinator<S>>);

impl<S: ServiceStore> Handle<S> for CoordinatorHandler<S> {
    fn prefetch(&self, envelope: &Envelope, rows: &mut Prefetch) {
        rows.sagas.extend(saga_of(envelope));
    }

    fn handle<'t>(
        &'t self,
        envelope: &Envelope,
        tx: &'t mut S::Tx,
        unit: &'t mut UnitOfWork<'_, S>,
    ) -> BoxFuture<'t, Outcome<Vec<Envelope>>> {
        let read = read(&self.0.timers, envelope);
        Box::pin(async move {
            match read? {
                Some((to, input)) => self.0.receive(tx, unit, to, input).await,
                // an event of this type that no saga asked for
                None => Ok(Vec::new()),
            }
        })
    }
}
