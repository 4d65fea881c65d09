//! Parses and reads the paths with which a document names a value, such as `state.lines.0.sku`.
//!
//! Suppose that an order's step runs once for each of its lines. It can read the saga's state (`state.total`), the
//! reply (`reply.id`), and its line, which is called the part (`part.sku`). `state.bins[part]` is the entry under that
//! part's name. Reading a value that is unset is an error, unless the path ends in `?`.

use super::{State, Type, json};
use serde::{Serialize, Serializer};
use serde_json::value::RawValue;
use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Path {
    pub root: Root,
    pub segments: Vec<Segment>,
    /// Whether it ends in `?`.
    pub is_optional: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Root {
    /// A field of the state.
    State(String),
    Reply,
    Part,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Segment {
    /// A key or an index.
    Name(String),
    /// `[part]`
    Part,
}

/// The roots that a path may have, apart from `state`.
#[derive(Clone, Copy, Default)]
pub(super) struct Roots {
    pub reply: bool,
    pub part: bool,
}

/// The values that paths refer to. `part` is the list's element, and `part_name` the key that `[part]` stands for.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    pub state: &'a State,
    pub reply: Option<&'a RawValue>,
    pub part: Option<&'a RawValue>,
    pub part_name: &'a str,
}

impl<'a> Scope<'a> {
    pub fn of(state: &'a State) -> Self {
        Self { state, reply: None, part: None, part_name: "" }
    }
}

pub(super) const NO_PART: &str = "`part` is available only in `fields`, `done` and `refused` of a step with `each`";

/// Validates one name within a path.
pub(super) fn name(text: &str) -> Result<String, String> {
    match text.is_empty() || text.len() > 200 || text.contains(|c: char| c.is_control() || ".[]?".contains(c)) {
        true => Err(format!("invalid field name {text:?}: expected 1 to 200 bytes without . [ ] ?")),
        false => Ok(text.to_owned()),
    }
}

impl Path {
    pub fn parse(text: &str, roots: Roots) -> Result<Self, String> {
        let plain = text.strip_suffix('?').unwrap_or(text);
        let invalid = || {
            format!(
                "invalid path {text:?}: expected a form such as state.a.b, state.a.0, state.a[part], reply.a or part; \
                 for a constant, write {{\"value\": {text:?}}}"
            )
        };
        let mut segments = Vec::new();
        for piece in plain.split('.') {
            // `bins[part]` becomes two segments
            let indexed = piece.strip_suffix("[part]");
            segments.push(Segment::Name(name(indexed.unwrap_or(piece)).map_err(|_| invalid())?));
            segments.extend(indexed.map(|_| Segment::Part));
        }
        // `state` must be followed by a field, whereas `reply` and `part` may stand alone
        let (root, rest) = match segments.as_slice() {
            [Segment::Name(root), Segment::Name(field), rest @ ..] if root == "state" => {
                (Root::State(field.clone()), rest)
            }
            [Segment::Name(root), rest @ ..] if root == "reply" => (Root::Reply, rest),
            [Segment::Name(root), rest @ ..] if root == "part" => (Root::Part, rest),
            _ => return Err(invalid()),
        };
        if root == Root::Reply && !roots.reply {
            return Err("`reply` is available only in `done` and `refused`; copy the value to the state there".into());
        }
        if (root == Root::Part || rest.contains(&Segment::Part)) && !roots.part {
            return Err(NO_PART.into());
        }
        Ok(Self { root, segments: rest.to_vec(), is_optional: plain.len() < text.len() })
    }

    /// The state's field in which it begins.
    pub fn field(&self) -> Option<&str> {
        match &self.root {
            Root::State(field) => Some(field),
            Root::Reply | Root::Part => None,
        }
    }

    /// The state's field, if the path ends there.
    pub fn whole_field(&self) -> Option<&str> {
        if self.segments.is_empty() { self.field() } else { None }
    }

    /// `None` if the value is absent or null.
    pub fn find<'a>(&self, scope: Scope<'a>) -> Result<Option<&'a RawValue>, String> {
        Ok(self.follow(scope)?.filter(|value| json::is_set(value)))
    }

    /// Whether the path is in the reply, and the reply lacks that field rather than having null there. In the state,
    /// the two mean the same.
    pub fn is_absent_from_reply(&self, scope: Scope<'_>) -> Result<bool, String> {
        // a reply that is null as a whole lacks every field, but the bare path `reply` finds that null
        let reply = scope.reply.filter(|reply| json::is_set(reply) || self.segments.is_empty());
        Ok(self.root == Root::Reply && self.follow(Scope { reply, ..scope })?.is_none())
    }

    /// Stops at the first absent or null value.
    fn follow<'a>(&self, scope: Scope<'a>) -> Result<Option<&'a RawValue>, String> {
        let mut found = match &self.root {
            Root::State(field) => scope.state.get(field),
            Root::Reply => scope.reply,
            Root::Part => scope.part,
        };
        for segment in &self.segments {
            let Some(parent) = found.filter(|value| json::is_set(value)) else { break };
            let key = segment.key(scope.part_name);
            // a number is an index in an array, and a key in an object
            let child = match (Type::of(parent), key.parse::<usize>()) {
                (Some(Type::Array), Ok(index)) => json::items(parent).map(|items| items.get(index).copied()),
                _ => json::members(parent).map(|mut members| members.remove(key)),
            };
            found = child.ok_or_else(|| format!("`{self}` cannot select a field of {}", json::describe(parent)))?;
        }
        Ok(found)
    }

    /// Like [`find`](Self::find), but an unset value is an error unless the path is optional.
    pub fn read<'a>(&self, scope: Scope<'a>) -> Result<Option<&'a RawValue>, String> {
        match self.find(scope)? {
            None if !self.is_optional => Err(format!("`{self}` is not set")),
            found => Ok(found),
        }
    }
}

impl Segment {
    pub fn key<'a>(&'a self, part_name: &'a str) -> &'a str {
        match self {
            Self::Name(name) => name,
            Self::Part => part_name,
        }
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.root {
            Root::State(field) => write!(f, "state.{field}")?,
            Root::Reply => f.write_str("reply")?,
            Root::Part => f.write_str("part")?,
        }
        for segment in &self.segments {
            match segment {
                Segment::Name(name) => write!(f, ".{name}")?,
                Segment::Part => f.write_str("[part]")?,
            }
        }
        f.write_str(if self.is_optional { "?" } else { "" })
    }
}

impl Serialize for Path {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}
