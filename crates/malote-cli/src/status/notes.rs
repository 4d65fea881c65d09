//! What needs somebody, each with the command that says more about it.

use super::{Relay, ServiceStatus, dead, stuck, stuck_flows, sum};
use crate::{
    database::DatabaseArgs,
    out::{ServiceRow, age, count, plain, quoted, short},
};
use malote::inspect::{Backlog, Status};
use std::collections::{BTreeMap, BTreeSet};

/// Processes say about once a minute which versions of sagas they have code for.
pub const SILENT_SECONDS: f64 = 180.0;
/// What should take a second is late when it has taken this long.
const LATE_SECONDS: f64 = 60.0;
/// Processes look every 15 seconds what waits for them: what is older was there at two looks, or should have been handled.
const BACKLOG_SECONDS: f64 = 20.0;
/// A transaction that is open for longer is worth a line.
const LONG_SECONDS: f64 = 60.0;
/// So is a write-ahead log that is larger.
const LARGE_WAL: u64 = 256 << 20;

/// How many flows that stand still are named at most.
const MAX_NAMED_FLOWS: usize = 3;

/// What is out of the ordinary, and the commands that come next where there are any.
struct Note(String, Vec<String>);

/// For people; nothing when all is well.
pub fn text(database: &DatabaseArgs, answers: &[ServiceRow<ServiceStatus>], several: bool) -> String {
    let mut text = idle(answers);
    for ServiceRow { service, row } in answers {
        let only = several.then_some(service.as_str());
        // what holds up a flow is often in another service than the one that began it
        let notes = of(row).into_iter().map(|note| (note, only)).chain(flows(row).map(|note| (note, None)));
        for (Note(says, next), only) in notes {
            text += &format!("\n{}: {says}\n", plain(service));
            next.iter().for_each(|next| text += &format!("  {}\n", plain(&database.command(next, only))));
        }
    }
    text
}

/// What has waited to be handled for more than a moment.
pub fn waiting(status: &ServiceStatus) -> impl Iterator<Item = &Backlog> + Clone {
    status.backlogs.iter().filter(|backlog| backlog.oldest_seconds > BACKLOG_SECONDS)
}

/// Which processes publish, each with its services.
pub fn publishers(answers: &[ServiceRow<ServiceStatus>]) -> String {
    let mut processes = BTreeMap::<String, BTreeSet<String>>::new();
    for ServiceRow { service, row } in answers {
        for process in row.processes.publishers.iter().filter(|one| one.leads).filter_map(|one| one.process.as_ref()) {
            processes.entry(process.to_string()).or_default().insert(plain(service));
        }
    }
    let says = processes.into_iter().map(|(process, services)| {
        let services = services.into_iter().collect::<Vec<_>>().join(", ");
        format!("\n{} publishes for {services}\n", plain(&process))
    });
    says.collect()
}

/// A process that is gone is gone for all its services.
fn idle(answers: &[ServiceRow<ServiceStatus>]) -> String {
    let idle = answers.iter().filter(|of| Relay::of(&of.row) == Relay::Nobody);
    let (at_work, gone): (Vec<_>, Vec<_>) = idle.partition(|of| of.row.processes.runs == Some(true));
    let says = |services: &[&ServiceRow<ServiceStatus>], why: &str| {
        let (who, their) = match services {
            [] => return String::new(),
            [one] => (plain(&one.service), "its"),
            all => (format!("{} services", all.len()), "their"),
        };
        format!("\n{who}: no process publishes {their} events; {why}\n")
    };
    says(&gone, "is one running?") + &says(&at_work, "a relay of its own does that here, and is not running")
}

