//! In strict mode, each hurried mistake is refused, or fails `status --check`. The message names the fix.

use super::{CONSUMES, System};
use crate::common::exit_code;
use malote_testkit::{servers, wait::wait_until};

/// A replacement in `malote.toml`, and the fix.
const IN_SETTINGS: &[(&str, &str, &str)] = &[
    ("consumes", "consume", "did you mean `consumes`?"),
    ("at_least_once", "at-least-once", "did you mean `at_least_once`?"),
    ("at_least_once = true", "attempts = \"1000\"", "without quotes"),
    ("at_least_once = true", "transport = \"embedded:log\"", "it belongs under [relay]"),
    ("at_least_once = true", "types = [\"order.placed.v1=orders\"]", "remove `types`"),
    ("at_least_once = true", "types = [\"order.placed.v1\", \"order.paid.v1\"]", "give both the publisher's topic"),
    ("at_least_once = true", "commands = [\"order.*=orders\"]", "not under `answers`"),
    ("at_least_once = true", "limits.\"order.plced.v1\".attempts = 2", "not listed in `consumes`"),
    ("[services.stock.sidecar]", "[services.stok.sidecar]", "services.stok: `store` is missing"),
    ("[services.stock.sidecar]", "", "it belongs under [services.NAME.sidecar]"),
    ("to = \"${ENDPOINT}\"\nat_least_once = true", "", "set `to`"),
    ("${ENDPOINT}", "$ENDPOINT", "write ${NAME}"),
    (CONSUMES, "consumes = [{ type = 'order.#', topic = 'external' }]", "the only wildcard is `*`"),
    (CONSUMES, "consumes = [{ type = 'a.v1, b.v1', topic = 'external' }]", "write several types as"),
    (
        CONSUMES,
        "consumes = [{ type = ['order.*', 'cart.cleared.v1'], topic = 'orders' }]",
        "did you mean cart.emptied.v1?",
    ),
    (CONSUMES, "", "declare `consumes`"),
    (CONSUMES, "consumes = [\"order.placed.v1\"]", "a table such as { type ="),
    (CONSUMES, "consumes = [{ type = \"order.*\" }]", "needs a topic"),
    (CONSUMES, "consumes = [{ type = \"order.paid.v1\", topic = \"order\" }]", "on orders; use one topic"),
    (CONSUMES, "consumes = [{ type = [\"order.paid.v1\", \"order.paid.v1\"] }]", "listed twice"),
    ("consumes =", "emits = [{ type = 'order.paid.v1' }]\nconsumes =", "give it a `topic` under `emits`"),
    ("emits = [", "emits = [{ type = 'order.paid.v1', topic = 'eu' }, ", "on the topics eu, orders; give it a `topic`"),
    ("consumes =", "emits = [{ type = \"stock.*\", topic = \"stock\" }]\nconsumes =", "list each type"),
    (
        "consumes =",
        "emits = [{ type = 'a', must_lead_to = { types = ['b'], within = '1h' } }]\nconsumes =",
        "add a handler for it",
    ),
    (
        "consumes =",
        "emits = [{ type = 'a', must_lead_to = { types = [], within = '1h' } }]\nconsumes =",
        "list at least one",
    ),
    (
        "consumes =",
        "emits = [{ type = 'a', must_lead_to = { types = ['order.*'], within = '1h' } }]\nconsumes =",
        "list each type",
    ),
    (
        "consumes =",
        "emits = [{ type = ['a', 'a'], must_lead_to = { types = ['a'], within = '1h' } }]\nconsumes =",
        "is set twice",
    ),
    ("consumes =", "emits = [{ type = 'a', must_lead_to = { types = ['a'] } }]\nconsumes =", "`within` is missing"),
    (
        "consumes =",
        "emits = [{ type = 'a', must_lead_to = { types = ['a'], within = 30 } }]\nconsumes =",
        "with its unit",
    ),
    ("consumes =", "declaration = 'stock.json'\nconsumes =", "`declaration` replaces"),
    (CONSUMES, "declaration = 'stock.json'", "`malote declaration --service stock`"),
];

/// The options after `--service`, and the fix.
const IN_OPTIONS: &[(&str, &str)] = &[
    ("stok", "stock"),
    ("stock --type order.*", "needs a topic"),
    ("stock --type order.placed.v1:orders", "TYPE=TOPIC"),
    ("stock --type orders=order.placed.v1", "not under `consumes`"),
    ("stock --type order.placed.v1=orders", "order.paid.v1 on topic orders is declared, but not delivered"),
    ("stock --types order.placed.v1", "'--type'"),
    ("stock --concurrency 0", "at least 1"),
    ("shop --attempts 3", "unless `to`"),
];

