//! The settings: precedence, errors in the file, and strict mode.

use crate::common::*;

/// Without a transport, both commands end after they have checked their settings, and connect to nothing.
const RELAY: &str = "relay run --http none";
const SIDECAR: &str = "sidecar --http none --service";
const ACCEPTED: &str = "no transport is set";

/// A project whose `malote.toml` has the service `ledger`, between these lines.
fn project(port: &ClosedPort, top: &str, service: &str) -> Cli {
    let text = format!("{top}\n[services.ledger]\nstore = 'postgres://u:canary@ADDRESS/ledger'\n{service}");
    Cli::new(&[("malote.toml", &port.fill(&text))])
}

#[track_caller]
fn warns_or_refuses(cli: &Cli, command: &str, fix: &str) {
    let warned = cli.rejects(command, fix);
    assert!(warned.matches("malote: warning: ").count() == 1 && warned.contains(ACCEPTED), "{warned}");
    let refused = cli.rejects(&format!("{command} --strict-mode"), fix);
    assert!(refused.contains("refused in strict mode") && !refused.contains(ACCEPTED), "{refused}");
}

#[test]
fn an_error_in_the_file_names_its_place_and_fix() {
    let port = ClosedPort::new();
    for (service, fix) in [
        ("sidecar.attempts = '1000'", "line 4, column 20: services.ledger.sidecar.attempts: expected a whole number"),
        ("sidecar.hold = 'true'", "true or false, without quotes"),
        ("sidecar.timeout = 30", "with its unit"),
        ("sidecar.timeout = '30'", "a unit is missing"),
        ("sidecar.buffer_mib = 0", "from 1 to 65535"),
        ("sidecar.at-least-once = true", "did you mean `at_least_once`?"),
        ("sidecar.type = ['a']", "did you mean `types`?"),
        ("relay.layout = 'canary'", "published-at, debezium"),
        ("schema =\u{a0}'canary'", "non-breaking"),
        ("schema = “canary”", "typographic quotes"),
        ("schema = \"C:\\canary\"", "single quotes"),
        ("```", "Markdown fence"),
        ("sidecar.limits.paid.v1.rate = '1/s'", "a key with dots needs quotes"),
        ("relay.routes.paid.v1 = 't'", "a key with dots needs quotes"),
        ("strict_mode = true", "at the top of the file"),
        ("transport = 'canary'", "under [relay]"),
        ("to = 'canary'", "under [services.NAME.sidecar]"),
        ("sidecar.rate = '1/s'", "under [services.NAME.sidecar.limits.\"TYPE\"]"),
        ("[[relay]]\ntransport = 'canary'", "single brackets"),
        ("[waivers]\nreason = 'canary'", "double brackets"),
    ] {
        project(&port, "", service).rejects(RELAY, fix);
    }
}

#[test]
fn a_setting_without_effect_is_a_warning_and_an_error_in_strict_mode() {
    let (port, sidecar) = (ClosedPort::new(), &*format!("{SIDECAR} ledger"));
    let store = port.fill("--store postgres://u:canary@ADDRESS/books");
    for (top, service, command, fix) in [
        ("strict = true", "", RELAY, "did you mean `strict_mode`?"),
        ("services.a = { store = 'a.db', schema = 'x' }", "", RELAY, "`schema`: it has no effect on SQLite"),
        ("services.a.store = '$DATABASE_URL'", "", RELAY, "write ${NAME}"),
        ("", "schema = '${SCHEMA}'", RELAY, "services.ledger.schema: ${NAME} is expanded only in"),
        (
            "",
            "relay.topic = 't'",
            &format!("{RELAY} --delete"),
            "`delete`, `topic`: they have no effect unless `table`",
        ),
        ("", "relay.keep = '7d'", &format!("{RELAY} --table t"), "`keep`: it has no effect with `table`"),
        (
            "services.other.store = 'other.db'",
            "relay.table = 't'",
            &format!("{RELAY} {store}"),
            "[services.ledger.relay] in malote.toml does not apply",
        ),
        ("", "relay.keep = '7d'", sidecar, "set `keep` under [services.ledger.sidecar]"),
        ("", "", &format!("{sidecar} {store}?conections=5&log_schema=a"), "URL parameters: conections"),
        ("", "", &format!("{RELAY} {store}?pasword=canary"), "URL parameters: pasword"),
        ("", "sidecar.hold = true", sidecar, "unless `to`"),
        ("", "schema = 'books'", &format!("{sidecar} {store}"), "add --schema"),
        ("", "", &format!("{SIDECAR} legder {store}"), "did you mean \"ledger\"?"),
        ("", "", &format!("{SIDECAR} Ledger {store}"), "did you mean \"ledger\"?"),
    ] {
        warns_or_refuses(&project(&port, top, service), command, fix);
    }
    warns_or_refuses(&Cli::new(&[("malote.toml.txt", "")]), &format!("{RELAY} {store}"), "rename it");
    let cli = project(&port, "relay.transport = 'embedded:log.db'", "");
    cli.rejects(
        &port.fill(&format!("{RELAY} --strict-mode --transport postgres://ADDRESS/d?log_shema=a")),
        "log_shema",
    );
    cli.write("below/x", "");
    cli.cd("below").rejects("log --strict-mode", "use an absolute path");
}

