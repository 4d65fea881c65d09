//! Reads the named SQL statements of the crates, without the product's parser.

use crate::pages::root;
use std::fs;

/// The name and text of each statement in a folder of `crates`, such as `malote-sqlite/sql`. Migrations have no names.
pub fn all(folder: &str) -> Vec<(String, String)> {
    let mut all: Vec<(String, String)> = Vec::new();
    for entry in fs::read_dir(root().join("crates").join(folder)).expect("a folder") {
        let Ok(file) = fs::read_to_string(entry.expect("readable").path()) else { continue };
        for line in file.lines().skip_while(|line| !line.starts_with("-- name: ")) {
            match line.strip_prefix("-- name: ") {
                Some(name) => all.push((name.to_owned(), String::new())),
                None => all.last_mut().expect("a name").1.extend([line, "\n"]),
            }
        }
    }
    all
}

/// One statement of the PostgreSQL store, without its lines of comments.
pub fn postgres(name: &str) -> String {
    let (_, text) = all("malote-postgres/sql").into_iter().find(|(found, _)| found == name).expect(name);
    Vec::from_iter(text.trim_end().lines().filter(|line| !line.starts_with("--"))).join("\n")
}
