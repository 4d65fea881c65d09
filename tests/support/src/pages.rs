//! Compares pages of the manual with the code. A part of a test between `// <<< NAME` and `// >>>` appears in its page
//! unchanged. `MALOTE_WRITE_DOCS=1` rewrites the pages.

use std::{
    env, fs,
    path::{Path, PathBuf},
};

/// The root of the repository.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

pub fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The Rust files in a folder and below it.
pub fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("readable").path());
    let files = entries.flat_map(|path| if path.is_dir() { rust_files(&path) } else { vec![path] });
    files.filter(|path| path.extension().is_some_and(|extension| extension == "rs")).collect()
}

/// Compares a page with its expected text, or rewrites it.
pub fn assert_page(page: &str, expected: &str) {
    if env::var("MALOTE_WRITE_DOCS").is_ok_and(|write| write == "1") {
        fs::write(root().join(page), expected).expect("written");
    } else {
        assert!(read(page) == expected, "{page} is out of date: run this test with MALOTE_WRITE_DOCS=1");
    }
}

/// The part of a test that has this name.
pub fn part<'t>(test: &'t str, name: &str) -> &'t str {
    let begins = format!("// <<< {name}\n");
    test.split_once(&*begins).and_then(|(_, rest)| rest.split_once("// >>>")).expect("the marks").0
}

/// The blocks of Rust in a page are these parts of a test.
pub fn show(page: &str, test: &str, parts: &[&str]) {
    let text = read(page);
    let (mut fresh, mut rest, mut parts) = (String::new(), &*text, parts.iter());
    while let Some((before, after)) = rest.split_once("```rust\n") {
        let (_, behind) = after.split_once("```").expect("an end");
        fresh += &format!("{before}```rust\n{}```", part(test, parts.next().expect("as many blocks as parts")));
        rest = behind;
    }
    fresh += rest;
    assert!(parts.next().is_none(), "{page} lacks a block");
    assert_page(page, &fresh);
}
