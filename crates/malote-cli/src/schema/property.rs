//! What a schema says about one field, for a counterpart that has only names and JSON types.

use super::{
    Schema, refs,
    shape::{Key, Kind, Node, Role, Shape, Side},
};
use serde_json::Value;
use std::collections::BTreeSet;

/// A field over all variants of a schema.
pub struct Property {
    /// Such as `integer` and `null`. Empty if a reader rejects the field, or a writer never writes it.
    pub types: BTreeSet<&'static str>,
    /// False if a reader merely tolerates it.
    pub is_declared: bool,
    pub is_required: bool,
    /// The fields that it must have as an object.
    pub required: Vec<String>,
    /// The fields that it declares as an object.
    pub members: BTreeSet<String>,
}

impl Schema {
    /// `None` if the schema is too complex.
    pub fn read_property(&self, path: &[String]) -> Option<Property> {
        property(&self.as_reader.root, Role::Reader, path)
    }

    /// `None` if the schema is too complex.
    pub fn written_property(&self, path: &[String]) -> Option<Property> {
        property(&self.as_writer.root, Role::Writer, path)
    }

    /// Whether the reader rejects a value at this depth or deeper. The objects around it may be incomplete.
    pub fn rejects_within(&self, payload: &Value, depth: usize) -> bool {
        self.as_reader.validator.iter_errors(payload).any(|error| error.instance_path().into_iter().count() >= depth)
    }
}

fn property(root: &Value, role: Role, path: &[String]) -> Option<Property> {
    let side = Side::new(root, role);
    let mut shapes = side.shapes(&[refs::entry(root)]).ok()?.to_vec();
    let (mut is_declared, mut is_required) = (true, true);
    for name in path {
        is_declared = shapes.iter().any(|shape| shape.kind == Kind::Object && shape.written(Key::Name(name)).is_some());
        is_required &= shapes.iter().all(|shape| always_has(shape, name));
        let mut inner = Vec::new();
        for node in shapes.iter().filter_map(|shape| child(shape, role, name)) {
            let found = side.shapes(&node).ok()?;
            side.spend(found.len()).ok()?;
            inner.extend(found.iter().cloned());
        }
        shapes = inner;
    }
    let required = shapes.iter().filter(|shape| shape.kind == Kind::Object).map(|shape| shape.required());
    let required = required.reduce(|one, other| &one & &other).into_iter().flatten().map(str::to_owned).collect();
    let members = shapes.iter().flat_map(|shape| shape.names()).map(str::to_owned).collect();
    Some(Property {
        types: shapes.iter().map(|shape| type_name(shape)).collect(),
        is_declared,
        is_required,
        required,
        members,
    })
}

fn child<'a>(shape: &Shape<'a>, role: Role, name: &str) -> Option<Node<'a>> {
    match (shape.kind, role) {
        (Kind::Object, Role::Reader) => Some(shape.field(Key::Name(name))),
        (Kind::Object, Role::Writer) => shape.written(Key::Name(name)),
        (Kind::Array, _) => name.parse().ok().map(|index| shape.item(index)),
        _ => None,
    }
}

fn always_has(shape: &Shape<'_>, name: &str) -> bool {
    match shape.kind {
        Kind::Object => shape.required().contains(name),
        Kind::Array => name.parse::<usize>().is_ok_and(|index| index < shape.length().0),
        _ => false,
    }
}

fn type_name(shape: &Shape<'_>) -> &'static str {
    let allows_fractions = |names: &Value| {
        names == "number" || names.as_array().is_some_and(|all| all.iter().any(|name| name == "number"))
    };
    if shape.kind == Kind::Number && !shape.keyword("type").all(allows_fractions) {
        "integer"
    } else {
        shape.kind.name()
    }
}
