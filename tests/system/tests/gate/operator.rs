//! An operator who follows docs/operating/recovery.md and releases.md, and does nothing that the command has not asked for.

use serde_json::Value;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};
use system_tests::System;

const CONFIRMED: [&str; 3] = ["--reason", "the gate", "--yes"];
/// Findings about mistakes in the setup, which no fault may cause.
const SETUP_FINDINGS: &[&str] = &[
    "identity_conflict",
    "identity_contested",
    "consumer_choice",
    "different_transports",
    "unordered_types",
    "misrouted_event",
    "undelivered_type",
    "unmatched_subscription",
    "undeclared_event",
    "settings_warning",
];

#[derive(Default)]
pub struct Operator {
    /// What was reported, by kind: incidents, and `missing` for events.
    pub reports: BTreeMap<String, u64>,
    pub false_alarms: BTreeSet<String>,
    /// Whether `status --check` passed at the last look.
    pub saw_green: bool,
    /// The ordering keys of the lost sagas that nobody starts again, and that have been reconciled.
    pub reconciled_keys: BTreeSet<String>,
    can_verify: Option<bool>,
}

fn malote(system: &System, arguments: &[&str]) -> (Option<i32>, String) {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let output = system.command("malote").args(arguments).current_dir(root).output().expect("it runs");
    let text = if output.stdout.is_empty() { output.stderr } else { output.stdout };
    (output.status.code(), String::from_utf8_lossy(&text).into_owned())
}

fn json(system: &System, arguments: &[&str]) -> (Option<i32>, Value) {
    let (code, text) = malote(system, &[arguments, &["--json"]].concat());
    (code, serde_json::from_str(&text).unwrap_or(Value::String(text)))
}

pub fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn findings(status: &Value) -> impl Iterator<Item = &Value> {
    list(status).flat_map(|service| list(&service["findings"]))
}

/// The arguments of a suggested command, without its placeholder for the reason.
fn arguments(command: &Value) -> Vec<String> {
    let words = shlex::split(command.as_str().expect("a command")).expect("quoted");
    words.into_iter().skip(1).filter(|word| word != "--reason" && word != "TEXT").collect()
}

/// Whether `status --check` fails with a critical finding of this kind; if not, what it says.
pub fn alarm(system: &System, kind: &str) -> Result<(), String> {
    let (code, status) = json(system, &["status", "--check"]);
    let critical = findings(&status).filter(|finding| finding["severity"] == "critical");
    let kinds = BTreeSet::from_iter(critical.filter_map(|finding| finding["kind"].as_str()));
    if code == Some(1) && kinds.contains(kind) {
        return Ok(());
    }
    Err(format!("status --check exits with {code:?}, and its critical findings are {kinds:?}, without {kind}"))
}

/// Stands for the passing of time: parked messages without a handler are judged again every few minutes.
pub fn judge_unhandled_again(system: &System, service: &str) {
    malote(system, &[&["retry", "--class", "unhandled", "--service", service][..], &CONFIRMED].concat());
}

impl Operator {
    /// Runs the command with this verb that a finding of this kind suggests.
    pub fn follow(&mut self, system: &System, kind: &str, verb: &str) -> Result<(), String> {
        let (_, status) = json(system, &["status"]);
        let commands = findings(&status).filter(|finding| finding["kind"] == kind).flat_map(|of| list(&of["commands"]));
        let command = commands.map(arguments).find(|words| words.iter().any(|word| word == verb));
        let command = command.ok_or_else(|| format!("no finding {kind} suggests the command {verb}"))?;
        self.repair(system, verb, 1, &Vec::from_iter(command.iter().map(String::as_str)));
        Ok(())
    }

