//! What several subcommands share: listings and their filters, checks, confirmed actions, and long-running processes.

#[cfg(not(files_only))]
pub mod application;
pub mod bulk;
pub mod causes;
#[cfg(all(unix, not(files_only)))]
pub mod child;
pub mod confirm;
pub mod console;
pub mod consumer_state;
pub mod consumers;
#[cfg(feature = "contracts")]
pub mod contracts;
#[cfg(not(files_only))]
pub mod declaration;
pub mod filters;
pub mod findings;
pub mod listing;
pub mod outcome;
pub mod prefixes;
pub mod process;
pub mod retention;
pub mod routing;
pub mod saga_check;
#[cfg(not(files_only))]
pub mod sidecar;
#[cfg(not(files_only))]
pub mod webhook;
