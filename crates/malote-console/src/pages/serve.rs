//! Where the pages are served: to this machine only, unless a login is required.

use super::{Console, monitor, shared_router};
use crate::access::Access;
use std::{
    io::{Error, ErrorKind, Result},
    net::SocketAddr,
    sync::Arc,
};
use tokio::net::{TcpListener, lookup_host};
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};

/// Where the pages are unless told otherwise.
pub const HTTP: &str = "127.0.0.1:8070";

/// Listens at an address; at [`HTTP`] where none is given, or at a free port where that is taken.
///
/// # Errors
/// When binding fails, or the address is not a loopback address and no login is required.
pub async fn listen(address: Option<&str>, access: &Access) -> Result<TcpListener> {
    let Some(address) = address else {
        return match TcpListener::bind(HTTP).await {
            Err(error) if error.kind() == ErrorKind::AddrInUse => TcpListener::bind("127.0.0.1:0").await,
            done => done,
        };
    };
    let places: Vec<SocketAddr> = lookup_host(address).await?.collect();
    if access.is_open() && places.iter().any(|place| !place.ip().is_loopback()) {
        let why = "a non-loopback address requires --users; or listen on 127.0.0.1:8070 and connect through `ssh -L`";
        return Err(Error::new(ErrorKind::InvalidInput, why));
    }
    TcpListener::bind(&places[..]).await
}

/// Serves the pages until `stop`.
///
/// # Errors
/// When it cannot go on listening.
pub async fn serve(listener: TcpListener, console: Console, stop: CancellationToken) -> Result<()> {
    let console = Arc::new(console);
    let _monitor = AbortOnDropHandle::new(tokio::spawn(monitor::run(console.clone())));
    let _sync = AbortOnDropHandle::new(tokio::spawn(sync_index(console.clone())));
    malote::edge::serve(listener, shared_router(console), stop).await
}

async fn sync_index(console: Arc<Console>) {
    if let Some(index) = &console.index {
        index.keep_in_sync(&console.services).await;
    }
}
