//! Which databases a command applies to, what it says if that is not clear, and how acts are confirmed.

use crate::{common::*, terminal::Terminal};
use std::{fs, time::Duration};

/// The services that `status` shows with these options.
fn services(cli: &Cli, options: &str) -> Vec<String> {
    column(&cli.json(&format!("status {options}")), "service")
}

#[test]
fn services_are_found_in_the_order_that_help_says() {
    let settings = "[services.a]\nstore = \"a.db\"\n[services.b]\nstore = \"sqlite:${DEEP}/b.db\"\n";
    let cli = Cli::new(&[("malote.toml", settings), ("named/readme", "")]);
    let cli = cli.migrated(&["a.db", "deep/b.db", "data/c.db", "named/d.db", "named/e.db", "named/f"]);
    let deep = cli.env("DEEP", "deep");
    assert_eq!(services(&deep, ""), ["a", "b"]);
    assert_eq!(services(&deep.cd("deep"), ""), ["a", "b"], "from a folder below");
    assert_eq!(services(&deep.env("MALOTE_DATA", "named"), ""), ["d", "e", "f"]);
    assert_eq!(services(&deep.env("MALOTE_DATA", "named").env("MALOTE_STORE", "a.db"), ""), ["a"]);
    assert_eq!(services(&deep.env("MALOTE_STORE", "a.db"), "--store named/f"), ["f"]);
    assert_eq!(services(&deep, "--service b"), ["b"]);
    assert_eq!(services(&cli, "--store named/f --service f"), ["f"]);
    cli.rejects("status --store named/f --service payments", "database of \"f\", not of \"payments\"");
    cli.complains(2, "status --json", &["services.b.store", "DEEP"]);
    deep.rejects("status --service z", "available: a, b");
    fs::remove_file(cli.path("malote.toml")).expect("removed");
    assert_eq!(services(&cli, ""), ["c"]);
}

#[test]
fn a_name_stands_in_the_url_for_each_service_of_the_flow() {
    let flow = r#"{"services": [{"name": "a"}, {"name": "b"}]}"#;
    let cli = Cli::new(&[("flow.json", flow), ("malote.toml", "flows = ['flow.json']")]);
    let cli = cli.migrated(&["x-a.db", "x-b.db", "x-c.db"]).env("MALOTE_STORE", "x-{service}.db");
    assert_eq!(services(&cli, ""), ["a", "b"]);
    assert_eq!(services(&cli, "--service c"), ["c"]);
    cli.prints(0, "status", &["\na ", "\nb "]);
    fs::remove_file(cli.path("malote.toml")).expect("removed");
    cli.complains(2, "status", &["--service"]);
}

#[test]
fn of_several_services_one_that_is_away_keeps_none_of_the_others_from_being_seen() {
    let cli = Cli::new(&[("malote.toml", "[services.a]\nstore = 'a.db'\n[services.b]\nstore = 'b.db'\n")])
        .migrated(&["a.db"]);
    for command in ["status", "dead list", "parked", "outbox", "relay", "audit"] {
        let (out, err) = cli.ends(2, command);
        assert!(!out.is_empty() && err.starts_with("malote: b: ") && err.contains("b.db"), "{command:?}: {out}{err}");
    }
    let (out, _) = cli.ends(2, "doctor");
    assert!(out.lines().nth(1).is_some_and(|first| first.contains("fault  connection")), "{out}");
    // an act is not done by halves
    let (_, err) = cli.ends(2, "dead redrive --all --reason x --yes");
    assert!(err.starts_with("malote: b: "), "{err}");
    assert!(!cli.path("b.db").exists(), "looking makes no file");
}

#[test]
fn a_file_that_cannot_be_read_hides_no_other_service() {
    let cli = Cli::new(&[("data/b.db", "SQLite format 3\0 and then no database at all")]).migrated(&["data/a.db"]);
    let (out, err) = cli.ends(2, "status");
    assert!(out.contains("\na ") && !out.contains("Nothing needs attention"), "{out}");
    assert!(err.starts_with("malote: b: ") && err.contains("not a database"), "{err}");
    let (out, _) = cli.ends(2, "dead list");
    assert_eq!(out, "no dead letters in the other services\n");
    let (_, err) = cli.ends(2, "dead redrive --all --reason x --yes");
    assert!(err.starts_with("malote: b: "), "an act is not done by halves: {err}");
}

