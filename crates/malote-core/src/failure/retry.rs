//! Retry policies: exponential backoff with full jitter, limited in attempts and in time.

use super::Class;
use std::time::Duration;

// its former name; see `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use self::OnDeadLetter as Then;

/// How long to wait between attempts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backoff {
    /// Upper bound of the first wait.
    pub first: Duration,
    /// Upper bound of any wait.
    pub most: Duration,
}

impl Default for Backoff {
    fn default() -> Self {
        Self { first: Duration::from_millis(50), most: Duration::from_secs(10) }
    }
}

impl Backoff {
    /// The wait before attempt `attempt + 1`, where `attempt` counts from 1 and `jitter` is uniform in 0..1.
    ///
    /// Full jitter: the wait lies between a floor and a bound that doubles with each attempt, so that messages that
    /// failed together are not retried together. The floor prevents a hot loop.
    pub fn wait(&self, attempt: u32, jitter: f64) -> Duration {
        let bound =
            self.first.saturating_mul(1u32.checked_shl(attempt.saturating_sub(1)).unwrap_or(u32::MAX)).min(self.most);
        let floor = self.first.min(bound) / 10;
        floor.saturating_add(bound.saturating_sub(floor).mul_f64(jitter.clamp(0.0, 1.0)))
    }
}

/// How a failed message is retried, and when it becomes a dead letter.
///
/// By default a message has 20 attempts. The pauses between them grow from a fifth of a second to ten minutes, which
/// makes 25 to 60 minutes in all. The limit of a day is for messages that are deferred, or whose service does not
/// run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Policy {
    /// Maximum number of attempts, including the first. Deferrals do not count, nor do transaction conflicts unless
    /// five occur in a row.
    pub attempts: u32,
    /// Longest time from the first failure to the last attempt.
    pub within: Duration,
    /// The backoff between attempts.
    pub backoff: Backoff,
    /// The timeout of one attempt. Even without a limit, an attempt is taken over after a day, as if its process had
    /// crashed.
    pub deadline: Duration,
    /// What happens to the key after the last attempt.
    pub then: OnDeadLetter,
}

/// What happens to a key when one of its messages becomes a dead letter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OnDeadLetter {
    /// Later messages with the key are handled.
    #[default]
    GoOn,
    /// Later messages wait until an operator redrives or discards the dead letter.
    Hold,
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            attempts: 20,
            within: Duration::from_secs(24 * 3600),
            backoff: Backoff { first: Duration::from_millis(200), most: Duration::from_secs(600) },
            deadline: Duration::from_secs(30),
            then: OnDeadLetter::GoOn,
        }
    }
}

/// What to do with a message after a failed attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// Try again after this time.
    Again(Duration),
    /// Make it a dead letter.
    GiveUp,
}

impl Policy {
    /// Sets the maximum number of attempts, including the first.
    pub fn attempts(mut self, max: u32) -> Self {
        self.attempts = max.max(1);
        self
    }
    /// Sets the longest time from the first failure to the last attempt.
    pub fn within(mut self, limit: Duration) -> Self {
        self.within = limit;
        self
    }
    /// Sets the upper bounds of the first wait and of any wait.
    pub fn backoff(mut self, first: Duration, most: Duration) -> Self {
        self.backoff = Backoff { first, most };
        self
    }
    /// Sets how long one attempt may take.
    pub fn deadline(mut self, limit: Duration) -> Self {
        self.deadline = limit;
        self
    }
    /// Blocks the key after the last attempt, until an operator redrives or discards the dead letter.
    pub fn hold(mut self) -> Self {
        self.then = OnDeadLetter::Hold;
        self
    }

    /// Decides what follows `attempts` failed attempts, the first of them `age` ago. `defer` is a delay requested by
    /// the handler; a deferred attempt must not be counted in `attempts`.
    pub fn next(&self, class: Class, attempts: u32, age: Duration, defer: Option<Duration>, jitter: f64) -> Next {
        match (class, defer) {
            (Class::Final, _) => Next::GiveUp,
            _ if age > self.within => Next::GiveUp,
            (_, Some(wait)) => Next::Again(wait),
            _ if attempts >= self.attempts => Next::GiveUp,
            _ => Next::Again(self.backoff.wait(attempts.max(1), jitter)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_tried_a_bounded_number_of_times_and_for_a_bounded_time() {
        let policy = Policy::default().attempts(3).within(Duration::from_secs(60));
        let (now, late) = (Duration::from_secs(1), Duration::from_secs(61));
        let next = |class, attempts, age, defer| policy.next(class, attempts, age, defer, 0.5);
        assert!(matches!(next(Class::Transient, 2, now, None), Next::Again(_)));
        assert_eq!(next(Class::Transient, 3, now, None), Next::GiveUp);
        assert_eq!(next(Class::Transient, 1, late, None), Next::GiveUp);
        assert_eq!(next(Class::Final, 1, now, None), Next::GiveUp);
        let wait = Duration::from_secs(7);
        assert_eq!(next(Class::Transient, 99, now, Some(wait)), Next::Again(wait));
        assert_eq!(next(Class::Transient, 99, late, Some(wait)), Next::GiveUp);
    }

    #[test]
    fn waits_grow_stay_bounded_and_are_never_nothing() {
        let backoff = Backoff::default();
        let mut last = Duration::ZERO;
        for attempt in 1..200 {
            let bound = backoff.wait(attempt, 1.0);
            assert!(bound >= last && bound <= backoff.most);
            assert!(backoff.wait(attempt, 0.0) > Duration::ZERO);
            last = bound;
        }
        assert_eq!(last, backoff.most);
        let endless = Backoff { first: Duration::MAX, most: Duration::MAX };
        assert!(endless.wait(u32::MAX, 1.0) >= endless.wait(1, 0.0));
    }
}
