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
    // the URL may hold a password
    let why = "the URL must be postgres://user@host/database, kafka://host:port or embedded:PATH";
    TransportUrl::parse(url).ok_or_else(|| TransportError::permanent(OPENING, why))?.connect().await
}

const OPENING: &str = "opening the transport";

/// A transport URL by its kind. Internal: for the command and the examples, which configure transports themselves.
#[derive(Clone, Copy)]
pub enum TransportUrl<'a> {
    /// The URL or connection string of a PostgreSQL log.
    Log(&'a str),
    /// The URL of a Kafka cluster.
    Kafka(&'a str),
    /// The path of an embedded log.
    Embedded(&'a str),
}

impl<'a> TransportUrl<'a> {
    /// Determines the kind; the transport validates the rest.
    pub fn parse(url: &'a str) -> Option<Self> {
        match url.split_once(':') {
            Some(("embedded", path)) => (!path.is_empty()).then_some(Self::Embedded(path)),
            Some(("kafka", _)) => Some(Self::Kafka(url)),
            _ => StoreUrl::is_postgres(url).then_some(Self::Log(url)),
        }
    }

    /// Opens the transport as [`connect_transport`] does.
    pub async fn connect(self) -> Result<Arc<dyn Transport>, TransportError> {
        match self {
            #[cfg(feature = "postgres")]
            Self::Log(url) => {
                let log = malote_postgres::Log::connect(url).await?;
                log.migrate().await?;
                Ok(Arc::new(log))
            }
            #[cfg(feature = "kafka")]
            Self::Kafka(url) => {
                let kafka = malote_kafka::Kafka::connect(url);
                Ok(Arc::new(kafka.map_err(|error| TransportError::permanent(OPENING, error))?))
            }
            #[cfg(feature = "sqlite")]
            Self::Embedded(path) => Ok(Arc::new(malote_sqlite::Embedded::open(path).await?)),
            #[cfg(not(feature = "postgres"))]
            Self::Log(_) => Err(TransportError::permanent(OPENING, "malote was built without the feature `postgres`")),
            #[cfg(not(feature = "kafka"))]
            Self::Kafka(_) => Err(TransportError::permanent(OPENING, "malote was built without the feature `kafka`")),
            #[cfg(not(feature = "sqlite"))]
            Self::Embedded(_) => {
                Err(TransportError::permanent(OPENING, "malote was built without the feature `sqlite`"))
            }
        }
    }
}
