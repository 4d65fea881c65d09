//! The previews and the combined report of an action, as text and as JSON.

use super::{MAX_LISTED, Plan};
use crate::{
    output::{self, Cell, CommandError, Exit, ServiceRow, count, plain},
    shared::{confirm::changed, outcome},
};
use malote_console::{
    actions::{Action, Continuation, Id, Item, Preview, Refusal, Report, Request, RunState},
    acts::Outcome,
};
use serde::Serialize;
use std::{collections::BTreeMap, num::NonZeroU64};

pub const MAX_REFUSALS_SHOWN: usize = 10;

/// The reports of all services.
#[derive(Serialize)]
pub struct Summary<'p> {
    #[serde(skip)]
    plan: &'p Plan<'p>,
    act: &'static str,
    dry_run: bool,
    state: RunState,
    total: u64,
    pub done: u64,
    overtaking: u64,
    excluded: u64,
    refused: Vec<Refusal>,
    refused_total: u64,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    refused_by_cause: BTreeMap<String, u64>,
    skipped: u64,
    remaining: u64,
    unfinished: Vec<Unfinished>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcomes: Option<Vec<ServiceRow<Outcome>>>,
    /// Changed rows beyond those in `outcomes`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub not_awaited: Option<u64>,
    #[serde(skip)]
    per_service: Vec<(String, u64)>,
}

/// A service in which rows remain.
#[derive(Serialize)]
struct Unfinished {
    service: String,
    remaining: u64,
    continuation: Option<Continuation>,
    command: String,
}

impl<'p> Summary<'p> {
    pub fn new(plan: &'p Plan<'p>) -> Self {
        let missing = |id: &Id| Refusal {
            service: "-".into(),
            id: *id,
            why: plan.action.not_found().into(),
            stale: false,
            too_late: false,
        };
        Self {
            plan,
            act: plan.action.name(),
            dry_run: plan.args.is_dry(),
            state: RunState::Finished,
            total: plan.missing.len() as u64,
            done: 0,
            overtaking: 0,
            excluded: 0,
            refused: plan.missing.iter().map(missing).collect(),
            refused_total: plan.missing.len() as u64,
            refused_by_cause: BTreeMap::new(),
            skipped: 0,
            remaining: 0,
            unfinished: Vec::new(),
            outcomes: None,
            not_awaited: None,
            per_service: Vec::new(),
        }
    }

    pub fn add(&mut self, request: &Request, report: Report) {
        let Report { state, done, remaining, continuation, .. } = report;
        self.state = self.state.max(state);
        self.total += report.total;
        self.done += done;
        self.overtaking += report.overtaking;
        self.excluded += report.excluded;
        self.refused.extend(report.refused);
        self.refused_total += report.refused_total;
        for (cause, sagas) in report.refused_by_cause {
            *self.refused_by_cause.entry(cause).or_default() += sagas;
        }
        self.skipped += report.skipped;
        self.remaining += remaining;
        self.per_service.push((request.service.clone(), done));
        if state != RunState::Finished && !self.dry_run {
            let limit = request.limit.and_then(|limit| NonZeroU64::new(limit.get().saturating_sub(done)));
            let rest = Request { limit, continuation: continuation.clone(), ..request.clone() };
            let command = self.plan.database.command(&rest.arguments(), Some(&request.service))
                + &self.plan.args.repeated()
                + &rest.last_argument();
            self.unfinished.push(Unfinished { service: rest.service, remaining, continuation, command });
        }
    }

    pub fn add_outcomes(&mut self, outcomes: Vec<ServiceRow<Outcome>>) {
        let beyond: u64 = self.per_service.iter().map(|(_, done)| done.saturating_sub(MAX_LISTED as u64)).sum();
        (self.outcomes, self.not_awaited) = (Some(outcomes), (beyond > 0).then_some(beyond));
    }

    pub fn exit(&self) -> Exit {
        let worst = self.outcomes.iter().flatten().next().and_then(|worst| outcome::end(worst.row.state));
        let is_partial = self.refused_total > 0 || self.state == RunState::Stopped || self.found_nothing();
        worst.or(self.not_awaited.map(|_| Exit::Open)).unwrap_or(if is_partial { Exit::Refused } else { Exit::Fine })
    }

    fn found_nothing(&self) -> bool {
        let is_upgraded = self.plan.action == Action::SagaUpgrade && self.skipped > 0;
        !self.plan.is_all
            && !is_upgraded
            && self.state == RunState::Finished
            && self.done == 0
            && self.refused_total == 0
    }

    pub fn print(&self) -> Result<(), CommandError> {
        if self.plan.args.is_json() { output::json(self) } else { output::tell(&self.text()) }
    }

