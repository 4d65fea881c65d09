//! OpenAPI's inheritance: a parent with a discriminator stands for the union of its children, except where one extends it.

use super::{
    bundle::{DATA, DEFINITIONS, MAPS, child},
    keywords::{each_subschema, introduced},
    refs,
};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

const MAX_ALIASES: usize = 100;

/// Schemas are identified by their JSON pointers.
pub struct Hierarchy<'d> {
    document: &'d Value,
    bases: Edges,
    children: Edges,
    /// The tags that select a schema that no mapping lists.
    names: Edges,
}

type Edges = BTreeMap<String, BTreeSet<String>>;

impl<'d> Hierarchy<'d> {
    pub fn of(document: &'d Value) -> Self {
        let mut all = Self { document, bases: Edges::new(), children: Edges::new(), names: Edges::new() };
        let mut schemas = Vec::new();
        collect(document, String::new(), true, &mut schemas);
        if schemas.iter().all(|(at, _)| discriminator(all.at(at)).is_none()) {
            return all;
        }
        for (at, _) in schemas.iter().filter(|(_, is_named)| *is_named) {
            let target = all.resolved(at);
            if !is_file(at) && (target == *at || is_file(&target) || all.at(at).get("allOf").is_some()) {
                all.names.entry(target).or_default().extend(at.rsplit('/').next().map(str::to_owned));
            }
        }
        for (at, is_named) in schemas {
            let discriminator = discriminator(all.at(&at));
            let mapped = discriminator.into_iter().flat_map(mapping).filter_map(|(_, to)| all.mapped(to).ok());
            let mut edges: Vec<_> = mapped.map(|to| (at.clone(), to)).collect();
            // a child may repeat the mapping of its parent
            edges.retain(|(_, to)| self::discriminator(all.at(to)).is_none());
            if is_named && alias(all.at(&at)).is_none() {
                let bases = parts(all.at(&at)).into_iter().filter_map(|part| all.target(part));
                edges.extend(bases.map(|base| (all.resolved(&base), at.clone())));
            }
            for (base, derived) in edges {
                all.children.entry(base.clone()).or_default().insert(derived.clone());
                all.bases.entry(derived).or_default().insert(base);
            }
        }
        all
    }

    fn at(&self, pointer: &str) -> &'d Value {
        self.document.pointer(pointer).unwrap_or(&Value::Null)
    }

    fn target(&self, schema: &Value) -> Option<String> {
        refs::pointer(self.document, schema["$ref"].as_str()?).ok()
    }

    /// Follows aliases.
    fn resolved(&self, pointer: &str) -> String {
        let chain = std::iter::successors(Some(pointer.to_owned()), |at| self.target(alias(self.at(at))?));
        chain.take(MAX_ALIASES).last().unwrap_or_default()
    }

    /// A mapping's target is a reference or a name.
    fn mapped(&self, target: &str) -> Result<String, String> {
        let named = || self.names.iter().find(|(_, names)| names.contains(target)).map(|(at, _)| at.clone());
        let found = refs::pointer(self.document, target).ok().map(|at| self.resolved(at.as_str())).or_else(named);
        found.ok_or_else(|| format!("{target:?} in a discriminator's mapping does not lead to a schema"))
    }

    /// A schema's own discriminator, or the nearest inherited one.
    fn inherited(&self, pointer: &str) -> Option<&'d Value> {
        reachable(&self.bases, pointer).iter().find_map(|at| discriminator(self.at(at)))
    }

    pub fn is_parent(&self, pointer: &str) -> bool {
        discriminator(self.at(pointer)).is_some_and(|own| mapping(own).next().is_some())
            || (self.children.contains_key(pointer) && self.inherited(pointer).is_some())
    }

    /// Replaces the parents that are nested in a definition by references, and marks its references to its own bases.
    pub fn prepare(&self, origin: &str, definition: &mut Value) {
        let is_member = self.inherited(origin).is_some();
        each_subschema(definition, &mut |at, schema| {
            let pointer = format!("{origin}{at}");
            if !at.split('/').skip(1).step_by(2).all(|keyword| keyword == "allOf") {
                if self.is_parent(&pointer) {
                    schema.retain(|keyword, _| keyword == "x-aliases");
                    schema.insert("$ref".to_owned(), reference(&pointer));
                }
            } else if is_member && let Some(base) = self.target(self.at(&pointer)) {
                let base = self.resolved(&base);
                if self.is_parent(&base) {
                    schema.extend([("$ref".to_owned(), reference(&base)), (EXACT.to_owned(), json!(true))]);
                }
            }
        });
    }

    /// The values that a schema, or else its nearest base, lists for the tag.
    fn listed(&self, pointer: &str, tag: &str) -> Option<Vec<Value>> {
        reachable(&self.bases, pointer).iter().flat_map(|at| parts(self.at(at))).find_map(|part| {
            let field = &part["properties"][tag];
            let field = alias(field).and_then(|it| self.target(it)).map_or(field, |at| self.at(&self.resolved(&at)));
            field.get("const").map(|value| vec![value.clone()]).or_else(|| field["enum"].as_array().cloned())
        })
    }

    /// The union of a parent and its descendants, each with its tags.
    pub fn union(&self, parent: &str) -> Result<Value, String> {
        let inherited = self.inherited(parent).unwrap_or(&Value::Null);
        let tag = inherited.as_str().or(inherited["propertyName"].as_str()).unwrap_or_default();
        let (members, allowed) = (reachable(&self.children, parent), self.listed(parent, tag));
        let mut tags = BTreeMap::<String, Vec<Value>>::new();
        for (key, target) in mapping(inherited) {
            let target = self.mapped(target)?;
            if members.contains(&target) || discriminator(self.at(parent)).is_some() {
                tags.entry(target).or_default().extend(tag_values(key));
            }
        }
        let mut untagged = None;
        for member in &members {
            if tags.contains_key(member) {
                continue;
            }
            let own = self.listed(member, tag).filter(|own| Some(own) != allowed.as_ref());
            let names = self.names.get(member).into_iter().flatten().map(|name| json!(name));
            let names = names.filter(|name| allowed.as_ref().is_none_or(|allowed| allowed.contains(name)));
            let own = own.unwrap_or_else(|| names.collect());
            if !own.is_empty() {
                tags.insert(member.clone(), own);
            } else if member != parent && !self.children.contains_key(member) {
                untagged = Some(member);
            }
        }
        let is_unclaimed = |value: &&Value| tags.values().all(|claimed| !claimed.contains(value));
        let rest: Vec<_> = allowed.iter().flatten().filter(is_unclaimed).cloned().collect();
        if let Some(member) = untagged.filter(|_| allowed.is_none() || !rest.is_empty()) {
            return Err(format!(
                "no value of `{tag}` selects the child #{member}; add it to the discriminator's mapping"
            ));
        }
        tags.entry(parent.to_owned()).or_default().extend(rest);
        let variants = tags.iter().filter(|(_, tags)| !tags.is_empty()).map(|(member, tags)| {
            let both = [parent, member].map(|at| json!({ "$ref": reference(at), EXACT: true }));
            json!({ "allOf": both, "properties": { tag: { "enum": tags } }, "required": [tag] })
        });
        let null = json!({ "type": "null", "$ref": reference(parent), EXACT: true });
        Ok(json!({ "anyOf": variants.chain([null]).collect::<Vec<_>>() }))
    }
}

