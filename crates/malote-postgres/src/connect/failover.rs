//! Follows a failover: points all connections at the server that the URL leads to now.
//!
//! A server that crashes or is demoted makes statements fail. One that hangs does not, so a pooled connection is probed
//! as well. If a new connection then reaches another server, calls that are pending on the old one must be dropped.

use super::PROBE_TIMEOUT;
use crate::{
    sql::Statement,
    store::Inner,
    url::hosts::{Hosts, RETRY_PAUSE, ServerRun},
};
use std::{
    sync::{Arc, Weak},
    time::Duration,
};
use tokio::{
    sync::Notify,
    time::{sleep, timeout},
};

/// The interval between probes.
const PROBE_INTERVAL: Duration = Duration::from_secs(3);

/// Runs until the store is dropped or closed. `lost` signals a failed connection.
pub(crate) async fn follow(mut hosts: Hosts, store: Weak<Inner>, lost: Arc<Notify>) {
    let pause = if hosts.all().len() > 1 { RETRY_PAUSE } else { PROBE_INTERVAL };
    let open = || store.upgrade().filter(|store| !store.pool.is_closed());
    loop {
        let is_lost = timeout(PROBE_INTERVAL, lost.notified()).await.is_ok();
        let Some(inner) = open() else { return };
        // one host has no alternative, and its connections are replaced already
        if !(is_lost && hosts.all().len() > 1) && probe(&inner).await.is_some_and(|run| run == *inner.server.borrow()) {
            continue;
        }
        drop(inner);
        let (options, found) = loop {
            match hosts.find().await {
                Ok(found) => break found,
                Err(_) if open().is_none() => return,
                Err(_) => sleep(pause).await,
            }
        };
        let Some(inner) = open() else { return };
        inner.redirect_to(&options);
        if inner.server.send_replace(found.clone()) != found {
            let (host, port) = (options.get_host(), options.get_port());
            tracing::warn!(host, port, "the database server has restarted or failed over");
            inner.leave_server();
        }
    }
}

/// The server that answers in time: on a pooled connection, or on the control connection if all are in use.
async fn probe(store: &Inner) -> Option<ServerRun> {
    let query = async {
        if store.sessions.free() == 0 && store.pool.size() > 0 {
            return ServerRun::from_rows(&store.control.text(Statement::of(ServerRun::QUERY, &[])).await?);
        }
        let mut session = store.sessions.acquire().await?;
        let server = ServerRun::of(&mut *session).await?;
        session.done().await.map(|()| server)
    };
    let asked = timeout(PROBE_TIMEOUT, query).await.ok()?;
    asked.inspect_err(|error| store.cutoff.learn(error)).ok()
}
