//! Whoever knows no more than "this payment does not move" finds in a real browser, within three clicks from the console's
//! first page, what is pending, the attempts, the reason and the act that helps; and the same by one command.
#![allow(missing_docs)]

mod common;

use common::{Client, break_service, console_services, until};
use malote::sqlite::Embedded;
use malote_console::{
    access::Access,
    index::{Index, follow},
    pages::{self, Console},
};
use malote_testkit::{
    child,
    fleet::Fleet,
    servers::{Chromium, Port},
};
use orders::app::Name;
use serde_json::{Value, json};
use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
    process::Command,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use support::settings::{from_env, read};
use tokio_util::sync::CancellationToken;

/// The processes: a service that is killed or frozen has its own.
const PROCESSES: [&str; 4] = ["payment,fraud,order,inventory,shipping", "ledger", "billing", "notification"];
const EDGE: usize = 0;
const LEDGER: usize = 1;

const DOWN: &str = "its process has stopped or is frozen; the last one was";

/// Where pictures go, if somebody wants to look at them: `make browser` does.
fn pictures() -> Option<PathBuf> {
    std::env::var_os("MALOTE_PICTURES").map(PathBuf::from)
}

/// The `malote` command. Cargo builds it for the tests of the workspace, but not for those of this package alone.
fn malote() -> Command {
    let program = Path::new(env!("CARGO_BIN_EXE_demo")).with_file_name("malote");
    if program.exists() {
        return Command::new(program);
    }
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["run", "--quiet", "--locked", "--no-default-features", "-p", "malote-cli", "--"]);
    cargo
}

/// Runs services, where this is one of the test's processes.
#[tokio::test(flavor = "multi_thread")]
async fn child() {
    let Some(words) = child::told() else { return };
    let names: Vec<&str> = words[0].split(',').collect();
    let stop = CancellationToken::new();
    let (parts, settings) = parts(&names, &stop).await;
    support::program::run("demo", parts, &settings, stop, |_, _| String::new()).await.unwrap();
}

async fn parts(names: &[&str], stop: &CancellationToken) -> (Vec<support::app::Part>, support::settings::Common) {
    let (payments, orders) = (from_env::<payments::config::Config>().unwrap(), from_env().unwrap());
    let mut parts = payments::parts(&payments).unwrap();
    parts.retain(|part| names.contains(&part.name));
    let order_services: Vec<Name> = Name::ALL.into_iter().filter(|name| names.contains(&name.as_str())).collect();
    parts.extend(orders::app::parts(&order_services, &orders, stop).await.unwrap().0);
    (parts, payments.common)
}

struct Demonstration {
    browser: Chromium,
    fleet: Fleet,
    provider: Port,
    console: String,
    client: Client,
    data: PathBuf,
    /// Whether the customers' notices take their time.
    webhook: Arc<AtomicBool>,
    stop: CancellationToken,
    _folder: tempfile::TempDir,
}

impl Demonstration {
    async fn start() -> Option<Self> {
        let browser = Chromium::start_or_skip().await?;
        let (folder, provider) = (tempfile::tempdir().unwrap(), Port::claim().unwrap());
        let data = folder.path().to_owned();
        let (notices, webhook) = webhook().await;
        let mut fleet = Fleet::new(&data);
        for names in PROCESSES {
            let (data, notices) = (data.clone(), notices.clone());
            let provider = format!("127.0.0.1:{}", provider.number());
            fleet.add(names, "/ready", move |address| {
                let mut command = child::command(&[names]);
                command.env("MALOTE_DATA", &data).env("MALOTE_HTTP", address).env("MALOTE_PROVIDER_HTTP", &provider);
                command.env("MALOTE_FRAUD_APPROVE_PERCENT", "100").env("MALOTE_PAYMENT_DEADLINE_MS", "3000");
                command.env("MALOTE_PROVIDER_MS", "4000").env("RUST_LOG", "warn");
                command.env("MALOTE_WEBHOOK", &notices);
                command
            });
        }
        for at in 0..PROCESSES.len() {
            fleet.ready(at).await;
        }
        let stop = CancellationToken::new();
        let console = console(&data, &stop).await;
        let client = Client::new(fleet.base(EDGE));
        Some(Self { browser, fleet, provider, console, client, data, webhook, stop, _folder: folder })
    }

    fn fault(&self, service: &str, class: &str) {
        break_service(&self.data, service, class);
    }

    fn mend(&self, service: &str) {
        fs::remove_file(self.data.join("faults").join(service)).unwrap();
    }

    async fn provider(&self, faults: Value) {
        let url = format!("http://127.0.0.1:{}/faults", self.provider.number());
        assert!(self.client.http.put(url).json(&faults).send().await.unwrap().status().is_success());
    }

