//! The program's command line: its map, its settings, its errors.

use crate::support::{
    Storage,
    client::{Client, body},
    eventually,
    program::{Program, command},
    timeout, until,
};
use malote::topology::Topology;
use malote_testkit::servers::Port;
use std::{
    fs,
    net::TcpListener,
    path::Path,
    process::{Output, Stdio},
};
use tokio::io::{AsyncBufReadExt, BufReader};

async fn run(arguments: &[&str], settings: &[(&str, &str)]) -> Output {
    tokio::time::timeout(timeout(), command(arguments, settings).output()).await.expect("it ends").expect("starts")
}

async fn stdout(arguments: &[&str]) -> String {
    String::from_utf8(run(arguments, &[]).await.stdout).expect("text")
}

/// Starts all services with settings that cannot be used; what is printed before the exit with code 2.
async fn startup_error(storage: &Storage, settings: &[(&str, &str)]) -> String {
    let output = run(&["all"], &storage.env(settings)).await;
    assert!(output.status.code() == Some(2) && output.stdout.is_empty(), "{settings:?}: {output:?}");
    String::from_utf8(output.stderr).expect("text")
}

/// A port that is in use while the listener lives.
fn taken_port() -> (TcpListener, String) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    (listener, address)
}

#[tokio::test]
async fn the_map_is_that_of_the_handlers_and_the_kept_one_is_fresh() {
    let json = stdout(&["map", "--format", "json"]).await;
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("flow.json");
    let kept = fs::read_to_string(kept).expect("readable");
    assert_eq!(kept, json, "write it anew: cargo run -p payments -- map --format json > examples/payments/flow.json");
    let flow: Topology = serde_json::from_str(&json).expect("a flow");
    assert_eq!(flow.check(), []);
    assert_eq!(stdout(&["map"]).await, flow.text());
    assert_eq!(stdout(&["map", "--format", "mermaid"]).await, flow.mermaid());
    assert_eq!(stdout(&["map", "--format", "dot"]).await, flow.dot());
}

#[tokio::test]
async fn a_bad_setting_is_named_and_no_secret_is_printed() {
    let storage = Storage::sqlite();
    let (_listener, taken) = taken_port();
    let in_use = startup_error(&storage, &[("MALOTE_HTTP", &taken)]).await;
    assert!(["MALOTE_HTTP", &taken, "run already"].iter().all(|text| in_use.contains(text)), "{in_use}");
    for (name, value, expected) in [
        ("MALOTE_HTTP", "8080", "an address such as 127.0.0.1:8080"),
        ("MALOTE_HTTP", "192.0.2.1:1", "cannot listen"),
        ("MALOTE_STORE", "mysql://u:canary@h/{service}", "postgres://"),
        ("MALOTE_STORE", "postgres://u:canary@[/{service}", "postgres://user:password@host"),
        ("MALOTE_STORE", "all.db", "must contain {service}"),
        ("MALOTE_TRANSPORT", "amqp://u:canary@h", "kafka://"),
        ("MALOTE_TRANSPORT", "embedded:", "embedded:PATH"),
        ("MALOTE_TRANSPORT", "kafka://h:9092?sasl.passwort=canary", "sasl.passwort"),
        ("MALOTE_TRANSPORT", "kafka://h:9092?acks=1", "acks"),
        ("MALOTE_REDIS", "http://u:canary@h", "redis://"),
        ("MALOTE_LEASE_MS", "soon", "milliseconds"),
        ("MALOTE_LEASE_MS", "499", "499 is not in 500..=3600000"),
        ("MALOTE_HTTP", "http://127.0.0.1:0", "without http://"),
        ("MALOTE_FRAUD_APPROVE_PERCENT", "170", "170 is not in 0..=100"),
        ("MALOTE_WEBHOOK", "ftp://canary", "http://"),
        ("MALOTE_DATA", "/proc/nothing", "cannot be made"),
        // nobody may make a file there, not even root
        ("MALOTE_DATA", "/proc", "log.db cannot be used: can this user write to it"),
        ("MALOTE_STORE", "/proc/{service}.db", "payment.db cannot be used: can this user write to it"),
        ("MALOTE_STORE", "sqlite:///proc/{service}.db", "/proc/payment.db cannot be used"),
        ("MALOTE_STORE", "/no-such-folder/{service}.db", "its folder is not there"),
        ("MALOTE_TRANSPORT", "embedded:/proc", "it is a folder"),
    ] {
        let err = startup_error(&storage, &[(name, value)]).await;
        assert!(err.contains(name) && err.contains(expected), "{name}={value}: {err}");
        assert!(!err.contains("canary"), "{err}");
    }
}

#[tokio::test]
async fn a_database_that_is_a_folder_is_told_with_the_setting_that_chose_it() {
    let storage = Storage::sqlite();
    fs::create_dir(storage.path("ledger.db")).expect("a folder");
    let err = startup_error(&storage, &[]).await;
    assert!(err.contains("MALOTE_DATA: ") && err.contains("ledger.db cannot be used: it is a folder"), "{err}");
}

