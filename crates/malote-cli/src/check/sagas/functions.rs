//! Compares today's functions with a stored version, which runs them too.
//!
//! A state's fields often have defaults, so a renamed one satisfies every schema, and the function would silently get the default.

use super::{Report, schemas::counterparts};
use crate::schema::Schema;
use malote::topology::Map;
use malote_core::internal::document::{Document, Payload};
use std::collections::BTreeSet;

pub(super) fn check(document: &Document, map: &Map, warns: bool, report: &mut Report) {
    let (written, read) = (document.written(), document.read());
    for types in document.function_commands() {
        let (command, reply) = (&types.command.name, &types.done.name);
        for (kind, payloads, is_input) in [(command, &written, true), (reply, &read, false)] {
            let Some(stored) = fields(payloads, kind, is_input) else { continue };
            for (service, schema) in counterparts(map, kind, is_input) {
                // the comparison of schemas reports an unusable one
                let Ok(schema) = Schema::new(schema) else { continue };
                let root = if is_input { schema.read_property(&[]) } else { schema.written_property(&[]) };
                let Some(current) = root.map(|root| root.members) else { continue };
                let (added, removed) = (difference(&current, &stored), difference(&stored, &current));
                let (verb, result) = match is_input {
                    true => ("reads", "which this version does not pass, so it gets the default"),
                    false => ("changes", "which this version discards"),
                };
                let text = format!("the function of {command} {verb} {added}, {result}");
                match (added.is_empty(), removed.is_empty()) {
                    (true, _) => {}
                    (false, true) if warns => report.warning(text),
                    (false, true) => {}
                    (false, false) => report.error(kind, service, format!("{text}, and no longer {verb} {removed}")),
                }
            }
        }
    }
}

/// The top-level fields that the document uses. `None` if it copies a whole reply.
fn fields(payloads: &[Payload], kind: &str, is_input: bool) -> Option<BTreeSet<String>> {
    let fields = payloads.iter().filter(|payload| payload.kind == kind).flat_map(|payload| &payload.fields);
    fields.map(|field| field.path.first().cloned()).filter(|name| name.is_some() || !is_input).collect()
}

fn difference(one: &BTreeSet<String>, other: &BTreeSet<String>) -> String {
    Vec::from_iter(one.difference(other).map(|name| format!("`{name}`"))).join(", ")
}
