//! Applies a message to its saga, in the consumer's transaction. The message is a reply, a timer, a signal or a cancellation.
//!
//! Usually, an order waits for the payment's reply, the reply arrives, and the saga advances by one turn (`turn.rs`). But after its
//! database was restored, a coordinator reads old messages again, for sagas that are behind or missing. So `recover` sees each message
//! first, and says what comes `Next`: the saga advances, a lost input is applied before the message or in its place, or the message is
//! withheld. The instance is saved at the end of the transaction, if its revision is still the one that was loaded.

use super::{coordinator::Coordinator, local::LocalMode, runs::Taken};
use crate::handler::{
    erased::Handle,
    unit_of_work::{Prefetch, UnitOfWork},
};
use malote_core::{
    BoxFuture, Class, Envelope, Failure, Outcome, ServiceStore, Store, chain,
    internal::{
        coordinator::{Incoming, saga_of},
        restore::{Facts, Ignored, Next, Stage, Trigger, Wait},
    },
    saga::Loaded,
};
use std::{sync::Arc, time::Duration};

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
        // A message that the consumer has *given up* on becomes a dead letter, and is delivered once more so that its saga learns of it.
        // That delivery runs no local step (one whose handler is in this transaction), because it could fail again.
        let locals = message.given_up.map_or(LocalMode::Isolated, LocalMode::GivenUp);
        let (mut loaded, mut facts) = self.load(tx, unit, &message).await?;
        let mut published = Vec::new();
        // A sidecar may send several consecutive steps to its application in one HTTP request, a *run*. Each step commits on its own, but
        // only one reply is sent. So apply the stored replies of the committed steps first. If this message is one of them, it is done.
        if message.may_follow_run()
            && let Some(instance) = loaded.instance()
            && let Some(Taken { turn, includes_message }) =
                Box::pin(self.take_run(tx, unit, instance, Some(&message))).await?
        {
            loaded = Loaded::Present(turn.change.instance.clone());
            published = turn.messages;
            unit.save_at_flush(turn.change);
            if includes_message {
                return Ok(published);
            }
        }
        loop {
            let next = self.recover(tx, (message.saga, &loaded), &mut facts, Trigger::Message(&message)).await?;
            match (next, facts.code, loaded) {
                (Next::Advance, Some(code), Loaded::Present(instance)) => {
                    let mut turn = self.run_turn(tx, code, instance, message.input_for(code), locals).await?;
                    turn.attribute_to(&message)?;
                    unit.save_at_flush(turn.change);
                    published.extend(turn.messages);
                    return Ok(published);
                }
                // Before the restore, another input had come first, such as a cancellation. Apply that, then check the message again.
                // `stage` says which checks it has passed, so that none runs twice.
                (Next::Precede(lost, stage), Some(code), Loaded::Present(instance)) => {
                    let turn = Box::pin(self.run_lost_turn(tx, code, instance, lost, locals)).await?;
                    unit.save_at_flush(turn.change);
                    published.extend(turn.messages);
                    loaded = unit.load(tx, message.saga).await?;
                    facts.stage = stage;
                }
                // The message stands for another input, which goes through the remaining checks in its place.
                (Next::Replace(input), _, unchanged) => {
                    loaded = unchanged;
                    message.input = input;
                    facts.stage = Stage::Accepted;
                }
                (next, _, loaded) => {
                    self.withhold(unit, &message, loaded, next)?;
                    return Ok(published);
                }
            }
        }
    }

    /// Decodes a message, and checks that it is not forged (`proofs.rs`). `None` if it names no saga.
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
            // An operator has vouched for it by redriving its dead letter. The saga's history shows that beside the sender's name.
            if let Some(sender) = &mut message.sender
                && let Some(actor) = &mut sender.actor
            {
                *actor += " (unproven)";
            }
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

    /// Settles a message that does not reach the state machine: it becomes a dead letter, is deferred, or is skipped.
    fn withhold(&self, unit: &mut UnitOfWork<'_, S>, message: &Incoming<'_>, loaded: Loaded, next: Next) -> Outcome {
        let service = &self.service;
        let Incoming { saga, definition, version, .. } = message;
        match (next, loaded) {
            (Next::Reject(why), _) => return Err(Failure::reject(why)),
            // `Advance` and `Precede` get here only if this process lacks the saga's code. `receive` never passes `Replace`.
            (Next::Wait(Wait::NoCode), Loaded::Present(_))
            | (Next::Advance | Next::Precede(..) | Next::Replace(_), _) => {
                tracing::warn!(%service, %saga, "not advanced: no code for version {version} of {definition}");
                return Err(message.defer(Wait::NoCode));
            }
            (Next::Wait(wait), _) => return Err(message.defer(wait)),
            // The saga may be confused with a lost one that had its ID, so the message waits for an operator's decision.
            (Next::Hold(_), _) => return Err(message.defer(Wait::Held)),
            // The message only leaves an entry in the saga's history.
            (Next::Ignore(Ignored::Noted(note)), Loaded::Present(instance)) => unit.save_at_flush(note.apply(instance)),
            (Next::Ignore(Ignored::OtherCoordinator), _) => {
                tracing::debug!(%service, %saga, "skipped a reply for another coordinator");
            }
            // Only signals and cancellations have a sender, who expects an effect. A late reply or timer is routine.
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
