//! Resolves references by `$id`, `$anchor` and file name. The result is one document whose references are JSON pointers.

use serde_json::{Map, Value, json};
use std::collections::HashMap;
use url::Url;

/// Keywords whose values are data, in which `$ref` and `$id` mean nothing.
pub const DATA: [&str; 5] = ["const", "enum", "default", "example", "examples"];
/// Keywords whose members are named schemas.
pub const MAPS: [&str; 4] = ["properties", "patternProperties", "dependentSchemas", "dependencies"];
/// The same, for schemas that apply only by reference. The last two are OpenAPI's and AsyncAPI's.
pub const DEFINITIONS: [&str; 4] = ["$defs", "definitions", "schemas", "messages"];

/// The drafts of JSON Schema, by their number or year.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Draft {
    V4,
    V6,
    V7,
    V2019,
    V2020,
    /// `$schema` is absent or names another dialect. The keywords of all drafts apply.
    Unknown,
}

impl Draft {
    /// The draft of a schema that is nested in one of this draft.
    pub fn within(self, schema: &Value) -> Self {
        let Some(uri) = schema.get("$schema").and_then(Value::as_str) else { return self };
        match uri.trim_end_matches('#').split_once("://json-schema.org/").map(|(_, path)| path) {
            Some("draft-04/schema") => Self::V4,
            Some("draft-06/schema") => Self::V6,
            Some("draft-07/schema") => Self::V7,
            Some("draft/2019-09/schema") => Self::V2019,
            Some("draft/2020-12/schema") => Self::V2020,
            _ => Self::Unknown,
        }
    }

    /// Whether the schema has a `$ref`, and this draft ignores the keywords beside it.
    pub fn ignores_siblings(self, schema: &Value) -> bool {
        self <= Self::V7 && schema.get("$ref").is_some()
    }

    fn id(self, schema: &Value) -> Option<&str> {
        let legacy = schema.get("id").filter(|_| matches!(self, Self::V4 | Self::Unknown));
        schema.get("$id").or(legacy)?.as_str()
    }
}

pub struct Document {
    pub location: Url,
    pub content: Value,
}

impl Document {
    /// Its `$id`, or else its location.
    pub fn uri(&self) -> Url {
        let id = Draft::Unknown.within(&self.content).id(&self.content);
        id.and_then(|id| self.location.join(split(id).0).ok()).unwrap_or_else(|| self.location.clone())
    }
}

/// A reference to a document that the bundle lacks.
pub struct External<'r> {
    /// As written, without its fragment.
    pub name: &'r str,
    pub uri: &'r Url,
    pub referrer: &'r Document,
}

