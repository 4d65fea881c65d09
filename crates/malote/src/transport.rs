//! Opens a transport by its URL.

use malote_core::{Transport, TransportError, store_url::StoreUrl};
use std::sync::Arc;

/// Opens the transport that a URL names, so that a service can change transports without a new build.
///
/// | URL | transport | feature |
/// |---|---|---|
/// | `postgres://user:password@host/database`, or a libpq connection string | the PostgreSQL log, whose tables it creates or upgrades | `postgres` |
/// | `kafka://host:port,host:port` | Kafka | `kafka` |
/// | `embedded:PATH` | the embedded log | `sqlite` |
///
/// ```no_run
/// # async fn f() -> Result<(), Box<dyn std::error::Error>> {
/// let transport = malote::connect_transport(&std::env::var("MALOTE_TRANSPORT")?).await?;
/// # Ok(())
/// # }
/// ```
///
/// # Errors
/// Fails if the URL is invalid or needs a feature that is off, or if the log cannot be opened. Kafka is not contacted.
pub async fn connect_transport(url: &str) -> Result<Arc<dyn Transport>, TransportError> {
    let why = match url.split_once(':') {
        #[cfg(feature = "postgres")]
        _ if StoreUrl::is_postgres(url) => {
            let log = crate::postgres::Log::connect(url).await?;
            log.migrate().await?;
            return Ok(Arc::new(log));
        }
        #[cfg(feature = "kafka")]
        Some(("kafka", _)) => {
            let kafka = crate::kafka::Kafka::connect(url);
            return Ok(Arc::new(kafka.map_err(|error| TransportError::permanent("opening the transport", error))?));
        }
        #[cfg(feature = "sqlite")]
        Some(("embedded", path)) if !path.is_empty() => {
            return Ok(Arc::new(crate::sqlite::Embedded::open(path).await?));
        }
        #[cfg(not(feature = "postgres"))]
        _ if StoreUrl::is_postgres(url) => "malote was built without the feature `postgres`",
        #[cfg(not(feature = "kafka"))]
        Some(("kafka", _)) => "malote was built without the feature `kafka`",
        #[cfg(not(feature = "sqlite"))]
        Some(("embedded", _)) => "malote was built without the feature `sqlite`",
        // the URL may hold a password
        _ => "the URL must be postgres://user@host/database, kafka://host:port or embedded:PATH",
    };
    Err(TransportError::permanent("opening the transport", why))
}
