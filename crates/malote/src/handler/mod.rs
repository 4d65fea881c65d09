//! What the consumer delivers a message to: a handler or an effect with its types erased, or a sidecar's application.

pub(crate) mod application;
pub(crate) mod availability;
pub(crate) mod batch_effect;
pub(crate) mod decoder;
pub(crate) mod endpoint;
pub(crate) mod erased;
pub(crate) mod unit_of_work;
