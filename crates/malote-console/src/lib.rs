//! The story of each flow over all services, whether a saga leads it or nobody does.
//!
//! ```text
//!   topics ──▶ index ───────────────────────┐
//!                                           ├─▶ facts ──▶ story ──▶ `malote show`, pages
//!   the services' databases (`Inspect`) ────┘
//! ```
//!
//! The [`index`] keeps what was published, without payloads. [`facts`] asks it and the services' databases about one id, and
//! [`story`] makes sense of the answers without any I/O. [`pages`] shows it in a browser, where people [act](acts) as far as
//! they [may](access).

// `pages` imports `operate`, which imports `access` (`tests/support/tests/layers.rs`).
pub mod access;
mod operate;
pub mod pages;

#[doc(hidden)]
pub use operate::{actions, documents, failure_details, keys, notifications, reconcile, verify};
pub use operate::{acts, facts, failures, index, secrets, story, text};
