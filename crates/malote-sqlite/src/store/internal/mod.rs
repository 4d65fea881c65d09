//! The traits of [`malote_core::internal`].

mod incidents;
mod pauses;
