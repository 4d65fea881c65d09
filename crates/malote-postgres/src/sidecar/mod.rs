//! What only a sidecar needs. No part of the public API.

#[doc(hidden)]
pub mod runs;
#[doc(hidden)]
pub mod tokens;
