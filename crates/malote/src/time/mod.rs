//! The clock, the intervals and time limits, and the waits that tasks share.

pub(crate) mod clock;
pub(crate) mod no_connection;
pub(crate) mod timeout;
pub(crate) mod timing;
pub(crate) mod work_poll;
