//! The direction of imports between the folders of a crate.

use std::{fs, path::Path};
use test_support::pages::root;

/// Each folder may import only those after it.
type Layers = [&'static str];

const CORE: &Layers = &[
    "operate",
    "handler",
    "store",
    "log",
    "transport",
    "identity",
    "routing",
    "saga",
    "delivery",
    "relay",
    "finding",
    "port",
    "event",
    "failure",
    "text",
];
const RUNTIME: &Layers = &[
    "runtime",
    "sidecar",
    "service",
    "tasks",
    "edge",
    "consumer",
    "relay",
    "snapshot",
    "identity",
    "context",
    "saga",
    "handler",
    "outbox",
    "health",
    "telemetry",
    "batching",
    "time",
    "lock",
];
const CONSOLE: &Layers = &["pages", "operate", "access"];
const COMMAND: &Layers = &[
    "reference",
    "commands",
    "check",
    "sidecar",
    "shared",
    "connect",
    "topology",
    "settings",
    "output",
    "input",
    "schema",
];
/// Modules outside the layers, which only name the crate's items or start its program.
const ROOTS: [&str; 5] = ["lib", "main", "internal", "former_names", "planted"];

#[test]
fn imports_point_one_way() {
    let mut found = Vec::new();
    for (package, layers) in
        [("malote-core", CORE), ("malote", RUNTIME), ("malote-console", CONSOLE), ("malote-cli", COMMAND)]
    {
        visit(&root().join("crates").join(package).join("src"), layers, &[], &mut found);
    }
    assert!(
        found.is_empty(),
        "import from a lower folder, by its name, and move shared code down:
{}",
        found.join(
            "
"
        )
    );
}

#[test]
fn each_form_of_a_forbidden_import_is_detected() {
    for (module, source, expected) in [
        ("commands/status", "use crate::{output::{self, say}, commands::{status::a, relay::b}};", 1),
        ("commands/status", "use super::relay;", 1),
        ("commands/status", "use super::*;", 1),
        ("commands/status/tables", "fn f() { super::super::relay::run(super::A) }", 1),
        ("settings", "#[serde(with = \"crate::commands::relay::age\")]", 1),
        ("output", "use crate::{Cli, connect as c, input};", 2),
        ("output", "// crate::Cli\npub(crate) fn f() {}\nmod tests {\n    use super::*;\n}", 0),
        ("output", "pub use crate::connect::Released;\nmacro_rules! m { () => { $crate::Cli } }", 0),
        ("output", "pub(crate) use crate::connect::Private;", 1),
        ("output", "use crate::Service;", 1),
        ("output/tests", "use crate::{Service, connect};", 1),
        ("unlisted", "", 1),
    ] {
        assert_eq!(violations(COMMAND, &Vec::from_iter(module.split('/')), source).len(), expected, "{source}");
    }
}

fn visit(folder: &Path, layers: &Layers, parent: &[&str], found: &mut Vec<String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let module = if name == "mod" { parent.to_vec() } else { [parent, &[name]].concat() };
        if path.is_dir() {
            visit(&path, layers, &module, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") && !ROOTS.contains(&module[0]) {
            found.extend(violations(layers, &module, &fs::read_to_string(&path).unwrap()));
        }
    }
}

fn violations(layers: &Layers, module: &[&str], source: &str) -> Vec<String> {
    if !layers.contains(&module[0]) {
        return vec![format!("{} is in no layer", module[0])];
    }
    let code = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n");
    let (code, tests) = code.split_once("\nmod tests {").unwrap_or((&code, ""));
    let lower = || layers.iter().skip_while(|layer| **layer != module[0]);
    let is_allowed = |path: &Vec<&str>| match path.first() {
        Some(&"commands") => path.get(..2) == module.get(..2),
        first => lower().any(|layer| Some(layer) == first),
    };
    let mut all = [imports(module, code), imports(&[module, &["tests"]].concat(), tests)].concat();
    // a part's tests may define their service with the public builder
    if module.ends_with(&["tests"]) || source.starts_with("//! Tests: ") {
        all.retain(|path| path != &["Service"]);
    }
    let forbidden = all.into_iter().filter(|path| !is_allowed(path));
    forbidden.map(|path| format!("{} imports {}", module.join("::"), path.join("::"))).collect()
}

/// The absolute form of each path that starts with `crate` or `super`.
fn imports<'a>(module: &[&'a str], code: &'a str) -> Vec<Vec<&'a str>> {
    let mut paths = Vec::new();
    let starts = code.match_indices("crate::").chain(code.match_indices("super::"));
    // A re-export keeps a released path, and a macro's path is resolved in the caller's crate.
    let is_import = |before: &str| !["::", "pub use ", "$"].iter().any(|end| before.ends_with(end));
    for (at, _) in starts.filter(|(at, _)| is_import(&code[..*at])) {
        expand(module.to_vec(), &code[at..], &mut paths);
    }
    paths
}

/// Reads one path or group of paths, and returns the text after it.
fn expand<'a>(mut path: Vec<&'a str>, text: &'a str, paths: &mut Vec<Vec<&'a str>>) -> &'a str {
    if let Some(mut rest) = text.strip_prefix('{') {
        loop {
            rest = rest.trim_start_matches([',', ' ', '\n']);
            if let Some(after) = rest.strip_prefix('}') {
                return after;
            }
            rest = expand(path.clone(), rest, paths);
            rest = &rest[rest.find([',', '}']).unwrap()..];
        }
    }
    let (name, rest) = text.split_at(text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap());
    match name {
        "crate" => path.clear(),
        "super" => drop(path.pop()),
        _ => path.push(name),
    }
    if let Some(rest) = rest.strip_prefix("::") {
        return expand(path, rest, paths);
    }
    paths.push(path);
    rest
}
