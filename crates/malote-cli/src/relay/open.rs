//! Opens a relay's transport and databases. Retries transient errors, and fails on permanent ones.

use super::settings::{Process, Settings};
use crate::{CommandError, store::Url};
use malote::{
    Class, Health, Runtime, Service, ServiceStore, State, StoreError, Transport, TransportError, chain,
    retry::Backoff,
    sqlite::{Embedded, Sqlite},
};
use malote_core::relay::{Ranges, Window};
use std::{future::Future, sync::Arc, time::Duration};

const RETRY_BACKOFF: Backoff = Backoff { first: Duration::from_millis(200), most: Duration::from_secs(5) };
pub const KEEP: Duration = Duration::from_secs(24 * 3600);
/// The poll interval for an outbox that has never been used.
const UNUSED: Duration = Duration::from_millis(500);

/// Adds an opened relay to a runtime.
pub type Mount = Box<dyn FnOnce(Runtime) -> Runtime + Send>;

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

/// Why a database or transport could not be opened.
pub enum OpenError {
    /// A later attempt may succeed.
    Transient(String),
    /// An operator has to fix it.
    Permanent(String),
}

impl From<StoreError> for OpenError {
    fn from(error: StoreError) -> Self {
        if error.class == Class::Final { Self::Permanent(chain(&error)) } else { Self::Transient(chain(&error)) }
    }
}

/// Creates the configured transport. It connects to a PostgreSQL log, but does not contact Kafka.
pub async fn transport(process: &Process) -> Result<Arc<dyn Transport>, CommandError> {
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
    Err(TransportError::permanent("opening the log", crate::store::without_postgres()))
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
    let transport = transport(process).await?;
    let ensure = || async { transport.ensure(&[]).await.map_err(|error| OpenError::Transient(chain(&error))) };
    open_with_retry(transport.system(), health, ensure).await?;
    Ok(OpenTransport {
        transport,
        #[cfg(not(files_only))]
        log: None,
    })
}

/// Opens the database of a service, and its outbox or adopted table.
pub async fn service(
    name: &str,
    url: &Url,
    settings: &Settings,
    open: &OpenTransport,
    health: &Health,
) -> Result<Mount, CommandError> {
    let transport = &open.transport;
    #[cfg(not(files_only))]
    let budget = crate::settings::connections(name)?;
    open_with_retry(&database(name), health, || async {
        let keep = settings.keep.unwrap_or(KEEP);
        match (url, &settings.table) {
            (Url::Sqlite(_), Some(_)) => Err(OpenError::Permanent("--table is supported on PostgreSQL only".into())),
            (Url::Sqlite(path), None) => {
                if !Sqlite::holds_tables(path).await? {
                    return Err(OpenError::Permanent(format!("{path:?} has no malote tables; run `malote migrate`")));
                }
                outbox(name, Sqlite::builder().keep_outbox(keep).open(path).await?, settings, transport, health).await
            }
            #[cfg(files_only)]
            (Url::Postgres(_), _) => Err(crate::store::without_postgres().into()),
            #[cfg(not(files_only))]
            (Url::Postgres(server), table) => {
                let timeout = crate::clock::timeout(Duration::from_secs(5));
                let store = server
                    .connect(|builder| open.budget(builder, budget).keep_outbox(keep).acquire_timeout(timeout))
                    .await?;
                let Some(table) = table else { return outbox(name, store, settings, transport, health).await };
                // the runtime checks this for a service, but not for an adopted table
                malote::Store::takes_writes(&store).await?;
                let found = super::table::find(&store, server, table).await?;
                let relay = super::table::relay(&store, &found, settings, transport.clone()).await?;
                tracing::info!(service = name, "publishes the rows of {table} to {}", transport.system());
                let name = name.to_owned();
                Ok(Box::new(move |runtime: Runtime| runtime.with_claim_relay(&name, relay)) as Mount)
            }
        }
    })
    .await
}

async fn outbox<S: ServiceStore>(
    name: &str,
    store: S,
    settings: &Settings,
    transport: &Arc<dyn Transport>,
    health: &Health,
) -> Result<Mount, OpenError> {
    let (has, knows) = store.tables().await?;
    if has < knows {
        return Err(OpenError::Permanent(match has {
            0 => "it has no malote tables; run `malote migrate`, or name an existing table with --table".into(),
            _ => format!("its tables are at version {has}, but this release needs {knows}: run `malote migrate`"),
        }));
    }
    let mut waits = false;
    let name = loop {
        if let Some(owner) = owner(&store, name).await? {
            break owner;
        }
        if !std::mem::replace(&mut waits, true) {
            health.set(&database(name), State::Standby);
            tracing::info!(service = name, "standing by until the service or its first event appears");
        }
        tokio::time::sleep(UNUSED).await;
    };
    tracing::info!(service = name, "publishes malote's outbox to {}", transport.system());
    let service = Service::new(&name, store, transport.clone()).only_relay();
    let service =
        settings.buffer_mib.map(|mib| usize::from(mib.get()) << 20).into_iter().fold(service, Service::buffer_bytes);
    Ok(Box::new(move |runtime: Runtime| runtime.with(service)))
}

/// The service that owns the outbox, whose name labels the relay's metrics and alarms in any process. It is the name of
/// the last relay, or else the source of the first pending event (`name` if that row cannot be read). `None` if there
/// is neither.
async fn owner<S: ServiceStore>(store: &S, name: &str) -> Result<Option<String>, StoreError> {
    let relays = store.status().await?.relays;
    let latest = relays.into_iter().max_by_key(|relay| (relay.lease_seconds.is_some(), relay.high));
    if let Some(relay) = latest {
        return Ok(Some(relay.name));
    }
    let first = store.read(&Window { high: 0, gaps: Ranges::default(), limit: 1 }).await?.rows.pop();
    Ok(first.map(|row| row.envelope.map_or_else(|_| name.to_owned(), |event| event.source)))
}

/// The name of a service's database in the readiness report.
pub fn database(service: &str) -> String {
    format!("{service} database")
}

/// Retries `open` while it fails transiently, and reports each failure in the log and as readiness.
pub async fn open_with_retry<T, F>(what: &str, health: &Health, open: impl Fn() -> F) -> Result<T, CommandError>
where
    F: Future<Output = Result<T, OpenError>>,
{
    health.set(what, State::Starting);
    let mut attempt = 0;
    loop {
        attempt += 1;
        match open().await {
            Ok(opened) => {
                health.set(what, State::Working);
                return Ok(opened);
            }
            Err(OpenError::Permanent(why)) => return Err(CommandError::new(what, why)),
            Err(OpenError::Transient(why)) => {
                let wait = RETRY_BACKOFF.wait(attempt, 1.0);
                tracing::warn!("waiting for {what}, retrying in {wait:.1?}: {why}");
                health.set(what, State::Failing(why));
                tokio::time::sleep(wait).await;
            }
        }
    }
}
