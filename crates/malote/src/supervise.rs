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

use crate::{Health, State};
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
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};

/// Longer limits mean no limit, and could overflow the clock.
const NO_LIMIT: Duration = Duration::from_secs(365 * 24 * 3600);

/// How a task ends.
pub(crate) type Ended = Result<(), Box<dyn Error + Send + Sync>>;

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
    grace: Duration,
}

impl Supervisor {
    /// Creates a supervisor without tasks. Stopping takes at most `grace`.
    pub(crate) fn new(health: Health, grace: Duration) -> Self {
        Self { tasks: JoinSet::new(), health, stop: CancellationToken::new(), grace }
    }

    /// Runs the task that `start` creates, and restarts it until the supervisor stops.
    pub(crate) fn keep<F>(&mut self, part: Part, start: impl Fn(Heartbeat) -> F + Send + 'static)
    where
        F: Future<Output = Ended> + Send + 'static,
    {
        let monitor = TaskMonitor { health: self.health.clone(), stop: self.stop.clone(), grace: self.grace, part };
        monitor.heartbeat().report(State::Starting);
        // boxed, or tokio's task and the monitor would be compiled once for each kind of task
        self.tasks.spawn(monitor.run(Box::new(move |heartbeat| Box::pin(start(heartbeat)))));
    }

    /// Stops all tasks, and waits for at most the grace period. False if some had to be aborted.
    pub(crate) async fn stop(mut self) -> bool {
        self.stop.cancel();
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        tokio::time::timeout(self.grace, ended).await.is_ok()
    }
}

/// Monitors and restarts one task.
struct TaskMonitor {
    part: Part,
    health: Health,
    stop: CancellationToken,
    grace: Duration,
}

impl TaskMonitor {
    fn heartbeat(&self) -> Heartbeat {
        Heartbeat(Arc::new(HeartbeatState {
            name: self.part.name(),
            part: self.part.clone(),
            health: self.health.clone(),
            stop: self.stop.clone(),
            grace: self.grace,
            last: Mutex::new(LastHeartbeat { heartbeat: Instant::now(), idle: 0 }),
        }))
    }

