//! The embedded log does what every transport has to do.

use crate::common::LONG;
use malote_sqlite::Embedded;
use malote_testkit::conformance::transport::{Capability, Features, TransportFixture};
use tempfile::TempDir;

struct Log(TempDir);

impl TransportFixture for Log {
    type Transport = Embedded;
    async fn open(&self) -> Embedded {
        Embedded::builder().lease(LONG).open(self.0.path().join("log.db")).await.unwrap()
    }
    fn features(&self) -> Features {
        Features::default()
    }
    fn capabilities(&self) -> &'static [Capability] {
        Capability::COMMON
    }
}

async fn fresh_log() -> Option<Log> {
    Some(Log(TempDir::new().unwrap()))
}

malote_testkit::transport_conformance!(fresh_log);
