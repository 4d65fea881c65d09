//! The coordinator: applies an input to a saga instance and writes the result, in one transaction. That is a *turn*.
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
    cancellation::Overtaken,
    cancellation_scan::ScanState,
    decisions,
    divergence::Recheck,
    early_timer, history,
    incoming::{read, saga_of},
    local::LocalMode,
    notice,
    proofs::CachedKey,
    seal,
    strays::StrayReplies,
    timers::spare_id,
    unit_of_work::save_sagas,
    versions::UnknownVersions,
};
use crate::{Outbox, any_handler::Handle};
use malote_core::{
    BoxFuture, Class, Envelope, EventType, Failure, Outcome, ServiceStore, Store, StoreError, Transaction,
    internal::saga_origins::{Origin, Provenance},
    saga::{
        Decision, Disposition, Entry, EntryKind, ErasedSaga, INSTANCE, IgnoredReason, Input, Loaded, Outline,
        SagaAction, SagaChange, Send, Stored, Verdict, timer_id,
    },
    topology::{Contracts, Reaction, Route},
};
use std::{
    collections::{BTreeMap, BTreeSet, HashMap, VecDeque},
    sync::Arc,
};

/// The sagas of one service.
pub(crate) struct Coordinator<S: Store> {
    pub(super) service: Arc<str>,
    /// The owner of its lanes.
    pub(super) consumer: Arc<str>,
    pub(super) outbox: Outbox<S>,
    pub(super) machines: BTreeMap<(String, u32), Box<dyn ErasedSaga>>,
    /// Those of `machines` that are defined by documents.
    pub(super) documents: BTreeSet<(String, u32)>,
    pub(super) locals: HashMap<String, Box<dyn HandleCommand<S>>>,
    pub(crate) faults: Vec<String>,
    /// The type of its timers, which is also their topic.
    pub(super) timers: EventType,
    pub(super) unknown_versions: UnknownVersions,
    pub(super) scan: ScanState,
    pub(super) key: CachedKey,
    strays: StrayReplies,
}

/// The result of a turn. So far only the writes of local steps are in the store.
pub(super) struct TurnOutput {
    pub verdict: Verdict,
    pub change: SagaChange,
    /// The commands, the end event, and the record of a decision.
    pub commands: Vec<Envelope>,
}

impl TurnOutput {
    /// Why the input is a signal that the saga's version can never use.
    fn unusable_signal(&self) -> Option<&str> {
        let is_unusable =
            matches!(self.verdict, Verdict::Ignored(IgnoredReason::InvalidSignal | IgnoredReason::UnknownSignal));
        self.change.log.first().filter(|_| is_unusable)?.reason.as_deref()
    }
}

impl<S: ServiceStore> Coordinator<S> {
    pub(super) fn new(service: &str, store: S) -> Self {
        let (outbox, timers) = (Outbox::new(service, store), notice::timer_type(service));
        let (machines, locals, unknown_versions) = (BTreeMap::new(), HashMap::new(), UnknownVersions::default());
        Self {
            service: service.into(),
            consumer: service.into(),
            outbox,
            machines,
            documents: BTreeSet::new(),
            locals,
            faults: Vec::new(),
            timers,
            unknown_versions,
            scan: ScanState::default(),
            key: CachedKey::default(),
            strays: StrayReplies::default(),
        }
    }

