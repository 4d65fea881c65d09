//! A cancellation and a reply have different topics, so a later reply can arrive first. The store therefore has a copy
//! of each accepted cancellation, which is applied before any input that would make it too late. So is a compensation
//! that a restore has lost: its participants have undone their steps, but would repeat their stored replies.

use super::{catch_up::has_yet_to_send, coordinator::Coordinator, notes::execute};
use malote_core::{
    Outcome, ServiceStore,
    inspect::AuditInfo,
    internal::{Incident, operator::Query},
    saga::{Direction, ErasedSaga, Input, SagaAction, Status, Stored, Verdict},
};
use std::time::Instant;

pub(super) const WAS_COMPENSATED: &str = "it was compensated before a restore";

pub(super) fn input(actor: &str, reason: Option<String>) -> Input {
    let reason = reason.filter(|reason| !reason.trim().is_empty()).unwrap_or_else(|| "cancelled".into());
    Input::Act(AuditInfo { actor: actor.to_owned(), reason }, SagaAction::TurnBack)
}

/// A cancellation that an input would overtake.
pub(super) enum Overtaken {
    Stored(Input),
    /// The saga may have one that the database has lost; see `cancellation_scan.rs`.
    Unknown,
    /// A scan has found one without a proof, and no operator has redriven or discarded it.
    Unproven,
}

impl<S: ServiceStore> Coordinator<S> {
    /// Returns the saga's cancellation, if it is possible now but may not be after `next`. The saga was loaded after `begun`.
    pub(super) async fn overtaken_cancellation(
        &self,
        (tx, begun): (&mut S::Tx, Instant),
        machine: &dyn ErasedSaga,
        instance: &Stored,
        next: &Input,
    ) -> Outcome<Option<Overtaken>> {
        let known = self.provenance(tx, instance.id);
        let (reason, has_unproven_cancellation) = (known.cancellation.clone(), known.has_unproven_cancellation);
        let (is_stored, is_scanned) = (reason.is_some(), self.scan.covers(begun));
        if !is_stored && !known.was_compensated() && !has_unproven_cancellation && is_scanned {
            return Ok(None);
        }
        let cancellation = input(&self.service, reason.or_else(|| Some(WAS_COMPENSATED.into())));
        let is_possible = |mut saga: Stored| -> Outcome<bool> {
            Ok(matches!(machine.advance_stored(&mut saga, cancellation.clone())?.verdict, Verdict::Acted))
        };
        if !is_possible(instance.clone())? {
            return Ok(None);
        }
        let mut later = instance.clone();
        // a local step continues within the same turn
        let continues = machine.advance_stored(&mut later, next.clone())?.sends.iter().any(|send| send.local);
        let had_gone_on = has_yet_to_send(machine, [instance, &later], &known);
        let is_last_chance = later.heading == Direction::Do && (continues || !is_possible(later.clone())?);
        if !is_last_chance {
            return Ok(None);
        }
        if !had_gone_on && (is_stored || known.was_compensated()) {
            return Ok(Some(Overtaken::Stored(cancellation)));
        }
        if is_stored && !known.was_compensated() && later.status != Status::Abandoned {
            let detail = format!(
                "saga {} may go on although its cancellation was accepted, because it had come further before a restore",
                instance.id
            );
            Box::pin(self.report(tx, Incident::SAGA_REWOUND, detail)).await?;
        }
        if has_unproven_cancellation {
            let query = Query::new("check_unproven_cancellations").bind(&*self.consumer).bind(instance.id);
            if Box::pin(execute(self.store(), tx, "checking an unproven cancellation", query)).await? {
                return Ok(Some(Overtaken::Unproven));
            }
        }
        Ok((!is_scanned).then_some(Overtaken::Unknown))
    }
}
