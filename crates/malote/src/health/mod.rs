//! The readiness of each part of the runtime, for a readiness endpoint.
//!
//! A part is ready when it makes progress. After a failure it counts as failing until it has worked for a probation
//! period, so that a task in a crash loop never looks healthy.
//! An auxiliary part, such as the janitor, is listed and logged like the others, but does not count for readiness.
//!
//! ```text
//!   Starting ──▶ Working ──fails──▶ Failing ──works──▶ on probation, shown as Failing ──period ends──▶ Working
//!                                      ▲                         │
//!                                      └────────── fails ────────┘  (the period doubles)
//! ```

pub(crate) mod supervise;

use malote_core::{
    outage::{Notice, Outage},
    retry::Backoff,
};
use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};
use tokio::{
    sync::watch,
    time::{Instant, timeout},
};
use tracing::Level;

/// The state of a part of the runtime.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    /// Not running yet.
    Starting,
    /// Running and making progress.
    Working,
    /// Running, while another process does the work.
    Standby,
    /// Failing, with the reason.
    Failing(String),
}

impl State {
    fn is_healthy(&self) -> bool {
        matches!(self, Self::Working | Self::Standby)
    }
}

/// The state of every part, by name (`payment relay`, `ledger consumer`).
#[derive(Clone, Default)]
pub struct Health {
    parts: Arc<Mutex<BTreeMap<String, PartHealth>>>,
    changed: Arc<watch::Sender<()>>,
    is_private: bool,
    needs_restart: Arc<AtomicBool>,
}

/// The state a part has reported, and its latest failure.
struct PartHealth {
    reported: State,
    failure: Option<RecentFailure>,
    outage: Outage,
    is_auxiliary: bool,
    held_back: Option<String>,
}

/// A part's latest failure, until it expires.
struct RecentFailure {
    why: String,
    /// Consecutive failures no more than [`Backoff::most`] apart.
    times: u32,
    healthy_since: Option<Instant>,
    /// How long the part must work before it counts as healthy.
    probation: Duration,
    /// How long the part must work before `times` is reset.
    forgotten_after: Duration,
}

impl Health {
    /// Sets the state of a part immediately, without a probation period. Use it for observed facts, such as the age of
    /// a row; tasks are reported by their supervisor.
    pub fn set(&self, part: &str, state: State) {
        self.update(part, state, None, Level::WARN);
    }

    /// Records the state a task reports. After a failure, the probation period grows with `backoff`.
    pub(crate) fn report(&self, part: &str, state: State, backoff: Backoff) {
        self.update(part, state, Some(backoff), Level::WARN);
    }

    /// Records that a task has exited or stalled. If that begins an outage, it is logged as an error.
    pub(crate) fn report_exit(&self, part: &str, why: String, backoff: Backoff) {
        self.update(part, State::Failing(why), Some(backoff), Level::ERROR);
    }

    /// Adds a part that does not count for readiness.
    pub(crate) fn add_auxiliary(&self, part: &str) {
        self.lock().insert(part.to_owned(), PartHealth { is_auxiliary: true, ..PartHealth::new() });
    }

    pub(crate) fn set_held_back(&self, part: &str, why: Option<String>) {
        self.lock().entry(part.to_owned()).or_insert_with(PartHealth::new).held_back = why;
    }

    /// Makes `/health` fail, or succeed again.
    #[doc(hidden)]
    pub fn set_needs_restart(&self, needs_restart: bool) {
        self.needs_restart.store(needs_restart, Relaxed);
    }

    /// Whether only a restart of the process is known to help.
    #[doc(hidden)]
    pub fn needs_restart(&self) -> bool {
        self.needs_restart.load(Relaxed)
    }

    /// Marks a handle whose `/ready` has a port of its own, and so may name databases and hosts.
    #[doc(hidden)]
    pub fn on_private_port(self) -> Self {
        Self { is_private: true, ..self }
    }

    /// Like [`held_back`](Self::held_back), for `/ready`, which may be part of a public router.
    #[doc(hidden)]
    pub fn held_back_for_clients(&self) -> Vec<String> {
        let general = "The identity check holds a service back. Run `malote status` for both sides and the remedy.";
        self.held_back().into_iter().map(|why| if self.is_private { why } else { general.to_owned() }).collect()
    }

