//! Parses `malote.toml`. Errors name the place and the fix, but never a value, which may be a secret.

use super::{Settings, model::Service};
use serde_path_to_error::Path;
use toml::Value;

/// The sections to which a misplaced setting may belong, most likely first. The first is the top level.
const SECTIONS: [&str; 6] = [
    "",
    "[relay]",
    "[services.NAME]",
    "[services.NAME.sidecar]",
    "[services.NAME.relay]",
    "[services.NAME.sidecar.limits.\"TYPE\"]",
];

pub fn parse(text: &str) -> Result<Settings, String> {
    let located = |error: &toml::de::Error, why: String| match error.span().and_then(|span| text.get(..span.start)) {
        Some(before) => {
            let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
            format!("line {}, column {column}: {why}", before.split('\n').count())
        }
        None => why,
    };
    let syntax = |error: toml::de::Error| {
        let line = error.span().and_then(|span| text.lines().nth(text.get(..span.start)?.matches('\n').count()));
        located(&error, explain(error.message()) + syntax_hint(line.unwrap_or_default()))
    };
    let document = toml::Deserializer::parse(text).map_err(syntax)?;
    let mut settings: Settings = serde_path_to_error::deserialize(document).map_err(|error| {
        let rest = error.inner().span().and_then(|span| text.get(span.start..)).unwrap_or_default();
        let why = brackets(error.inner().message(), rest).unwrap_or_else(|| explain(error.inner().message()));
        located(error.inner(), format!("{}: {why}{}", error.path(), dots_hint(error.path(), error.inner().message())))
    })?;
    check_required(&settings)?;
    settings.templates = templates(&[], &Value::Table(text.parse().map_err(syntax)?));
    Ok(settings)
}

fn check_required(settings: &Settings) -> Result<(), String> {
    let lacks_store = |service: &Service| {
        // a container has its database in the environment; beside other services, such a section is a misspelt name
        let is_container = service.sidecar.is_some() && settings.services.len() == 1;
        service.store.is_none()
            && (service.relay.is_some() || !(service.is_declared() || service.run.is_some() || is_container))
    };
    if let Some((name, _)) = settings.services.iter().find(|(_, service)| lacks_store(service)) {
        return Err(format!("services.{name}: `store` is missing; add store = \"URL\" under [services.{name}]"));
    }
    if let Some((name, _)) = settings.services.iter().find(|(_, it)| it.declaration.is_some() && it.lists_types()) {
        return Err(format!("services.{name}: `declaration` replaces `consumes`, `emits` and `answers`; remove them"));
    }
    for (name, topic) in &settings.topics {
        topic.check().map_err(|why| format!("topics.{name}: {why}"))?;
    }
    match settings.waivers.iter().find(|waiver| waiver.reason.trim().is_empty()) {
        Some(waiver) => Err(format!("the waiver for {} needs a reason", waiver.event)),
        None => Ok(()),
    }
}

fn templates(path: &[String], value: &Value) -> Vec<(Vec<String>, String)> {
    match value {
        Value::String(text) if text.contains('$') => vec![(path.to_vec(), text.clone())],
        Value::Array(items) => items.iter().flat_map(|item| templates(path, item)).collect(),
        Value::Table(table) => table
            .iter()
            .flat_map(|(key, value)| templates(&[path, std::slice::from_ref(key)].concat(), value))
            .collect(),
        _ => Vec::new(),
    }
}

/// Names what pasting leaves in a line, and is hard to see.
fn syntax_hint(line: &str) -> &'static str {
    if line.contains(|c: char| !c.is_ascii() && (c.is_whitespace() || c == '\u{200b}')) {
        "; replace the non-breaking or invisible space with an ordinary one"
    } else if line.contains(['“', '”', '‘', '’']) {
        "; replace the typographic quotes with straight ones"
    } else if line.trim_start().starts_with("```") {
        "; remove the Markdown fence"
    } else if line.contains('\\') {
        "; a backslash is literal only in single quotes"
    } else {
        ""
    }
}

