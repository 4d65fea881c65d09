//! Runs `malote reconcile` with the examples' rules, again and again, and records what it reports.

use crate::{gate::POLL, operator::list};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    env, fs,
    path::Path,
    process::Output,
    sync::{Arc, Mutex, MutexGuard},
    time::SystemTime,
};
use system_tests::System;
use tokio::{process::Command, task::JoinSet, time::sleep};

const LOOPS: usize = 3;
/// What the loops add to the server's connection limit.
pub const CONNECTIONS: usize = LOOPS * 25;
/// One run in this many has all rules. The others have only that of the payments.
const ALL_RULES_EVERY: usize = 3;
const SHORT_WAITS: [&str; 4] = ["--wait", "1s", "--timeout", "5s"];
/// More than any outage causes.
const MAX_UNREADABLE_IN_A_ROW: usize = 300;

/// How many runs must complete during the faults. With 0, the gate does not reconcile.
pub fn wanted_runs() -> usize {
    let runs = env::var("MALOTE_GATE_RECONCILE").unwrap_or_default();
    if runs.is_empty() { 0 } else { runs.parse().expect("RECONCILE is a whole number") }
}

pub struct Reconciliation {
    loops: JoinSet<()>,
    log: Arc<Mutex<Log>>,
    /// All rules, with the default waits.
    plain_run: Command,
}

impl Reconciliation {
    pub async fn start(system: &System) -> Self {
        let project = system.backend.path("reconcile");
        write_project(&project);
        let command = |arguments: &[&str]| {
            let mut command = Command::from(system.command("malote"));
            command.args(["reconcile", "--json"]).args(arguments).current_dir(&project).kill_on_drop(true);
            command
        };
        let mut this = Self { loops: JoinSet::new(), log: Arc::default(), plain_run: command(&[]) };
        this.expect_only(&BTreeSet::new()).await.expect("the services agree before the load");
        for first in 0..LOOPS {
            let (mut all, mut payments, log) = (command(&SHORT_WAITS), command(&SHORT_WAITS), this.log.clone());
            payments.arg("settled-payments");
            this.loops.spawn(async move {
                for turn in (0..ALL_RULES_EVERY).cycle().skip(first) {
                    let command = if turn == 0 { &mut all } else { &mut payments };
                    let output = command.output().await.expect("it runs");
                    log.lock().expect("no panic").record(&output);
                    sleep(POLL).await;
                }
            });
        }
        this
    }

    pub fn log(&self) -> MutexGuard<'_, Log> {
        self.log.lock().expect("no panic")
    }

    pub async fn stop(&mut self) {
        assert!(self.loops.try_join_next().is_none(), "a loop has panicked");
        self.loops.shutdown().await;
    }

    /// Runs all rules once. Fails with the output unless exactly these keys differ, and all others agree.
    pub async fn expect_only(&mut self, keys: &BTreeSet<String>) -> Result<(), String> {
        let output = self.plain_run.output().await.expect("it runs");
        let run = Run::parse(&output);
        let is_expected = output.status.code() == Some(i32::from(!keys.is_empty())) && run.differences.keys().eq(keys);
        if is_expected && run.is_complete && !run.has_keys_in_flight { Ok(()) } else { Err(format!("{output:?}")) }
    }
}

fn write_project(folder: &Path) {
    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples");
    let files = |name: &str| ["payments", "orders"].map(|example| examples.join(example).join(name));
    let rules = files("reconcile.toml").map(|file| fs::read_to_string(file).expect("rules")).concat();
    fs::create_dir(folder).expect("a folder");
    fs::write(folder.join("malote.toml"), format!("flows = {}\n{rules}", json!(files("flow.json")))).expect("written");
}

struct Run {
    /// Whether everything could be read.
    is_complete: bool,
    has_keys_in_flight: bool,
    /// Descriptions, by key.
    differences: BTreeMap<String, String>,
}

impl Run {
    fn parse(output: &Output) -> Self {
        let report: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
        let rules = Vec::from_iter(list(&report["rules"]));
        let mut differences = BTreeMap::new();
        for rule in &rules {
            for difference in list(&rule["differences"]) {
                let key = difference["key"].as_str().expect("a key");
                differences.insert(key.to_owned(), format!("{} {difference}", rule["rule"]));
            }
        }
        Self {
            is_complete: !rules.is_empty() && rules.iter().all(|rule| rule["error"].is_null()),
            has_keys_in_flight: rules
                .iter()
                .any(|rule| rule["counts"]["undecided"] != 0 || rule["counts"]["in_flight"] != 0),
            differences,
        }
    }
}

#[derive(Default)]
pub struct Log {
    agreed: usize,
    different: usize,
    undecided: usize,
    unreadable: usize,
    unreadable_in_a_row: usize,
    with_keys_in_flight: usize,
    /// The first report of each key.
    differences: BTreeMap<String, (SystemTime, String)>,
    /// Crashes, and exit codes that contradict the report.
    pub failures: Vec<String>,
}

impl Log {
    fn record(&mut self, output: &Output) {
        let run = Run::parse(output);
        self.with_keys_in_flight += usize::from(run.is_complete && run.has_keys_in_flight);
        self.unreadable_in_a_row = if run.is_complete { 0 } else { self.unreadable_in_a_row + 1 };
        match (output.status.code(), run.is_complete) {
            (Some(0), true) => self.agreed += 1,
            (Some(1), true) => self.different += 1,
            (Some(4), true) => self.undecided += 1,
            (Some(1 | 2 | 4), false) if self.unreadable_in_a_row <= MAX_UNREADABLE_IN_A_ROW => self.unreadable += 1,
            _ => self.failures.push(format!("reconcile has failed: {output:?}")),
        }
        for (key, description) in run.differences {
            self.differences.entry(key).or_insert_with(|| {
                println!("    reconcile: {description}");
                (SystemTime::now(), description)
            });
        }
    }

    fn complete_runs(&self) -> usize {
        self.agreed + self.different + self.undecided
    }

    pub fn needs_runs(&self) -> bool {
        self.complete_runs() < wanted_runs() && self.failures.is_empty()
    }

    pub fn reported_at(&self, key: &str) -> Option<SystemTime> {
        self.differences.get(key).map(|(at, _)| *at)
    }

    /// The differences whose keys the checker does not name. It must have read an idle system, or it would also
    /// confirm keys in flight.
    pub fn unconfirmed(&self, checked: &[String]) -> Vec<String> {
        let unnamed = self.differences.iter().filter(|(key, _)| !checked.iter().any(|of| of.contains(key.as_str())));
        unnamed.map(|(_, (_, description))| format!("the checker does not confirm {description}")).collect()
    }

    pub fn summary(&self) -> String {
        let Self { agreed, different, undecided, unreadable, with_keys_in_flight, .. } = self;
        format!(
            "{} complete runs ({agreed} agreed, {undecided} undecided, {different} different), of which \
             {with_keys_in_flight} ended with keys in flight; {unreadable} more could not read everything",
            self.complete_runs()
        )
    }
}
