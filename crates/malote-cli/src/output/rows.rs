//! How each kind of row is shown to people. Scripts get all of it.

use crate::input::clock;
use crate::output::{Cell, Color, Rank, TableRow, age, ago, count, joined, optional, plain, short, text, time, until};
use malote::inspect::{AuditRow, DeadRow, Finding, RelayStatus, ScheduledRow, Severity, TableRelay};
use malote::saga::Status;
use malote_console::documents::{OutboxEntry, ParkedEntry, SagaEntry, first_failure};
use malote_console::keys::{SagaNames, key_of_lane, saga_of_entry, saga_of_lane};
use malote_core::inspect::{LeaderProcess, without_key};
use malote_core::internal::operator::coordinator_of;
use serde::Serialize;
use uuid::Uuid;

/// The saga of a start, signal or timer.
fn saga_of_timer(kind: &str, key: &str) -> Option<Uuid> {
    coordinator_of(kind).and_then(|_| saga_of_lane(key))
}

/// Replaces a timer's internal type and key by its saga's name and business key.
fn name_timer(kind: &mut String, key: &mut String, names: &SagaNames) {
    *kind = format!("saga {}", names.definition(key).unwrap_or("(unknown)"));
    *key = names.key(key).to_owned();
}

/// An outbox row, and its place in the table.
#[derive(Serialize)]
pub struct RankedOutboxEntry {
    #[serde(flatten)]
    pub entry: OutboxEntry,
    #[serde(skip)]
    pub rank: Rank,
}

impl TableRow for RankedOutboxEntry {
    const HEAD: &'static [&'static str] = &["key", "type"];
    const NONE: &'static str = "no rows in the outbox";
    fn cells(&self) -> Vec<Cell> {
        let row = &self.entry.row;
        vec![text(&row.key), text(&row.kind)]
    }
    fn saga(&self) -> Option<Uuid> {
        saga_of_timer(&self.entry.row.kind, &self.entry.row.key)
    }
    fn name_saga(&mut self, names: &SagaNames) {
        name_timer(&mut self.entry.row.kind, &mut self.entry.row.key, names);
    }
    fn rank(&self) -> Rank {
        self.rank
    }
    fn details(&self) -> Vec<String> {
        let OutboxEntry { row, refused } = &self.entry;
        let bytes = count(row.payload_bytes.cast_unsigned(), "byte");
        let state = match (refused, row.published) {
            (true, _) => "rejected and dead-lettered",
            (false, true) => "published",
            (false, false) => "not published",
        };
        vec![format!("{state}, written {} ago, event {}, {bytes}", ago(row.created_at), row.id)]
    }
}

impl TableRow for ParkedEntry {
    const HEAD: &'static [&'static str] = &["key", "type", "next"];
    const NONE: &'static str = "no parked messages";
    const NEXT: Option<&'static str> = Some(
        "`malote show KEY --payload` shows the flow, and the failure's message and stack if they are stored.\n\
         Once the cause is fixed, `malote retry --all --reason TEXT` retries them all.\n\
         `malote parked --group` groups them by cause.",
    );
    fn rank(&self) -> Rank {
        Rank::oldest(u8::from(!self.row.held), self.row.parked_at)
    }
    fn cells(&self) -> Vec<Cell> {
        let row = &self.row;
        let next = match (row.held, row.due_at) {
            (true, _) => Cell::new("held").fg(Color::Red),
            // its circuit breaker or its type's limit decides, whatever its due time
            (false, Some(_)) if matches!(row.class.as_deref(), Some("suspended" | "limited")) => {
                optional(row.class.as_ref())
            }
            (false, Some(due)) => Cell::new(format!("in {}", until(due))),
            (false, None) => Cell::new("queued"),
        };
        vec![text(key_of_lane(&row.lane.key)), text(row.kind.as_ref().unwrap_or(&row.lane.topic)), next]
    }
    fn saga(&self) -> Option<Uuid> {
        saga_of_timer(self.row.kind.as_deref()?, &self.row.lane.key)
    }
    fn name_saga(&mut self, names: &SagaNames) {
        name_timer(self.row.kind.get_or_insert_default(), &mut self.row.lane.key, names);
    }
    fn details(&self) -> Vec<String> {
        let mut facts = Vec::new();
        if self.row.attempts > 0 {
            let class = self.row.class.as_deref().unwrap_or("failed");
            facts.push(format!("{class} for {}", ago(self.first_at.unwrap_or(self.row.parked_at))));
            facts.push(match self.most_attempts {
                Some(most) => format!("{} of {} used", self.row.attempts, count(most.into(), "attempt")),
                None => count(self.row.attempts.into(), "attempt"),
            });
            let end = self.given_up_at.map(|at| format!("dead-lettered in {} at the latest", until(at)));
            facts.extend(end.filter(|_| !self.row.held));
        }
        if self.behind > 0 {
            facts.push(format!("{} queued behind it", count(self.behind, "message")));
        }
        reasons(self.row.error.as_deref(), self.first_error.as_deref()).chain(joined(facts, ", ")).collect()
    }
}

