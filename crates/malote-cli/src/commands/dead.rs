//! `malote dead`: what was given up, and what a person does about it.

use crate::{
    connect::{
        database::{DatabaseArgs, Service},
        store::Store,
    },
    output::{self, Cell, CommandError, Exit, count, plain, time},
    shared::{
        bulk::{self, BatchArgs},
        causes,
        confirm::ActionArgs,
        filters::{Cause, FailureFilters, Filters, with_ids_or_key},
        listing::{Listing, OUTPUT},
        outcome::Wait,
        prefixes,
    },
};
use clap::Subcommand;
use malote::{
    StoreError, chain,
    inspect::{DeadRow, Filter, RecordText, RowKind},
};
use malote_console::{
    actions::{Action, Id, Request, Selection},
    failure_details::{self, FailureDetail},
    failures::FailureKind,
};
use malote_core::{
    DeadLetter,
    internal::{formats::OTHER_TOPIC, operator::BATCH},
    saga::{DEFINITION, INSTANCE, OPERATION, OperationId},
    wire,
};
use serde::Serialize;
use serde_json::json;

/// List, inspect, redrive or discard dead letters
///
/// To find a saga's commands by business key, malote must read the database of the service that runs the saga. If
/// malote cannot read that database, pass the saga's ID instead of the business key.
#[derive(clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// List dead letters, newest first
    List {
        #[command(flatten)]
        selection: Filters,
        #[command(flatten)]
        failures: FailureFilters,
        #[command(flatten)]
        cause: Cause,
        /// Group by cause, with a command for each group
        #[arg(long, help_heading = OUTPUT)]
        group: bool,
        #[command(flatten)]
        listing: Listing,
    },
    /// Show a dead letter with its history and available actions
    Show {
        /// ID from `malote dead list`; add --service if it is ambiguous
        #[arg(value_parser = number)]
        id: i64,
        /// Include headers, payload and the failure's message and stack, which may hold private data
        #[arg(long)]
        payload: bool,
        /// Print JSON
        #[arg(long)]
        json: bool,
        #[command(flatten)]
        database: DatabaseArgs,
    },
    /// Retry dead letters, oldest first
    ///
    /// If a dead letter is an event that could not be published, it goes back into the outbox.
    ///
    /// A dead letter is stale if a newer message with its key has been handled, and is then refused without
    /// --force-stale. A dead letter also becomes stale if you leave it out while you redrive newer dead letters with
    /// the same key.
    ///
    /// A large redrive works in batches. If a redriven message fails again, later batches do not redrive the remaining
    /// dead letters with that message's key. Other messages with that key may already have been redriven. Those are
    /// still handled, unless their type has `hold = true`, which makes them wait behind the new dead letter.
    Redrive {
        /// Redrive even if a newer message with the same key has been handled, or an older one has failed again
        #[arg(long, alias = "although-newer")]
        force_stale: bool,
        /// IDs from `malote dead list`, or one key. A numeric key needs --key, and an ambiguous ID --service
        #[arg(value_name = "ID")]
        ids: Vec<String>,
        #[command(flatten)]
        which: DeadSelection,
        #[command(flatten)]
        batch: BatchArgs,
        #[command(flatten)]
        wait: Wait,
        #[command(flatten)]
        action: ActionArgs,
        #[command(flatten)]
        database: DatabaseArgs,
    },
    /// Discard dead letters permanently
    ///
    /// `dead discard`, `replay` and `erase` do not select a saga's messages by its business key. To select such a
    /// message, run a listing such as `malote dead list --json`, and pass the message's field `key` exactly as printed.
    /// You can also discard a dead letter by its ID.
    Discard {
        // no key here: a numeric one would discard an unrelated dead letter
        /// IDs from `malote dead list`; add --service if they are ambiguous
        #[arg(value_name = "ID", value_parser = number, value_delimiter = ',')]
        ids: Vec<i64>,
        #[command(flatten)]
        which: DeadSelection,
        #[command(flatten)]
        batch: BatchArgs,
        #[command(flatten)]
        action: ActionArgs,
        #[command(flatten)]
        database: DatabaseArgs,
    },
}

