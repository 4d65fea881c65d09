//! Loads the facts that [`recover`] asks for, and writes its effects. The scans store what a restored coordinator's backlog shows.

mod cancellation_scan;
mod loss_scan;
pub(super) mod own_ends;
pub(super) mod scanner;

pub(super) use cancellation_scan::ScanState;

use super::{
    coordinator::Coordinator,
    notes::{execute, fetch, notes},
};
use crate::handler::unit_of_work::save_sagas;
use malote_core::{
    Envelope, LaneState, Outcome, ServiceStore, StoreError, Transaction, When,
    inbox::Identity,
    internal::{
        IncidentKind,
        coordinator::{saga_of, seal, timer},
        operator::Query,
        restore::{
            EarlierSuccess, Effect, Fact, Facts, Hold, Losses, Next, Provenance, Recovery, Stage, Trigger, recover,
        },
    },
    rows,
    saga::{Loaded, OperationId, SagaChange, Stored},
};
use std::time::Instant;
use uuid::Uuid;

impl<S: ServiceStore> Coordinator<S> {
    /// That of a saga which `tx` has inserted or loaded.
    pub(super) fn provenance(&self, tx: &mut S::Tx, saga: Uuid) -> Provenance {
        notes(self.store(), tx).and_then(|notes| notes.sagas.get(&saga).cloned()).unwrap_or_default()
    }

