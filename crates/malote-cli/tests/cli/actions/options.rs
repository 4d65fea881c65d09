//! Every option of every action, against its help text, with many keys and with one.

use crate::common::*;
use malote_console::failures::cause_id;
use std::fs;

/// The effect that a help text promises, on the rows of `rows.sql`.
#[derive(Clone, Copy)]
struct Case {
    option: &'static str,
    /// A part of the help text.
    help: &'static str,
    arguments: &'static str,
    /// The numbers of the changed rows.
    changed: &'static str,
    /// SQL to run first.
    given: &'static str,
    /// A query that must return a row afterwards.
    then: &'static str,
    /// The exit code, if it is not that of a success, and a part of the output.
    ends: (Option<i32>, &'static str),
}

const fn case(option: &'static str, help: &'static str, arguments: &'static str, changed: &'static str) -> Case {
    Case { option, help, arguments, changed, given: "", then: "SELECT 1", ends: (None, "") }
}

impl Case {
    const fn given(self, given: &'static str) -> Self {
        Self { given, ..self }
    }
    const fn then(self, then: &'static str) -> Self {
        Self { then, ..self }
    }
    const fn ends(self, code: Option<i32>, output: &'static str) -> Self {
        Self { ends: (code, output), ..self }
    }
}

const EXPIRED: &str = "INSERT INTO malote_setting (name, value) VALUES ('replayable', 3600)";
const RUNNING: &str = "UPDATE malote_saga SET status = 'running' WHERE version = 2";
const OVERTAKEN: &str =
    "INSERT INTO malote_lane (consumer, topic, key, passed, dead) VALUES ('other', 'other', 'other', 1, 1)";
const ACTOR: &str =
    "SELECT 1 FROM malote_audit WHERE actor = 'ana' UNION SELECT 1 FROM malote_saga_act WHERE actor = 'ana'";
const REASON: &str =
    "SELECT 1 FROM malote_audit WHERE reason = 'fixed' UNION SELECT 1 FROM malote_saga_act WHERE reason = 'fixed'";

/// `ALL` selects every row, and `LAST` the fourth.
const CASES: &[Case] = &[
    case("[ID]...", "IDs from `malote dead list`", "2 4", "24"),
    case("[ID]...", "or one key", "k1", "FIRST_KEY"),
    case("[ID]...", "IDs, from", "2 4 9", "24").ends(Some(3), "no open incident"),
    case("[ID]...", "Saga IDs, unique prefixes", "00000002 00000004", "24"),
    case("[ID]...", "Event IDs", "00000004-0000-7000-8000-000000000000", "4"),
    case("<KEY>", "whole ordering key", "k1", "FIRST_KEY"),
    case("--all", "All", "--all", "1234"),
    case("--type", "Event type", "--type common", "123"),
    case("--type", "Kind of incident", "--type common", "123"),
    case("--topic", "Topic", "--topic other", "4"),
    case("--key", "Ordering key", "--key k1", "FIRST_KEY"),
    case("--key", "unique prefix", "--key oth --dry-run", "").ends(None, "oth matches other"),
    case("--key", "in place of an ID", "--key 00000004-0000-7000-8000-000000000000", "4"),
    case("--event", "Event ID", "--event 00000004-0000-7000-8000-000000000000", "4"),
    case("--since", "since this time or age", "--since 1h", "123"),
    case("--until", "Before this time", "--until 1h", "4"),
    case("--by", "Consumer (NAME)", "--by other", "4"),
    case("--class", "Class of the last failure", "--class transient", "123"),
    case("--cause", "Cause ID", "--cause CAUSE", "4"),
    case("--stuck", "All stuck sagas", "--stuck", "123").given(RUNNING),
    case("--status", "with this status", "--status running", "4").given(RUNNING),
    case("--status", "default: stuck", "--version 2", "").given(RUNNING).ends(Some(3), "nothing matches"),
    case("--definition", "Definition name", "--definition common", "123"),
    case("--version", "Definition version", "--version 2", "4"),
    case("--at-step", "Waiting or failed step", "--at-step other", "4"),
    case("--older-than", "Idle for longer", "--older-than 1h", "4"),
    case("--step", "tep", "LAST --step pay", "4").then("SELECT 1 FROM malote_saga_act WHERE deed LIKE '%pay%'"),
    case("--reply", "as JSON", "LAST --reply 4711", "4").then("SELECT 1 FROM malote_saga_act WHERE deed LIKE '%4711%'"),
    case("--rate", "at most N rows per second", "ALL --rate 19", "1234"),
    case("--limit", "Stop after N rows", "ALL --limit 1", "FIRST_ROW").ends(None, "remaining; to continue:"),
    case("--continue", "where an earlier run stopped", "ALL --limit 1", "1234"),
    case("--force-stale", "even if a newer message", "ALL", "123").given(OVERTAKEN).ends(Some(3), "--force-stale"),
    case("--force-stale", "even if a newer message", "ALL --force-stale", "1234").given(OVERTAKEN),
    case("--force-expired", "Include events older", "ALL", "123").given(EXPIRED).ends(Some(3), "--force-expired"),
    case("--force-expired", "Include events older", "ALL --force-expired", "1234").given(EXPIRED),
    case("--to-topic", "to this topic", "LAST --to-topic new", "4")
        .then("SELECT 1 FROM malote_outbox WHERE topic = 'new'"),
    case("--consumer", "Only for this consumer", "LAST --consumer b", "4")
        .then("SELECT 1 FROM malote_outbox WHERE headers ->> 'maloteonlyfor' = 'b'"),
    case("--wait", "for up to TIME", "LAST --wait 0", "4").ends(Some(4), "1 still pending"),
    case("--wait", "stay recorded", "LAST", "4").ends(Some(4), "1 recorded, but not executed"),
    case("--follow[=<TIME>]", "for up to TIME", "LAST --follow=0", "4").ends(Some(4), "1 still pending"),
    case("--reason", "audit log", "LAST", "4").then(REASON),
    case("--actor", "audit log", "LAST --actor ana", "4").then(ACTOR),
    case("--dry-run", "without changing anything", "LAST --dry-run", "").ends(Some(0), "selected:\n  other "),
    case("-y,", "required without a terminal", "LAST", "").ends(Some(3), "without a terminal"),
    case("--json", "as JSON", "LAST --json", "4").ends(None, "\"done\": 1"),
];

/// Options of all commands, which have tests of their own.
const GENERAL: [&str; 5] = ["--store", "--service", "--schema", "--strict-mode[=<BOOL>]", "-h,"];

/// The options in a command's help, each with its text.
fn options(cli: &Cli, command: &str) -> Vec<(String, String)> {
    let mut options: Vec<(String, String)> = Vec::new();
    for line in cli.text(&format!("{command} --help")).lines().filter(|line| line.starts_with("  ")) {
        match options.last_mut() {
            Some((_, help)) if line.starts_with("        ") => *help += &format!(" {}", line.trim()),
            _ => options.push((line.split_whitespace().next().expect("a name").into(), line.into())),
        }
    }
    options.retain(|(name, _)| !GENERAL.contains(&name.as_str()));
    assert!(options.len() > 5, "{options:?}");
    options
}

/// A query for the numbers of the rows that a command has changed. A repeated change repeats its number.
fn changes(command: &str) -> &'static str {
    match command {
        "dead redrive" => "SELECT s.n FROM seed s JOIN malote_parked p ON p.what = s.id ORDER BY p.n",
        "dead discard" => "SELECT n FROM seed WHERE n NOT IN (SELECT id FROM malote_dead)",
        "retry" => "SELECT n FROM seed JOIN malote_lane USING (key), malote_clock WHERE due_at <= now ORDER BY n",
        "replay" => "SELECT n FROM seed JOIN malote_outbox USING (id) WHERE seq > 4 ORDER BY seq",
        "resolve" => "SELECT n FROM seed WHERE n NOT IN (SELECT id FROM malote_incident)",
        "erase" => "SELECT id FROM malote_dead WHERE record_payload IS NULL ORDER BY id",
        _ => "SELECT n FROM seed s JOIN malote_saga_act a ON a.saga = s.id ORDER BY n",
    }
}

