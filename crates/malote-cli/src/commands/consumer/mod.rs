//! `malote consumer`.

mod give_up;
mod limit;
mod list;
mod rename;
mod retire;
mod seek;
mod steps;

use crate::output::{CommandError, Exit};

/// List, move, rebuild, limit, rename or retire consumers, or give up a handler
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(clap::Subcommand)]
enum Command {
    List(list::Args),
    Seek(seek::SeekArgs),
    Rebuild(seek::RebuildArgs),
    Limit(limit::Args),
    GiveUp(give_up::Args),
    Rename(rename::Args),
    Retire(retire::Args),
}

impl Args {
    pub async fn run(&self) -> Result<Exit, CommandError> {
        match &self.command {
            Command::List(args) => Box::pin(args.run()).await,
            Command::Seek(args) => Box::pin(args.run()).await,
            Command::Rebuild(args) => Box::pin(args.run()).await,
            Command::Limit(args) => Box::pin(args.run()).await,
            Command::GiveUp(args) => Box::pin(args.run()).await,
            Command::Rename(args) => Box::pin(args.run()).await,
            Command::Retire(args) => Box::pin(args.run()).await,
        }
    }
}
