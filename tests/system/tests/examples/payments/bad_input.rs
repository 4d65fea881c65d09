//! Whatever a client sends: it is told what is wrong and nothing is half-written, or it is taken exactly.

use super::mails;
use system_tests::{
    Answer, Backend, Client, Database, System,
    payments::{assert_consistent, body},
};

/// Sends a body under a fresh key; the answer must be a problem document.
async fn problem(client: &Client, request: String) -> Answer {
    let answer = client.post_payment(&uuid::Uuid::now_v7().to_string(), &request).await;
    assert_eq!(answer.content_type, "application/problem+json", "{answer:?}");
    let problem = answer.json();
    assert_eq!(problem["status"], answer.status, "{answer:?}");
    assert!(problem["detail"].as_str().is_some_and(|detail| !detail.is_empty()), "{answer:?}");
    answer
}

async fn assert_nothing_written(system: &System) {
    let db = system.db("payment").await;
    assert_eq!(db.number("SELECT count(*) FROM payments").await, 0);
    assert_eq!(db.number("SELECT count(*) FROM malote.outbox").await, 0);
}

/// On both stores, each of `bad` gets its status and text and writes nothing; then each of `good` is accepted.
async fn assert_validates(request: impl Fn(&str) -> String, bad: &[(&str, u16, &str)], good: &[&str]) {
    for backend in Backend::each_store() {
        let system = System::start(backend, &["payment"], &[]).await;
        let client = system.client("payment");
        for &(input, status, text) in bad {
            let answer = problem(&client, request(input)).await;
            assert!(answer.status == status && answer.text.contains(text), "{}: {answer:?}", request(input));
        }
        assert_nothing_written(&system).await;
        for (key, &input) in good.iter().enumerate() {
            let answer = client.post_payment(&format!("good-{key}"), &request(input)).await;
            assert_eq!(answer.status, 202, "{answer:?}");
        }
        system.stop().await;
    }
}

