//! `malote sidecar` as a process. The tests play its application, one request at a time.
#![allow(missing_docs)]

mod commands;
mod concurrency;
mod connections;
mod deliveries;
mod endpoint;
mod redrives;
mod saga;
mod scene;
mod type_limits;
