//! Commands, stores and settings as people type them.

use crate::common::*;
use malote::{Clock as _, SystemClock};
use std::fs;

#[test]
fn a_path_is_the_file_that_was_typed() {
    let cli = Cli::new(&[("100%41 #1/x", ""), ("100A #1/x", ""), ("home/x", "")]);
    let whole = format!("{}/100%41 #1/ledger.db", cli.folder().display());
    for (store, name) in [
        (whole.as_str(), "ledger"),
        ("100%41 #1/a?b=c.db", "a?b=c"),
        ("'my ledger.db'\r", "my ledger"),
        ("~/mine.db", "mine"),
        ("sqlite:url%20x.db?mode=rwc", "url x"),
        ("SQLite:./upper.db", "upper"),
    ] {
        let cli = cli.env("MALOTE_STORE", store).env("HOME", cli.path("home"));
        let out = cli.text("migrate");
        assert!(out.starts_with(&format!("{name}: malote's tables are up to date")), "{store}: {out}");
        assert_eq!(cli.json("status")[0]["service"], name);
    }
    // what is there as it was typed is meant, with `sqlite:` or without
    cli.ends(0, &format!("status --store 'sqlite:{whole}'"));
    for file in ["100%41 #1/ledger.db", "100%41 #1/a?b=c.db", "my ledger.db", "home/mine.db", "url x.db", "upper.db"] {
        assert!(cli.path(file).is_file(), "{file}");
    }
    assert_eq!(fs::read_dir(cli.path("100A #1")).expect("there").count(), 1, "nothing was made beside it");
}

#[test]
fn what_may_hold_a_password_makes_no_file_and_is_not_shown() {
    let (cli, closed) = (Cli::new(&[]), ClosedPort::new());
    for store in [
        "host=127.0.0.1 port=PORT user=app password=can99ary dbname=ledger",
        "host = 127.0.0.1 port = PORT user = app password = 'can9 9ary' dbname = ledger",
        "Host=127.0.0.1;Port=PORT;Username=app;Password=can99ary;Database=ledger",
        "jdbc:postgresql://ADDRESS/ledger?user=app&password=can99ary",
        "postgres://app:can9/9ary@ADDRESS/ledger",
        "postgres://app:can9 9ary@ADDRESS/ledger",
        "app:can99ary@ADDRESS/ledger",
        "MALOTE_STORE=postgres://app:can99ary@ADDRESS/ledger",
        "\"driver=pg;password=can99ary\"",
    ] {
        for command in ["status", "migrate", "doctor --json", "dead list --service x"] {
            // as an argument that nobody knows, too
            for option in ["--store", ""] {
                let shown = cli.both(2, &format!("{command} {option} {}", quoted(&closed.fill(store))));
                assert!(!["can9", "9ary"].iter().any(|part| shown.contains(part)), "{store}: {shown}");
            }
        }
    }
    assert_eq!(fs::read_dir(cli.folder()).expect("readable").count(), 0);
}

#[test]
fn a_store_that_cannot_be_used_says_why_and_what_to_do() {
    let cli = Cli::new(&[("data/readme", ""), ("text.db", "no database, whatever its name says"), ("empty.db", "")]);
    cli.ends(0, "migrate --store data/ledger.db");
    let closed = ClosedPort::new();
    for (store, expected) in [
        ("gone.db", "no such file"),
        ("gone.db", "`malote migrate --store gone.db` creates it"),
        ("data", "it is a directory"),
        (".", "it is a directory"),
        ("data", "data/ledger.db"),
        ("text.db", "not a database"),
        ("empty.db", "run `malote migrate --store empty.db`"),
        ("postgres://app@ADDRESS/ledger", "Connection refused"),
        ("postgres://app@::1/ledger", "[::1]"),
        ("postgres://app@ADDRESS,ADDRESS/ledger?target_session_attrs=read-write", "Connection refused"),
        ("redis://ADDRESS", "\"redis\" is none of these"),
    ] {
        let err = cli.rejects(&format!("status --store {}", closed.fill(store)), expected);
        assert_eq!(err.lines().count(), 1, "{store}: {err}");
    }
}

