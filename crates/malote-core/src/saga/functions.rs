//! What a sidecar needs to run its own saga's functions as if they were called in order: attributes, keys and time limits.

use super::OperationId;
use crate::event::{Envelope, IdempotencyKey};
use std::time::Duration;
use uuid::Uuid;

/// On the commands of a saga with `unique_keys`: what its idempotency keys depend on, besides the operation.
pub const SEED: &str = "malotesagaseed";
/// On the commands of a saga whose initial state a library has validated.
pub const VALIDATED: &str = "malotesagavalidated";
/// On the success of an operation that was refused or compensated before. The SQL function `reply_late` sets it.
pub const LATE: &str = "malotesagalate";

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

/// How long an attempt may still run after its request has ended without a response, `observed` after it began.
pub fn may_outlast_request(observed: Duration) -> Duration {
    observed.saturating_mul(10).clamp(SHORTEST_DOUBT, LONGEST_ATTEMPT)
}
