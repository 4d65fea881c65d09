//! The program in `docs/relay.md`. A system test types the page's commands.

use crate::common::root;

#[test]
fn the_page_shows_the_consumer_as_it_is() {
    let page = std::fs::read_to_string(root().join("docs/relay.md")).expect("readable");
    let blocks = page.split("```rust\n").skip(1).map(|rest| rest.split_once("```").expect("an end").0);
    let shown: String = blocks.collect();
    assert!(
        !shown.is_empty() && include_str!("../../examples/fraud.rs").ends_with(&shown),
        "docs/relay.md shows another program than examples/fraud.rs"
    );
}
