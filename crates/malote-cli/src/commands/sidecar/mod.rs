//! `malote sidecar`: runs one sidecar, one with its application as a child (`container.rs`) or as its parent (`attached.rs`),
//! or several (`all.rs`). `settings::sidecar` has the options, and `sidecar` does the work.

mod all;
#[cfg(unix)]
mod attached;
#[cfg(unix)]
mod container;
#[cfg(unix)]
mod other_services;

use crate::{
    connect::{
        database::DatabaseArgs,
        store::{Server, Url},
    },
    output::{CommandError, Exit},
    settings::{self, process::Process, sidecar::Settings},
    shared::process,
    sidecar::Sidecar,
};
use malote::{Health, telemetry};
use tokio_util::sync::CancellationToken;

/// Run a service that is written in another language
///
/// Publishes the outbox of the service's PostgreSQL database, and POSTs the consumed types to the application: in order for each
/// key, with retries and dead letters. The application passes the header Malote-Attempt to malote.begin_handler() in
/// its own transaction, so that each event takes effect once. Stores and coordinates the service's saga documents, also while
/// the application is down. Creates or updates malote's tables. Runs until SIGTERM or Ctrl-C.
#[derive(clap::Args)]
#[command(
    mut_arg("service", |arg| arg.help("The service's name, which is also its consumer group [default: the only one in malote.toml]")),
    mut_arg("store", |arg| arg.long_help(None).help("The application's database: postgres://user:password@host:port/database"))
)]
pub struct Args {
    #[command(flatten)]
    database: DatabaseArgs,
    #[command(flatten)]
    process: Process,
    #[command(flatten)]
    settings: Settings,
    /// Run the sidecars of all services in malote.toml that have a `sidecar` section, or a declaration and a database
    ///
    /// The route /services/NAME/ready reports whether the named service is ready. The route /ready answers 200 as long
    /// as at least one service is ready.
    #[arg(long, conflicts_with_all = ["service", "to", "types", "commands"])]
    all: bool,
    /// Run as a child of the application at --to, and stop when standard input closes
    ///
    /// The declaration is the one that the application serves. The database defaults to DATABASE_URL, and the transport to a log
    /// in that database. Once the declaration is stored, it prints one line of JSON, whose `http` is the address of /ready and whose
    /// `database` identifies the database. If the service consumes nothing, the sidecar relays the outbox for up to 10 seconds
    /// before it stops. It ignores Ctrl-C, which also reaches the application. The Spring Boot starter uses this mode.
    #[cfg(unix)]
    #[arg(long, requires = "to", conflicts_with_all = ["all", "application", "types", "commands"])]
    attached: bool,
    /// For development: replace a saga's stored version that has changed, unless it has unfinished instances
    #[cfg(unix)]
    #[arg(long, requires = "attached")]
    replace_sagas: bool,
    /// Run the application as a child process, and exit with its code
    ///
    /// It gets PORT (8000 by default) and MALOTE_WEBHOOK_SECRETS, and must serve /events. It does not get MALOTE_STORE or
    /// MALOTE_TRANSPORT. The database defaults to DATABASE_URL, the transport to a log in that database, and the name and the
    /// declaration to those that the application serves.
    ///
    /// If malote.toml names a declaration file, the sidecar stores that declaration before the application starts. The
    /// file is needed if the application, before it listens on its port, starts a saga or calls the SQL function
    /// `malote.publish` without a topic.
    ///
    /// On SIGTERM, SIGINT or SIGQUIT, the sidecar stops delivering events, waits for the running deliveries (see
    /// --grace), and then forwards the signal to the application. If the application then exits but leaves child
    /// processes running, as `npm start` can, those processes get 30 seconds to finish. If the application exits
    /// without having been told to stop, its child processes are killed after 10 seconds. SIGHUP, SIGUSR1 and SIGUSR2
    /// are forwarded at once.
    #[cfg(unix)]
    #[arg(last = true, value_name = "COMMAND", conflicts_with = "all", help_heading = None)]
    application: Vec<std::ffi::OsString>,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        #[cfg(unix)]
        if !self.application.is_empty() {
            std::process::exit(Box::pin(container::run(self)).await?);
        }
        #[cfg(unix)]
        if self.attached {
            return Box::pin(attached::run(self)).await;
        }
        if self.all {
            return Box::pin(all::run(self)).await;
        }
        let (name, store) = self.database.named_service().await?;
        let server = postgres(store)?;
        let file = settings::get()?;
        let settings = file.sidecar_of(&name, &self.settings)?;
        let http = file.http(self.process.http.as_deref(), settings.http.as_deref());
        let url = file.transport(self.process.transport.as_deref())?;
        let sidecar = Sidecar::new(file, &name, settings.clone())?;

        let _telemetry = telemetry::init(&name);
        let (stop, health) = (CancellationToken::new(), Health::default());
        tokio::spawn(process::stop_on_signals(stop.clone()));
        let serving = process::serve(http, health.clone(), &stop).await?;
        Box::pin(sidecar.run(&server, url.as_deref(), &health, &stop)).await?;
        if let Some(serving) = serving {
            // a server error does not matter at shutdown
            let _ = serving.task.await;
        }
        tracing::info!("stopped");
        Ok(Exit::Fine)
    }
}

fn postgres(store: Url) -> Result<Server, CommandError> {
    match store {
        Url::Postgres(server) => Ok(server),
        Url::Sqlite(_) => Err(CommandError::new("--store", "a sidecar needs the application's PostgreSQL database")),
    }
}
