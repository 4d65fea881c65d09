//! Opens the transport that a URL names.

use super::{
    parameters,
    retry::{OpenError, open_with_retry},
};
use crate::{output::CommandError, settings};
use malote::{Health, Transport, TransportError, TransportUrl, chain};
use std::{path::Path, sync::Arc};

/// The transport of a relay or a sidecar.
pub struct OpenTransport {
    pub transport: Arc<dyn Transport>,
    #[cfg(not(files_only))]
    log: Option<malote::postgres::Log>,
}

#[cfg(not(files_only))]
impl OpenTransport {
    /// `None` for another transport.
    pub fn log(&self) -> Option<&malote::postgres::Log> {
        self.log.as_ref()
    }

    /// Gives a store one connection budget with this transport.
    pub fn budget(&self, store: malote::postgres::Builder, budget: Option<u32>) -> malote::postgres::Builder {
        const DEFAULT_BUDGET: u32 = 8;
        self.log.iter().fold(store.connection_budget(budget.unwrap_or(DEFAULT_BUDGET)), |store, log| store.log(log))
    }
}

const OPTION: &str = "--transport (or MALOTE_TRANSPORT)";
const EXPECTED: &str = "expected postgres://user@host/database, kafka://host:port[,host:port…] or embedded:PATH";

fn parse(url: &str) -> Result<TransportUrl<'_>, CommandError> {
    TransportUrl::parse(url).ok_or_else(|| CommandError::new(OPTION, EXPECTED))
}

/// Connects to a PostgreSQL log without creating its tables. Kafka is not contacted.
async fn connect(url: TransportUrl<'_>) -> Result<OpenTransport, TransportError> {
    #[cfg(not(files_only))]
    if let TransportUrl::Log(url) = url {
        let log = connect_log(url, |builder| builder).await?;
        return Ok(OpenTransport { transport: Arc::new(log.clone()), log: Some(log) });
    }
    if !cfg!(feature = "kafka") && matches!(url, TransportUrl::Kafka(_)) {
        let fix = "this build of malote has no Kafka support; install one with `install.sh LANGUAGE --kafka`";
        return Err(TransportError::permanent("opening the transport", fix));
    }
    Ok(OpenTransport {
        transport: url.connect().await?,
        #[cfg(not(files_only))]
        log: None,
    })
}

/// Reconnects in pooler mode if it detects a pooler, as a store does.
#[cfg(not(files_only))]
pub async fn connect_log(
    url: &str,
    settings: impl Fn(malote::postgres::LogBuilder) -> malote::postgres::LogBuilder,
) -> Result<malote::postgres::Log, TransportError> {
    use malote::{
        postgres::{Log, Problem},
        store_url::StoreUrl,
    };

    let connect = |url: String| Box::pin(settings(Log::builder(url).at_once(true)).connect());
    let url = parameters::for_malote(url);
    match (connect(url.clone()).await, url.parse()) {
        (Err(error), Ok(StoreUrl::Postgres(url))) if matches!(error.source.downcast_ref(), Some(Problem::Pooler)) => {
            connect(format!("{url}{}pooler=transaction", if url.contains('?') { '&' } else { '?' })).await
        }
        (connected, _) => connected,
    }
}

fn invalid(error: TransportError) -> CommandError {
    CommandError::new(OPTION, chain(&error))
}

/// Opens the transport of the option, or else that of `malote.toml`, if any.
pub async fn open(option: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let Some(url) = settings::get()?.transport(option)? else { return Ok(None) };
    Ok(Some(Box::pin(connect(parse(&url)?)).await.map_err(invalid)?.transport))
}

/// Like [`open`], but does not create a missing embedded log.
pub async fn open_existing(option: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    match settings::get()?.transport(option)?.as_deref().and_then(TransportUrl::parse) {
        Some(TransportUrl::Embedded(path)) if !Path::new(path).is_file() => {
            Err(CommandError(format!("there is no log {path}")))
        }
        _ => open(option).await,
    }
}

/// The URL of the PostgreSQL log in the option, or else in `malote.toml`.
pub fn log_url(option: Option<&str>) -> Result<String, CommandError> {
    match settings::get()?.transport(option)?.as_deref().and_then(TransportUrl::parse) {
        Some(TransportUrl::Log(url)) => Ok(url.to_owned()),
        _ => Err(CommandError::new(OPTION, "expected postgres://user@host/database")),
    }
}

/// Opens the transport to publish to, and waits until it answers. Creates the tables of a PostgreSQL log.
pub async fn reach(url: Option<&str>, health: &Health) -> Result<OpenTransport, CommandError> {
    let url = parse(url.ok_or_else(|| CommandError::new(OPTION, format!("no transport is set; {EXPECTED}")))?)?;
    if let TransportUrl::Log(text) = url {
        parameters::check("the log", &parameters::for_malote(text))?;
        return open_with_retry("the log", health, || async {
            let open = Box::pin(connect(url)).await?;
            #[cfg(not(files_only))]
            if let Some(log) = &open.log {
                log.migrate().await?;
            }
            Ok(open)
        })
        .await;
    }
    let open = Box::pin(connect(url)).await.map_err(invalid)?;
    let ensure = || async { open.transport.ensure(&[]).await.map_err(|error| OpenError::Transient(chain(&error))) };
    open_with_retry(open.transport.system(), health, ensure).await?;
    Ok(open)
}

/// Like [`reach`], for several services. A log keeps its own pool, which no service's lock waits can occupy.
#[cfg(not(files_only))]
pub async fn reach_shared(mut url: Option<String>, services: usize) -> Result<OpenTransport, CommandError> {
    const MAX_POOL: usize = 4;
    if let Some(TransportUrl::Log(log)) = url.as_deref().and_then(TransportUrl::parse)
        && !log.contains("connections=")
    {
        let log = parameters::for_malote(log);
        // a log takes a fifth of its budget, including its control connection
        let (separator, budget) =
            (if log.contains('?') { '&' } else { '?' }, 5 * (1 + services.div_ceil(2).min(MAX_POOL)));
        url = Some(format!("{log}{separator}connections={budget}"));
    }
    Ok(OpenTransport { log: None, ..reach(url.as_deref(), &Health::default()).await? })
}
