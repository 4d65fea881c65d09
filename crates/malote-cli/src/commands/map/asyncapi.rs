//! The map as an AsyncAPI 3 document.
//!
//! Such a document is one application's: what it sends and receives, and over which channels. An application may also be
//! a group of programs, so several services make one document, too.

use malote::topology::{Contract, Map, ServiceTopology};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

type Object = serde_json::Map<String, Value>;
/// By topic, the types of the messages on it.
type Topics<'m> = BTreeMap<&'m str, BTreeSet<&'m str>>;

/// The document of these services. Their own contracts win over those of other services.
pub fn document(map: &Map, services: &[&ServiceTopology]) -> String {
    let all_services = || map.flow.services.iter();
    let own = topics(services.iter().flat_map(|service| sent(service).chain(received(service))));
    // a channel has to name whatever travels on it, whoever sends it
    let mut channels = topics(all_services().flat_map(|service| sent(service).chain(received(service))));
    channels.retain(|topic, _| own.contains_key(topic));
    let owners: Vec<&str> = services.iter().copied().chain(all_services()).map(|of| of.name.as_str()).collect();

    let (mut messages, mut schemas) = (Object::new(), Object::new());
    for event in channels.values().flatten() {
        let contracts: Vec<_> = owners.iter().map(|service| map.contract(service, event)).collect();
        messages.insert(id(event), message(event, &contracts, &mut schemas));
    }
    let operations = services.iter().flat_map(|service| {
        let sends = operations(service, "send", topics(sent(service)));
        sends.chain(operations(service, "receive", topics(received(service))))
    });
    let names: Vec<_> = services.iter().map(|service| service.name.as_str()).collect();
    let document = json!({
        "asyncapi": "3.0.0",
        "info": {
            "title": names.join(", "),
            "version": "unversioned",
            "description": "Messages sent and received, as declared by the handlers. Event types include their version.",
        },
        "defaultContentType": "application/json",
        "channels": channels.iter().map(|(topic, events)| (id(topic), channel(topic, events))).collect::<Object>(),
        "operations": operations.collect::<Object>(),
        "components": { "messages": messages, "schemas": schemas, "messageTraits": { "cloudEvent": cloud_event() } },
    });
    format!("{document:#}\n")
}

/// What a service sends: topic and type.
fn sent(service: &ServiceTopology) -> impl Iterator<Item = (&str, &str)> {
    service.all_emitted().map(|event| (event.topic.as_str(), event.name.as_str()))
}

/// What a service receives.
fn received(service: &ServiceTopology) -> impl Iterator<Item = (&str, &str)> {
    service.routes.iter().map(|route| (route.consumes.topic.as_str(), route.consumes.name.as_str()))
}

fn topics<'m>(events: impl Iterator<Item = (&'m str, &'m str)>) -> Topics<'m> {
    events.fold(Topics::new(), |mut topics, (topic, event)| {
        topics.entry(topic).or_default().insert(event);
        topics
    })
}

fn channel(topic: &str, events: &BTreeSet<&str>) -> Value {
    let messages = events.iter().map(|event| (id(event), reference(&["components", "messages", &id(event)])));
    json!({ "address": topic, "messages": messages.collect::<Object>() })
}

/// What a service does with each of these topics.
fn operations(service: &ServiceTopology, action: &str, topics: Topics<'_>) -> impl Iterator<Item = (String, Value)> {
    topics.into_iter().map(move |(topic, events)| {
        let channel = id(topic);
        let messages = events.iter().map(|event| reference(&["channels", &channel, "messages", &id(event)]));
        let operation = json!({
            "action": action,
            "channel": reference(&["channels", &channel]),
            "messages": messages.collect::<Vec<_>>(),
            "tags": [{ "name": service.name }],
        });
        (format!("{}.{action}.{channel}", id(&service.name)), operation)
    })
}

/// A message from its contracts; the first one that has a value wins.
fn message(event: &str, contracts: &[Contract], schemas: &mut Object) -> Value {
    let mut key = json!({ "type": "string" });
    if let Some(name) = contracts.iter().find_map(|contract| contract.key.as_ref()) {
        key["description"] = json!(name);
    }
    let mut message = json!({
        "name": event,
        "headers": { "type": "object", "properties": { "ce_type": { "const": event } } },
        "traits": [reference(&["components", "messageTraits", "cloudEvent"])],
        "bindings": { "kafka": { "key": key, "bindingVersion": "0.5.0" } },
    });
    // the producer's schema says what is on the topic
    let written = contracts.iter().find_map(|contract| contract.writes.as_ref().or(contract.schema.as_ref()));
    if let Some(schema) = written.or_else(|| contracts.iter().find_map(|contract| contract.reads.as_ref())).cloned() {
        message["payload"] = reference(&["components", "schemas", &id(event)]);
        add_schema(schemas, &id(event), schema);
    }
    message
}

