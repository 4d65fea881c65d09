//! Runs a service whose handlers are an application's HTTP endpoint; see `malote::sidecar`.
//!
//! `settings::sidecar` has the options, and `service.rs` starts the service. `endpoint.rs` sends the requests, whose body is from
//! `cloud_event.rs` and whose signature is from `shared::webhook`. `application` is the HTTP client, `child` runs the application as a
//! child process, and `declaration` reads its declaration.

pub mod application;
#[cfg(unix)]
pub mod child;
mod cloud_event;
pub mod declaration;
mod end_functions;
mod endpoint;
#[cfg(unix)]
pub mod interim_relay;
mod rename;
mod service;

pub use endpoint::Parent;
pub use service::Sidecar;
