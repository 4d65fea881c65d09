//! What is known of an event's push, for the transaction that then looks for its inbox row.

use std::sync::{
    Mutex, PoisonError,
    atomic::{AtomicBool, Ordering::Relaxed},
};

#[derive(Default)]
pub(crate) struct PushState {
    has_begun: AtomicBool,
    failed_request: Mutex<Option<i64>>,
}

impl PushState {
    /// From now on, the application may have got the event.
    pub(crate) fn begin(&self) {
        self.has_begun.store(true, Relaxed);
    }

    pub(crate) fn has_begun(&self) -> bool {
        self.has_begun.load(Relaxed)
    }

    /// The application has answered this request with a failure.
    pub(super) fn mark_failed(&self, request: i64) {
        *self.failed_request.lock().unwrap_or_else(PoisonError::into_inner) = Some(request);
    }

    pub(crate) fn failed_request(&self) -> Option<i64> {
        *self.failed_request.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
