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

pub mod access;
#[doc(hidden)]
pub mod actions;
pub mod acts;
#[doc(hidden)]
pub mod documents;
mod exact_json;
pub mod facts;
#[doc(hidden)]
pub mod failure_details;
pub mod failures;
pub mod index;
#[doc(hidden)]
pub mod keys;
#[doc(hidden)]
pub mod notifications;
pub mod pages;
#[doc(hidden)]
pub mod reconcile;
pub mod secrets;
pub mod story;
pub mod text;
#[doc(hidden)]
pub mod verify;
