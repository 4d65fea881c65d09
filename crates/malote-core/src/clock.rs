//! The clock and id generator, as a port that tests can replace.

use chrono::{DateTime, Utc};
use uuid::Uuid;

/// The wall clock and id generator of this process.
///
/// Used for timestamps shown to operators and other services (`ce_time`). Times compared between processes, such as
/// leases and due times, use the database's clock.
pub trait Clock: Send + Sync + 'static {
    /// Now, in UTC.
    fn now(&self) -> DateTime<Utc>;
    /// A new id that sorts by time (UUID version 7).
    fn new_id(&self) -> Uuid;
}