/// The last reason, and the first where that was another one.
fn reasons(last: Option<&str>, first: Option<&str>) -> impl Iterator<Item = String> {
    // a history keeps the beginning of a reason
    let first = first.filter(|first| last.is_none_or(|last| !last.starts_with(first)));
    last.map(str::to_owned).into_iter().chain(first.map(|first| format!("first error: {first}")))
}

impl TableRow for DeadRow {
    const HEAD: &'static [&'static str] = &["key", "type", "id"];
    const NONE: &'static str = "no dead letters";
    const NEXT: Option<&'static str> = Some(
        "`malote dead show ID` shows the history and available actions.\n`malote dead list --group` groups them by cause.",
    );
    fn rank(&self) -> Rank {
        Rank::newest(0, self.last_at)
    }
    fn cells(&self) -> Vec<Cell> {
        let key = optional(self.key.as_deref().map(key_of_lane));
        vec![key, text(self.kind.as_ref().unwrap_or(&self.topic)), Cell::new(self.id)]
    }
    fn saga(&self) -> Option<Uuid> {
        saga_of_timer(self.kind.as_deref()?, self.key.as_deref()?)
    }
    fn name_saga(&mut self, names: &SagaNames) {
        name_timer(self.kind.get_or_insert_default(), self.key.get_or_insert_default(), names);
    }
    fn details(&self) -> Vec<String> {
        let tried = (self.last_at - self.first_at).as_seconds_f64();
        let within = if tried < 1.0 { String::new() } else { format!(" in {}", age(tried)) };
        let mut facts = vec![
            format!("dead-lettered {} ago", ago(self.last_at)),
            format!("{} after {}{within}", self.class, count(self.attempts.into(), "attempt")),
        ];
        if self.by.starts_with("relay ") {
            facts.push("not published".into());
        }
        if self.holds_key {
            facts.push("holds its key".into());
        }
        if self.newer > 0 {
            facts.push(format!("{} handled since", count(self.newer, "newer message")));
        }
        let first = first_failure(&self.history).map(|(_, why)| why);
        reasons(Some(&self.reason), first).chain(joined(facts, ", ")).collect()
    }
}

impl TableRow for ScheduledRow {
    const HEAD: &'static [&'static str] = &["key", "type", "due"];
    const NONE: &'static str = "no scheduled messages";
    fn rank(&self) -> Rank {
        Rank::oldest(0, self.due_at)
    }
    fn cells(&self) -> Vec<Cell> {
        let late = ago(self.due_at);
        let due = if late == "0s" { format!("in {}", until(self.due_at)) } else { format!("{late} ago") };
        vec![text(&self.key), text(&self.kind), Cell::new(due)]
    }
    fn saga(&self) -> Option<Uuid> {
        saga_of_timer(&self.kind, &self.key)
    }
    fn name_saga(&mut self, names: &SagaNames) {
        name_timer(&mut self.kind, &mut self.key, names);
    }
}

impl TableRow for AuditRow {
    const HEAD: &'static [&'static str] = &["time", "actor", "action", "reason"];
    const NONE: &'static str = "no matching actions";
    fn rank(&self) -> Rank {
        Rank::newest(0, self.at)
    }
    fn cells(&self) -> Vec<Cell> {
        vec![Cell::new(time(self.at)), text(&self.actor), text(&self.act), Cell::new(short(&self.reason))]
    }
    fn saga(&self) -> Option<Uuid> {
        saga_of_entry(self)
    }
    fn name_saga(&mut self, names: &SagaNames) {
        let id = self.saga().unwrap_or_default().to_string();
        if let Some(name) = names.definition(&id) {
            self.target = self.target.replacen(&format!("saga {id}"), &format!("{}, saga {name}", names.key(&id)), 1);
        }
    }
    fn details(&self) -> Vec<String> {
        vec![format!("{}: {}", without_key(&self.target), self.outcome)]
    }
}

