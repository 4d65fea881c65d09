//! Keeps the messages of one instance from another with the same ID (docs/decisions/0078-an-instance-has-an-origin.md).

use super::{
    UnitOfWork,
    coordinator::Coordinator,
    divergence::is_unrequested,
    history,
    incoming::{HELD, Recipient, held, saga_of},
    loss_scan::{save_lost, version_of},
    notes::{execute, notes},
    unit_of_work::save_sagas,
};
use malote_core::{
    Envelope, Outcome, ServiceStore, StoreError,
    internal::{
        Incident,
        operator::Query,
        saga_losses::Losses,
        saga_origins::{Conflict, NOT_FOUND, Origin, Provenance, Relation, VERSION_PREFIX, hold, is_held},
    },
    saga::{Address, Direction, Input, Loaded, SagaChange, Stored},
};
use uuid::Uuid;

impl<S: ServiceStore> Coordinator<S> {
    /// That of a saga which `tx` has inserted or loaded.
    pub(super) fn provenance(&self, tx: &mut S::Tx, saga: Uuid) -> Provenance {
        notes(self.store(), tx).and_then(|notes| notes.sagas.get(&saga).cloned()).unwrap_or_default()
    }

    /// Returns the instance if the message may advance it. While an operator has to choose, the message waits.
    pub(super) async fn check_origin(
        &self,
        (tx, unit): (&mut S::Tx, &mut UnitOfWork<'_, S>),
        instance: Box<Stored>,
        (to, envelope, input): (&Recipient, &Envelope, &Input),
    ) -> Outcome<Option<Box<Stored>>> {
        let (known, sent_by) = (self.provenance(tx, to.saga), Origin::of(envelope));
        let goes_forward = !instance.status.is_final() && instance.heading == Direction::Do;
        let is_contested = goes_forward && (is_held(&instance) || must_hold(&instance, &known));
        let whose = match (known.relation(sent_by.as_ref()), &sent_by) {
            (Relation::Expired, _) => "an earlier saga with this ID",
            (Relation::Rival, Some(rival)) if known.continued().is_some_and(|lost| rival.is_later_than(lost)) => {
                "a saga that took this ID between two restores"
            }
            (Relation::Rival, _) if goes_forward => return Err(held(to.saga)),
            (Relation::Rival, Some(rival)) => {
                // without a step, it was held and reported
                if !instance.legs.is_empty() {
                    self.note_lost(tx, to.saga, rival, Vec::new()).await?;
                    let detail = format!(
                        "saga {} has the ID of another saga, which a restore has lost, and was already {}",
                        to.saga,
                        instance.status.as_str()
                    );
                    self.report(tx, Incident::SAGA_ID_REUSED, detail).await?;
                }
                "a saga with this ID that a restore has lost"
            }
            _ if is_contested && other_version(&instance, &known).is_some() => return Err(held(to.saga)),
            // its own cancellation is a choice too
            _ if is_contested && !matches!(input, Input::Act(..)) => return Err(held(to.saga)),
            _ => {
                self.continue_lost(tx, to.saga, sent_by.iter().chain(known.continued()).collect()).await?;
                // the scan misses a reply that is published after it
                let lost = match input {
                    Input::Reply(reply) if to.sender.is_none() && is_unrequested(&instance, &reply.operation) => {
                        Some(reply.operation.to_string())
                    }
                    _ => None,
                };
                if let Some((origin, operation)) =
                    sent_by.filter(|_| goes_forward).and_then(|it| Some((it, lost.or_else(|| compensation(envelope))?)))
                {
                    self.note_lost(tx, to.saga, &origin, vec![operation]).await?;
                }
                return Ok(Some(instance));
            }
        };
        unit.save_at_flush(history::foreign(SagaChange::of(instance, None), envelope, whose));
        Ok(None)
    }

    /// Makes a saga the continuation of those with these origins. It writes only if that changes its own.
    pub(super) async fn continue_lost(&self, tx: &mut S::Tx, saga: Uuid, lost: Vec<&Origin>) -> Result<(), StoreError> {
        let known = notes(self.store(), tx).and_then(|notes| notes.sagas.get_mut(&saga)?.origin.as_mut());
        let Some(own) = known else { return Ok(()) };
        let continued = lost.into_iter().fold(own.clone(), |own, lost| own.continuing(lost));
        if continued == *own {
            return Ok(());
        }
        let query = Query::new("save_saga_origin").bind(saga).bind(continued.to_string());
        *own = continued;
        tracing::info!(service = %self.service, %saga, "continues a saga that a restore has lost");
        execute(self.store(), tx, "continuing a lost saga", query).await.map(drop)
    }

    /// Stores what a deferred message shows of a lost saga. The deferral itself has rolled back the handler's writes.
    pub(crate) async fn after_deferral(
        &self,
        tx: &mut S::Tx,
        envelope: &Envelope,
        why: &str,
    ) -> Result<(), StoreError> {
        let Some(saga) = saga_of(envelope).filter(|_| why.contains(NOT_FOUND) || why.contains(HELD)) else {
            return Ok(());
        };
        let (loaded, sent_by) = (self.store().load_saga(tx, saga).await?, Origin::of(envelope));
        let known = self.provenance(tx, saga);
        let lost = sent_by.filter(|it| loaded == Loaded::Absent || known.relation(Some(it)) == Relation::Rival);
        if let Some(lost) = &lost {
            self.note_lost(tx, saga, lost, compensation(envelope).into_iter().chain(version_of(envelope)).collect())
                .await?;
        }
        match loaded {
            Loaded::Present(instance) if lost.is_some() || must_hold(&instance, &known) => {
                self.hold(tx, instance).await
            }
            _ => Ok(()),
        }
    }

    /// Makes an instance stuck, with an incident.
    pub(super) async fn hold(&self, tx: &mut S::Tx, mut instance: Box<Stored>) -> Result<(), StoreError> {
        let known = self.provenance(tx, instance.id);
        let (conflict, kind, how) = match other_version(&instance, &known) {
            Some(version) => {
                (Conflict::Version(version), Incident::SAGA_REWOUND, "again in another version than before a restore")
            }
            None => (
                known.twin.map_or(Conflict::Rival, Conflict::Twin),
                Incident::SAGA_ID_REUSED,
                "with the IDs or causes of other sagas, which a restore has lost",
            ),
        };
        let Some(entry) = hold(&mut instance, &conflict) else { return Ok(()) };
        tracing::error!(service = %self.service, saga = %instance.id, "stuck: {HELD}");
        let detail = format!("sagas of {} have started {how}. They are stuck", instance.definition);
        let mut change = SagaChange::of(instance, None);
        change.log.push(entry);
        save_sagas(self.store(), tx, &[change]).await?;
        self.report(tx, kind, detail).await
    }

    pub(super) async fn note_lost(
        &self,
        tx: &mut S::Tx,
        saga: Uuid,
        origin: &Origin,
        inputs: Vec<String>,
    ) -> Result<(), StoreError> {
        let mut losses = Losses::default();
        losses.add(saga, origin.clone(), inputs);
        save_lost(self.store(), tx, losses.into_rows().collect()).await
    }

    pub(super) async fn report(&self, tx: &mut S::Tx, kind: &str, detail: String) -> Result<(), StoreError> {
        let query = Query::new("insert_incident").bind(kind).bind(&*self.service);
        execute(self.store(), tx, "recording an incident", query.bind(None::<&str>).bind(detail)).await.map(drop)
    }
}

pub(super) fn must_hold(instance: &Stored, known: &Provenance) -> bool {
    known.is_contested() || other_version(instance, known).is_some()
}

/// The lost saga's version, if it differs: even a changed condition can add an effect. After the first step, an operator has chosen.
pub(super) fn other_version(instance: &Stored, known: &Provenance) -> Option<u32> {
    let mut versions = known.lost_inputs().iter().filter_map(|input| input.strip_prefix(VERSION_PREFIX)?.parse().ok());
    versions.find(|version| *version != instance.version).filter(|_| instance.legs.is_empty())
}

/// The compensation that a message belongs to.
fn compensation(envelope: &Envelope) -> Option<String> {
    let operation = Address::of(envelope).ok()??.operation;
    (operation.direction == Direction::Undo).then(|| operation.to_string())
}
