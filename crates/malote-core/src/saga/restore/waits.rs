//! Why a coordinator defers a saga's message that it cannot apply yet, and for how long.
//!
//! Suppose that the reply "charged" arrives for an order that the database lacks. Its start may commit in a moment, or
//! a restore may have lost it, so the reply is *parked*: stored, and tried again later. Each such reason is a [`Wait`],
//! with a fixed text and a first delay. The delay grows while the reason stays the same, up to a minute.
//!
//! A *pivot* is the step after which a saga cannot be cancelled. After a restore, a *scan* of the unread messages looks
//! for lost cancellations, and one without a valid signature is *unproven*.

use crate::{delivery::History, failure::Failure};
use std::time::Duration;
use uuid::Uuid;

const LONGEST_DELAY: Duration = Duration::from_secs(60);
/// How many deferrals keep the first delay. Most waits are short, and should end soon after their cause.
const QUICK_DEFERRALS: usize = 4;

/// What a message waits for. A parked message stores only the text of its failure, which [`find`](Self::find) reads
/// back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wait {
    /// Its saga does not exist.
    NotFound,
    /// An operator has to choose between its saga and a lost one.
    Held,
    /// It would send the pivot of a saga with an unproven cancellation.
    UnprovenCancellation,
    /// It would send a pivot before the scan for lost cancellations.
    ScanPending,
    /// It is a step's deadline, and the step's reply may have arrived in time and be parked.
    ReplyParked,
    /// It would make a restored saga compensate before that has come as far as it had before the restore.
    CatchingUp,
    /// It is a timer that the saga has yet to set.
    TimerNotSet,
    /// This process cannot run the saga's version.
    NoCode,
}

impl Wait {
    pub(super) const ALL: [Self; 8] = [
        Self::NotFound,
        Self::Held,
        Self::UnprovenCancellation,
        Self::ScanPending,
        Self::ReplyParked,
        Self::CatchingUp,
        Self::TimerNotSet,
        Self::NoCode,
    ];

    /// The waits of messages that may belong to a lost saga.
    const OF_LOSS: [Self; 2] = [Self::NotFound, Self::Held];

    /// The part of the text that identifies it. The stores' SQL statement `status_waits` matches that of `NotFound`, so
    /// it must not change.
    fn marker(self) -> &'static str {
        match self {
            Self::NotFound => "not found: its start has not committed",
            Self::Held => "a restore has lost a saga with this ID or cause",
            Self::UnprovenCancellation => "its pivot waits for an unproven cancellation",
            Self::ScanPending => "the timer topic has not been scanned for cancellations yet",
            Self::ReplyParked => "a reply arrived before this deadline and is parked",
            Self::CatchingUp => "it may not compensate before it has caught up with the saga that a restore has lost",
            Self::TimerNotSet => "this timer fired before a restore, and waits for the reply that sets it",
            Self::NoCode => "this process does not run",
        }
    }

    /// Defers a message of a saga. Only `NoCode` names the version.
    pub fn failure(self, saga: Uuid, definition: &str, version: u32) -> Failure {
        let marker = self.marker();
        let second = Duration::from_secs(1);
        // A wait that may need an operator has no time limit. With one, the message would become a dead letter, whose
        // last delivery to the saga would decide in the operator's place. `Failure::unsupported` defers without a
        // limit, and `Failure::defer` with one.
        let unlimited = |after, more: &str| Failure::unsupported(after, format!("saga {saga}: {marker}{more}"));
        match self {
            Self::NotFound => Failure::defer(
                second / 2,
                format!("saga {saga} of {definition} {marker} yet, or it is in another database, or lost"),
            ),
            Self::ScanPending | Self::ReplyParked | Self::TimerNotSet => {
                Failure::defer(second, format!("saga {saga}: {marker}"))
            }
            Self::Held => unlimited(second, "; see `malote saga show`"),
            Self::UnprovenCancellation => unlimited(second, "; redrive or discard that dead letter"),
            Self::CatchingUp => unlimited(second, ""),
            Self::NoCode => unlimited(second * 5, &format!(" version {version} of {definition}; start one that does")),
        }
    }

    /// The wait that the text of a [`failure`](Self::failure) of this saga names.
    pub fn find(saga: Uuid, why: &str) -> Option<Self> {
        let rest = why.strip_prefix(&format!("saga {saga}"))?;
        Self::ALL.into_iter().find(|wait| rest.contains(wait.marker()))
    }

    /// Whether the message may belong to a saga that a restore has lost.
    pub fn may_show_loss(self) -> bool {
        Self::OF_LOSS.contains(&self)
    }

    /// The texts that identify such waits in a store.
    pub fn loss_markers() -> [&'static str; 2] {
        Self::OF_LOSS.map(Self::marker)
    }
}

/// Returns the delay of a saga's message that is deferred with the text `why`. It grows from `first` while that text
/// stays.
pub fn back_off(first: Duration, (saga, wait): (Uuid, Wait), why: &str, history: &History) -> Duration {
    // The history has truncated texts, so only their beginnings are compared.
    let repeats = history.entries().iter().rev().take_while(|entry| why.starts_with(&entry.why)).count();
    let doublings = if wait.may_show_loss() && repeats >= QUICK_DEFERRALS {
        // A restore loses many sagas at once and for long. So their delays double every time, and a fraction that is
        // taken from the ID keeps their retries out of step.
        let slow_repeats = repeats - QUICK_DEFERRALS;
        let jitter = f64::from(saga.as_bytes()[15]) / 256.0;
        slow_repeats as f64 + 1.0 + jitter
    } else {
        // Any other delay doubles after every `QUICK_DEFERRALS` repeats.
        (repeats / QUICK_DEFERRALS) as f64
    };
    let seconds = first.as_secs_f64() * doublings.exp2();
    Duration::from_secs_f64(seconds.min(LONGEST_DELAY.as_secs_f64())).max(first)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{delivery::FailureRecord, failure::Class};

    const FIRST: Duration = Duration::from_millis(500);

    /// The delays of a message that waits for one reason, and its history afterwards.
    fn delays(saga: Uuid, wait: Wait) -> (Vec<Duration>, History) {
        let (why, mut history) = ("x".repeat(300), History::default());
        let delays = Vec::from_iter((0..40).map(|_| {
            let delay = back_off(FIRST, (saga, wait), &why, &history);
            history.push(FailureRecord::failed(Default::default(), 1, Class::Transient, &why));
            delay
        }));
        (delays, history)
    }

    #[test]
    fn a_wait_backs_off_until_its_reason_changes() {
        let (delays, history) = delays(Uuid::nil(), Wait::NoCode);
        assert!(delays.is_sorted());
        assert_eq!([delays[3], delays[4], delays[8], delays[39]], [FIRST, FIRST * 2, FIRST * 4, LONGEST_DELAY]);
        assert_eq!(back_off(FIRST, (Uuid::nil(), Wait::NoCode), "another", &history), FIRST);
    }

    #[test]
    fn after_a_minute_fewer_than_half_of_the_lost_sagas_retry_in_any_fifteen_seconds() {
        let times = (0..256).flat_map(|saga| {
            delays(Uuid::from_u128(saga), Wait::NotFound).0.into_iter().scan(0.0, |time, delay| {
                *time += delay.as_secs_f64();
                Some(*time)
            })
        });
        let times = Vec::from_iter(times);
        for from in (55..600).map(f64::from) {
            let retries = times.iter().filter(|time| (from..from + 15.0).contains(time)).count();
            assert!(retries < 128, "{retries} retries from second {from}");
        }
    }
}
