//! Applies a message to its saga, in the consumer's transaction.
//!
//! ```text
//!   load ─▶ recover ─▶ advance ─┬─ a local step: its handler, now; its reply is the next input ─┐
//!                         ▲     └─ commands, timers and history entries                         │
//!                         └─────────────────────────────────────────────────────────────────────┘
//!   … then save, if the revision is still the one that was loaded
//! ```

use super::{coordinator::Coordinator, local::LocalMode, runs::Taken};
use crate::handler::{
    erased::Handle,
    unit_of_work::{Prefetch, UnitOfWork},
};
use malote_core::{
    BoxFuture, Class, Envelope, Failure, Outcome, ServiceStore, Store, Transaction, chain,
    internal::{
        coordinator::{Incoming, Turn, TurnOutput, saga_of},
        restore::{Facts, Ignored, Next, Stage, Trigger, Wait},
    },
    saga::{ErasedSaga, Input, Loaded, SagaChange, Stored, timer_id},
};
use std::{collections::VecDeque, sync::Arc, time::Duration};

/// How long a message waits for a process that can read its saga.
const UNREADABLE_DELAY: Duration = Duration::from_secs(5);

impl<S: ServiceStore> Coordinator<S> {
    /// Returns the messages to publish.
    async fn receive(
        &self,
        tx: &mut S::Tx,
        unit: &mut UnitOfWork<'_, S>,
        envelope: &Envelope,
    ) -> Outcome<Vec<Envelope>> {
        let Some(mut message) = self.read(tx, envelope, unit.is_redriven).await? else { return Ok(Vec::new()) };
        let locals = message.given_up.map_or(LocalMode::Isolated, LocalMode::GivenUp);
        let (mut loaded, mut facts) = self.load(tx, unit, &message).await?;
        let mut published = Vec::new();
        if let Some(instance) = loaded.instance().filter(|_| message.may_follow_run())
            && let Some(Taken { turn, includes_message }) =
                Box::pin(self.take_run(tx, unit, instance, Some(&message))).await?
        {
            (loaded, published) = (Loaded::Present(turn.change.instance.clone()), turn.messages);
            unit.save_at_flush(turn.change);
            if includes_message {
                return Ok(published);
            }
        }
        loop {
            let next = self.recover(tx, (message.saga, &loaded), &mut facts, Trigger::Message(&message)).await?;
            match (next, facts.code, loaded) {
                (Next::Advance, Some(code), Loaded::Present(instance)) => {
                    let mut turn = self.run_turn(tx, code, instance, message.input.clone(), locals).await?;
                    turn.attribute_to(&message)?;
                    unit.save_at_flush(turn.change);
                    published.extend(turn.messages);
                    return Ok(published);
                }
                (Next::Precede(lost, stage), Some(code), Loaded::Present(instance)) => {
                    let turn = Box::pin(self.run_lost_turn(tx, code, instance, lost, locals)).await?;
                    unit.save_at_flush(turn.change);
                    published.extend(turn.messages);
                    (loaded, facts.stage) = (unit.load(tx, message.saga).await?, stage);
                }
                (Next::Replace(input), _, unchanged) => {
                    (loaded, message.input, facts.stage) = (unchanged, input, Stage::Accepted);
                }
                (next, _, loaded) => return self.withhold(unit, &message, loaded, next).map(|()| published),
            }
        }
    }

