//! The reference of `malote.toml`: a table for each section of the schema.

use super::{commands::variable, default_and_meaning, table};
use clap::Command;
use serde_json::Value;

pub struct Section<'a> {
    /// As in the file; empty for the top level.
    pub header: String,
    description: &'a str,
    pub schema: &'a Value,
}

pub fn all_sections(schema: &Value) -> Vec<Section<'_>> {
    with_subsections(Section { header: String::new(), description: "These keys come before the first section", schema })
}

fn with_subsections(section: Section<'_>) -> Vec<Section<'_>> {
    let inner = Vec::from_iter(keys(section.schema).filter_map(|(key, schema)| subsection(&section, key, schema)));
    [section].into_iter().chain(inner.into_iter().flat_map(with_subsections)).collect()
}

fn keys(schema: &Value) -> impl Iterator<Item = (&String, &Value)> {
    schema["properties"].as_object().into_iter().flatten()
}

/// The section that a key opens: a table, a table for each name, or a list of tables, with documented keys.
fn subsection<'a>(parent: &Section, key: &str, schema: &'a Value) -> Option<Section<'a>> {
    let path = format!("{}.{key}", parent.header.trim_matches(['[', ']']));
    let (path, name) = (path.trim_start_matches('.'), if key == "limits" { "\"TYPE\"" } else { "NAME" });
    let description = schema["description"].as_str().unwrap_or_else(|| panic!("{path} needs a doc comment"));
    let candidates = [
        (format!("[{path}]"), schema),
        (format!("[{path}.{name}]"), &schema["additionalProperties"]),
        (format!("[[{path}]]"), &schema["items"]),
    ];
    candidates.into_iter().find_map(|(header, schema)| {
        let schema =
            forms(schema).into_iter().find(|form| keys(form).any(|(_, key)| key["description"].is_string()))?;
        Some(Section { header, description, schema })
    })
}

/// The alternatives of a union, or the schema itself.
pub fn forms(schema: &Value) -> Vec<&Value> {
    match schema["anyOf"].as_array().or(schema["oneOf"].as_array()) {
        Some(all) => all.iter().flat_map(forms).collect(),
        None => vec![schema],
    }
}

pub fn sections(schema: &Value, root: &Command) -> String {
    let render = |section: &Section| {
        let command = match section.header.as_str() {
            "" => Some(root),
            "[relay]" | "[services.NAME]" | "[services.NAME.sidecar]" => root.find_subcommand("sidecar"),
            "[services.NAME.relay]" => root.find_subcommand("relay").unwrap().find_subcommand("run"),
            _ => None,
        };
        let plain = keys(section.schema).filter(|(key, schema)| subsection(section, key, schema).is_none());
        let rows = Vec::from_iter(plain.map(|(key, _)| row(section.schema, key, command)));
        let title = if section.header.is_empty() { "Top level".into() } else { format!("`{}`", section.header) };
        let (_, description) = default_and_meaning(section.description);
        format!(
            "\n## {title}\n\n{description}.\n{}",
            table(["key", "type", "default", "overridden by", "meaning"], &rows)
        )
    };
    all_sections(schema).iter().map(render).collect()
}

fn row(section: &Value, key: &str, command: Option<&Command>) -> [String; 5] {
    let schema = &section["properties"][key];
    let (mut default, meaning) = default_and_meaning(schema["description"].as_str().unwrap());
    if section["required"].as_array().is_some_and(|required| required.contains(&key.into())) {
        default = "required".into();
    } else if default.is_empty() && schema["type"] == "boolean" {
        default = "false".into();
    }
    let mut options = command.into_iter().flat_map(Command::get_arguments);
    let option = options.find(|option| option.get_id() == key || option.get_long() == Some(key));
    let option = option.map(|option| format!("`--{}`{}", option.get_long().unwrap(), variable(option)));
    let kind = Vec::from_iter(forms(schema).into_iter().flat_map(type_names)).join(", ");
    // that applies to the option only
    let meaning = meaning.replace("; may be repeated", "").replace(". May be repeated", "");
    [format!("`{key}`"), kind, default, option.unwrap_or_default(), meaning]
}

fn type_names(schema: &Value) -> Vec<String> {
    let texts = |value: &Value| {
        let items = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        Vec::from_iter(items.iter().filter_map(Value::as_str).map(str::to_owned))
    };
    match schema.get("enum").or(schema.get("const")) {
        Some(values) => texts(values).iter().map(|value| format!("`{value}`")).collect(),
        None if schema["examples"][0] == "30s" => vec!["duration".into()],
        None => {
            texts(&schema["type"]).iter().map(|name| name.replace("array", "list").replace("object", "table")).collect()
        }
    }
}
