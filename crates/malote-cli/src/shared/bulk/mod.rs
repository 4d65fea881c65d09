//! Runs an action of `malote_console::actions` on the selected services, one after the other.
//!
//! ```text
//!   a request for each service ─▶ preview and confirm, or --yes ─▶ run ─▶ report ─▶ --wait
//! ```

mod summary;

use summary::Summary;
pub use summary::sample_text;

use crate::{
    connect::database::{DatabaseArgs, Service},
    output::{self, CommandError, Exit, count, say_verbatim},
    shared::{
        confirm::{ActionArgs, action_failed},
        outcome::{self, Patience},
        prefixes,
        process::stop_on_signals,
    },
};
use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};
use malote::inspect::RowKind;
use malote_console::actions::{self, Action, Continuation, Finished, Id, Options, Report, Request, Selection};
use std::{
    collections::{BTreeMap, BTreeSet},
    num::{NonZeroU32, NonZeroU64},
};

/// The number of refusals that are listed, and of outcomes that are awaited, per service.
pub const MAX_LISTED: usize = 100_000;

/// Options of actions on many rows.
#[derive(clap::Args)]
#[command(next_help_heading = "Batch options")]
pub struct BatchArgs {
    /// Change at most N rows per second [default: unlimited]
    #[arg(long, value_name = "N")]
    rate: Option<NonZeroU32>,
    /// Stop after N rows per service, and report how many remain [default: unlimited]
    #[arg(long, alias = "most", value_name = "N")]
    limit: Option<NonZeroU64>,
    /// Continue where an earlier run stopped; that run prints the token
    #[arg(long = "continue", value_name = "TOKEN")]
    continuation: Option<Continuation>,
}

impl BatchArgs {
    /// A request with these options, for any service.
    pub fn request(&self, action: Action, select: Selection) -> Request {
        let (rate, limit, continuation) = (self.rate, self.limit, self.continuation.clone());
        Request { rate, limit, continuation, ..Request::new("", action, select) }
    }
}

/// The requests of one command.
pub struct Plan<'a> {
    action: Action,
    /// Whether matching nothing is a success.
    is_all: bool,
    targets: Vec<(Service, Request)>,
    /// IDs that no service has.
    missing: BTreeSet<Id>,
    args: &'a ActionArgs,
    database: &'a DatabaseArgs,
}

/// Confirms, runs and reports a request.
pub async fn execute(
    request: Request,
    wait: Option<Patience>,
    args: &ActionArgs,
    database: &DatabaseArgs,
) -> Result<Exit, CommandError> {
    let mut plan = Box::pin(Plan::new(request, args, database)).await?;
    if let Some(exit) = Box::pin(plan.confirm()).await? {
        return Ok(exit);
    }
    Box::pin(plan.run(wait.filter(|_| !args.is_dry()))).await
}

impl<'a> Plan<'a> {
    async fn new(mut request: Request, args: &'a ActionArgs, database: &'a DatabaseArgs) -> Result<Self, CommandError> {
        let (action, is_all) = (request.action, request.select.all);
        super::filters::all_or_some(action, is_all, request.select.is_restricted())?;
        request.check().map_err(|why| CommandError::new(action.name(), why))?;
        let services = database.open().await?;
        let mut plan = Self { action, is_all, targets: Vec::new(), missing: BTreeSet::new(), args, database };
        request.select.saga_names = prefixes::saga_names(database, &request.select.filter()).await?;
        if request.continuation.is_none() {
            let filter = prefixes::expand_for_act(&services, row_kinds(action), &request, args).await?;
            (request.select.key, request.select.event) = (filter.key, filter.event);
        } else if services.len() > 1 {
            return Err(CommandError::new("--continue", "a token belongs to one service; add --service"));
        }
        for service in services {
            let request = Request { service: service.name.clone(), ..request.clone() };
            plan.targets.push((service, request));
        }
        if request.continuation.is_none() && !request.select.ids.is_empty() {
            plan.locate(&request.select.ids).await?;
        }
        Ok(plan)
    }

    /// Finds the service of each ID. Each service numbers its own rows, so an ID that several have is an error,
    /// unless it is that of an event.
    async fn locate(&mut self, ids: &[Id]) -> Result<(), CommandError> {
        let mut owners = BTreeMap::new();
        for (service, request) in &mut self.targets {
            let found = actions::existing(service.store.inspect(), self.action, ids).await;
            request.select.ids = found.map_err(|error| service.failure(&error))?.into_iter().collect();
            for id in &request.select.ids {
                if let Some(other) = owners.insert(*id, service.name.clone())
                    && self.action != Action::Retry
                {
                    let why = format!("{other} and {} both have this ID; add --service", service.name);
                    return Err(CommandError::new(format!("{} {id}", self.action.noun()), why));
                }
            }
        }
        self.missing = ids.iter().copied().filter(|id| !owners.contains_key(id)).collect();
        self.targets.retain(|(_, request)| !request.select.ids.is_empty());
        Ok(())
    }