#[test]
fn settings_are_read_however_they_were_saved() {
    let text = "# für alle\n[services.ledger]\nstore = \"data/${NAME}.db\"\n";
    let wide = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>();
    let cli = Cli::new(&[]).migrated(&["data/a b%41.db"]);
    for bytes in [
        text.as_bytes().to_vec(),
        text.replace('\n', "\r\n").into_bytes(),
        text.replace('\n', "\r").into_bytes(),
        format!("\u{feff}{text}").into_bytes(),
        [&[0xff, 0xfe], &wide(text)[..]].concat(),
    ] {
        cli.write("malote.toml", bytes);
        cli.env("NAME", "a b%41").prints(0, "status", &["\nledger "]);
    }
    cli.write("malote.toml", b"# f\xfcr alle");
    cli.complains(2, "status", &["malote.toml: not valid UTF-8"]);
}

#[test]
fn a_slip_is_led_to_the_right_word_and_never_to_one_that_destroys() {
    let cli = Cli::new(&[]);
    for (typed, proposed) in [
        ("staus", Some("status")),
        ("dead lst", Some("list")),
        ("dead redrvie 1", Some("redrive")),
        ("status --jsn", Some("--json")),
        ("dead discrad 1", None),
        ("dead list --al", None),
        ("dead redrive --al", None),
        ("dead redrive 1 --although-new", None),
        ("dead redrive 1 --force-stal", None),
        ("retry --yse", None),
        ("prun", None),
        ("prune indox --older-than 9d", None),
        ("eraze k", None),
        ("saga abandom 7b3e", None),
        ("saga skpi 7b3e", None),
        ("saga compansate 7b3e", None),
    ] {
        let (_, err) = cli.ends(2, typed);
        let tip = err.lines().find(|line| line.contains("similar")).unwrap_or_default();
        let destroys = [
            "--yes",
            "--all",
            "--force",
            "--although",
            "discard",
            "erase",
            "prune",
            "skip",
            "compensate",
            "abandon",
            "inbox",
        ];
        assert!(!destroys.iter().any(|word| tip.contains(word)), "{typed:?}: {err}");
        assert!(proposed.is_none_or(|word| tip.contains(word)), "{typed:?}: {err}");
    }
    for (settings, meant) in [
        ("[service.a]\nstore = 'a.db'", "unknown setting `service`; did you mean `services`?"),
        ("flow = ['a.json']", "did you mean `flows`?"),
        ("[services.a]\nStore = 'a.db'", "did you mean `store`?"),
        ("[services.a]\nstore = 'a.db'\nshema = 'x'", "did you mean `schema`?"),
        (
            "[services.a]\nstore = 'a.db'\npassword = 'canary'",
            "unknown setting `password`; expected one of: store, schema, connections, relay",
        ),
    ] {
        Cli::new(&[("malote.toml", settings)]).rejects("status", meant);
    }
}

#[test]
fn a_day_is_a_whole_day_and_its_time_zone_is_told() {
    // 14 hours ahead of UTC, where the letter is of the next day
    let cli = Cli::on_file().env("TZ", "UTC-14");
    cli.add_dead_letter("a.db", "k");
    let list = |times: &str| {
        let (out, err) = cli.ends(0, &format!("dead list --json {times}"));
        (rows(&serde_json::from_str(&out).expect("JSON")), err)
    };
    assert_eq!(list("--since '1h 30m' --until now"), (1, String::new()), "an age is the same everywhere");
    let day = "2026-11-30";
    cli.sql("a.db", &format!("UPDATE malote_dead SET last_at = unixepoch('{day} 23:59:59') * 1000"));
    let (found, err) = list(&format!("--since {day} --until {day}"));
    assert!(found == 1 && err.contains(&format!("from {day}T00:00:00Z, before ")) && err.contains("(UTC)"), "{err}");
    assert_eq!(list(&format!("--until '{day} 00:00'")).0, 0);
    cli.rejects("dead list --since 1h --until 2h", "the time range is empty");
}

