//! Reads a coordinator's backlog ahead of its consumer, for `cancellation_scan.rs` and `loss_scan.rs`.

use crate::saga::coordinator::Coordinator;
use malote_core::{Store, Transport};

/// A coordinator, with the consumer that delivers its messages.
pub(crate) struct Scanner<'a, S: Store> {
    pub(crate) consumer: &'a str,
    pub(crate) store: &'a S,
    pub(crate) transport: &'a dyn Transport,
    pub(crate) coordinator: &'a Coordinator<S>,
}