/// A relay, and the process that leads it, or did so last.
#[derive(Serialize)]
pub struct RelayWithLeader {
    #[serde(flatten)]
    pub row: RelayStatus,
    pub host: Option<String>,
    pub pid: Option<u32>,
    pub leads: bool,
    /// Of a table that malote did not make nobody has a lease, and no position is known.
    #[serde(skip)]
    pub is_table: bool,
}

impl RelayWithLeader {
    pub fn new(row: RelayStatus, process: Option<LeaderProcess>) -> Self {
        let leads = row.lease_seconds.is_some_and(|left| left > 0.0);
        let (host, pid) = process.map(|process| (process.host, process.pid)).unzip();
        Self { row, host, pid, leads, is_table: false }
    }

    pub fn of_table(TableRelay { table, process, leads }: TableRelay) -> Self {
        let row = RelayStatus { name: table, incarnation: None, epoch: 0, lease_seconds: None, high: 0, gaps: 0 };
        Self { leads, is_table: true, ..Self::new(row, Some(process)) }
    }

    /// The leader's host and pid, or else its id in the lease.
    fn process(&self) -> Option<String> {
        match (&self.host, self.pid) {
            (Some(host), Some(pid)) => Some(format!("{host} pid {pid}")),
            _ => self.row.incarnation.map(|who| who.to_string()),
        }
    }
}

impl TableRow for RelayWithLeader {
    const HEAD: &'static [&'static str] = &["relay", "leader", "lease", "high", "gaps"];
    const NONE: &'static str = "no relay has run yet";
    fn cells(&self) -> Vec<Cell> {
        let of_outbox = |cell: Cell| if self.is_table { Cell::new("-") } else { cell };
        vec![
            text(&self.row.name),
            optional(self.process().filter(|_| self.leads)),
            optional(self.row.lease_seconds.filter(|_| self.leads).map(age)),
            of_outbox(Cell::new(self.row.high)),
            of_outbox(Cell::new(self.row.gaps)),
        ]
    }
    fn details(&self) -> Vec<String> {
        let last = self.process().filter(|_| !self.leads);
        last.map(|process| format!("no leader; the last was {process}")).into_iter().collect()
    }
}

impl TableRow for SagaEntry {
    const HEAD: &'static [&'static str] = &["key", "saga", "status"];
    const NONE: &'static str = "no matching sagas";
    const NEXT: Option<&'static str> = Some("`malote show KEY` shows the steps, failures and available actions.");
    fn rank(&self) -> Rank {
        match self.row.status {
            Status::Stuck => Rank::oldest(0, self.row.changed_at),
            status if status.is_final() => Rank::newest(2, self.row.changed_at),
            _ => Rank::oldest(1, self.idle_since()),
        }
    }
    fn cells(&self) -> Vec<Cell> {
        let status = Cell::new(self.row.status.as_str());
        vec![
            self.details.key.as_deref().map_or_else(|| Cell::new(self.row.id), text),
            text(&format!("{}@{}", self.row.definition, self.row.version)),
            if self.row.status == Status::Stuck { status.fg(Color::Red) } else { status },
        ]
    }
    fn details(&self) -> Vec<String> {
        let changed = ago(self.row.changed_at);
        let text = if self.row.status.is_final() { format!("ended {changed} ago") } else { format!("for {changed}") };
        let steps = self.row.steps.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        let reason = self.row.reason.as_deref().unwrap_or_default();
        let summary = match (steps.is_empty(), reason.is_empty()) {
            (true, true) => text,
            (false, true) => format!("{text} at {steps}"),
            // the reason names its own step, which is another one while the saga compensates
            (false, false) if !reason.starts_with(&steps) => format!("{text} at {steps}, after {reason}"),
            _ => format!("{text}: {reason}"),
        };
        let summary = (self.details.waiting.is_empty() || !reason.is_empty()).then_some(summary);
        let waits = self.details.waiting.iter().map(|wait| wait.describe(clock::now()));
        let kept =
            self.details.kept_signals.iter().map(|kept| format!("keeps signal {} for \"{}\"", kept.kind, kept.step));
        summary.into_iter().chain(waits).chain(kept).collect()
    }
}

