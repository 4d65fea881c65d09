//! A declaration in JSON, as an application serves it and as the key `declaration` names it.

use super::{
    declaration::{Answer, Consumed, Declared, Emitted},
    file::explain,
    sagas,
};
use crate::{input::files::Files, output::CommandError};
use malote_core::internal::document;
use serde::Deserialize;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    io::ErrorKind,
};

/// The key of a saga's nested fields in a comparison. Earlier files and libraries lack them, which is no change.
const NESTED: &str = "nested fields";
const UNDOS: &str = "undos";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Document {
    service: String,
    #[serde(default)]
    consumes: Vec<Consumed>,
    #[serde(default)]
    emits: Vec<Emitted>,
    #[serde(default)]
    answers: Vec<Answer>,
    #[serde(default, rename = "sagas")]
    _sagas: Vec<serde::de::IgnoredAny>,
    #[serde(default, rename = "saga_options")]
    _saga_options: serde::de::IgnoredAny,
    #[serde(default, rename = "saga_states")]
    _saga_states: serde::de::IgnoredAny,
}

impl Declared {
    /// Reads its declaration file and its saga files.
    pub fn read(&self, files: &dyn Files) -> Result<Option<Self>, CommandError> {
        self.read_declaration(files)?.map(|read| read.with_saga_files(files)).transpose()
    }

    /// Reads its file, if it has one. Returns `None` for an earlier version that lacks the file.
    pub fn read_declaration(&self, files: &dyn Files) -> Result<Option<Self>, CommandError> {
        let Some(file) = &self.file else { return Ok(Some(self.clone())) };
        let read = match files.text(file) {
            Ok(text) => text.map(|text| self.with_json(&text)).transpose(),
            Err(error) if error.kind() == ErrorKind::NotFound => Err("not found".to_owned()),
            Err(error) => Err(error.to_string()),
        };
        let fix =
            format!("run `malote dev`, or `malote declaration --service {}` while the application runs", self.name);
        read.map_err(|why| CommandError::new(file.display(), format!("{why}; to write this file, {fix}")))
    }

    /// The same service, with the entries of a JSON declaration.
    pub fn with_json(&self, text: &str) -> Result<Self, String> {
        let mut json: Value = serde_json::from_str(text).map_err(|error| format!("not valid JSON: {error}"))?;
        if json.get("service").is_none() {
            return Err("expected an object with the key `service`".into());
        }
        let Document { service, consumes, emits, answers, .. } =
            serde_path_to_error::deserialize(&json).map_err(|error| {
                let message = error.inner().to_string();
                match message.starts_with("unknown field") {
                    true => format!("{}: unknown key, which may need a later version of malote", error.path()),
                    false => format!("{}: {}", error.path(), explain(&message)),
                }
            })?;
        if service != self.name {
            return Err(format!("it declares the service {service:?}, not {:?}", self.name));
        }
        // from the text, so that numbers keep their digits
        let sagas = if json.get("sagas").is_some() { document::Document::parse_all(text)? } else { Vec::new() };
        if !sagas.is_empty() {
            // as entries that `changes` can compare exactly
            let entry = |of: &document::Document| {
                let (label, nested) = (sagas::label(of), of.members().paths().collect::<Vec<_>>().join(" "));
                let nested = Some(nested).filter(|paths| !paths.is_empty());
                let undos = of.real_undos().map(|types| json!(types).to_string());
                json!({ "type": label, "document": of.comparable(), "options": of.options(), NESTED: nested, UNDOS: undos })
            };
            json["sagas"] = sagas.iter().map(entry).collect();
        }
        Ok(Self { json, consumes, emits, answers, sagas, ..self.clone() })
    }

    /// Whether it has nested fields or real undos of a saga that the other lacks, as after an upgrade of the library.
    pub fn describes_more_than(&self, other: &Self) -> bool {
        self.sagas.iter().any(|own| {
            let Some(other) = other.sagas.iter().find(|other| *other == own) else { return false };
            (!own.members().is_empty() && other.members().is_empty())
                || (own.real_undos().is_some() && own.real_undos() != other.real_undos())
        })
    }
}

