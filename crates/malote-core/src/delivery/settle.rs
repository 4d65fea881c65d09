//! Decides what a transaction writes for a message. Every target, first attempt and retry goes through [`settle`].

use super::{Inbox, Origin, Withheld};
use crate::failure::{
    Class,
    retry::{Next, OnDeadLetter, Policy},
};
use std::time::Duration;

/// What is known about a message in its transaction.
#[derive(Clone, Copy, Debug)]
pub struct Facts {
    /// Where it comes from.
    pub origin: Origin,
    /// What the inbox knows.
    pub inbox: Inbox,
    /// Whether an earlier message of its lane is parked or held.
    pub is_blocked: bool,
    /// The state of this attempt.
    pub attempt: Attempt,
    /// The number of this attempt, from 1.
    pub number: u32,
    /// The time since its first failure.
    pub age: Duration,
    /// Whether its key could be read.
    pub has_key: bool,
    /// Whether its handler currently fails for all keys.
    pub is_outage: bool,
}

/// The state of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// It has not begun.
    Pending,
    /// Its call has a result, which is not recorded yet.
    Called,
    /// The scheduler does not allow it.
    Withheld(Withheld),
    /// It cannot be made: the record is unreadable, or this process has no handler.
    Impossible(Fault),
    /// It has failed.
    Failed(Fault),
}

/// How an attempt fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Its class.
    pub class: Class,
    /// The delay that the handler asked for. A deferral does not count as an attempt.
    pub defer: Option<Duration>,
    /// Whether this process lacks code that another one has.
    pub is_lacking: bool,
}

impl Fault {
    /// Whether it uses an attempt and may be retried.
    pub fn is_retryable(&self) -> bool {
        !matches!(self.class, Class::Final | Class::Unhandled) && self.defer.is_none()
    }
}

/// What a transaction does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Run its handler, or record its call's result. It is handled if that succeeds, and settled again if not.
    Run,
    /// Nothing: it is a duplicate.
    Skip,
    /// It has taken effect.
    Handled,
    /// It waits behind an earlier message of its lane.
    Queue,
    /// Park it until its next attempt.
    Retry {
        /// The attempts that it has used.
        attempts: u32,
        /// The delay.
        wait: Duration,
    },
    /// Park it until its handler's circuit breaker resumes it.
    Suspend {
        /// The attempts that it has used.
        attempts: u32,
    },
    /// Park it until the limits of its type allow it.
    Limit {
        /// The attempts that it has used.
        attempts: u32,
    },
    /// Store it as a dead letter.
    DeadLetter {
        /// The attempts that it has used.
        attempts: u32,
        /// Whether its key waits for an operator.
        hold: bool,
    },
}

impl Verdict {
    /// Whether later messages of the lane must wait.
    pub fn blocks_lane(self) -> bool {
        matches!(
            self,
            Self::Queue
                | Self::Retry { .. }
                | Self::Suspend { .. }
                | Self::Limit { .. }
                | Self::DeadLetter { hold: true, .. }
        )
    }
}

/// Decides what becomes of a message. `jitter` is uniform in 0..1.
pub fn settle(facts: &Facts, policy: &Policy, jitter: f64) -> Verdict {
    let attempts = facts.number.saturating_sub(1);
    match (facts.inbox, facts.attempt) {
        (Inbox::Duplicate, _) => Verdict::Skip,
        (Inbox::Committed, _) => Verdict::Handled,
        // an outcome is recorded even if the lane was blocked during the attempt
        (Inbox::New, Attempt::Called) => Verdict::Run,
        (Inbox::New, Attempt::Failed(fault)) => after_failure(facts, fault, policy, jitter),
        _ if facts.is_blocked => Verdict::Queue,
        (Inbox::New, Attempt::Pending) => Verdict::Run,
        (Inbox::New, Attempt::Impossible(fault)) => after_failure(facts, fault, policy, jitter),
        (Inbox::New, Attempt::Withheld(Withheld::Suspended)) => Verdict::Suspend { attempts },
        (Inbox::New, Attempt::Withheld(Withheld::Queued)) => Verdict::Retry { attempts, wait: Duration::ZERO },
        (Inbox::New, Attempt::Withheld(Withheld::Limited)) => Verdict::Limit { attempts },
        (Inbox::New, Attempt::Withheld(Withheld::Postponed(wait))) => Verdict::Retry { attempts, wait },
    }
}

