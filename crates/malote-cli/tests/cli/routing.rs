//! Routing mistakes of running services, as `status` and `verify` report them without a flow document.

use crate::common::{saga::Orders, *};
use malote::{Event, Outcome, Runtime, Service, Transaction};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

on_each_store!(
    a_mistyped_subscription_is_reported_until_it_is_corrected,
    an_event_on_the_wrong_topic_is_reported_until_it_is_replayed,
    an_undeclared_type_fails_the_check_in_strict_mode,
    an_event_from_before_its_topic_and_its_consumer_were_declared_is_missing,
    sagas_raise_no_finding,
    types_on_different_topics_get_advice_that_fails_nothing_and_can_be_waived,
    a_handler_is_given_up_only_once_a_release_runs_without_it,
);

#[derive(Serialize, Deserialize)]
struct Mistyped {}
malote::event!(Mistyped = "mvoed.v1" on "moved.v1"; key = |_| "");

async fn ignore<E: Event, T: Transaction>(_: E, _: &mut T) -> Outcome {
    Ok(())
}

fn with_log(cli: &Cli) -> Cli {
    cli.env("MALOTE_TRANSPORT", "embedded:log.db")
}

/// Waits until these are all findings, and returns the first.
async fn until_findings(cli: &Cli, kinds: &[&str]) -> Value {
    let state = async || column(&cli.json("status")[0]["findings"], "kind");
    malote_testkit::wait::wait_until(&format!("the findings are {kinds:?}"), state, |found| found == kinds).await;
    cli.json("status")[0]["findings"][0].clone()
}

async fn until_traffic(cli: &Cli, activity: &str) {
    cli.until("status", |status| items(&status[0]["traffic"]).any(|row| row["activity"] == activity)).await;
}

async fn insert(cli: &Cli, store: &impl TestStore, kind: &str, topic: &str) {
    let outbox = if cli.store().starts_with("postgres") { "malote.outbox" } else { "malote_outbox" };
    let values = format!(r#"'{kind}', '{topic}', '{{"key": "a", "n": 1}}'"#);
    store.run(&format!("INSERT INTO {outbox} (type, topic, payload) VALUES ({values})")).await;
}

fn run(cli: &Cli, command: &Value) {
    ended(&cli.shell(&format!("{} --yes", command.as_str().expect("a command"))), 0);
}

async fn a_mistyped_subscription_is_reported_until_it_is_corrected<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let cli = with_log(&cli);
    let mistaken = Service::new("ledger", ledger.store.clone(), ledger.log.clone()).on(ignore::<Mistyped, S::Tx>);
    let running = start(Runtime::new().with(mistaken.emits::<Moved>())).await;
    ledger.publish(&[moved("a", 1)]).await;
    until_traffic(&cli, "skipped").await;
    let finding = until_findings(&cli, &["unmatched_subscription"]).await;
    running.stop().await;
    cli.prints(0, "status --check", &["mvoed.v1 matches nothing", "Subscribe to moved.v1"]);
    cli.ends(1, "status --check --strict-mode");
    cli.prints(2, "verify", &["mvoed.v1 matches nothing", "1 event may be missing"]);

    let running = ledger.start(attempts(1)).await;
    until_findings(&cli, &[]).await;
    cli.prints(1, "verify", &["1 event is missing"]);
    run(&cli, &finding["commands"][0]);
    ledger.until_handled(&[moved("a", 1)]).await;
    cli.prints(0, "verify", &["Nothing is missing"]);
    running.stop().await;
}

async fn an_event_on_the_wrong_topic_is_reported_until_it_is_replayed<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let cli = with_log(&cli);
    let relay = Service::new("ledger", ledger.store.clone(), ledger.log.clone()).only_relay();
    let running = start(Runtime::new().with(ledger.service(attempts(1)).without_relay())).await;
    let relay = start(Runtime::new().with(relay)).await;
    insert(&cli, &ledger.store, "moved.v1", "moves").await;
    let finding = until_findings(&cli, &["misrouted_event", "undeclared_event"]).await;
    cli.prints(1, "status --check", &["published on topic moves, but ledger reads it from moved.v1"]);
    cli.until_rows("outbox --pending", 0).await;
    cli.prints(1, "verify", &["1 event is missing", "--topic moves --to-topic moved.v1"]);

    run(&cli, &finding["commands"][0]);
    ledger.until_handled(&[moved("a", 1)]).await;
    cli.prints(0, "verify", &["Nothing is missing"]);
    until_findings(&cli, &["undeclared_event"]).await;
    assert_eq!(rows(&cli.json("status")[0]["declarations"]), 1, "a standalone relay stores none");
    relay.stop().await;
    running.stop().await;
}