/// How an entry differs between two JSON declarations.
pub struct Change {
    entry: String,
    kind: Kind,
}

enum Kind {
    Added,
    Removed,
    Keys(Vec<String>),
}

impl Change {
    /// A sidecar uses no schemas, and a version's undos matter only once a higher version follows it.
    pub fn affects_sidecar(&self) -> bool {
        !matches!(&self.kind, Kind::Keys(keys) if keys.iter().all(|key| key == "schema" || key == UNDOS))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            Kind::Added => write!(f, "now {}", self.entry),
            Kind::Removed => write!(f, "no longer {}", self.entry),
            Kind::Keys(keys) => write!(f, "{} with different `{}`", self.entry, keys.join("`, `")),
        }
    }
}

/// Ignores formatting, the order of entries, and empty values.
pub fn changes(old: &Value, new: &Value) -> Vec<Change> {
    let (old, new) = (entries(old), entries(new));
    let change = |entry: &String| {
        let kind = match (old.get(entry), new.get(entry)) {
            (None, _) => Kind::Added,
            (_, None) => Kind::Removed,
            (Some(old), Some(new)) => {
                let keys = BTreeSet::from_iter(old.keys().chain(new.keys())).into_iter();
                // a file from an earlier release lacks these
                let is_unknown =
                    |key: &str| [NESTED, UNDOS].contains(&key) && !(old.contains_key(key) && new.contains_key(key));
                let keys = keys.filter(|key| !is_unknown(key));
                let keys = Vec::from_iter(keys.filter(|key| old.get(*key) != new.get(*key)).cloned());
                Kind::Keys(Some(keys).filter(|keys| !keys.is_empty())?)
            }
        };
        Some(Change { entry: entry.clone(), kind })
    };
    BTreeSet::from_iter(old.keys().chain(new.keys())).into_iter().filter_map(change).collect()
}

/// The values of each key. A type may be listed several times.
type Entry<'j> = BTreeMap<String, Vec<&'j Value>>;

/// The entries, by names such as `emits order.placed.v1`.
fn entries(json: &Value) -> BTreeMap<String, Entry<'_>> {
    let mut entries = BTreeMap::<String, Entry<'_>>::new();
    for list in ["consumes", "emits", "answers", "sagas"] {
        let verb = if list == "sagas" { "coordinates" } else { list };
        for item in items(&json[list]) {
            for kind in items(&item["type"]).iter().filter_map(Value::as_str) {
                let entry = entries.entry(format!("{verb} {kind}")).or_default();
                for (key, value) in item.as_object().into_iter().flatten() {
                    if key != "type" && !matches!(items(value), [] | [Value::Null | Value::Bool(false)]) {
                        entry.entry(key.clone()).or_default().push(value);
                    }
                }
            }
        }
    }
    entries
}

fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_and_empty_values_are_no_change() {
        let old = json!({ "consumes": [{ "type": ["a", "b"] }], "emits": [] });
        let new =
            json!({ "consumes": [{ "type": "b", "emits": [], "topic": null }, { "type": "a", "cannot_fail": false }] });
        assert!(changes(&old, &new).is_empty());
    }

    #[test]
    fn damage_is_refused_or_reported_as_a_change() {
        let text = r#"{"service":"s","consumes":[{"type":"a","batch":10,"schema":{"type":"object"}}],
            "emits":[{"type":"b","must_lead_to":{"types":["a"],"within":"30s"}}],"answers":[{"type":"c","done":"d"}]}"#;
        let original = Declared { name: "s".into(), ..Declared::default() }.with_json(text).unwrap();
        let mut random = fastrand::Rng::with_seed(70);
        for _ in 0..3000 {
            let (mut damaged, at) = (Vec::from_iter(text.chars()), random.usize(..text.len()));
            let inserted = random.choice(Vec::from_iter("\"[]{}:,\\é0 ".chars())).filter(|_| random.bool());
            damaged.splice(at..at + random.usize(..2), inserted);
            if let Ok(read) = original.with_json(&String::from_iter(damaged)) {
                assert_eq!(changes(&original.json, &read.json).is_empty(), original.json == read.json, "{}", read.json);
            }
        }
    }
}