#[test]
fn an_act_that_has_to_wait_for_a_lock_says_who_knows_whose() {
    let cli = Cli::new(&[]).migrated(&["a.db"]);
    let holder = rusqlite::Connection::open(cli.path("a.db")).expect("opened");
    holder.execute_batch("BEGIN IMMEDIATE").expect("locked");
    cli.ends(0, "status --store a.db");
    let act = "prune audit --older-than 9d --reason x --yes --store a.db";
    let impatient = cli.timeout(Duration::from_millis(500));
    impatient.complains(
        2,
        act,
        &["database is locked; `malote doctor --store a.db` shows which process holds the lock"],
    );
}

#[test]
fn looking_changes_no_file_of_somebody_else() {
    let cli = Cli::new(&[("data/text.db", "no database"), ("empty.db", "")]);
    fs::create_dir(cli.path("data/folder.db")).expect("made");
    cli.complains(2, "status", &["malote: no database is configured", "MALOTE_DATA"]);
    for store in ["missing.db", "empty.db", "data/text.db", "data/folder.db", "."] {
        cli.complains(2, &format!("dead list --store {store}"), &[store]);
    }
    assert!(!cli.path("missing.db").exists());
    assert_eq!(fs::read(cli.path("empty.db")).expect("read"), b"");
    assert_eq!(fs::read_dir(cli.folder()).expect("read").count(), 2, "no file beside");
}

#[test]
fn bad_input_is_explained_and_no_secret_is_told() {
    let (cli, closed) = (Cli::on_file(), ClosedPort::new());
    for (arguments, expected) in [
        ("dead redrive --all --yes", "--reason"),
        ("dead redrive --all --yes --reason '  '", "empty"),
        ("dead redrive --all --yes --reason x --actor ''", "empty"),
        ("dead redrive --reason x --yes", "--all"),
        ("dead discard --reason x --yes", "--all"),
        ("retry --reason x --yes", "--all"),
        ("replay --reason x --yes", "--all"),
        ("dead discard --all 7 --reason x --yes", "--all"),
        ("dead discard --all --key k --reason x --yes", "--all"),
        ("dead discard seven --reason x", "seven"),
        ("dead redrive 7 seven --reason x", "either IDs or one key"),
        ("dead redrive seven --key k --reason x", "either IDs or one key"),
        ("retry '' --reason x", "either IDs or one key"),
        ("dead redrive --all --rate 0 --reason x", "--rate"),
        ("dead show", "<ID>"),
        ("dead show 7", "no such dead letter"),
        ("dead list --class fatal", "fatal"),
        ("dead list --by 'the relay'", "relay NAME"),
        ("parked --by 'relay ledger'", "relays have no parked messages"),
        ("dead list --since someday", "2h"),
        ("dead list --limit 0", "--limit"),
        ("outbox --until 1M", "1M"),
        ("status --max-age 1h", "--check"),
        ("status --check --max-age soon", "soon"),
        ("prune everything --older-than 9d", "everything"),
        ("prune inbox", "--older-than"),
        ("prune inbox --older-than 1d --dry-run", "--force-recent"),
        ("prune tombstones --older-than 1d --dry-run", "--force-recent"),
        ("prune operations --older-than 1d --dry-run", "--force-recent"),
        ("replay --all --limit 0 --reason x", "--limit"),
        ("demo break a", "--class"),
        ("status postgres://u:canary@ADDRESS/d", "unexpected argument"),
        ("dead", "redrive"),
    ] {
        cli.rejects(&closed.fill(arguments), expected);
    }
    for (store, expected) in [
        ("mysql://u:canary@ADDRESS/d", "mysql"),
        ("postgres://u:canary@[/d", "postgres://user:password@host"),
        ("postgres://u:canary/{service}@ADDRESS/d", "--service"),
    ] {
        for command in ["status", "dead list --json", "doctor", "migrate"] {
            let all = cli.both(2, &closed.fill(&format!("{command} --store {store}")));
            assert!(all.contains(expected) && !all.contains("canary"), "{store} {command:?}: {all}");
        }
    }
    for line in [
        "status --store postgres://u:canary@ADDRESS/d",
        "doctor --store postgres://u:canary@ADDRESS/d?password=canary",
        "migrate --store postgres://u:canary@ADDRESS",
    ] {
        let all = cli.both(2, &closed.fill(line));
        let place = closed.fill("PostgreSQL at ADDRESS, database ");
        assert!(all.contains(&place) && all.contains("Connection refused") && !all.contains("canary"), "{line}: {all}");
    }
    for (settings, expected) in [
        ("[services.a]\nstore = 'postgres://u:canary@ADDRESS/d", "line 2, column "),
        ("[services.a]\nstore = 'postgres://u:canary@ADDRESS/d", "literal string"),
        ("flows = []\n\n[services.a\nstore = 'postgres://u:canary@ADDRESS/d'", "line 3, column "),
        ("[services.a]\nstore = postgres://u:canary@ADDRESS/d", "must be quoted"),
        ("[services.a]\nstore = 'x'\nstore = 'postgres://u:canary@ADDRESS/d'", "duplicate key"),
        ("[services]\na = 'postgres://u:canary@ADDRESS/d'", "services.a"),
        ("[services.a]\nstore = 'postgres://u:canary@[/d'", "postgres://user:password@host"),
        ("[services.a]\nstore = 'postgres://u:canary@ADDRESS/d", "malote.toml"),
        ("[services.a]\nstore = ['postgres://u:canary@ADDRESS/d']", "services.a.store"),
        ("[services.a]\nstores = 'postgres://u:canary@ADDRESS/d'", "`stores`"),
        ("[services.a]\nschema = 'canary'", "`store`"),
        ("[services.a]\nstore = 'postgres://u:canary@ADDRESS/${D'", "services.a.store"),
        ("[services.a]\nstore = 'redis://u:canary@ADDRESS/'", "redis"),
        ("services = 'canary'", "services"),
    ] {
        Cli::new(&[("malote.toml", &closed.fill(settings))]).rejects("status", expected);
    }
}

