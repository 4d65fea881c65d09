//! `malote relay`: lists, sets up, runs and resets relays.

#[cfg(not(files_only))]
mod init;
mod list;
pub mod open;
#[cfg(not(files_only))]
mod propose;
mod ready;
mod reset;
pub mod run;
mod settings;
#[cfg(not(files_only))]
pub mod table;

use crate::{CommandError, Exit};
use clap::Subcommand;
use malote::Transport;
pub use settings::{Process, Settings, age};
use std::{path::Path, sync::Arc};

/// Show relay status, or set up, run or reset a relay
#[derive(clap::Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct Args {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    list: list::ListArgs,
}

#[derive(Subcommand)]
enum Command {
    #[cfg(not(files_only))]
    Init(Box<init::Args>),
    Run(Box<run::Args>),
    Ready(ready::Args),
    Reset(reset::Args),
}

/// The named transport, or else that of `malote.toml`, if any.
pub async fn transport(named: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let process = crate::settings::relay()?.under(named, None)?;
    match process.transport {
        Some(_) => open::transport(&process).await.map(Some),
        None => Ok(None),
    }
}

/// The URL of the named PostgreSQL log, or else of the one in `malote.toml`.
pub fn log_url(named: Option<&str>) -> Result<String, CommandError> {
    let url = crate::settings::relay()?.under(named, None)?.transport.filter(|url| open::is_log(url));
    url.ok_or_else(|| CommandError::new("--transport (or MALOTE_TRANSPORT)", "expected postgres://user@host/database"))
}

/// Like [`transport`], but does not create a missing embedded log.
pub async fn existing_transport(named: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let url = crate::settings::relay()?.under(named, None)?.transport;
    match url.as_deref().and_then(|url| url.strip_prefix("embedded:")).filter(|path| !Path::new(path).is_file()) {
        Some(path) => Err(CommandError(format!("there is no log {path}"))),
        None => transport(url.as_deref()).await,
    }
}

impl Args {
    /// Whether it runs until it is stopped.
    pub fn is_long_running(&self) -> bool {
        matches!(self.command, Some(Command::Run(_)))
    }

    pub async fn run(&self) -> Result<Exit, CommandError> {
        match &self.command {
            None => self.list.run().await,
            #[cfg(not(files_only))]
            Some(Command::Init(args)) => args.run().await,
            Some(Command::Run(args)) => args.run().await,
            Some(Command::Ready(args)) => args.run().await,
            Some(Command::Reset(args)) => args.run().await,
        }
    }
}