impl TableRow for Finding {
    const HEAD: &'static [&'static str] = &["grade", "check", "finding"];
    const NONE: &'static str = "no findings";
    fn cells(&self) -> Vec<Cell> {
        let grade = match self.grade {
            Severity::Fine => Cell::new("fine").fg(Color::Green),
            Severity::Warning => Cell::new("warning").fg(Color::Yellow),
            Severity::Fault => Cell::new("fault").fg(Color::Red),
        };
        // cut, it would be of no help
        vec![grade, text(&self.what), Cell::new(plain(&self.says))]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::{ServiceRow, table_of};
    use chrono::{DateTime, TimeDelta, Utc};
    use malote::{
        Clock as _, SystemClock,
        inspect::{LaneText, OutboxRow, ParkedRow},
    };
    use malote_core::{History, saga::LegId};

    const ID: &str = "01a22fc8-21db-747c-be8e-9328325c925c";
    const TYPE: &str = "payment.approved.v1";

    /// The longest line of the table itself; what stands beneath a row is a sentence.
    fn width(row: impl TableRow) -> usize {
        let table = table_of(&[ServiceRow { service: "inventory".into(), row }], true);
        let lines = table.lines().filter(|line| !line.starts_with(' '));
        lines.map(|line| line.chars().count()).max().expect("lines")
    }

    #[test]
    fn ids_and_types_fit_into_80_columns() {
        let at = DateTime::<Utc>::UNIX_EPOCH;
        let due = SystemClock.now() + TimeDelta::seconds(3_590);
        let (kind, key, topic, id) = (TYPE.to_owned(), ID.to_owned(), TYPE.to_owned(), ID.to_owned());
        let widths = [
            width(RankedOutboxEntry {
                entry: OutboxEntry {
                    row: OutboxRow {
                        seq: 999_999,
                        id: id.clone(),
                        kind: kind.clone(),
                        topic: topic.clone(),
                        key: key.clone(),
                        created_at: at,
                        payload_bytes: 1,
                        published: false,
                    },
                    refused: false,
                },
                rank: Rank::default(),
            }),
            width(ParkedEntry {
                row: ParkedRow {
                    consumer: "inventory".into(),
                    lane: LaneText { topic: topic.clone(), key: key.clone() },
                    what: id.clone(),
                    kind: Some(kind.clone()),
                    attempts: 7,
                    parked_at: at,
                    due_at: Some(due),
                    held: false,
                    class: Some("transient".into()),
                    error: Some("why".repeat(90)),
                },
                first_at: None,
                first_error: None,
                most_attempts: Some(20),
                given_up_at: Some(due),
                behind: 1,
            }),
            width(DeadRow {
                id: 9_999,
                by: "consumer inventory".into(),
                what: id.clone(),
                kind: Some(kind.clone()),
                topic,
                key: Some(key.clone()),
                partition: None,
                offset: None,
                class: "final".into(),
                reason: "why".repeat(90),
                attempts: 1,
                history: History::default(),
                correlation_id: None,
                trace: None,
                first_at: at,
                last_at: at,
                holds_key: true,
                newer: 1,
                payload_bytes: None,
            }),
            width(ScheduledRow { id, topic: kind.clone(), kind, key, due_at: due }),
            width(RelayWithLeader::new(
                RelayStatus {
                    name: "inventory".into(),
                    incarnation: Some(Uuid::nil()),
                    epoch: 12,
                    lease_seconds: Some(5.0),
                    high: 999_999,
                    gaps: 12,
                },
                Some(LeaderProcess { host: "inventory-7d9f8b6c5d-x2x4z".into(), pid: 123, only_relay: false }),
            )),
            width(SagaEntry {
                details: Default::default(),
                row: malote::saga::SagaRow {
                    id: Uuid::nil(),
                    definition: "place-order".into(),
                    version: 1,
                    status: Status::Compensating,
                    reason: Some("why".repeat(90)),
                    steps: vec![LegId::of("reserve stock")],
                    started_at: at,
                    changed_at: at,
                },
            }),
        ];
        assert!(widths.iter().all(|width| *width <= 80), "{widths:?}");
    }
}