#[test]
fn help_wraps_and_shells_and_man_know_the_commands() {
    let cli = Cli::new(&[]);
    let help = cli.env("COLUMNS", "60").text("show --help");
    assert!(help.contains("--payload") && help.lines().all(|line| line.chars().count() <= 60), "{help}");
    assert!(cli.text("completions bash").contains("MALOTE_COMPLETE"));
    assert!(cli.env("MALOTE_COMPLETE", "fish").text("-- malote dead re").starts_with("redrive"));
    cli.ends(0, "man pages");
    assert!(cli.path("pages/malote-dead-redrive.1").is_file());
}

#[test]
fn help_says_how_commands_end() {
    let (cli, closed) = (Cli::new(&[]), ClosedPort::new());
    cli.prints(0, "--help", &["Exit codes", "  3  action refused"]);
    for command in ["status", "outbox", "parked", "dead", "retry", "relay", "scheduled", "audit", "replay", "erase"] {
        let help =
            cli.env("MALOTE_STORE", closed.fill("postgres://u:canary@ADDRESS")).text(&format!("{command} --help"));
        assert!(!help.contains("canary"), "{help}");
    }
    assert!(cli.text("--version").starts_with("malote "));
}

#[test]
fn numbers_that_several_services_have_need_the_service() {
    let cli = Cli::new(&[]).migrated(&["data/a.db", "data/b.db"]);
    cli.add_dead_letter("data/a.db", "order-1");
    cli.add_dead_letter("data/b.db", "order-2");
    let out = cli.text("dead list");
    assert!(out.contains("SERVICE  ID") && out.matches("order-").count() == 2, "{out}");
    let act = "--reason x --yes";
    for command in ["dead show 1", &format!("dead redrive 1 {act}")] {
        cli.complains(2, command, &["a and b both have", "--service"]);
    }
    cli.prints(0, "dead show 1 --service b", &["1 of b"]);
    assert_eq!(cli.text(&format!("dead discard 1 --service b {act}")), "1 dead letter discarded\n");
    // now one has it only
    assert_eq!(cli.text(&format!("dead discard 1 {act}")), "1 dead letter discarded\n");
    assert_eq!(cli.text(&format!("dead redrive --all {act}")), "no dead letters redriven\n");
}

