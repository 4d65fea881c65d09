//! Compares the fields that a document writes and reads with the services' JSON Schemas.

use super::{Report, participants::consumers};
use crate::{
    output::count,
    schema::{Property, Schema},
};
use malote::topology::Map;
use malote_core::internal::document::{Document, Field, Payload, Type};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Each continues a sentence that names the message and the service.
enum Finding {
    Error(String),
    Warning(String),
    Undecided,
}

pub(super) fn check(document: &Document, map: &Map, report: &mut Report) {
    let (written, read) = (document.written(), document.read());
    let (mut compared, mut lacking) = (BTreeSet::new(), BTreeSet::new());
    for (payload, is_written) in written.iter().map(|it| (it, true)).chain(read.iter().map(|it| (it, false))) {
        let Payload { place, kind, fields } = payload;
        let schemas = counterparts(map, kind, is_written);
        lacking.extend(schemas.is_empty().then_some(kind.as_str()));
        for (service, schema) in schemas {
            let schema = match Schema::new(schema) {
                Ok(schema) => schema,
                Err(why) => {
                    report.error(kind, service, format!("{service}'s schema of {kind}: {why}"));
                    continue;
                }
            };
            compared.insert(kind);
            let compare = if is_written { written_field } else { read_field };
            for finding in fields.iter().filter_map(|field| compare(field, &schema)) {
                match finding {
                    Finding::Error(why) => report.error(kind, service, format!("{place}: in {kind}, {service} {why}")),
                    Finding::Warning(why) => report.warning(format!("{place}: in {kind}, {service} {why}")),
                    Finding::Undecided => report.skipped(format!("{service}'s schema of {kind}: too complex")),
                }
            }
        }
    }
    report.checked(format!("schemas of {}", count(compared.len() as u64, "message type")));
    if !lacking.is_empty() {
        report.skipped(format!("schemas of {}: no counterpart declares one", Vec::from_iter(lacking).join(", ")));
    }
}

/// The schemas of the services that read what the saga writes, or that write what it reads.
pub(super) fn counterparts<'m>(map: &'m Map, kind: &str, is_written: bool) -> Vec<(&'m str, &'m Value)> {
    let emitting = map.flow.services.iter().filter(|service| service.all_emitted().any(|event| event.name == kind));
    let services: Vec<&str> = match is_written {
        true => consumers(map, kind).into_iter().map(|(service, _)| service).collect(),
        false => emitting.map(|service| service.name.as_str()).collect(),
    };
    let schemas = services.into_iter().filter_map(|service| {
        let contract = map.contracts.get(service)?.get(kind)?;
        let own = if is_written { &contract.reads } else { &contract.writes };
        Some((service, own.as_ref().or(contract.schema.as_ref())?))
    });
    schemas.collect()
}

fn name(path: &[String]) -> String {
    if path.is_empty() { "the payload".to_owned() } else { format!("`{}`", path.join(".")) }
}

fn types(property: &Property) -> Vec<Type> {
    property.types.iter().filter_map(|name| Type::named(name)).collect()
}

fn listed(types: &[Type]) -> String {
    if types.is_empty() { "null".into() } else { Vec::from_iter(types.iter().map(Type::to_string)).join(" or ") }
}

fn written_field(field: &Field, schema: &Schema) -> Option<Finding> {
    let Some(property) = schema.read_property(&field.path) else { return Some(Finding::Undecided) };
    let (own, accepted) = (name(&field.path), types(&property));
    let is_missing = |required: &&String| field.members.as_ref().is_some_and(|members| !members.contains(required));
    let missing = property.required.iter().filter(is_missing);
    let missing = Vec::from_iter(missing.map(|last| name(&Vec::from_iter(field.path.iter().chain([last]).cloned()))));
    Some(if property.types.is_empty() {
        Finding::Error(format!("rejects the unknown field {own}"))
    } else if !accepted.iter().any(|kind| kind.accepts(field.kind)) && field.kind != Type::Any {
        let why = format!("reads {own} as {}, but the saga sends {}", listed(&accepted), field.kind);
        let may_fit = field.kind == Type::Number && field.constant.is_none() && accepted.contains(&Type::Integer);
        if may_fit { Finding::Warning(why) } else { Finding::Error(why) }
    } else if !missing.is_empty() {
        Finding::Error(format!("requires {}, which `fields` lacks", missing.join(", ")))
    } else if only_constant(field).is_some_and(|payload| schema.rejects_within(&payload, field.path.len())) {
        Finding::Error(format!("rejects the constant in {own}"))
    } else if property.is_required && field.is_optional {
        Finding::Warning(format!("requires {own}, which the saga omits if it is unset"))
    } else if field.is_nullable && !property.types.contains("null") {
        Finding::Warning(format!("rejects null in {own}, which the saga sends if it is unset"))
    } else if !property.is_declared {
        Finding::Warning(format!("does not read {own}"))
    } else {
        return None;
    })
}

/// A payload that has nothing but this field's constant.
fn only_constant(field: &Field) -> Option<Value> {
    let constant: Value = serde_json::from_str(field.constant.as_ref()?).ok()?;
    Some(field.path.iter().rev().fold(constant, |inner, name| json!({ name.as_str(): inner })))
}

fn read_field(field: &Field, schema: &Schema) -> Option<Finding> {
    let Some(property) = schema.written_property(&field.path) else { return Some(Finding::Undecided) };
    let (own, written) = (name(&field.path), types(&property));
    let mismatch = format!("writes {own} as {}, but the state needs {}", listed(&written), field.kind);
    Some(if written.is_empty() {
        let why = format!("does not write {own}");
        if field.is_optional { Finding::Warning(why) } else { Finding::Error(why) }
    } else if !written.iter().any(|kind| field.kind.accepts(*kind) || kind.accepts(field.kind)) {
        Finding::Error(mismatch)
    } else if !field.is_optional && (!property.is_required || property.types.contains("null")) {
        Finding::Warning(format!("may leave {own} unset, but its path has no `?`"))
    } else if !written.iter().all(|kind| field.kind.accepts(*kind)) {
        Finding::Warning(mismatch)
    } else {
        return None;
    })
}