#[test]
fn a_misspelt_variable_is_a_warning_and_an_error_in_strict_mode() {
    let port = ClosedPort::new();
    for (name, fix) in [
        ("MALOTE_TRANSPROT", "did you mean MALOTE_TRANSPORT?"),
        ("malote_to", "did you mean MALOTE_TO?"),
        ("MALOTE_WEBHOOK_SECRET", "did you mean MALOTE_WEBHOOK_SECRETS?"),
        ("MALOTE_STORE_URL", "did you mean MALOTE_STORE?"),
        ("MALOTE_DATABASE_URL", "did you mean MALOTE_STORE?"),
        ("MALOTE_STRICT", "did you mean MALOTE_STRICT_MODE?"),
        ("MALOTE_TYPES", "use the option --type"),
        ("MALOTE_SCHEMA", "use the option --schema"),
    ] {
        warns_or_refuses(&project(&port, "", "").env(name, "canary"), &format!("{SIDECAR} ledger"), fix);
    }
}

#[test]
fn strict_mode_accepts_a_sound_setup() {
    let port = ClosedPort::new();
    // Kubernetes' links to the services malote, malote-http and malote-log; the examples' and tests' variables
    let foreign = "MALOTE_PORT MALOTE_SERVICE_HOST MALOTE_SERVICE_PORT_HTTP MALOTE_PORT_9464_TCP MALOTE_HTTP_PORT \
                   MALOTE_LOG_PORT MALOTE_CONSOLE_PORT MALOTE_VERSION MALOTE_WEBHOOK MALOTE_SMTP MALOTE_BATCHES \
                   MALOTE_MAIL_TO MALOTE_TEST_TRANSPORT MALOTE_PROVIDER_HTTP REMOTE_STORE";
    let cli = project(&port, "strict_mode = true\nservices.a.store = '${MALOTE_DATABASE_URL}'", "relay.topic = 't'");
    let cli = foreign.split(' ').fold(cli, |cli, name| cli.env(name, "x"));
    cli.env("MALOTE_DATABASE_URL", "a.db").rejects(&format!("{RELAY} --service ledger --table t"), ACCEPTED);
    // a sidecar does not need the variables of other services
    cli.env("MALOTE_SERVICE", "ledger").rejects(&format!("{SIDECAR} ledger"), ACCEPTED);
    cli.rejects(&port.fill(&format!("{SIDECAR} ledger2 --store postgres://ADDRESS/d")), ACCEPTED);
}

#[test]
fn an_option_overrides_a_variable_which_overrides_the_file() {
    let (cli, choices) = (Cli::new(&[]).env("MALOTE_STOER", "x"), [None, Some(false), Some(true)]);
    for n in 0..27 {
        let [option, variable, file] = [n / 9, n / 3 % 3, n % 3].map(|at| choices[at]);
        let text = |prefix: &str, value: Option<bool>| value.map(|on| format!("{prefix}{on}")).unwrap_or_default();
        cli.write("malote.toml", text("strict_mode = ", file));
        let (cli, argument) = (cli.env("MALOTE_STRICT_MODE", text("", variable)), text("--strict-mode=", option));
        let code = if option.or(variable).or(file) == Some(true) { 2 } else { 0 };
        for command in [format!("{argument} migrate --sql"), format!("migrate --sql {argument}")] {
            cli.complains(code, &command, &["did you mean MALOTE_STORE?"]);
        }
    }
}

#[test]
fn the_variables_of_an_overridden_setting_need_not_be_set() {
    let port = ClosedPort::new();
    let (cli, command) = (project(&port, "", "sidecar.to = '${UNSET}'"), format!("{SIDECAR} ledger --type a"));
    cli.rejects(&command, "UNSET is not set");
    cli.env("MALOTE_TO", port.fill("http://ADDRESS/")).rejects(&command, ACCEPTED);
}

#[test]
fn what_earlier_releases_accepted_still_works() {
    let relay = "relay = { table = 't', layout = 'debezium', batch = 0, pending_values = 0, published_value = true }";
    project(&ClosedPort::new(), "waivers = [['p', 'e', '', '', false, 'r']]", relay).rejects(RELAY, ACCEPTED);
    // a command that does not need the file
    Cli::new(&[("malote.toml", "[")]).ends(0, "migrate --store a.db");
}

#[test]
fn help_groups_the_subcommands_at_any_width() {
    for width in [40, 80, 120] {
        let help = Cli::new(&[]).env("COLUMNS", width.to_string()).text("--help");
        let parts = ["\nEveryday commands:\n  init", "\n  sidecar", "\n  Inspect      outbox, parked", "--strict-mode"];
        assert!(parts.iter().all(|part| help.contains(part)) && !help.contains('\x1b'), "{help}");
        assert!(help.lines().all(|line| line.chars().count() <= width), "{help}");
    }
}