/// Event types have dots, which in an unquoted key open tables.
fn dots_hint(path: &Path, message: &str) -> &'static str {
    let is_split = match path.iter().nth(3).map(ToString::to_string).as_deref() {
        Some("limits") => message.starts_with("unknown field"),
        Some("routes" | "headers") => message.starts_with("invalid type: map"),
        _ if path.iter().next().is_some_and(|section| section.to_string() == "topics") => {
            message.starts_with("unknown field") || message.starts_with("invalid type: map")
        }
        _ => false,
    };
    if is_split { " (a key with dots needs quotes, as in \"order.placed.v1\")" } else { "" }
}

/// Explains `[section]` in place of `[[section]]`, and the reverse. `rest` is the file from the error's position on.
fn brackets(message: &str, rest: &str) -> Option<String> {
    let expects_list = message.ends_with("expected a sequence");
    let why = match (message.starts_with("invalid type") && rest.starts_with('['), rest.starts_with("[[")) {
        (true, true) if !expects_list => "expected single brackets",
        (true, false) if expects_list => "expected a list; in a list of sections, each has double brackets",
        _ => return None,
    };
    Some(why.to_owned())
}

/// Rewrites serde's messages, which quote the value and name Rust types.
pub(super) fn explain(message: &str) -> String {
    // the value comes first, and may itself contain the separator
    let (found, expected) = message.rsplit_once(", expected ").unwrap_or((message, ""));
    if let Some(name) = found.strip_prefix("unknown field ") {
        return unknown(name.trim_matches('`'), &Vec::from_iter(expected.split('`').skip(1).step_by(2)));
    }
    if let Some(name) = found.strip_prefix("missing field ") {
        return format!("{name} is missing");
    }
    if !["invalid type", "invalid value", "invalid length", "unknown variant"]
        .iter()
        .any(|kind| found.starts_with(kind))
    {
        return message.to_owned();
    }
    let quotes = if found.starts_with("invalid type: string") { ", without quotes" } else { "" };
    let number = |max: u32| match expected.contains("nonzero") {
        true => format!("a whole number from 1 to {max}{quotes}"),
        false => format!("a whole number up to {max}, not negative{quotes}"),
    };
    let expected = match expected.trim_start_matches("a nonzero ") {
        "u16" => number(u16::MAX.into()),
        "u32" => number(u32::MAX),
        "a boolean" => format!("true or false{quotes}"),
        "a string" | "path string" => "a string in quotes".into(),
        "a sequence" => "a list in square brackets".into(),
        other if other == "a map" || other.starts_with("struct ") => "a table: a [section], or { key = value }".into(),
        other => other.into(),
    };
    format!("expected {expected}")
}

fn unknown(name: &str, known: &[&str]) -> String {
    let spelling = name.to_lowercase().replace('-', "_");
    let similarity = |known: &&str| (strsim::jaro_winkler(&spelling, known) * 1_000.0) as u32;
    let closest = known.iter().copied().max_by_key(similarity).filter(|known| similarity(known) > 750);
    let is_typo = closest.is_some_and(|known| strsim::damerau_levenshtein(&spelling, known) <= 1);
    let fix = match (SECTIONS.into_iter().find(|section| !is_typo && has_key(section, &spelling)), closest) {
        (Some(""), _) => "it belongs at the top of the file, before any section".to_owned(),
        (Some(section), _) => format!("it belongs under {section}"),
        (None, Some(meant)) => format!("did you mean `{meant}`?"),
        (None, None) => format!("expected one of: {}", known.join(", ")),
    };
    format!("unknown setting `{name}`; {fix}")
}

/// Asks the model itself, so that there is no second list of keys.
fn has_key(section: &str, key: &str) -> bool {
    let is_bare = !key.is_empty() && key.chars().all(|c| c.is_ascii_lowercase() || c == '_');
    let trial = || toml::from_str::<Settings>(&format!("{section}\n{key} = 1"));
    is_bare && !trial().is_err_and(|error| error.message().starts_with("unknown field"))
}
