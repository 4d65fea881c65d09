//! The log behind a pooler in transaction mode, where its members poll.

use crate::common::LEASE;
use malote_postgres::Log;
use malote_testkit::{
    conformance::transport::{Capability, Features, TransportFixture},
    servers::{self, PgBouncer},
};

struct Pooled {
    url: String,
    _servers: (PgBouncer, servers::Postgres),
}

impl TransportFixture for Pooled {
    type Transport = Log;
    async fn open(&self) -> Log {
        let log = Log::builder(&self.url).lease(LEASE).connect().await.unwrap();
        log.migrate().await.unwrap();
        log
    }
    fn features(&self) -> Features {
        Features::default()
    }
    fn capabilities(&self) -> &'static [Capability] {
        Capability::ALL
    }
}

async fn pooled() -> Option<Pooled> {
    let server = servers::Postgres::start_or_skip()?;
    let pooler = PgBouncer::before(&server).unwrap();
    Some(Pooled { url: format!("{}?pooler=transaction", pooler.url("postgres")), _servers: (pooler, server) })
}

malote_testkit::transport_conformance!(pooled);
