//! The schemas of requests and responses. A system test compares them with real responses, field by field.

use super::{
    actions::MAX_REASON_CHARS,
    operations::{CAUSE, FAILURE, MESSAGE, PERIOD, SAGA},
    parameters::Format,
};
use serde_json::{Map, Value, json};

/// The schemas that have a paginated list.
const LISTED: [&str; 7] =
    ["DeadLetter", "ParkedMessage", "OutboxEvent", "ScheduledMessage", "Saga", "Incident", "AuditEntry"];

pub(super) fn all() -> Map<String, Value> {
    let mut shapes: Map<String, Value> = serde_json::from_str(include_str!("responses.json")).unwrap_or_default();
    shapes.extend(LISTED.map(|item| (format!("{item}Page"), json!({"items": [item], "next": "string|null"}))));
    let requests = [
        ("ActionRequest", action(&["service", "action", "select", "reason"])),
        ("PreviewRequest", action(&["service", "action", "select"])),
        ("Selection", selection()),
        ("PauseRequest", pause()),
    ];
    let responses = shapes.into_iter().map(|(name, shape)| (name, expand(&shape)));
    responses.chain(requests.map(|(name, schema)| (name.to_owned(), schema))).collect()
}

pub(super) fn reference(name: &str) -> Value {
    json!({"$ref": format!("#/components/schemas/{name}")})
}

/// Expands a shape of `responses.json`: a type, a schema's name, `A|B`, `A[]`, `[SHAPE]`, or an object of shapes, in
/// which `?` marks an optional field.
fn expand(shape: &Value) -> Value {
    match shape {
        Value::Array(items) => json!({"type": "array", "items": items.first().map(expand)}),
        Value::Object(fields) => {
            let properties = fields.iter().map(|(name, shape)| (name.trim_end_matches('?').to_owned(), expand(shape)));
            let required = Vec::from_iter(fields.keys().filter(|name| !name.ends_with('?')));
            json!({"type": "object", "properties": Map::from_iter(properties), "required": required})
        }
        name => named(name.as_str().unwrap_or_default()),
    }
}

fn named(name: &str) -> Value {
    match name {
        "date-time" | "uuid" => json!({"type": "string", "format": name}),
        _ if name.contains('|') => json!({"anyOf": Vec::from_iter(name.split('|').map(named))}),
        _ if name.ends_with("[]") => json!({"type": "array", "items": named(name.trim_end_matches("[]"))}),
        _ if name.starts_with(char::is_uppercase) => reference(name),
        _ => json!({"type": name}),
    }
}

fn closed(properties: &Value, required: &[&str]) -> Value {
    json!({"type": "object", "properties": properties, "required": required, "additionalProperties": false})
}

fn field(format: Format, description: &str) -> Value {
    let mut schema = format.schema();
    schema["description"] = description.into();
    schema
}

fn reason() -> Value {
    json!({"type": "string", "minLength": 1, "maxLength": MAX_REASON_CHARS, "description": "For the audit log"})
}

fn action(required: &[&str]) -> Value {
    let actions = [
        "redrive",
        "discard",
        "retry",
        "replay",
        "resolve",
        "erase",
        "saga_retry",
        "saga_skip",
        "saga_compensate",
        "saga_abandon",
        "saga_signal",
        "saga_upgrade",
    ];
    let properties = json!({
        "service": field(Format::Text, "The service"),
        "action": {"type": "string", "enum": actions, "description": "`erase` also requires the right `administer`"},
        "select": reference("Selection"),
        "reason": reason(),
        "rate": field(Format::Integer(1, u32::MAX), "The maximum number of rows per second"),
        "limit": {"type": "integer", "minimum": 1, "description": "Stop after changing this many rows"},
        "continuation": field(Format::Text, "From a preview or an unfinished run of the same request"),
        "force_stale": field(Format::Flag, "Redrive even if a newer message with the same key has been handled"),
        "force_expired": field(Format::Flag, "Replay events older than the deduplication window"),
        "to_topic": field(Format::Text, "Replay to this topic"),
        "consumer": field(Format::Text, "Replay for this consumer only"),
        "step": field(Format::Text, "The saga step to retry or skip"),
        "reply": field(Format::Text, "The reply of a skipped step, as JSON text"),
        "signal": field(Format::Text, "The type of the signal to send"),
        "payload": field(Format::Text, "The payload of the signal, as JSON text; `{}` by default"),
        "to_version": field(Format::Integer(1, u32::MAX), "The version to which `saga_upgrade` moves the sagas"),
        "keep_conditions": {
            "type": "array", "items": Format::Text.schema(),
            "description": "The steps whose conditions are functions, and keep their results in `saga_upgrade`",
        },
    });
    closed(&properties, required)
}

fn selection() -> Value {
    let list = |items: Value, text: &str| json!({"type": "array", "minItems": 1, "items": items, "description": text});
    let mut properties = json!({
        "all": field(Format::Flag, "Every row, or every stuck saga; excludes the other fields"),
        "ids": list(named("integer|uuid"), "Dead letters, incidents, sagas, or the first events of parked keys"),
        "status": list(Format::SAGA_STATUS.schema(), "Saga statuses; without IDs, `stuck` by default"),
    });
    for (name, format, description) in [MESSAGE, FAILURE, CAUSE, PERIOD, SAGA].concat() {
        properties[name] = field(format, description);
    }
    closed(&properties, &[])
}

fn pause() -> Value {
    let properties = json!({
        "service": field(Format::Text, "The service"),
        "consumer": field(Format::Text, "Its consumer, usually of the same name"),
        "type": field(Format::Text, "Only this event or command type"),
        "reason": reason(),
    });
    closed(&properties, &["service", "consumer", "reason"])
}
