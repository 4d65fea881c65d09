//! What a sidecar needs to run its own saga's functions as if they were called in order: attributes, keys and time limits.

use crate::{
    event::{Envelope, IdempotencyKey},
    saga::{DEFINITION, INSTANCE, OperationId, VERSION},
};
use chrono::{DateTime, Utc};
use std::time::Duration;
use uuid::Uuid;

/// On the commands of a saga with `unique_keys`: what its idempotency keys depend on, besides the operation.
pub const SEED: &str = "malotesagaseed";
/// On the commands of a saga whose initial state a library has validated.
pub const VALIDATED: &str = "malotesagavalidated";
/// On the success of an operation that was refused or compensated before. The SQL function `reply_late` sets it.
pub const LATE: &str = "malotesagalate";
/// On a deferred reply whose compensation had arrived before it. The SQL function `send_reply` sets it.
pub const UNDONE: &str = "malotesagaundone";
/// Takes the place of that reply's payload if its step is a function, whose undo has run without the result.
pub(in crate::saga) const VOID_RESULT: &str = r#"{"reason":"its compensation had arrived before this reply"}"#;
/// On the reply of a run: the names of the steps before its own, as a JSON array.
pub const RUN: &str = "malotesagarun";

/// The longest time limit that an attempt gets without a setting.
pub const LONGEST_ATTEMPT: Duration = Duration::from_secs(600);
/// A call may continue at the provider for a while after its caller has died.
const SHORTEST_DOUBT: Duration = Duration::from_secs(30);

/// Returns the value of an attribute.
pub fn attribute<'e>(envelope: &'e Envelope, name: &str) -> Option<&'e str> {
    envelope.headers.iter().find(|(found, _)| found == name).map(|(_, value)| value.as_str())
}

/// The idempotency key of an operation of the saga that has sent `command`.
///
/// Only for a service's commands to itself: another service may run a release that ignores the seed, and change its keys when it
/// is upgraded.
pub fn own_key(operation: &OperationId, command: &Envelope) -> IdempotencyKey {
    match attribute(command, SEED) {
        Some(seed) => {
            IdempotencyKey(Uuid::new_v5(&operation.saga, format!("{seed}\n{operation}").as_bytes()).to_string())
        }
        None => operation.idempotency_key(),
    }
}

/// The saga of `service` whose end function this event calls. A plain end event has no version, and a command or a reply also names
/// its definition.
pub fn ended_saga(event: &Envelope, service: &str) -> Option<Uuid> {
    let is_call =
        event.source == service && attribute(event, VERSION).is_some() && attribute(event, DEFINITION).is_none();
    if is_call { attribute(event, INSTANCE)?.parse().ok() } else { None }
}

/// An attempt that has ended without a result, and that may still have its effect.
#[derive(Clone, Copy)]
pub enum Doubt {
    /// It has failed after this long. A slow error is often the effect's own timeout, and its provider may still work.
    FailedSlowly(Duration),
    /// Its request was last seen after this long, as before a timeout, a shutdown or a crash.
    Unanswered(Duration),
}

impl Doubt {
    /// Until when a refusal of the same operation is withheld. Its command was `sent` then, and an attempt has the time `limit`.
    pub fn lasts_until(self, now: DateTime<Utc>, sent: DateTime<Utc>, limit: Duration) -> DateTime<Utc> {
        let (Self::FailedSlowly(observed) | Self::Unanswered(observed)) = self;
        let until = now + observed.saturating_mul(10).clamp(SHORTEST_DOUBT, LONGEST_ATTEMPT);
        match self {
            Self::FailedSlowly(_) => until,
            // with all of its limit, a genuine refusal would miss its saga's deadline
            Self::Unanswered(_) => until.max(sent.min(now) + limit.min(LONGEST_ATTEMPT) * 4 / 5),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_doubt_lasts_as_the_manual_says() {
        let (seconds, now) = (Duration::from_secs, DateTime::UNIX_EPOCH + Duration::from_secs(1000));
        for (doubt, sent, limit, expected) in [
            (Doubt::FailedSlowly(seconds(2)), now, 300, 30),
            (Doubt::FailedSlowly(seconds(20)), now, 300, 200),
            (Doubt::FailedSlowly(seconds(100)), now, 300, 600),
            (Doubt::Unanswered(seconds(0)), now - seconds(40), 300, 200),
            (Doubt::Unanswered(seconds(0)), now - seconds(400), 300, 30),
            (Doubt::Unanswered(seconds(0)), now + seconds(400), 3600, 480),
            (Doubt::Unanswered(seconds(30)), now - seconds(30), 30, 300),
        ] {
            assert_eq!(doubt.lasts_until(now, sent, seconds(limit)), now + seconds(expected));
        }
    }
}
