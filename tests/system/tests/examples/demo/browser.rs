//! Whoever knows no more than "this payment does not move" finds in a real browser, within three clicks from the console's
//! first page, what is pending, the attempts, the reason and the act that helps; and the same by one command.

use super::{console_services, order, pay};
use malote::sqlite::Embedded;
use malote_console::{
    access::Access,
    index::{Index, follow},
    pages::{self, Console},
};
use malote_testkit::{servers::Chromium, wait::wait_until};
use serde_json::json;
use std::{
    collections::BTreeSet,
    fs,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use support::settings::read;
use system_tests::{Backend, Client, Fault, System, orders::set_provider_faults, payments::APPROVE_ALL};
use tokio_util::sync::CancellationToken;

const ROLES: &[&str] = &["provider", "orders", "payment", "fraud", "ledger", "notification"];

const DOWN: &str = "its process has stopped or is frozen; the last one was";

/// Where pictures go, if somebody wants to look at them: `make browser` does.
fn pictures() -> Option<PathBuf> {
    std::env::var_os("MALOTE_PICTURES").map(PathBuf::from)
}

struct Demonstration {
    browser: Chromium,
    system: System,
    console: String,
    payments: Client,
    orders: Client,
    /// Whether the customers' notices take their time.
    webhook: Arc<AtomicBool>,
    /// The last page or output. It has times in it, so it cannot be the state that is waited for.
    last_seen: String,
    stop: CancellationToken,
}

impl Drop for Demonstration {
    fn drop(&mut self) {
        self.stop.cancel();
        if std::thread::panicking() {
            eprintln!("last seen:\n{}", self.last_seen);
        }
    }
}

impl Demonstration {
    async fn start() -> Option<Self> {
        let browser = Chromium::start_or_skip().await?;
        let (notices, webhook) = webhook().await;
        let settings = [
            APPROVE_ALL,
            ("MALOTE_WEBHOOK", &notices),
            ("MALOTE_PAYMENT_DEADLINE_MS", "3000"),
            ("MALOTE_PROVIDER_MS", if pictures().is_some() { "4000" } else { "1000" }),
            // a killed process is noticed when its lease has expired
            ("MALOTE_LEASE_MS", ""),
            ("RUST_LOG", "warn"),
        ];
        let (system, stop) = (System::start(Backend::files(), ROLES, &settings).await, CancellationToken::new());
        let console = console(&system.backend, &stop).await;
        let (payments, orders) = (system.client("payment"), system.client("orders"));
        Some(Self { browser, system, console, payments, orders, webhook, last_seen: String::new(), stop })
    }

    /// Searches for an id on the first page, which is one press, and reads until all of this is there.
    async fn finds(&mut self, trouble: &str, id: &str, expected: &[&str]) {
        let search = async || {
            self.browser.open(&self.console).await.unwrap();
            self.browser.eval("document.getElementById('q').focus()").await.unwrap();
            self.browser.write(id).await.unwrap();
            self.browser.enter().await.unwrap();
            self.last_seen = self.browser.text().await.unwrap();
            missing(&self.last_seen, expected)
        };
        wait_until(&format!("no text is missing from the page of {trouble}"), search, Vec::is_empty).await;
        self.pictures(trouble).await;
    }

    /// Runs `malote` until it prints all of this.
    async fn prints(&mut self, arguments: &[&str], expected: &[&str]) {
        let run = async || {
            let output = self.system.command("malote").args(arguments).output().unwrap();
            let stdout = String::from_utf8_lossy(&output.stdout);
            self.last_seen = format!("{stdout}{}", String::from_utf8_lossy(&output.stderr));
            missing(&stdout, expected)
        };
        wait_until(&format!("no text is missing from the output of {arguments:?}"), run, Vec::is_empty).await;
    }

    /// Presses a button of the page, says why, and presses again.
    async fn acts(&mut self, button: &str) {
        self.browser.follow(button).await.unwrap();
        self.browser.eval("document.getElementById('reason').focus()").await.unwrap();
        self.browser.write("seen to").await.unwrap();
        self.browser.enter().await.unwrap();
    }

    /// The page above its timeline, which `make browser` copies to `docs/images`.
    async fn readme_screenshot(&mut self) {
        let Some(folder) = pictures() else { return };
        self.browser.window(1024, false).await.unwrap();
        let timeline = "document.querySelector('.timeline').closest('section').getBoundingClientRect().top + scrollY";
        let height = self.browser.eval(timeline).await.unwrap().as_f64().unwrap();
        self.browser.picture_of_top(&folder.join("stuck-flow.png"), height).await.unwrap();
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

fn missing<'a>(text: &str, expected: &[&'a str]) -> Vec<&'a str> {
    expected.iter().copied().filter(|part| !text.contains(part)).collect()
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

/// The console of the services. It runs in this process, which is not killed.
async fn console(backend: &Backend, stop: &CancellationToken) -> String {
    let payments = payments::parts(&read(|_| None).unwrap()).unwrap();
    let mut map = support::app::map(payments).await.unwrap();
    map.extend(orders::app::map().await.unwrap());
    fs::write(backend.path("flow.json"), map.json()).unwrap();
    let flow = map.flow;
    let index = Index::open(&backend.path("console.db")).unwrap();
    let log = Embedded::open(backend.path("log.db")).await.unwrap();
    let topics: BTreeSet<String> =
        flow.services.iter().flat_map(|of| of.topics().into_iter().chain(of.emitted_topics())).collect();
    let topics = topics.into_iter().collect();
    tokio::spawn(follow(index.clone(), Arc::new(log), topics, Duration::from_secs(3600), stop.clone()));
    let services = console_services(backend, &flow);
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

    let declined = order(&demo.orders, "tok_declined", "Rua das Flores 1").await;
    let nowhere = order(&demo.orders, "tok_ok", "Nowhere 1").await;
    let refund = order(&demo.orders, "tok_refund_fails", "Rua das Flores 1").await;
    demo.prints(&["show", &declined], &["compensated", "the card was declined"]).await;
    demo.finds("declined-card", &declined, &["compensated", "the card was declined"]).await;
    demo.prints(&["show", &nowhere], &["request delivery", "1 attempt", "nobody delivers there", "malote saga retry"])
        .await;
    demo.finds("no-delivery", &nowhere, &["needs an operator", "request delivery", "nobody delivers there", "Retry"])
        .await;
    demo.readme_screenshot().await;
    demo.finds("confirmed", &refund, &["is completed", "Compensate"]).await;
    demo.acts("Compensate").await;
    demo.prints(&["show", &refund], &["capture payment", "takes no refunds", "malote saga skip"]).await;
    demo.finds("refused-refund", &refund, &["needs an operator", "capture payment", "takes no refunds", "Skip"]).await;

    demo.system.inject(Fault::FailMessages("notification"));
    let untold = pay(&demo.payments, 5).await;
    demo.prints(&["show", &untold], &["notification has been failing on", "so far", "malote retry"]).await;
    demo.finds("failing-notices", &untold, &["retrying", "notification: payment.settled.v1", "Retry now"]).await;

    demo.system.inject(Fault::FailMessages("ledger"));
    let waits = pay(&demo.payments, 1).await;
    demo.prints(&["show", &waits], &["ledger has been failing on", "for a while", "malote retry"]).await;
    demo.finds("failing-for-a-while", &waits, &["retrying", "ledger: payment.approved.v1", "Retry now"]).await;
    demo.prints(&["show", &waits], &["handled    payment.overdue.v1", "malote retry"]).await;
    demo.finds("passed-deadline", &waits, &["payment handled payment.overdue.v1"]).await;
    // for all services: the one that began the payment does not know what holds it up
    demo.prints(&["status"], &[&format!("malote show {waits}\n")]).await;
    demo.system.inject(Fault::RejectMessages("ledger"));
    let lost = pay(&demo.payments, 1).await;
    demo.prints(&["show", &lost], &["ledger gave up on", "1 attempt", "for good", "malote dead redrive"]).await;
    demo.finds("failing-for-good", &lost, &["needs an operator", "ledger: payment.approved.v1", "Redrive"]).await;
    demo.system.repair(Fault::RejectMessages("ledger")).await;
    demo.acts("Redrive").await;
    demo.finds("redriven", &lost, &["notification: payment.settled.v1"]).await;

    demo.system.inject(Fault::FailMessages("order"));
    let stalled = order(&demo.orders, "tok_ok", "Rua das Flores 1").await;
    demo.prints(&["show", &stalled], &["order has been failing on stock.reserved.v1", "malote retry"]).await;
    demo.finds("broken-coordinator", &stalled, &["retrying", "order: ", "Retry now"]).await;
    demo.system.repair(Fault::FailMessages("order")).await;

    set_provider_faults(&demo.system, json!({"timeout_percent": 100, "mute_percent": 100})).await;
    let silent = order(&demo.orders, "tok_ok", "Rua das Flores 1").await;
    demo.prints(&["show", &silent], &["billing has been failing on payment.authorise.v1", "malote retry"]).await;
    demo.finds("silent-provider", &silent, &["retrying", "billing: payment.authorise.v1"]).await;

    demo.system.repair(Fault::FailMessages("notification")).await;
    if pictures().is_some() {
        slow_and_frozen(&mut demo).await;
    }
    demo.system.inject(Fault::Kill("ledger"));
    let killed = pay(&demo.payments, 1).await;
    demo.prints(&["show", &killed], &["ledger has not handled", DOWN, "restart"]).await;
    demo.finds("killed-process", &killed, &["ledger: payment.approved.v1", "not handled yet", DOWN]).await;

    demo.browser.open(&demo.console).await.unwrap();
    assert!(demo.browser.text().await.unwrap().contains("ledger: the service is not running"));

    for page in ["", "flows", "failures", "sagas", "map", "relays", "audit"] {
        demo.browser.open(&format!("{}{page}", demo.console)).await.unwrap();
        demo.pictures(&format!("page-{page}")).await;
    }
    assert_eq!(demo.browser.faults(), [""; 0]);
}

/// For `make browser` only, because chance has a part: a queue may drain before it is looked at, and a process may freeze
/// while it holds the lock of the shared log.
async fn slow_and_frozen(demo: &mut Demonstration) {
    set_provider_faults(&demo.system, json!({"slow_percent": 100, "slow_ms": 2000})).await;
    demo.webhook.store(true, Ordering::Relaxed);
    let (mut charged, mut told) = (String::new(), String::new());
    for _ in 0..60 {
        charged = order(&demo.orders, "tok_ok", "Rua das Flores 1").await;
    }
    demo.prints(&["show", &charged], &["billing has not handled", "backlog of", "start more processes"]).await;
    demo.finds("slow-calls", &charged, &["billing: payment.", "it has a backlog of", "start more processes"]).await;
    // only now, or this backlog would drain while the pages above are photographed
    for _ in 0..60 {
        told = pay(&demo.payments, 1).await;
    }
    demo.prints(&["show", &told], &["notification has not handled", "backlog of", "start more processes"]).await;
    demo.finds("slow-consumer", &told, &["notification: payment.settled.v1", "it has a backlog of"]).await;
    demo.webhook.store(false, Ordering::Relaxed);

    demo.system.inject(Fault::Freeze("ledger"));
    let frozen = pay(&demo.payments, 1).await;
    demo.prints(&["show", &frozen], &["ledger has not handled", DOWN, "restart"]).await;
    demo.finds("frozen-process", &frozen, &["ledger: payment.approved.v1", "not handled yet", DOWN]).await;
    demo.system.repair(Fault::Freeze("ledger")).await;
}
