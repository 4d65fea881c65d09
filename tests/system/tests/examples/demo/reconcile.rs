//! The examples' rules on SQLite, and the divergence of the first screen.

use super::{order, pay, start};
use serde_json::Value;
use system_tests::System;

/// Runs all rules, and returns their differences.
fn differences(system: &System, exit_code: i32) -> Vec<Value> {
    let output = system.command("malote").args(["reconcile", "--json", "--wait", "120"]).output().unwrap();
    assert_eq!(output.status.code(), Some(exit_code), "{output:?}");
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let rules = report["rules"].as_array().unwrap();
    assert!(rules.len() == 3 && rules.iter().all(|rule| rule["counts"]["keys"] == 1), "{report}");
    rules.iter().flat_map(|rule| rule["differences"].as_array().unwrap()).cloned().collect()
}

#[tokio::test]
async fn the_services_agree_until_a_divergence_is_planted() {
    let (system, client) = start(&[]).await;
    assert_eq!(client.post("/diverge", None, "").await.status, 409);
    let payment = pay(&client, 1500).await;
    for (card, outcome) in [("tok_ok", "CONFIRMED"), ("tok_declined", "REJECTED")] {
        let id = order(&client, card, "Rua das Flores 1").await;
        assert_eq!(client.settled_order(&id).await["outcome"], outcome);
    }
    client.ended_payment(&payment).await;
    assert!(differences(&system, 0).is_empty());

    let answer = client.post("/diverge", None, "").await;
    assert!(answer.text.contains(&payment), "{answer:?}");
    let found = differences(&system, 1);
    assert!(found.len() == 1 && found[0]["key"] == payment && found[0]["kind"] == "unequal", "{found:?}");
}
