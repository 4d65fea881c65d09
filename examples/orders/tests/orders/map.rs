//! The map that the program prints.

use std::{path::Path, process::Command};

#[test]
fn the_map_in_the_repository_is_what_the_handlers_and_the_saga_declare() {
    let printed = Command::new(env!("CARGO_BIN_EXE_orders")).args(["map", "--format", "json"]).output().unwrap();
    let kept = std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("flow.json")).unwrap();
    let printed = String::from_utf8(printed.stdout).unwrap();
    assert_eq!(kept, printed, "write it anew: cargo run -p orders -- map --format json > examples/orders/flow.json");
}