    /// Searches for an id on the first page, which is one press, and reads until all of this is there.
    async fn finds(&mut self, trouble: &str, id: &str, expected: &[&str]) {
        until(200, async || {
            self.browser.open(&self.console).await.unwrap();
            self.browser.eval("document.getElementById('q').focus()").await.unwrap();
            self.browser.write(id).await.unwrap();
            self.browser.enter().await.unwrap();
            let found = contains_all(&self.browser.text().await.unwrap(), expected);
            found.map_err(|missing| format!("{trouble}: {missing}\n{}", self.fleet.logs()))
        })
        .await;
        self.pictures(trouble).await;
    }

    /// Runs `malote` until it prints all of this.
    async fn prints(&self, arguments: &[&str], expected: &[&str]) {
        until(200, async || {
            let output = malote().args(arguments).env("MALOTE_DATA", &self.data).output().unwrap();
            let found = contains_all(&String::from_utf8_lossy(&output.stdout), expected);
            found.map_err(|missing| format!("{arguments:?}: {missing}\n{}", String::from_utf8_lossy(&output.stderr)))
        })
        .await;
    }

    /// Presses a button of the page, says why, and presses again.
    async fn acts(&mut self, button: &str) {
        self.browser.follow(button).await.unwrap();
        self.browser.eval("document.getElementById('reason').focus()").await.unwrap();
        self.browser.write("seen to").await.unwrap();
        self.browser.enter().await.unwrap();
    }

    /// Pictures of the page for people to look at, where a folder for them is named.
    async fn pictures(&mut self, name: &str) {
        let Some(folder) = pictures() else { return };
        fs::create_dir_all(&folder).unwrap();
        for (width, is_dark) in [390, 1024, 1600].into_iter().flat_map(|width| [(width, true), (width, false)]) {
            self.browser.window(width, is_dark).await.unwrap();
            let colours = if is_dark { "dark" } else { "light" };
            self.browser.picture(&folder.join(format!("{name}-{width}-{colours}.png"))).await.unwrap();
        }
        fs::write(folder.join(format!("{name}.txt")), self.browser.text().await.unwrap()).unwrap();
    }
}

fn contains_all(text: &str, expected: &[&str]) -> Result<(), String> {
    expected.iter().find(|part| !text.contains(**part)).map_or(Ok(()), |part| Err(format!("no {part:?} in\n{text}")))
}

/// Takes the customers' notices, slowly where that is asked for.
async fn webhook() -> (String, Arc<AtomicBool>) {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (url, is_slow) = (format!("http://{}", listener.local_addr().unwrap()), Arc::new(AtomicBool::new(false)));
    let slow = is_slow.clone();
    let take = move || {
        let takes = Duration::from_secs(if slow.load(Ordering::Relaxed) { 5 } else { 0 });
        tokio::time::sleep(takes) // as long as a notice takes
    };
    let routes = axum::Router::new().fallback(take);
    tokio::spawn(async move { axum::serve(listener, routes).await });
    (url, is_slow)
}

