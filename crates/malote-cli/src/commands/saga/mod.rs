//! `malote saga`: one piece of business over several services, as its store tells it, and what a person does
//! about it.
//!
//! Looks need no code of the service: each process leaves the outlines of its definitions in the store. Acts do:
//! they are written down, and a process that has the definition deals with them.

mod act;
mod describe;
mod document;
mod find;
mod select;
mod show;
mod signal;
mod steps;

use crate::{
    connect::store::Store,
    input::when,
    output::{CommandError, Exit, TableRow},
    shared::listing::Listing,
};
use act::SagaActionArgs;
use clap::Subcommand;
use malote::{
    saga::{SagaAction, SagaFilter, Status},
    store_url::bare,
};
use malote_console::{
    documents::SagaEntry,
    keys::{saga_rows, unescaped},
};
use std::time::Duration;

/// Check, test, list, inspect, signal or repair sagas
///
/// Select a saga by its business key, its ID, or a prefix of the ID. If the saga has a business key, a prefix of its ID
/// must be at least eight characters long.
///
/// A saga that is started from Rust stores no business key, so lists show its ID. If your code derived the ID from the
/// business key with `id_for_key`, you can still select the saga by that key.
///
/// If you apply an action to many sagas at once, the CLI first shows a preview of them. The action leaves out any saga
/// that has changed since that preview.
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
    Check(document::check::Args),
    Test(document::test::Args),
    /// Resend the command of one step, or of all waiting and failed steps
    Retry {
        /// Only this step
        #[arg(long, value_name = "STEP")]
        step: Option<String>,
        #[command(flatten)]
        options: SagaActionArgs,
    },
    Signal(signal::Args),
    /// Mark a step as done (or as undone, if it is being compensated)
    ///
    /// If two parallel functions, or two calls of a loop that returned `Pending`, have changed the same field, the saga is stuck.
    /// Skip the step, and pass its whole result in --reply, with the field's correct value. If the application has cancelled the
    /// stuck saga, the cancellation takes effect only after the skip. So does `malote saga compensate`, if another undo or the
    /// saga's end uses that result.
    ///
    /// After a skip, a failing function is not called again, even if it is an effect.
    Skip {
        /// Step name
        #[arg(long, value_name = "STEP")]
        step: String,
        /// The missing reply, as JSON or @FILE, if later steps need it
        ///
        /// `malote saga describe` shows its type under `done`. If a required reply is missing or invalid, the step is unchanged
        /// and the error lists the expected fields.
        #[arg(long, alias = "answer", value_name = "JSON")]
        reply: Option<String>,
        #[command(flatten)]
        options: SagaActionArgs,
    },
    /// Compensate the completed steps; after the pivot, only if the definition allows undoing all of them
    ///
    /// If a step's function keeps failing and runs in a transaction, it is not called again. A failing effect is still
    /// retried before its compensation runs, because its call may have succeeded.
    ///
    /// With the setting `hold = true`, later messages with the same key wait behind a dead letter. If the step's call
    /// is a dead letter, it then blocks the step's compensation, so discard the dead letter first.
    Compensate {
        #[command(flatten)]
        options: SagaActionArgs,
    },
    /// End the saga without compensating
    ///
    /// A failing function is not called again, even if it is an effect.
    Abandon {
        #[command(flatten)]
        options: SagaActionArgs,
    },
    /// Move unfinished sagas to another version of their document
    ///
    /// Select them by IDs, or by --definition and other filters; without --status, that includes every unfinished one. A saga is
    /// refused unless that version's steps could have brought it to its position and state. No step is repeated.
    ///
    /// An upgraded saga keeps its ID, its idempotency keys, its running deadlines, and any signals that arrived early.
    /// New fields get their defaults. A saga cannot move if the target version renames a step that the saga has already
    /// reached. Sagas move one at a time, and each keeps running in its old version until its turn.
    ///
    /// After a rollback, the old code runs a newer saga's step only if the step has the same input fields, results and
    /// condition in both versions. Otherwise the saga becomes stuck, at the step's deadline or after an hour, and you
    /// can move it to the old version. If the saga has reached a step that the old version lacks, it cannot move, so
    /// deploy the new code again or skip the step. An end function that the old code lacks runs only when you deploy
    /// the new code again.
    ///
    /// Restoring a backup can return an upgraded saga to its old version. Repeat the upgrade before the saga continues.
    /// Otherwise a renamed step runs under its old name, and so gets a different idempotency key from the one that it
    /// had before the restore.
    Upgrade {
        /// Target version, which may be a lower one
        #[arg(long, value_name = "VERSION")]
        to: u32,
        /// Also move sagas that have passed this step's condition, a function; it keeps its result. May be repeated
        #[arg(long, value_name = "STEP")]
        keep_condition: Vec<String>,
        #[command(flatten)]
        options: SagaActionArgs,
    },
}

/// List sagas: stuck ones first, then active ones by idle time, then recently finished ones
#[derive(clap::Args)]
struct List {
    /// Only stuck sagas, which need an operator
    #[arg(long, conflicts_with = "status")]
    stuck: bool,
    /// Status: running, compensating, completed, compensated, stuck, abandoned; may be repeated
    #[arg(long, value_name = "STATUS", value_parser = status)]
    status: Vec<Status>,
    /// Business key or whole saga ID
    #[arg(long, conflicts_with = "older_than")]
    key: Option<String>,
    /// Definition name
    #[arg(long, value_name = "NAME")]
    definition: Option<String>,
    /// Definition version
    #[arg(long, value_name = "N")]
    version: Option<u32>,
    /// Waiting or failed step
    #[arg(long, value_name = "NAME")]
    step: Option<String>,
    /// Idle for longer than this; waiting within a deadline does not count
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    older_than: Option<Duration>,
    #[command(flatten)]
    listing: Listing,
}

fn status(text: &str) -> Result<Status, String> {
    let names = Status::ALL.map(Status::as_str).join(", ");
    let found = Status::ALL.into_iter().find(|status| status.as_str().eq_ignore_ascii_case(bare(text)));
    found.ok_or_else(|| format!("expected one of: {names}"))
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
            if let Some(key) = &self.key {
                let mut rows = Box::pin(saga_rows(store.inspect(), key, &filter)).await?;
                if let Some(key) = unescaped(key).filter(|_| rows.is_empty()) {
                    rows = Box::pin(saga_rows(store.inspect(), &key, &filter)).await?;
                }
                return SagaEntry::read(store.inspect(), rows).await;
            }
            // programs were promised the longest idle first
            if self.listing.is_json() {
                return SagaEntry::read(store.inspect(), store.inspect().sagas(&filter, limit).await?).await;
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
            let mut rows = SagaEntry::read(store.inspect(), rows).await?;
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
        Command::Check(args) => args.run(),
        Command::Test(args) => args.run(),
        Command::Retry { step, options } => options.run(SagaAction::Retry { step: step.clone() }).await,
        Command::Signal(args) => Box::pin(args.run()).await,
        Command::Skip { step, reply, options } => {
            let answer = reply.as_deref().map(|reply| act::json_option("--reply", reply)).transpose()?;
            options.run(SagaAction::Skip { step: step.clone(), answer }).await
        }
        Command::Compensate { options } => options.run(SagaAction::Compensate).await,
        Command::Abandon { options } => options.run(SagaAction::Abandon).await,
        Command::Upgrade { to, keep_condition, options } => options.upgrade(*to, keep_condition.clone()).await,
    }
}
