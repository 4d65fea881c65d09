//! Both systems answer at one address, and both come to an end.
#![allow(missing_docs)]

mod common;

use common::{Demo, TIMEOUT, accepted, break_service};
use serde_json::Value;
use std::{
    collections::HashMap,
    io::{BufRead as _, BufReader},
    process::{Command, Stdio},
};

#[tokio::test]
async fn payments_and_orders_answer_at_one_address() {
    let demo = Demo::start().await;
    let (payment, order) = (demo.client.pay(1500).await, demo.client.order("tok_ok", "Rua das Flores 1").await);
    assert_eq!(demo.client.outcome(&payment).await, "SETTLED");
    demo.client.get_until(&format!("/orders/{order}"), |order| order["outcome"] == "CONFIRMED").await;
}

#[tokio::test]
async fn the_first_screen_is_five_lines_and_the_console_is_at_its_path() {
    let mut demo = Demo::start().await;
    let page = reqwest::get(format!("{}/console", demo.client.base)).await.unwrap().text().await.unwrap();
    assert!(page.contains("<h1>Overview</h1>") && page.contains("Read-only"), "{page}");
    demo.child.kill().unwrap();
    let screen = std::io::read_to_string(demo.child.stdout.take().unwrap()).unwrap();
    assert_eq!(screen.lines().count(), 5, "{screen}");
}

#[tokio::test]
async fn a_failure_is_logged_as_json_with_key_type_and_correlation_id() {
    let mut demo = Demo::spawn(&[("MALOTE_LOG", "json"), ("RUST_LOG", "warn")], Stdio::piped());
    demo.client.ready().await;
    break_service(demo.folder.path(), "ledger", "final");
    let payment = demo.client.pay(1).await;

    let mut log = BufReader::new(demo.child.stderr.take().unwrap()).lines().map(Result::unwrap);
    let found = tokio::task::spawn_blocking(move || log.find(|line| line.contains("told to fail")).unwrap());
    let line = tokio::time::timeout(TIMEOUT, found).await.unwrap().unwrap();
    let line: Value = serde_json::from_str(&line).unwrap();
    assert_eq!((line["key"].as_str(), line["type"].as_str()), (Some(&*payment), Some("payment.approved.v1")));
    assert!(line["correlation_id"].is_string(), "{line}");
}

/// The payments that the README proposes, as they are typed there: what is said of them holds each time.
#[tokio::test]
async fn the_first_payments_end_as_the_readme_says() {
    let readme = include_str!("../../../README.md").replace("\\\n", " ");
    let typed = readme.lines().filter(|line| line.starts_with("curl -X POST http://localhost:8080/payment "));
    let typed: Vec<Vec<String>> = typed.map(|line| shlex::split(line).unwrap()).collect();
    let demo = Demo::start().await;
    let mut ids = Vec::new();
    // many keys: one may be lucky
    for n in 0..30 {
        for words in &typed {
            let after =
                |option: &'static str| words.windows(2).filter(move |two| two[0] == option).map(|two| two[1].as_str());
            let mut headers: HashMap<String, String> = HashMap::new();
            // curl's own comes first
            for header in ["Content-Type: application/x-www-form-urlencoded"].into_iter().chain(after("-H")) {
                let (name, value) = header.split_once(": ").unwrap();
                let suffix = if name.eq_ignore_ascii_case("idempotency-key") { n.to_string() } else { String::new() };
                headers.insert(name.to_owned(), format!("{value}{suffix}"));
            }
            let request = demo.client.http.post(format!("{}/payment", demo.client.base));
            let request = request.headers((&headers).try_into().unwrap()).body(after("-d").next().unwrap().to_owned());
            ids.push(accepted(request).await);
        }
    }
    assert_eq!(typed.len(), 2);
    for (payment, end) in ids.iter().zip(["SETTLED", "FAILED"].iter().cycle()) {
        assert_eq!(demo.client.outcome(payment).await, *end);
    }
}

/// Whatever is opened first, the folder's own setting is what a person can change.
#[tokio::test]
async fn a_folder_that_nothing_can_be_written_to_is_told_with_its_setting() {
    // nobody may make a file there, not even root
    let output = Command::new(env!("CARGO_BIN_EXE_demo")).env("MALOTE_DATA", "/proc").output().unwrap();
    let err = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{err}");
    assert!(err.contains("MALOTE_DATA: /proc/") && err.contains("can this user write to it"), "{err}");
}