/// The console of the services in a folder. It runs in this process, which is not killed.
async fn console(data: &Path, stop: &CancellationToken) -> String {
    let payments = payments::parts(&read(|_| None).unwrap()).unwrap();
    let mut map = support::app::map(payments).await.unwrap();
    map.extend(orders::app::map().await.unwrap());
    fs::write(data.join("flow.json"), map.json()).unwrap();
    let flow = map.flow;
    let index = Index::open(&data.join("console.db")).unwrap();
    let log = Embedded::open(data.join("log.db")).await.unwrap();
    let topics: BTreeSet<String> =
        flow.services.iter().flat_map(|of| of.topics().into_iter().chain(of.emitted_topics())).collect();
    let topics = topics.into_iter().collect();
    tokio::spawn(follow(index.clone(), Arc::new(log), topics, Duration::from_secs(3600), stop.clone()));
    let services = console_services(data, &flow);
    let (access, token) = Access::inviting("ana");
    let listener = pages::listen(Some("127.0.0.1:0"), &access).await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(pages::serve(listener, Console::new(services, Some(index), flow, access), stop.clone()));
    format!("http://{address}/login?token={token}")
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_is_on_call_finds_what_does_not_move() {
    let Some(mut demo) = Demonstration::start().await else { return };
    // the address that is printed, and one press
    let invitation = std::mem::take(&mut demo.console);
    demo.browser.open(&invitation).await.unwrap();
    demo.pictures("login").await;
    demo.browser.follow("Log in").await.unwrap();
    demo.console = invitation.split("login").next().unwrap().to_owned();

    let declined = demo.client.order("tok_declined", "Rua das Flores 1").await;
    let nowhere = demo.client.order("tok_ok", "Nowhere 1").await;
    let refund = demo.client.order("tok_refund_fails", "Rua das Flores 1").await;
    demo.prints(&["show", &declined], &["ended", "the card was declined"]).await;
    demo.finds("declined-card", &declined, &["ended", "the card was declined"]).await;
    demo.prints(&["show", &nowhere], &["request delivery", "1 attempt", "nobody delivers there", "malote saga retry"])
        .await;
    demo.finds("no-delivery", &nowhere, &["needs a person", "request delivery", "nobody delivers there", "Retry"])
        .await;
    demo.finds("confirmed", &refund, &["ended", "Compensate"]).await;
    demo.acts("Compensate").await;
    demo.prints(&["show", &refund], &["capture payment", "takes no refunds", "malote saga skip"]).await;
    demo.finds("refused-refund", &refund, &["needs a person", "capture payment", "takes no refunds", "Skip"]).await;

    demo.fault("notification", "transient");
    let untold = demo.client.pay(5).await;
    demo.prints(&["show", &untold], &["notification has been failing on", "so far", "malote retry"]).await;
    demo.finds("failing-notices", &untold, &["retrying", "notification: payment.settled.v1", "Retry now"]).await;

    demo.fault("ledger", "transient");
    let waits = demo.client.pay(1).await;
    demo.prints(&["show", &waits], &["ledger has been failing on", "for a while", "malote retry"]).await;
    demo.finds("failing-for-a-while", &waits, &["retrying", "ledger: payment.approved.v1", "Retry now"]).await;
    demo.prints(&["show", &waits], &["handled    payment.overdue.v1", "malote retry"]).await;
    demo.finds("passed-deadline", &waits, &["payment handled payment.overdue.v1"]).await;
    // for all services: the one that began the payment does not know what holds it up
    demo.prints(&["status"], &[&format!("malote show {waits}\n")]).await;
    demo.fault("ledger", "final");
    let lost = demo.client.pay(1).await;
    demo.prints(&["show", &lost], &["ledger gave up on", "1 attempt", "for good", "malote dead redrive"]).await;
    demo.finds("failing-for-good", &lost, &["needs a person", "ledger: payment.approved.v1", "Redrive"]).await;
    demo.mend("ledger");
    demo.acts("Redrive").await;
    demo.finds("redriven", &lost, &["notification: payment.settled.v1"]).await;

    demo.fault("order", "transient");
    let order = demo.client.order("tok_ok", "Rua das Flores 1").await;
    demo.prints(&["show", &order], &["order has been failing on stock.reserved.v1", "malote retry"]).await;
    demo.finds("broken-coordinator", &order, &["retrying", "order: ", "Retry now"]).await;
    demo.mend("order");

    demo.provider(json!({"timeout_percent": 100, "mute_percent": 100})).await;
    let silent = demo.client.order("tok_ok", "Rua das Flores 1").await;
    demo.prints(&["show", &silent], &["billing has been failing on payment.authorise.v1", "malote retry"]).await;
    demo.finds("silent-provider", &silent, &["retrying", "billing: payment.authorise.v1"]).await;

    demo.mend("notification");
    if pictures().is_some() {
        slow_and_frozen(&mut demo).await;
    }
    demo.fleet.kill9(LEDGER);
    let killed = demo.client.pay(1).await;
    demo.prints(&["show", &killed], &["ledger has not handled", DOWN, "restart"]).await;
    demo.finds("killed-process", &killed, &["ledger: payment.approved.v1", "not handled yet", DOWN]).await;

    demo.browser.open(&demo.console).await.unwrap();
    assert!(demo.browser.text().await.unwrap().contains("ledger is not running"));

    for page in ["", "flows", "failures", "sagas", "map", "relays", "audit"] {
        demo.browser.open(&format!("{}{page}", demo.console)).await.unwrap();
        demo.pictures(&format!("page-{page}")).await;
    }
    assert_eq!(demo.browser.faults(), [""; 0]);
    demo.stop.cancel();
}

/// For `make browser` only, because chance has a part: a queue may drain before it is looked at, and a process may freeze
/// while it holds the lock of the shared log.
async fn slow_and_frozen(demo: &mut Demonstration) {
    demo.provider(json!({"slow_percent": 100, "slow_ms": 2000})).await;
    demo.webhook.store(true, Ordering::Relaxed);
    let (mut charged, mut told) = (String::new(), String::new());
    for _ in 0..60 {
        (charged, told) = (demo.client.order("tok_ok", "Rua das Flores 1").await, demo.client.pay(1).await);
    }
    demo.prints(&["show", &charged], &["billing has not handled", "backlog of", "start more processes"]).await;
    demo.finds("slow-calls", &charged, &["billing: payment.", "it has a backlog of", "start more processes"]).await;
    demo.prints(&["show", &told], &["notification has not handled", "backlog of", "start more processes"]).await;
    demo.finds("slow-consumer", &told, &["notification: payment.settled.v1", "it has a backlog of"]).await;
    demo.webhook.store(false, Ordering::Relaxed);

    demo.fleet.signal(LEDGER, "STOP");
    let frozen = demo.client.pay(1).await;
    demo.prints(&["show", &frozen], &["ledger has not handled", DOWN, "restart"]).await;
    demo.finds("frozen-process", &frozen, &["ledger: payment.approved.v1", "not handled yet", DOWN]).await;
    demo.fleet.signal(LEDGER, "CONT");
}