/// The arguments of `publish`, and the cause or fix.
const IN_CALLS: &[(&str, &str)] = &[
    ("'order.plced.v1', '{}', 'k'", "Declared types: cart.emptied.v1, order.paid.v1, order.placed.v1"),
    ("'order.paid.v1', '{}', 'k', 'order'", "Pass a declared topic: orders"),
    ("'order.paid.v1', '{}', 'orders', 'k'", "Pass a declared topic: orders"),
    (r#"'order.paid.v1', '"{\"n\":1}"', 'k'"#, "encoded twice"),
    (r#"'order.paid.v1', '\x089601', headers => '{"datacontenttype":"application/protobuf"}'"#, "hexadecimal"),
    ("'order.paid.v1', '{''n'': 1}', 'k'", "Python"),
    ("'order.paid.v1', '{}', 'undefined'", "missing value"),
    (r#"'order.paid.v1', '{}', id => 'a', headers => '{"id":"b"}'"#, "differs from the header"),
    (r#"'order.paid.v1', '{}', 'k', headers => '{"partitionkey":"other"}'"#, "is not delivered"),
];

fn assert_refused(system: &System, options: &str, fix: &str) {
    let mut sidecar = system.spawn(options);
    let (code, log) = (exit_code(&mut sidecar.child), sidecar.log());
    assert!(code == Some(2) && log.contains(fix), "{options}: expected {fix:?} in {log}");
}

#[tokio::test(flavor = "multi_thread")]
async fn mistakes_in_settings_and_options_are_refused() {
    let Some(mut system) = System::new().await else { return };
    IN_OPTIONS.iter().for_each(|(options, fix)| assert_refused(&system, options, fix));
    for (from, to, fix) in IN_SETTINGS {
        system.edit(from, to);
        assert_refused(&system, "stock", fix);
    }
    system.edit("", "");
    system.cli = system.cli.env("MALOTE_TRANSPROT", "embedded:log");
    assert_refused(&system, "stock", "MALOTE_TRANSPORT");
}

#[tokio::test(flavor = "multi_thread")]
async fn mistakes_in_calls_are_refused() {
    let Some(system) = System::new().await else { return };
    let _shop = system.start("shop").await;
    for (arguments, fix) in IN_CALLS {
        let error = system.publish(arguments, 1).await.expect_err(arguments);
        assert!(error.contains(fix), "{arguments}: expected {fix:?} in {error}");
    }
}

/// Starts both services with these options, publishes, and waits for the finding.
async fn assert_reported(consumes: &str, [shop, stock]: [&str; 2], call: &str, fix: &str) {
    let Some(system) = System::new().await else { return };
    system.edit(CONSUMES, consumes);
    let _sidecars = tokio::join!(system.start(shop), system.start(stock));
    system.publish(call, 20).await.unwrap();
    system.until_reported(fix).await;
}

macro_rules! reported {
    ($($name:ident: $consumes:expr, $options:expr, $call:expr => $fix:expr;)+) => {$(
        #[tokio::test(flavor = "multi_thread")]
        async fn $name() {
            assert_reported($consumes, $options, $call, $fix).await;
        }
    )+};
}

const PAID: &str = "'order.paid.v1', '{}', n";
const LENIENT_SHOP: [&str; 2] = ["shop --strict-mode=false", "stock"];

reported! {
    a_topic_given_as_a_type_is_reported: "", ["shop", "stock --type orders"], PAID => "orders is a topic, not a type";
    an_omitted_topic_is_reported: "", ["shop", "stock --type order.paid.v1"], PAID => "Subscribe on orders";
    a_mistyped_pattern_is_reported: "", ["shop", "stock --type orders.*=orders"], PAID => "Correct the pattern";
    a_mistyped_subscription_is_reported:
        "consumes = [{ type = 'order.piad.v1' }]", ["shop", "stock"], PAID => "Subscribe to order.paid.v1 on topic orders";
    an_undelivered_type_is_reported:
        CONSUMES, ["shop", "stock --strict-mode=false --type order.placed.v1=orders"], PAID => "Remove `types`";
    a_mistyped_published_type_is_reported: CONSUMES, LENIENT_SHOP, "'order.piad.v1', '{}', n" => "Publish it as order.paid.v1";
    a_mistyped_published_topic_is_reported: CONSUMES, LENIENT_SHOP, "'order.paid.v1', '{}', n, 'order'" => "publish on orders";
    another_transport_is_reported: CONSUMES, ["shop", "stock --transport embedded:log"], PAID => "transport";
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_database_under_one_name_is_reported() {
    let Some(mut system) = System::new().await else { return };
    let _sidecars = tokio::join!(system.start("shop"), system.start("stock"));
    system.cli = system.cli.env("STOCK", servers::fresh_database("tenant").unwrap());
    let _second = system.spawn("stock");
    system.until_reported("identity takeover").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_renamed_service_is_reported() {
    let Some(system) = System::new().await else { return };
    let (_shop, stock) = tokio::join!(system.start("shop"), system.start("stock"));
    system.publish(PAID, 3).await.unwrap();
    system.until_received(3).await;
    wait_until("the inbox has them", async || system.cli.output("verify").status.success(), |is_done| *is_done).await;
    system.cli.write("malote.toml", super::SETTINGS.replace("services.stock", "services.warehouse"));
    assert_refused(&system, "warehouse", "consumer rename stock warehouse");
    stock.stop();
    let _renamed = system.spawn("warehouse");
    system.until_reported("consumer rename").await;
    assert_eq!(system.until_received(3).await.len(), 3);
}
