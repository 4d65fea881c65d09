//! `malote sidecar`: runs a service whose handlers are an application's HTTP endpoint; see `malote::sidecar`.
//!
//! `settings.rs` and `limits.rs` have the options, and `run.rs` starts the service. `endpoint.rs` sends the requests, whose body is from
//! `cloud_event.rs` and whose signature is from `signature.rs`.

#[cfg(not(files_only))]
mod cloud_event;
#[cfg(not(files_only))]
mod endpoint;
mod limits;
#[cfg(not(files_only))]
mod run;
mod settings;
#[cfg(not(files_only))]
mod signature;

#[cfg(not(files_only))]
pub use run::Args;
pub use settings::Settings;