#[test]
fn an_act_that_finds_nothing_of_what_was_named_ends_with_3() {
    let cli = Cli::new(&[]).migrated(&["a.db"]);
    let end = |act: &str, code| cli.both(code, &format!("{act} --reason x --yes --store a.db"));
    for (act, look) in [
        ("dead redrive --key k", "malote dead list --store a.db"),
        ("dead discard --since 1h", "malote dead list --store a.db"),
        ("dead discard 7", "no such dead letter"),
        ("retry --key k", "malote parked --store a.db"),
        ("replay --type x.v1", "malote outbox --store a.db"),
        ("erase k", "malote dead list --store a.db"),
        ("saga retry 7b3e", "malote saga list --store a.db"),
        ("saga abandon 7b3e", "malote saga list --store a.db"),
    ] {
        let output = end(act, 3);
        assert!(output.contains(look), "{act:?}: {output}");
        assert!(end(&format!("{act} --dry-run"), 3).contains(look), "{act:?}");
    }
    // all of nothing is done, and so is a clean-up of what is clean
    for act in
        ["dead redrive --all", "dead discard --all", "retry --all", "replay --all", "prune audit --older-than 9d"]
    {
        end(act, 0);
    }
}

#[test]
fn a_key_may_be_shortened_to_what_only_one_has() {
    let cli = Cli::on_file();
    let id = "5a110000-0000-7000-8000-000000000001";
    for key in ["customer-17", "customer-2", "customer-21", id] {
        cli.add_dead_letter("a.db", key);
    }
    for (typed, found) in [("customer-1", "customer-17"), ("customer-2", "customer-2 "), ("5a11", id), ("5a110…", id)]
    {
        assert!(cli.both(0, &format!("dead list --key {typed}")).contains(found), "{typed}");
    }
    assert!(cli.both(2, "dead list --key cust").contains("customer-17, customer-2, customer-21"));
    assert!(cli.both(0, "dead list --key nobody").contains("no dead letters"));
    // a key that is gone is not the beginning of somebody else's
    let act = "--reason x --yes";
    let output = cli.both(3, &format!("erase customer-1 {act}"));
    assert!(output.contains("is a prefix of customer-17; --yes requires the full value"), "{output}");
    assert!(cli.both(3, "erase customer-1 --dry-run").contains("customer-17; erase requires the full value"));
    cli.ends(3, &format!("dead discard --key 5a11 {act}"));
    let output = cli.both(0, "dead discard --key 5a11 --dry-run");
    assert!(output.contains(&format!("5a11 matches {id}")), "{output}");
    assert_eq!(cli.both(0, "dead list").matches("customer").count(), 3);
}

/// The keys in the table that `outbox` prints, which has two lines for each row.
fn keys(table: &str) -> Vec<&str> {
    table.lines().skip(1).step_by(2).filter_map(|row| row.split_whitespace().next()).collect()
}

#[test]
fn the_outbox_is_told_from_its_newest_row_and_to_programs_from_the_oldest() {
    let cli = Cli::on_file();
    let write =
        "INSERT INTO malote_outbox (type, key, payload) VALUES ('x.v1', 'a', ''), ('x.v1', 'b', ''), ('x.v1', 'c', '')";
    cli.sql("a.db", write);
    let [people, pending, programs] = ["", "--pending", "--json"].map(|option| {
        let (out, err) = cli.ends(0, &format!("outbox --limit 2 {option}"));
        assert!(err.contains("more than 2 rows; use --limit N for more"), "{err}");
        out
    });
    assert_eq!([keys(&people), keys(&pending)], [["c", "b"], ["a", "b"]]);
    assert_eq!(column(&serde_json::from_str(&programs).expect("JSON"), "key"), ["a", "b"]);
}