fn check_options(command: &str, one_key: bool) {
    let template = Cli::on_file();
    template.sql("a.db", &include_str!("rows.sql").replace("KEY_NUMBER", if one_key { "1" } else { "n" }));
    if command == "retry" {
        template.ends(0, "dead redrive --all --reason setup --yes");
        let failed = "UPDATE malote_lane SET due_at = due_at + 86400000;
            UPDATE malote_parked SET attempts = 1, class = s.class, error = s.name, parked_at = s.at FROM seed s WHERE what = s.id";
        template.sql("a.db", failed);
    }
    template.sql("a.db", "PRAGMA wal_checkpoint(TRUNCATE)");
    for (option, help) in options(&template, command) {
        let cases: Vec<_> = CASES.iter().filter(|case| case.option == option && help.contains(case.help)).collect();
        assert!(!cases.is_empty(), "no case for `{command} {option}`: {help}");
        for case in cases {
            let cli = Cli::new(&[]).env("MALOTE_STORE", "a.db");
            fs::copy(template.path("a.db"), cli.path("a.db")).expect("copied");
            check_case(&cli, command, case, one_key);
        }
    }
}

fn check_case(cli: &Cli, command: &str, case: &Case, one_key: bool) {
    let is_saga = command.starts_with("saga");
    // no coordinator runs, so a saga action stays recorded
    let (all, last, wait, success) = match command {
        "erase" => ("", "other", "", 0),
        _ if is_saga => ("--stuck", "--definition other", " --wait 0", 4),
        _ => ("--all", "--type other", "", 0),
    };
    let arguments =
        case.arguments.replace("ALL", all).replace("LAST", last).replace("CAUSE", &cause_id("other").to_string()[..8]);
    let step = if command == "saga skip" && case.option != "--step" { " --step any" } else { "" };
    let yes = if case.option == "-y," { "" } else { " --yes" };
    let line = format!("{command} {arguments}{step}{wait} --reason fixed{yes}");
    println!("{line}");
    cli.sql("a.db", case.given);
    let output = cli.both(case.ends.0.unwrap_or(success), &line);
    assert!(output.contains(case.ends.1), "{output}");
    if case.option == "--continue" {
        cli.ends(success, &format!("{}{wait}", super::continuation(&output)));
    }
    let file = rusqlite::Connection::open(cli.path("a.db")).expect("opened");
    let numbers = |query: &str| -> String {
        let mut statement = file.prepare(query).expect("valid");
        statement
            .query_map([], |row| row.get::<_, i64>(0))
            .expect("read")
            .map(|n| n.expect("a number").to_string())
            .collect()
    };
    let expected = match (case.changed, command) {
        ("FIRST_KEY", _) | ("FIRST_ROW", "retry") if one_key => "123",
        ("FIRST_KEY" | "FIRST_ROW", _) => "1",
        (changed, _) => changed,
    };
    assert_eq!(numbers(changes(command)), expected, "{output}");
    assert_ne!(numbers(case.then), "", "{}", case.then);
}

macro_rules! commands {
    ($($test:ident: $command:literal, one_key in $variants:expr;)+) => {$(
        #[test]
        fn $test() {
            $variants.into_iter().for_each(|one_key| check_options($command, one_key));
        }
    )+};
}

// incidents and sagas have no ordering key
commands! {
    redrive: "dead redrive", one_key in [false, true];
    discard: "dead discard", one_key in [false, true];
    retry: "retry", one_key in [false, true];
    replay: "replay", one_key in [false, true];
    erase: "erase", one_key in [false, true];
    resolve: "resolve", one_key in [false];
    saga_retry: "saga retry", one_key in [false];
    saga_skip: "saga skip", one_key in [false];
    saga_compensate: "saga compensate", one_key in [false];
    saga_abandon: "saga abandon", one_key in [false];
}