fn of(status: &ServiceStatus) -> Vec<Note> {
    let mut notes = Vec::new();
    let mut note =
        |says: String, next: Option<&str>| notes.push(Note(says, next.map(str::to_owned).into_iter().collect()));
    if status.processes.runs == Some(false) && Relay::of(status) == Relay::Leads {
        note("only its relay is running, and no process that handles what comes for it; start one".into(), None);
    }
    if let Some(seconds) = status.outbox.oldest_seconds.filter(|seconds| *seconds > LATE_SECONDS) {
        // without a process that publishes, the broker is not the first thing to look at
        let asks = if Relay::of(status) == Relay::Leads { "; is the broker there?" } else { "" };
        note(format!("events have waited for {} to be published{asks}", age(seconds)), Some("outbox --pending"));
    }
    for backlog in waiting(status) {
        let (waits, since) = (count(backlog.messages, "message"), age(backlog.oldest_seconds));
        let (whose, wait) = (plain(&backlog.consumer), if backlog.messages == 1 { "waits" } else { "wait" });
        let says = format!("{waits} {wait} to be handled by {whose}, the first for {since} or more");
        note(says + "; is a process running, and quick enough?", None);
    }
    if let Some(seconds) = status.scheduled_late_seconds.filter(|seconds| *seconds > LATE_SECONDS) {
        note(format!("what was scheduled is {} late; is a process running?", age(seconds)), Some("scheduled"));
    }
    let (dead, held, parked) = (dead(status), sum(status, |of| of.held_keys), sum(status, |of| of.parked_messages));
    if dead > 0 {
        let held = if held > 0 { format!("; {} held until then", count(held, "key")) } else { String::new() };
        note(undecided(dead, "dead letter") + &held, Some("dead list"));
    }
    if parked > 0 {
        let oldest = status.consumers.iter().filter_map(|of| of.oldest_parked_seconds).fold(0.0, f64::max);
        let parked = count(parked, "message");
        note(format!("{parked} failed, or wait behind one that did, the oldest for {}", age(oldest)), Some("parked"));
    }
    for of in &status.unhandled {
        let (keys, kind) = (count(of.keys, "key"), plain(&of.kind));
        let says = format!("{keys} wait for a process that handles {kind}, the first for {}", age(of.oldest_seconds));
        note(says + "; start one of the release that has the handler", Some("parked --class unhandled"));
    }
    if let stuck @ 1.. = stuck(status) {
        note(undecided(stuck, "stuck saga"), Some("saga list --stuck"));
    }
    if status.open_acts > 0 {
        let acts = count(status.open_acts, "act");
        note(format!("{acts} on sagas not carried out yet; is a process running?"), None);
    }
    without_code(status).into_iter().for_each(|says| note(says, None));
    if let Some(open) = status.oldest_transaction.as_ref().filter(|open| open.seconds > LONG_SECONDS) {
        let (since, who) = (age(open.seconds), plain(&open.who));
        note(format!("a transaction has been open for {since} ({who}); old rows cannot go meanwhile"), None);
    }
    if let Some(bytes) = status.wal_bytes.filter(|bytes| *bytes > LARGE_WAL) {
        note(format!("the write-ahead log has {} MiB; does a reader keep it open?", bytes >> 20), None);
    }
    let (has, knows) = status.tables;
    if has > knows {
        note(format!("its tables are of version {has}, and this malote knows {knows}: take the newer malote"), None);
    }
    notes
}

/// Flows that stand still, with a command for each of the first.
fn flows(status: &ServiceStatus) -> Option<Note> {
    let stuck = stuck_flows(status);
    let oldest = status.flows.iter().filter_map(|of| of.oldest_seconds).fold(0.0, f64::max);
    let first = status.stuck_flows.iter().take(MAX_NAMED_FLOWS);
    let began: Vec<_> = status.flows.iter().filter(|of| of.stuck > 0).map(|of| short(&of.kind)).collect();
    let (flows, has) = (count(stuck, "flow"), if stuck == 1 { "has" } else { "have" });
    let says = format!(
        "{flows} that began with {} {has} not ended in time; the first began {} ago",
        began.join(", "),
        age(oldest)
    );
    (stuck > 0).then(|| Note(says, first.map(|flow| format!("show {}", quoted(&flow.key))).collect()))
}

/// What waits for a person.
fn undecided(n: u64, what: &str) -> String {
    format!("{} need{} a decision", count(n, what), if n == 1 { "s" } else { "" })
}

/// Unfinished sagas whose definition no process has.
fn without_code(status: &Status) -> Vec<String> {
    let mut under_way: Vec<(&str, u32, u64)> = Vec::new();
    for of in status.sagas.iter().filter(|of| !of.status.is_final()) {
        match under_way.iter_mut().find(|(name, version, _)| (*name, *version) == (&of.definition, of.version)) {
            Some((.., all)) => *all += of.count,
            None => under_way.push((&of.definition, of.version, of.count)),
        }
    }
    let lacking = under_way.into_iter().filter_map(|(name, version, n)| {
        let seen = status.saga_versions.iter().find(|of| of.definition == name && of.version == version);
        let since = match seen {
            Some(of) if of.seen_seconds <= SILENT_SECONDS => return None,
            Some(of) => format!("for {}", age(of.seen_seconds)),
            None => "so far".to_owned(),
        };
        let (name, n) = (plain(name), count(n, "saga"));
        Some(format!(
            "{n} of {name} version {version} cannot go on: no process has had its code {since}; start one that has it"
        ))
    });
    lacking.collect()
}
