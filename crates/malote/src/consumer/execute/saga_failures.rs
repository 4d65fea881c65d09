//! What a coordinator does after one of its messages has failed, in the transaction that records the failure.

use super::{Consumer, ExecutionError, settlement::Outcome, transaction::Member};
use malote_core::{
    ServiceStore,
    internal::{
        coordinator::saga_of,
        delivery::Verdict,
        restore::{Wait, back_off},
    },
};
use std::time::Duration;

/// The command of a continuation queues behind that of the lost saga, while its deadline runs.
const MAX_COMMAND_DELAY: Duration = Duration::from_secs(10);

impl<S: ServiceStore> Consumer<S> {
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
}
