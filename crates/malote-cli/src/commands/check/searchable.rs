//! Finds searchable fields that a service's messages and sagas do not have.

use super::report::Section;
use crate::{output::CommandError, settings};
use malote::topology::Map;
use malote_core::internal::{
    document::{Document, Type},
    operator::coordinator_of,
};
use serde_json::Value;
use std::collections::BTreeSet;

pub fn check(map: &Map, declared: &[Document], section: &mut Section) -> Result<(), CommandError> {
    for (service, of) in settings::get()?.services.iter().filter(|(_, of)| !of.searchable.is_empty()) {
        let fields = Fields::of(map, declared, service);
        for path in &of.searchable {
            let Some(name) = path.split(['.', ',']).find(|name| fields.within(0, name).is_none()) else { continue };
            let text = format!("searchable field {path:?} of {service}: none of its schemas or saga documents has it");
            match fields.within((name.len() / 4).min(2), name) {
                Some(near) => section.warnings.push(format!("{text}; did you mean {near:?}?")),
                None if fields.is_partial => section.not_checked.push(text + ", but they do not describe all its data"),
                None => section.warnings.push(text),
            }
        }
    }
    Ok(())
}

/// The field names in what a service writes, at any depth.
#[derive(Default)]
struct Fields {
    names: BTreeSet<String>,
    /// Whether it may write others too.
    is_partial: bool,
}

impl Fields {
    fn of(map: &Map, declared: &[Document], service: &str) -> Self {
        let topology = map.flow.services.iter().find(|of| of.name == service);
        let mut fields = Self { is_partial: topology.is_none(), ..Self::default() };
        let Some(topology) = topology else { return fields };
        let mut sent = BTreeSet::new();
        for saga in &topology.sagas {
            let Some(document) = declared.iter().find(|of| of.name() == saga.saga && of.version() == saga.version)
            else {
                fields.is_partial = true;
                continue;
            };
            for (name, kind) in document.state_fields() {
                fields.names.insert(name.to_owned());
                fields.is_partial |= matches!(kind, Type::Array | Type::Object | Type::Any);
            }
            for payload in document.written() {
                fields.names.extend(payload.fields.into_iter().flat_map(|field| field.path));
                sent.insert(payload.kind);
            }
        }
        for kind in topology.all_emitted().map(|event| event.name.as_str()) {
            let contract = map.contracts.get(service).and_then(|contracts| contracts.get(kind));
            match contract.and_then(|of| of.writes.as_ref().or(of.schema.as_ref())) {
                Some(schema) => fields.add_schema(schema),
                None if sent.contains(kind) || kind.starts_with("malote.") || coordinator_of(kind).is_some() => {}
                None => fields.is_partial = true,
            }
        }
        fields
    }

    fn add_schema(&mut self, schema: &Value) {
        match schema["properties"].as_object() {
            Some(properties) => self.names.extend(properties.keys().cloned()),
            None => self.is_partial |= schema["type"] == "object",
        }
        match schema {
            Value::Object(members) => members.values().for_each(|member| self.add_schema(member)),
            Value::Array(items) => items.iter().for_each(|item| self.add_schema(item)),
            _ => {}
        }
    }

    /// A name that differs by at most this many edits. Like the console's index, it ignores case and separators.
    fn within(&self, edits: usize, name: &str) -> Option<&String> {
        let letters = |name: &str| name.trim().replace(['_', '-'], "").to_lowercase();
        self.names.iter().find(|known| strsim::osa_distance(&letters(known), &letters(name)) <= edits)
    }
}
