//! The decisions of the delivery engine. `malote`'s `consumer` module carries them out.
//!
//! | file | decides |
//! |---|---|
//! | `state.rs` | the states of a message between its receipt and its commit |
//! | `settle.rs` | what a transaction writes for a message |
//! | `queues.rs` | which messages run next, in the order of each key |
//! | `concurrency.rs` | how many transactions run at once |
//! | `call_limit.rs` | how many calls run at once |
//! | `batch_size.rs` | how many events a sidecar sends in one request |
//! | `rate.rs` | when a rate limit allows the next message |
//! | `breaker.rs` | whether a handler is called at all |
//! | `takeover.rs` | when an expired claim may be taken over |

mod batch_size;
mod breaker;
mod call_limit;
mod concurrency;
mod queues;
mod rate;
mod settle;
mod state;
mod takeover;

pub use batch_size::BatchSize;
pub use breaker::{Breaker, FailedAttempt, Pick, Resume};
pub use call_limit::{CallLimit, Load};
pub use concurrency::Concurrency;
pub use queues::{Batch, BatchLimits, KeyQueues, Queued};
pub use rate::Rate;
pub use settle::{Attempt, Facts, Fault, Verdict, settle};
pub use state::{Inbox, Origin, State, Withheld};
pub use takeover::{RENEWALS, Takeover};
