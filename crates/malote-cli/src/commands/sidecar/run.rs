//! Starts a sidecar: checks the settings, waits for transport and database, and runs the service until SIGTERM.

use super::{endpoint::HttpEndpoint, signature::Signer};
use crate::{
    connect::{
        database::DatabaseArgs,
        retry,
        store::{Server, Url},
        transport::{self, OpenTransport},
    },
    output::{CommandError, Exit},
    settings::{
        self,
        limits::TypeLimits,
        process::Process,
        relay::KEEP,
        sidecar::{Settings, event_type},
    },
    shared::process,
};
use malote::{
    HandlerLimits, Health, Runtime, Service, State,
    postgres::Postgres,
    retry::{OnDeadLetter, Policy},
    sidecar::{self, Subscriptions, TypeSettings},
    telemetry,
};
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

const TIMEOUT: Duration = Duration::from_secs(30);
const CONCURRENCY: u16 = 16;
const LONGEST_TIMEOUT: Duration = Duration::from_secs(3600);
/// The time that an attempt has for the database, beyond its request.
const DEADLINE_MARGIN: Duration = Duration::from_secs(5);

/// Run a service that is written in another language
///
/// Publishes the outbox of the service's PostgreSQL database, and POSTs the listed types to the application: in order for each
/// key, with retries and dead letters. The application passes the header Malote-Attempt to the SQL function malote.admit() in
/// its own transaction, so that each event takes effect once. Creates or updates malote's tables. Runs until SIGTERM or Ctrl-C.
#[derive(clap::Args)]
#[command(
    mut_arg("service", |arg| arg.help("The service's name, which is also its consumer group")),
    mut_arg("store", |arg| arg.long_help(None).help("The application's database: postgres://user:password@host:port/database"))
)]
pub struct Args {
    #[command(flatten)]
    database: DatabaseArgs,
    #[command(flatten)]
    process: Process,
    #[command(flatten)]
    settings: Settings,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let (name, Url::Postgres(server)) = self.database.named_service().await? else {
            return Err(CommandError::new("--store", "a sidecar needs the application's PostgreSQL database"));
        };
        let file = settings::get()?;
        let settings = file.sidecar_of(&name, &self.settings)?;
        let http = file.http(self.process.http.as_deref(), settings.http.as_deref());
        let url = file.transport(self.process.transport.as_deref())?;
        let subscriptions = subscriptions(&settings)?;
        let endpoint = endpoint(&settings, &subscriptions)?;

        let _telemetry = telemetry::init(&name);
        let (stop, health) = (CancellationToken::new(), Health::default());
        tokio::spawn(process::stop_on_signals(stop.clone()));
        let serving = process::serve(http, health.clone(), &stop).await?;
        // otherwise the process is ready between opening the transport and the database
        health.set(&retry::database(&name), State::Starting);
        let opening = async {
            let transport = transport::reach(url.as_deref(), &health).await?;
            let store = open_store(&name, &server, &settings, &transport, &health).await?;
            Ok(Service::new(&name, store, transport.transport))
        };
        if let Some(service) = stop.run_until_cancelled(Box::pin(opening)).await.transpose()? {
            let service = configure(service.retry(policy(&settings, subscriptions.timeout)), &settings);
            let service = match endpoint {
                Some(endpoint) => {
                    let (types, commands) = (&settings.types, &settings.commands);
                    tracing::info!(service = name, ?types, ?commands, "delivers to {}", endpoint.origin());
                    sidecar::mount(service, Arc::new(endpoint), subscriptions)
                }
                None => {
                    tracing::info!(service = name, "only publishes the outbox, because --to is not set");
                    sidecar::mount_publisher(service)
                }
            };
            let runtime = settings.grace.into_iter().fold(Runtime::new(), Runtime::grace);
            let ended = runtime.with_health(health).with(service).run_until(stop.cancelled()).await;
            ended.map_err(|error| CommandError::new("sidecar", error))?;
        }
        if let Some(serving) = serving {
            // a server error does not matter at shutdown
            let _ = serving.await;
        }
        tracing::info!("stopped");
        Ok(Exit::Fine)
    }
}

