//! Sends a signal, such as "the manager has approved", to a saga that waits for it.
//!
//! The sender only reads the saga, to check that its version takes this type, and writes the signal to the outbox. So it never waits for a
//! coordinator's lock. A saga that has ended long ago is only a *tombstone*: its ID is remembered, but nothing can be sent to it.

use super::Sagas;
use crate::handler::erased::rejected;
use malote_core::{
    Envelope, Event, Failure, Outcome, Sealer, ServiceStore, StoreError, Transaction,
    internal::{SignalTarget, signals::Signal},
    saga::{Loaded, Outline},
};
use uuid::Uuid;

/// A signal that is ready for the outbox.
pub(crate) struct SealedSignal {
    /// `None` for a tombstone, which has no history to record it in.
    pub envelope: Option<Envelope>,
    pub has_ended: bool,
}

impl<S: ServiceStore> Sagas<S> {
    /// Sends a signal to a saga when the transaction commits. It is kept until the saga reaches the step that
    /// [waits for](super::wait_for) it. One that commits before that step's deadline is in time, however late it is handled.
    ///
    /// Returns `false` if the saga has ended; its history still records the signal.
    ///
    /// If no signal arrives before the deadline, the step counts as refused. The function that you gave to the step's
    /// `refused` is not called in that case, because there is no message to pass to it.
    ///
    /// # Errors
    /// Fails on a store error, or if the saga's version never waits for this type. An unknown saga is a
    /// [transient](malote_core::Class::Transient) error, since its start may not have committed yet.
    pub async fn signal<E: Event>(&self, tx: &mut S::Tx, id: Uuid, signal: &E) -> Result<bool, StoreError> {
        let target = self.signal_target(tx, id).await?;
        let SealedSignal { envelope, has_ended } = self.seal_signal(tx.sealer(), id, target, signal)?;
        if let Some(envelope) = envelope {
            tx.append(vec![envelope]).await?;
        }
        Ok(!has_ended)
    }

    /// Like [`signal`](Self::signal), in a transaction of its own.
    pub async fn signal_now<E: Event>(&self, id: Uuid, signal: &E) -> Result<bool, StoreError> {
        let mut tx = self.0.outbox.begin().await?;
        let is_open = self.signal(&mut tx, id, signal).await?;
        tx.commit().await?;
        Ok(is_open)
    }

    async fn signal_target(&self, tx: &mut S::Tx, id: Uuid) -> Result<Option<SignalTarget>, StoreError> {
        let store = self.0.outbox.store();
        if let Some(internal) = store.internal()
            && let Some(target) = internal.signal_target(&mut *tx, id)
        {
            return target.await;
        }
        // A store that a user has written cannot read a saga without locking it, so fall back to `load_saga`.
        let tombstone = SignalTarget {
            definition: String::new(),
            version: 0,
            has_ended: true,
            is_removed: true,
            outline: None,
            origin: None,
        };
        Ok(match store.load_saga(tx, id).await? {
            Loaded::Absent => None,
            Loaded::Tombstone(_) => Some(tombstone),
            Loaded::Present(saga) => Some(SignalTarget {
                has_ended: saga.status.is_final(),
                is_removed: false,
                definition: saga.definition,
                version: saga.version,
                outline: None,
                origin: None,
            }),
        })
    }

    /// Checks that the saga takes this type, and *seals* the signal: puts it into an envelope, with an ID and the saga's attributes.
    pub(crate) fn seal_signal<E: Event>(
        &self,
        sealer: &Sealer,
        id: Uuid,
        target: Option<SignalTarget>,
        signal: &E,
    ) -> Result<SealedSignal, StoreError> {
        let seal = || -> Outcome<SealedSignal> {
            let target =
                target.ok_or_else(|| Failure::retry("no saga has this ID, or its start has not committed yet"))?;
            if target.is_removed {
                return Ok(SealedSignal { envelope: None, has_ended: true });
            }
            let outline = self.outline_of(&target)?;
            let payload = malote_core::Message::of(signal).map_err(rejected)?.payload;
            let signal = Signal::new(&outline, E::TYPE, &payload, None).map_err(Failure::reject)?;
            let envelope =
                signal.seal(sealer, &self.0.service, &outline, id, target.origin.as_ref()).map_err(Failure::reject)?;
            Ok(SealedSignal { envelope: Some(envelope), has_ended: target.has_ended })
        };
        seal().map_err(|failure| self.0.error(format!("sending {} to saga {id}", E::TYPE), failure))
    }

    /// The description of the saga's steps. The stored one serves for a version that only another process has.
    fn outline_of(&self, SignalTarget { definition, version, outline, .. }: &SignalTarget) -> Outcome<Outline> {
        let compiled = self.0.machine(definition, *version).map(|machine| machine.outline());
        compiled
            .or_else(|| serde_json::from_str(outline.as_deref()?).ok())
            .ok_or_else(|| Failure::retry(format!("no process has registered version {version} of {definition}")))
    }
}