    /// Settles what a restore of the coordinator has left. False if there is nothing to do.
    fn reconcile(&mut self, system: &System) -> bool {
        let rows = |listing: &[&str]| json(system, &[listing, &["--service", "order"]].concat()).1;
        let has = |row: &Value, field: &str, part: &str| row[field].as_str().is_some_and(|text| text.contains(part));
        let (dead, stuck, parked) = (rows(&["dead", "list"]), rows(&["saga", "list", "--stuck"]), rows(&["parked"]));
        let of_lost_orders = list(&dead).filter(|letter| has(letter, "reason", "belongs to a lost saga"));
        let held = list(&stuck).filter(|saga| has(saga, "reason", "@origin"));
        let without_saga = list(&parked).filter(|message| has(message, "error", "not found"));
        let reconciled = without_saga.filter(|of| {
            of["key"].as_str().is_some_and(|key| self.reconciled_keys.iter().any(|known| key.starts_with(known)))
        });
        let mut repairs = Vec::from_iter(of_lost_orders.map(|letter| ("dead discard", &letter["id"])));
        repairs.extend(held.map(|saga| ("saga compensate", &saga["id"])));
        repairs.extend(reconciled.map(|message| ("erase", &message["key"])));
        for (verb, target) in &repairs {
            let target = target.as_str().map_or_else(|| target.to_string(), str::to_owned);
            let command = Vec::from_iter(verb.split(' ').chain([&*target, "--service", "order"]).chain(CONFIRMED));
            // its target may have gone meanwhile; whatever remains is found at the next look
            match malote(system, &command) {
                (Some(0), _) => *self.reports.entry((*verb).to_owned()).or_default() += 1,
                (code, text) => println!("    malote {verb} {target} exits with {code:?}: {text}"),
            }
        }
        !repairs.is_empty()
    }

    /// Looks, and repairs what is reported. Returns what is not in order yet; nothing if all is well.
    pub fn attend(&mut self, system: &System) -> Vec<String> {
        let (code, status) = json(system, &["status", "--check"]);
        let findings = || findings(&status);
        self.saw_green = code == Some(0);
        let alarms = findings().filter(|finding| SETUP_FINDINGS.iter().any(|kind| finding["kind"] == *kind));
        self.false_alarms.extend(alarms.map(|finding| format!("false {}: {}", finding["kind"], finding["summary"])));
        let mut open = Vec::new();
        if code != Some(0) {
            let summaries = Vec::from_iter(findings().map(|finding| &finding["summary"]));
            open.push(format!("status --check exits with {code:?}: {summaries:?}"));
        }
        if findings().any(|finding| finding["kind"] == "outbox_stopped") {
            self.repair(system, "outbox-stopped", 1, &["relay", "reset"]);
            return open;
        }
        let may_need_reconciling = |finding: &Value| {
            finding["kind"]
                .as_str()
                .is_some_and(|kind| ["dead_letters", "stuck_sagas", "unknown_sagas", "parked"].contains(&kind))
        };
        if !self.reconciled_keys.is_empty() && findings().any(may_need_reconciling) && self.reconcile(system) {
            return [open, vec!["lost sagas are being reconciled".to_owned()]].concat();
        }
        // an earlier release has no `verify`, and no incidents
        if !*self.can_verify.get_or_insert_with(|| malote(system, &["verify", "--help"]).0 == Some(0)) {
            return open;
        }
        let (code, report) = json(system, &["verify", "--wait", "1s"]);
        for repair in list(&report["repairs"]) {
            let words = arguments(&repair["command"]);
            let words = words.iter().map(String::as_str);
            self.repair(system, "missing", repair["events"].as_u64().expect("a count"), &Vec::from_iter(words));
        }
        if code != Some(0) {
            open.push(format!("verify exits with {code:?}: {} {}", report["total"], report["unknown"]));
            return open;
        }
        for service in list(&status) {
            for incident in list(&service["incidents"]) {
                let (id, name) = (incident["id"].to_string(), service["service"].as_str().expect("a name"));
                println!("    {name}: {}: {}", incident["kind"], incident["detail"]);
                self.repair(
                    system,
                    incident["kind"].as_str().expect("a kind"),
                    1,
                    &["resolve", &id, "--service", name],
                );
            }
        }
        open
    }

    fn repair(&mut self, system: &System, kind: &str, count: u64, command: &[&str]) {
        let (code, text) = malote(system, &[command, &CONFIRMED].concat());
        assert_eq!(code, Some(0), "malote {command:?}: {text}");
        *self.reports.entry(kind.to_owned()).or_default() += count;
    }
}