    /// Returns why identity checks hold services back. Unlike errors, these texts never contain data.
    #[doc(hidden)]
    pub fn held_back(&self) -> Vec<String> {
        self.lock().values().filter_map(|part| part.held_back.clone()).collect()
    }

    /// Logs a reminder if a part's outage is due for one.
    pub(crate) fn remind(&self, part: &str) {
        let now = Instant::now().into_std();
        let due = self.lock().get_mut(part).and_then(|known| Some((known.outage.remind(now)?, known.reported.clone())));
        if let Some((summary, State::Failing(why))) = due {
            log_failure(part, Notice::Continues(summary), &why, Level::WARN);
        }
    }

    /// Logs outages, because the readiness endpoint gives no reasons.
    fn update(&self, part: &str, state: State, backoff: Option<Backoff>, level: Level) {
        let (mut parts, now) = (self.lock(), Instant::now());
        let mut is_changed = !parts.contains_key(part);
        let known = parts.entry(part.to_owned()).or_insert_with(PartHealth::new);
        match backoff {
            Some(backoff) => known.record(&state, backoff, now),
            None => is_changed |= known.failure.take().is_some(),
        }
        is_changed |= std::mem::replace(&mut known.reported, state.clone()) != state;
        let (notice, ended) = match &state {
            State::Failing(_) => (known.outage.failed(now.into_std()), None),
            State::Working | State::Standby => (None, known.outage.recovered(now.into_std())),
            State::Starting => (None, None),
        };
        drop(parts);
        if let (Some(notice), State::Failing(why)) = (notice, &state) {
            log_failure(part, notice, why, level);
        }
        if let Some(summary) = ended {
            tracing::info!(part, "working again after {summary}");
        }
        if is_changed {
            self.changed.send_replace(());
        }
    }

    /// Returns every part with its state.
    pub fn parts(&self) -> BTreeMap<String, State> {
        let now = Instant::now();
        self.lock().iter().map(|(name, part)| (name.clone(), part.state(now))).collect()
    }

    /// Returns whether the process can do its work: every part but the janitor is working or on standby.
    pub fn is_ready(&self) -> bool {
        self.is_ready_at(Instant::now())
    }

    pub(crate) fn is_ready_at(&self, now: Instant) -> bool {
        self.is_ready_without(&[], now)
    }

    pub(crate) fn is_ready_without(&self, ignored: &[String], now: Instant) -> bool {
        let parts = self.lock();
        !parts.is_empty()
            && parts
                .iter()
                .all(|(name, part)| part.is_auxiliary || part.state(now).is_healthy() || ignored.contains(name))
    }

    /// Waits until the process [is ready](Self::is_ready).
    pub async fn ready(&self) {
        let mut changes = self.changed.subscribe();
        while !self.is_ready() {
            match self.next_recovery() {
                Some(left) => _ = timeout(left, changes.changed()).await,
                None => _ = changes.changed().await,
            }
        }
    }

