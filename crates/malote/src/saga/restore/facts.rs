//! Loads the facts that the checks after a restore ask for.
//!
//! Suppose that the deadline of an order's charge fires. It must not cancel the order if the charge's reply has arrived
//! and is only waiting for a retry, but finding that out costs a statement. The core's `recover` has no I/O, so it
//! names the [`Fact`] that it lacks. This file runs the statement and puts the answer into [`Facts`], with which
//! `recover` is called again. It decides nothing itself, and an ordinary reply needs none of these statements.

use crate::saga::{
    coordinator::Coordinator,
    notes::{execute, fetch},
};
use malote_core::{
    LaneState, ServiceStore, StoreError,
    inbox::Identity,
    internal::{
        operator::Query,
        restore::{EarlierSuccess, Fact, Facts, Stage},
    },
    rows,
    saga::{Loaded, OperationId},
};
use std::time::Instant;
use uuid::Uuid;

impl<S: ServiceStore> Coordinator<S> {
    /// The facts that cost no statement. The saga was loaded after `begun`, so it has any cancellation that a restore
    /// had lost if the scan for those had finished by then.
    pub(in crate::saga) fn facts(&self, loaded: &Loaded, begun: Instant) -> Facts<'_> {
        let code = loaded.instance().and_then(|instance| self.code_for(instance));
        Facts { service: &self.service, code, is_scanned: self.scan.covers(begun), ..Facts::default() }
    }

    /// Loads one fact into `facts`.
    pub(super) async fn load_fact(
        &self,
        tx: &mut S::Tx,
        saga: Uuid,
        fact: Fact,
        facts: &mut Facts<'_>,
    ) -> Result<(), StoreError> {
        match fact {
            Fact::EarlierSuccess { operation, reply, early_prefix } => {
                facts.earlier_success = Some(self.earlier_success(tx, &operation, &reply, early_prefix).await?);
            }
            // A *lane* is the queue of one topic and key. It is busy while a message in it waits for a retry.
            Fact::BusyLanes(lanes) => {
                let states = self.store().lanes(tx, &self.consumer, &lanes).await?;
                facts.has_busy_lane = Some(states.contains(&LaneState::Busy));
            }
            // Has a signal been accepted in time, which is still behind the deadline's message? If not, the statement
            // also keeps this wait from accepting one.
            Fact::AcceptedSignal(wait) => {
                let query = Query::new("yield_to_signal").bind(saga).bind(wait.leg.step).bind(i64::from(wait.attempt));
                facts.has_accepted_signal =
                    Some(execute(self.store(), tx, "looking for a wait's signal", query).await?);
            }
            // Is there a cancellation without a valid signature that an operator has neither redriven nor discarded?
            Fact::OpenCancellation => {
                let query = Query::new("check_unproven_cancellations").bind(&*self.consumer).bind(saga);
                facts.has_open_cancellation =
                    Some(execute(self.store(), tx, "checking an unproven cancellation", query).await?);
            }
            Fact::Provenance => {
                // The *provenance* is what the store knows of this instance and of lost ones with its ID. `recover` has
                // just changed it, and loading the saga renews the transaction's copy. `Accepted` skips the checks that
                // the input has passed.
                self.store().load_saga(tx, saga).await?;
                facts.stage = Stage::Accepted;
            }
        }
        Ok(())
    }

    /// Searches the saga's history for an operator's skip of this operation, or for its success at another service than
    /// the sender of `reply`. A reply that arrived before its step had begun is in the history too, in an entry that
    /// starts with `early_prefix`.
    async fn earlier_success(
        &self,
        tx: &mut S::Tx,
        operation: &OperationId,
        reply: &Identity,
        early_prefix: Option<String>,
    ) -> Result<EarlierSuccess, StoreError> {
        let Some(store) = self.store().internal() else { return Ok(EarlierSuccess::default()) };
        let source = store.stored_key(&reply.source);
        // A *leg* is a step, or one element of a step over a list. The history has its name in full, so it is only
        // escaped here, and not shortened as `stored_key` would.
        let leg = rows::text(&operation.leg.to_string());
        let leg = store.escaped_text(&leg).unwrap_or(leg);
        let query = Query::new("find_earlier_success")
            .bind(&*self.consumer)
            .bind(operation.saga)
            .bind(leg)
            .bind(operation.direction.as_str())
            .bind(&source)
            .bind(early_prefix);
        let found: Option<EarlierSuccess> = fetch(self.store(), tx, "reading a step's history", query).await?.pop();
        Ok(EarlierSuccess { source, ..found.unwrap_or_default() })
    }
}
