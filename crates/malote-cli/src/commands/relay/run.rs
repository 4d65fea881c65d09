//! `malote relay run`: a relay as a process of its own.
//!
//! ```text
//!   settings ─▶ HTTP ─▶ transport and databases, waited for ─▶ Runtime, until SIGTERM
//!               /ready says what is waited for
//! ```

use super::{declared, open};
use crate::{
    connect::{
        database::DatabaseArgs,
        retry,
        store::Url,
        transport::{self, OpenTransport},
    },
    input::clock,
    output::{CommandError, Exit},
    settings::{self, process::Process, relay::Settings},
    shared::process::{serve, stop_on_signals},
};
use futures::future::join_all;
use malote::{Health, Runtime, State, telemetry};
use tokio_util::sync::CancellationToken;

/// Run a relay until SIGTERM or Ctrl-C
///
/// Publishes malote's own outbox (PostgreSQL or SQLite), or the existing table named by --table; `malote relay init` proposes
/// the settings for that. Waits for an unavailable database or broker. If several relays run, one is active and the others stand
/// by. Exits with 0 after a stop, and with 2 if a setting or the table is invalid.
///
/// To test an existing table, the relay marks a few unpublished rows as published at startup, and then rolls that
/// change back. The test reveals, for example, a trigger that resets `published_at`. If the table has no unpublished
/// rows at startup, the test cannot detect such a trigger.
///
/// A time of publishing before 1971 or after 2199 is a sentinel: like NULL, it marks a row as unpublished. However, if
/// the table has a partial index of unpublished rows with the condition `IS NULL` or `= 0`, the relay publishes only
/// the rows in that index, which leaves out rows with a sentinel. The relay searches part of the table for such rows.
/// If it finds any, it prints the definition of the index that you should create. In a large table, a sentinel outside
/// the searched part goes unnoticed, and its row is not published.
///
/// The relay of an existing table keeps its dead letters in malote's tables. If you have not run `malote migrate`, the
/// relay logs a faulty row and skips it.
#[derive(clap::Args)]
pub struct Args {
    #[command(flatten)]
    process: Process,
    #[command(flatten)]
    settings: Settings,
    #[command(flatten)]
    database: DatabaseArgs,
}

/// One service's relay.
struct ServiceRelay {
    name: String,
    url: Url,
    settings: Settings,
}

impl Args {
    /// Runs the command.
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let url = settings::get()?.transport(self.process.transport.as_deref())?;
        let http = settings::get()?.http(self.process.http.as_deref(), None);
        let services = self.services().await?;
        let _telemetry = telemetry::init("malote-relay");
        let stop = CancellationToken::new();
        tokio::spawn(stop_on_signals(stop.clone()));
        let health = Health::default();
        let serving = serve(http, health.clone(), &stop).await?;
        // otherwise the process is ready between opening the transport and the databases
        for service in &services {
            health.set(&retry::database(&service.name), State::Starting);
        }
        let transport = stop.run_until_cancelled(transport::reach(url.as_deref(), &health)).await.transpose()?;
        let relays = services.iter().map(async |service| {
            let Some(transport) = &transport else { return Ok(()) };
            let ended = service.relay(transport, &health, &stop).await;
            if ended.is_err() {
                stop.cancel();
            }
            ended
        });
        join_all(relays).await.into_iter().collect::<Result<(), _>>()?;
        if let Some(serving) = serving {
            // lets requests in flight finish; a server error does not matter at shutdown
            let _ = serving.task.await;
        }
        tracing::info!("stopped");
        Ok(Exit::Fine)
    }

    /// The services to relay, each with its settings.
    async fn services(&self) -> Result<Vec<ServiceRelay>, CommandError> {
        let services = self.database.services().await?;
        if services.len() > 1 && self.settings.table.is_some() {
            return Err(CommandError::new("--table", "there are several services: choose one with --service"));
        }
        let services = services.into_iter().map(|(name, url)| {
            self.database.check(&name, &url)?;
            let mut settings = settings::get()?.relay_of(&name, &self.settings)?;
            if settings.table.is_some() {
                declared::apply(&name, &mut settings)?;
            }
            Ok(ServiceRelay { name, url, settings })
        });
        services.collect()
    }
}

impl ServiceRelay {
    /// Waits for the database, without delaying other services, then publishes until `stop`.
    async fn relay(
        &self,
        transport: &OpenTransport,
        health: &Health,
        stop: &CancellationToken,
    ) -> Result<(), CommandError> {
        let opening = Box::pin(open::service(&self.name, &self.url, &self.settings, transport, health));
        let Some(mount) = stop.run_until_cancelled(opening).await.transpose()? else { return Ok(()) };
        let runtime = mount(Runtime::new().timing(clock::timing()).with_health(health.clone()));
        runtime.run_until(stop.cancelled()).await.map_err(|error| CommandError::new("relay", error))
    }
}
