//! What every adapter of a port has to do, as tests that each adapter runs: [`store`] for a store, [`inspect`] for what
//! operators see of it and do to it, [`transport`] for a transport.

mod clock;
mod crash_tracking;
pub mod inspect;
pub mod messages;
mod parking;
mod release;
mod retention;
mod saga;
pub mod store;
mod timer;
pub mod transport;
