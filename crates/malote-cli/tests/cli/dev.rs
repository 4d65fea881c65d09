//! `malote dev` with its private PostgreSQL, and `malote publish`.

use crate::common::*;
use axum::{
    Router,
    http::{HeaderMap, Method, StatusCode},
    routing::any,
};
use malote_testkit::{servers, wait::blocking::wait_until};
use rustix::process::{Pid, Signal, getpgid, kill_process};
use serde_json::json;
use sqlx::{Connection as _, PgConnection};
use std::{
    fs,
    net::TcpListener,
    process::Child,
    sync::{Arc, Mutex},
};

/// Starts a grandchild that ignores SIGTERM.
const RUN: &str = r#"(trap "" TERM; exec sleep 600) >/dev/null 2>&1 & echo $$ $! >pids; printf %s "${DATABASE_URL}" >url; echo listening >&2; wait"#;

/// The process; killed when it is dropped.
struct Dev(Child, Cli);

impl Dev {
    fn start(cli: &Cli) -> Self {
        let dev = Self::spawn(cli);
        dev.prints("malote | ready");
        dev
    }

    fn spawn(cli: &Cli) -> Self {
        let log = fs::File::create(cli.path("output")).unwrap();
        let child = servers::bound(&cli.command("dev")).stdout(log.try_clone().unwrap()).stderr(log).spawn();
        let dev = Self(child.unwrap(), cli.clone());
        dev.prints("shop   | listening");
        dev
    }

    fn prints(&self, text: &str) -> String {
        wait_until(&format!("it prints {text:?}"), || read(&self.1, "output"), |output| output.contains(text))
    }

    /// PostgreSQL, the `run` command and its child.
    fn processes(&self) -> Vec<i32> {
        let (lock, own) = (read(&self.1, ".malote/postgres/data/postmaster.pid"), read(&self.1, "pids"));
        lock.lines().take(1).chain(own.split_whitespace()).map(|pid| pid.parse().unwrap()).collect()
    }

    fn stop(mut self, how: Signal) {
        let processes = self.processes();
        signal(&self.0, how);
        assert_eq!(exit_code(&mut self.0), Some(0), "{}", read(&self.1, "output"));
        until_ended(&self.1, &processes);
    }
}

impl Drop for Dev {
    fn drop(&mut self) {
        let _ = (self.0.kill(), self.0.wait());
    }
}

fn read(cli: &Cli, file: &str) -> String {
    fs::read_to_string(cli.path(file)).unwrap()
}

fn until_ended(cli: &Cli, processes: &[i32]) {
    for pid in processes {
        let command = format!("grep State: /proc/{pid}/status || ps -o stat= -p {pid} || true");
        let state = || ended(&cli.shell(&command), 0).0;
        // a container may have no process that reaps orphans
        wait_until("the process has ended", state, |state| state.trim().is_empty() || state.contains('Z'));
    }
}

/// A project whose application is served by the test, and the types that it declares. `None` without PostgreSQL's programs.
async fn project() -> Option<(Cli, Arc<Mutex<Vec<&'static str>>>)> {
    drop(servers::Postgres::start_or_skip()?);
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let settings = format!(
        "strict_mode = true\n[services.shop]\nrun = '{RUN}'\nstore = '${{PRODUCTION_STORE}}'\ndeclaration = 'shop.json'\n\
         sidecar.to = 'http://{}/events'\n[services.crm]\nstore = '${{CRM_STORE}}'",
        listener.local_addr().unwrap()
    );
    let cli = Cli::new(&[("my project/malote.toml", settings.as_str())]).cd("my project");
    let types = Arc::new(Mutex::new(vec!["placed.v1"]));
    let (url, declared) = (cli.path("url"), types.clone());
    let endpoint = move |method: Method, headers: HeaderMap, body: String| async move {
        let types = declared.lock().unwrap().clone();
        if method == Method::POST && !body.contains("forget") {
            let mut connection = PgConnection::connect(&fs::read_to_string(url).unwrap()).await.unwrap();
            let (mut tx, token) = (connection.begin().await.unwrap(), headers["malote-attempt"].to_str().unwrap());
            sqlx::query("SELECT malote.admit($1)").bind(token).execute(&mut *tx).await.unwrap();
            tx.commit().await.unwrap();
        }
        let consumes = Vec::from_iter(types.iter().map(|kind| json!({"type": kind, "topic": "orders"})));
        let declaration =
            json!({"service": "shop", "consumes": consumes, "emits": [{"type": "done.v1", "terminal": true}]});
        (StatusCode::OK, [("malote-declaration", format!("{:064}", types.len()))], declaration.to_string())
    };
    tokio::spawn(axum::serve(listener, Router::new().route("/events", any(endpoint))).into_future());
    Some((cli, types))
}