    /// The facts that cost no statement. The saga was loaded after `begun`.
    pub(super) fn facts(&self, loaded: &Loaded, begun: Instant) -> Facts<'_> {
        let code = loaded.instance().and_then(|instance| self.code_for(instance));
        Facts { service: &self.service, code, is_scanned: self.scan.covers(begun), ..Facts::default() }
    }

    /// Decides what becomes of a trigger, and writes the effects of that decision.
    pub(super) async fn recover(
        &self,
        tx: &mut S::Tx,
        (saga, loaded): (Uuid, &Loaded),
        facts: &mut Facts<'_>,
        trigger: Trigger<'_>,
    ) -> Outcome<Next> {
        loop {
            let Recovery { effects, next } = recover(loaded, self.provenance(tx, saga), facts, trigger)?;
            if !effects.is_empty() {
                Box::pin(self.apply(tx, saga, loaded.instance(), effects)).await?;
            }
            match next {
                Ok(next) => return Ok(next),
                Err(fact) => Box::pin(self.load_fact(tx, saga, fact, facts)).await?,
            }
        }
    }

    async fn load_fact(&self, tx: &mut S::Tx, saga: Uuid, fact: Fact, facts: &mut Facts<'_>) -> Result<(), StoreError> {
        match fact {
            Fact::EarlierSuccess { operation, reply, early_prefix } => {
                facts.earlier_success = Some(self.earlier_success(tx, &operation, &reply, early_prefix).await?);
            }
            Fact::BusyLanes(lanes) => {
                facts.has_busy_lane =
                    Some(self.store().lanes(tx, &self.consumer, &lanes).await?.contains(&LaneState::Busy));
            }
            Fact::AcceptedSignal(wait) => {
                let query = Query::new("yield_to_signal").bind(saga).bind(wait.leg.step).bind(i64::from(wait.attempt));
                facts.has_accepted_signal =
                    Some(execute(self.store(), tx, "looking for a wait's signal", query).await?);
            }
            Fact::OpenCancellation => {
                let query = Query::new("check_unproven_cancellations").bind(&*self.consumer).bind(saga);
                facts.has_open_cancellation =
                    Some(execute(self.store(), tx, "checking an unproven cancellation", query).await?);
            }
            Fact::Provenance => {
                self.store().load_saga(tx, saga).await?;
                facts.stage = Stage::Accepted;
            }
        }
        Ok(())
    }

    async fn earlier_success(
        &self,
        tx: &mut S::Tx,
        operation: &OperationId,
        reply: &Identity,
        early_prefix: Option<String>,
    ) -> Result<EarlierSuccess, StoreError> {
        let Some(store) = self.store().internal() else { return Ok(EarlierSuccess::default()) };
        let source = store.stored_key(&reply.source);
        let query = Query::new("find_earlier_success").bind(&*self.consumer).bind(operation.saga);
        // as the history has it: unlike a key, it is not shortened
        let leg = rows::text(&operation.leg.to_string());
        let query = query.bind(store.escaped_text(&leg).unwrap_or(leg)).bind(operation.direction.as_str());
        let query = query.bind(&source).bind(early_prefix);
        let found: Option<EarlierSuccess> = fetch(self.store(), tx, "reading a step's history", query).await?.pop();
        Ok(EarlierSuccess { source, ..found.unwrap_or_default() })
    }

    pub(super) async fn apply(
        &self,
        tx: &mut S::Tx,
        saga: Uuid,
        instance: Option<&Stored>,
        effects: Vec<Effect>,
    ) -> Outcome {
        for effect in effects {
            match effect {
                Effect::Report(kind, detail) => {
                    if kind == IncidentKind::LateSuccess {
                        tracing::warn!(service = %self.service, %saga, "{detail}");
                    }
                    self.report(tx, kind, detail).await?;
                }
                Effect::SaveLoss(origin, inputs) => {
                    let mut losses = Losses::default();
                    losses.add(saga, origin, inputs);
                    loss_scan::save_lost(self.store(), tx, losses.into_rows().collect()).await?;
                }
                Effect::SetOrigin(origin) => {
                    tracing::info!(service = %self.service, %saga, "continues a saga that a restore has lost");
                    let query = Query::new("save_saga_origin").bind(saga).bind(origin.to_string());
                    execute(self.store(), tx, "continuing a lost saga", query).await?;
                    let seed =
                        instance.and_then(|instance| self.provenance(tx, saga).continued_seed(instance, &origin));
                    if let Some(seed) = &seed {
                        let query = Query::new("save_saga_seed").bind(saga).bind(seed);
                        execute(self.store(), tx, "continuing a lost saga", query).await?;
                    }
                    if let Some(known) = notes(self.store(), tx).and_then(|notes| notes.sagas.get_mut(&saga)) {
                        (known.origin, known.seed) = (Some(origin), seed.or(known.seed.take()));
                    }
                }
                Effect::Schedule(name, delay) => {
                    let Some(instance) = instance else { continue };
                    let origin = self.provenance(tx, saga).origin;
                    let (message, attributes) = timer(&self.timers, instance, origin.as_ref(), Some(&name));
                    let sealed = seal(tx.sealer(), message, attributes)?;
                    tx.schedule(When::After(delay), sealed).await?;
                }
                Effect::ReopenEnd(event) => {
                    let query = Query::new("reopen_discarded").bind(&*self.service).bind(event);
                    execute(self.store(), tx, "reopening a discarded end event", query).await?;
                }
            }
        }
        Ok(())
    }

    /// Stores what a parked message shows of a lost saga, and holds an instance that has taken its ID.
    pub(crate) async fn after_deferral(
        &self,
        tx: &mut S::Tx,
        envelope: &Envelope,
        is_command: bool,
    ) -> Result<(), StoreError> {
        let Some(saga) = saga_of(envelope) else { return Ok(()) };
        let loaded = self.store().load_saga(tx, saga).await?;
        let next =
            self.recover(tx, (saga, &loaded), &mut Facts::default(), Trigger::Deferral { envelope, is_command }).await;
        match (next.map_err(|failure| self.error(format!("recording the loss of saga {saga}"), failure))?, loaded) {
            (Next::Hold(hold), Loaded::Present(instance)) => {
                save_sagas(self.store(), tx, &[self.hold(hold, instance)]).await
            }
            _ => Ok(()),
        }
    }

    pub(super) fn hold(&self, hold: Hold, instance: Box<Stored>) -> SagaChange {
        tracing::error!(service = %self.service, saga = %instance.id, "stuck: a restore has lost a saga with this ID or cause");
        hold.apply(instance)
    }

    async fn report(&self, tx: &mut S::Tx, kind: IncidentKind, detail: String) -> Result<(), StoreError> {
        let query = Query::new("insert_incident").bind(kind.as_str()).bind(&*self.service);
        execute(self.store(), tx, "recording an incident", query.bind(None::<&str>).bind(detail)).await.map(drop)
    }
}
