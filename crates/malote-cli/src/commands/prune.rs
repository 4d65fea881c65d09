//! `malote prune`: what the janitor does every minute, done by hand.

use crate::{
    connect::database::{DatabaseArgs, Service},
    input::when,
    output::{CommandError, Exit, age, count},
    shared::confirm::{ActWords, ActionArgs},
};
use clap::ValueEnum;
use malote::inspect::AuditInfo;
use malote_core::Prune;
use std::time::Duration;

/// Rows removed in one transaction.
const BATCH: u32 = 1_000;
/// After each, so that the service gets its turn.
const PAUSE: Duration = Duration::from_millis(20);
/// The least age of rows that detect duplicates, without `--force-recent`: a topic's usual week, another
/// until a segment of it is closed, and a day for the rounding to days.
const MIN_AGE: Duration = Duration::from_secs(15 * 86_400);

/// Delete old rows manually; services also do this automatically
#[derive(clap::Args)]
pub struct Args {
    /// Kind of rows to delete
    #[arg(value_enum, ignore_case = true)]
    what: PruneKind,
    /// Only rows older than this
    #[arg(long, value_name = "AGE", value_parser = when::age)]
    older_than: Duration,
    /// Allow an age under 15 days for inbox, operations and tombstones; safe only if no duplicate can arrive later than that
    #[arg(long, alias = "although-short")]
    force_recent: bool,
    #[command(flatten)]
    action: ActionArgs,
    #[command(flatten)]
    database: DatabaseArgs,
}

#[derive(Clone, Copy, ValueEnum)]
enum PruneKind {
    /// Records of handled events; a later duplicate is handled again
    Inbox,
    /// Stored HTTP responses; a later retry of the request runs again
    #[value(alias = "answers")]
    Responses,
    /// Dead letters
    Dead,
    /// Audit log entries
    Audit,
    /// State, steps and history of finished sagas; their tombstones remain
    Sagas,
    /// Outcomes of finished sagas; a later duplicate start creates a new saga
    Tombstones,
    /// Records of executed saga commands; a later duplicate is executed again
    Operations,
    /// Overdue flows; they are no longer listed
    Flows,
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let what = match args.what {
        PruneKind::Inbox => Prune::Inbox(args.older_than),
        PruneKind::Responses => Prune::Answers(args.older_than),
        PruneKind::Dead => Prune::Dead(args.older_than),
        PruneKind::Audit => Prune::Audit(args.older_than),
        PruneKind::Sagas => Prune::Sagas(args.older_than),
        PruneKind::Tombstones => Prune::Tombstones(args.older_than),
        PruneKind::Operations => Prune::Operations(args.older_than),
        PruneKind::Flows => Prune::Flows(args.older_than),
    };
    let detects_duplicates = matches!(what, Prune::Inbox(_) | Prune::Tombstones(_) | Prune::Operations(_));
    if detects_duplicates && what.keep() < MIN_AGE && !args.force_recent {
        let why = "these rows detect duplicates: a message redelivered after its row is deleted takes effect twice. Kafka keeps \
             messages for up to two weeks by default. Use 15d or more, or add --force-recent if no message can be redelivered \
             that late";
        return Err(CommandError::new("--older-than", why));
    }
    let words = ActWords { verb: "prune", done: "removed", what: "row" };
    let rows = format!("{} older than {}", what.name(), age(args.older_than.as_secs_f64()));
    let act = async |service: &Service, act: &AuditInfo, dry: bool| {
        let store = &service.store;
        if dry {
            let done = store.prune(what, u32::MAX, true).await?.rows;
            return Ok(done);
        }
        // it is many transactions: the first says that it began, whatever becomes of the others
        store.inspect().note(act, "prune", &rows, "begun").await?;
        let mut done = 0;
        loop {
            let pruned = store.prune(what, BATCH, false).await?;
            done += pruned.rows;
            if !pruned.more {
                break;
            }
            tokio::time::sleep(PAUSE).await;
        }
        store.inspect().note(act, "prune", &rows, &format!("{} removed", count(done, "row"))).await?;
        Ok(done)
    };
    args.action.for_each_service(words, &args.database, act).await
}
