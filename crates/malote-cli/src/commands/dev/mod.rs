//! `malote dev`: runs a project's databases, applications, sidecars and console.
//!
//! | file | job |
//! |---|---|
//! | `state.rs` | the directory `.malote`: locks, secrets and ports |
//! | `postgres/` | the server, which is given or private |
//! | `provision.rs` | creates the databases, and supplies the settings that `malote.toml` lacks |
//! | `application.rs`, `sidecar.rs`, `console.rs` | run and restart these |
//! | `prepare.rs` | stores saga documents, and routes the events that preceded the first declaration |
//! | `rewind.rs` | gives a new handler the events that were skipped before it existed |
//! | `sagas.rs` | prints the transitions of sagas |
//! | `test_command.rs` | `malote dev -- COMMAND` |
//! | `group.rs` | child processes that cannot outlive this one |
//! | `log.rs` | the prefixed output |

mod application;
mod console;
mod group;
mod log;
mod postgres;
mod prepare;
mod provision;
mod rewind;
mod sagas;
mod sidecar;
mod state;
mod test_command;

use crate::{
    output::{CommandError, Exit},
    settings::{self, FILE, Settings},
    shared::process,
};
use futures::future::join_all;
use postgres::Server;
use state::State;
use std::ffi::OsString;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

/// Run the services of malote.toml for development
///
/// Creates the databases, starts each service's `run` command and sidecar, serves the console, and prints each event as it is
/// handled or fails, and each transition of a saga. Keeps declaration files current. While it runs, other commands in this
/// directory use its databases. Runs until SIGTERM or Ctrl-C.
///
/// If you add a handler for a type whose topic the service already reads, the handler also receives the skipped events
/// of the last 7 days. Newer events may reach the handler before those. If you use SQL to publish a type that the
/// service has not declared, you get only a warning, even in strict mode.
///
/// If you start a saga just after editing its definition, the call that starts it waits up to 15 seconds for
/// `malote dev` to store the new definition. The call can see the new definition only in a READ COMMITTED transaction.
/// The application must also be able to answer other requests while the call waits, because `malote dev` fetches the
/// definition from the application.
///
/// When `malote dev` stops, it sends SIGTERM to the applications, followed by SIGKILL at most 5 seconds later. If an
/// application has started a daemon that has left the application's process group, that daemon keeps running.
#[derive(clap::Args)]
pub struct Args {
    /// Create the databases on this server [default: a private server, with its data in .malote]
    ///
    /// The URL must name a role that has CREATEDB. The names of the databases begin with `dev_`, and the databases
    /// remain until you drop them.
    ///
    /// Without this option, `malote dev` looks for the server programs of PostgreSQL 15 or later on the PATH and in the
    /// usual installation folders. If you are root, the private server runs as the user `nobody`, who must be able to
    /// execute those programs.
    #[arg(long, value_name = "URL", env = "MALOTE_DEV_POSTGRES", hide_env_values = true)]
    postgres: Option<String>,
    /// Accept stores, endpoints and a transport in malote.toml that are on other hosts
    #[arg(long)]
    allow_remote: bool,
    /// Run only this command, such as the tests, with a temporary database in DATABASE_URL
    #[arg(last = true)]
    command: Vec<OsString>,
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        let file = settings::get()?;
        if file.path.is_none() {
            return Err(CommandError::new(FILE, "not found here or in a parent directory; `malote init` creates one"));
        }
        let (state, stop) = (State::open(file.folder())?, CancellationToken::new());
        tokio::spawn(process::stop_on_signals(stop.clone()));
        let given = self.postgres.as_deref().filter(|url| !url.is_empty());
        if let Some((program, arguments)) = self.command.split_first() {
            let code = Box::pin(test_command::run(program, arguments, given, &state, &stop)).await?;
            std::process::exit(code);
        }
        let _lock = state.lock("dev")?;
        let names = provision::check(file, self.allow_remote)?;
        log::init(file);
        let mut server = match provision::needs_server(file, &names) {
            true => Some(Box::pin(Server::open(given, &state)).await?),
            false => None,
        };
        let result = Box::pin(serve(file, &names, server.as_mut(), &state, &stop)).await;
        if let Some(server) = server {
            server.close().await;
        }
        result?;
        log::note("stopped");
        Ok(Exit::Fine)
    }
}

/// Runs everything but the server until `stop`.
async fn serve(
    file: &Settings,
    names: &[&str],
    server: Option<&mut Server>,
    state: &State,
    stop: &CancellationToken,
) -> Result<(), CommandError> {
    let provisioning = Box::pin(provision::run(file, names, server.as_deref(), state));
    let Some((overrides, applications)) = stop.run_until_cancelled(provisioning).await.transpose()? else {
        return Ok(());
    };
    let _overrides = overrides.write(file.folder()).map_err(|error| state.error(error))?;
    let file = settings::replace(settings::load()?);
    let console = console::Console::new(state)?;
    let declarations = Vec::from_iter(names.iter().filter_map(|name| file.declared(name).file));
    let (changes, drained) = (watch::Sender::new(()), CancellationToken::new());
    let supervisor = |name| sidecar::Supervisor::new(file, name, overrides.services.get(name), &changes);
    let sidecars = Vec::from_iter(names.iter().copied().map(supervisor));

    let run_sidecars = async {
        join_all(sidecars.iter().map(|sidecar| Box::pin(sidecar.run(&sidecars, stop)))).await;
        // only now, so that running requests can end
        drained.cancel();
    };
    let announce = async {
        join_all(sidecars.iter().map(sidecar::Supervisor::ready)).await;
        console.ready().await;
        log::note("ready; send an event with `malote publish TYPE JSON`, and stop with Ctrl-C");
    };
    let watch_server = async {
        let error = stop.run_until_cancelled(server?.failure()).await;
        stop.cancel();
        error
    };
    let (failure, ..) = tokio::join!(
        watch_server,
        join_all(applications.iter().map(|application| application.run(file.folder(), &drained))),
        run_sidecars,
        Box::pin(console.run(&declarations, changes.subscribe(), stop)),
        stop.run_until_cancelled(announce),
    );
    failure.map_or(Ok(()), Err)
}
