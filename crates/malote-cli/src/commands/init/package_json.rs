//! Completes the `package.json` that installing malote has created. Existing entries keep their values and order.

use serde_json::{Result, value::RawValue};
use std::collections::HashMap;

const DEPENDENCIES: [&str; 2] = ["dependencies", "devDependencies"];
/// The `test` script of `npm init`, which only fails.
const PLACEHOLDER: &str = r#""echo \"Error: no test specified\" && exit 1""#;

/// The members of an object, with their values as JSON text.
type Members = Vec<(String, String)>;

/// Adds the keys, scripts and dependencies that `existing` lacks.
pub fn merge(existing: &str, template: &str) -> Result<String> {
    let mut package = members(existing)?;
    let section = |package: &Members, name: &str| members(get(package, name).unwrap_or("{}"));
    let installed = [section(&package, DEPENDENCIES[0])?, section(&package, DEPENDENCIES[1])?].concat();
    for (key, value) in members(template)? {
        if key == "scripts" || DEPENDENCIES.contains(&key.as_str()) {
            let mut own = section(&package, &key)?;
            for (name, value) in members(&value)? {
                if get(if key == "scripts" { &own } else { &installed }, &name).is_none_or(|old| old == PLACEHOLDER) {
                    set(&mut own, name, value);
                }
            }
            set(&mut package, key, write(&own, "  "));
        } else if get(&package, &key).is_none() {
            package.push((key, value));
        }
    }
    Ok(write(&package, "") + "\n")
}

fn members(object: &str) -> Result<Members> {
    let mut members = Vec::from_iter(serde_json::from_str::<HashMap<String, &RawValue>>(object)?);
    // the values are slices of `object`, so their addresses give the order
    members.sort_by_key(|(_, value)| value.get().as_ptr());
    Ok(members.into_iter().map(|(key, value)| (key, value.get().to_owned())).collect())
}

fn get<'a>(members: &'a Members, key: &str) -> Option<&'a str> {
    members.iter().find(|(own, _)| own == key).map(|(_, value)| value.as_str())
}

fn set(members: &mut Members, key: String, value: String) {
    match members.iter_mut().find(|(own, _)| *own == key) {
        Some((_, own)) => *own = value,
        None => members.push((key, value)),
    }
}

fn write(members: &Members, indent: &str) -> String {
    let lines = members.iter().map(|(key, value)| format!("\n{indent}  {}: {value}", serde_json::json!(key)));
    format!("{{{}\n{indent}}}", Vec::from_iter(lines).join(","))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merging_keeps_each_value_and_the_order_and_adds_the_rest() {
        let mut random = fastrand::Rng::with_seed(54);
        let mut object = |value: &str| {
            let mut keys = ["z", "a\"b", "é", "m", ""];
            random.shuffle(&mut keys);
            Members::from_iter(keys[..random.usize(..=5)].iter().map(|key| (key.to_string(), value.to_owned())))
        };
        for section in ["scripts", "dependencies"].repeat(100) {
            let (own, other) = (object("[1.10, {}]"), object("2"));
            let package = |members: &Members| write(&vec![(section.into(), write(members, ""))], "");
            let nested = members(&merge(&package(&own), &package(&other)).unwrap()).unwrap().remove(0).1;
            for merged in [nested, merge(&write(&own, ""), &write(&other, "")).unwrap()] {
                let merged = members(&merged).unwrap();
                assert!(merged.starts_with(&own) && other.iter().all(|(key, _)| get(&merged, key).is_some()));
            }
        }
    }
}
