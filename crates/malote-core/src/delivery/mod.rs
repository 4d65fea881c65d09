//! How a consumer delivers messages: the inbox, transactions, retries, start positions and dead letters. `malote`'s
//! `consumer` module carries the decisions out.
//!
//! All protections follow one rule: they slow what has failed, and healthy work keeps its share. `tests/scheduler` simulates them together.
//!
//! | file of the engine | decides |
//! |---|---|
//! | `state.rs` | the states of a message between its receipt and its commit |
//! | `settle.rs` | what a transaction writes for a message |
//! | `queues.rs` | which messages run next, in the order of each key |
//! | `concurrency.rs` | how many transactions run at once |
//! | `call_limit.rs` | how many calls run at once |
//! | `slots.rs` | which call runs next |
//! | `retries.rs` | which retries give way, and for how long |
//! | `batch_size.rs` | how many events a sidecar sends in one request |
//! | `rate.rs` | when a rate limit allows the next message |
//! | `breaker.rs` | whether a handler is called at all |
//! | `takeover.rs` | when an expired claim may be taken over |

mod backlog;
mod batch_size;
mod breaker;
mod call_limit;
mod concurrency;
mod dead_letters;
pub mod deadlines;
pub mod inbox;
pub mod isolation;
mod limits;
#[deprecated(note = "the runtime no longer uses it; see `Service::handlers_at_once`")]
#[allow(deprecated, reason = "its own items")]
pub mod parallel;
mod parking;
pub mod positions;
mod queues;
mod rate;
mod retries;
#[doc(hidden)]
pub mod sequence;
mod settle;
mod slots;
mod state;
mod takeover;
mod timers;

pub use backlog::{Backlog, OpenTransaction, PartitionBacklog, PartitionLag};
pub use batch_size::BatchSize;
pub use breaker::{Breaker, BreakerTiming, FailedAttempt, Pick, Resume};
pub use call_limit::Load;
pub use concurrency::Concurrency;
pub use dead_letters::{DeadLetter, FailureRecord, GivenUpBy, History};
pub use limits::{
    Limits, RateLimit, TypeLimit, applies_formats, applies_limits, processes_before_0_7, processes_ignoring_limits,
};
pub use parking::{
    AttemptOutcome, Attempted, Attempts, Budget, ClaimDue, Due, Lane, LaneState, Parked, RetryState, ToPark,
};
pub use queues::{Batch, BatchLimits, KeyQueues, Queued};
pub use rate::Rate;
pub use retries::{Retries, Symptom};
pub use settle::{Attempt, Facts, Fault, Verdict, settle};
pub use slots::{Call, Demand, Slots};
pub use state::{Inbox, Origin, State, Withheld};
pub use takeover::{RENEWALS, Takeover};
pub use timers::{Fired, Schedule, When};
