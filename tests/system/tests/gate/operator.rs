//! An operator who follows docs/operating/recovery.md, and does nothing that the command has not asked for.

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

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

impl Operator {
    /// Looks, and repairs what is reported. Returns what is not in order yet; nothing if all is well.
    pub fn attend(&mut self, system: &System) -> Vec<String> {
        let (code, status) = json(system, &["status", "--check"]);
        let findings = || list(&status).flat_map(|service| list(&service["findings"]));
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
        // an earlier release has no `verify`, and no incidents
        if !*self.can_verify.get_or_insert_with(|| malote(system, &["verify", "--help"]).0 == Some(0)) {
            return open;
        }
        let (code, report) = json(system, &["verify", "--wait", "1s"]);
        for repair in list(&report["repairs"]) {
            let words = shlex::split(repair["command"].as_str().expect("a command")).expect("quoted");
            let words = words.iter().map(String::as_str).skip(1).take_while(|word| *word != "--reason");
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
