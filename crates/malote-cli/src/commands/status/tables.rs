//! The tables above the findings. `?` stands for a figure that is unknown.

use crate::output::{self, Cell, Color, age, bad, counted, plain};
use malote::{inspect::Backlog, saga::Status};
use malote_console::text::{owners, sagas as sagas_in};
use malote_core::internal::diagnosis::{BACKLOG_SECONDS, Broker, ServiceSnapshot, Snapshot};
use std::collections::{BTreeMap, BTreeSet};

const HEAD: [&str; 8] = ["service", "pending", "relay", "backlog", "parked", "held", "dead", "scheduled"];

pub fn of(Snapshot { services, unreachable, broker, .. }: &Snapshot, with_partitions: bool) -> String {
    let unknown =
        |name: &str| [output::text(name)].into_iter().chain(HEAD[1..].iter().map(|_| Cell::new("?"))).collect();
    let rows = services.iter().map(|service| row(service, broker));
    let rows = rows.chain(unreachable.iter().map(|(name, _)| unknown(name)));
    let saga_head = ["service", "saga", "version", "status", "sagas", "idle for"];
    let owners = match with_partitions {
        true => optional_table(&["consumer", "owner", "partitions"], services.iter().flat_map(partitions).collect()),
        false => String::new(),
    };
    output::table(&HEAD, rows)
        + &optional_table(&saga_head, services.iter().flat_map(sagas).collect())
        + &owners
        + &publishers(services)
}

fn optional_table(head: &[&str], rows: Vec<Vec<Cell>>) -> String {
    if rows.is_empty() { String::new() } else { format!("\n{}", output::table(head, rows.into_iter())) }
}

fn row(service: &ServiceSnapshot, broker: &Broker) -> Vec<Cell> {
    let status = &service.status;
    let with = |count: Cell, says: &str, seconds: Option<f64>| match seconds {
        Some(seconds) => Cell::new(format!("{}{says} {}", count.content(), age(seconds))),
        None => count,
    };
    let is_stopped = service.is_relay_stopped();
    vec![
        output::text(&service.name),
        match service.knows_pending() {
            false => Cell::new("?"),
            true => with(counted(status.outbox.pending), " for", status.outbox.oldest_seconds),
        },
        match () {
            () if is_stopped => Cell::new("stopped").fg(Color::Red),
            () if service.processes.publish() => Cell::new("leads"),
            () if service.needs_relay() => Cell::new("nobody").fg(Color::Red),
            () => Cell::new("-"),
        },
        backlog(service, broker),
        counted(service.sum(|consumer| consumer.parked_messages)),
        bad(service.sum(|consumer| consumer.held_keys)),
        bad(service.dead_letters()),
        with(counted(status.scheduled), ", late by", status.scheduled_late_seconds),
    ]
}

/// Shows the age once the backlog has lasted for more than a moment. `+` marks a figure from the consumer's last report.
fn backlog(service: &ServiceSnapshot, broker: &Broker) -> Cell {
    let is_lasting = |of: &&Backlog| of.oldest_seconds > BACKLOG_SECONDS || service.is_paused(&of.consumer);
    let oldest = service.backlogs.iter().filter(is_lasting).map(|of| of.oldest_seconds).reduce(f64::max);
    // a brief backlog has probably gone since its report
    let current = service.backlogs.iter().filter(|of| service.is_backlog_live || is_lasting(of));
    let (messages, mark) = (current.map(|of| of.messages).sum::<u64>(), if service.is_backlog_live { "" } else { "+" });
    let (text, color) = match oldest {
        _ if !service.knows_backlog(broker) => ("?".to_owned(), None),
        None => (format!("{messages}{mark}"), None),
        Some(oldest) => (format!("{messages}{mark} for {}", age(oldest)), Some(Color::Red)),
    };
    match service.pauses.is_empty() {
        true => color.into_iter().fold(Cell::new(text), Cell::fg),
        false => Cell::new(text + ", paused").fg(Color::Yellow),
    }
}

/// Sagas by definition, version and status.
fn sagas(service: &ServiceSnapshot) -> impl Iterator<Item = Vec<Cell>> {
    service.status.sagas.iter().map(|of| {
        let count = Cell::new(sagas_in(of.count, of.status));
        vec![
            output::text(&service.name),
            output::text(&of.definition),
            Cell::new(of.version),
            Cell::new(of.status.as_str()),
            if of.status == Status::Stuck { count.fg(Color::Red) } else { count },
            Cell::new(if of.status.is_final() { "-".into() } else { age(of.oldest_seconds) }),
        ]
    })
}

/// The members of the service's consumer group, each with its partitions.
fn partitions(service: &ServiceSnapshot) -> impl Iterator<Item = Vec<Cell>> {
    let unknown =
        service.partitions.is_none().then(|| vec![output::text(&service.name), Cell::new("?"), Cell::new("?")]);
    let known = owners(service.partitions.as_deref().unwrap_or_default()).into_iter().map(|(member, partitions)| {
        let member = member.map_or_else(|| Cell::new("nobody").fg(Color::Red), output::text);
        vec![output::text(&service.name), member, Cell::new(plain(&partitions))]
    });
    known.chain(unknown)
}

/// The processes that publish, each with its services.
fn publishers(services: &[ServiceSnapshot]) -> String {
    let mut processes = BTreeMap::<String, BTreeSet<String>>::new();
    for service in services {
        let leaders = service.processes.publishers.iter().filter(|one| one.leads);
        for process in leaders.filter_map(|one| one.process.as_ref()) {
            processes.entry(process.to_string()).or_default().insert(plain(&service.name));
        }
    }
    let lines = processes.into_iter().map(|(process, services)| {
        format!("\n{} publishes for {}\n", plain(&process), Vec::from_iter(services).join(", "))
    });
    lines.collect()
}