#[test]
fn a_row_that_was_refused_comes_after_those_that_wait() {
    let cli = Cli::on_file();
    let write = "INSERT INTO malote_outbox (type, key, payload, refused)
                 VALUES ('x.v1', 'a', '', 0), ('x.v1', 'b', '', 1), ('x.v1', 'c', '', 0)";
    cli.sql("a.db", write);
    let out = cli.text("outbox");
    assert!(keys(&out) == ["c", "a", "b"] && out.contains("rejected and dead-lettered"), "{out}");
}

/// The broker is the first thing to look at only where a process publishes.
#[test]
fn what_waits_without_a_process_is_no_matter_of_the_broker() {
    let cli = Cli::on_file();
    cli.sql("a.db", &sqlite_clock_at(SystemClock.now().timestamp_millis()));
    let write = "INSERT INTO malote_outbox (type, key, payload, created_at)
                 VALUES ('x.v1', 'a', '', (SELECT now - 300000 FROM malote_clock))";
    let lead = "INSERT INTO malote_relay (name, incarnation, epoch, expires_at)
                VALUES ('a', '00000000-0000-7000-8000-000000000001', 1, (SELECT now + 60000 FROM malote_clock))";
    for (statement, asks) in [(write, false), (lead, true)] {
        cli.sql("a.db", statement);
        let out = cli.text("status");
        assert!(out.contains("1 unpublished event, the oldest for 5m"), "{out}");
        let notes = ["no process publishes", "Check the transport"].map(|note| out.contains(note));
        assert_eq!(notes, [!asks, asks], "{out}");
        let out = cli.text("show a");
        assert_eq!(out.contains("not published it: no process publishes its events"), !asks, "{out}");
    }
}

/// Of many one knows how many there are, and what they are like.
#[test]
fn few_of_many_refusals_are_shown() {
    let cli = Cli::on_file();
    let numbers = (1..=30).map(|n| n.to_string()).collect::<Vec<_>>().join(",");
    let discard = format!("dead discard {numbers} --reason 'never there' --yes");
    let (out, _) = cli.ends(3, &discard);
    assert!(out.lines().count() < 15 && out.contains("30 refused in total"), "{out}");
    assert_eq!(rows(&cli.json_of(3, &discard)["refused"]), 30);
}

