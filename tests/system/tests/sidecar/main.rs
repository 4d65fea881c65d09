//! `malote sidecar` as a process. The tests play its application, one request at a time.
#![allow(missing_docs)]

mod batches;
mod children;
mod commands;
mod concurrency;
mod connections;
mod deliveries;
mod documents;
mod endpoint;
mod failing_functions;
mod failure_details;
mod functions;
mod headers;
mod isolation;
mod loops;
mod outcomes;
mod purchase;
mod redrives;
mod runs;
mod saga;
mod scene;
mod type_limits;
mod versions;
