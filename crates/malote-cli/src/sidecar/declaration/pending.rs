//! The time in which an application runs, but its database does not have its declaration yet.

use crate::{
    connect::{sql::qualify, store::Server},
    settings,
};
use malote::{StoreError, postgres::Postgres, topology::ServiceTopology};
use malote_core::internal::routing::{Declaration, RoutingStore};
use sqlx::AssertSqlSafe;
use std::{convert::Infallible, time::Duration};

/// The flag expires, so that a killed process leaves nothing behind, and no replica ends another's.
const ANNOUNCE: &str = "
    INSERT INTO malote.setting (name, value) VALUES ('declaration-pending', extract(epoch FROM malote.clock()) + 30)
    ON CONFLICT (name) DO UPDATE SET value = excluded.value";
const RENEWAL: Duration = Duration::from_secs(10);

/// For a short time, an undeclared type is only a warning in strict mode, and `start_saga` waits for a missing document.
pub async fn announce(store: &Postgres) -> sqlx::Result<()> {
    sqlx::raw_sql(AssertSqlSafe(announcement(Some(store.schema())))).execute(store.pool()).await.map(drop)
}

pub fn announcement(schema: Option<&str>) -> String {
    qualify(ANNOUNCE, schema)
}

/// Repeats [`announce`] until it is dropped. An outage of the database is reported elsewhere.
pub async fn renew(server: &Server) -> Infallible {
    loop {
        if let Ok(store) = Box::pin(server.connect(|builder| builder.connections(1))).await {
            let _ = announce(&store).await;
            store.pool().close().await;
        }
        tokio::time::sleep(RENEWAL).await;
    }
}

/// Stores a provisional declaration if an emitted type is new. The sidecar stores its own only after its relay has started.
pub async fn declare_types(store: &Postgres, declared: &ServiceTopology) -> Result<(), StoreError> {
    let routing = store.routing().await?;
    if !declared.all_emitted().all(|event| routing.latest().flat_map(Declaration::emitted).any(|of| of == event)) {
        let (topology, strict_mode) = (declared.clone(), settings::is_strict_mode());
        store.save_declaration(&Declaration { topology, strict_mode, ..Declaration::default() }, true).await?;
    }
    Ok(())
}
