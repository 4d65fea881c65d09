//! One module for each subcommand. None imports another.

pub mod audit;
pub mod check;
pub mod completions;
pub mod console;
pub mod consumer;
#[cfg_attr(not(feature = "contracts"), path = "contracts/absent.rs")]
pub mod contracts;
pub mod dead;
#[cfg(not(files_only))]
pub mod declaration;
pub mod demo;
#[cfg(all(unix, not(files_only)))]
pub mod dev;
pub mod doctor;
pub mod erase;
#[cfg(not(files_only))]
pub mod grants;
pub mod identity;
pub mod init;
#[cfg(not(files_only))]
pub mod log;
pub mod map;
pub mod migrate;
pub mod outbox;
pub mod parked;
pub mod pause;
pub mod prune;
pub mod publish;
pub mod reconcile;
pub mod relay;
pub mod replay;
pub mod resolve;
pub mod retry;
pub mod saga;
pub mod scheduled;
pub mod show;
#[cfg(not(files_only))]
pub mod sidecar;
pub mod status;
pub mod token;
pub mod verify;
