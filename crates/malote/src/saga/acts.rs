//! Executes an operator's action on a saga: a retry, a skip, a compensation or an upgrade.
//!
//! Suppose that an order is stuck, and an operator runs `malote saga retry`. The command has no saga definitions, so it only stores the
//! action. A process that has the saga's code then applies it, in one transaction with the instance and the audit log, so that it takes
//! effect once. Each action ends as done or denied. It stays open only while it is postponed: this process lacks the code, or has yet to
//! scan for cancellations.
//!
//! A cancellation is both a row and a message. Restoring the database from a backup can lose the row, while the message remains on the
//! transport. The *scan* finds those messages, and writes their rows again. Before it has finished, a retry or a skip could take a
//! cancelled order past the step after which it cannot be undone.
//!
//! The store's public API also calls an action an *act* or a *deed*: `ask_deed` stores one, `take_act` locks it, and `answer_act` stores
//! its outcome. In a [`RequestedAction`], `deed` is what to do, and `act` is who has asked for it and why.

use super::{coordinator::Coordinator, local::LocalMode, upgrade::Obstacle};
use crate::{handler::unit_of_work::UnitOfWork, telemetry, time::timeout::with_timeout};
use malote_core::{
    Causation, Class, Outcome, ServiceStore, StoreError, Transaction,
    inspect::AuditInfo,
    internal::{
        UpgradeRequest,
        coordinator::TurnOutput,
        restore::{Next, Trigger},
    },
    retry::Policy,
    saga::{ActionOutcome, Input, Loaded, RequestedAction, SagaAction, Stored, Verdict},
};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// How often an action is tried at once after transaction conflicts.
const MAX_CONFLICTS: u32 = 5;
/// How long a caller waits for the scan for cancellations, as just after a start.
const SCAN_WAIT: Duration = Duration::from_secs(5);
/// How long a caller waits for another worker that has locked its action, and how often it looks.
const LOCK_WAIT: Duration = Duration::from_secs(5);
const LOCK_POLL: Duration = Duration::from_millis(50);

impl<S: ServiceStore> Coordinator<S> {
    /// Stores an action, and tries to execute it at once.
    pub(super) async fn act(
        &self,
        audit: &AuditInfo,
        saga: Uuid,
        action: &SagaAction,
    ) -> Result<ActionOutcome, StoreError> {
        let store = self.outbox.store();
        let id = store.ask_deed(audit, saga, action).await?;
        // if the scan takes longer, `process` postpones an action that needs it
        let _ = tokio::time::timeout(SCAN_WAIT, self.scan.until_finished()).await;
        if let Some(outcome) = self.process(id, Policy::default().deadline).await? {
            return Ok(outcome);
        }
        if let Ok(waited) = tokio::time::timeout(LOCK_WAIT, self.until_unlocked(id)).await {
            waited?;
        }
        // another worker has executed it, or it waits for a process that has the code
        let says = "the action is recorded; a process that runs this saga version will execute it".to_owned();
        Ok(store.deed_outcome(id).await?.unwrap_or(ActionOutcome { denied: false, says }))
    }

    /// Waits while another worker executes an action. Without this, the operator would be told that the action is recorded, even if that
    /// worker is about to deny it.
    async fn until_unlocked(&self, id: i64) -> Result<(), StoreError> {
        while self.store().deed_outcome(id).await?.is_none() {
            let mut tx = self.outbox.begin().await?;
            let is_free = self.store().take_act(&mut tx, id).await?.is_some();
            tx.rollback().await?;
            if is_free {
                break;
            }
            tokio::time::sleep(LOCK_POLL).await;
        }
        Ok(())
    }

    /// Processes an action within `limit`. `None` if it is finished, locked elsewhere, of a version without code here,
    /// or has to wait for the scan for cancellations.
    pub(super) async fn process(&self, id: i64, limit: Duration) -> Result<Option<ActionOutcome>, StoreError> {
        for _ in 0..MAX_CONFLICTS {
            match self.try_process(id, limit).await {
                Err(failure) if self.class(&failure) == Class::Conflict => {}
                done => return done.map_err(|failure| self.error(format!("executing saga action {id}"), failure)),
            }
        }
        // the instance is contended, so the next poll tries again
        Ok(None)
    }