fn after_failure(facts: &Facts, fault: Fault, policy: &Policy, jitter: f64) -> Verdict {
    if facts.is_outage && fault.is_retryable() {
        return Verdict::Suspend { attempts: facts.number.saturating_sub(1) };
    }
    let attempts = facts.number.saturating_sub(u32::from(fault.defer.is_some()));
    // its key must not wait for a handler that may never return
    if fault.class == Class::Unhandled && fault.defer.is_none() {
        return Verdict::DeadLetter { attempts, hold: false };
    }
    // it does not age while no process can handle it
    let age = if fault.is_lacking { Duration::ZERO } else { facts.age };
    match policy.next(fault.class, attempts, age, fault.defer, jitter) {
        Next::Again(wait) => Verdict::Retry { attempts, wait },
        Next::GiveUp => {
            // a parked message has a key, even if this release cannot read it
            let has_key = facts.has_key || facts.origin == Origin::Parked;
            Verdict::DeadLetter { attempts, hold: policy.then == OnDeadLetter::Hold && has_key }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAST: u32 = 3;
    const LIMIT: Duration = Duration::from_secs(60);
    const DELAY: Duration = Duration::from_secs(7);

    fn attempts() -> Vec<Attempt> {
        let mut all = vec![Attempt::Pending, Attempt::Called];
        all.extend(
            [Withheld::Suspended, Withheld::Queued, Withheld::Limited, Withheld::Postponed(DELAY)]
                .map(Attempt::Withheld),
        );
        for class in [Class::Conflict, Class::Transient, Class::Unknown, Class::Final, Class::Unhandled] {
            for (defer, is_lacking) in [(None, false), (Some(DELAY), false), (Some(DELAY), true)] {
                let fault = Fault { class, defer, is_lacking };
                all.extend([Attempt::Failed(fault), Attempt::Impossible(fault)]);
            }
        }
        all
    }

    /// Calls `check` with every combination of facts and policy, and its verdict.
    fn for_all(check: impl Fn(&Facts, bool, Verdict)) {
        let policy = Policy::default().attempts(LAST).within(LIMIT);
        for (attempt, bits) in attempts().into_iter().flat_map(|attempt| (0..64).map(move |bits| (attempt, bits))) {
            let [is_parked, is_blocked, is_late, has_key, is_outage, holds] =
                std::array::from_fn(|bit| bits >> bit & 1 == 1);
            let origin = if is_parked { Origin::Parked } else { Origin::Transport };
            let age = if is_late { LIMIT * 2 } else { Duration::ZERO };
            for inbox in [Inbox::New, Inbox::Duplicate, Inbox::Committed] {
                for number in 1..=LAST {
                    let facts = Facts { origin, inbox, is_blocked, attempt, number, age, has_key, is_outage };
                    check(&facts, holds, settle(&facts, &if holds { policy.hold() } else { policy }, 0.5));
                }
            }
        }
    }

    fn fault(facts: &Facts) -> Option<Fault> {
        match facts.attempt {
            Attempt::Failed(fault) => Some(fault),
            Attempt::Impossible(fault) if !facts.is_blocked => Some(fault),
            _ => None,
        }
        .filter(|_| facts.inbox == Inbox::New)
    }

    #[test]
    fn the_inbox_overrides_everything_else() {
        for_all(|facts, _, verdict| {
            assert_eq!(verdict == Verdict::Skip, facts.inbox == Inbox::Duplicate, "{facts:?}");
            assert_eq!(verdict == Verdict::Handled, facts.inbox == Inbox::Committed, "{facts:?}");
        });
    }

    #[test]
    fn nothing_begins_in_a_blocked_lane_and_no_outcome_is_dropped() {
        for_all(|facts, _, verdict| {
            let is_new = facts.inbox == Inbox::New;
            let has_outcome = matches!(facts.attempt, Attempt::Called | Attempt::Failed(_));
            assert_eq!(verdict == Verdict::Queue, is_new && facts.is_blocked && !has_outcome, "{facts:?}");
            let runs = facts.attempt == Attempt::Called || facts.attempt == Attempt::Pending && !facts.is_blocked;
            assert_eq!(verdict == Verdict::Run, is_new && runs, "{facts:?}");
        });
    }

    #[test]
    fn only_a_retryable_failure_outside_an_outage_uses_an_attempt() {
        for_all(|facts, _, verdict| {
            if let Verdict::Retry { attempts, .. } | Verdict::Suspend { attempts } | Verdict::Limit { attempts } =
                verdict
            {
                let counts = fault(facts).is_some_and(|fault| fault.defer.is_none()) && !facts.is_outage;
                assert_eq!(attempts, facts.number - u32::from(!counts), "{facts:?}");
            }
        });
    }

    #[test]
    fn a_dead_letter_needs_a_permanent_failure_or_a_limit() {
        for_all(|facts, holds, verdict| {
            let is_dead = fault(facts).is_some_and(|fault| match fault.defer {
                _ if fault.class == Class::Final => true,
                Some(_) => facts.age > LIMIT && !fault.is_lacking,
                None if fault.class == Class::Unhandled => true,
                None => !facts.is_outage && (facts.age > LIMIT || facts.number == LAST),
            });
            assert_eq!(matches!(verdict, Verdict::DeadLetter { .. }), is_dead, "{facts:?}");
            if is_dead {
                let is_given_up = fault(facts).is_some_and(|of| of.class == Class::Unhandled && of.defer.is_none());
                let has_key = facts.has_key || facts.origin == Origin::Parked;
                assert_eq!(verdict.blocks_lane(), holds && has_key && !is_given_up);
            }
        });
    }

    #[test]
    fn a_deferral_keeps_its_delay_during_an_outage() {
        for_all(|facts, _, verdict| {
            if fault(facts).is_some_and(|fault| fault.defer.is_some()) {
                assert!(
                    matches!(verdict, Verdict::Retry { wait: DELAY, .. } | Verdict::DeadLetter { .. }),
                    "{facts:?}"
                );
            }
        });
    }
}