    /// The time until the next probation period ends.
    fn next_recovery(&self) -> Option<Duration> {
        let now = Instant::now();
        self.lock().values().filter_map(|part| part.failure.as_ref()?.left(now)).min()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<String, PartHealth>> {
        self.parts.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn log_failure(part: &str, notice: Notice, why: &str, level: Level) {
    match notice {
        Notice::Began if level == Level::ERROR => tracing::error!(part, "failing, and will be restarted: {why}"),
        Notice::Began => tracing::warn!(part, "failing: {why}"),
        Notice::Continues(summary) => tracing::warn!(part, "still failing after {summary}: {why}"),
    }
}

impl PartHealth {
    fn new() -> Self {
        Self { reported: State::Starting, failure: None, outage: Outage::NONE, is_auxiliary: false, held_back: None }
    }

    fn record(&mut self, state: &State, backoff: Backoff, now: Instant) {
        self.failure = self.failure.take().filter(|failure| !failure.is_forgotten(now));
        match (state, &mut self.failure) {
            (State::Failing(why), failure) => {
                // without a recovery in between, it is still the same failure
                let times = failure.as_ref().map_or(1, |t| t.times.saturating_add(t.healthy_since.is_some().into()));
                *failure = Some(RecentFailure {
                    why: why.clone(),
                    times,
                    healthy_since: None,
                    probation: backoff.wait(times, 1.0),
                    forgotten_after: backoff.most,
                });
            }
            (state, Some(failure)) if state.is_healthy() => {
                failure.healthy_since.get_or_insert(now);
            }
            _ => {}
        }
    }

    fn state(&self, now: Instant) -> State {
        match &self.failure {
            Some(failure) if self.reported.is_healthy() && failure.left(now).is_some() => State::Failing(format!(
                "working again, on probation for {:?}, after: {}",
                failure.probation, failure.why
            )),
            _ => self.reported.clone(),
        }
    }
}

impl RecentFailure {
    /// The remaining probation; `None` if it is over or has not begun.
    fn left(&self, now: Instant) -> Option<Duration> {
        let since = self.healthy_since?;
        self.probation.checked_sub(now.saturating_duration_since(since)).filter(|left| !left.is_zero())
    }

    fn is_forgotten(&self, now: Instant) -> bool {
        self.healthy_since.is_some_and(|since| now.saturating_duration_since(since) > self.forgotten_after)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const BACKOFF: Backoff = Backoff { first: Duration::from_secs(1), most: Duration::from_secs(8) };

    /// A part with a manual clock.
    struct TestPart(PartHealth, Instant);

    impl TestPart {
        fn new() -> Self {
            Self(PartHealth::new(), Instant::now())
        }
        fn reported(&mut self, state: State) {
            self.0.record(&state, BACKOFF, self.1);
            self.0.reported = state;
        }
        fn fails_and_recovers(&mut self) {
            self.reported(State::Failing("it panicked".into()));
            self.reported(State::Working);
        }
        fn after(&mut self, millis: u64) -> bool {
            self.1 += Duration::from_millis(millis);
            self.0.state(self.1).is_healthy()
        }
    }

    #[test]
    fn what_failed_is_ready_after_it_was_well_for_a_while() {
        let mut part = TestPart::new();
        part.reported(State::Working);
        assert!(part.after(0), "nothing is held against one that never failed");
        part.fails_and_recovers();
        assert!(!part.after(0) && !part.after(999) && part.after(1));
    }

    #[test]
    fn one_that_fails_whenever_it_has_come_up_never_looks_healthy() {
        let mut part = TestPart::new();
        for time in 0..10 {
            part.fails_and_recovers();
            // each time it keeps up a little longer
            assert!(!part.after(900 * (1 << time.min(3))), "time {time}");
        }
    }

    #[test]
    fn a_long_healthy_period_resets_the_probation() {
        let mut part = TestPart::new();
        (0..10).for_each(|_| part.fails_and_recovers());
        assert!(!part.after(7_000) && part.after(2_000));
        part.reported(State::Failing("the broker is away".into()));
        part.reported(State::Standby);
        assert!(!part.after(900) && part.after(100));
    }

    /// A failure's reason changes with each poll, here by its age.
    #[test]
    fn the_log_says_once_why_a_part_is_not_at_work_and_once_that_it_is_again() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let log =
            tracing_subscriber::fmt().without_time().with_ansi(false).with_writer(file.reopen().unwrap()).finish();
        tracing::subscriber::with_default(log, || {
            let health = Health::default();
            let fact = |state| health.set("bank outbox", state);
            let task = |state| health.report("bank backlog", state, BACKOFF);
            for notify in [&fact as &dyn Fn(State), &task] {
                notify(State::Working);
                for age in 61..70 {
                    notify(State::Failing(format!("the oldest waits for {age} s")));
                }
                notify(State::Working);
                notify(State::Working);
            }
        });
        let lines = std::fs::read_to_string(&file).unwrap();
        let lines: Vec<_> = lines.lines().collect();
        assert_eq!(lines.len(), 4, "{lines:#?}");
        for (part, lines) in ["bank outbox", "bank backlog"].into_iter().zip(lines.chunks(2)) {
            assert!(lines.iter().all(|line| line.contains(part)), "{lines:?}");
            assert!(lines[0].contains("waits for 61 s") && lines[1].contains("again"), "{lines:?}");
        }
    }

    #[tokio::test]
    async fn a_state_that_is_set_has_no_probation() {
        let health = Health::default();
        health.set("outbox", State::Failing("the oldest row waits since an hour".into()));
        assert!(!health.is_ready());
        health.set("outbox", State::Working);
        health.ready().await;
    }
}