    /// Decodes a message, and checks its proof.
    async fn read<'e>(
        &self,
        tx: &mut S::Tx,
        envelope: &'e Envelope,
        is_redriven: bool,
    ) -> Outcome<Option<Incoming<'e>>> {
        let Some(mut message) = Incoming::read(&self.timers, envelope)? else {
            self.strays.report(&self.service, envelope);
            return Ok(None);
        };
        if !self.is_proven(tx, envelope).await? {
            if !is_redriven {
                return Err(Failure::reject(format!(
                    "saga {}: nothing proves that this database has written this start, signal, cancellation or deadline. It is \
                     forged, or from an earlier release and no longer in the outbox. Redrive it only if it is genuine. \
                     A deadline with its ID does not fire again: check the saga",
                    message.saga
                )));
            }
            message.sender.iter_mut().flat_map(|sender| &mut sender.actor).for_each(|actor| *actor += " (unproven)");
        }
        Ok(Some(message))
    }

    async fn load(
        &self,
        tx: &mut S::Tx,
        unit: &mut UnitOfWork<'_, S>,
        message: &Incoming<'_>,
    ) -> Outcome<(Loaded, Facts<'_>)> {
        let loaded = unit.load(tx, message.saga).await.map_err(|error| match error.class {
            // a newer release may have written the row
            Class::Final => {
                let why =
                    format!("this process cannot read the saga; start one of the newest release: {}", chain(&error));
                Failure::unsupported(UNREADABLE_DELAY, why)
            }
            _ => error.into(),
        })?;
        let age = (self.outbox.clock().now() - message.envelope.time).to_std().unwrap_or_default();
        let facts = Facts { versions: self.versions(&message.definition), age, ..self.facts(&loaded, unit.begun) };
        Ok((loaded, facts))
    }

    /// Settles a message that does not reach the state machine.
    fn withhold(&self, unit: &mut UnitOfWork<'_, S>, message: &Incoming<'_>, loaded: Loaded, next: Next) -> Outcome {
        let (service, Incoming { saga, definition, version, .. }) = (&self.service, message);
        match (next, loaded) {
            (Next::Reject(why), _) => return Err(Failure::reject(why)),
            (Next::Wait(Wait::NoCode), Loaded::Present(_))
            | (Next::Advance | Next::Precede(..) | Next::Replace(_), _) => {
                tracing::warn!(%service, %saga, "not advanced: no code for version {version} of {definition}");
                return Err(message.defer(Wait::NoCode));
            }
            (Next::Wait(wait), _) => return Err(message.defer(wait)),
            (Next::Hold(_), _) => return Err(message.defer(Wait::Held)),
            (Next::Ignore(Ignored::Noted(note)), Loaded::Present(instance)) => unit.save_at_flush(note.apply(instance)),
            (Next::Ignore(Ignored::OtherCoordinator), _) => {
                tracing::debug!(%service, %saga, "skipped a reply for another coordinator");
            }
            (Next::Ignore(Ignored::Removed), _) if message.sender.is_some() => {
                tracing::warn!(%service, %saga, "skipped a signal or cancellation: the saga has ended and was removed");
            }
            (Next::Ignore(Ignored::Removed), _) => {
                tracing::debug!(%service, %saga, "too late: the saga has ended and was removed")
            }
            (Next::Ignore(_), _) => {}
        }
        Ok(())
    }

    /// Advances the saga and runs its local steps, until it waits or ends.
    pub(super) async fn run_turn(
        &self,
        tx: &mut S::Tx,
        code: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        self.run_turn_from(None, tx, code, instance, input, locals).await
    }

    /// The same for an instance that has just left the version `former`.
    pub(super) async fn run_turn_from(
        &self,
        former: Option<u32>,
        tx: &mut S::Tx,
        code: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        let (saga, before) = (instance.id, instance.status);
        let change = SagaChange::of(instance, tx.sealer().cause.trace.clone());
        let mut turn = Turn::new(code, &self.timers, change, self.provenance(tx, saga), &input);
        former.map_or(Ok(()), |former| turn.record_upgrade(former, tx.sealer()))?;
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            for step in turn.apply(input, tx.sealer())? {
                inputs.push_back(self.run_local(tx, step, locals).await?);
            }
        }
        let mut turn = turn.finish(tx.sealer())?;
        let status = turn.change.instance.status;
        if status.is_final() && status != before {
            tracing::debug!(service = %self.service, %saga, "{}", status.as_str());
        }
        if !turn.effects.is_empty() {
            Box::pin(self.apply(tx, saga, None, std::mem::take(&mut turn.effects))).await?;
        }
        Ok(turn)
    }

    /// The same for an input that a restore has lost. A deadline's message has not fired in this database.
    async fn run_lost_turn(
        &self,
        tx: &mut S::Tx,
        code: &dyn ErasedSaga,
        instance: Box<Stored>,
        input: Input,
        locals: LocalMode<'_>,
    ) -> Outcome<TurnOutput> {
        let mut turn = self.run_turn(tx, code, instance, input.clone(), locals).await?;
        if let Input::Deadline(name) = input {
            turn.change.cancel(timer_id(turn.change.instance.id, &name));
        }
        Ok(turn)
    }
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
