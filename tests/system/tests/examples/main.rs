//! The examples as processes. One test program, because each further one costs a link.
#![allow(missing_docs)]

mod demo;
mod harness;
mod orders;
mod payments;
mod provider;
mod takeover;
