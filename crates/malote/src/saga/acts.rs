//! Processes operator actions on sagas, and announces the versions that this process has code for.
//!
//! The requester (the command line, an admin API) needs no definitions. It stores the action, and a process that has
//! them applies it, in one transaction with the instance and the audit log.

use super::{coordinator::Coordinator, local::LocalMode, upgrade::Obstacle};
use crate::{
    handler::unit_of_work::UnitOfWork,
    health::supervise::Heartbeat,
    telemetry,
    time::{timeout::with_timeout, work_poll::WorkPoll},
};
use malote_core::{
    Causation, Class, Outcome, ServiceStore, Store, StoreError, Transaction,
    inspect::AuditInfo,
    internal::{
        coordinator::TurnOutput,
        restore::{Next, Trigger},
    },
    retry::Policy,
    saga::{ActionOutcome, Input, Loaded, RequestedAction, SagaAction, Stored, Verdict},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};
use uuid::Uuid;

/// How often this process announces its versions.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(60);
/// How often an action is tried at once after transaction conflicts.
const MAX_CONFLICTS: u32 = 5;
/// The most actions in one poll.
const MAX_BATCH: u32 = 256;
/// How long a caller waits for the scan for cancellations, as just after a start.
const SCAN_WAIT: Duration = Duration::from_secs(5);
/// How long it waits for another worker that has taken its action, and how often it looks.
const LOCK_WAIT: Duration = Duration::from_secs(5);
const LOCK_POLL: Duration = Duration::from_millis(50);

