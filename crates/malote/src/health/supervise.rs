//! Supervises background tasks.
//!
//! A detached task can exit, panic or stall unnoticed. Each task therefore has a monitor that restarts it with backoff,
//! counts the restart (`malote_task_restarts_total`), and reports to [`Health`].
//!
//! ```text
//!   keep ──▶ task ──beats──▶ … ──beats──▶ ended, panicked, or no heartbeat for too long (aborted)
//!              ▲                                          │
//!              └───────── pause, longer each time ◀───────┘
//! ```

use crate::health::{Health, State};
use malote_core::{BoxFuture, Failure, retry::Backoff};
use std::{
    error::Error,
    future::Future,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::{
    task::{JoinError, JoinSet},
    time::{Instant, sleep, sleep_until},
};
use tokio_util::{
    sync::CancellationToken,
    task::{AbortOnDropHandle, TaskTracker, task_tracker::TaskTrackerToken},
};

/// Longer limits mean no limit, and could overflow the clock.
const NO_LIMIT: Duration = Duration::from_secs(365 * 24 * 3600);

/// How often a task's outage is checked for a due reminder.
const REMINDER_POLL: Duration = Duration::from_secs(10);

/// How a task ends.
pub(crate) type Ended = Result<(), Box<dyn Error + Send + Sync>>;

/// Creates one run of a task.
type Start = Box<dyn Fn(Heartbeat) -> BoxFuture<'static, Ended> + Send>;

/// The name and limits of a supervised task.
#[derive(Clone)]
pub(crate) struct Part {
    /// The service it belongs to.
    pub service: Arc<str>,
    /// What it does there: `relay`, `consumer`.
    pub task: &'static str,
    /// Longest time without a heartbeat.
    pub limit: Duration,
    /// Pauses between starts.
    pub backoff: Backoff,
}

impl Part {
    /// Its name in [`Health`].
    fn name(&self) -> String {
        format!("{} {}", self.service, self.task)
    }
}

/// All tasks of a runtime.
pub(crate) struct Supervisor {
    tasks: JoinSet<()>,
    health: Health,
    stop: CancellationToken,
    grace: Grace,
    /// Whether a task owns it.
    is_nested: bool,
}

/// The two phases of a shutdown.
#[derive(Clone)]
pub(crate) struct Grace {
    /// The longest wait for the handlers and calls that are running.
    drain: Duration,
    /// The time that tasks have after that.
    finish: Duration,
    user_code: TaskTracker,
}

impl Grace {
    pub(crate) fn new(drain: Duration, finish: Duration) -> Self {
        Self { drain, finish, user_code: TaskTracker::new() }
    }

    async fn drained(&self) {
        let _ = tokio::time::timeout(self.drain, self.user_code.wait()).await;
    }
}

impl Supervisor {
    /// Creates a supervisor without tasks.
    pub(crate) fn new(health: Health, grace: Grace) -> Self {
        Self { tasks: JoinSet::new(), health, stop: CancellationToken::new(), grace, is_nested: false }
    }

    /// Runs the task that `start` creates, and restarts it until the supervisor stops.
    pub(crate) fn keep<F>(&mut self, part: Part, start: impl Fn(Heartbeat) -> F + Send + 'static)
    where
        F: Future<Output = Ended> + Send + 'static,
    {
        let monitor =
            TaskMonitor { health: self.health.clone(), stop: self.stop.clone(), grace: self.grace.clone(), part };
        // replacing a task is no reason to take the process out of service
        if !(self.is_nested && self.health.parts().contains_key(&monitor.part.name())) {
            monitor.heartbeat().report(State::Starting);
        }
        // boxed, or tokio's task and the monitor would be compiled once for each kind of task
        self.tasks.spawn(monitor.run(Box::new(move |heartbeat| Box::pin(start(heartbeat)))));
    }

    /// Excludes a task from readiness: the process can do its work without it. Call it before [`keep`](Self::keep).
    pub(crate) fn mark_auxiliary(&self, part: &Part) {
        self.health.add_auxiliary(&part.name());
    }

    /// Stops all tasks, and waits for at most the grace period. False if some had to be aborted.
    pub(crate) async fn stop(mut self) -> bool {
        self.grace.user_code.close();
        self.stop.cancel();
        self.grace.drained().await;
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        tokio::time::timeout(self.grace.finish, ended).await.is_ok()
    }
}

/// Monitors and restarts one task.
struct TaskMonitor {
    part: Part,
    health: Health,
    stop: CancellationToken,
    grace: Grace,
}

impl TaskMonitor {
    fn heartbeat(&self) -> Heartbeat {
        let state = Arc::new(HeartbeatState {
            name: self.part.name(),
            part: self.part.clone(),
            health: self.health.clone(),
            stop: self.stop.clone(),
            grace: self.grace.clone(),
            last: Mutex::new(LastHeartbeat { heartbeat: Instant::now(), idle: 0 }),
        });
        Heartbeat(state, self.stop.clone(), false)
    }

    async fn run(self, start: Start) {
        let name = self.part.name();
        // a task may report a failure once, and then wait in silence
        let remind = async {
            loop {
                sleep(REMINDER_POLL).await;
                self.health.remind(&name);
            }
        };
        tokio::select! {
            () = self.restart_until_stopped(start) => {}
            () = remind => {}
        }
    }

    async fn restart_until_stopped(&self, start: Start) {
        let (mut attempt, mut has_crashed) = (0u32, false);
        while !self.stop.is_cancelled() {
            let (started, heartbeat) = (Instant::now(), self.heartbeat().following(has_crashed));
            let why;
            (why, has_crashed) = watch(&heartbeat, start(heartbeat.clone())).await;
            if self.stop.is_cancelled() {
                return;
            }
            // a long successful run resets the backoff
            let ran_well = started.elapsed() > self.part.backoff.most.max(self.part.limit);
            attempt = if ran_well { 1 } else { attempt.saturating_add(1) };
            let wait = self.part.backoff.wait(attempt, fastrand::f64());
            tracing::debug!(part = heartbeat.0.name, "restarting in {wait:.1?}: {why}");
            let labels = [("service", self.part.service.to_string()), ("task", self.part.task.to_owned())];
            metrics::counter!("malote_task_restarts_total", &labels).increment(1);
            heartbeat.exited(why);
            self.stop.run_until_cancelled(sleep(wait)).await;
        }
    }
}

/// Runs a task until it exits or its heartbeat stops, and returns the reason, and whether it has panicked or stalled.
async fn watch(heartbeat: &Heartbeat, task: BoxFuture<'static, Ended>) -> (String, bool) {
    // spawned, so that a panic is contained and a stalled task can be aborted
    let mut task = AbortOnDropHandle::new(tokio::spawn(task));
    tokio::select! {
        ended = &mut task => {
            let has_panicked = ended.is_err();
            (exit_reason(ended), has_panicked)
        }
        () = heartbeat.overdue() => {
            let why = format!("no progress for {:?}", heartbeat.0.part.limit);
            // report first: a task that blocks its thread cannot be aborted until it yields
            heartbeat.exited(why.clone());
            task.abort();
            // two instances of a task must never overlap
            match (&mut task).await {
                Err(ended) if ended.is_cancelled() => (why, true),
                ended => (exit_reason(ended), true),
            }
        }
    }
}

fn exit_reason(ended: Result<Ended, JoinError>) -> String {
    match ended {
        Ok(Ok(())) => "it exited unexpectedly".to_owned(),
        Ok(Err(error)) => Failure::Error(error).to_string(),
        Err(ended) if ended.is_panic() => "it panicked".to_owned(),
        Err(_) => "it was aborted".to_owned(),
    }
}

/// Sleeps for `total`, and calls `heartbeat` after each `step` of it.
pub(crate) async fn sleep_in_steps(total: Duration, step: Duration, heartbeat: impl Fn()) {
    let mut left = total;
    while !left.is_zero() {
        sleep(left.min(step)).await;
        left = left.saturating_sub(step);
        heartbeat();
    }
}

/// A task's handle for reporting progress and observing shutdown. Clones share state.
#[derive(Clone)]
pub(crate) struct Heartbeat(Arc<HeartbeatState>, CancellationToken, bool);

struct HeartbeatState {
    part: Part,
    name: String,
    health: Health,
    stop: CancellationToken,
    grace: Grace,
    last: Mutex<LastHeartbeat>,
}

#[derive(Clone, Copy)]
struct LastHeartbeat {
    heartbeat: Instant,
    /// The number of pending [`Heartbeat::idle`] waits.
    idle: usize,
}

impl Heartbeat {
    pub(crate) fn following(self, crash: bool) -> Self {
        Self(self.0, self.1, crash)
    }

    /// Whether the task's previous run has panicked or stalled.
    pub(crate) fn follows_crash(&self) -> bool {
        self.2
    }

    /// Reports progress. A task must call it more often than its limit.
    pub(crate) fn advanced(&self) {
        self.last().heartbeat = Instant::now();
    }

    /// Reports success. Call it after the work: otherwise a restarted task looks healthy until it hits the same
    /// unresponsive database again.
    pub(crate) fn working(&self) {
        self.report(State::Working);
    }

    /// Reports that the task waits to start.
    pub(crate) fn starting(&self) {
        self.report(State::Starting);
    }

    /// Sets the state without a probation period, with the reason that `/ready` shows.
    pub(crate) fn set_held_back(&self, state: State, why: Option<String>) {
        self.0.health.set_held_back(&self.0.name, why);
        self.0.health.set(&self.0.name, state);
    }

    /// Reports that another process does the work.
    pub(crate) fn standby(&self) {
        self.report(State::Standby);
    }

    /// Reports that the task runs but makes no progress.
    pub(crate) fn failing(&self, why: impl Into<String>) {
        self.report(State::Failing(why.into()));
    }

    fn exited(&self, why: String) {
        self.0.health.report_exit(&self.0.name, why, self.0.part.backoff);
    }

    fn report(&self, state: State) {
        self.advanced();
        self.0.health.report(&self.0.name, state, self.0.part.backoff);
    }

    /// Awaits an event that may never happen, such as a message. No heartbeat is expected meanwhile.
    pub(crate) async fn idle<T>(&self, event: impl Future<Output = T>) -> T {
        struct ExitGuard<'b>(&'b Heartbeat);
        impl Drop for ExitGuard<'_> {
            fn drop(&mut self) {
                let mut last = self.0.last();
                (last.idle, last.heartbeat) = (last.idle - 1, Instant::now());
            }
        }
        self.last().idle += 1;
        let _leave = ExitGuard(self);
        event.await
    }

    /// A heartbeat without a supervisor, for tests.
    #[cfg(all(test, feature = "sqlite"))]
    pub(crate) fn detached() -> Self {
        let part = Part { service: "test".into(), task: "task", limit: NO_LIMIT, backoff: Backoff::default() };
        let grace = Grace::new(Duration::ZERO, NO_LIMIT);
        TaskMonitor { part, health: Health::default(), stop: CancellationToken::new(), grace }.heartbeat()
    }

    /// The time of the last heartbeat; `None` while none is expected.
    #[cfg(all(test, feature = "sqlite"))]
    pub(crate) fn silent_since(&self) -> Option<Instant> {
        let last = *self.last();
        (last.idle == 0).then_some(last.heartbeat)
    }

    /// For reporting conditions other than the task's own state.
    pub(crate) fn health(&self) -> &Health {
        &self.0.health
    }

    /// A supervisor for tasks that this one starts and stops.
    pub(crate) fn supervisor(&self) -> Supervisor {
        let grace = Grace::new(self.0.grace.drain, self.0.grace.finish);
        Supervisor { is_nested: true, ..Supervisor::new(self.0.health.clone(), grace) }
    }

    /// Cancelled when the shutdown begins.
    pub(crate) fn stop(&self) -> &CancellationToken {
        &self.1
    }

    /// The same heartbeat, for a task that `stop` ends before the shutdown.
    pub(crate) fn stopped_by(&self, stop: CancellationToken) -> Self {
        Self(self.0.clone(), stop, self.2)
    }

    /// How long a task may take to finish its work at a shutdown. As much is left to release unfinished work.
    pub(crate) fn time_to_finish(&self) -> Duration {
        self.0.grace.finish / 2
    }

    /// A shutdown waits for the handler or call that holds this token.
    pub(crate) fn user_code(&self) -> TaskTrackerToken {
        self.0.grace.user_code.token()
    }

    /// During a shutdown, waits for the running handlers and calls.
    pub(crate) async fn drained(&self) {
        if self.0.stop.is_cancelled() {
            self.0.grace.drained().await;
        }
    }

    /// Resolves when the heartbeat is overdue. Checks twice, so that the task gets to run after the whole process was
    /// suspended or starved.
    async fn overdue(&self) {
        let limit = self.0.part.limit.min(NO_LIMIT);
        let mut suspect = None;
        loop {
            let LastHeartbeat { heartbeat: last, idle } = *self.last();
            let due = last + limit;
            if idle > 0 || self.0.stop.is_cancelled() || Instant::now() < due {
                suspect = None;
                sleep_until(due.max(Instant::now() + limit / 8)).await;
            } else if suspect == Some(last) {
                return;
            } else {
                suspect = Some(last);
                sleep(limit / 8).await;
            }
        }
    }

    fn last(&self) -> MutexGuard<'_, LastHeartbeat> {
        self.0.last.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Creates a task.
pub(crate) type StartTask = Arc<dyn Fn(Heartbeat) -> BoxFuture<'static, Ended> + Send + Sync>;

/// How long a task that runs handlers may go without a heartbeat. An attempt may use its whole deadline, and then wait as
/// long again to finish.
pub(crate) fn attempt_limit(deadline: Duration, stall: Duration) -> Duration {
    deadline.saturating_mul(2).saturating_add(stall)
}

#[cfg(test)]
mod tests {
    use super::*;
    use malote_testkit::wait::{STALL_LIMIT, wait_until};
    use std::future::pending;

    /// For a task that is to exceed its limit.
    const SHORT: Duration = Duration::from_millis(40);

    /// The task's state as each of its runs found it.
    #[derive(Clone, Default)]
    struct Runs(Arc<Mutex<Vec<State>>>);

    impl Runs {
        fn all(&self) -> Vec<State> {
            self.0.lock().unwrap().clone()
        }

        async fn until(&self, count: usize) -> Vec<State> {
            wait_until("the task has started again", async || self.all(), |all| all.len() >= count).await
        }
    }

    /// Supervises `task`, which gets the number of its run.
    fn supervise<F>(
        limit: Duration,
        task: impl Fn(usize, Heartbeat) -> F + Clone + Send + 'static,
    ) -> (Supervisor, Health, Runs)
    where
        F: Future<Output = Ended> + Send + 'static,
    {
        let (health, runs) = (Health::default(), Runs::default());
        let mut supervisor = Supervisor::new(health.clone(), Grace::new(Duration::ZERO, STALL_LIMIT));
        let backoff = Backoff { first: Duration::from_millis(2), most: Duration::from_millis(8) };
        let all = runs.clone();
        supervisor.keep(Part { service: "test".into(), task: "task", limit, backoff }, move |heartbeat| {
            let (all, task) = (all.clone(), task.clone());
            async move {
                all.0.lock().unwrap().extend(heartbeat.health().parts().into_values());
                task(all.all().len(), heartbeat).await
            }
        });
        (supervisor, health, runs)
    }

    async fn work(heartbeat: Heartbeat) -> Ended {
        heartbeat.working();
        heartbeat.idle(heartbeat.stop().cancelled()).await;
        Ok(())
    }

    async fn stands_still(heartbeat: Heartbeat) -> Ended {
        heartbeat.working();
        heartbeat.stop().run_until_cancelled(pending::<()>()).await;
        Ok(())
    }

    async fn until_ready(health: &Health) {
        tokio::time::timeout(STALL_LIMIT, health.ready()).await.expect("ready");
    }

    fn did_not_advance(state: &State) -> bool {
        matches!(state, State::Failing(why) if why.contains("no progress"))
    }

    #[tokio::test]
    async fn a_task_that_panics_once_is_started_again() {
        let (supervisor, health, runs) = supervise(NO_LIMIT, |run, heartbeat| async move {
            assert!(run > 1, "the first run");
            work(heartbeat).await
        });
        until_ready(&health).await;
        assert_eq!(runs.all(), [State::Starting, State::Failing("it panicked".into())]);
        assert!(supervisor.stop().await);
    }

    #[tokio::test]
    async fn a_task_that_always_panics_never_looks_healthy_again() {
        let (looks, mut looked) = tokio::sync::mpsc::unbounded_channel();
        let (supervisor, _, _) = supervise(NO_LIMIT, move |_, heartbeat: Heartbeat| {
            let looks = looks.clone();
            async move {
                let now = Instant::now();
                heartbeat.working();
                looks.send(heartbeat.health().is_ready_at(now)).unwrap();
                panic!("each time")
            }
        });
        for run in 1..=10 {
            assert_eq!(tokio::time::timeout(STALL_LIMIT, looked.recv()).await.unwrap(), Some(run == 1), "run {run}");
        }
        assert!(supervisor.stop().await);
    }

    #[tokio::test]
    async fn a_task_that_does_not_advance_is_started_again() {
        let (supervisor, health, runs) = supervise(SHORT, |run, heartbeat| async move {
            if run == 1 { stands_still(heartbeat).await } else { work(heartbeat).await }
        });
        assert!(did_not_advance(&runs.until(2).await[1]), "{:?}", runs.all());
        until_ready(&health).await;
        assert_eq!(runs.all().len(), 2);
        assert!(supervisor.stop().await);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_task_that_blocks_its_thread_is_told_while_it_does() {
        let (release, released) = std::sync::mpsc::channel::<()>();
        let released = Arc::new(Mutex::new(released));
        let (supervisor, health, runs) = supervise(SHORT, move |run, heartbeat: Heartbeat| {
            let released = released.clone();
            async move {
                heartbeat.working();
                if run == 1 {
                    // nothing but its own end ends this
                    let _ = released.lock().unwrap().recv();
                }
                work(heartbeat).await
            }
        });
        runs.until(1).await;
        wait_until("it is reported", async || health.parts(), |parts| parts.values().any(did_not_advance)).await;
        assert_eq!(runs.all().len(), 1, "two of one kind are never at work side by side");
        drop(release);
        runs.until(2).await;
        until_ready(&health).await;
        assert!(supervisor.stop().await);
    }

    #[tokio::test]
    async fn one_that_waits_for_what_may_never_come_is_left_alone() {
        let (waiting, health, runs) = supervise(SHORT, |_, heartbeat| work(heartbeat));
        // a second task, which stalls, shows that the limit has passed
        let (stalling, _, restarts) = supervise(SHORT, |_, heartbeat| stands_still(heartbeat));
        restarts.until(3).await;
        assert!(health.is_ready());
        assert_eq!(runs.all().len(), 1);
        assert!(waiting.stop().await && stalling.stop().await);
    }
}