fn number(text: &str) -> Result<i64, String> {
    let digits = text.trim().trim_start_matches('#');
    digits.parse().map_err(|_| "expected a numeric ID; `malote dead list --key KEY` lists those of a key".to_owned())
}

/// Narrows a filter to the dead letters of a cause.
async fn within(cause: &Cause, store: &Store, filter: Filter, sagas: &[String]) -> Result<Filter, StoreError> {
    let Some(cause) = cause.id() else { return Ok(filter) };
    let (mut ids, mut above) = (Vec::new(), 0);
    loop {
        let rows = prefixes::lists(store, sagas)?.dead_above(&filter, above, BATCH).await?;
        let Some(last) = rows.last() else { return Ok(Filter { ids: Some(ids), ..filter }) };
        above = last.id;
        ids.extend(causes::of_cause(&rows, &cause));
    }
}

/// Selects the dead letters for an action.
#[derive(clap::Args)]
pub struct DeadSelection {
    /// All dead letters
    #[arg(long)]
    all: bool,
    #[command(flatten)]
    selection: Filters,
    #[command(flatten)]
    failures: FailureFilters,
    #[command(flatten)]
    cause: Cause,
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    match &args.command {
        Command::List { selection, failures, cause, group, listing } => {
            let filter = failures.of_dead(selection.filter()?);
            let sagas = prefixes::saga_names(&listing.database, &filter).await?;
            let full_filter = async |store: &Store| {
                let filter = prefixes::expand(store, RowKind::Dead, &filter, &sagas).await?;
                within(cause, store, filter, &sagas).await
            };
            if *group {
                return listing.by_cause(FailureKind::GivenUp, &sagas, full_filter).await;
            }
            let fetch = async |store: &Store, limit| {
                let filter = full_filter(store).await?;
                // programs were promised the order of their numbers
                match listing.is_json() {
                    true => prefixes::lists(store, &sagas)?.dead_above(&filter, 0, limit).await,
                    false => prefixes::lists(store, &sagas)?.latest_dead(&filter, limit).await,
                }
            };
            listing.run(fetch).await
        }
        Command::Show { id, payload, database, json } => show(*id, *payload, database, *json).await,
        Command::Redrive { ids, which, force_stale, batch, wait, action, database } => {
            let select = with_ids_or_key(which.select()?, ids, |text| number(text).ok().map(Id::Number))?;
            let request = Request { force_stale: *force_stale, ..batch.request(Action::Redrive, select) };
            bulk::execute(request, wait.patience(), action, database).await
        }
        Command::Discard { ids, which, batch, action, database } => {
            let select = Selection { ids: ids.iter().copied().map(Id::Number).collect(), ..which.select()? };
            bulk::execute(batch.request(Action::Discard, select), None, action, database).await
        }
    }
}

impl DeadSelection {
    fn select(&self) -> Result<Selection, CommandError> {
        let filter = self.failures.of_dead(self.selection.filter()?);
        Ok(Selection { all: self.all, cause: self.cause.id(), ..Selection::from(filter) })
    }
}

/// Finds dead letters by number. Each service counts for itself, so a number that several have is an error.
async fn by_number(services: Vec<Service>, ids: &[i64]) -> Result<Vec<(Service, Vec<DeadRow>)>, CommandError> {
    let filter = Filter { ids: Some(ids.to_vec()), ..Filter::default() };
    let limit = ids.len().try_into().unwrap_or(u32::MAX);
    let mut found: Vec<(Service, Vec<DeadRow>)> = Vec::new();
    for service in services {
        let rows = service.store.inspect().dead(&filter, limit).await;
        let rows = rows.map_err(|error| service.failure(&error))?;
        for row in &rows {
            if let Some((other, _)) = found.iter().find(|(_, rows)| rows.iter().any(|other| other.id == row.id)) {
                let both = format!("{} and {}", other.name, service.name);
                let why = format!("{both} both have a dead letter with this ID; add --service");
                return Err(CommandError::new(row.id, why));
            }
        }
        if !rows.is_empty() {
            found.push((service, rows));
        }
    }
    Ok(found)
}

