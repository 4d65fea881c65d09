//! Conformance tests that each adapter of a port runs: [`store`] for a store, [`inspect`] for what operators see and do in
//! it, [`transport`] for a transport.

mod clock;
mod crash_tracking;
mod former_names;
pub mod inspect;
pub mod messages;
mod parking;
mod release;
mod retention;
mod saga;
pub mod store;
mod support;
mod timer;
pub mod transport;
