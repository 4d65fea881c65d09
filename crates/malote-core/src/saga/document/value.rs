//! The mappings `fields`, `done` and `refused`, which build a command from the state, and update the state from a
//! reply.
//!
//! Suppose that an order's step has `"done": {"hold": "reply.id", "note": "reply.note?"}`. Each key is a *target*, and
//! each value says where its content comes from: a path, a constant, or an object of further values. A reply without
//! `id` is an error. One without `note` leaves that target as it is, because the path ends in `?`. A `nullable` value
//! passes null on instead. In a step with a part for each element of a list, the target `bins[part]` is that part's
//! entry in `bins`.

use super::{
    Type,
    json::{self, Json},
    node::Node,
    path::{self, NO_PART, Path, Roots, Scope},
};
use serde::Serialize;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Value {
    Path(Path),
    /// Gives null if the path is unset. But if the path is in a reply that lacks the field altogether, the target stays
    /// as it is.
    Nullable {
        nullable: Path,
    },
    Constant {
        value: Json,
    },
    Object {
        fields: Mapping,
    },
}

/// Values by their targets.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub(super) struct Mapping(pub BTreeMap<String, Value>);

/// The state's field that a target names, and whether the target is only the part's entry in it.
pub(super) fn split_target(target: &str) -> (&str, bool) {
    target.strip_suffix("[part]").map_or((target, false), |field| (field, true))
}

impl Value {
    fn parse(node: &Node<'_>, roots: Roots) -> Result<Self, String> {
        if node.is(Type::String) {
            return node.parse(|text| Path::parse(text, roots)).map(Self::Path);
        }
        if !node.is(Type::Object) {
            return Err(node.expected(r#"a path, {"value": CONSTANT} or {"fields": …}"#));
        }
        node.object(&["value", "fields", "nullable"])?;
        Ok(match node.variant(&["value", "fields", "nullable"])? {
            ("value", value) => Self::Constant { value: value.constant()? },
            ("nullable", path) => {
                let path = path.parse(|text| Path::parse(text, roots))?;
                Self::Nullable { nullable: Path { is_optional: true, ..path } }
            }
            (_, fields) => Self::Object { fields: Mapping::parse(&fields, roots)? },
        })
    }

    pub fn is_null(&self) -> bool {
        matches!(self, Self::Constant { value } if !json::is_set(value))
    }

    pub fn is_nullable(&self) -> bool {
        matches!(self, Self::Nullable { .. })
    }

    /// Whether it may set its target to null.
    pub fn may_clear(&self) -> bool {
        self.is_null() || self.is_nullable()
    }

    /// Whether it passes on the value at one path unchanged.
    pub fn is_copy(&self) -> bool {
        matches!(self, Self::Path(_) | Self::Nullable { .. })
    }

    pub fn is_optional(&self) -> bool {
        matches!(self, Self::Path(path) if path.is_optional)
    }

    /// Whether it depends on this field of the state.
    pub fn reads(&self, field: &str) -> bool {
        self.paths().iter().any(|path| path.field() == Some(field))
    }

    pub fn paths(&self) -> Vec<&Path> {
        match self {
            Self::Path(path) | Self::Nullable { nullable: path } => vec![path],
            Self::Constant { .. } => Vec::new(),
            Self::Object { fields } => fields.paths(),
        }
    }
}

impl Mapping {
    /// Parses an object of targets, or the shorthand `["id", "note?"]`. That copies each name from the reply in `done`
    /// and `refused`, and from the state in `fields`.
    pub fn parse(node: &Node<'_>, roots: Roots) -> Result<Self, String> {
        if !node.is(Type::Array) {
            return node.map(|value| Value::parse(value, roots)).map(Self);
        }
        let source = if roots.reply { "reply" } else { "state" };
        let mut values = BTreeMap::new();
        for item in node.items()? {
            let name = item.parse(|text| path::name(text.strip_suffix('?').unwrap_or(text)))?;
            let path = item.parse(|text| Path::parse(&format!("{source}.{text}"), roots))?;
            if values.insert(name, Value::Path(path)).is_some() {
                return Err(item.error("duplicate field"));
            }
        }
        Ok(Self(values))
    }

    /// `done` or `refused`, whose targets are in the state.
    pub fn parse_update(node: &Node<'_>, has_parts: bool) -> Result<Self, String> {
        let mapping = Self::parse(node, Roots { reply: true, part: has_parts })?;
        for (field, is_entry) in mapping.0.keys().map(|target| split_target(target)) {
            path::name(field).map_err(|why| node.error(why))?;
            if is_entry && !has_parts {
                return Err(node.error(NO_PART));
            }
            if is_entry && mapping.0.contains_key(field) {
                return Err(node.error(format!("sets both `{field}` and `{field}[part]`")));
            }
        }
        Ok(mapping)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn paths(&self) -> Vec<&Path> {
        self.0.values().flat_map(Value::paths).collect()
    }

    /// The targets that satisfy a condition.
    pub fn select(&self, is_wanted: impl Fn(&str, &Value) -> bool) -> Self {
        let wanted = self.0.iter().filter(|(target, value)| is_wanted(target, value));
        Self(wanted.map(|(target, value)| (target.clone(), value.clone())).collect())
    }

    /// Whether a value depends on a field of the state that this update writes.
    pub fn affects(&self, value: &Value) -> bool {
        value.paths().into_iter().filter_map(Path::field).any(|field| self.writes(field))
    }

    /// Whether it sets the field, or the part's entry in it.
    pub fn writes(&self, field: &str) -> bool {
        self.0.contains_key(field) || self.writes_entry(field)
    }

    pub fn writes_entry(&self, field: &str) -> bool {
        self.entry(field).is_some()
    }

    /// The values that it assigns to a field, or to the part's entry in it.
    pub fn values_of<'a>(&'a self, field: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
        self.0.get(field).into_iter().chain(self.entry(field))
    }

    /// The value that it assigns to `field[part]`.
    pub fn entry(&self, field: &str) -> Option<&Value> {
        if self.is_empty() { None } else { self.0.get(&format!("{field}[part]")) }
    }

    /// Omits each target whose optional source is unset.
    pub fn evaluate(&self, scope: Scope<'_>) -> Result<BTreeMap<&str, Json>, String> {
        let mut values = BTreeMap::new();
        let mut size = 0;
        for (target, value) in &self.0 {
            let value = match value {
                Value::Path(path) => path.read(scope)?.map(ToOwned::to_owned),
                Value::Nullable { nullable } if nullable.is_absent_from_reply(scope)? => None,
                Value::Nullable { nullable } => Some(json::encode(&nullable.read(scope)?)?),
                Value::Constant { value } => Some(value.clone()),
                Value::Object { fields } => Some(json::encode(&fields.evaluate(scope)?)?),
            };
            let Some(value) = value else { continue };
            size += value.get().len();
            json::check_size(size)?;
            values.insert(target.as_str(), value);
        }
        Ok(values)
    }
}