    /// Shows the previews and asks. Rows that appear after the preview are not part of the action.
    async fn confirm(&mut self) -> Result<Option<Exit>, CommandError> {
        if self.args.is_dry() || self.args.is_unreviewed() {
            return Ok(None);
        }
        if let Some(exit) = self.args.require_terminal() {
            return Ok(Some(exit));
        }
        let (mut text, mut total, several) = (String::new(), 0, self.targets.len() > 1);
        for (service, request) in &mut self.targets {
            let preview = actions::preview(service.store.inspect(), request).await;
            let preview = preview.map_err(|error| action_failed(self.database, &service.name, &error))?;
            if let (Some(kind), None) = (&preview.reply_type, &request.reply) {
                return Err(CommandError::new("--reply", format!("later steps need the reply, as JSON of {kind}")));
            }
            text += &summary::preview_text(request, &preview, several);
            total += preview.count;
            request.continuation = preview.report.continuation;
        }
        if self.action == Action::Erase {
            text += "each console will also erase the key from its index\n";
        } else if total == 0 {
            return Ok(None);
        }
        for id in &self.missing {
            text += &format!("{id}: {}\n", self.action.not_found());
        }
        self.args.confirm_rows(text.trim_end(), &format!("{} {}", self.action.verb(), count(total, self.action.noun())))
    }

    async fn run(&self, wait: Option<Patience>) -> Result<Exit, CommandError> {
        let (audit, is_json, several) = (self.args.act()?, self.args.is_json(), self.targets.len() > 1);
        let options = Options {
            dry: self.args.is_dry(),
            max_refusals: if is_json { MAX_LISTED } else { summary::MAX_REFUSALS_SHOWN },
            max_watched: if wait.is_some() { MAX_LISTED } else { 0 },
            ..Options::default()
        };
        if !options.dry {
            tokio::spawn(stop_on_signals(options.stop.clone()));
        }
        let (mut summary, mut awaited, mut failure) = (Summary::new(self), Vec::new(), None);
        let mut samples = String::new();
        for (service, request) in &self.targets {
            let bar = progress_bar(&format!("{}: {}", service.name, self.action.name()));
            let progress = |report: &Report| {
                bar.set_length(report.total);
                bar.set_position(report.total - report.remaining);
            };
            let Finished { report, sample, watched, error } =
                actions::run(service.store.inspect(), request, &audit, &options, &progress).await;
            drop(bar);
            if options.dry && !is_json && report.done > 0 {
                samples += &sample_text(&sample.items, &sample.commands, report.done);
            }
            if let Some(error) = error {
                failure.get_or_insert(action_failed(self.database, &service.name, &error));
                // the later services only count what remains
                options.stop.cancel();
            }
            summary.add(request, report);
            awaited.push((service, watched));
        }
        if let Some(failure) = failure {
            if !options.dry && summary.done > 0 {
                summary.print()?;
            }
            return Err(failure);
        }
        let Some(patience) = wait.filter(|_| !options.stop.is_cancelled()) else {
            summary.print()?;
            if !samples.is_empty() {
                say_verbatim(&format!("selected:\n{}", samples.trim_end()));
            }
            return Ok(summary.exit());
        };
        if !is_json {
            summary.print()?;
        }
        let result = patience.outcomes(awaited, &options.stop).await.map(|outcomes| summary.add_outcomes(outcomes));
        match &summary.outcomes {
            // the action is reported even if waiting for it failed
            _ if is_json => summary.print()?,
            Some(outcomes) => output::tell(&outcome::text(patience, outcomes, summary.not_awaited, several))?,
            None => {}
        }
        result.map(|()| summary.exit())
    }
}

/// The rows among which prefixes are expanded.
fn row_kinds(action: Action) -> &'static [RowKind] {
    match action {
        Action::Redrive | Action::Discard => &[RowKind::Dead],
        Action::Retry => &[RowKind::Parked],
        Action::Replay => &[RowKind::Outbox],
        Action::Erase => &[RowKind::Dead, RowKind::Parked],
        _ => &[],
    }
}

/// A bar on standard error, if that is a terminal. Dropping it clears it.
pub fn progress_bar(message: &str) -> ProgressBar {
    let style = ProgressStyle::with_template("{msg} {wide_bar} {human_pos}/{human_len}, {eta} left");
    let bar = ProgressBar::new(0).with_style(style.unwrap_or_else(|_| ProgressStyle::default_bar()));
    bar.with_message(output::plain(message)).with_finish(ProgressFinish::AndClear)
}
