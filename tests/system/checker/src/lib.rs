//! Checks the invariants of what the example services left behind.
//!
//! It reads their databases with plain SQL and their topics record by record, and depends on nothing that they are built
//! with, so a bug of theirs cannot hide here. `databases` is always a path or a URL in which `{service}` stands for the
//! service.

mod db;
pub mod journal;
pub mod mixed;
pub mod orders;
pub mod payments;
pub mod topics;
pub mod trips;

/// The invariants that do not hold, in words.
#[derive(Debug, Default)]
struct Violations(Vec<String>);

impl Violations {
    /// Adds one, unless the invariant holds.
    fn check(&mut self, holds: bool, describe: impl FnOnce() -> String) {
        if !holds {
            self.0.push(describe());
        }
    }
}
