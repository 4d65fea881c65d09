//! The map that the program prints.

use malote::topology::Topology;
use std::process::Command;

fn map(arguments: &[&str]) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_payments")).arg("map").args(arguments).output().expect("starts");
    String::from_utf8(output.stdout).expect("text")
}

#[test]
fn the_map_is_that_of_the_handlers_and_the_kept_one_is_fresh() {
    let (kept, json) = (include_str!("../../flow.json"), map(&["--format", "json"]));
    assert_eq!(kept, json, "write it anew: cargo run -p payments -- map --format json > examples/payments/flow.json");
    let flow: Topology = serde_json::from_str(&json).expect("a flow");
    assert_eq!(flow.check(), []);
    assert_eq!(map(&[]), flow.text());
    assert_eq!(map(&["--format", "mermaid"]), flow.mermaid());
    assert_eq!(map(&["--format", "dot"]), flow.dot());
}
