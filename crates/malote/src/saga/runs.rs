//! The coordinator's side of a run: it takes the steps that have committed, whose replies are held in their operations.
//!
//! That precedes the run's reply, and any input that could turn the saga away from it. The saga's row is locked by then, so no
//! further step of the run is admitted. At most one still runs, and that is the one which the saga awaits afterwards.

use super::{coordinator::Coordinator, notes::fetch};
use crate::handler::unit_of_work::UnitOfWork;
use malote_core::{
    Outcome, ServiceStore, StoreError, Transaction,
    internal::{
        coordinator::{Incoming, Turn, TurnOutput},
        document::Run,
        operator::Query,
        restore::{Fingerprint, Relation},
    },
    rows::{Columns, FromRow, Unreadable},
    saga::{Input, OperationId, Reply, SagaChange, Stored},
};
use std::collections::HashMap;

struct HeldReply {
    operation: String,
    fingerprint: Fingerprint,
}

impl FromRow for HeldReply {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        let fingerprint: Option<String> = row.get("fingerprint")?;
        Ok(Self { operation: row.get("id")?, fingerprint: Fingerprint::parse(&fingerprint.unwrap_or_default()) })
    }
}

/// The turn of a run's committed steps.
pub(super) struct Taken {
    pub(super) turn: TurnOutput,
    /// Whether the message at hand is one of their replies, and so has been applied.
    pub(super) includes_message: bool,
}

impl<S: ServiceStore> Coordinator<S> {
    /// Applies the held replies of a locked instance, if it has any.
    pub(super) async fn take_run(
        &self,
        tx: &mut S::Tx,
        unit: &mut UnitOfWork<'_, S>,
        instance: &Stored,
        message: Option<&Incoming<'_>>,
    ) -> Outcome<Option<Taken>> {
        let Some(code) = self.code_for(instance) else { return Ok(None) };
        if !unit.held_replies.contains_key(&instance.id) {
            let Some(run) = self.run_of(instance) else { return Ok(None) };
            self.read_held_replies(tx, unit, (instance, run)).await?;
        }
        let mut replies = unit.held_replies.remove(&instance.id).unwrap_or_default();
        let own = message.and_then(|message| if let Input::Reply(reply) = &message.input { Some(reply) } else { None });
        let mut includes_message = false;
        for reply in replies.iter_mut().filter(|reply| own.is_some_and(|own| own.operation == reply.operation)) {
            (reply.envelope, includes_message) = (own.and_then(|own| own.envelope), true);
        }
        let Some(first) = replies.first().cloned().map(Input::Reply) else { return Ok(None) };
        let change = SagaChange::of(Box::new(instance.clone()), tx.sealer().cause.trace.clone());
        let turn = Turn::new(code, &self.timers, change, self.provenance(tx, instance.id), &first);
        let turn = turn.take_run(replies, own.map(|own| &own.operation), tx.sealer())?;
        Ok(Some(Taken { turn, includes_message }))
    }

    fn run_of(&self, instance: &Stored) -> Option<Run> {
        let document = self.documents.get(&(instance.definition.clone(), instance.version))?;
        document.run(self.machine(&instance.definition, instance.version)?, instance)
    }

    /// One statement also serves the other sagas that the transaction has locked.
    async fn read_held_replies(
        &self,
        tx: &mut S::Tx,
        unit: &mut UnitOfWork<'_, S>,
        (instance, run): (&Stored, Run),
    ) -> Result<(), StoreError> {
        let Some(internal) = self.store().internal() else { return Ok(()) };
        let others = unit.prefetched_sagas().filter(|other| !unit.held_replies.contains_key(&other.id));
        let runs = Vec::from_iter(others.filter_map(|it| Some((it.id, self.run_of(it)?))).chain([(instance.id, run)]));
        let id = |operation: &OperationId| internal.stored_key(&operation.to_string());
        let operations = runs.iter().flat_map(|(_, run)| run.held()).map(|(operation, _)| id(operation));
        let query = Query::new("list_held_replies").bind(&*self.service).bind(Vec::from_iter(operations));
        let held: Vec<HeldReply> = fetch(self.store(), tx, "reading the replies of a run", query).await?;
        let held: HashMap<_, _> = held.into_iter().map(|it| (it.operation, it.fingerprint.origin)).collect();
        for (saga, run) in runs {
            // an expired saga with this ID may have left its operations
            let known = self.provenance(tx, saga);
            let is_own = |origin: &Option<_>| known.relation(origin.as_ref()) == Relation::Same;
            let replies: Vec<Reply> = run.committed(|operation| held.get(&id(operation)).is_some_and(is_own));
            unit.held_replies.insert(saga, replies);
        }
        Ok(())
    }
}