type Retrieve<'r, E> = &'r mut dyn FnMut(&External<'_>) -> Result<Option<Document>, E>;

/// Bundles a document, or its part at a JSON pointer. Other documents become definitions of the result. A reference that
/// cannot be resolved is left as it is.
pub fn bundle<E>(root: Document, part: Option<&str>, retrieve: Retrieve<'_, E>) -> Result<Value, E> {
    let mut bundle = Bundle { is_part: part.is_some(), ..Bundle::default() };
    bundle.add(root);
    let mut resolved = Vec::new();
    while let Some(reference) = bundle.references.get(resolved.len()).cloned() {
        resolved.push((bundle.resolve(&reference, retrieve)?, reference.pointer));
    }
    let mut documents = bundle.documents.into_iter().map(|document| document.content).enumerate();
    let mut root = match part {
        Some(pointer) => json!({ "$ref": format!("#/$defs/file0{pointer}") }),
        None => documents.next().unwrap_or_default().1,
    };
    for (index, document) in documents {
        let definitions = root.as_object_mut().map(|root| root.entry("$defs").or_insert_with(|| json!({})));
        definitions.and_then(Value::as_object_mut).map(|all| all.insert(format!("file{index}"), document));
    }
    for (target, pointer) in resolved {
        if let Some((target, reference)) = target.zip(root.pointer_mut(&pointer)) {
            *reference = json!(target);
        }
    }
    // all pointers now start at the root
    for pointer in bundle.identified.iter().filter(|pointer| !pointer.is_empty()) {
        if let Some(Value::Object(keywords)) = root.pointer_mut(pointer) {
            keywords.retain(|keyword, _| keyword != "$id" && keyword != "id");
        }
    }
    Ok(root)
}

/// The innermost document, or schema with an `$id`.
#[derive(Clone)]
struct Resource {
    document: usize,
    uri: Url,
    pointer: String,
}

#[derive(Clone)]
struct Reference {
    text: String,
    pointer: String,
    base: Resource,
}

/// All pointers are those of the result.
#[derive(Default)]
struct Bundle {
    is_part: bool,
    documents: Vec<Document>,
    references: Vec<Reference>,
    /// Pointers by `$id`.
    ids: HashMap<Url, String>,
    /// Pointers by the pointer of the resource and the name of the anchor.
    anchors: HashMap<(String, String), String>,
    /// Pointers by the referring document and the URI.
    retrieved: HashMap<(usize, Url), Option<String>>,
    /// The pointers of all schemas with an `$id`.
    identified: Vec<String>,
}

impl Bundle {
    /// Returns the document's pointer.
    fn add(&mut self, document: Document) -> String {
        let known = self.documents.iter().position(|known| known.location == document.location);
        let index = known.unwrap_or(self.documents.len());
        let pointer = if index == 0 && !self.is_part { String::new() } else { format!("/$defs/file{index}") };
        if known.is_none() {
            let base = Resource { document: index, uri: document.location.clone(), pointer: pointer.clone() };
            self.documents.push(Document { content: Value::Null, ..document });
            self.index(&document.content, &pointer, &base, Draft::Unknown);
            self.documents[index].content = document.content;
        }
        pointer
    }

    /// Collects identifiers and references, also below unknown keywords: a pointer may lead there.
    fn index(&mut self, value: &Value, pointer: &str, base: &Resource, draft: Draft) {
        for (index, item) in value.as_array().into_iter().flatten().enumerate() {
            self.index(item, &format!("{pointer}/{index}"), base, draft);
        }
        let Value::Object(keywords) = value else { return };
        let draft = draft.within(value);
        let id = draft.id(value).filter(|_| pointer == base.pointer || !draft.ignores_siblings(value));
        let (name, fragment) = split(id.unwrap_or_default());
        let own = self.join(base, name).map(|uri| Resource { uri, pointer: pointer.to_owned(), ..*base });
        if let Some(own) = &own {
            self.ids.entry(own.uri.clone()).or_insert_with(|| pointer.to_owned());
            self.identified.push(pointer.to_owned());
        }
        let base = own.as_ref().unwrap_or(base);
        for anchor in value["$anchor"].as_str().into_iter().chain([fragment]).filter(|name| !name.is_empty()) {
            self.anchors.insert((base.pointer.clone(), anchor.to_owned()), pointer.to_owned());
        }
        for (at, text) in references(value) {
            self.references.push(Reference {
                text: text.to_owned(),
                pointer: format!("{pointer}{at}"),
                base: base.clone(),
            });
        }
        for (keyword, inner) in keywords.iter().filter(|(keyword, _)| !DATA.contains(&keyword.as_str())) {
            let pointer = child(pointer, keyword);
            match inner.as_object().filter(|_| MAPS.iter().chain(&DEFINITIONS).any(|map| map == keyword)) {
                Some(named) => named.iter().for_each(|(name, it)| self.index(it, &child(&pointer, name), base, draft)),
                None => self.index(inner, &pointer, base, draft),
            }
        }
    }

    /// A URN is no base for a relative name, so the document's location replaces it.
    fn join(&self, base: &Resource, name: &str) -> Option<Url> {
        let bases = [&base.uri, &self.documents[base.document].location];
        bases.into_iter().filter(|_| !name.is_empty()).find_map(|base| base.join(name).ok())
    }

    fn resolve<E>(&mut self, reference: &Reference, retrieve: Retrieve<'_, E>) -> Result<Option<String>, E> {
        let (name, fragment) = split(&reference.text);
        let resource = match self.join(&reference.base, name) {
            Some(uri) => self.resource(name, uri, reference.base.document, retrieve)?,
            None => name.is_empty().then(|| reference.base.pointer.clone()),
        };
        let as_fragment = |pointer: &String| format!("#{}", pointer.replace('%', "%25"));
        Ok(resource.and_then(|resource| match fragment.is_empty() || fragment.starts_with('/') {
            true => Some(as_fragment(&resource) + fragment),
            false => self.anchors.get(&(resource, fragment.to_owned())).map(as_fragment),
        }))
    }

    fn resource<E>(
        &mut self,
        name: &str,
        uri: Url,
        from: usize,
        retrieve: Retrieve<'_, E>,
    ) -> Result<Option<String>, E> {
        if let Some(pointer) = self.ids.get(&uri) {
            return Ok(Some(pointer.clone()));
        }
        let key = (from, uri);
        if let Some(pointer) = self.retrieved.get(&key) {
            return Ok(pointer.clone());
        }
        let document = retrieve(&External { name, uri: &key.1, referrer: &self.documents[from] })?;
        let pointer = document.map(|document| self.add(document));
        self.retrieved.insert(key, pointer.clone());
        Ok(pointer)
    }
}

/// A schema's `$ref`, and its discriminator's references to variants or children, each with its relative pointer.
fn references(schema: &Value) -> Vec<(String, &str)> {
    let variants = || ["oneOf", "anyOf"].into_iter().filter_map(|union| schema[union].as_array()).flatten();
    let mapping = schema["discriminator"]["mapping"].as_object().into_iter().flat_map(Map::iter);
    let is_child = |target: &str| variants().next().is_none() && target.contains(['#', '/', '.']);
    let mapping = mapping.filter(|(_, target)| {
        target.as_str().is_some_and(is_child) || variants().any(|variant| variant["$ref"] == **target)
    });
    let mapping = mapping.filter_map(|(tag, target)| Some((child("/discriminator/mapping", tag), target.as_str()?)));
    mapping.chain(schema["$ref"].as_str().map(|text| ("/$ref".to_owned(), text))).collect()
}

/// A URI reference without its fragment, and the fragment.
fn split(reference: &str) -> (&str, &str) {
    reference.split_once('#').unwrap_or((reference, ""))
}

/// The JSON pointer of an object's member.
pub fn child(pointer: &str, name: &str) -> String {
    format!("{pointer}/{}", name.replace('~', "~0").replace('/', "~1"))
}
