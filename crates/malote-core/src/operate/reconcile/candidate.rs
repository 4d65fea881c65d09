//! Decides whether a disagreement is final.

use super::Difference;
use std::time::Duration;

/// What the services on a key's path know of it.
#[derive(Clone, Debug, Default)]
pub struct Activity {
    /// A checksum of its outbox rows.
    pub events: u128,
    /// The oldest reason for which it is in flight.
    pub hold: Option<Hold>,
}

/// Why a key is in flight.
#[derive(Clone, Debug)]
pub struct Hold {
    /// For people.
    pub reason: String,
    /// How long it has lasted; `None` if it is not healthy at any age.
    pub age: Option<Duration>,
}

impl Activity {
    /// Adds a reason.
    pub fn add(&mut self, hold: Hold) {
        let age = |hold: &Hold| hold.age.unwrap_or(Duration::MAX);
        if self.hold.as_ref().is_none_or(|known| age(known) < age(&hold)) {
            self.hold = Some(hold);
        }
    }
}

/// A key on which the latest read disagreed. [`Self::observe`] and [`Self::reread`] alternate.
pub struct Candidate {
    /// The result of that read.
    pub difference: Difference,
    activity: Activity,
    /// How many successive observations found it at rest, with the same events and rows.
    rests: u8,
}

impl Candidate {
    /// Starts with a read on the primaries.
    pub fn new(difference: Difference) -> Self {
        Self { difference, activity: Activity::default(), rests: 0 }
    }

    /// Takes the key's activity.
    pub fn observe(&mut self, activity: Activity) {
        self.rests = match activity.hold {
            Some(_) => 0,
            None if activity.events == self.activity.events => self.rests.saturating_add(1),
            None => 1,
        };
        self.activity = activity;
    }

    /// Takes the result of the next read.
    pub fn reread(&mut self, difference: Difference) {
        if difference.fingerprint != self.difference.fingerprint {
            self.rests = 0;
        }
        self.difference = difference;
    }

    /// One observation is no snapshot: a handler can publish to an outbox that it has already read. The second sees that event.
    pub fn is_confirmed(&self) -> bool {
        self.rests >= 2
    }

    /// Whether the next observation may confirm it.
    pub fn is_at_rest(&self) -> bool {
        self.rests > 0
    }

    /// Whether it has been in flight for less than `grace`.
    pub fn is_within(&self, grace: Duration) -> bool {
        self.activity.hold.as_ref().and_then(|hold| hold.age).is_some_and(|age| age < grace)
    }

    /// Why it is not confirmed.
    pub fn reason(&self) -> &str {
        self.activity.hold.as_ref().map_or("its rows or events keep changing", |hold| &hold.reason)
    }
}