async fn show(id: i64, payload: bool, database: &DatabaseArgs, as_json: bool) -> Result<Exit, CommandError> {
    let list = database.command("dead list", None);
    let missing = || CommandError::new(id, format!("no such dead letter; see `{list}`"));
    let found = by_number(database.open().await?, &[id]).await?.into_iter().next();
    let (Service { name, store }, rows) = found.ok_or_else(missing)?;
    let letter = store.inspect().dead_letter(id).await;
    let details = if payload { failure_details::of_letters(store.inspect(), &rows).await } else { Ok(Vec::new()) };
    store.close().await;
    let (row, dead) = letter.map_err(|error| CommandError::new(&name, chain(&error)))?.ok_or_else(missing)?;
    let record = payload.then(|| RecordText::of(&dead.record));
    let details = details.map_err(|error| chain(&error));
    let saga = SagaRef::of(&dead);
    if !as_json {
        let is_on_other_topic = dead.record.headers.iter().any(|(name, _)| name == OTHER_TOPIC);
        let text = text(&name, &row, saga.as_ref(), record.as_ref())
            + &exceptions(&details)
            + &suggested_commands(database, &name, id, saga.as_ref(), is_on_other_topic);
        // a record is copied as it is
        if payload { output::print(&text) } else { output::tell(&text) }?;
        return Ok(Exit::Fine);
    }
    let mut value = json!(output::ServiceRow { service: name, row });
    value["saga"] = json!(saga);
    if let Some(record) = record {
        value["record"] = json!({"headers": record.headers, "payload": record.payload});
        match details {
            Ok(details) => value["failure_detail"] = json!(details.first()),
            Err(why) => value["failure_detail_error"] = json!(why),
        }
    }
    output::json(&value)?;
    Ok(Exit::Fine)
}

/// The saga whose command, answer or timer it is. Read from the headers, so that it is known even if the payload
/// is unreadable.
#[derive(Serialize)]
struct SagaRef {
    definition: String,
    id: String,
    /// For a command or an answer: the step, and whether it was to be done or undone.
    step: Option<String>,
    direction: Option<&'static str>,
}

impl SagaRef {
    fn of(dead: &DeadLetter) -> Option<Self> {
        let headers = wire::decode(&dead.topic, &dead.record).ok()?.headers;
        let find = |name: &str| headers.iter().find(|(n, _)| n == name).map(|(_, value)| value.clone());
        let operation = find(OPERATION).and_then(|operation| operation.parse::<OperationId>().ok());
        Some(Self {
            definition: find(DEFINITION)?,
            id: find(INSTANCE)?,
            step: operation.as_ref().map(|of| of.leg.to_string()),
            direction: operation.map(|of| of.direction.as_str()),
        })
    }

    fn text(&self) -> String {
        let undo = if self.direction == Some("undo") { " (undo)" } else { "" };
        let step = self.step.as_ref().map(|step| format!(", {step}{undo}")).unwrap_or_default();
        format!("{} {}{step}", self.definition, self.id)
    }
}

