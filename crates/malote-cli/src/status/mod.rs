//! `malote status`: how everything stands, one line for each service; then what needs somebody, and which command says
//! more about it.

mod backlogs;
mod notes;

use crate::{
    CommandError, Exit,
    database::DatabaseArgs,
    out::{self, Cell, Color, ServiceRow, age, bad, count, counted, say},
    store::Store,
    watch::Watch,
    when,
};
use malote::{
    StoreError,
    inspect::{Backlog, ConsumerStatus, FlowRow, FlowStatus, Inspect, Status, UnhandledType},
    saga,
};
use malote_console::{facts::Processes, text::sagas as sagas_in};
use serde::Serialize;
use serde_json::{Value, json};
use std::{ops::Deref, time::Duration};

pub use notes::SILENT_SECONDS;

/// How many flows that stand still are listed at most.
const MAX_STUCK_FLOWS: u32 = 100;

/// Show how everything stands, what needs attention, and which command comes next
#[derive(clap::Args)]
pub struct Args {
    /// For an alarm: end with 1 when something is late, a message was given up, or a saga or another flow is stuck
    #[arg(long)]
    check: bool,
    /// How long an event may wait to be published, and how late a scheduled message may be
    #[arg(long, value_name = "AGE", default_value = "60s", value_parser = when::age, requires = "check")]
    max_age: Duration,
    /// How many dead letters a service may have
    #[arg(long, value_name = "N", default_value_t = 0, requires = "check")]
    max_dead: u64,
    /// How many stuck sagas and other flows a service may have
    #[arg(long, value_name = "N", default_value_t = 0, requires = "check")]
    max_stuck: u64,
    /// Print JSON
    #[arg(long)]
    json: bool,
    /// Where events are read: kafka://host:port[,host:port], or embedded:PATH
    ///
    /// Asked what waits for each service, also for those that are not running. Without it, `status` shows what services saw
    /// last.
    #[arg(long, value_name = "URL", env = "MALOTE_TRANSPORT", hide_env_values = true)]
    transport: Option<String>,
    #[command(flatten)]
    pub watch: Watch,
    #[command(flatten)]
    database: DatabaseArgs,
}

/// The status of one service.
#[derive(Serialize)]
pub struct ServiceStatus {
    #[serde(flatten)]
    status: Status,
    /// Who publishes what it writes, and whether it runs.
    processes: Processes,
    /// What has come for it and waits.
    backlogs: Vec<Backlog>,
    /// What waits for a process that can handle it.
    unhandled: Vec<UnhandledType>,
    /// The flows that were to end within a time, by what they begin with.
    flows: Vec<FlowStatus>,
    /// Those that have not, the longest overdue first.
    stuck_flows: Vec<FlowRow>,
}

impl ServiceStatus {
    async fn of(store: &dyn Inspect) -> Result<Self, StoreError> {
        let status = store.status().await?;
        Ok(Self {
            processes: Processes::of(store, &status.relays).await?,
            status,
            backlogs: store.backlogs().await?,
            unhandled: store.unhandled().await?,
            flows: store.flows().await?,
            stuck_flows: store.stuck_flows(MAX_STUCK_FLOWS).await?,
        })
    }
}

impl Deref for ServiceStatus {
    type Target = Status;
    fn deref(&self) -> &Status {
        &self.status
    }
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let mut results = args.database.query(async |store: &Store| ServiceStatus::of(store.inspect()).await).await?;
    backlogs::refresh(args.transport.as_deref(), &mut results.answers).await;
    if args.json {
        out::json(&results.answers.iter().map(document).collect::<Result<Vec<_>, _>>()?)?;
    } else if !results.answers.is_empty() {
        let notes = notes::text(&args.database, &results.answers, results.several);
        // a service that did not answer may need attention
        let fine = notes.is_empty() && results.failed.is_empty();
        let fine = if fine { "\nNothing needs attention.\n" } else { "" };
        out::tell(&(tables(&results.answers) + &notes::publishers(&results.answers) + &notes + fine))?;
    }
    let late: Vec<_> = results.answers.iter().flat_map(|of| args.violations(of)).collect();
    late.iter().for_each(|late| say(&format!("malote: {late}")));
    Ok(match (results.failed.is_empty(), late.is_empty()) {
        (false, _) => Exit::Error,
        (true, false) => Exit::Wrong,
        (true, true) => Exit::Fine,
    })
}

