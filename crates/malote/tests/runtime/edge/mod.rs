//! The HTTP edge, over real HTTP, on each store, with and without Redis in front.
#![cfg(all(feature = "http", feature = "redis", feature = "sqlite", feature = "postgres"))]

#[macro_use]
mod fixture;
mod abandoned;
mod bodies;
mod cases;
mod handler;
mod headers;
mod overload;
pub mod proxy;
mod redis_outage;
mod slow;
mod stop;
mod unknown_commit;
