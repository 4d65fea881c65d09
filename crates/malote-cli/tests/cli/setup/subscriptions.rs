//! A sidecar delivers what its service declares, also by lists and patterns.

use super::{CONSUMES, System};
use crate::common::Cli;
use malote_testkit::wait::wait_until;

const PATTERN: &str = "consumes = [{ type = 'order.*', topic = 'orders' }]";

#[tokio::test(flavor = "multi_thread")]
async fn a_rolling_deploy_to_a_pattern_loses_nothing_and_raises_no_finding() {
    let Some(system) = System::new().await else { return };
    system.edit(CONSUMES, "consumes = [{ type = 'order.placed.v1' }]");
    let (_shop, old) = tokio::join!(system.start("shop"), system.start("stock"));
    system.edit(CONSUMES, PATTERN);
    let _new = system.start("stock").await;
    for kind in ["cart.emptied.v1", "order.placed.v1", "order.paid.v1"] {
        system.publish(&format!("'{kind}', '{{}}', n"), 20).await.unwrap();
    }
    assert!(system.until_received(40).await.iter().all(|kind| kind.starts_with("order.")));
    let is_counted = async || system.cli.text("status --json").contains("skipped");
    wait_until("the skipped type is counted", is_counted, |is_counted| *is_counted).await;
    system.cli.ends(0, "status --check");
    old.stop();
    system.cli.ends(0, "status --check");
    system.cli.ends(0, "verify");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pattern_holds_only_on_its_topic() {
    let Some(system) = System::new().await else { return };
    // one pattern, and one type, may be on several topics
    let declaration = "consumes = [{ type = '*', topic = 'eu' }, { type = '*', topic = 'us' }, { type = 'order.paid.v1', topic = 'orders' }]
                       emits = [{ type = 'order.paid.v1', topic = 'audit' }]";
    system.edit(CONSUMES, declaration);
    let _sidecars = tokio::join!(system.start("shop"), system.start("stock"));
    system.publish("(ARRAY['order.placed.v1', 'order.paid.v1'])[n], '{}', 'k'", 2).await.unwrap();
    assert_eq!(system.until_received(1).await, ["order.paid.v1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn each_type_of_a_pattern_has_its_own_circuit_breaker() {
    let Some(system) = System::new().await else { return };
    system.edit(CONSUMES, PATTERN);
    let _sidecars = tokio::join!(system.start("shop"), system.start("stock"));
    system.application.lock().unwrap().failing_type = Some("order.paid.v1");
    system.publish("'order.paid.v1', '{}', n", 25).await.unwrap();
    let is_open = async || system.check().1.contains("circuit breaker of order.paid.v1");
    wait_until("the circuit breaker is open", is_open, |is_open| *is_open).await;
    system.publish("'order.placed.v1', '{}', -n", 25).await.unwrap();
    system.until_received(25).await;
    system.application.lock().unwrap().failing_type = None;
    system.until_received(50).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_type_of_a_pattern_can_have_limits() {
    let Some(system) = System::new().await else { return };
    system.edit("at_least_once = true", "at_least_once = true\nlimits.'order.paid.v1'.attempts = 1");
    let _sidecars = tokio::join!(system.start("shop"), system.start("stock --type order.*=orders"));
    system.application.lock().unwrap().failing_type = Some("order.paid.v1");
    system.publish("'order.paid.v1', '{}', n", 1).await.unwrap();
    assert_eq!(system.cli.until_rows("dead list", 1).await[0]["attempts"], 1);
}

#[test]
fn the_map_expands_patterns_and_reports_contradictions() {
    let settings = super::SETTINGS.replace(CONSUMES, PATTERN);
    let cli = Cli::new(&[("malote.toml", &settings)]);
    let map = Vec::from_iter(cli.text("map").split_whitespace()).join(" ");
    assert!(map.contains("order.paid.v1 → stock") && !map.contains("cart.emptied.v1 → stock"), "{map}");
    cli.write("malote.toml", settings.replace("order.*", "ordr.*"));
    cli.complains(1, "map", &["ordr.*, which has no publisher"]);
    cli.write("malote.toml", format!("{}types = ['order.placed.v1=orders']", super::SETTINGS));
    for (code, line) in [(1, "map"), (0, "map --strict-mode=false")] {
        cli.complains(code, line, &["order.paid.v1 on topic orders is declared, but not delivered"]);
    }
}

#[test]
fn a_topic_with_a_format_needs_no_declared_publisher_or_consumer() {
    let service = "[services.mail]\nconsumes = [{ type = 'OrderPlaced', topic = 'orders', schema = {} }]\n";
    let cli = Cli::new(&[("malote.toml", &format!("{service}[topics.ordrs]\n"))]);
    cli.complains(1, "map", &["OrderPlaced, which has no publisher", "no service declares the topic ordrs"]);
    cli.write("malote.toml", format!("{}[topics.orders]\n", service.replace("consumes", "emits")));
    cli.complains(0, "map", &["OrderPlaced on orders for an undeclared program"]);
    cli.write("malote.toml", format!("{service}[topics.orders]\n"));
    cli.complains(0, "map", &["OrderPlaced on orders from an undeclared program"]);
    let report = cli.text("check");
    assert!(report.contains("undeclared program"), "{report}");
}
