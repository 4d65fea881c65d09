//! A schema as a list of shapes: each has one JSON type, and no unions or references.

use super::{refs, scalar};
use serde_json::{Map, Value};
use std::{
    cell::{Cell, RefCell},
    collections::{BTreeSet, HashMap},
    rc::Rc,
};

/// The work that one side of a comparison may take, in steps of less than a microsecond.
const BUDGET: usize = 1_500_000;
const MAX_SHAPES: usize = 5_000;

/// A comparison exceeded its limits.
pub struct TooComplex;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Writer,
    Reader,
}

/// The schemas that apply to one value. Without any, it may be anything.
pub type Node<'a> = Vec<&'a Value>;

pub type Identity = Vec<*const Value>;

pub fn identity(node: &[&Value]) -> Identity {
    node.iter().map(|schema| std::ptr::from_ref(*schema)).collect()
}

/// A JSON type, in the order in which examples prefer them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    String,
    Number,
    Boolean,
    Array,
    Object,
    Null,
}

impl Kind {
    const ALL: [Self; 6] = [Self::String, Self::Number, Self::Boolean, Self::Array, Self::Object, Self::Null];

    pub fn of(value: &Value) -> Self {
        match value {
            Value::String(_) => Self::String,
            Value::Number(_) => Self::Number,
            Value::Bool(_) => Self::Boolean,
            Value::Array(_) => Self::Array,
            Value::Object(_) => Self::Object,
            Value::Null => Self::Null,
        }
    }

    pub fn name(self) -> &'static str {
        ["string", "number", "boolean", "array", "object", "null"][self as usize]
    }

    pub fn is_scalar(self) -> bool {
        !matches!(self, Self::Array | Self::Object)
    }

    fn is_allowed_by(self, schema: &Map<String, Value>) -> bool {
        let is_named = |name: &Value| name == self.name() || (self == Self::Number && name == "integer");
        let has_type = schema.get("type").is_none_or(|names| match names {
            Value::Array(names) => names.iter().any(is_named),
            name => is_named(name),
        });
        has_type && listed(schema).is_none_or(|values| values.iter().any(|value| Self::of(value) == self))
    }
}

/// The values to which `const` or `enum` limits a schema.
fn listed(schema: &Map<String, Value>) -> Option<&[Value]> {
    schema.get("const").map(std::slice::from_ref).or_else(|| Some(schema.get("enum")?.as_array()?))
}

/// The values of one JSON type that satisfy the keywords of all parts.
#[derive(Clone)]
pub struct Shape<'a> {
    pub kind: Kind,
    pub parts: Vec<Part<'a>>,
}

#[derive(Clone, Copy)]
pub struct Part<'a> {
    pub schema: &'a Map<String, Value>,
    /// How many of the following parts it brought in.
    nested: usize,
    /// Which variant of its `oneOf` this shape is.
    variant: Option<usize>,
}

