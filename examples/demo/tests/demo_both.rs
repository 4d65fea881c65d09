//! Both systems answer at one address, and both come to an end.
#![allow(missing_docs)]

use malote_testkit::servers;
use serde_json::{Value, json};
use std::{
    collections::HashMap,
    io::{BufRead as _, BufReader, Read as _},
    path::Path,
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

struct Program(Child);

impl Drop for Program {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Asks until the answer holds.
async fn until(http: &reqwest::Client, url: String, holds: impl Fn(&Value) -> bool) -> Value {
    let end = Instant::now() + Duration::from_secs(120);
    loop {
        let answer: Option<Value> = match http.get(&url).send().await {
            Ok(answer) => answer.json().await.ok(),
            Err(_) => None,
        };
        if let Some(answer) = answer.as_ref().filter(|answer| holds(answer)) {
            return answer.clone();
        }
        assert!(Instant::now() < end, "in vain: {url}: {answer:?}");
        tokio::time::sleep(Duration::from_millis(20)).await; // between two looks
    }
}

/// The program, and where it answers.
async fn started(http: &reqwest::Client, port: &servers::Port, folder: &Path) -> (Program, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_demo"));
    command.env("MALOTE_HTTP", format!("127.0.0.1:{}", port.number())).env("MALOTE_DATA", folder);
    let program = Program(servers::bound(&command).stdout(Stdio::piped()).spawn().unwrap());
    let base = format!("http://127.0.0.1:{}", port.number());
    until(http, format!("{base}/ready"), |ready| ready["status"] == "ready").await;
    (program, base)
}

#[tokio::test]
async fn payments_and_orders_answer_at_one_address() {
    let (port, folder, http) = (servers::Port::claim().unwrap(), tempfile::tempdir().unwrap(), reqwest::Client::new());
    let (_program, base) = started(&http, &port, folder.path()).await;
    let post = async |path: &str, body: Value| -> String {
        let sent = http.post(format!("{base}{path}")).header("Idempotency-Key", path).json(&body).send().await.unwrap();
        assert_eq!(sent.status(), 202);
        sent.json::<Value>().await.unwrap()["id"].as_str().unwrap().to_owned()
    };
    let payment = post("/payment", json!({"amount": 1500, "from": "alice", "to": "bob"})).await;
    let items = json!([{"sku": "book", "quantity": 1}]);
    let order = post("/orders", json!({"items": items, "card": "tok_ok", "address": "Rua das Flores 1"})).await;
    until(&http, format!("{base}/payment/{payment}"), |payment| payment["status"] != "CREATED").await;
    until(&http, format!("{base}/orders/{order}"), |order| order["outcome"] == "CONFIRMED").await;
}

#[tokio::test]
async fn the_first_screen_is_five_lines_and_the_console_is_at_its_path() {
    let (port, folder, http) = (servers::Port::claim().unwrap(), tempfile::tempdir().unwrap(), reqwest::Client::new());
    let (mut program, base) = started(&http, &port, folder.path()).await;
    let page = http.get(format!("{base}/console")).send().await.unwrap().text().await.unwrap();
    assert!(page.contains("<h1>Overview</h1>") && page.contains("Read-only"), "{page}");
    let (mut output, mut screen) = (program.0.stdout.take().unwrap(), String::new());
    drop(program);
    output.read_to_string(&mut screen).unwrap();
    assert_eq!(screen.lines().count(), 5, "{screen}");
}

#[tokio::test]
async fn a_failure_is_logged_as_json_with_key_type_and_correlation_id() {
    let (port, folder, http) = (servers::Port::claim().unwrap(), tempfile::tempdir().unwrap(), reqwest::Client::new());
    std::fs::create_dir(folder.path().join("faults")).unwrap();
    std::fs::write(folder.path().join("faults/ledger"), "final").unwrap();
    let address = format!("127.0.0.1:{}", port.number());
    let mut command = Command::new(env!("CARGO_BIN_EXE_demo"));
    command.env("MALOTE_HTTP", &address).env("MALOTE_DATA", folder.path());
    command.env("MALOTE_LOG", "json").env("RUST_LOG", "warn");
    let mut program = Program(servers::bound(&command).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap());
    until(&http, format!("http://{address}/ready"), |ready| ready["status"] == "ready").await;
    let sent = http.post(format!("http://{address}/payment")).header("Idempotency-Key", "1");
    let sent = sent.json(&json!({"amount": 1, "from": "alice", "to": "bob"})).send().await.unwrap();
    let payment: Value = sent.json().await.unwrap();

    let mut log = BufReader::new(program.0.stderr.take().unwrap()).lines().map(Result::unwrap);
    let found = tokio::task::spawn_blocking(move || log.find(|line| line.contains("told to fail")).unwrap());
    let line = tokio::time::timeout(Duration::from_secs(120), found).await.unwrap().unwrap();
    let line: Value = serde_json::from_str(&line).unwrap();
    assert_eq!((&line["key"], line["type"].as_str()), (&payment["id"], Some("payment.approved.v1")));
    assert!(line["correlation_id"].is_string(), "{line}");
}

/// The payments that the README proposes, as they are typed there: what is said of them holds each time.
#[tokio::test]
async fn the_first_payments_end_as_the_readme_says() {
    let readme = include_str!("../../../README.md").replace("\\\n", " ");
    let typed = readme.lines().filter(|line| line.starts_with("curl -X POST http://localhost:8080/payment "));
    let typed: Vec<Vec<String>> = typed.map(|line| shlex::split(line).unwrap()).collect();
    let (port, folder, http) = (servers::Port::claim().unwrap(), tempfile::tempdir().unwrap(), reqwest::Client::new());
    let (_program, base) = started(&http, &port, folder.path()).await;
    let mut ends = Vec::new();
    // many keys: one may be lucky
    for n in 0..30 {
        for words in &typed {
            let after =
                |option: &'static str| words.windows(2).filter(move |two| two[0] == option).map(|two| two[1].as_str());
            let mut headers =
                HashMap::from([("Content-Type".to_owned(), "application/x-www-form-urlencoded".to_owned())]); // curl's own
            for (name, value) in after("-H").filter_map(|header| header.split_once(": ")) {
                headers.insert(
                    name.to_owned(),
                    if name.eq_ignore_ascii_case("idempotency-key") { format!("{value}{n}") } else { value.to_owned() },
                );
            }
            let sent = http.post(format!("{base}/payment")).headers((&headers).try_into().unwrap());
            let sent = sent.body(after("-d").next().unwrap().to_owned()).send().await.unwrap();
            assert_eq!(sent.status(), 202, "{words:?}");
            ends.push(sent.json::<Value>().await.unwrap()["id"].as_str().unwrap().to_owned());
        }
    }
    assert_eq!(typed.len(), 2);
    for (payment, end) in ends.iter().zip(["SETTLED", "FAILED"].iter().cycle()) {
        let ended = until(&http, format!("{base}/payment/{payment}"), |payment| payment["status"] != "CREATED").await;
        assert_eq!(ended["status"], *end, "{ended}");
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