    fn text(&self) -> String {
        let (action, several) = (self.plan.action, self.plan.targets.len() > 1);
        let mut text = changed(&self.per_service, action.noun(), action.done(), self.dry_run);
        if self.found_nothing() {
            text += &format!("nothing matches; see `{}`\n", self.plan.database.command(listing(action), None));
        }
        if self.found_nothing() && action == Action::Erase && !self.dry_run {
            text += "the erasure is recorded, and each console applies it to its index\n";
        }
        if self.skipped > 0 {
            let why = if action == Action::SagaUpgrade { "had that version, or" } else { "" };
            let sagas = format!("{} {why}", count(self.skipped, action.noun()));
            text += &format!("{} changed in the meantime, and needed no action\n", sagas.trim_end());
        }
        text += &overtaking_text(self.overtaking, self.dry_run);
        text.extend(Report::excluded_warning(self.excluded).map(|warning| warning + "\n"));
        text += &refusals_text(&self.refused, self.refused_total, &self.refused_by_cause, several);
        if self.state != RunState::Finished {
            let why = if self.state == RunState::Limited { "--limit reached" } else { "stopped" };
            let next = if self.dry_run { "" } else { "; to continue:" };
            text += &format!("{why} with {} remaining{next}\n", count(self.remaining, action.noun()));
            text.extend(self.unfinished.iter().map(|rest| format!("  {}\n", plain(&rest.command))));
        }
        text
    }
}

/// The command that lists the rows of an action.
fn listing(action: Action) -> &'static str {
    match action {
        Action::Retry => "parked",
        Action::Replay => "outbox",
        Action::Resolve => "status",
        _ if action.is_saga() => "saga list",
        _ => "dead list",
    }
}

fn overtaking_text(overtaking: u64, dry_run: bool) -> String {
    Report::overtaking_warning(overtaking, dry_run).map(|warning| format!("warning: {warning}\n")).unwrap_or_default()
}

fn refusals_text(refused: &[Refusal], total: u64, by_cause: &BTreeMap<String, u64>, several: bool) -> String {
    if !by_cause.is_empty() {
        let rows = by_cause.iter().map(|(cause, sagas)| {
            let example = refused.iter().find(|refusal| refusal.why == *cause).map(|refusal| refusal.id.to_string());
            vec![Cell::new(sagas), Cell::new(example.unwrap_or_default()), Cell::new(plain(cause))]
        });
        return output::table(&["sagas", "such as", "refused because"], rows) + Report::REFUSED_UPGRADES + "\n";
    }
    if refused.is_empty() {
        return String::new();
    }
    let first = usize::from(!several);
    let rows = refused.iter().take(MAX_REFUSALS_SHOWN).map(|refusal| {
        [output::text(&refusal.service), Cell::new(refusal.id), Cell::new(plain(&refusal.why))][first..].to_vec()
    });
    let mut text = output::table(&["service", "id", "refused because"][first..], rows);
    if total > MAX_REFUSALS_SHOWN as u64 {
        let listed = if total > MAX_LISTED as u64 { format!("the first {MAX_LISTED}") } else { "them all".into() };
        text += &format!("{total} refused in total; --json lists {listed}\n");
    }
    if refused.iter().any(|refusal| refusal.stale) {
        text += "to redrive anyway, add --force-stale\n";
    }
    text
}

/// One service's part of a confirmation.
pub fn preview_text(request: &Request, preview: &Preview, several: bool) -> String {
    let (action, report) = (request.action, &preview.report);
    let mut text = String::new();
    if preview.count > 0 {
        let service = if several { format!("{}: ", plain(&request.service)) } else { String::new() };
        let of = if preview.count < report.total { format!(", of {} selected", report.total) } else { String::new() };
        text += &format!("{service}{} would be {}{of}\n", count(preview.count, action.noun()), action.done());
        text += &sample_text(&preview.sample, &preview.commands, preview.count);
    }
    text += &overtaking_text(report.overtaking, true);
    text.extend(Report::excluded_warning(report.excluded).map(|warning| warning + "\n"));
    if preview.unchecked > 0 {
        text += &format!("the first {} were checked; later ones may be refused\n", report.total - report.remaining);
    }
    text + &refusals_text(&report.refused, report.refused_total, &report.refused_by_cause, several)
}

/// Names the first of `total` rows, and the commands that their sagas will send.
pub fn sample_text(items: &[Item], commands: &BTreeMap<String, u64>, total: u64) -> String {
    let mut lines: Vec<String> = items.iter().map(Item::to_string).collect();
    if total > items.len() as u64 {
        lines.push(format!("and {} more", total - items.len() as u64));
    }
    let commands: Vec<String> = match items {
        [item] => item.commands.clone(),
        _ => commands.iter().map(|(command, number)| format!("{number} × {command}")).collect(),
    };
    if !commands.is_empty() {
        lines.push(format!("commands to be sent: {}", commands.join(", ")));
    }
    lines.iter().map(|line| format!("  {}\n", plain(line))).collect()
}