#[test]
fn a_demonstration_is_broken_and_mended() {
    let cli = Cli::new(&[("data/mailbox/x", ""), ("other/x", "")]).migrated(&["data/ledger.db", "data/fraud.db"]);
    let fault = cli.path("data/faults/ledger");
    for class in ["transient", "final", "transient"] {
        cli.prints(0, &format!("demo break ledger --class {class}"), &[class, "malote demo repair ledger"]);
        assert_eq!(fs::read_to_string(&fault).expect("read").trim(), class);
    }
    assert_eq!(fs::read_dir(cli.path("data/faults")).expect("read").count(), 1);
    let mended = || cli.text("demo repair ledger");
    assert!(mended().contains("handles messages again"));
    assert!(!fault.exists());
    assert!(mended().contains("has no injected failure"));
    cli.complains(2, "demo break ../../x --class final", &["no such service", "available: fraud, ledger"]);
    cli.complains(2, "demo break ledger --class fatal", &["transient, final"]);
    for folder in ["other", "none"] {
        cli.env("MALOTE_DATA", folder).rejects("demo break ledger --class final", &format!("{folder}: no demo found"));
    }
    assert!(!cli.path("other/faults").exists());
}

#[test]
fn on_a_terminal_an_act_is_asked_for_first() {
    let cli = Cli::on_file();
    cli.add_dead_letter("a.db", "k");
    cli.sql("a.db", "UPDATE malote_dead SET key = NULL"); // a record need not have one
    let answered = |answer: &str, code| {
        let (mut terminal, mut child) = Terminal::run(cli.command("dead discard --all --reason x"));
        terminal.type_in(answer);
        let out = terminal.read_to_end();
        assert_eq!(exit_code(&mut child), Some(code), "{out}");
        out
    };
    let out = answered("n\n", 3);
    assert!(out.contains("1 dead letter would be discarded") && out.contains("[y/N]"), "{out}");
    assert!(out.contains("nothing was changed"), "{out}");
    let out = answered("y\n", 0);
    assert!(out.contains("1 dead letter discarded"), "{out}");
    let out = answered("", 0);
    assert!(out.contains("no dead letters discarded") && !out.contains("[y/N]"), "{out}");
}

#[test]
fn what_could_not_be_asked_is_not_said_to_be_empty() {
    let cli = Cli::new(&[("text.db", "no database")]);
    for look in ["relay", "parked", "dead list", "outbox", "audit"] {
        cli.rejects(&format!("{look} --store text.db"), "text");
    }
}

/// Whichever act it is: an act on one saga looks for its saga first.
#[test]
fn without_a_terminal_an_act_that_nobody_confirmed_ends_in_one_way() {
    let cli = Cli::on_file();
    let saga = "INSERT INTO malote_saga (id, definition, version, status, heading, on_request, state, legs, entries, revision, steps, started_at, changed_at) \
                VALUES ('5a110000-0000-7000-8000-000000000001', 'purchase', 1, 'running', 'do', 0, '{}', '[]', 0, 1, '[]', 0, 0)";
    cli.sql("a.db", saga);
    for act in [
        "dead redrive --all",
        "dead discard --all",
        "retry --all",
        "replay --all",
        "erase k",
        "prune audit --older-than 9d",
        "saga retry 5a11",
        "saga skip 5a11 --step x",
        "saga compensate 5a11",
        "saga abandon 5a11",
    ] {
        let (out, err) = cli.ends(3, &format!("{act} --reason x"));
        assert!(
            out.is_empty() && err.contains("add --yes") && err.contains("nothing was changed"),
            "{act:?}: {out}{err}"
        );
    }
}
