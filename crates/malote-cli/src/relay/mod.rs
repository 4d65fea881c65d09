//! `malote relay`: who publishes what services write; and a relay as a process of its own.

mod list;
mod open;
mod ready;
mod reset;
mod run;
mod settings;
#[cfg(not(files_only))]
mod table;

use crate::{CommandError, Exit};
use clap::Subcommand;
use malote::Transport;
pub use settings::{Process, Settings};
use std::{path::Path, sync::Arc};

/// Show relay status, or run or reset a relay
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
    Run(Box<run::Args>),
    Ready(ready::Args),
    Reset(reset::Args),
}

/// Where events go: as it was said, or as `malote.toml` tells relays; none where neither says it.
pub async fn transport(named: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let process = crate::settings::relay()?.under(named, None)?;
    match process.transport {
        Some(_) => open::transport(&process).await.map(Some),
        None => Ok(None),
    }
}

/// The same for somebody who only looks: a log in a file is not made for that.
pub async fn existing_transport(named: Option<&str>) -> Result<Option<Arc<dyn Transport>>, CommandError> {
    let url = crate::settings::relay()?.under(named, None)?.transport;
    match url.as_deref().and_then(|url| url.strip_prefix("embedded:")).filter(|path| !Path::new(path).is_file()) {
        Some(path) => Err(CommandError(format!("there is no log {path}"))),
        None => transport(url.as_deref()).await,
    }
}

impl Args {
    /// Whether it goes on until it is told to stop.
    pub fn is_long_running(&self) -> bool {
        matches!(self.command, Some(Command::Run(_)))
    }

    pub async fn run(&self) -> Result<Exit, CommandError> {
        match &self.command {
            None => self.list.run().await,
            Some(Command::Run(args)) => args.run().await,
            Some(Command::Ready(args)) => args.run().await,
            Some(Command::Reset(args)) => args.run().await,
        }
    }
}
