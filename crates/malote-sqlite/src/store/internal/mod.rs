//! The traits of [`malote_core::internal`].

mod incidents;
mod open_flows;
mod pauses;