/// A dead letter for people: what it is, what happened, what may be done.
fn text(service: &str, row: &DeadRow, saga: Option<&SagaRef>, record: Option<&RecordText>) -> String {
    let offset = if row.by.starts_with("relay ") { "row" } else { "offset" };
    let position = [row.partition.map(|n| format!(", partition {n}")), row.offset.map(|n| format!(", {offset} {n}"))];
    let position: String = position.into_iter().flatten().collect();
    let held = if row.holds_key { "held until this is redriven or discarded" } else { "not held" };
    let newer = match row.newer {
        0 => "no newer message with this key handled".to_owned(),
        newer => format!("{} with this key handled since", count(newer, "message")),
    };
    let payload = row.payload_bytes.map_or("erased".to_owned(), |bytes| match record {
        Some(_) => count(bytes.cast_unsigned(), "byte"),
        None => format!("{} (--payload shows headers and payload)", count(bytes.cast_unsigned(), "byte")),
    });
    let or = |text: &Option<String>| text.clone().unwrap_or_default();
    let lines = [
        ("dead letter", format!("{} of {service}", row.id)),
        ("failed in", row.by.clone()),
        ("message", row.what.clone()),
        ("type", or(&row.kind)),
        ("from", format!("{}{position}", row.topic)),
        ("key", or(&row.key)),
        ("key state", held.into()),
        ("newer", newer),
        ("class", row.class.clone()),
        ("reason", row.reason.clone()),
        ("attempts", row.attempts.to_string()),
        ("first failed", time(row.first_at)),
        ("last failed", time(row.last_at)),
        ("saga", saga.map(SagaRef::text).unwrap_or_default()),
        ("correlation", or(&row.correlation_id)),
        ("trace", or(&row.trace)),
        ("payload", payload),
    ];
    let known = lines.iter().filter(|(_, value)| !value.is_empty());
    let mut text: String = known.map(|(name, value)| format!("{name:<13} {}\n", plain(value))).collect();
    text += &format!("\n{}", history(row));
    if let Some(record) = record {
        text += &format!("\n{}", shown(record));
    }
    text
}

/// What comes next, as it is typed.
fn suggested_commands(
    database: &DatabaseArgs,
    service: &str,
    id: i64,
    saga: Option<&SagaRef>,
    is_on_other_topic: bool,
) -> String {
    let command = |command: &str| plain(&database.command(command, Some(service)));
    let look =
        |of: &SagaRef| format!("\nSaga:\n  {}\n", plain(&database.command(&format!("saga show {}", of.id), None)));
    let (when, force) = match is_on_other_topic {
        true => ("deliver it if its effect is missing", " --force-stale"),
        false => ("retry it once the cause is fixed", ""),
    };
    let redrive = command(&format!("dead redrive {id}{force}"));
    let discard = command(&format!("dead discard {id}"));
    format!(
        "{}\nAvailable actions:\n  # {when}\n  {redrive} --reason TEXT\n  # discard it permanently\n  \
         {discard} --reason TEXT\n",
        saga.map(look).unwrap_or_default()
    )
}

fn history(row: &DeadRow) -> String {
    let entries = row.history.entries().iter().map(|entry| {
        let attempt = output::optional(entry.attempt.map(|attempt| attempt.to_string()));
        vec![Cell::new(time(entry.at)), attempt, output::text(&entry.what), Cell::new(plain(&entry.why))]
    });
    output::table(&["time", "attempt", "event", "reason"], entries)
}

fn exceptions(details: &Result<Vec<FailureDetail>, String>) -> String {
    match details.as_ref().map(|details| details.first()) {
        Ok(None) => String::new(),
        Ok(Some(detail)) => {
            let lines = Vec::from_iter(detail.lines().iter().map(|line| plain(line)));
            format!("\nFailure at {}:\n  {}\n", time(detail.at), lines.join("\n  "))
        }
        Err(why) => format!("\nThe failure's message and stack are unknown: {}\n", plain(why)),
    }
}

fn shown(record: &RecordText) -> String {
    let headers = record.headers.iter().map(|(name, value)| format!("{}: {}\n", plain(name), plain(value)));
    let payload: Vec<_> = record.payload.as_deref().unwrap_or("").lines().map(plain).collect();
    format!("{}\n{}\n", headers.collect::<String>(), payload.join("\n"))
}