fn with_amount(amount: &str) -> String {
    format!(r#"{{"amount": {amount}, "from": "alice", "to": "bob"}}"#)
}

#[tokio::test]
async fn members_that_are_missing_unknown_or_no_text_are_refused() {
    let bad = [
        (r#"{"from": "alice", "to": "bob"}"#, "missing field `amount`"),
        (r#"{"amount": 1500, "to": "bob"}"#, "missing field `from`"),
        (r#"{"amount": 1500, "from": "alice"}"#, "missing field `to`"),
        (r#"{"amount": 1500, "from": 7, "to": "bob"}"#, "invalid type"),
        (r#"{"amount": 1500, "from": null, "to": "bob"}"#, "invalid type"),
        (r#"{"amount": 1500, "from": "alice", "to": "bob", "iff": "rich"}"#, "unknown field `iff`"),
        (r#"{"amount": 1500, "amount": 1, "from": "alice", "to": "bob"}"#, "duplicate field"),
    ];
    assert_validates(str::to_owned, &bad.map(|(request, text)| (request, 400, text)), &[]).await;
}

#[tokio::test]
async fn names_are_taken_as_they_come_or_refused() {
    let bad = [
        ("", 422, "`from` has 0 characters"),
        ("alice\u{0}", 400, "NUL"),
        ("alice\nbob", 400, "control character U+000A"),
        ("al\u{1b}[31mice", 400, "control character U+001B"),
        ("al\u{85}ice", 400, "control character U+0085"),
        ("alice\u{202e}", 400, "control character U+202E"),
        ("al\u{200b}ice", 400, "control character U+200B"),
        ("\u{feff}alice", 400, "control character U+FEFF"),
        ("\u{2066}alice\u{2069}", 400, "control character U+2066"),
        (" alice", 422, "white space"),
        ("alice\u{a0}", 422, "white space"),
        ("   ", 422, "white space"),
        (&"a".repeat(65), 422, "65 characters"),
    ];
    // odd, and nobody's: the ledger says so
    let longest = "é".repeat(64);
    let good =
        ["<script>alert(1)</script>", "'; DROP TABLE accounts; --", &longest, "ALICE", "Ana Souza", "עליזה", "李雷"];
    assert_validates(|name| body(1500, name, "bob"), &bad, &good).await;
}

#[tokio::test]
async fn all_invalid_fields_are_listed_at_once() {
    for backend in Backend::each_store() {
        let system = System::start(backend, &["payment"], &[]).await;
        let client = system.client("payment");
        let problem = problem(&client, body(0, "", " bob")).await.json();
        let fields: Vec<_> = problem["errors"].as_array().expect("a list").iter().map(|e| e["field"].clone()).collect();
        assert_eq!(fields, ["amount", "from", "to"]);
        assert_eq!(problem["detail"].as_str().expect("text").split("; ").count(), 3, "{problem}");
        assert_nothing_written(&system).await;
        system.stop().await;
    }
}

#[tokio::test]
async fn paths_without_a_payment_are_refused() {
    let system = System::start(Backend::files(), &["payment"], &[]).await;
    let client = system.client("payment");
    for (path, status) in
        [("/payment/7", 400), ("/payment/%ff", 400), ("/payments/0197a6b0-8c1e-7d5b-9b3f-2a4c6e8f0a1b", 404)]
    {
        let answer = client.get(path).await;
        assert_eq!((answer.status, &*answer.content_type), (status, "application/problem+json"), "{path} {answer:?}");
    }
    system.stop().await;
}

#[tokio::test]
async fn amounts_that_are_not_positive_whole_numbers_are_refused() {
    let groups: [(&[&str], _, _); 4] = [
        (
            &["0", "-1", "-1500", "-9223372036854775808", "1000000000000001"],
            422,
            "must be from 1 to 1000000000000000 minor units",
        ),
        (&["1.5", "1500.0", "1e3", "-0"], 400, "whole minor units (cents), such as 1500"),
        (&["\"1500\"", "\"\"", "\"NaN\"", "null", "true", "[1]", "{}"], 400, "expected a JSON number"),
        (&["NaN", "Infinity", "+1", "01", "0x10", "1_000", ".5", "1,5"], 400, "not JSON"),
    ];
    let bad = groups.into_iter().flat_map(|(amounts, status, text)| amounts.iter().map(move |a| (*a, status, text)));
    assert_validates(with_amount, &Vec::from_iter(bad), &[]).await;
}

#[tokio::test]
async fn amounts_beyond_the_range_of_numbers_are_refused() {
    let bad = [
        ("9007199254740992", 422, "must be from 1 to"),
        ("9223372036854775807", 422, "must be from 1 to"),
        ("9223372036854775808", 400, "below 2^63"),
        ("18446744073709551615", 400, "below 2^63"),
        ("18446744073709551616", 400, "below 2^63"),
        ("99999999999999999999", 400, "below 2^63"),
        ("1e400", 400, "number out of range"),
    ];
    assert_validates(with_amount, &bad, &["1", "1000000000000000"]).await;
}

/// Everything that reaches fraud is approved, whatever its amount.
const TRUSTING: &[(&str, &str)] = &[
    ("MALOTE_FRAUD_APPROVE_PERCENT", "100"),
    ("MALOTE_FRAUD_LIMIT", "9223372036854775807"),
    ("MALOTE_MAX_AMOUNT", "9223372036854775807"),
];

#[tokio::test]
async fn large_amounts_keep_every_digit() {
    for backend in Backend::each_store() {
        let system = System::start(backend, &["payments"], TRUSTING).await;
        let client = system.client("payments");
        let (ledger, fraud) = (system.db("ledger").await, system.db("fraud").await);
        let whale = "INSERT INTO accounts (name, opening, balance) VALUES
        ('whale', 1000000000000000000, 1000000000000000000)";
        ledger.execute(whale).await.expect("written");
        // 2^53 + 1: the first whole number that a double cannot hold
        let amount = 9_007_199_254_740_993;
        let id = client.pay(amount, "whale", "bob").await;
        assert_eq!(client.ended_payment(&id).await["status"], "SETTLED");
        let answer = client.get(&format!("/payment/{id}")).await;
        assert!(answer.text.contains("\"amount\":9007199254740993,"), "{answer:?}");
        assert_consistent(&system, &[id]).await;
        assert_eq!(ledger.number("SELECT min(amount) FROM entries").await, amount);
        assert_eq!(ledger.number("SELECT max(amount) FROM entries").await, amount);
        assert_eq!(fraud.number("SELECT amount FROM decisions").await, amount);
        let log = Database::open(&system.backend.path("log.db").to_string_lossy()).await;
        let payloads = log.texts("SELECT CAST(payload AS TEXT) FROM record").await;
        assert!(payloads.iter().all(|payload| payload.contains("\"amount\":9007199254740993,")), "{payloads:?}");
        let mails = mails(&system);
        assert!(mails[0].contains("90071992547409.93 from whale to bob"), "{mails:?}");
        system.stop().await;
    }
}
