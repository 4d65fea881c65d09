//! The HTTP edge, over real HTTP, on each store. The system test `edge_on_redis` runs `cases` and `abandoned` again, with
//! Redis in front.
#![cfg(all(feature = "http", feature = "sqlite", feature = "postgres"))]

mod abandoned;
mod at_most_once;
mod batch;
mod bodies;
mod cases;
mod fixture;
mod handler;
mod headers;
mod outage;
mod overload;
pub mod proxy;
mod single_commit;
mod slow;
mod sql;
mod stop;
mod unknown_commit;
mod wrapper;

use crate::common::Fixture;
use fixture::{Bank, EdgeFixture, Setup};

impl<S: Bank> Fixture for EdgeFixture<S> {
    async fn create() -> Option<Self> {
        Self::start(Setup::default(), |layer| layer).await
    }
}
