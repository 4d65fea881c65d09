//! Compares `urls.md` with the URL parsers. It reads their source, because a build may lack their crates.

use super::read;
use std::collections::BTreeSet;

/// The names in the string literals between two marks of a source file.
fn literals(file: &str, from: &str, to: &str) -> Vec<String> {
    let source = read(&format!("../../crates/{file}"));
    let part = source.split_once(from).and_then(|(_, rest)| rest.split_once(to)).expect(from).0;
    // of a match arm, only the pattern
    let lines = part.lines().filter_map(|line| line.split("=>").next());
    let literals = lines.flat_map(|line| line.split('"').skip(1).step_by(2));
    literals.filter(|text| !text.contains(' ')).map(normalized).filter(|name| !name.is_empty()).collect()
}

/// Drops punctuation and upper-case placeholders.
fn normalized(name: &str) -> String {
    name.chars().filter(char::is_ascii_lowercase).collect()
}

#[test]
fn the_reference_lists_the_url_parameters_that_are_parsed() {
    let postgres = [
        literals("malote-postgres/src/url/mod.rs", "const PASSED_ON", "\n];"),
        literals("malote-postgres/src/url/mod.rs", "match key.as_str()", "_ => match"),
        literals("malote-postgres/src/url/tls.rs", "const VARIABLES", "\n];"),
    ];
    let page = read("urls.md");
    for (heading, parsed) in [
        ("## PostgreSQL parameters", postgres.concat()),
        ("## Log parameters", literals("malote-postgres/src/log/builder.rs", "let (url_schema", ";")),
        ("## Kafka parameters", literals("malote-kafka/src/config/mod.rs", "fn parameter(", "_ => self.set")),
    ] {
        let section = page.split_once(heading).expect(heading).1.lines().take_while(|line| !line.starts_with('#'));
        let cells = section.filter_map(|line| line.split('|').nth(1));
        let listed = cells.flat_map(|cell| cell.split('`').skip(1).step_by(2)).map(normalized);
        assert_eq!(BTreeSet::from_iter(listed), BTreeSet::from_iter(parsed), "{heading}");
    }
}