async fn an_event_from_before_its_topic_and_its_consumer_were_declared_is_missing<S: TestStore>(
    cli: Cli,
    ledger: Ledger<S>,
) {
    #[derive(Serialize, Deserialize)]
    struct WithTopic {}
    malote::event!(WithTopic = "moved.v1" on "moves"; key = |_| "");

    let (cli, service) = (with_log(&cli), || Service::new("ledger", ledger.store.clone(), ledger.log.clone()));
    let running = start(Runtime::new().with(service().emits::<Moved>())).await;
    ledger.publish(&[moved("a", 1)]).await;
    cli.until_rows("outbox --pending", 0).await;
    running.stop().await;
    let running = start(Runtime::new().with(service().emits::<WithTopic>().on(ignore::<WithTopic, S::Tx>))).await;
    cli.prints(1, "verify", &["1 event is missing", "--topic moved.v1 --to-topic moves"]);
    running.stop().await;
}

async fn an_undeclared_type_fails_the_check_in_strict_mode<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let cli = with_log(&cli);
    let strict = || start(Runtime::new().with(ledger.service(attempts(1)).strict_mode()));
    let running = strict().await;
    insert(&cli, &ledger.store, "Moved.v1", "moved.v1").await;
    until_findings(&cli, &["undeclared_event"]).await;
    running.stop().await;
    cli.prints(1, "status --check", &["Moved.v1 is not declared", "Publish it as moved.v1"]);
    cli.prints(2, "verify", &["resembles moved.v1"]);
    let running = strict().await;
    until_findings(&cli, &[]).await;
    running.stop().await;
}

async fn sagas_raise_no_finding<S: TestStore>(cli: Cli, orders: Orders<S>) {
    let cli = with_log(&cli);
    orders.completed(Uuid::from_u128(1)).await;
    let types = column(&cli.json("outbox"), "type");
    let is_counted = |status: &Value, kind: &String| {
        items(&status[0]["traffic"]).any(|row| row["activity"] == "published" && row["type"] == json!(kind))
    };
    cli.until("status", |status| types.iter().all(|kind| is_counted(status, kind))).await;
    until_findings(&cli, &[]).await;
    orders.running.stop().await;
}

#[derive(Serialize, Deserialize)]
struct Closed {}
malote::event!(Closed = "closed.v1"; key = |_| "a");

async fn types_on_different_topics_get_advice_that_fails_nothing_and_can_be_waived<S: TestStore>(
    cli: Cli,
    ledger: Ledger<S>,
) {
    let service = ledger.service(attempts(1)).emits::<Closed>().on(ignore::<Closed, S::Tx>).strict_mode();
    let (cli, runtime) = (with_log(&cli), Runtime::new().with(service));
    cli.write("flow.json", runtime.map().json());
    let running = start(runtime).await;
    until_findings(&cli, &["unordered_types"]).await;
    let waiver =
        |consumer| format!("[[waivers]]\nproblem = 'unordered'\nevent = 'clo*'\nconsumer = '{consumer}'\nreason = 'r'");
    for (waiver, lines) in [(String::new(), 1), (waiver("other"), 1), (waiver("ledger"), 0)] {
        cli.write("malote.toml", format!("flows = ['flow.json']\nstrict = true\nstrict_mode = true\n{waiver}"));
        for command in ["map --strict", "status --check"] {
            let printed = cli.both(0, command);
            let is_advice = |line: &&str| line.contains("moved.v1 and closed.v1") && line.contains("a shared topic");
            assert_eq!(printed.lines().filter(is_advice).count(), lines, "{printed}");
        }
    }
    running.stop().await;
}

#[test]
fn declared_types_need_no_shared_topic_if_their_keys_differ() {
    for (key, is_advised) in [("order", true), ("customer", false)] {
        let emits = format!("emits = [{{ type = 'a', keyed_by = 'order' }}, {{ type = 'b', keyed_by = '{key}' }}]");
        let settings = format!("[services.shop]\n{emits}\n[services.mail]\nconsumes = [{{ type = ['a', 'b'] }}]");
        // `check` also needs schemas
        for (code, command, verdict) in [(0, "map", ""), (1, "check", "routing: no errors")] {
            let printed = Cli::new(&[("malote.toml", &settings)]).both(code, command);
            assert!(printed.contains(verdict), "{printed}");
            assert_eq!(printed.contains("mail consumes a and b of shop"), is_advised, "{printed}");
        }
    }
}

async fn a_handler_is_given_up_only_once_a_release_runs_without_it<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let give_up = "consumer give-up ledger --type moved.v1 --skip --reason gone";
    ledger.start(attempts(1)).await.stop().await;
    cli.complains(3, "consumer give-up ledger --type other.v1 --dry-run", &["no known release"]);
    cli.complains(3, &format!("{give_up} --yes"), &["still has the handler"]);
    ledger.store.note_release("ledger", &["other.v1".into()]).await.expect("noted");
    let store = ledger.store.internal().expect("malote's own");
    let is_given_up =
        async || store.stored_releases(None).await.expect("read").iter().any(|of| !of.given_up.is_empty());
    cli.prints(0, &format!("{give_up} --dry-run"), &["are skipped", "malote 0.4 or earlier"]);
    assert!(!is_given_up().await);
    cli.ends(0, &format!("{give_up} --yes"));
    assert!(is_given_up().await);
    ledger.start(attempts(1)).await.stop().await;
    assert!(!is_given_up().await, "a process with the handler revokes it");
}