    async fn run(self, start: Box<dyn Fn(Heartbeat) -> BoxFuture<'static, Ended> + Send>) {
        let mut attempt = 0u32;
        while !self.stop.is_cancelled() {
            let (started, heartbeat) = (Instant::now(), self.heartbeat());
            let why = watch(&heartbeat, start(heartbeat.clone())).await;
            if self.stop.is_cancelled() {
                return;
            }
            // a long successful run resets the backoff
            let ran_well = started.elapsed() > self.part.backoff.most.max(self.part.limit);
            attempt = if ran_well { 1 } else { attempt.saturating_add(1) };
            let wait = self.part.backoff.wait(attempt, fastrand::f64());
            tracing::error!(part = heartbeat.0.name, "starts again in {wait:.1?}: {why}");
            let labels = [("service", self.part.service.to_string()), ("task", self.part.task.to_owned())];
            metrics::counter!("malote_task_restarts_total", &labels).increment(1);
            heartbeat.failing(why);
            self.stop.run_until_cancelled(sleep(wait)).await;
        }
    }
}

/// Runs a task until it exits or its heartbeat stops, and returns the reason.
async fn watch(heartbeat: &Heartbeat, task: BoxFuture<'static, Ended>) -> String {
    // spawned, so that a panic is contained and a stalled task can be aborted
    let mut task = AbortOnDropHandle::new(tokio::spawn(task));
    tokio::select! {
        ended = &mut task => exit_reason(ended),
        () = heartbeat.overdue() => {
            let why = format!("it did not advance for {:?}", heartbeat.0.part.limit);
            // log first: a task that blocks its thread cannot be aborted until it yields
            tracing::error!(part = heartbeat.0.name, "{why}: it is being stopped, and starts again once it has ended");
            heartbeat.failing(&*why);
            task.abort();
            // two instances of a task must never overlap
            match (&mut task).await {
                Err(ended) if ended.is_cancelled() => why,
                ended => exit_reason(ended),
            }
        }
    }
}

fn exit_reason(ended: Result<Ended, JoinError>) -> String {
    match ended {
        Ok(Ok(())) => "it ended by itself".to_owned(),
        Ok(Err(error)) => Failure::Error(error).to_string(),
        Err(ended) if ended.is_panic() => "it panicked".to_owned(),
        Err(_) => "it was cut off".to_owned(),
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
pub(crate) struct Heartbeat(Arc<HeartbeatState>);

struct HeartbeatState {
    part: Part,
    name: String,
    health: Health,
    stop: CancellationToken,
    grace: Duration,
    last: Mutex<LastHeartbeat>,
}

#[derive(Clone, Copy)]
struct LastHeartbeat {
    heartbeat: Instant,
    /// The number of pending [`Heartbeat::idle`] waits.
    idle: usize,
}

impl Heartbeat {
    /// Reports progress. A task must call it more often than its limit.
    pub(crate) fn advanced(&self) {
        self.last().heartbeat = Instant::now();
    }

    /// Reports success. Call it after the work: otherwise a restarted task looks healthy until it hits the same
    /// unresponsive database again.
    pub(crate) fn working(&self) {
        self.report(State::Working);
    }

    /// Reports that another process does the work.
    pub(crate) fn standby(&self) {
        self.report(State::Standby);
    }

    /// Reports that the task runs but makes no progress.
    pub(crate) fn failing(&self, why: impl Into<String>) {
        self.report(State::Failing(why.into()));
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
        TaskMonitor { part, health: Health::default(), stop: CancellationToken::new(), grace: NO_LIMIT }.heartbeat()
    }

    /// For reporting conditions other than the task's own state.
    pub(crate) fn health(&self) -> &Health {
        &self.0.health
    }

    /// Cancelled when the shutdown begins.
    pub(crate) fn stop(&self) -> &CancellationToken {
        &self.0.stop
    }

    /// How long a task may take to finish after the shutdown begins: half of the grace period, which leaves time to
    /// release unfinished work.
    pub(crate) fn time_to_finish(&self) -> Duration {
        self.0.grace / 2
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

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        future::pending,
        sync::atomic::{AtomicUsize, Ordering::SeqCst},
    };
    use tokio::sync::Semaphore;

    const LONG: Duration = Duration::from_secs(30);

    /// Supervises `task`, which gets the number of its start, while `until` runs.
    async fn supervised<F>(
        task: impl Fn(usize, Heartbeat) -> F + Send + 'static,
        until: impl AsyncFnOnce(Health, &AtomicUsize),
    ) where
        F: Future<Output = Ended> + Send + 'static,
    {
        let (health, starts) = (Health::default(), Arc::new(AtomicUsize::new(0)));
        let mut supervisor = Supervisor::new(health.clone(), LONG);
        let backoff = Backoff { first: Duration::from_millis(200), most: Duration::from_millis(800) };
        let part = Part { service: "test".into(), task: "task", limit: Duration::from_millis(400), backoff };
        let count = starts.clone();
        supervisor.keep(part, move |heartbeat| task(count.fetch_add(1, SeqCst) + 1, heartbeat));
        tokio::time::timeout(LONG, until(health, &starts)).await.expect("in time");
        assert!(supervisor.stop().await);
    }

    async fn work(heartbeat: Heartbeat) -> Ended {
        heartbeat.working();
        while heartbeat.stop().run_until_cancelled(sleep(Duration::from_millis(10))).await.is_some() {
            heartbeat.advanced();
        }
        Ok(())
    }

    /// Waits until it was started `times` times; `always` has to hold at each look.
    async fn until_started(times: usize, starts: &AtomicUsize, always: impl Fn() -> bool) {
        while starts.load(SeqCst) < times {
            assert!(always(), "at start {}", starts.load(SeqCst));
            sleep(Duration::from_millis(1)).await; // between two looks
        }
    }

    #[tokio::test]
    async fn a_task_that_panics_once_is_started_again() {
        let panics_once = |start, heartbeat: Heartbeat| async move {
            assert!(start > 1, "the first start");
            work(heartbeat).await
        };
        supervised(panics_once, async |health, starts| {
            health.ready().await;
            assert_eq!(starts.load(SeqCst), 2);
        })
        .await;
    }

    #[tokio::test]
    async fn a_task_that_always_panics_never_looks_healthy_again() {
        // says that it works, and panics when somebody has looked since
        let looked = Arc::new(Semaphore::new(0));
        let seen = looked.clone();
        let panics = move |_, heartbeat: Heartbeat| {
            let seen = seen.clone();
            async move {
                heartbeat.working();
                seen.forget_permits(usize::MAX);
                // two, as the first look may have begun before
                match heartbeat.stop().run_until_cancelled(seen.acquire_many(2)).await {
                    Some(_) => panic!("each time"),
                    None => Ok(()),
                }
            }
        };
        supervised(panics, async |health, starts| {
            until_started(2, starts, || (looked.add_permits(1), true).1).await;
            let red = || {
                let red = !health.is_ready();
                looked.add_permits(1);
                red
            };
            until_started(10, starts, red).await;
        })
        .await;
    }

    #[tokio::test]
    async fn a_task_that_does_not_advance_is_started_again() {
        let stands_still = |start, heartbeat: Heartbeat| async move {
            if start == 1 {
                heartbeat.working();
                pending::<()>().await;
            }
            work(heartbeat).await
        };
        supervised(stands_still, async |health, starts| {
            until_started(2, starts, || true).await;
            assert!(format!("{:?}", health.parts()).contains("did not advance"), "{:?}", health.parts());
            health.ready().await;
            assert_eq!(starts.load(SeqCst), 2);
        })
        .await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_task_that_blocks_its_thread_is_told_while_it_does() {
        let (release, released) = std::sync::mpsc::channel::<()>();
        let released = Arc::new(Mutex::new(released));
        let blocks = move |start, heartbeat: Heartbeat| {
            let released = released.clone();
            async move {
                heartbeat.working();
                if start == 1 {
                    // nothing but its own end ends this
                    let _ = released.lock().unwrap().recv();
                }
                work(heartbeat).await
            }
        };
        supervised(blocks, async move |health, starts| {
            while !format!("{:?}", health.parts()).contains("did not advance") {
                sleep(Duration::from_millis(1)).await; // between two looks
            }
            assert_eq!(starts.load(SeqCst), 1, "two of one kind are never at work side by side");
            drop(release);
            health.ready().await;
            assert_eq!(starts.load(SeqCst), 2);
        })
        .await;
    }

    #[tokio::test]
    async fn one_that_waits_for_what_may_never_come_is_left_alone() {
        let waits = |_, heartbeat: Heartbeat| async move {
            heartbeat.working();
            heartbeat.stop().run_until_cancelled(heartbeat.idle(pending::<()>())).await;
            Ok(())
        };
        // a second task, which stalls, shows that the limit has passed
        let is_restarted = async |_: Health, starts: &AtomicUsize| until_started(3, starts, || true).await;
        let stands_still = |_, heartbeat: Heartbeat| async move {
            heartbeat.stop().cancelled().await;
            Ok(())
        };
        let waiting = supervised(waits, async |health, starts| {
            supervised(stands_still, is_restarted).await;
            assert!(health.is_ready());
            assert_eq!(starts.load(SeqCst), 1);
        });
        waiting.await;
    }
}