#[test]
fn commands_that_are_told_can_be_pasted() {
    let store = "my data/it's.db";
    let cli = Cli::new(&[]).migrated(&[store]);
    cli.add_dead_letter(store, "k");
    let mut lines = Vec::new();
    for command in ["status", "dead list", "dead show 1"] {
        let out = cli.text(&format!("{command} --store {}", quoted(store)));
        lines.extend(out.lines().filter_map(|line| line.trim().strip_prefix("malote ")).map(str::to_owned));
        lines.extend(out.split('`').filter_map(|piece| piece.strip_prefix("malote ")).map(str::to_owned));
    }
    assert!(lines.len() >= 4, "{lines:?}");
    for line in lines {
        let line = format!("malote {}", line.replace(" ID", " 1").replace("TEXT", "'as it says' --dry-run"));
        let output = cli.shell(&line);
        // it may be refused, but it is understood
        assert_ne!(output.status.code(), Some(2), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    }
}

#[test]
fn commands_that_are_told_name_the_schema() {
    let Some(url) = malote_testkit::servers::fresh_database("schemas") else { return };
    let cli = Cli::new(&[]);
    for (command, code) in [("status", 2), ("retry --key k --reason x --yes", 3)] {
        let output = cli.both(code, &format!("{command} --store {url} --schema books"));
        let next = output.split('`').find_map(|piece| piece.strip_prefix("malote ")).expect("advice");
        assert!(next.ends_with(" --schema books"), "{command:?}: {next}");
        ended(&cli.shell(&format!("malote {next}")), 0);
    }
}

/// The server asks for passwords, as those of tests usually do not.
#[test]
fn a_variable_holds_the_password_as_it_is() {
    let Some(server) = malote_testkit::servers::Postgres::start_or_skip() else { return };
    let sql = |sql: &str| server.psql("postgres", sql).expect("done");
    let rules = sql("SHOW hba_file");
    let rules = rules.trim();
    // not SCRAM, whose key derivation is slow in a debug build
    sql(&format!("COPY (VALUES ('host all postgres all trust'), ('host all all all password')) TO '{rules}'"));
    let loaded = || sql("SELECT pg_conf_load_time()");
    let before = loaded();
    sql("SELECT pg_reload_conf()");
    malote_testkit::wait::blocking::wait_until("the rules are loaded", loaded, |at| *at != before);
    sql("CREATE ROLE app LOGIN SUPERUSER");
    let cli = Cli::new(&[]);
    let place = format!("127.0.0.1:{}", server.port());
    // the last was written for a URL, as was needed once
    for (password, variable) in
        [("plain", "plain"), ("c/a#n?a@r:y %41", "c/a#n?a@r:y %41"), ("a%2Fb", "a%2Fb"), ("a/b", "a%2Fb")]
    {
        sql(&format!("ALTER ROLE app PASSWORD '{password}'"));
        for store in [
            format!("postgres://app:${{PASSWORD}}@{place}/postgres"),
            format!("host=127.0.0.1 port={} user=app password=${{PASSWORD}} dbname=postgres", server.port()),
        ] {
            if store.starts_with("host") && password != variable {
                continue; // words were never written for a URL
            }
            cli.write("malote.toml", format!("[services.ledger]\nstore = '{store}'"));
            assert!(cli.env("PASSWORD", variable).text("migrate").starts_with("ledger: "), "{password}");
            cli.env("PASSWORD", variable).ends(0, "status");
            let (_, err) = cli.env("PASSWORD", "can/ary").ends(2, "status");
            assert!(err.contains("password authentication failed") && !err.contains("ary"), "{err}");
        }
    }
}

#[test]
fn an_act_is_done_to_nothing_that_was_not_named() {
    let cli = Cli::on_file();
    ["a", "b"].iter().for_each(|key| cli.add_dead_letter("a.db", key));
    let acted = cli.json_of(3, "dead redrive 1 --wait 2 --dry-run");
    assert_eq!(rows(&acted["refused"]), 1, "2 is a time, and no letter: {acted:#}");
    // several causes may begin with one digit
    cli.rejects("dead discard --cause 7 --dry-run", "8 hexadecimal digits");
}

#[test]
fn former_option_names_work_and_are_hidden() {
    let cli = Cli::on_file();
    for (command, rest, former, current) in [
        ("outbox", "1", "--most", "--limit"),
        ("verify", "1 --wait 0 --json", "--most", "--limit"),
        ("replay", "1 --all --dry-run", "--most", "--limit"),
        ("replay", "--all --dry-run", "--although-forgotten", "--force-expired"),
        ("replay", "other --all --dry-run", "--topic-to", "--to-topic"),
        ("dead redrive", "--all --dry-run", "--although-newer", "--force-stale"),
        ("prune", "inbox --older-than 1d --dry-run", "--although-short", "--force-recent"),
        ("prune", "--older-than 1d --dry-run", "answers", "responses"),
        ("saga skip", "{} 7b3e --step a --dry-run", "--answer", "--reply"),
        ("audit", "erase", "--act", "--action"),
        ("demo", "ledger", "mend", "repair"),
    ] {
        let [before, now] = [former, current].map(|name| cli.output(&format!("{command} {name} {rest}")));
        assert_eq!((before.status, before.stderr), (now.status, now.stderr), "{command} {former}");
        let help = cli.text(&format!("{command} --help"));
        let shows = |name| help.split([' ', '\n', ':']).any(|word| word == name);
        assert!(shows(current) && !shows(former), "{help}");
    }
}
