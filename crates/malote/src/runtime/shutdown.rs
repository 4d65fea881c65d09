//! Waits for the operating system's request to shut down.

use std::io;

/// Resolves on SIGTERM, which service managers and containers send, or on Ctrl-C.
///
/// Pass it to [`Runtime::run_until`](crate::Runtime::run_until) for a graceful shutdown. Each call waits for a new
/// signal.
pub async fn shutdown_signal() {
    if let Err(error) = signal().await {
        // without signals only a kill ends the process, and that loses nothing either
        tracing::warn!("cannot listen for signals, so the process cannot shut down gracefully: {error}");
        std::future::pending().await
    }
}

#[cfg(unix)]
async fn signal() -> io::Result<()> {
    use tokio::signal::unix::{SignalKind, signal};
    let (mut terminate, mut interrupt) = (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?);
    tokio::select! {
        _ = terminate.recv() => Ok(()),
        _ = interrupt.recv() => Ok(()),
    }
}

#[cfg(not(unix))]
async fn signal() -> io::Result<()> {
    tokio::signal::ctrl_c().await
}
