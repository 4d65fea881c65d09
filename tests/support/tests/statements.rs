//! The names of the SQL statements agree with the code that uses them.

use std::{collections::BTreeSet, fs};
use test_support::{
    pages::{root, rust_files},
    statements,
};

/// A folder of statements, and the call that takes their names.
const FOLDERS: [(&str, &str); 5] = [
    ("malote-postgres/sql", "sql::statement"),
    ("malote-postgres/sql/log", "LOG.text"),
    ("malote-sqlite/sql", "sql::statement"),
    ("malote-sqlite/sql/embedded", "sql::embedded"),
    ("malote-console/sql", "sql::statement"),
];

fn source(package: &str) -> String {
    let files = rust_files(&root().join("crates").join(package).join("src"));
    String::from_iter(files.iter().map(|file| fs::read_to_string(file).unwrap()))
}

/// The code that runs a store's statements through `Query`.
fn shared_source() -> String {
    ["malote-core", "malote", "malote-console", "malote-cli"].map(source).concat()
}

fn package(folder: &str) -> &str {
    folder.split('/').next().unwrap()
}

fn names(folder: &str) -> BTreeSet<String> {
    statements::all(folder).into_iter().map(|(name, _)| name).collect()
}

/// The texts between each `open` and the next `close`.
fn between<'a>(source: &'a str, open: &str, close: &str) -> Vec<&'a str> {
    source.split(open).skip(1).filter_map(|rest| Some(rest.split_once(close)?.0)).collect()
}

/// The names that a store's own code asks for: in calls, and as fields of PostgreSQL's `statements!`.
fn requested(folder: &str, call: &str) -> BTreeSet<String> {
    let source = source(package(folder));
    let list = if folder.ends_with("log") { " in LOG:" } else { " in STORE:" };
    let fields = between(&source, list, ");").into_iter().flat_map(|list| list.split(',')).map(str::trim);
    let calls = between(&source, &format!("{call}(\""), "\"");
    fields.chain(calls).filter(|name| !name.is_empty()).map(str::to_owned).collect()
}

#[test]
fn no_name_is_defined_twice() {
    for (folder, _) in FOLDERS {
        let mut seen = BTreeSet::new();
        for (name, _) in statements::all(folder) {
            assert!(seen.insert(name.clone()), "{folder} defines {name} twice");
        }
    }
}

#[test]
fn every_file_of_statements_is_compiled_in() {
    for (folder, _) in FOLDERS {
        let (source, path) = (source(package(folder)), folder.split_once('/').unwrap().1);
        for file in fs::read_dir(root().join("crates").join(folder)).unwrap().map(Result::unwrap) {
            let include = format!("/{path}/{}\")", file.file_name().display());
            assert!(file.path().is_dir() || source.contains(&include), "nothing includes {}", file.path().display());
        }
    }
}

#[test]
fn every_requested_name_is_defined() {
    for (folder, call) in FOLDERS {
        let unknown = &requested(folder, call) - &names(folder);
        assert!(unknown.is_empty(), "{folder} lacks {unknown:?}");
    }
    let (postgres, sqlite) = (names("malote-postgres/sql"), names("malote-sqlite/sql"));
    let unneeded = between(&source("malote-sqlite"), "const UNNEEDED", "];").concat();
    for name in between(&shared_source(), "Query::new(\"", "\"") {
        assert!(postgres.contains(name), "PostgreSQL lacks {name}");
        assert!(sqlite.contains(name) || unneeded.contains(&format!("\"{name}\"")), "SQLite lacks {name}");
    }
}

#[test]
fn every_statement_is_used() {
    let shared = shared_source();
    for (folder, call) in FOLDERS {
        let is_store = ["malote-postgres/sql", "malote-sqlite/sql"].contains(&folder);
        let (own, mut unused) = (source(package(folder)), &names(folder) - &requested(folder, call));
        unused.retain(|name| {
            let literal = format!("\"{name}\"");
            !(is_store && (shared.contains(&literal) || own.contains(&format!("Query::new({literal})"))))
        });
        assert!(unused.is_empty(), "nothing runs {unused:?} of {folder}");
    }
}
