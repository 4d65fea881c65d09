//! What a coordinator does after one of its messages has failed, or has queued behind one that has.

use super::{Consumer, ExecutionError, settlement::Outcome, transaction::Member};
use malote_core::{
    Lane, ServiceStore, chain,
    internal::{
        coordinator::saga_of,
        delivery::Verdict,
        restore::{Wait, back_off},
    },
};
use std::{collections::BTreeSet, time::Duration};
use uuid::Uuid;

/// The command of a continuation queues behind that of the lost saga, while its deadline runs.
const MAX_COMMAND_DELAY: Duration = Duration::from_secs(10);

impl<S: ServiceStore> Consumer<S> {
    /// Runs in the transaction that records the failures.
    pub(super) async fn follow_saga_failures(
        &self,
        tx: &mut S::Tx,
        members: &[Member<'_, '_, S>],
        outcomes: &mut [Outcome],
    ) -> Result<(), ExecutionError> {
        let coordinator = self.service.sagas.as_ref().map(|sagas| sagas.coordinator());
        for (Member { message, .. }, outcome) in members.iter().zip(outcomes) {
            let Some((event, error)) = message.envelope().zip(outcome.error.as_ref()) else { continue };
            let waits = saga_of(event).and_then(|saga| Some((saga, Wait::find(saga, &error.why)?)));
            match (&mut outcome.verdict, &coordinator, waits) {
                // a sidecar's participant has no coordinator, but also waits for its service's sagas
                (Verdict::Retry { wait, .. }, _, Some((saga, reason))) if error.fault.defer.is_some() => {
                    *wait =
                        message.history().map_or(*wait, |history| back_off(*wait, (saga, reason), &error.why, history));
                    let is_command = message.route.is_some_and(|route| route.is_command);
                    if is_command {
                        *wait = MAX_COMMAND_DELAY.min(*wait);
                    }
                    if let Some(coordinator) = coordinator.filter(|_| reason.may_show_loss()) {
                        coordinator
                            .after_deferral(tx, event, is_command)
                            .await
                            .map_err(ExecutionError::after_handler)?;
                    }
                }
                // whatever the failure was: it may have preceded the coordinator's own check
                (Verdict::DeadLetter { .. }, Some(coordinator), _) if !message.is_redriven() => {
                    outcome.is_unproven =
                        !coordinator.is_proven(tx, event).await.map_err(ExecutionError::after_handler)?;
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// A new message of a lost saga may follow its start, so the messages that wait for that start are retried at once. This
    /// includes the lost signals, which share no lane with a reply.
    pub(super) async fn wake_lost_sagas(&self, queued: BTreeSet<(Lane, Uuid)>) {
        let (Some(store), Some(sagas)) = (self.service.store.internal(), &self.service.sagas) else { return };
        let coordinator = sagas.coordinator();
        let lanes =
            BTreeSet::from_iter(queued.into_iter().flat_map(|(lane, saga)| [lane, coordinator.timer_lane(saga)]));
        if lanes.is_empty() {
            return;
        }
        match store.end_deferrals(&self.service.name, &Vec::from_iter(lanes), &Wait::loss_markers()).await {
            Ok(()) => self.engine.parked.notify_one(),
            Err(error) => {
                tracing::debug!(service = %self.service.name, "could not retry a saga's messages early: {}", chain(&error))
            }
        }
    }
}
