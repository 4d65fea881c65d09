//! Both systems answer at one address, and both come to an end.

use super::{order, pay, start};
use malote_testkit::wait::wait_until;
use reqwest::Method;
use serde_json::Value;
use std::collections::HashMap;
use system_tests::Fault;

#[tokio::test]
async fn payments_and_orders_answer_at_one_address() {
    let (_system, client) = start(&[]).await;
    let (payment, order) = (pay(&client, 1500).await, order(&client, "tok_ok", "Rua das Flores 1").await);
    assert_eq!(client.ended_payment(&payment).await["status"], "SETTLED");
    client.order_that(&order, |order| order["outcome"] == "CONFIRMED").await;
}

#[tokio::test]
async fn the_first_screen_is_six_lines_and_the_console_is_at_its_path() {
    let (system, client) = start(&[]).await;
    let page = client.get("/console").await.text;
    assert!(page.contains("<h1>Overview</h1>") && page.contains("Read-only"), "{page}");
    let screen = system.stdout("demo");
    assert_eq!(screen.lines().count(), 6, "{screen}");
}

#[tokio::test]
async fn a_failure_is_logged_as_json_with_key_type_and_correlation_id() {
    let (mut system, client) = start(&[("MALOTE_LOG", "json"), ("RUST_LOG", "warn")]).await;
    system.inject(Fault::RejectMessages("ledger"));
    let payment = pay(&client, 1).await;

    let failure = async || {
        let log = system.stderr("demo");
        log.split_inclusive('\n').find(|line| line.contains("told to fail") && line.ends_with('\n')).map(str::to_owned)
    };
    let line = wait_until("the failure is logged", failure, Option::is_some).await.unwrap();
    let line: Value = serde_json::from_str(&line).unwrap();
    assert_eq!((line["key"].as_str(), line["type"].as_str()), (Some(&*payment), Some("payment.approved.v1")));
    assert!(line["correlation_id"].is_string(), "{line}");
}

/// The payments that the README proposes, as they are typed there: what is said of them holds each time.
#[tokio::test]
async fn the_first_payments_end_as_the_readme_says() {
    let readme = include_str!("../../../../../README.md").replace("\\\n", " ");
    let typed = readme.lines().filter(|line| line.starts_with("curl -X POST http://localhost:8080/payment "));
    let typed: Vec<Vec<String>> = typed.map(|line| shlex::split(line).unwrap()).collect();
    let (_system, client) = start(&[]).await;
    let mut ids = Vec::new();
    // many keys: one may be lucky
    for n in 0..30 {
        for words in &typed {
            let after =
                |option: &'static str| words.windows(2).filter(move |two| two[0] == option).map(|two| two[1].as_str());
            let mut headers: HashMap<&str, String> = HashMap::new();
            // curl's own comes first
            for header in ["Content-Type: application/x-www-form-urlencoded"].into_iter().chain(after("-H")) {
                let (name, value) = header.split_once(": ").unwrap();
                let suffix = if name.eq_ignore_ascii_case("idempotency-key") { n.to_string() } else { String::new() };
                headers.insert(name, format!("{value}{suffix}"));
            }
            let headers = Vec::from_iter(headers.iter().map(|(name, value)| (*name, value.as_str())));
            let answer = client.send(Method::POST, "/payment", &headers, after("-d").next().unwrap()).await;
            assert_eq!(answer.status, 202, "{answer:?}");
            ids.push(answer.id());
        }
    }
    assert_eq!(typed.len(), 2);
    for (payment, end) in ids.iter().zip(["SETTLED", "FAILED"].iter().cycle()) {
        assert_eq!(client.ended_payment(payment).await["status"], *end);
    }
}
