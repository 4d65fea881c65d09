//! Which dead letters may be redriven, and why one is refused.

use super::{Acted, Redrive, Refused, of_key};
use crate::{
    delivery::{DeadLetter, FailureRecord, History, inbox::Admission},
    event::{Envelope, format::OTHER_TOPIC, wire},
    port::AuditInfo,
};
use chrono::{DateTime, Utc};
use std::time::Duration;

const ERASED: &str = "its record was erased; discard it";
const ON_OTHER_TOPIC: &str = "it is not on its handler's topic, which may have had a copy of it or newer events of its key; force the \
                              redrive if its effect is missing, and otherwise discard it";

/// A dead letter loaded for a redrive or discard.
#[derive(Clone, Debug)]
pub struct Letter {
    /// Its id.
    pub id: i64,
    /// The dead letter.
    pub dead: DeadLetter,
    /// How many messages of its key had been handled by then.
    pub passed_before: i64,
    /// Whether its key is blocked until an operator acts.
    pub holds_key: bool,
    /// Its place among the parked messages when it is redriven.
    pub place: i64,
    /// The current time, by the database's clock.
    pub now: DateTime<Utc>,
}

/// The state of the lane to which a dead letter would return.
#[derive(Clone, Copy, Debug)]
pub struct LaneProgress {
    /// How many messages have been handled in it.
    pub passed: i64,
    /// Whether a newer message than the letter is being handled just now.
    pub under_way: bool,
    /// Whether the letter would be the next.
    pub next: bool,
}

impl LaneProgress {
    /// The state of a lane that does not exist.
    pub const FREE: Self = Self { passed: 0, under_way: false, next: true };
}

/// The outcome of redriving a dead letter.
#[derive(Clone, Debug)]
pub enum Redriven {
    /// It waits in its lane; `next` if it is the first there.
    Parked {
        /// Whether it is the first there.
        next: bool,
    },
    /// It is in the outbox again.
    Sent,
    /// It stays a dead letter.
    Refused(Refused),
}

impl Redriven {
    /// The outcome's text in the audit log.
    pub fn outcome(&self) -> &str {
        match self {
            Self::Parked { .. } => "parked",
            Self::Sent => "sent again",
            Self::Refused(refused) if refused.stale => "stale",
            Self::Refused(refused) => &refused.why,
        }
    }
}

impl Acted {
    /// Counts a letter.
    pub fn add(&mut self, redriven: Redriven) {
        match redriven {
            Redriven::Refused(refused) => self.refused.push(refused),
            Redriven::Parked { .. } | Redriven::Sent => self.done += 1,
        }
    }
}

impl Redrive {
    /// How long a lane waits when `lanes` others were redriven before it, so that they do not all become due at once.
    pub fn wait(&self, lanes: usize) -> Duration {
        let seconds = lanes as f64 / f64::from(self.per_second);
        Duration::try_from_secs_f64(seconds).unwrap_or_default()
    }
}

impl Letter {
    /// Its target in the audit log.
    pub fn target(&self) -> String {
        let event = self.event().ok();
        let keys = event.iter().map(|event| &*event.key).chain(self.dead.key.as_deref()).collect();
        format!("dead letter {} ({}, {}){}", self.id, self.dead.by, self.dead.what, of_key(&keys))
    }

    /// Its row in the inbox; 0.1.0 kept the event's id alone.
    pub fn admission(&self) -> Option<Admission> {
        self.dead.admission.or_else(|| self.event().ok().as_ref().map(Admission::of))
    }

    /// The key of its lane, taken from the record if 0.1.0 stored none. An unreadable record has a lane to itself.
    pub fn key(&self) -> String {
        let own = || self.event().map_or_else(|_| self.dead.what.clone(), |event| event.key);
        self.dead.key.clone().unwrap_or_else(own)
    }

    /// Refuses to redrive it.
    pub fn refuse(&self, why: impl Into<String>) -> Redriven {
        Redriven::Refused(Refused { id: self.id, why: why.into(), stale: false })
    }

    /// Refuses a consumer's dead letter whose record was erased.
    pub fn erased(&self) -> Option<Redriven> {
        self.is_empty().then(|| self.refuse(ERASED))
    }

    /// Refuses the redrive if a newer message was handled, or may have been on another topic, and the operator has not confirmed.
    pub fn overtaken(&self, lane: &LaneProgress, how: Redrive) -> Option<Redriven> {
        if how.although_newer {
            return None;
        }
        if self.dead.record.headers.iter().any(|(name, _)| name == OTHER_TOPIC) {
            return Some(Redriven::Refused(Refused { id: self.id, why: ON_OTHER_TOPIC.into(), stale: true }));
        }
        let newer = if self.dead.key.is_some() { lane.passed - self.passed_before } else { 0 };
        Refused::stale(self.id, newer, lane.under_way).map(Redriven::Refused)
    }

    /// Refuses the redrive because the message is already parked.
    pub fn parked_already(&self) -> Redriven {
        self.refuse("the message is already parked; discard the dead letter")
    }

    /// Returns its history, with this redrive appended.
    pub fn history(&self, act: &AuditInfo) -> History {
        let mut history = self.dead.history.clone();
        history.push(FailureRecord::act(self.now, "redriven", &format!("{}: {}", act.actor, act.reason)));
        history
    }

    /// Returns a relay's dead-lettered event for resending with its own id and time, or the refusal.
    pub fn to_send(&self) -> Result<Envelope, Redriven> {
        let reason = &self.dead.reason;
        if self.is_empty() {
            return Err(match reason.as_str() {
                "erased" | "(erased)" => self.refuse(ERASED),
                _ => self.refuse(format!(
                    "its outbox row is unreadable ({reason}); fix the row manually, or discard the dead letter"
                )),
            });
        }
        let event =
            self.event().map_err(|error| self.refuse(format!("its record is unreadable ({error}); discard it")))?;
        event.check().map_err(|invalid| self.refuse(format!("it would be rejected again: {invalid}")))?;
        Ok(event)
    }

    fn event(&self) -> Result<Envelope, wire::Malformed> {
        wire::decode(&self.dead.topic, &self.dead.record)
    }

    fn is_empty(&self) -> bool {
        let record = &self.dead.record;
        record.payload.is_none() && record.key.is_none() && record.headers.is_empty()
    }
}
