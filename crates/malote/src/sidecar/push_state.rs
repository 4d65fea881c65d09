//! What is known of an event's push, for the transaction that then looks for its inbox row.

use malote_core::{Envelope, internal::Incident};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

#[derive(Default)]
pub(crate) struct PushState {
    has_begun: AtomicBool,
    has_failed: AtomicBool,
}

impl PushState {
    /// From now on, the application may have got the event.
    pub(crate) fn begin(&self) {
        self.has_begun.store(true, Relaxed);
    }

    pub(crate) fn has_begun(&self) -> bool {
        self.has_begun.load(Relaxed)
    }

    /// The application has answered with a failure.
    pub(super) fn mark_failed(&self) {
        self.has_failed.store(true, Relaxed);
    }

    /// The incident if the application has committed after all. Frameworks commit when a handler returns an error response.
    pub(crate) fn incident_if_committed(&self, service: &str, event: &Envelope) -> Option<Incident> {
        self.has_failed.load(Relaxed).then(|| Incident {
            kind: Incident::FAILURE_COMMITTED.into(),
            service: service.into(),
            topic: Some(event.topic.clone()),
            detail: format!(
                "the application answered events of type {} with a failure, but committed. They count as handled, and their \
                 effects may be missing; the sidecar's log has their IDs. The application must roll back when it reports a failure",
                event.kind
            ),
        })
    }
}