/// A field of an object.
#[derive(Clone, Copy, PartialEq)]
pub enum Key<'a> {
    Name(&'a str),
    /// An undeclared one whose name matches this pattern.
    Matching(&'a str),
    /// An undeclared one whose name matches no pattern.
    Other,
}

impl<'a> Part<'a> {
    /// Whether the shape is another variant of this part's `oneOf`.
    pub fn excludes(&self, other: &Shape<'_>) -> bool {
        self.variant.is_some()
            && other.parts.iter().any(|same| std::ptr::eq(self.schema, same.schema) && self.variant != same.variant)
    }

    fn members(self, keyword: &str) -> impl Iterator<Item = (&'a str, &'a Value)> {
        let members = self.schema.get(keyword).and_then(Value::as_object);
        members.into_iter().flatten().map(|(name, schema)| (name.as_str(), schema))
    }

    /// The schemas that this part has for a field, except `unevaluatedProperties`.
    fn field(self, key: Key<'_>) -> Node<'a> {
        let declared = match key {
            Key::Name(name) => self.schema.get("properties").and_then(|fields| fields.get(name)),
            _ => None,
        };
        let matching = self.members("patternProperties").filter(|(pattern, _)| match key {
            Key::Name(name) => scalar::matches(pattern, name),
            _ => key == Key::Matching(pattern),
        });
        let node: Node = declared.into_iter().chain(matching.map(|(_, schema)| schema)).collect();
        if node.is_empty() { Vec::from_iter(self.schema.get("additionalProperties")) } else { node }
    }
}

impl<'a> Shape<'a> {
    /// The values of a keyword in all parts.
    pub fn keyword(&self, keyword: &str) -> impl Iterator<Item = &'a Value> {
        self.parts.iter().filter_map(move |part| part.schema.get(keyword))
    }

    /// A list that contains all its values, if it has one.
    pub fn values(&self) -> Option<&'a [Value]> {
        self.parts.iter().filter_map(|part| listed(part.schema)).min_by_key(|values| values.len())
    }

    /// Whether the two are different variants of one `oneOf`, which rejects a value that fits both.
    pub fn is_rival_of(&self, other: &Self) -> bool {
        self.parts.iter().any(|part| part.excludes(other))
    }

    pub fn required(&self) -> BTreeSet<&'a str> {
        self.keyword("required").filter_map(Value::as_array).flatten().filter_map(Value::as_str).collect()
    }

    /// The names of its declared fields.
    pub fn names(&self) -> BTreeSet<&'a str> {
        let declared = self.parts.iter().flat_map(|part| part.members("properties")).map(|(name, _)| name);
        declared.chain(self.required()).collect()
    }

    pub fn patterns(&self) -> Vec<(&'a str, &'a Value)> {
        self.parts.iter().flat_map(|part| part.members("patternProperties")).collect()
    }

    /// Whether a writer writes fields that it does not declare: it says so, or it is a map without declared fields.
    pub fn is_open(&self) -> bool {
        let has = |keyword| self.keyword(keyword).next().is_some();
        let is_map = !has("properties") && !has("patternProperties");
        (is_map || has("additionalProperties") || has("unevaluatedProperties"))
            && self.counts("maxProperties").all(|most| most > 0)
    }

    /// Whether it declares fields, and allows any others without describing them. Such a writer is taken not to use the
    /// names that only its reader declares; otherwise no optional field could ever be added.
    pub fn is_lenient(&self) -> bool {
        self.keyword("properties").next().is_some()
            && self.field(Key::Other).iter().all(|schema| *schema == true)
            && self.patterns().is_empty()
    }

    /// Whether one part declares a field that another forbids as an additional one.
    pub fn contradicts(&self, name: &str) -> bool {
        let declares = |part: &Part<'_>| part.schema.get("properties").and_then(|fields| fields.get(name)).is_some();
        let forbids = |part: &Part<'_>| !declares(part) && part.field(Key::Name(name)) == [&Value::Bool(false)];
        self.parts.iter().any(declares) && self.parts.iter().any(forbids)
    }

    /// The schemas of a field, except `unevaluatedProperties`.
    pub fn evaluated(&self, key: Key<'_>) -> Node<'a> {
        self.parts.iter().flat_map(|part| part.field(key)).collect()
    }

    pub fn field(&self, key: Key<'_>) -> Node<'a> {
        let unevaluated = self.parts.iter().enumerate().filter_map(|(index, part)| {
            let schema = part.schema.get("unevaluatedProperties")?;
            let nested = &self.parts[index + 1..][..part.nested];
            let evaluates =
                |part: &Part| !part.field(key).is_empty() || part.schema.contains_key("unevaluatedProperties");
            (part.field(key).is_empty() && !nested.iter().any(evaluates)).then_some(schema)
        });
        self.evaluated(key).into_iter().chain(unevaluated).collect()
    }

    /// The schemas of a field as a writer has them; `None` if it does not write the field.
    pub fn written(&self, key: Key<'_>) -> Option<Node<'a>> {
        let node = self.field(key);
        let is_required = || matches!(key, Key::Name(name) if self.required().contains(name));
        (!node.is_empty() || self.is_open() || is_required()).then_some(node)
    }

    /// How many items of an array have schemas of their own.
    pub fn prefix(&self) -> usize {
        self.keyword("prefixItems").filter_map(Value::as_array).map(Vec::len).max().unwrap_or(0)
    }

    pub fn item(&self, index: usize) -> Node<'a> {
        let of = |part: &Part<'a>| {
            part.schema.get("prefixItems").and_then(|all| all.get(index)).or(part.schema.get("items"))
        };
        self.parts.iter().filter_map(of).collect()
    }

    pub fn counts(&self, keyword: &str) -> impl Iterator<Item = usize> {
        self.keyword(keyword).filter_map(Value::as_f64).map(|count| count as usize)
    }

    /// The least and the greatest number of fields.
    pub fn size(&self) -> (usize, usize) {
        (
            self.counts("minProperties").fold(self.required().len(), usize::max),
            self.counts("maxProperties").min().unwrap_or(usize::MAX),
        )
    }

    /// The least and the greatest number of items.
    pub fn length(&self) -> (usize, usize) {
        let end = Some(self.prefix()).filter(|prefix| self.item(*prefix).contains(&&Value::Bool(false)));
        (self.counts("minItems").max().unwrap_or(0), self.counts("maxItems").chain(end).min().unwrap_or(usize::MAX))
    }
}