/// What all messages have: the headers of CloudEvents 1.0 in its Kafka binding.
fn cloud_event() -> Value {
    let text = |description: &str| json!({ "type": "string", "description": description });
    json!({
        "headers": {
            "type": "object",
            "required": ["ce_specversion", "ce_id", "ce_source", "ce_type"],
            "properties": {
                "ce_specversion": { "const": "1.0" },
                "ce_id": text("Identifies the event, together with the source. Used for deduplication."),
                "ce_source": text("The publishing service."),
                "ce_type": text("The event type, including its version."),
                "ce_time": { "type": "string", "format": "date-time", "description": "When the event was written." },
                "ce_partitionkey": text("The ordering key; also the record key."),
                "ce_correlationid": text("Shared by all events of one flow."),
                "ce_causationid": text("The ID of the event that caused this one."),
                "ce_sequence": text("The outbox position, zero-padded for sorting."),
                "ce_traceparent": text("The trace context of the publisher."),
            },
        },
        "correlationId": { "location": "$message.header#/ce_correlationid" },
    })
}

/// Adds an event's schema to the document's, and beside it the definitions that it brings along: references lead from the
/// root of the document, not from that of the schema.
fn add_schema(schemas: &mut Object, event: &str, mut schema: Value) {
    let mut definitions = Object::new();
    if let Some(members) = schema.as_object_mut() {
        members.remove("$schema"); // AsyncAPI has a dialect of its own
        for place in ["$defs", "definitions"] {
            if let Some(Value::Object(defined)) = members.remove(place) {
                definitions.extend(defined);
            }
        }
    }
    let named = definitions.into_iter().map(|(name, definition)| (format!("{event}.{}", id(&name)), definition));
    for (name, mut schema) in named.chain([(event.to_owned(), schema)]) {
        rebase_references(&mut schema, event);
        schemas.insert(name, schema);
    }
}

fn rebase_references(schema: &mut Value, event: &str) {
    match schema {
        Value::Array(members) => members.iter_mut().for_each(|member| rebase_references(member, event)),
        Value::Object(members) => {
            if let Some(Value::String(target)) = members.get_mut("$ref")
                && let Some(within) = target.strip_prefix('#')
            {
                let defined = ["/$defs/", "/definitions/"].into_iter().find_map(|place| within.strip_prefix(place));
                let path = defined.map_or_else(|| within.to_owned(), |path| format!(".{path}"));
                *target = format!("#/components/schemas/{event}{path}");
            }
            members.values_mut().for_each(|member| rebase_references(member, event));
        }
        _ => {}
    }
}

fn reference(path: &[&str]) -> Value {
    json!({ "$ref": format!("#/{}", path.join("/")) })
}

/// A name as a key that AsyncAPI takes, and that needs no escape in a reference.
fn id(name: &str) -> String {
    let is_safe = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
    name.chars().map(|c| if is_safe(c) { c.to_string() } else { format!("_{:x}_", u32::from(c)) }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use malote::{Clock, Envelope, Message, SystemClock};
    use malote_core::{Sealer, TraceContext, wire};
    use std::sync::Arc;

    #[test]
    fn every_attribute_that_malote_writes_is_described() {
        let message = Message {
            kind: "paid.v1".into(),
            topic: "paid.v1".into(),
            key: "k".into(),
            content_type: "application/json".into(),
            payload: "{}".into(),
        };
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let sealed = Sealer::new("till", clock).seal(message).expect("fits");
        let trace = Some(TraceContext { parent: "00-1-2-01".into(), state: None });
        let envelope = Envelope { causation_id: Some(sealed.id), sequence: Some(7), trace, ..sealed };
        let record = wire::encode(&envelope);
        let written: BTreeSet<_> = record.headers.iter().map(|(name, _)| name.as_str()).collect();
        let written: Vec<_> = written.into_iter().filter(|name| name.starts_with("ce_")).collect();
        let described = cloud_event();
        let described = described["headers"]["properties"].as_object().expect("an object");
        assert_eq!(written, described.keys().collect::<Vec<_>>());
    }

    #[test]
    fn a_schema_finds_its_definitions_in_the_document() {
        let mut schemas = Object::new();
        let schema = json!({
            "$schema": "https://json-schema.org/draft/2020-12/schema",
            "properties": { "line": { "$ref": "#/$defs/Line" }, "again": { "$ref": "#" },
                            "sku": { "$ref": "#/$defs/Line/properties/sku" }, "far": { "$ref": "https://e.example/s" } },
            "$defs": { "Line": { "properties": { "next": { "$ref": "#/$defs/Line" } } } },
        });
        add_schema(&mut schemas, "placed.v1", schema);
        let line = json!({ "$ref": "#/components/schemas/placed.v1.Line" });
        let expected = json!({
            "placed.v1": { "properties": {
                "line": line,
                "again": { "$ref": "#/components/schemas/placed.v1" },
                "sku": { "$ref": "#/components/schemas/placed.v1.Line/properties/sku" },
                "far": { "$ref": "https://e.example/s" },
            } },
            "placed.v1.Line": { "properties": { "next": line } },
        });
        assert_eq!(Value::Object(schemas), expected);
    }
}
