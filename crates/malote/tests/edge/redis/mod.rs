//! The HTTP edge with Redis in front, and Redis's own failures.

mod outage;
mod tls;

use super::fixture::{Bank, EdgeFixture, Setup};
use crate::common::Fixture;
use malote::edge::Redis;
use malote_testkit::servers;

async fn behind_redis<S: Bank>(url: &str) -> Option<EdgeFixture<S>> {
    EdgeFixture::start(Setup::default(), |layer| layer.redis(Redis::new(url).unwrap())).await
}

/// A bank behind the shared Redis.
pub struct BehindRedis<S: Bank>(pub EdgeFixture<S>);

impl<S: Bank> Fixture for BehindRedis<S> {
    async fn create() -> Option<Self> {
        behind_redis(&servers::redis()?).await.map(Self)
    }
}