#[tokio::test(flavor = "multi_thread")]
async fn events_are_printed_and_a_new_handler_gets_those_that_were_skipped() {
    let Some((cli, types)) = project().await else { return };
    let dev = Dev::start(&cli);
    cli.rejects("dev", "in use by another `malote dev`");
    cli.complains(3, "publish plcaed.v1 {}", &["no service consumes", "placed.v1"]);
    cli.prints(0, "publish paid.v1 {} --key a --topic orders", &["no known service consumes it"]);
    cli.prints(0, "publish placed.v1 {} --key a", &["for shop"]);
    dev.prints("shop   | handled placed.v1 (key a)");
    types.lock().unwrap().push("paid.v1");
    dev.prints("shop   | handled paid.v1 (key a)");
    cli.ends(0, "declaration --check");
    assert_eq!(rows(&cli.json("dead list")), 0);

    // a success without an inbox row
    cli.ends(0, r#"publish placed.v1 '{"forget": true}' --key b"#);
    let output = dev.prints("shop   | failed placed.v1 (key b)");
    assert_eq!(output.matches("| handled").count(), 2, "{output}");

    let mut url = url::Url::parse(&read(&cli, "url")).unwrap();
    assert!(!output.contains(url.password().unwrap()));
    let (temporary, _) =
        cli.ends(7, "dev -- sh -c 'malote status --store $DATABASE_URL >&2 && echo $DATABASE_URL && exit 7'");
    url.set_password(Some("wrong")).unwrap();
    for (url, why) in [(temporary.trim(), "does not exist"), (url.as_str(), "password")] {
        assert!(PgConnection::connect(url).await.unwrap_err().to_string().contains(why));
    }
    dev.stop(Signal::INT);
    cli.rejects("publish placed.v1 {}", "start `malote dev`");
}

#[tokio::test(flavor = "multi_thread")]
async fn after_sigkill_no_process_remains_and_the_next_run_has_the_data() {
    let Some((cli, types)) = project().await else { return };
    let dev = Dev::start(&cli);
    cli.ends(0, "publish paid.v1 {} --key a --topic orders");
    let mut processes = dev.processes();
    drop(dev);

    let dev = Dev::start(&cli);
    // without its watchdog, PostgreSQL outlives this run
    kill_process(getpgid(Pid::from_raw(dev.processes()[0])).unwrap(), Signal::KILL).unwrap();
    processes.extend(dev.processes());
    drop(dev);

    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    cli.write(".malote/ports/postgres", taken.local_addr().unwrap().port().to_string());
    types.lock().unwrap().push("paid.v1");
    let dev = Dev::start(&cli);
    dev.prints("handled paid.v1 (key a)");
    dev.stop(Signal::TERM);
    until_ended(&cli, &processes);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sidecar_follows_the_endpoint_that_the_application_announces() {
    let Some((cli, _)) = project().await else { return };
    let settings = read(&cli, "malote.toml");
    let to = settings.lines().find(|line| line.starts_with("sidecar.to")).unwrap();
    let url = to.split('\'').nth(1).unwrap();
    let announce = format!(r#"echo {url} >"$MALOTE_DEV_ENDPOINT_FILE"; echo listening"#);
    cli.write("malote.toml", settings.replace(to, "").replace("echo listening", &announce));
    let dev = Dev::start(&cli);
    cli.ends(0, "publish placed.v1 {} --key a");
    dev.prints("shop   | handled placed.v1 (key a)");
    cli.ends(0, "declaration --check");
    dev.stop(Signal::INT);
}

#[test]
fn a_given_server_replaces_the_private_one() {
    let Some(url) = servers::fresh_database("dev") else { return };
    let cli = Cli::new(&[("malote.toml", "")]).env("MALOTE_DEV_POSTGRES", url);
    cli.ends(0, "dev -- sh -c 'malote outbox --store $DATABASE_URL'");
    assert!(!cli.path(".malote/postgres").exists());
}

#[test]
fn unsuitable_settings_are_refused_before_anything_starts() {
    Cli::new(&[]).rejects("dev", "malote init");
    let closed = ClosedPort::new();
    for (settings, why) in [
        ("", "no service to run"),
        ("services.'../a'.run = 'true'", "needs a name"),
        ("services.a = { run = 'true', store = 'postgres://u:canary@127.0.0.1:PORT/a' }", "set `transport`"),
    ] {
        let cli = Cli::new(&[("malote.toml", closed.fill(settings).as_str())]);
        cli.rejects("dev", why);
        cli.env("MALOTE_STORE", "a.db").rejects("dev", "unset this variable");
        assert!(!cli.path(".malote/postgres").exists());
    }
}

#[tokio::test]
async fn publish_routes_by_the_declarations_and_needs_consent_outside_dev() {
    let settings = "relay.transport = 'embedded:log.db'
        services.a.consumes = [{ type = 'placed.v1', topic = 'orders' }, { type = 'refund.*', topic = 'refunds' }]
        services.b.consumes = [{ type = 'placed.v1', topic = 'old' }]";
    let cli = Cli::new(&[("malote.toml", settings)]);
    let _log = log(cli.folder()).await;
    cli.complains(3, "publish refund.v2 {}", &["--yes"]);
    cli.complains(3, "publish placed.v1 {} --yes", &["old, orders"]);
    cli.rejects("publish refund.v2 {canary} --yes", "not JSON");
    assert_eq!(cli.json("publish refund.v2 {} --yes")["topic"], "refunds");
    assert_eq!(cli.json("publish placed.v1 {} --yes --topic old")["consumers"], json!(["b"]));
}

/// Serves a declaration once it is set. Returns the endpoint's URL.
async fn serve(declaration: Arc<Mutex<Option<String>>>) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("http://{}/events", listener.local_addr().unwrap());
    let endpoint = move || {
        let text = declaration.lock().unwrap().clone();
        let status = if text.is_some() { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
        let hash: u64 = text.iter().flat_map(|text| text.bytes()).map(u64::from).sum();
        std::future::ready((status, [("malote-declaration", format!("{hash:064}"))], text.unwrap_or_default()))
    };
    tokio::spawn(axum::serve(listener, Router::new().route("/events", any(endpoint))).into_future());
    url
}

#[tokio::test(flavor = "multi_thread")]
async fn an_application_may_publish_and_start_sagas_before_any_declaration_exists_and_edit_them_later() {
    const SHOP: &str = r#"{"service": "shop", "emits": [{"type": "placed.v1"}], "sagas": [{"saga": "job", "version": 1,
        "key": "n", "state": {"n": "integer"}, "defaults": {}, "steps": [{"name": "rest", "sleep": "1h",
        "when": {"path": "state.n", "lt": 90071992547409930001}}]}]}"#;
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let [shop, mail] = [(); 2].map(|()| Arc::new(Mutex::new(None)));
    let settings = format!(
        "strict_mode = true\n[services.shop]\nrun = '{RUN}'\ndeclaration = 'shop.json'\nsidecar.to = '{}'\n\
         [services.mail]\ndeclaration = 'mail.json'\nsidecar = {{ to = '{}', at_least_once = true }}",
        serve(shop.clone()).await,
        serve(mail.clone()).await
    );
    let cli = Cli::new(&[("malote.toml", settings.as_str())]).env("MALOTE_DEV_POSTGRES", server.url("postgres"));
    let edit = |old: &str, new: &str| *shop.lock().unwrap() = Some(SHOP.replace('\n', "").replace(old, new));
    let dev = Dev::spawn(&cli);
    let db = sqlx::PgPool::connect(&read(&cli, "url")).await.unwrap();
    let run = async |sql: &'static str| sqlx::query(sql).fetch_all(&db).await.unwrap().len();

    run("SELECT malote.publish('placed.v1', '{}', 'a')").await;
    let declare = async {
        let waiting = async || run("SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep'").await;
        malote_testkit::wait::wait_until("start_saga waits", waiting, |rows| *rows > 0).await;
        edit("", "");
    };
    tokio::join!(run(r#"SELECT malote.start_saga('shop', 'job', '{"n": 1}')"#), declare);
    assert!(read(&cli, "shop.json").contains("90071992547409930001"));
    run("SELECT malote.publish('placed.v1', '{}', 'b')").await;
    *mail.lock().unwrap() =
        Some(r#"{"service": "mail", "consumes": [{"type": "placed.v1", "topic": "orders"}]}"#.into());
    for line in ["handled placed.v1 (key a)", "handled placed.v1 (key b)", "| ready"] {
        dev.prints(line);
    }
    cli.prints(0, "verify", &["Nothing is missing", "shop.sagas"]);

    for (old, new, expected) in [
        ("1h", "2h", "give it a new version"),
        ("state.n", "state.absent", "absent"),
        ("\"version\": 1", "\"version\": 2", "coordinates saga job version 2"),
    ] {
        edit(old, new);
        dev.prints(expected);
    }
}

const TRIPS: &str = r#"{"service": "shop", "answers": [{"type": "charge", "done": "charged", "refused": "declined"}],
    "sagas": [{"saga": "trip", "version": 1, "key": "id", "state": {"id": "string"},
        "messages": {"charge": {"done": "charged", "refused": "declined"}},
        "steps": [{"name": "approval", "wait": "approved", "within": "2d", "when": {"path": "state.id", "eq": "dear"}},
                  {"send": "charge", "fields": ["id"], "within": "1h", "pivot": true}]}]}"#;

/// Serves [`TRIPS`]. It declines the trip `poor`, and rejects the command for `broken`.
async fn trips() -> Cli {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let to = listener.local_addr().unwrap();
    let settings =
        format!("[services.shop]\nrun = '{RUN}'\ndeclaration = 'shop.json'\nsidecar.to = 'http://{to}/events'");
    let cli = Cli::new(&[("malote.toml", settings.as_str())]);
    let url = cli.path("url");
    let endpoint = move |method: Method, headers: HeaderMap, body: String| async move {
        if body.contains("broken") {
            return (StatusCode::UNPROCESSABLE_ENTITY, [("malote-reject", "no such trip".to_owned())], "");
        }
        if method == Method::POST {
            let mut connection = PgConnection::connect(&fs::read_to_string(url).unwrap()).await.unwrap();
            let query = sqlx::query(r#"SELECT malote.reply($2, '{"reason": "no funds"}') WHERE malote.admit($1)"#);
            let (token, reply) = (
                headers["malote-attempt"].to_str().unwrap(),
                if body.contains("poor") { "declined" } else { "charged" },
            );
            query.bind(token).bind(reply).execute(&mut connection).await.unwrap();
        }
        (StatusCode::OK, [("malote-declaration", format!("{:064}", 1))], TRIPS)
    };
    tokio::spawn(axum::serve(listener, Router::new().route("/events", any(endpoint))).into_future());
    cli
}

#[tokio::test(flavor = "multi_thread")]
async fn each_committed_transition_of_a_saga_is_printed_once() {
    const START: &str = "SELECT malote.start_saga('shop', 'trip', json_build_object('id', $1::text)::text)";
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let cli = trips().await.env("MALOTE_DEV_POSTGRES", server.url("postgres"));
    let dev = Dev::start(&cli);
    let mut db = PgConnection::connect(&read(&cli, "url")).await.unwrap();
    let mut tx = db.begin().await.unwrap();
    sqlx::query(START).bind("ghost").execute(&mut *tx).await.unwrap();
    tx.rollback().await.unwrap();
    for key in ["dear", "poor", "broken"] {
        sqlx::query(START).bind(key).execute(&mut db).await.unwrap();
    }
    let signal = "saga signal dear --service shop --signal approved --payload JSON --reason TEXT";
    dev.prints(&format!("shop   |   malote {signal}\n"));
    cli.ends(0, &format!("{} --yes --wait 60", signal.replace("JSON", "{}")));
    for end in ["dear: completed", "poor: compensated", "broken: stuck (charge: the command became a dead letter"] {
        dev.prints(end);
    }
    let output = dev.prints("malote show broken");
    let lines = |key: &str| {
        let prefix = format!("shop   | saga trip {key}: ");
        Vec::from_iter(output.lines().filter_map(|line| line.strip_prefix(prefix.as_str()))).join("; ")
    };
    let approved =
        "started; step approval waits up to 2d for approved; step approval done; step charge done; completed";
    assert_eq!(lines("dear"), approved);
    assert_eq!(lines("poor"), "started; step charge refused (no funds); compensating (charge: no funds); compensated");
    assert!(output.contains("failed charge (key broken): "), "{output}");
    assert!(!["ghost", "| handled", "| received"].iter().any(|text| output.contains(text)), "{output}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_application_can_publish_a_type_before_it_has_declared_it() {
    let Some((cli, _)) = project().await else { return };
    let dev = Dev::start(&cli);
    let mut db = PgConnection::connect(&read(&cli, "url")).await.unwrap();
    let publish = "SELECT malote.publish('new.v1', '{}', 'k'), malote.publish('done.v1', '{}', 'k', topic => 'moved')";
    sqlx::raw_sql(publish).execute(&mut db).await.unwrap();
    dev.stop(Signal::TERM);
}
