//! A connection that listens for notifications.

use malote_core::retry::Backoff;
use sqlx::postgres::{PgConnectOptions, PgListener, PgNotification, PgPoolOptions};
use std::{io::ErrorKind, time::Duration};

/// The pauses between attempts to listen again.
pub(crate) const RECONNECT: Backoff = Backoff { first: Duration::from_millis(100), most: Duration::from_secs(10) };

/// How long the connection may be silent before it is asked whether it still lives, and how long it may take to answer.
/// A dead one says nothing, and neither does one to a server that was demoted.
const PING_AFTER: Duration = Duration::from_secs(20);
pub(crate) const PING_TIMEOUT: Duration = Duration::from_secs(5);

/// Never reconnects, so that its user knows when notifications may have been missed.
pub(crate) struct Listener(PgListener);

impl Listener {
    pub(crate) async fn connect(options: PgConnectOptions, channels: &[String]) -> Result<Self, sqlx::Error> {
        // a new pool each time: it never gets back a connection to a server that hangs
        let pool = PgPoolOptions::new().max_connections(1).max_lifetime(None).idle_timeout(None);
        let mut listener = PgListener::connect_with(&pool.connect_lazy_with(options)).await?;
        listener.eager_reconnect(false);
        listener.listen_all(channels.iter().map(String::as_str)).await?;
        Ok(Self(listener))
    }

    /// Waits for the next notification, and makes sure that there could be one.
    pub(crate) async fn next(&mut self) -> Result<PgNotification, sqlx::Error> {
        let lost = |kind: ErrorKind| sqlx::Error::Io(kind.into());
        loop {
            if let Ok(received) = tokio::time::timeout(PING_AFTER, self.0.try_recv()).await {
                return received?.ok_or_else(|| lost(ErrorKind::ConnectionReset));
            }
            let ask = sqlx::query_scalar("SELECT pg_is_in_recovery()").persistent(false).fetch_one(&mut self.0);
            let answer = tokio::time::timeout(PING_TIMEOUT, ask).await;
            if answer.map_err(|_| lost(ErrorKind::TimedOut))?? {
                return Err(lost(ErrorKind::ConnectionAborted));
            }
        }
    }
}
