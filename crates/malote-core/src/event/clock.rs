//! The clock and id generator, as a port that tests can replace.

use super::Message;
use chrono::{DateTime, Utc};
use std::sync::Arc;
use uuid::Uuid;

/// The wall clock and id generator of this process.
///
/// Used for timestamps shown to operators and other services (`ce_time`). Times compared between processes, such as
/// leases and due times, use the database's clock.
pub trait Clock: Send + Sync + 'static {
    /// Now, in UTC.
    fn now(&self) -> DateTime<Utc>;
    /// A new id that sorts by time (UUID version 7). The ids of events that a handler emits follow from their cause instead.
    fn new_id(&self) -> Uuid;

    /// The id of a message that is being sealed.
    #[doc(hidden)]
    fn id_of(&self, _message: &Message) -> Uuid {
        self.new_id()
    }

    /// The clock that this one wraps to derive ids.
    #[doc(hidden)]
    fn underlying(&self) -> Option<Arc<dyn Clock>> {
        None
    }
}