    async fn try_process(&self, id: i64, limit: Duration) -> Outcome<Option<ActionOutcome>> {
        let store = self.outbox.store();
        let begun = Instant::now();
        let cause = Causation { trace: telemetry::current(), ..Causation::default() };
        let mut tx = store.begin_bounded(self.outbox.sealer(cause), limit).await?;
        let Some(action) = store.take_act(&mut tx, id).await? else {
            tx.rollback().await?;
            return Ok(None);
        };
        let loaded = store.load_saga(&mut tx, action.saga).await?;
        // a denied action must change nothing, but its outcome is stored in this transaction
        tx.set_savepoint().await?;
        // a panic or a timeout denies the action like any failure, and blocks no later one
        let outcome = match with_timeout(limit, self.execute(&mut tx, &action, loaded, begun)).await {
            Ok(Execution::Done(turn)) => {
                let says = summary(&turn.change.instance);
                self.write(&mut tx, *turn).await?;
                ActionOutcome { denied: false, says }
            }
            Ok(Execution::Postponed) => {
                tx.rollback().await?;
                return Ok(None);
            }
            Ok(Execution::Denied(says)) => ActionOutcome { denied: true, says },
            Err(failure) if self.class(&failure) == Class::Conflict => return Err(failure),
            // the requester gets the error, and later actions go on
            Err(failure) => ActionOutcome { denied: true, says: format!("the action failed: {failure}") },
        };
        if outcome.denied {
            tx.undo_to_savepoint().await?;
        }
        store.answer_act(&mut tx, &action, &outcome).await?;
        tx.commit().await?;
        tracing::info!(service = %self.service, saga = %action.saga, act = action.deed.as_str(), denied = outcome.denied, "{}", outcome.says);
        Ok(Some(outcome))
    }

    /// Applies an action to its saga, which was loaded after `begun`. Returns the *turn* for the caller to save: the changed instance and
    /// its new messages.
    async fn execute(
        &self,
        tx: &mut S::Tx,
        action: &RequestedAction,
        mut loaded: Loaded,
        begun: Instant,
    ) -> Outcome<Execution> {
        // A sidecar may send several consecutive steps to its application in one HTTP request, a *run*. Each step commits on its own, but
        // only the last sends a reply, so the saga may be behind. `take_run` applies the stored replies of the committed steps, so that the
        // action sees them. Its `None` says that no incoming message could be one of those replies.
        if let Some(instance) = loaded.instance() {
            let mut unit = UnitOfWork::new(self.store(), &self.service);
            if let Some(taken) = Box::pin(self.take_run(tx, &mut unit, instance, None)).await? {
                self.write(tx, taken.turn).await?;
                loaded = self.store().load_saga(tx, action.saga).await?;
            }
        }
        let mut input = Input::Act(action.act.clone(), action.deed.clone());
        // an upgrade first moves the loaded instance to another version, and supplies the input for that version's code
        let mut former_version = None;
        if let Some(upgrade) = UpgradeRequest::of(&action.deed)
            && let Loaded::Present(instance) = &mut loaded
        {
            former_version = Some(instance.version);
            input = match Box::pin(self.upgrade(tx, instance, &upgrade, action)).await? {
                Ok(input) => input,
                Err(Obstacle::Denied(why)) => return Ok(Execution::Denied(why)),
                Err(Obstacle::NotLoaded) => return Ok(Execution::Postponed),
            };
        }
        // `recover` denies an action that contradicts what the saga had done before a restore, and postpones one that needs the scan.
        let mut facts = self.facts(&loaded, begun);
        let next = self.recover(tx, (action.saga, &loaded), &mut facts, Trigger::Action(&input)).await?;
        Ok(match (next, facts.code, loaded) {
            (Next::Advance, Some(code), Loaded::Present(instance)) => {
                // `Isolated`: if a step that runs in this transaction fails for good, the saga learns of it, and the action stands
                match self.run_turn_from(former_version, tx, code, instance, input, LocalMode::Isolated).await? {
                    TurnOutput { verdict: Verdict::Denied(why), .. } => Execution::Denied(why),
                    turn => Execution::Done(Box::new(turn)),
                }
            }
            (Next::Reject(why), ..) => Execution::Denied(why),
            // the scan has not finished, or this process lacks the code
            _ => Execution::Postponed,
        })
    }
}

enum Execution {
    Done(Box<TurnOutput>),
    Denied(String),
    /// It waits for a process with the saga's code, or for the scan for cancellations.
    Postponed,
}

/// An instance's status and waiting steps, in a line.
fn summary(instance: &Stored) -> String {
    let status = instance.status.as_str();
    let waiting: Vec<String> = instance.waiting().iter().map(ToString::to_string).collect();
    if waiting.is_empty() { status.to_owned() } else { format!("{status}: {}", waiting.join(", ")) }
}
