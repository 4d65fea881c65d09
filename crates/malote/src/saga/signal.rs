//! Sends a signal, such as "the manager has approved", to a saga that waits for it.
//!
//! The sender reads the saga, to check that its version takes this type, claims the wait, and writes the signal to the outbox. It never
//! locks the saga. A saga that has ended long ago is only a *tombstone*: its ID is remembered, but nothing can be sent to it.

use super::Sagas;
use crate::handler::erased::rejected;
use malote_core::{
    Envelope, Event, Failure, Outcome, Sealer, ServiceStore, StoreError, Transaction,
    internal::{
        SignalTarget,
        signals::{Progress, Signal, SignalClaim},
    },
    saga::{Loaded, Outline},
};
use uuid::Uuid;

/// A signal that is ready for the outbox.
pub(crate) struct SealedSignal {
    /// `None` for a tombstone, which has no history to record it in.
    pub envelope: Option<Envelope>,
    /// `None` if the saga cannot use the signal.
    pub claim: Option<SignalClaim>,
}

impl<S: ServiceStore> Sagas<S> {
    /// Sends a signal to a saga when the transaction commits. It is kept until the saga reaches the step that
    /// [waits for](super::wait_for) it. One that commits before that step's deadline is in time, however late it is handled.
    ///
    /// Returns `false` if the saga cannot use the signal: it has ended or compensates, the step is over, or a signal with another
    /// type or payload came first. The history still records the signal. A repetition of the first signal returns `true` until
    /// the saga ends. Of two transactions that signal the same step, the second waits for the first. A signal that
    /// follows its deadline can return `true` until the coordinator has handled that deadline, but is too late.
    ///
    /// If no signal arrives before the deadline, the step counts as refused. The function that you gave to the step's
    /// `refused` is not called in that case, because there is no message to pass to it.
    ///
    /// # Errors
    /// Fails on a store error, or if the saga's version never waits for this type. An unknown saga is a
    /// [transient](malote_core::Class::Transient) error, since its start may not have committed yet.
    pub async fn signal<E: Event>(&self, tx: &mut S::Tx, id: Uuid, signal: &E) -> Result<bool, StoreError> {
        let target = self.signal_target(tx, id).await?;
        let SealedSignal { envelope, claim } = self.seal_signal(tx.sealer(), id, target, signal)?;
        // before the message is written, so that the first signal also comes first in the outbox
        let counts = match &claim {
            Some(claim) => self.claim_signal(tx, claim).await?,
            None => false,
        };
        if let Some(envelope) = envelope {
            tx.append(vec![envelope]).await?;
        }
        Ok(counts)
    }

    /// Like [`signal`](Self::signal), in a transaction of its own.
    pub async fn signal_now<E: Event>(&self, id: Uuid, signal: &E) -> Result<bool, StoreError> {
        let mut tx = self.0.outbox.begin().await?;
        let counts = self.signal(&mut tx, id, signal).await?;
        tx.commit().await?;
        Ok(counts)
    }

    async fn claim_signal(&self, tx: &mut S::Tx, claim: &SignalClaim) -> Result<bool, StoreError> {
        match self.0.outbox.store().internal().and_then(|store| store.claim_signal(tx, claim)) {
            Some(counts) => counts.await,
            // A store that a user has written keeps no claims, so a second signal cannot be told from a repetition.
            None => Ok(true),
        }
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
            progress: Progress::default(),
        };
        Ok(match store.load_saga(tx, id).await? {
            Loaded::Absent => None,
            Loaded::Tombstone(_) => Some(tombstone),
            Loaded::Present(saga) => Some(SignalTarget {
                progress: Progress::of(&saga),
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
                return Ok(SealedSignal { envelope: None, claim: None });
            }
            let outline = self.outline_of(&target)?;
            let payload = malote_core::Message::of(signal).map_err(rejected)?.payload;
            let signal = Signal::new(&outline, E::TYPE, &payload, None).map_err(Failure::reject)?;
            let envelope =
                signal.seal(sealer, &self.0.service, &outline, id, target.origin.as_ref()).map_err(Failure::reject)?;
            let claim = if target.has_ended {
                None
            } else {
                SignalClaim::new(&outline, id, &target.progress, &signal, envelope.id)
            };
            Ok(SealedSignal { envelope: Some(envelope), claim })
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
