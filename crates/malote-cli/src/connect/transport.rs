//! Opens the transport that a URL names.

use super::retry::{OpenError, open_with_retry};
use crate::{output::CommandError, settings::relay::Process};
use malote::{Health, Transport, TransportError, chain, sqlite::Embedded};
use std::{path::Path, sync::Arc};

/// The transport of a relay or a sidecar.
pub struct OpenTransport {
    pub transport: Arc<dyn Transport>,
    #[cfg(not(files_only))]
    log: Option<malote::postgres::Log>,
}

#[cfg(not(files_only))]
impl OpenTransport {
    /// Gives a store one connection budget with this transport.
    pub fn budget(&self, store: malote::postgres::Builder, budget: Option<u32>) -> malote::postgres::Builder {
        const DEFAULT_BUDGET: u32 = 8;
        self.log.iter().fold(store.connection_budget(budget.unwrap_or(DEFAULT_BUDGET)), |store, log| store.log(log))
    }
}

/// Creates the configured transport. It connects to a PostgreSQL log, but does not contact Kafka.
async fn create(process: &Process) -> Result<Arc<dyn Transport>, CommandError> {
    let wrong = |why: String| CommandError::new("--transport (or MALOTE_TRANSPORT)", why);
    let expected = "expected postgres://user@host/database, kafka://host:port[,host:port…] or embedded:PATH";
    let url = process.transport.as_deref().ok_or_else(|| wrong(format!("no broker is set; {expected}")))?;
    if let Some(path) = url.strip_prefix("embedded:") {
        let log = Embedded::open(path).await.map_err(|error| wrong(chain(&error)))?;
        return Ok(Arc::new(log));
    }
    if is_log(url) {
        return postgres_log(url, false).await.map(|open| open.transport).map_err(|error| wrong(chain(&error)));
    }
    if !url.starts_with("kafka://") {
        return Err(wrong(expected.to_owned()));
    }
    kafka(url).map_err(wrong)
}

/// Whether a URL names a PostgreSQL log.
pub fn is_log(url: &str) -> bool {
    malote::store_url::StoreUrl::is_postgres(url)
}

#[cfg(not(files_only))]
async fn postgres_log(url: &str, migrates: bool) -> Result<OpenTransport, TransportError> {
    let log = malote::postgres::Log::builder(url).at_once(true).connect().await?;
    if migrates {
        log.migrate().await?;
    }
    Ok(OpenTransport { transport: Arc::new(log.clone()), log: Some(log) })
}

#[cfg(files_only)]
async fn postgres_log(_: &str, _: bool) -> Result<OpenTransport, TransportError> {
    Err(TransportError::permanent("opening the log", crate::connect::store::without_postgres()))
}

#[cfg(feature = "kafka")]
fn kafka(url: &str) -> Result<Arc<dyn Transport>, String> {
    Ok(Arc::new(malote::kafka::Kafka::connect(url).map_err(|error| chain(&error))?))
}

#[cfg(not(feature = "kafka"))]
fn kafka(_: &str) -> Result<Arc<dyn Transport>, String> {
    Err("this program was built without the feature `kafka`".to_owned())
}

/// Opens the transport to publish to, and waits until it answers. Creates the tables of a PostgreSQL log.
pub async fn reach(process: &Process, health: &Health) -> Result<OpenTransport, CommandError> {
    if let Some(url) = process.transport.as_deref().filter(|url| is_log(url)) {
        let failed = |error: TransportError| match error.transient {
            true => OpenError::Transient(chain(&error)),
            false => OpenError::Permanent(chain(&error)),
        };
        return open_with_retry("the log", health, || async { postgres_log(url, true).await.map_err(failed) }).await;
    }
    let transport = create(process).await?;
    let ensure = || async { transport.ensure(&[]).await.map_err(|error| OpenError::Transient(chain(&error))) };
    open_with_retry(transport.system(), health, ensure).await?;
    Ok(OpenTransport {
        transport,
        #[cfg(not(files_only))]
        log: None,
    })
}

/// The named transport, or else that of `malote.toml`, if any.
pub async fn open(named: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let process = crate::settings::relay()?.under(named, None)?;
    match process.transport {
        Some(_) => create(&process).await.map(Some),
        None => Ok(None),
    }
}

/// The URL of the named PostgreSQL log, or else of the one in `malote.toml`.
pub fn log_url(named: Option<&str>) -> Result<String, CommandError> {
    let url = crate::settings::relay()?.under(named, None)?.transport.filter(|url| is_log(url));
    url.ok_or_else(|| CommandError::new("--transport (or MALOTE_TRANSPORT)", "expected postgres://user@host/database"))
}

/// Like [`open`], but does not create a missing embedded log.
pub async fn open_existing(named: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let url = crate::settings::relay()?.under(named, None)?.transport;
    match url.as_deref().and_then(|url| url.strip_prefix("embedded:")).filter(|path| !Path::new(path).is_file()) {
        Some(path) => Err(CommandError(format!("there is no log {path}"))),
        None => open(url.as_deref()).await,
    }
}
