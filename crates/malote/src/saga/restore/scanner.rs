//! What a scan of a coordinator's backlog needs. The backlog is the messages that its consumer has yet to handle.
//!
//! Suppose that a restore has lost an order's cancellation, whose message is still in the backlog. The consumer might
//! reach it only after a reply that charges the card. So `cancellation_scan.rs` and `loss_scan.rs` read the backlog
//! ahead of the consumer, without consuming it. Both are methods of the [`Scanner`].

use crate::saga::coordinator::Coordinator;
use malote_core::{Store, Transport};

/// A coordinator, with the consumer that delivers its messages.
pub(crate) struct Scanner<'a, S: Store> {
    pub(crate) consumer: &'a str,
    pub(crate) store: &'a S,
    pub(crate) transport: &'a dyn Transport,
    pub(crate) coordinator: &'a Coordinator<S>,
}
