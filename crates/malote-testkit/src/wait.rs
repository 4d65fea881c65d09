//! The one way in which tests poll. It limits the time without progress, not the total time, so a slow machine passes.
//!
//! For malote's own tests only: not covered by the compatibility promise.

use std::{
    fmt::Debug,
    time::{Duration, Instant},
};

/// How long the observed state may stay unchanged before a test fails.
pub const STALL_LIMIT: Duration = Duration::from_secs(30);
const FIRST_PAUSE: Duration = Duration::from_millis(1);
const LONGEST_PAUSE: Duration = Duration::from_millis(25);
/// A costly read, such as a command, is followed by a pause of its own length, up to this: it competes with the work that it awaits.
const LONGEST_REST: Duration = Duration::from_millis(250);

/// Polls `read` until `is_done` accepts the state, and returns that state.
///
/// Any change of the state is progress. Read what advances (a count, a cursor), and leave out times and ages.
///
/// # Panics
/// If the state does not change for [`STALL_LIMIT`]. The message has `what` and the state.
pub async fn wait_until<T: Debug>(what: &str, mut read: impl AsyncFnMut() -> T, is_done: impl Fn(&T) -> bool) -> T {
    let mut progress = Progress::new(what, Instant::now());
    loop {
        let (began, state) = (Instant::now(), read().await);
        if is_done(&state) {
            return state;
        }
        tokio::time::sleep(progress.observe(&state, Instant::now()).max(rest_after(began))).await;
    }
}

/// For tests without an async runtime.
pub mod blocking {
    use super::{Debug, Instant, Progress, rest_after};

    /// [`super::wait_until`], blocking the thread.
    ///
    /// # Panics
    /// If the state does not change for [`STALL_LIMIT`](super::STALL_LIMIT).
    pub fn wait_until<T: Debug>(what: &str, mut read: impl FnMut() -> T, is_done: impl Fn(&T) -> bool) -> T {
        let mut progress = Progress::new(what, Instant::now());
        loop {
            let (began, state) = (Instant::now(), read());
            if is_done(&state) {
                return state;
            }
            std::thread::sleep(progress.observe(&state, Instant::now()).max(rest_after(began)));
        }
    }
}

fn rest_after(read_began: Instant) -> Duration {
    read_began.elapsed().min(LONGEST_REST)
}

struct Progress<'a> {
    what: &'a str,
    state: Option<String>,
    changed_at: Instant,
    pause: Duration,
}

impl<'a> Progress<'a> {
    fn new(what: &'a str, now: Instant) -> Self {
        Self { what, state: None, changed_at: now, pause: FIRST_PAUSE }
    }

    /// Records a state that is not the expected one. Returns the pause before the next poll.
    fn observe(&mut self, state: &impl Debug, now: Instant) -> Duration {
        let state = format!("{state:#?}");
        if self.state.as_ref() == Some(&state) {
            let stalled = now - self.changed_at > STALL_LIMIT;
            assert!(
                !stalled,
                "no progress for {STALL_LIMIT:?} while waiting until {}; the state is {state}",
                self.what
            );
        } else {
            (self.state, self.changed_at) = (Some(state), now);
        }
        let pause = self.pause;
        self.pause = (pause * 2).min(LONGEST_PAUSE);
        pause
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_progress_never_fails() {
        let start = Instant::now();
        let mut progress = Progress::new("all rows are sent", start);
        for poll in 0..100 {
            assert!(progress.observe(&(poll / 2), start + STALL_LIMIT * poll) <= LONGEST_PAUSE);
        }
    }

    #[test]
    #[should_panic(expected = "while waiting until all rows are sent; the state is 7")]
    fn a_stall_fails_and_prints_the_state() {
        let start = Instant::now();
        let mut progress = Progress::new("all rows are sent", start);
        progress.observe(&7, start);
        progress.observe(&7, start + STALL_LIMIT + FIRST_PAUSE);
    }
}