impl Args {
    /// The limits of `--check` that a service exceeds, in words.
    fn violations(&self, ServiceRow { service, row: status }: &ServiceRow<ServiceStatus>) -> Vec<String> {
        if !self.check {
            return Vec::new();
        }
        let most = self.max_age.as_secs_f64();
        let late = |seconds: Option<f64>, what: &str| {
            let seconds = seconds.filter(|seconds| *seconds > most)?;
            Some(format!("{service}: {what} for {}, more than {}", age(seconds), age(most)))
        };
        let many = |n: u64, most: u64, what: &str| {
            (n > most).then(|| format!("{service}: {}, more than {most}", count(n, what)))
        };
        let violations = [
            late(status.outbox.oldest_seconds, "the oldest unpublished row has waited"),
            late(status.scheduled_late_seconds, "a scheduled envelope has been due"),
            many(dead(status), self.max_dead, "dead letter"),
            many(stuck(status), self.max_stuck, "stuck saga"),
            many(stuck_flows(status), self.max_stuck.saturating_sub(stuck(status)), "stuck flow"),
        ];
        violations.into_iter().flatten().collect()
    }
}

/// The sum of one count over all consumers.
fn sum(status: &Status, count: fn(&ConsumerStatus) -> u64) -> u64 {
    status.consumers.iter().map(count).sum()
}

fn dead(status: &Status) -> u64 {
    status.relay_dead + sum(status, |consumer| consumer.dead)
}

fn stuck(status: &Status) -> u64 {
    status.sagas.iter().filter(|of| of.status == saga::Status::Stuck).map(|of| of.count).sum()
}

fn stuck_flows(status: &ServiceStatus) -> u64 {
    status.flows.iter().map(|of| of.stuck).sum()
}

fn tables(answers: &[ServiceRow<ServiceStatus>]) -> String {
    let head = ["service", "pending", "relay", "backlog", "parked", "held", "dead", "scheduled"];
    let table = out::table(&head, answers.iter().map(cells));
    if answers.iter().all(|of| of.row.sagas.is_empty()) {
        return table;
    }
    let head = ["service", "saga", "version", "status", "sagas", "unchanged for"];
    format!("{table}\n{}", out::table(&head, answers.iter().flat_map(sagas)))
}

fn cells(ServiceRow { service, row: status }: &ServiceRow<ServiceStatus>) -> Vec<Cell> {
    let with = |count: Cell, says: &str, seconds: Option<f64>| match seconds {
        Some(seconds) => Cell::new(format!("{}{says} {}", count.content(), age(seconds))),
        None => count,
    };
    vec![
        out::text(service),
        with(Cell::new(status.outbox.pending), " for", status.outbox.oldest_seconds),
        match Relay::of(status) {
            Relay::Leads => Cell::new("leads"),
            Relay::Nobody => Cell::new("nobody").fg(Color::Red),
            Relay::Unneeded => Cell::new("-"),
        },
        backlog(status),
        counted(sum(status, |consumer| consumer.parked_messages)),
        bad(sum(status, |consumer| consumer.held_keys)),
        bad(dead(status)),
        with(counted(status.scheduled), ", late by", status.scheduled_late_seconds),
    ]
}

/// How much has waited for more than a moment, and since when.
fn backlog(status: &ServiceStatus) -> Cell {
    let waits = notes::waiting(status);
    let oldest = waits.clone().map(|backlog| backlog.oldest_seconds).fold(0.0, f64::max);
    match waits.map(|backlog| backlog.messages).sum::<u64>() {
        0 => Cell::new(0),
        messages => Cell::new(format!("{messages} for {}", age(oldest))).fg(Color::Red),
    }
}

/// Sagas by definition, version and status.
fn sagas(ServiceRow { service, row: status }: &ServiceRow<ServiceStatus>) -> impl Iterator<Item = Vec<Cell>> {
    status.sagas.iter().map(move |of| {
        vec![
            out::text(service),
            out::text(&of.definition),
            Cell::new(of.version),
            Cell::new(of.status.as_str()),
            if of.status == saga::Status::Stuck { bad(of.count) } else { Cell::new(sagas_in(of.count, of.status)) },
            Cell::new(if of.status.is_final() { "-".into() } else { age(of.oldest_seconds) }),
        ]
    })
}

/// Whether somebody moves the outbox.
#[derive(PartialEq, Eq)]
enum Relay {
    Leads,
    Nobody,
    /// A service that has never published needs no relay.
    Unneeded,
}

impl Relay {
    fn of(status: &ServiceStatus) -> Self {
        match status.processes.publish() {
            true => Self::Leads,
            false if status.processes.publishers.is_empty() && status.outbox.last == 0 => Self::Unneeded,
            false => Self::Nobody,
        }
    }
}

/// The status with named parts where the port has pairs.
fn document(of: &ServiceRow<ServiceStatus>) -> Result<Value, CommandError> {
    let mut value = serde_json::to_value(of).map_err(|error| CommandError::new("the output", error))?;
    let (has, knows) = of.row.tables;
    value["tables"] = json!({"version": has, "known": knows});
    value["outbox"]["oldest"] = match &of.row.outbox.oldest {
        Some((kind, key)) => json!({"type": kind, "key": key}),
        None => Value::Null,
    };
    Ok(value)
}