fn subscriptions(settings: &Settings) -> Result<Subscriptions, CommandError> {
    let read = |option: &str, types: &[String]| {
        types
            .iter()
            .map(|text| event_type(text).map_err(|why| CommandError::new(option, why)))
            .collect::<Result<Vec<_>, _>>()
    };
    let (events, commands) = (read("--type", &settings.types)?, read("--command", &settings.commands)?);
    let mut names: Vec<_> = events.iter().chain(&commands).map(|kind| &kind.name).collect();
    names.sort_unstable();
    if let Some(pair) = names.windows(2).find(|pair| pair[0] == pair[1]) {
        return Err(CommandError::new("--type", format!("{} is listed twice", pair[0])));
    }
    if settings.at_least_once && !commands.is_empty() {
        return Err(CommandError::new(
            "--command",
            "a reply needs the database, so it cannot be used with --at-least-once",
        ));
    }
    let timeout = checked_timeout("--timeout", settings.timeout.unwrap_or(TIMEOUT))?;
    if settings.concurrency == Some(0) || settings.attempts == Some(0) {
        return Err(CommandError::new("--concurrency and --attempts", "expected at least 1"));
    }
    let mut by_type = HashMap::new();
    for (kind, limits) in &settings.limits {
        let section = format!("sidecar.limits.{kind:?}");
        if !names.contains(&kind) {
            return Err(CommandError::new(section, "this type is not listed in `types` or `commands`"));
        }
        let timeout = checked_timeout(&format!("{section}.timeout"), limits.timeout.unwrap_or(timeout))?;
        let own = type_settings(limits, policy(settings, timeout), timeout);
        if own.policy.backoff.first.is_zero() || own.policy.backoff.first > own.policy.backoff.most {
            return Err(CommandError::new(section, "expected a `first_backoff` above 0, and at most `max_backoff`"));
        }
        let concurrency = settings.concurrency.unwrap_or(CONCURRENCY);
        if limits.concurrency.is_some_and(|own| own.get() > concurrency) {
            let why = format!("expected at most the sidecar's own `concurrency`, which is {concurrency}");
            return Err(CommandError::new(format!("{section}.concurrency"), why));
        }
        by_type.insert(kind.clone(), own);
    }
    Ok(Subscriptions { events, commands, at_least_once: settings.at_least_once, timeout, by_type })
}

fn checked_timeout(setting: &str, timeout: Duration) -> Result<Duration, CommandError> {
    match timeout.is_zero() || timeout > LONGEST_TIMEOUT {
        true => Err(CommandError::new(setting, "expected more than 0, and at most 1h")),
        false => Ok(timeout),
    }
}

fn type_settings(own: &TypeLimits, mut policy: Policy, timeout: Duration) -> TypeSettings {
    policy.attempts = own.attempts.map_or(policy.attempts, Into::into);
    policy.within = own.within.unwrap_or(policy.within);
    policy.backoff.first = own.first_backoff.unwrap_or(policy.backoff.first);
    policy.backoff.most = own.max_backoff.unwrap_or(policy.backoff.most);
    policy.then = own.hold.map_or(policy.then, |hold| if hold { OnDeadLetter::Hold } else { OnDeadLetter::GoOn });
    let limits =
        own.rate.into_iter().fold(HandlerLimits::default(), |limits, (count, period)| limits.rate(count, period));
    let limits = own.concurrency.into_iter().fold(limits, |limits, max| limits.concurrency(max.get().into()));
    TypeSettings { timeout, policy, limits }
}

fn configure(mut service: Service<Postgres>, settings: &Settings) -> Service<Postgres> {
    service = service.effects_at_once(settings.concurrency.unwrap_or(CONCURRENCY).into());
    if let Some(mib) = settings.buffer_mib {
        service = service.buffer_bytes(usize::from(mib.get()) << 20);
    }
    if settings.no_circuit_breaker { service.without_circuit_breaker() } else { service }
}

/// `None` for a service that only publishes.
fn endpoint(settings: &Settings, subscriptions: &Subscriptions) -> Result<Option<HttpEndpoint>, CommandError> {
    let consumes = !(subscriptions.events.is_empty() && subscriptions.commands.is_empty());
    let url = match &settings.to {
        None if consumes => return Err(CommandError::new("--to", "the application's endpoint is missing")),
        None => return Ok(None),
        Some(_) if !consumes => return Err(CommandError::new("--to", "nothing to deliver; add --type or --command")),
        Some(url) => url,
    };
    let signer = settings.secrets.as_deref().map(Signer::new).transpose();
    let signer = signer.map_err(|why| CommandError::new("--secrets (or MALOTE_WEBHOOK_SECRETS)", why))?;
    let shortest = subscriptions.by_type.values().map(|own| own.timeout).fold(subscriptions.timeout, Duration::min);
    HttpEndpoint::new(url, signer, shortest).map(Some).map_err(|why| CommandError::new("--to", why))
}

fn policy(settings: &Settings, timeout: Duration) -> Policy {
    let policy =
        settings.attempts.into_iter().fold(Policy::default(), Policy::attempts).deadline(timeout + DEADLINE_MARGIN);
    if settings.hold { policy.hold() } else { policy }
}

async fn open_store(
    name: &str,
    server: &Server,
    settings: &Settings,
    transport: &OpenTransport,
    health: &Health,
) -> Result<Postgres, CommandError> {
    let (budget, keep) = (settings::get()?.service(name).connections, settings.keep.unwrap_or(KEEP));
    retry::open_with_retry(&retry::database(name), health, || async {
        let store = server.connect(|builder| transport.budget(builder, budget).keep_outbox(keep)).await?;
        store.migrate().await?;
        Ok(store)
    })
    .await
}