    pub(super) fn define(&mut self, machine: Box<dyn ErasedSaga>) {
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
            self.faults.push(format!("two handlers for the local command {kind}; remove one"));
        }
    }

    pub(crate) fn outlines(&self) -> Vec<Outline> {
        self.machines.values().map(|machine| machine.outline()).collect()
    }

    /// The contracts of the non-local commands and their answers.
    pub(crate) fn contracts(&self) -> Contracts {
        let mut contracts = Contracts::default();
        self.machines.values().for_each(|machine| contracts.extend(machine.contracts()));
        contracts
    }

    /// Returns the errors in all definitions.
    pub(crate) fn check(&self, service: &str) -> Vec<String> {
        let mut faults = self.faults.clone();
        if *self.service != *service {
            faults.push(format!("the sagas belong to {:?}, but the service is {service:?}", self.service));
        }
        for Outline { saga, steps, .. } in self.outlines() {
            let locals = steps.iter().flat_map(|step| {
                let own = step.deadline_ms.is_none().then_some(&step.asks.command.name);
                own.into_iter().chain(step.undone_by.iter().filter(|u| u.local).map(|u| &u.asks.command.name))
            });
            faults.extend(
                locals.filter(|kind| !self.locals.contains_key(*kind)).map(|kind| {
                    format!("saga {saga:?} has no handler for its local step {kind}; add one with .local(…)")
                }),
            );
        }
        faults.sort_unstable();
        faults.dedup();
        faults
    }

    /// What the service reacts to because of its sagas; timers included.
    pub(crate) fn routes(&self) -> Vec<Route> {
        let mut routes: Vec<Route> = Vec::new();
        for route in self.machines.values().flat_map(|machine| machine.routes()) {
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

    /// The types that it may emit without consuming an answer: commands, compensations after a timeout, end events
    /// and timers.
    pub(crate) fn emits(&self) -> Vec<EventType> {
        let mut emits = vec![self.timers.clone()];
        for step in self.machines.values().flat_map(|machine| machine.outline().steps) {
            emits.extend(step.is_remote().then_some(step.asks.command));
            emits.extend(step.undone_by.into_iter().filter(|undo| !undo.local).map(|undo| undo.asks.command));
        }
        emits.extend(self.machines.values().flat_map(|machine| machine.end_events()));
        emits.sort_unstable();
        emits.dedup();
        emits
    }

    pub(super) fn store(&self) -> &S {
        self.outbox.store()
    }

    pub(super) fn class(&self, failure: &Failure) -> Class {
        match failure {
            Failure::Error(error) => self.store().classify(&**error),
            Failure::Reject(_) => Class::Final,
            _ => Class::Transient,
        }
    }

    /// Converts a failure to a store error, with what was being attempted.
    pub(super) fn error(&self, doing: String, failure: Failure) -> StoreError {
        let class = self.class(&failure);
        let source = match failure {
            Failure::Error(error) => error,
            other => other.to_string().into(),
        };
        StoreError { doing, class, source }
    }

    /// Applies a message to its instance. Returns the messages to publish.
    async fn receive(
        &self,
        tx: &mut S::Tx,
        unit: &mut UnitOfWork<'_, S>,
        envelope: &Envelope,
    ) -> Outcome<Vec<Envelope>> {
        let Some((mut to, input)) = read(&self.timers, envelope)? else {
            self.strays.report(&self.service, envelope);
            return Ok(Vec::new());
        };
        if !self.is_proven(tx, envelope).await? {
            if !unit.is_redriven {
                return Err(to.unproven());
            }
            to.sender.iter_mut().flat_map(|sender| &mut sender.actor).for_each(|actor| *actor += " (unproven)");
        }
        let versions = self.versions(&to.definition);
        let loaded = unit.load(tx, to.saga).await.map_err(|error| to.unreadable(error))?;
        if let Some(name) = decisions::record(&input) {
            return Box::pin(self.check_decision(tx, loaded, (&to, envelope, name))).await.map(|()| Vec::new());
        }
        let instance = match (to.disposition(&versions, &loaded), loaded) {
            (Disposition::NotMine, _) => {
                tracing::debug!(service = %self.service, saga = %to.saga, "skipped a reply for another coordinator");
                return Ok(Vec::new());
            }
            (Disposition::Ended, Loaded::Tombstone(_)) if to.sender.is_some() => {
                tracing::warn!(service = %self.service, saga = %to.saga, "skipped a signal or cancellation: the saga has ended and was removed");
                return Ok(Vec::new());
            }
            (Disposition::Ended, _) => {
                tracing::debug!(service = %self.service, saga = %to.saga, "too late: the saga has ended and was removed");
                return Ok(Vec::new());
            }
            (Disposition::Lacking | Disposition::Advance, Loaded::Present(instance)) => instance,
            (Disposition::Lacking, _) => return Err(to.lacking()),
            // its last delivery, and the instance still does not exist
            (Disposition::Early | Disposition::Advance, _) if to.given_up.is_some() => return Ok(Vec::new()),
            (Disposition::Early | Disposition::Advance, _) => return Err(to.early()),
        };
        let checked = Box::pin(self.check_origin((tx, unit), instance, (&to, envelope, &input))).await?;
        let Some(mut instance) = checked else { return Ok(Vec::new()) };
        if let Some(sender @ history::Sender { denied: Some(why), .. }) = &to.sender {
            unit.save_at_flush(history::denied(SagaChange::of(instance, None), sender, why));
            return Ok(Vec::new());
        }
        let Some(machine) = self.code_for(&instance) else {
            // a finished saga needs no code
            if instance.status.is_final() {
                if let Some(sender) = &to.sender {
                    unit.save_at_flush(history::too_late(SagaChange::of(instance, None), sender));
                }
                return Ok(Vec::new());
            }
            let (name, version) = (&to.definition, to.version);
            tracing::warn!(service = %self.service, saga = %to.saga, "not advanced: no code for version {version} of {name}");
            return Err(to.lacking());
        };
        if self.turns_back_early(tx, machine, &instance, (&to, &input))? {
            return Box::pin(self.await_catch_up(tx, &instance, (&to, &input))).await.map(|()| Vec::new());
        }
        let input = self.cancel_if_called_off(tx, machine, &instance, input)?;
        match &input {
            _ if to.sender.is_some() => {}
            Input::Deadline(timer) if early_timer::is_early(&instance, timer) => {
                Box::pin(self.postpone(tx, &instance, (&to, envelope, &**timer))).await?;
                return Ok(Vec::new());
            }
            Input::Deadline(timer) => match Recheck::of_timer(timer) {
                Some(_) if to.given_up.is_some() => return Ok(Vec::new()),
                Some(recheck) => return self.recheck(tx, &instance, recheck).await.map(|()| Vec::new()),
                None => self.defer_behind_parked_answer(tx, machine, &instance, (&to, &**timer)).await?,
            },
            Input::Reply(reply) if to.given_up.is_none() => {
                self.check_reply(tx, machine, &instance, (reply, envelope)).await?
            }
            _ => {}
        }
        let locals = to.given_up.as_deref().map_or(LocalMode::Isolated, LocalMode::GivenUp);
        let mut commands = Vec::new();
        while let Some(lost) = self.overtaken_input(tx, machine, &instance, &input) {
            let mut turn = Box::pin(self.run_turn(tx, machine, instance, lost.clone(), locals)).await?;
            match &lost {
                Input::Deadline(timer) => turn.change.cancel(timer_id(to.saga, timer)),
                _ => Box::pin(self.report_abandonment(tx, to.saga)).await?,
            }
            commands.extend(turn.commands);
            unit.save_at_flush(turn.change);
            let Loaded::Present(advanced) = unit.load(tx, to.saga).await? else { return Ok(commands) };
            instance = advanced;
        }
        let overtaken = self.overtaken_cancellation((tx, unit.begun), machine, &instance, &input).await?;
        match overtaken {
            // a last delivery must not fail
            Some(Overtaken::Unknown) if to.given_up.is_none() => return Err(to.scan_pending()),
            Some(Overtaken::Unproven) => return Err(to.cancellation_unproven()),
            _ => {}
        }
        if let Some(Overtaken::Stored(cancellation)) = overtaken {
            let turn = Box::pin(self.run_turn(tx, machine, instance, cancellation, locals)).await?;
            commands.extend(turn.commands);
            unit.save_at_flush(turn.change);
            let Loaded::Present(cancelled) = unit.load(tx, to.saga).await? else { return Ok(commands) };
            instance = cancelled;
        }
        let mut turn = self.run_turn(tx, machine, instance, input, locals).await?;
        if let Some(sender) = &to.sender {
            // An operator is shown the outcome. The last delivery of a dead letter records it in the history.
            if let Some(why) = turn.unusable_signal().filter(|_| sender.actor.is_none() && to.given_up.is_none()) {
                return Err(Failure::reject(format!("saga {} cannot use this signal: {why}", to.saga)));
            }
            history::attribute(&mut turn, sender);
        }
        unit.save_at_flush(turn.change);
        commands.extend(turn.commands);
        Ok(commands)
    }

    /// Advances the saga and runs its local steps, until it waits or ends. A denied input changes nothing.
    pub(super) async fn run_turn(
        &self,
        tx: &mut S::Tx,
        machine: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        let mut change = SagaChange::of(instance, tx.sealer().cause.trace.clone());
        let known = self.provenance(tx, change.instance.id);
        let has_begun = known.origin.is_some() && !change.instance.legs.is_empty();
        let (needs_record, decided) =
            (has_begun && !decisions::is_repeatable(&input, &known), decisions::last(&change.instance));
        let may_withhold = known.lost.is_some() && !matches!(input, Input::Act(_, SagaAction::Retry { step: Some(_) }));
        let (mut commands, mut inputs, mut verdict) = (Vec::new(), VecDeque::from([input]), None);
        while let Some(input) = inputs.pop_front() {
            if let (Input::Deadline(name), Some(_)) = (&input, &known.lost) {
                change.cancel(spare_id(change.instance.id, name));
            }
            let decision = machine.advance_stored(&mut change.instance, input)?;
            let Decision { sends, timers, mut log, verdict: this, ended } = decision;
            for timer in timers {
                self.change_timer(tx, &mut change, timer, known.lost.is_some())?;
            }
            for send in sends {
                match send.local {
                    true => inputs.push_back(self.run_local(tx, send, locals).await?),
                    false if may_withhold && known.had_decided(&decisions::skip(&send.address.operation)) => {
                        Box::pin(self.report_withheld(tx, &send.address.operation)).await?;
                    }
                    false => commands.push(seal_command(tx, send, (&change.instance, &known), &mut log)?),
                }
            }
            change.log.extend(log);
            if let Some(status) = ended {
                tracing::debug!(service = %self.service, saga = %change.instance.id, "{}", status.as_str());
                if let Some(event) = machine.end_event(&change.instance).map_err(Failure::reject)? {
                    let id = known.end_event_id(change.instance.id, status);
                    if known.continued().is_some() {
                        Box::pin(self.reopen_end(tx, id)).await?;
                    }
                    let names =
                        |origin: &Origin| [(INSTANCE.into(), change.instance.id.to_string()), origin.attribute()];
                    commands.push(Envelope { id, ..seal(tx, event, known.origin.iter().flat_map(names).collect())? });
                }
            }
            verdict.get_or_insert(this);
        }
        if needs_record {
            for name in decisions::of_turn(&change, decided) {
                // first, so that a relay publishes it no later than what follows from it
                commands.insert(0, self.seal_decision(tx, &change.instance, &name)?);
            }
        }
        Ok(TurnOutput { verdict: verdict.unwrap_or(Verdict::Acted), change, commands })
    }

    /// Writes a turn that no message has caused, and that therefore has no unit of work.
    pub(super) async fn write(&self, tx: &mut S::Tx, turn: TurnOutput) -> Result<(), StoreError> {
        save_sagas(self.store(), tx, &[turn.change]).await?;
        tx.append(turn.commands).await
    }
}

/// Seals a command, and records its envelope's id in the history.
///
/// The id is random. A restored coordinator may have read the reply before it sends the command again, and only a command
/// that passes the participant's inbox gets the stored reply once more.
fn seal_command<T: Transaction>(
    tx: &mut T,
    send: Send,
    (instance, known): (&Stored, &Provenance),
    log: &mut [Entry],
) -> Outcome<Envelope> {
    let operation = send.address.operation.clone();
    let clock = tx.sealer().clock.clone();
    tx.sealer().derive_ids_from(None);
    let is_first = send.address.undoes.is_none()
        && known.lost.is_none()
        && instance.legs.iter().rfind(|leg| leg.id == operation.leg).is_some_and(|leg| leg.doing.asks == 1);
    let attributes = send.address.headers().into_iter().chain(known.origin.iter().map(Origin::attribute));
    let attributes = attributes.chain(is_first.then(|| (super::FIRST.into(), "true".into())));
    let envelope = seal(tx, send.message, attributes.collect());
    tx.sealer().clock = clock;
    let envelope = envelope?;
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
        let envelope = envelope.clone();
        Box::pin(async move { self.0.receive(tx, unit, &envelope).await })
    }
}
