//! Whatever a client sends: it is told what is wrong, and nothing is half-written.

use crate::support::{
    Services, Store, both,
    client::{Answer, Client, body},
};

/// Refuses a body under a fresh key.
async fn refused(client: &Client, request: impl Into<Vec<u8>>) -> Answer {
    let key = uuid::Uuid::now_v7().to_string();
    let answer = client.pay(&key, request.into()).await.expect("an answer");
    assert_eq!(answer.content_type, "application/problem+json", "{answer:?}");
    let problem = answer.json();
    assert_eq!(problem["status"], answer.status, "{answer:?}");
    assert!(problem["detail"].as_str().is_some_and(|detail| !detail.is_empty()), "{answer:?}");
    answer
}

/// The services wrote nothing: no payment, no event.
async fn nothing_written(services: &Services) {
    let book = services.book("payment").await;
    assert_eq!(book.number("SELECT count(*) FROM payments").await, 0);
    assert_eq!(book.number("SELECT count(*) FROM malote.outbox").await, 0);
}

fn with_amount(amount: &str) -> String {
    format!(r#"{{"amount": {amount}, "from": "alice", "to": "bob"}}"#)
}

fn with_name(name: &str) -> String {
    body(1500, name, "bob")
}

#[tokio::test]
async fn members_that_are_missing_unknown_or_no_text_are_told() {
    for store in both() {
        let services = Services::run(store.clone(), &["payment"], &[]).await;
        for (request, said) in [
            (r#"{"from": "alice", "to": "bob"}"#, "missing field `amount`"),
            (r#"{"amount": 1500, "to": "bob"}"#, "missing field `from`"),
            (r#"{"amount": 1500, "from": "alice"}"#, "missing field `to`"),
            (r#"{"amount": 1500, "from": 7, "to": "bob"}"#, "invalid type"),
            (r#"{"amount": 1500, "from": null, "to": "bob"}"#, "invalid type"),
            (r#"{"amount": 1500, "from": "alice", "to": "bob", "iff": "rich"}"#, "unknown field `iff`"),
            (r#"{"amount": 1500, "amount": 1, "from": "alice", "to": "bob"}"#, "duplicate field"),
        ] {
            let answer = refused(&services.client, request).await;
            assert!(answer.status == 400 && answer.text.contains(said), "{request}: {answer:?}");
        }
        nothing_written(&services).await;
        services.stop().await;
    }
}

#[tokio::test]
async fn names_are_taken_as_they_come_or_refused() {
    for store in both() {
        let services = Services::run(store.clone(), &["payment"], &[]).await;
        for (name, status, said) in [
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
        ] {
            let answer = refused(&services.client, with_name(name)).await;
            assert!(answer.status == status && answer.text.contains(said), "{name:?}: {answer:?}");
        }
        let both = refused(&services.client, body(0, "", " bob")).await.json();
        let fields: Vec<_> = both["errors"].as_array().expect("a list").iter().map(|e| e["field"].clone()).collect();
        assert_eq!(fields, ["amount", "from", "to"]);
        assert_eq!(both["detail"].as_str().expect("text").split("; ").count(), 3, "{both}");
        nothing_written(&services).await;

        // odd, and nobody's: the ledger says so
        for name in [
            "<script>alert(1)</script>",
            "'; DROP TABLE accounts; --",
            "é".repeat(64).as_str(),
            "ALICE",
            "Ana Souza",
            "עליזה",
            "李雷",
        ] {
            services.client.accepted(1500, name, "bob").await;
        }
        services.stop().await;
    }
}

#[tokio::test]
async fn paths_without_a_payment_are_told() {
    let services = Services::run(Store::Files, &["payment"], &[]).await;
    for (path, status) in
        [("/payment/7", 400), ("/payment/%ff", 400), ("/payments/0197a6b0-8c1e-7d5b-9b3f-2a4c6e8f0a1b", 404)]
    {
        let answer = services.client.get(path).await.expect("an answer");
        assert_eq!((answer.status, &*answer.content_type), (status, "application/problem+json"), "{path} {answer:?}");
    }
    services.stop().await;
}

#[tokio::test]
async fn ac_075_amounts_that_are_not_positive_whole_numbers_are_refused() {
    for store in both() {
        let services = Services::run(store.clone(), &["payment"], &[]).await;
        for amount in ["0", "-1", "-1500", "-9223372036854775808", "1000000000000001"] {
            let answer = refused(&services.client, with_amount(amount)).await;
            assert_eq!(answer.status, 422, "{amount}: {answer:?}");
            assert!(answer.text.contains("must be from 1 to 1000000000000000 minor units"), "{answer:?}");
        }
        let (whole, number) = ("whole minor units (cents), such as 1500", "expected a JSON number");
        for (said, amounts) in [
            (whole, ["1.5", "1500.0", "1e3", "-0"].as_slice()),
            (number, &["\"1500\"", "\"\"", "\"NaN\"", "null", "true", "[1]", "{}"]),
        ] {
            for amount in amounts {
                let answer = refused(&services.client, with_amount(amount)).await;
                assert!(answer.status == 400 && answer.text.contains(said), "{amount}: {answer:?}");
            }
        }
        for amount in ["NaN", "Infinity", "+1", "01", "0x10", "1_000", ".5", "1,5"] {
            let answer = refused(&services.client, with_amount(amount)).await;
            assert!(answer.status == 400 && answer.text.contains("not JSON"), "{amount}: {answer:?}");
        }
        nothing_written(&services).await;
        services.stop().await;
    }
}

#[tokio::test]
async fn ac_074_amounts_beyond_the_range_of_numbers_are_refused() {
    for store in both() {
        let services = Services::run(store.clone(), &["payment"], &[]).await;
        for (amount, status, said) in [
            ("9007199254740992", 422, "must be from 1 to"),
            ("9223372036854775807", 422, "must be from 1 to"),
            ("9223372036854775808", 400, "below 2^63"),
            ("18446744073709551615", 400, "below 2^63"),
            ("18446744073709551616", 400, "below 2^63"),
            ("99999999999999999999", 400, "below 2^63"),
            ("1e400", 400, "number out of range"),
        ] {
            let answer = refused(&services.client, with_amount(amount)).await;
            assert!(answer.status == status && answer.text.contains(said), "{amount}: {answer:?}");
        }
        nothing_written(&services).await;
        for limit in [1, 1_000_000_000_000_000] {
            services.client.accepted(limit, "alice", "bob").await;
        }
        services.stop().await;
    }
}
