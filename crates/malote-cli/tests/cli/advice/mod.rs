//! Every command that a finding prints works as printed, and every such finding clears with its cause.

use crate::common::*;
use malote::{Clock as _, SystemClock, postgres::Log};
use malote_core::internal::diagnosis::Kind;
use malote_testkit::conformance::transport::{ensure, join, numbers, publish};
use serde::Deserialize;
use serde_json::Value;
use std::{collections::BTreeMap, fs};

const NUMBERS: &str = "CREATE TEMP VIEW numbers AS
    WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 101) SELECT n FROM r";

/// `cases.toml` explains the fields.
#[derive(Deserialize)]
struct Cases {
    settings: String,
    rows: BTreeMap<String, String>,
    case: Vec<Case>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    kind: String,
    #[serde(default)]
    about: String,
    cause: String,
    #[serde(default)]
    other: String,
    commands: Vec<(String, i32, String)>,
    choice: Option<usize>,
    repair: Option<String>,
}

impl Cases {
    fn load() -> Self {
        toml::from_str(include_str!("cases.toml")).expect("valid cases")
    }

    fn write(&self, cli: &Cli, file: &str, statements: &str) {
        let mut statements = statements.to_owned();
        for (name, body) in &self.rows {
            while let Some((before, rest)) = statements.split_once(&format!("{name}(")) {
                let (arguments, after) = rest.split_once(')').expect("a call");
                let bind = |body: String, (value, n)| body.replace(&format!("${n}"), value);
                statements = format!("{before}{}{after}", arguments.split(", ").zip(1..).fold(body.clone(), bind));
            }
        }
        let statements = statements.replace("NOW", &SystemClock.now().timestamp_millis().to_string());
        cli.sql(file, &format!("{NUMBERS}; {statements}"));
    }
}

fn finding(cli: &Cli, kind: &str, about: &str) -> Option<Value> {
    let status = cli.json("status --strict-mode");
    let mut all = items(&status).flat_map(|service| items(&service["findings"]));
    all.find(|of| of["kind"] == kind && of["summary"].as_str().is_some_and(|text| text.contains(about))).cloned()
}

/// Runs a printed command in a shell, and confirms it if it is an action.
#[track_caller]
fn follow(cli: &Cli, command: &str, code: i32, part: &str) {
    let output = cli.shell(&format!("{command}{}", if command.contains("--reason") { " --yes" } else { "" }));
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert!(
        output.status.code() == Some(code) && text.contains(part),
        "{command}: {}, {part:?} in {text}",
        output.status
    );
}

#[tokio::test]
async fn each_printed_command_works_and_its_finding_clears() {
    let (cases, empty) = (Cases::load(), Cli::on_file());
    for Case { kind, about, cause, other, commands, choice, repair } in &cases.case {
        let cli = Cli::new(&[("malote.toml", &cases.settings)]);
        let _log = log(cli.folder()).await;
        for (file, statements) in [("shop.db", cause), ("ledger.db", other)] {
            fs::copy(empty.path("a.db"), cli.path(file)).expect("copied");
            cases.write(&cli, file, statements);
        }
        let found = finding(&cli, kind, about).unwrap_or_else(|| panic!("no {kind} after {cause}"));
        let printed = Vec::from_iter(commands.iter().map(|(line, ..)| format!("malote {line}")));
        assert_eq!(found["commands"], Value::from(printed.clone()));
        for (n, (_, code, part)) in commands.iter().enumerate().filter(|(n, _)| choice.is_none_or(|it| it == *n)) {
            follow(&cli, &printed[n], *code, part);
        }
        repair.iter().for_each(|statements| cases.write(&cli, "shop.db", statements));
        assert_eq!(finding(&cli, kind, about), None, "after {cause}");
    }
}

#[test]
fn every_kind_that_prints_a_command_has_a_case() {
    use Kind::*;
    let cases = Cases::load().case;
    for &kind in Kind::ALL {
        let needs_case = match kind {
            // the tests below
            DatabaseUnreadable | LogClosed | RetentionBlocked | Backlog => false,
            // only with over 100,000 parked keys, and then the first command of `parked`
            Unreadable => false,
            BrokerUnreachable | IdentityConflict | IdentityContested | IdentityPending | ServiceDown | TaskFailing
            | Overloaded | RelayWarning | ContractViolation | SettingsWarning | UnownedPartitions | NoSagaCode
            | PendingActions | PendingReplies | OldTransaction | LargeWal | NewerTables | UnorderedTypes
            | NotChecked | PartitionBlocked | PartitionerUnknown | PartitionerDiffers | TopicUnreadable => false,
            _ => true,
        };
        assert_eq!(cases.iter().any(|case| case.kind == kind.as_str()), needs_case, "{kind:?}");
    }
}

#[test]
fn the_doctor_explains_an_unreadable_database() {
    let cli = Cli::new(&[("malote.toml", "services.a.store = 'a.db'\nservices.b.store = 'b.db'")]).migrated(&["a.db"]);
    cli.prints(2, "status", &["UNKNOWN b: state unknown", "\n  malote doctor --service b\n"]);
    follow(&cli, "malote doctor --service b", 2, "malote migrate");
    cli.ends(0, "migrate --service b");
    cli.ends(0, "status --check");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_commands_for_a_log_in_the_services_database_need_only_its_url() {
    let Some(url) = migrated_database("advice").await else { return };
    let (cli, log) = (Cli::new(&[]).env("DATABASE_URL", &url), Log::connect(&url).await.unwrap());
    cli.prints(0, "status", &["the transport was not checked"]);
    log.migrate().await.unwrap();
    ensure(&log, &["things"]).await;
    publish(&log, numbers("things", 0..5)).await;
    join(&log, "retired", &["things"]).await.close().await;
    let pool = sqlx::PgPool::connect(&url).await.unwrap();
    let age = "UPDATE malote_log.batch SET written_at = now() - interval '30 days';
        INSERT INTO malote.release (consumer, id, types, seen_at) VALUES ('retired', gen_random_uuid(), '{things}', now() - interval '1 hour')";
    sqlx::raw_sql(age).execute(&pool).await.unwrap();
    cli.ends(4, "log close --wait 0");
    Cli::new(&[]).prints(0, &format!("status --store '{url}'"), &["\n  malote log open --transport URL\n"]);

    let cases = [("log_closed", "open"), ("backlog", "retired"), ("retention_blocked", "retired")];
    let mut followed = Vec::new();
    for (kind, part) in cases {
        let found = finding(&cli, kind, "").unwrap_or_else(|| panic!("no {kind}: {}", cli.text("status")));
        for command in items(&found["commands"]).map(|command| command.as_str().unwrap()) {
            follow(&cli, command, 0, part);
            followed.push(command.to_owned());
        }
    }
    let retire = followed.last().unwrap().strip_suffix("--dry-run").expect("a preview");
    follow(&cli, &format!("{retire} --reason gone"), 0, "is retired");
    // the next janitor deletes the expired records
    for (kind, about) in [("log_closed", ""), ("backlog", ""), ("retention_blocked", "blocks")] {
        assert_eq!(finding(&cli, kind, about), None);
    }
}
