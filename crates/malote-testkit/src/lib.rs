//! What malote tests itself with. [`conformance`] also tests a store or transport of your own; services are tested with
//! `malote-test`.

pub mod child;
mod clock;
pub mod conformance;
pub mod faults;
pub mod fleet;
pub mod proxy;
pub mod servers;
pub mod soak;
#[doc(hidden)]
pub mod wait;

/// The former place of [`malote_test::saga`].
///
/// ```
/// use malote_testkit::saga::{Answers, Scenario, given, laws};
/// ```
pub mod saga {
    #[doc(no_inline)]
    pub use malote_test::saga::*;
}
