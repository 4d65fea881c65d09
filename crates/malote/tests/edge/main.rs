//! The HTTP edge, over real HTTP, on each store. It is apart from `runtime`, which is built without Redis.
#![cfg(all(feature = "http", feature = "sqlite", feature = "postgres"))]
#![allow(missing_docs)]

#[macro_use(on_each_store)]
extern crate fixtures as common;

/// Runs each test on every store, without and with Redis in front.
macro_rules! on_each_edge {
    ($($test:ident),+ $(,)?) => {
        on_each_store!($($test),+);

        #[cfg(feature = "redis")]
        mod redis {
            $(async fn $test<S: super::Bank>(edge: crate::redis::BehindRedis<S>) {
                Box::pin(super::$test(edge.0)).await;
            })+
            on_each_store!($($test),+);
        }
    };
}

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
#[cfg(feature = "redis")]
mod redis;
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