/// Before its database is there it lives and says what it waits for.
#[tokio::test]
async fn a_service_without_its_database_lives_and_says_what_it_waits_for() {
    let storage = Storage::sqlite();
    let (database, http) = (Port::claim().expect("a port"), Port::claim().expect("a port"));
    let store = format!("postgres://postgres@127.0.0.1:{}/payment", database.number());
    let address = format!("127.0.0.1:{}", http.number());
    let settings = storage.env(&[("MALOTE_STORE", &store), ("MALOTE_HTTP", &address)]);
    let mut payment = command(&["payment"], &settings).spawn().expect("starts");
    let client = Client::new(&format!("http://{address}"));
    let health = until("it answers", || async { client.get("/health").await.ok() }).await;
    assert_eq!(health.status, 200, "{health:?}");
    let waiting =
        || async { client.get("/ready").await.ok().filter(|a| !a.json()["parts"]["payment database"].is_null()) };
    let ready = until("it has come to its database", waiting).await;
    assert_eq!((ready.status, &*ready.content_type), (503, "application/problem+json"), "{ready:?}");
    assert_eq!(ready.json()["parts"]["payment database"], "starting");
    let pay = client.pay("k", body(1500, "alice", "bob")).await.expect("an answer");
    assert_eq!(pay.status, 503, "{pay:?}");
    assert_eq!(payment.try_wait().expect("can be waited for"), None, "it goes on waiting");
    payment.kill().await.expect("dies");
}

/// Wrong settings for logs and traces are reported at the start, and are not fatal.
#[tokio::test]
async fn telemetry_that_is_set_wrongly_is_told() {
    let storage = Storage::sqlite();
    // so that the program ends at once
    let (_listener, taken) = taken_port();
    for (name, value, expected) in [
        ("RUST_LOG", "malote=loud", "RUST_LOG"),
        ("RUST_LOG", "inof", "\"inof\" is no level"),
        ("OTEL_EXPORTER_OTLP_ENDPOINT", "localhost:4317", "http://"),
        ("OTEL_EXPORTER_OTLP_ENDPOINT", "http://:4317 ", "OTEL_EXPORTER_OTLP_ENDPOINT"),
    ] {
        let err = startup_error(&storage, &[("MALOTE_HTTP", &taken), (name, value)]).await;
        assert!(err.contains(expected) && err.contains("MALOTE_HTTP"), "{name}={value}: {err}");
    }
    let err = startup_error(&storage, &[("MALOTE_HTTP", &taken), ("RUST_LOG", "info,malote::relay=debug")]).await;
    assert!(!err.contains("RUST_LOG"), "{err}");
}

/// A clean stop leaves the databases whole, without files beside them.
#[tokio::test]
async fn a_clean_stop_leaves_no_journal_behind() {
    let storage = Storage::sqlite();
    let program = Program::start(&storage, &[]).await;
    let id = program.client.accepted(1500, "alice", "bob").await;
    program.client.ended(&id).await;
    program.stop("TERM").await;
    let left = fs::read_dir(storage.folder()).expect("readable").map(|entry| entry.expect("readable").file_name());
    let mut left: Vec<_> = left.map(|name| name.to_string_lossy().into_owned()).collect();
    left.sort();
    assert_eq!(left, ["fraud.db", "ledger.db", "log.db", "mailbox", "notification.db", "payment.db"]);
}

#[tokio::test]
async fn a_service_without_its_broker_lives_and_is_not_ready() {
    let storage = Storage::sqlite();
    // a port on which nothing listens, and nothing will
    let port = Port::claim().expect("a port");
    let broker = format!("kafka://127.0.0.1:{}", port.number());
    let fraud = Program::start_one("fraud", &storage, &[("MALOTE_TRANSPORT", &broker)]).await;
    assert_eq!(fraud.client.get("/health").await.expect("an answer").status, 200);
    let ready = fraud.client.get("/ready").await.expect("an answer");
    assert_eq!((ready.status, &*ready.content_type), (503, "application/problem+json"), "{ready:?}");
    let parts = ready.json()["parts"].clone();
    assert!(parts["fraud consumer"] == "starting" || parts["fraud consumer"] == "failing", "{parts}");
    fraud.stop("INT").await;
}

/// What the next test kills: a run of tests with a program of its own.
#[tokio::test]
async fn a_run_with_a_program() {
    let Ok(folder) = std::env::var("PAYMENTS_TEST_FOLDER") else { return };
    let program = Program::start(&Storage::sqlite(), &[("MALOTE_DATA", &folder)]).await;
    println!("\nprogram {}", program.pid());
    std::future::pending::<()>().await;
}

#[tokio::test]
async fn a_killed_run_of_tests_leaves_no_program_behind() {
    let storage = Storage::sqlite();
    let mut run = tokio::process::Command::new(std::env::current_exe().expect("this program"));
    run.args(["--exact", "program::a_run_with_a_program", "--nocapture"]).env("PAYMENTS_TEST_FOLDER", storage.folder());
    let mut run = run.stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("starts");
    let mut lines = BufReader::new(run.stdout.take().expect("is piped")).lines();
    let pid = loop {
        let line = lines.next_line().await.expect("readable").expect("it names its program");
        if let Some(pid) = line.strip_prefix("program ") {
            break pid.to_owned();
        }
    };
    run.kill().await.expect("dies");
    let stat = format!("/proc/{pid}/stat");
    // gone, or dead and not yet buried by whoever inherits it
    eventually("the program is over", async || fs::read_to_string(&stat).map_or(true, |stat| stat.contains(") Z")))
        .await;
}

#[tokio::test]
async fn usage_and_help_tell_what_there_is() {
    assert_eq!(run(&["everything"], &[]).await.status.code(), Some(2));
    for asked in ["--help", "help"] {
        let help = stdout(&[asked]).await;
        for expected in ["notification", "map", "MALOTE_TRANSPORT", "MALOTE_FRAUD_PER_MINUTE"] {
            assert!(help.contains(expected), "{asked}: {help}");
        }
    }
}