pub type Shapes<'a> = Rc<[Rc<Shape<'a>>]>;

/// The writer's or the reader's document during a comparison.
pub struct Side<'a> {
    pub root: &'a Value,
    role: Role,
    known: RefCell<HashMap<Identity, Shapes<'a>>>,
    budget: Cell<usize>,
}

impl<'a> Side<'a> {
    pub fn new(root: &'a Value, role: Role) -> Self {
        Self { root, role, known: RefCell::default(), budget: Cell::new(BUDGET) }
    }

    pub fn spend(&self, steps: usize) -> Result<(), TooComplex> {
        self.budget.set(self.budget.get().checked_sub(steps).ok_or(TooComplex)?);
        Ok(())
    }

    pub fn shapes(&self, node: &[&'a Value]) -> Result<Shapes<'a>, TooComplex> {
        self.spend(1)?;
        if let Some(shapes) = self.known.borrow().get(&identity(node)) {
            return Ok(shapes.clone());
        }
        let all = Kind::ALL.map(|kind| Shape { kind, parts: Vec::new() }).to_vec();
        let shapes = node.iter().try_fold(all, |shapes, schema| self.restrict_all(shapes, schema))?;
        let shapes: Shapes = shapes.into_iter().map(Rc::new).collect();
        self.known.borrow_mut().insert(identity(node), shapes.clone());
        Ok(shapes)
    }

    fn restrict_all(&self, shapes: Vec<Shape<'a>>, schema: &'a Value) -> Result<Vec<Shape<'a>>, TooComplex> {
        let mut restricted = Vec::new();
        for shape in shapes {
            restricted.extend(self.restrict(shape, schema)?);
            if restricted.len() > MAX_SHAPES {
                return Err(TooComplex);
            }
        }
        Ok(restricted)
    }

    /// The shapes of the values that have this shape and satisfy the schema.
    fn restrict(&self, mut shape: Shape<'a>, schema: &'a Value) -> Result<Vec<Shape<'a>>, TooComplex> {
        self.spend(1 + shape.parts.len() / 8)?;
        let Value::Object(keywords) = schema else { return Ok(Vec::from_iter((schema != false).then_some(shape))) };
        if !shape.kind.is_allowed_by(keywords) {
            return Ok(Vec::new());
        }
        let own = shape.parts.len();
        shape.parts.push(Part { schema: keywords, nested: 0, variant: None });
        let list = |keyword| keywords.get(keyword).and_then(Value::as_array);
        let referenced = keywords.get("$ref").and_then(Value::as_str).and_then(|to| refs::target(self.root, to));
        let mut all = referenced.into_iter().chain(list("allOf").into_iter().flatten());
        let mut shapes = all.try_fold(vec![shape], |shapes, schema| self.restrict_all(shapes, schema))?;

        let declared =
            ["anyOf", "oneOf"].into_iter().filter_map(|name| Some((name == "oneOf", list(name)?.iter().collect())));
        for (is_exclusive, variants) in
            declared.chain(self.conditions(keywords).into_iter().map(|cases| (false, cases)))
        {
            let mut union = Vec::new();
            for (index, variant) in variants.into_iter().enumerate() {
                let mut restricted = self.restrict_all(shapes.clone(), variant)?;
                if is_exclusive {
                    restricted.iter_mut().for_each(|shape| shape.parts[own].variant = Some(index));
                }
                union.extend(restricted);
                if union.len() > MAX_SHAPES {
                    return Err(TooComplex);
                }
            }
            shapes = union;
        }
        shapes.iter_mut().for_each(|shape| shape.parts[own].nested = shape.parts.len() - own - 1);
        Ok(shapes)
    }

    /// A writer's conditions as unions of their cases, since these may declare fields.
    fn conditions(&self, keywords: &'a Map<String, Value>) -> Vec<Node<'a>> {
        static ANY: Value = Value::Bool(true);
        if self.role == Role::Reader {
            return Vec::new();
        }
        let case = |keyword| keywords.get(keyword).unwrap_or(&ANY);
        let conditional = keywords.contains_key("if").then(|| vec![case("then"), case("else")]);
        let dependent = case("dependentSchemas").as_object().into_iter().flat_map(|schemas| schemas.values());
        conditional.into_iter().chain(dependent.map(|schema| vec![&ANY, schema])).collect()
    }
}
