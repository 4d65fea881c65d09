//! A service whose handlers are in another process: the consumer *pushes* each event to the application, which admits it
//! to the inbox in its own transaction. No part of the public API; `malote sidecar` supplies the HTTP client.
//!
//! ```text
//!   known, or behind? ──neither──▶ request ──▶ BEGIN · is the inbox row there? ─ yes ─▶ handled, whatever the response
//!                                     │                                        └ no ──▶ parked, or a dead letter
//!                  application: BEGIN · admit · its work · publish, reply · COMMIT
//! ```
//!
//! No request is made for an event that is *known* (in the inbox already), or *behind* a failed one with its key. To *admit* an event is to
//! write its inbox row. A *parked* event is stored, and tried again later.
//!
//! A push is a target of the delivery engine (`consumer/targets/push.rs`). `postgres` makes the request, and `handler/availability.rs`
//! stops the consumer while the application is down. docs/design/sidecar.md has the reasons.
//!
//! `tasks/coordinator.rs` runs the application's sagas. For steps that are the application's own functions, `functions.rs` completes the
//! request, `versions.rs` and `added_undos.rs` withhold it if the function does not fit the saga's version, and `runs.rs` joins
//! consecutive steps in one request.

#![cfg_attr(not(feature = "postgres"), allow(dead_code))]

#[cfg(feature = "postgres")]
mod added_undos;
mod declared;
#[cfg(feature = "postgres")]
mod functions;
#[cfg(feature = "postgres")]
mod mount;
#[cfg(feature = "postgres")]
mod postgres;
#[cfg(feature = "postgres")]
mod run_failures;
#[cfg(feature = "postgres")]
mod runs;
#[cfg(feature = "postgres")]
mod versions;

pub use crate::handler::endpoint::{Endpoint, Exchange, FailedProbe, Request, Response, TIMEOUT_ADVICE};
pub use declared::{must_lead_to, report_drift};
#[cfg(feature = "postgres")]
pub use mount::{
    Declaration, RunSettings, Subscriptions, TypeSettings, declare, mount, mount_publisher, set_batch, set_position,
    set_transactional, set_waivers,
};
