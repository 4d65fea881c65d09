//! The direction of imports in `src/`.

use std::{fs, path::Path};

/// Each folder may import those after it.
const LAYERS: [&str; 9] =
    ["reference", "commands", "shared", "connect", "topology", "settings", "output", "input", "schema"];

#[test]
fn imports_point_one_way() {
    let mut found = Vec::new();
    visit(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"), &[], &mut found);
    assert!(found.is_empty(), "move what is shared to a lower layer (see main.rs):\n{}", found.join("\n"));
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
    ] {
        assert_eq!(violations(&Vec::from_iter(module.split('/')), source).len(), expected, "{source}");
    }
}

fn visit(folder: &Path, parent: &[&str], found: &mut Vec<String>) {
    for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
        let name = path.file_stem().unwrap().to_str().unwrap();
        let module = if name == "mod" { parent.to_vec() } else { [parent, &[name]].concat() };
        if path.is_dir() {
            visit(&path, &module, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") && LAYERS.contains(&module[0]) {
            found.extend(violations(&module, &fs::read_to_string(&path).unwrap()));
        }
    }
}

fn violations(module: &[&str], source: &str) -> Vec<String> {
    let code = source.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n");
    let (code, tests) = code.split_once("\nmod tests {").unwrap_or((&code, ""));
    let lower = || LAYERS.iter().skip_while(|layer| **layer != module[0]);
    let is_allowed = |path: &Vec<&str>| match path.first() {
        Some(&"commands") => path.get(..2) == module.get(..2),
        first => lower().any(|layer| Some(layer) == first),
    };
    let all = [imports(module, code), imports(&[module, &["tests"]].concat(), tests)].concat();
    let forbidden = all.into_iter().filter(|path| !is_allowed(path));
    forbidden.map(|path| format!("{} imports {}", module.join("::"), path.join("::"))).collect()
}

/// The absolute form of each path that starts with `crate` or `super`.
fn imports<'a>(module: &[&'a str], code: &'a str) -> Vec<Vec<&'a str>> {
    let mut paths = Vec::new();
    let starts = code.match_indices("crate::").chain(code.match_indices("super::"));
    for (at, _) in starts.filter(|(at, _)| !code[..*at].ends_with("::")) {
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
