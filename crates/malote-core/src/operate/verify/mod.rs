//! Compares what services published with what their consumers recorded. No part of the public API.
//!
//! ```text
//!   1. the relay's cursor     the event is on the broker
//!   2. the group's offsets    the consumer has acknowledged everything that was on the broker at 1
//!   3. the inbox              it has no row for the event          ──▶ missing
//! ```
//!
//! A consumer acknowledges a record only after its inbox row has committed. So these three observations, made in this
//! order, prove a loss without comparing any clocks. If 1 or 2 does not hold, the event is pending.

mod catch_up;
mod comparison;
mod consumer;
mod coverage;
mod event;
mod report;
mod routing;
#[cfg(test)]
mod tests;

pub use catch_up::{CatchUp, RECORDING_INTERVAL, Watermark};
pub use comparison::{Comparison, Lookup, is_structured};
pub use consumer::{Consumer, ConsumerStore, consumers};
pub use coverage::Coverage;
pub use event::Verdict;
pub use report::{Counts, MissingEvent, OutboxSummary, Outcome, Repair, Report, Route, Unknown};
pub use routing::RoutingCheck;