impl<S: ServiceStore> Coordinator<S> {
    pub(super) async fn act(
        &self,
        act: &AuditInfo,
        saga: Uuid,
        action: &SagaAction,
    ) -> Result<ActionOutcome, StoreError> {
        let store = self.outbox.store();
        let id = store.ask_deed(act, saga, action).await?;
        let _ = tokio::time::timeout(SCAN_WAIT, self.scan.until_pending(false)).await;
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

    /// Waits while another worker executes an action. Its caller would otherwise take a denial for an acceptance.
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
    async fn process(&self, id: i64, limit: Duration) -> Result<Option<ActionOutcome>, StoreError> {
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
        let (store, begun) = (self.outbox.store(), Instant::now());
        let cause = Causation { trace: telemetry::current(), ..Causation::default() };
        let mut tx = store.begin_bounded(self.outbox.sealer(cause), limit).await?;
        let Some(request) = store.take_act(&mut tx, id).await? else {
            tx.rollback().await?;
            return Ok(None);
        };
        let loaded = store.load_saga(&mut tx, request.saga).await?;
        tx.set_savepoint().await?;
        // a panic or a timeout denies the action like any failure, and blocks no later one
        let outcome = match with_timeout(limit, self.execute(&mut tx, &request, loaded, begun)).await {
            Ok(Execution::Done(turn)) => {
                let says = summary(&turn.change.instance);
                self.write(&mut tx, *turn).await?;
                ActionOutcome { denied: false, says }
            }
            Ok(Execution::Postponed) => return Ok(tx.rollback().await.map(|()| None)?),
            Ok(Execution::Denied(says)) => ActionOutcome { denied: true, says },
            Err(failure) if self.class(&failure) == Class::Conflict => return Err(failure),
            // the requester gets the error, and later actions go on
            Err(failure) => ActionOutcome { denied: true, says: format!("the action failed: {failure}") },
        };
        if outcome.denied {
            tx.undo_to_savepoint().await?;
        }
        store.answer_act(&mut tx, &request, &outcome).await?;
        tx.commit().await?;
        tracing::info!(service = %self.service, saga = %request.saga, act = request.deed.as_str(), denied = outcome.denied, "{}", outcome.says);
        Ok(Some(outcome))
    }

    /// Runs an action's turn. The saga was loaded after `begun`.
    async fn execute(
        &self,
        tx: &mut S::Tx,
        request: &RequestedAction,
        mut loaded: Loaded,
        begun: Instant,
    ) -> Outcome<Execution> {
        let (mut input, mut former) = (Input::Act(request.act.clone(), request.deed.clone()), None);
        if let Some(instance) = loaded.instance()
            && let unit = &mut UnitOfWork::new(self.store(), &self.service)
            && let Some(taken) = Box::pin(self.take_run(tx, unit, instance, None)).await?
        {
            self.write(tx, taken.turn).await?;
            loaded = self.store().load_saga(tx, request.saga).await?;
        }
        if let (Some(to), Loaded::Present(instance)) = (request.deed.upgrade_target(), &mut loaded) {
            former = Some(instance.version);
            input = match Box::pin(self.upgrade(tx, instance, to, request)).await? {
                Ok(input) => input,
                Err(Obstacle::Denied(why)) => return Ok(Execution::Denied(why)),
                Err(Obstacle::NotLoaded) => return Ok(Execution::Postponed),
            };
        }
        let mut facts = self.facts(&loaded, begun);
        let next = self.recover(tx, (request.saga, &loaded), &mut facts, Trigger::Action(&input)).await?;
        Ok(match (next, facts.code, loaded) {
            (Next::Advance, Some(code), Loaded::Present(instance)) => {
                match self.run_turn_from(former, tx, code, instance, input, LocalMode::Isolated).await? {
                    TurnOutput { verdict: Verdict::Denied(why), .. } => Execution::Denied(why),
                    turn => Execution::Done(Box::new(turn)),
                }
            }
            (Next::Reject(why), ..) => Execution::Denied(why),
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

/// Polls for actions in one process, and announces its versions.
pub(crate) struct ActionWorker<S: Store> {
    coordinator: Arc<Coordinator<S>>,
    /// How long an act may take.
    limit: Duration,
    poll: Duration,
    work: WorkPoll,
    heartbeat: Heartbeat,
}

impl<S: ServiceStore> ActionWorker<S> {
    pub(crate) fn new(
        coordinator: Arc<Coordinator<S>>,
        limit: Duration,
        poll: Duration,
        work: WorkPoll,
        heartbeat: Heartbeat,
    ) -> Self {
        Self { coordinator, limit, poll, work, heartbeat }
    }

    /// Runs until stopped; an error of the store ends it, and its supervisor starts it again.
    pub(crate) async fn run(&self) -> Result<(), StoreError> {
        let Self { coordinator, limit, poll, work, heartbeat } = self;
        let store = coordinator.outbox.store();
        coordinator.check_documents().await?;
        store.define_sagas(&coordinator.outlines()).await?;
        // from here on the store refuses such a document, but one may have been stored meanwhile
        coordinator.check_documents().await?;
        let (mut next_announcement, mut last_id) = (Instant::now() + ANNOUNCE_INTERVAL, 0);
        while !heartbeat.stop().is_cancelled() {
            if Instant::now() >= next_announcement {
                next_announcement = Instant::now() + ANNOUNCE_INTERVAL;
                // this shows operators which versions no process has code for
                store.define_sagas(&coordinator.outlines()).await?;
            }
            // an action that cannot be processed stays open and blocks no other: each poll continues after the last
            // one's ids, and wraps around at the newest
            let acts = store.open_acts(last_id, MAX_BATCH).await?;
            heartbeat.working();
            let more = acts.len() == MAX_BATCH as usize;
            last_id = if more { acts[acts.len() - 1] } else { 0 };
            let mut has_executed = false;
            for id in acts {
                match coordinator.process(id, *limit).await {
                    Ok(outcome) => has_executed |= outcome.is_some(),
                    Err(error) => {
                        tracing::error!(service = %coordinator.service, act = id, "{}", malote_core::chain(&error));
                    }
                }
                heartbeat.advanced();
                if heartbeat.stop().is_cancelled() {
                    return Ok(());
                }
            }
            if more && has_executed {
                continue;
            }
            let wait = async {
                tokio::time::sleep(*poll).await;
                // results arrive at this task's own interval, so they must last longer
                let pending = work.wait_for(poll.saturating_mul(2), |work| work.saga_actions);
                tokio::time::timeout_at(next_announcement.into(), pending).await
            };
            heartbeat.stop().run_until_cancelled(heartbeat.idle(wait)).await;
        }
        Ok(())
    }
}
