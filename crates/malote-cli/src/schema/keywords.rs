//! The keywords that restrict a value, and where they have subschemas. All others are annotations.

use super::bundle::{Draft, MAPS, child};
use serde_json::{Map, Value, json};

pub type Object = Map<String, Value>;

/// Keywords whose value is a schema or a list of schemas.
pub const APPLICATORS: [&str; 15] = [
    "items",
    "prefixItems",
    "additionalItems",
    "unevaluatedItems",
    "contains",
    "additionalProperties",
    "unevaluatedProperties",
    "propertyNames",
    "not",
    "if",
    "then",
    "else",
    "allOf",
    "anyOf",
    "oneOf",
];

/// OpenAPI's and malote's keywords. They apply in every draft, also beside `$ref`.
const EXTENSIONS: [&str; 6] = ["nullable", "x-nullable", "discriminator", "x-aliases", "x-other", "x-adjacent-tag"];

/// Annotations that describe the data within a string.
pub const CONTENT: [&str; 3] = ["contentEncoding", "contentMediaType", "contentSchema"];

/// The first draft in which a keyword restricts a value.
pub fn introduced(keyword: &str) -> Option<Draft> {
    Some(match keyword {
        "const" | "contains" | "propertyNames" => Draft::V6,
        "if" | "then" | "else" => Draft::V7,
        "dependentRequired" | "dependentSchemas" | "minContains" | "maxContains" => Draft::V2019,
        "unevaluatedItems" | "unevaluatedProperties" | "$recursiveRef" => Draft::V2019,
        "prefixItems" | "$dynamicRef" => Draft::V2020,
        "$ref" | "type" | "enum" | "format" | "pattern" | "minLength" | "maxLength" => Draft::V4,
        "minimum" | "maximum" | "exclusiveMinimum" | "exclusiveMaximum" | "multipleOf" => Draft::V4,
        "minItems" | "maxItems" | "uniqueItems" | "minProperties" | "maxProperties" | "required" => Draft::V4,
        _ if APPLICATORS.contains(&keyword) || MAPS.contains(&keyword) => Draft::V4,
        _ => return None,
    })
}

/// Removes annotations, definitions, and the keywords that a schema's draft ignores. Those that describe the payload
/// are added to `ignored`, by JSON pointer.
pub fn strip(schema: &mut Value, outer: Draft, at: &str, ignored: &mut Object) {
    let draft = outer.within(schema);
    let ignores_siblings = draft.ignores_siblings(schema);
    let Value::Object(keywords) = schema else { return };
    let applies = |keyword: &str| match ignores_siblings {
        true => keyword == "$ref",
        false => introduced(keyword).is_some_and(|first| first <= draft),
    };
    keywords.retain(|keyword, value| {
        let is_kept = applies(keyword) || EXTENSIONS.contains(&keyword.as_str());
        if !is_kept && (introduced(keyword).is_some() || CONTENT.contains(&keyword.as_str())) {
            ignored.insert(child(at, keyword), value.take());
        }
        is_kept
    });
    subschemas(keywords).into_iter().for_each(|(step, inner)| strip(inner, draft, &format!("{at}{step}"), ignored));
}

/// Reduces the spellings of a constraint to one. Malformed keywords stay, for the validator to report.
pub fn simplify(schema: &mut Value) {
    let Value::Object(keywords) = schema else { return };
    subschemas(keywords).into_iter().for_each(|(_, inner)| simplify(inner));
    let has_condition = keywords.contains_key("if");
    keywords.retain(|keyword, value| match keyword.as_str() {
        "minLength" | "minItems" | "minProperties" => *value != 0,
        "required" => *value != json!([]),
        "uniqueItems" => *value != false,
        "propertyNames" => *value != true && *value != json!({ "type": "string" }),
        "then" | "else" => has_condition,
        _ => true,
    });
    if let Some([single]) = keywords.get("type").and_then(Value::as_array).map(Vec::as_slice) {
        keywords.insert("type".to_owned(), single.clone());
    }
    if !keywords.contains_key("enum")
        && let Some(value) = keywords.remove("const")
    {
        keywords.insert("enum".to_owned(), json!([value]));
    }
    if keywords.is_empty() {
        *schema = json!(true);
    } else if keywords.len() == 1 && keywords.get("not").is_some_and(|negated| negated == true) {
        *schema = json!(false);
    }
}

/// The schemas directly within one, each with its relative JSON pointer.
fn subschemas(schema: &mut Object) -> Vec<(String, &mut Value)> {
    let mut all = Vec::new();
    for (keyword, value) in schema {
        let at = format!("/{keyword}");
        if APPLICATORS.contains(&keyword.as_str()) {
            match value {
                Value::Array(list) => {
                    all.extend(list.iter_mut().enumerate().map(|(index, inner)| (format!("{at}/{index}"), inner)))
                }
                inner => all.push((at, inner)),
            }
        } else if MAPS.contains(&keyword.as_str()) || keyword == "$defs" {
            all.extend(value.as_object_mut().into_iter().flatten().map(|(name, inner)| (child(&at, name), inner)));
        }
    }
    all
}

/// Visits each schema with its JSON pointer, outer ones first.
pub fn each_subschema(root: &mut Value, visit: &mut dyn FnMut(&str, &mut Object)) {
    fn descend(schema: &mut Value, at: &str, visit: &mut dyn FnMut(&str, &mut Object)) {
        let Value::Object(schema) = schema else { return };
        visit(at, schema);
        subschemas(schema).into_iter().for_each(|(step, inner)| descend(inner, &format!("{at}{step}"), visit));
    }
    descend(root, "", visit);
}