/// Marks a reference to a parent's own keywords, without its children.
pub const EXACT: &str = "x-exact";

/// A mapping's keys are text, also where the tag is a number or a boolean.
pub fn tag_values(key: &str) -> impl Iterator<Item = Value> {
    [json!(key)].into_iter().chain(serde_json::from_str(&key.to_lowercase()).ok())
}

fn reference(pointer: &str) -> Value {
    json!(format!("#{}", pointer.replace('%', "%25")))
}

fn is_file(pointer: &str) -> bool {
    pointer.is_empty() || pointer.strip_prefix("/$defs/file").is_some_and(|number| number.parse::<usize>().is_ok())
}

/// Lists all objects that may be schemas, and whether each is a named definition.
fn collect(value: &Value, at: String, is_named: bool, all: &mut Vec<(String, bool)>) {
    for (index, item) in value.as_array().into_iter().flatten().enumerate() {
        collect(item, format!("{at}/{index}"), false, all);
    }
    let Value::Object(members) = value else { return };
    for (key, inner) in members.iter().filter(|(key, _)| !DATA.contains(&key.as_str())) {
        let (at, defines) = (child(&at, key), DEFINITIONS.contains(&key.as_str()));
        match inner.as_object().filter(|_| defines || MAPS.contains(&key.as_str())) {
            Some(named) => named.iter().for_each(|(name, it)| collect(it, child(&at, name), defines, all)),
            None => {
                collect(inner, at, introduced(key).is_none() && !["schema", "payload"].contains(&key.as_str()), all)
            }
        }
    }
    all.push((at, is_named));
}

/// A schema and the inline members of its `allOf`.
fn parts(schema: &Value) -> Vec<&Value> {
    [schema].into_iter().chain(schema["allOf"].as_array().into_iter().flatten().flat_map(parts)).collect()
}

/// The part with the reference, if a schema adds no constraint to it.
fn alias(schema: &Value) -> Option<&Value> {
    let restricts = |key: &str| key == "discriminator" || (key != "allOf" && introduced(key).is_some());
    let keys = parts(schema).into_iter().filter_map(Value::as_object).flat_map(|part| part.keys());
    let is_sole = keys.filter(|key| restricts(key)).count() == 1;
    parts(schema).into_iter().find(|part| is_sole && part.get("$ref").is_some())
}

/// A discriminator without a list of variants. In OpenAPI 2 and AsyncAPI, it is only the tag's name.
fn discriminator(schema: &Value) -> Option<&Value> {
    let plain = parts(schema).into_iter().filter(|part| part.get("oneOf").or(part.get("anyOf")).is_none());
    plain.map(|part| &part["discriminator"]).find(|it| it.is_string() || it["propertyName"].is_string())
}

fn mapping(discriminator: &Value) -> impl Iterator<Item = (&String, &str)> {
    discriminator["mapping"].as_object().into_iter().flatten().filter_map(|(key, to)| Some((key, to.as_str()?)))
}

/// The start and all that it leads to, nearest first.
fn reachable(edges: &Edges, start: &str) -> Vec<String> {
    let (mut all, mut seen, mut next) = (vec![start.to_owned()], BTreeSet::from([start]), 0);
    while let Some(at) = all.get(next) {
        let found = edges.get(at).into_iter().flatten();
        all.extend(found.filter(|to| seen.insert(to.as_str())).cloned());
        next += 1;
    }
    all
}
