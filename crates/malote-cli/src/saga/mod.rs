//! `malote saga`: one piece of business over several services, as its store tells it, and what a person does
//! about it.
//!
//! Looks need no code of the service: each process leaves the outlines of its definitions in the store. Acts do:
//! they are written down, and a process that has the definition deals with them.

mod act;
mod describe;
mod find;
mod show;
mod steps;

use crate::{CommandError, Exit, listing::Listing, out::TableRow, store::Store, when};
use act::SagaActionArgs;
use clap::Subcommand;
use find::IdPrefix;
use malote::{
    saga::{SagaAction, SagaFilter, Status},
    store_url::bare,
};
use std::time::Duration;

/// Look at sagas; retry, skip, compensate or abandon them
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    List(List),
    Show(show::Args),
    Describe(describe::Args),
    /// Ask again now, for one step or for all that wait or have failed
    Retry {
        #[command(flatten)]
        id: Id,
        /// Only this step
        #[arg(long, value_name = "STEP")]
        step: Option<String>,
        #[command(flatten)]
        options: SagaActionArgs,
    },
    /// Treat a step as done (or as undone, if it is being undone)
    Skip {
        #[command(flatten)]
        id: Id,
        /// The step
        #[arg(long, value_name = "STEP")]
        step: String,
        /// Its answer, as JSON or @FILE, which later steps may need: what the event says that did not come
        ///
        /// `malote saga describe` names its type, under `done`. Without an answer where one is needed, or with a wrong one,
        /// the step stays as it is, and you are told which fields it has.
        #[arg(long, value_name = "JSON")]
        answer: Option<String>,
        #[command(flatten)]
        options: SagaActionArgs,
    },
    /// Turn back and undo what was done; after the pivot, as far as the definition says how
    Compensate {
        #[command(flatten)]
        id: Id,
        #[command(flatten)]
        options: SagaActionArgs,
    },
    /// End it as it is; nothing is undone
    Abandon {
        #[command(flatten)]
        id: Id,
        #[command(flatten)]
        options: SagaActionArgs,
    },
}

/// Which saga.
#[derive(clap::Args)]
struct Id {
    /// Its id, or the first digits of it
    #[arg(value_name = "ID", value_parser = find::parse_prefix)]
    id: IdPrefix,
}

/// List sagas: those that wait for a person, those under way, the longest unchanged first, and the latest that ended
#[derive(clap::Args)]
struct List {
    /// Only sagas that wait for a person
    #[arg(long, conflicts_with = "status")]
    stuck: bool,
    /// Status: running, compensating, completed, compensated, stuck, abandoned; may be repeated
    #[arg(long, value_name = "STATUS", value_parser = status)]
    status: Vec<Status>,
    /// Definition
    #[arg(long, value_name = "NAME")]
    definition: Option<String>,
    /// Version
    #[arg(long, value_name = "N")]
    version: Option<u32>,
    /// Step that waits or has failed
    #[arg(long, value_name = "NAME")]
    step: Option<String>,
    /// Unchanged for longer than this
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    older_than: Option<Duration>,
    #[command(flatten)]
    listing: Listing,
}

fn status(text: &str) -> Result<Status, String> {
    let names = Status::ALL.map(Status::as_str).join(", ");
    let found = Status::ALL.into_iter().find(|status| status.as_str().eq_ignore_ascii_case(bare(text)));
    found.ok_or_else(|| format!("one of {names} is expected"))
}

impl List {
    async fn run(&self) -> Result<Exit, CommandError> {
        let filter = SagaFilter {
            definition: self.definition.clone(),
            version: self.version,
            statuses: if self.stuck { vec![Status::Stuck] } else { self.status.clone() },
            older_than: self.older_than,
            step: self.step.clone(),
        };
        let fetch = async |store: &Store, limit: u32| {
            // programs were promised the longest unchanged first
            if self.listing.is_json() {
                return store.inspect().sagas(&filter, limit).await;
            }
            let wanted = filter.wanted();
            let (ended, under_way): (Vec<_>, Vec<_>) = wanted.into_iter().partition(|status| status.is_final());
            // each status by itself, so that many of one do not hide another
            let of = |statuses| SagaFilter { statuses, ..filter.clone() };
            let mut rows = Vec::new();
            for status in under_way {
                rows.extend(store.inspect().sagas(&of(vec![status]), limit).await?);
            }
            if !ended.is_empty() {
                rows.extend(store.inspect().latest_sagas(&of(ended), limit).await?);
            }
            rows.sort_by_key(TableRow::rank);
            rows.truncate(limit as usize);
            Ok(rows)
        };
        self.listing.run(fetch).await
    }
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    match &args.command {
        Command::List(list) => list.run().await,
        Command::Show(args) => args.run().await,
        Command::Describe(args) => args.run().await,
        Command::Retry { id, step, options } => options.run(&id.id, SagaAction::Retry { step: step.clone() }).await,
        Command::Skip { id, step, answer, options } => {
            let answer = answer.as_deref().map(act::answer).transpose()?;
            options.run(&id.id, SagaAction::Skip { step: step.clone(), answer }).await
        }
        Command::Compensate { id, options } => options.run(&id.id, SagaAction::Compensate).await,
        Command::Abandon { id, options } => options.run(&id.id, SagaAction::Abandon).await,
    }
}
